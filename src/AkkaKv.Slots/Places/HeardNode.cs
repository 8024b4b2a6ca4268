namespace AkkaKv.Slots;

/// <summary>What a data node has said last about its place.</summary>
/// <param name="ShardName">Its shard; empty: it has none.</param>
/// <param name="Since">Since when it says so without a break.</param>
/// <param name="HeardAt">When it said so last.</param>
internal sealed record HeardNode(string ShardName, long Since, long HeardAt)
{
    private const long FreshMs = 1_200;

    /// <summary>When it was given a place that it does not speak of yet.</summary>
    public long PlacedAt { get; init; } = long.MinValue / 2;

    /// <summary>When it began to name another shard than before.</summary>
    public long PlaceChangedAt { get; init; } = long.MinValue / 2;

    /// <summary>The members of its configuration, if it has not heard from a master since it lost its data.</summary>
    public IReadOnlyList<string> ConfiguredMembers { get; init; } = [];

    /// <summary>Whether it still speaks.</summary>
    public bool IsThere(long now) => now - HeardAt < PlaceTimes.SilenceMaxMs;

    /// <summary>Whether it has missed no announcement, so that this still holds.</summary>
    public bool IsFresh(long now) => now - HeardAt <= FreshMs;

    /// <summary>Whether it has been given a place, and may be starting anew for that.</summary>
    public bool IsRestarting(long now) => now - PlacedAt < PlaceTimes.RestartMs;
}
