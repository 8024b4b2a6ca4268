namespace AkkaKv.Search.Execution;

/// <summary>
/// Long work is an iterator that yields a step after at most about 100 microseconds. Between two steps other requests may run and change the index.
/// Disposing of the enumerator ends the work and frees what it holds.
/// </summary>
public readonly record struct WorkStep;
