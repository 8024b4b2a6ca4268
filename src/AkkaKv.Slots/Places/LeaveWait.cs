namespace AkkaKv.Slots;

/// <summary>How long a data node that was told to stop waits for the sentinels' permission.</summary>
/// <remarks>
/// Silent sentinels may be restarting, or the whole cluster may be stopping. The other shards tell the two apart: while one of their nodes keeps running, the slots can still move there.
/// </remarks>
/// <param name="askedAt">When the node was told to stop. Times are monotonic milliseconds.</param>
/// <param name="timeoutMs"><c>leave-timeout</c>.</param>
/// <param name="now">The time.</param>
public sealed class LeaveWait(long askedAt, long timeoutMs, long now)
{
    /// <summary>After this much silence of the sentinels the other data nodes are asked, too.</summary>
    private const long AskOthersAfterMs = 1_000;

    /// <summary>A process that has not answered for this long is not there.</summary>
    private const long SilenceMaxMs = 4_000;

    private long _sentinelHeardAt = now;
    private long _anyHeardAt = now;

    /// <summary>The time since the node was told to stop.</summary>
    public long WaitedMs(long now) => now - askedAt;

    /// <summary>A sentinel has answered.</summary>
    public void HearSentinel(long now) => _sentinelHeardAt = _anyHeardAt = now;

    /// <summary>A data node outside of this shard has said that it keeps running.</summary>
    public void HearOtherShard(long now) => _anyHeardAt = now;

    /// <summary>What the node does next.</summary>
    public LeaveStep Next(long now) =>
        WaitedMs(now) >= timeoutMs ? LeaveStep.StopAfterTimeout
        : now - _anyHeardAt >= SilenceMaxMs ? LeaveStep.StopAlone
        : now - _sentinelHeardAt >= SilenceMaxMs ? LeaveStep.WarnAndAskAll
        : now - _sentinelHeardAt >= AskOthersAfterMs ? LeaveStep.AskAll
        : LeaveStep.AskSentinels;
}

/// <summary>What a data node does while it waits for permission to stop.</summary>
public enum LeaveStep
{
    /// <summary>It asks the sentinels.</summary>
    AskSentinels,

    /// <summary>It asks the sentinels and other data nodes.</summary>
    AskAll,

    /// <summary>It asks both, and warns that no sentinel answers.</summary>
    WarnAndAskAll,

    /// <summary>It stops: neither a sentinel nor another shard is left.</summary>
    StopAlone,

    /// <summary>It stops: <c>leave-timeout</c> is over.</summary>
    StopAfterTimeout,
}
