using AkkaKv.Platform;

namespace AkkaKv.Node.DataNode;

/// <summary>Finds out for how long the keyspace lets a message wait: what clients feel of a long command, or of many that wait for each other. Asked and read on one thread, answered on the keyspace's turn.</summary>
internal sealed class KeyspaceProbe(IMailbox keyspace, IWorkers workers) : IKeyspaceWork, IThreadPoolWorkItem
{
    /// <summary>By default the cron has a turn for every two looks.</summary>
    private const int QuietLooksMax = 2;

    private KeyspaceTurn? _turn;
    private long _turnCount;
    private long _progressAt;
    private int _quietLooks;
    private long _askedAt;
    private volatile bool _isWaiting;

    /// <summary>The node's run id; empty until the first answer.</summary>
    public string RunId { get; private set; } = "";

    /// <summary>Whether the last look found the keyspace between two turns, with one finished since the look before.</summary>
    public bool IsIdle { get; private set; }

    /// <summary>How long the present question has waited, milliseconds; 0 when it was answered, and then the next one is asked.</summary>
    /// <param name="now">Monotonic milliseconds.</param>
    /// <param name="lateMs">By how much this look was put off because the keyspace was idle. What it finds counts as found that much earlier.</param>
    public long Look(long now, long lateMs)
    {
        IsIdle = false;
        if (_isWaiting)
            return now - _askedAt;
        var turnCount = _turn?.Engine.Statistics.TurnCount ?? 0;
        if (turnCount != _turnCount)
            (_turnCount, _progressAt, _quietLooks) = (turnCount, now, 0);
        else
            _quietLooks += lateMs > 0 ? QuietLooksMax : 1;

        // A keyspace that is between two turns lets nothing wait, and need not be woken to say so. If even its cron stays away, it may be kept from running.
        var isBetweenTurns = _turn is { IsUnderWay: false };
        IsIdle = isBetweenTurns && _quietLooks == 0;
        if (isBetweenTurns && _quietLooks < QuietLooksMax)
            return 0;
        _askedAt = isBetweenTurns ? _progressAt : now - lateMs;
        _isWaiting = true;

        // Not on this thread: the keyspace would run on it, with everything that others tell it meanwhile.
        workers.Run(this);
        return 0;
    }

    void IKeyspaceWork.Execute(KeyspaceTurn turn)
    {
        RunId = turn.Engine.Server.Facts.RunId;
        _turn = turn;
        _isWaiting = false;
    }

    void IThreadPoolWorkItem.Execute() => keyspace.Post(this);
}
