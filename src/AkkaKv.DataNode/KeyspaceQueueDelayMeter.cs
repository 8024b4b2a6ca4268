using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode;

/// <summary>
/// Measures how long a message waits for the keyspace, which is the delay that clients see from one long command or many queued ones. One thread sends a probe
/// message and reads the result; the keyspace actor answers the probe.
/// </summary>
internal sealed class KeyspaceQueueDelayMeter(IMailbox keyspace, IBackgroundWorkRunner workers) : IKeyspaceWorkItem, IThreadPoolWorkItem
{
    /// <summary>
    /// The keyspace actor is probed after this many consecutive latency checks in which it has handled no message. With default settings, even an idle keyspace
    /// handles a timer message every two checks.
    /// </summary>
    private const int QuietChecksMax = 2;

    private const long DiskWaitMaxMs = 500;

    private KeyspaceWorkContext? _turn;
    private long _turnCount;
    private long _progressAt;
    private int _quietChecks;
    private long _askedAt;
    private volatile bool _isWaiting;

    /// <summary>The node's run id; empty until the keyspace actor has answered the first latency probe.</summary>
    public string RunId { get; private set; } = "";

    /// <summary>Whether the keyspace actor was idle at the last latency check, and had handled at least one message since the previous check.</summary>
    public bool IsIdle { get; private set; }

    /// <summary>Whether the keyspace is not busy, but hangs in a call to the disk. The sentinels should then treat the node as frozen.</summary>
    public bool HangsOnDisk => _turn?.Disk?.WaitedMs >= DiskWaitMaxMs;

    /// <summary>The router's request that keeps the keyspace busy, if there is one and the routers would understand a notice of it.</summary>
    public (long Link, long Number)? RunningRequest =>
        _isWaiting && !HangsOnDisk && _turn?.Engine is { Replication.FeatureLevel: >= FeatureLevels.StuckRequestNotices } engine
            ? engine.FindRunningRequest()
            : null;

    /// <summary>
    /// Returns how long the pending probe message has waited for the keyspace, in milliseconds. If none is pending, returns 0 and sends a new probe if needed.
    /// </summary>
    /// <param name="now">The current monotonic time in milliseconds.</param>
    /// <param name="lateMs">
    /// How long this latency check was postponed because the keyspace was idle. That time is counted as part of a new probe's wait.
    /// </param>
    public long Check(long now, long lateMs)
    {
        IsIdle = false;
        if (_isWaiting)
        {
            return now - _askedAt;
        }

        var turnCount = _turn?.Engine.Statistics.TurnCount ?? 0;
        if (turnCount != _turnCount)
        {
            (_turnCount, _progressAt, _quietChecks) = (turnCount, now, 0);
        }
        else
        {
            _quietChecks += lateMs > 0 ? QuietChecksMax : 1;
        }

        // Do not send a latency probe to an idle keyspace actor, because no messages are waiting for it. But if not even its periodic cron message has been
        // handled lately, it may be starved of CPU, so probe it.
        var isBetweenTurns = _turn is { IsUnderWay: false };
        IsIdle = isBetweenTurns && _quietChecks == 0;
        if (isBetweenTurns && _quietChecks < QuietChecksMax)
        {
            return 0;
        }

        _askedAt = isBetweenTurns ? _progressAt : now - lateMs;
        _isWaiting = true;

        // Post the probe message from a worker thread. Otherwise the keyspace actor would run inline on the calling thread, and keep it busy with all messages
        // that arrive meanwhile.
        workers.Run(this);
        return 0;
    }

    void IKeyspaceWorkItem.Execute(KeyspaceWorkContext turn)
    {
        RunId = turn.Engine.Server.Facts.RunId;
        _turn = turn;
        _isWaiting = false;
    }

    void IThreadPoolWorkItem.Execute() => keyspace.Post(this);
}
