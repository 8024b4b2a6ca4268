namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>How a stream is trimmed.</summary>
/// <param name="MaxLength">How many entries stay, or null if <paramref name="MinId"/> decides.</param>
/// <param name="MinId">Entries with smaller ids are removed.</param>
/// <param name="IsApproximate">Only whole nodes are removed.</param>
/// <param name="Limit">The approximate maximum of entries to remove; 0 for no limit.</param>
public readonly record struct StreamTrim(long? MaxLength, StreamId MinId, bool IsApproximate, long Limit);
