namespace AkkaKv.Search.Execution;

/// <summary>
/// The value that a long-running search operation, written as an iterator, yields at least about every 100 microseconds. At each yield, other requests may run
/// and change the index. Disposing of the enumerator ends the operation and frees its resources.
/// </summary>
public readonly record struct WorkYieldPoint;
