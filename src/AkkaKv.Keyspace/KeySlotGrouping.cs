namespace AkkaKv.Keyspace;

/// <summary>Divides a store's keys into groups, so that the store can count the keys in each. In a cluster, the groups are the hash slots.</summary>
/// <param name="Count">The number of groups (hash slots) into which keys are divided for counting.</param>
/// <param name="GroupOf">Maps a key to its zero-based group number.</param>
public sealed record KeySlotGrouping(int Count, Func<ReadOnlySpan<byte>, int> GroupOf);
