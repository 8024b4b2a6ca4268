namespace AkkaKv.Slots;

/// <summary>Decides how long a stopping data node waits for the sentinels' permission.</summary>
/// <remarks>
/// If the sentinels are silent, they may be restarting, or the whole cluster may be stopping. The other shards show which: while one of their nodes keeps
/// running, the slots can still move there.
/// </remarks>
/// <param name="askedAt">When the stop was requested. Times are monotonic milliseconds.</param>
/// <param name="timeoutMs">The longest wait for permission to stop, in milliseconds (<c>leave-timeout</c>).</param>
/// <param name="now">The current monotonic time in milliseconds.</param>
public sealed class ShutdownPermissionWaitPolicy(long askedAt, long timeoutMs, long now)
{
    /// <summary>If the sentinels do not answer a stopping node for this long, the node also asks other data nodes whether they keep running.</summary>
    private const long AskOthersAfterMs = 1_000;

    /// <summary>A process that has not answered for this long counts as gone.</summary>
    private const long SilenceMaxMs = 4_000;

    private long _sentinelHeardAt = now;
    private long _anyHeardAt = now;

    /// <summary>The time since the stop was requested.</summary>
    public long WaitedMs(long now) => now - askedAt;

    /// <summary>Records that a sentinel has answered the node's request to stop.</summary>
    public void HearSentinel(long now) => _sentinelHeardAt = _anyHeardAt = now;

    /// <summary>Records that a data node of another shard has answered that it keeps running.</summary>
    public void HearOtherShard(long now) => _anyHeardAt = now;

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

    /// <summary>The stopping node asks both the sentinels and other data nodes.</summary>
    AskAll,

    /// <summary>The stopping node asks both the sentinels and other data nodes, and warns that no sentinel answers.</summary>
    WarnAndAskAll,

    /// <summary>The node stops, because no sentinel and no other shard is left.</summary>
    StopAlone,

    /// <summary>The node stops without permission, because <c>leave-timeout</c> has expired.</summary>
    StopAfterTimeout,
}
