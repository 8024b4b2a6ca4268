namespace AkkaKv.DataNode.Placement;

/// <summary>Decides how long a stopping data node waits for the sentinels' permission.</summary>
/// <remarks>
/// If the sentinels do not answer, they may be restarting, or the whole cluster may be stopping. The stopping node tells these cases apart by asking other
/// shards: as long as a node of another shard keeps running, slots can still be moved to that shard.
/// </remarks>
/// <param name="askedAt">When the node was asked to stop. All times in this class are monotonic milliseconds.</param>
/// <param name="timeoutMs">The longest wait for permission to stop, in milliseconds (<c>leave-timeout</c>).</param>
/// <param name="now">The current monotonic time in milliseconds.</param>
public sealed class ShutdownPermissionWaitPolicy(long askedAt, long timeoutMs, long now)
{
    /// <summary>If the sentinels do not answer a stopping node for this long, the node also asks other data nodes whether they keep running.</summary>
    private const long AskOthersAfterMs = 1_000;

    /// <summary>A stopping node considers the sentinels, or the other shards, gone if none of them has answered for this long.</summary>
    private const long SilenceMaxMs = 4_000;

    private long _sentinelHeardAt = now;
    private long _anyHeardAt = now;

    /// <summary>The milliseconds that have passed since the node was asked to stop.</summary>
    public long WaitedMs(long now) => now - askedAt;

    /// <summary>Records that a sentinel has answered the node's request to stop.</summary>
    public void OnSentinelReply(long now) => _sentinelHeardAt = _anyHeardAt = now;

    /// <summary>Records that a data node of another shard has answered that it keeps running.</summary>
    public void OnOtherShardReply(long now) => _anyHeardAt = now;

    /// <summary>Decides the next step of a node that waits for permission to stop.</summary>
    public ShutdownPermissionNextAction Next(long now) =>
        WaitedMs(now) >= timeoutMs ? ShutdownPermissionNextAction.StopAfterTimeout
        : now - _anyHeardAt >= SilenceMaxMs ? ShutdownPermissionNextAction.StopAlone
        : now - _sentinelHeardAt >= SilenceMaxMs ? ShutdownPermissionNextAction.WarnAndAskAll
        : now - _sentinelHeardAt >= AskOthersAfterMs ? ShutdownPermissionNextAction.AskAll
        : ShutdownPermissionNextAction.AskSentinels;
}

/// <summary>The next step of a data node that waits for permission to stop.</summary>
public enum ShutdownPermissionNextAction
{
    /// <summary>The node asks the sentinels for permission to stop.</summary>
    AskSentinels,

    /// <summary>The stopping node asks the sentinels for permission to stop, and asks other data nodes whether they keep running.</summary>
    AskAll,

    /// <summary>
    /// The stopping node asks the sentinels for permission to stop, asks other data nodes whether they keep running, and warns that no sentinel answers.
    /// </summary>
    WarnAndAskAll,

    /// <summary>The node stops without the sentinels' permission, because neither a sentinel nor a data node of another shard answers any more.</summary>
    StopAlone,

    /// <summary>The node stops without permission, because <c>leave-timeout</c> has expired.</summary>
    StopAfterTimeout,
}
