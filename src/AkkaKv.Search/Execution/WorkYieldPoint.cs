namespace AkkaKv.Search.Execution;

/// <summary>
/// Marks a point at which a long-running search operation, written as a C# iterator, pauses so that other requests can run and possibly change the index. An
/// operation must yield one about every 100 microseconds or sooner. Disposing of the enumerator ends the operation and frees its resources.
/// </summary>
public readonly record struct WorkYieldPoint;
