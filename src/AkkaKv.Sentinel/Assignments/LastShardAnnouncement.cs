namespace AkkaKv.Sentinel.Assignments;

/// <summary>The shard that a data node last announced, and when.</summary>
/// <param name="ShardName">The node's shard; empty if it has none.</param>
/// <param name="Since">When the node began to announce its current shard without interruption.</param>
/// <param name="HeardAt">The time of the node's last announcement.</param>
internal sealed record LastShardAnnouncement(string ShardName, long Since, long HeardAt)
{
    private const long FreshMs = 1_200;

    /// <summary>The time at which the node was sent a shard assignment that its announcements do not confirm yet.</summary>
    public long AssignedAt { get; init; } = long.MinValue / 2;

    /// <summary>When the node began to announce a different shard.</summary>
    public long ShardChangedAt { get; init; } = long.MinValue / 2;

    /// <summary>
    /// The quorum members that the node's configuration lists, which may be stale. Recorded only for a node that has lost its data and has not reached a master
    /// since.
    /// </summary>
    public IReadOnlyList<string> ConfiguredMembers { get; init; } = [];

    /// <summary>Whether the data node is still sending its periodic announcements of which shard it belongs to.</summary>
    public bool IsAlive(long now) => now - HeardAt < ShardAssignmentTimeouts.SilenceMaxMs;

    /// <summary>
    /// Whether the data node's latest periodic announcement is so recent that none can have been missed, so the stored information about the node is up to
    /// date.
    /// </summary>
    public bool IsFresh(long now) => now - HeardAt <= FreshMs;

    /// <summary>Whether the node was recently assigned a shard, and may be restarting for it.</summary>
    public bool IsRestarting(long now) => now - AssignedAt < ShardAssignmentTimeouts.RestartMs;
}
