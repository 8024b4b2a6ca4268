namespace AkkaKv.Keyspace;

/// <summary>How the keys of a store fall into groups that are counted: the hash slots of a cluster.</summary>
/// <param name="Count">The number of key groups.</param>
/// <param name="GroupOf">Maps a key to its zero-based group number.</param>
public sealed record KeySlotGrouping(int Count, Func<ReadOnlySpan<byte>, int> GroupOf);
