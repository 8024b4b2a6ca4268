namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>How a stream is trimmed.</summary>
/// <param name="MaxLength">How many stream entries the trim keeps, or null to trim by <paramref name="MinId"/>.</param>
/// <param name="MinId">The trim removes the stream entries with ids below this one.</param>
/// <param name="IsApproximate">Whether the trim removes only whole stream nodes.</param>
/// <param name="Limit">The approximate maximum of entries to remove; 0 for no limit.</param>
public readonly record struct StreamTrimOptions(long? MaxLength, StreamId MinId, bool IsApproximate, long Limit);
