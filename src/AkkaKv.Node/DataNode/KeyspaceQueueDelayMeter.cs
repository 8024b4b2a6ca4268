using AkkaKv.Platform;

namespace AkkaKv.Node.DataNode;

/// <summary>
/// Measures how long a message waits for the keyspace, which is the delay that clients see from one long command or many queued ones. One thread sends a probe
/// message and reads the result; the keyspace actor answers the probe.
/// </summary>
internal sealed class KeyspaceQueueDelayMeter(IMailbox keyspace, IBackgroundWorkRunner workers) : IKeyspaceWorkItem, IThreadPoolWorkItem
{
    /// <summary>
    /// The number of consecutive latency checks without keyspace activity after which a probe message is sent to measure the keyspace actor's delay. By
    /// default, its periodic timer makes even an idle keyspace active once per two checks.
    /// </summary>
    private const int QuietChecksMax = 2;

    private KeyspaceWorkContext? _turn;
    private long _turnCount;
    private long _progressAt;
    private int _quietLooks;
    private long _askedAt;
    private volatile bool _isWaiting;

    /// <summary>The node's run id; empty until the first answer.</summary>
    public string RunId { get; private set; } = "";

    /// <summary>Whether the last check found the keyspace between two messages, with at least one message handled since the check before.</summary>
    public bool IsIdle { get; private set; }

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
            (_turnCount, _progressAt, _quietLooks) = (turnCount, now, 0);
        }
        else
        {
            _quietLooks += lateMs > 0 ? QuietChecksMax : 1;
        }

        // An idle keyspace delays no messages, so do not wake it. But if even its cron has not run, it may be starved, so probe it.
        var isBetweenTurns = _turn is { IsUnderWay: false };
        IsIdle = isBetweenTurns && _quietLooks == 0;
        if (isBetweenTurns && _quietLooks < QuietChecksMax)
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
