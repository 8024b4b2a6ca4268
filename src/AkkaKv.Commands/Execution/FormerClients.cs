using AkkaKv.Commands.Sessions;
using AkkaKv.Commands.Table;

namespace AkkaKv.Commands.Execution;

/// <summary>
/// The clients of a server that stops being a master. They came for the master, and most libraries look for another one only when their connection ends; so it does, whoever ordered the change, as
/// under Redis Sentinel, which sends CLIENT KILL for that.
/// </summary>
/// <remarks>
/// Clients of a cluster are sent on by MOVED, and would lose a request with their connection. Theirs ends only when the news are old: one that has found the shard through the sentinels needs that.
/// </remarks>
internal sealed class FormerClients(CommandEngine engine)
{
    /// <summary>How long somebody may still be told that this server is the master, in milliseconds.</summary>
    private const long OldNewsMs = 5_000;

    /// <summary>A client that has asked nothing for so long, in milliseconds, is between two requests.</summary>
    private const long IdleMs = 100;

    private bool _hasFormer;
    private bool _wasMaster = true;
    private bool _handsOver;
    private long _changedAtMs;
    private long _looksUntilMs;
    private long _lookedAtMs;

    /// <summary>Whose command changes the role just now: it is answered.</summary>
    public ClientSession? Ordering { get; set; }

    /// <summary>The role may have changed; called outside of any command.</summary>
    public void Look(long nowMs)
    {
        // While a failover is under way the role may come back.
        if (engine.Replication.IsReplica && engine.Replication.IsFailingOver)
        {
            _handsOver = true;
            return;
        }

        bool ends = _wasMaster && engine.Replication.IsReplica;
        if (_wasMaster == engine.Replication.IsReplica)
        {
            (_wasMaster, _changedAtMs) = (!_wasMaster, nowMs);
            foreach (ClientSession session in engine.Sessions.All)
            {
                session.IsFormer = false;
            }
        }

        if (ends)
        {
            (_looksUntilMs, _lookedAtMs) = (nowMs + OldNewsMs, nowMs);
            if (_handsOver && engine.Cluster is null)
            {
                engine.LateRequests.Begin(_looksUntilMs);
            }

            Disconnect(session => session != Ordering && !TryKeep(session));
        }

        _handsOver = false;
        Ordering = null;
    }

    /// <summary>A client that comes back faster than the news of the change finds this server once more. Its writes are refused, and it would stay.</summary>
    public void Cron(long nowMs)
    {
        engine.LateRequests.Cron(nowMs);
        if (nowMs < _looksUntilMs && !_wasMaster)
        {
            long idleSinceMs = TakeIdleLimit(nowMs);
            Disconnect(session => session.WantedMaster || (session.IsFormer && engine.Cluster is null && session.LastInteractionMs <= idleSinceMs));
        }
        else if (_hasFormer)
        {
            _hasFormer = false;
            Disconnect(session => session.IsFormer && !_wasMaster);
        }
    }

    /// <summary>Whether a client has come since this server became the master, leaves by itself since it is none, or is told the way by MOVED.</summary>
    public bool KnowsRole(ClientSession session) => session.IsFormer || (engine.Cluster is not null && session.Kind == SessionKind.Normal)
        || session.Blocked is BlockedBySuccessor || (_wasMaster && !engine.Replication.IsReplica && session.CreatedAtMs >= _changedAtMs);

    /// <summary>
    /// The time since which a client must have been silent to count as idle. It must look idle twice: after a stall of this process every client seems idle, while its request waits in the socket.
    /// </summary>
    private long TakeIdleLimit(long nowMs)
    {
        if (nowMs - _lookedAtMs < IdleMs / 2)
        {
            return long.MinValue;
        }

        long limitMs = _lookedAtMs - (IdleMs / 2);
        _lookedAtMs = nowMs;
        return limitMs;
    }

    private void Disconnect(Func<ClientSession, bool> isChosen)
    {
        foreach (ClientSession session in engine.Sessions.All)
        {
            if (session.Kind == SessionKind.Normal && !session.FindsMasterItself && isChosen(session) && session.Blocked is not BlockedBySuccessor)
            {
                engine.Closing.Close(session, "the server is a master no longer");
            }
        }
    }

    /// <summary>
    /// Whether the client goes on through this server until it is idle: if its connection ended at once, a request might be on its way. What was held back for the time of the change is executed anew, and so goes to
    /// the successor.
    /// </summary>
    private bool TryKeep(ClientSession session)
    {
        if (engine.Cluster is null
            && (!engine.LateRequests.Takes(session) || session.Blocked is not (null or BlockedByPause) || (session.Blocked is not null && session.LastCommand!.Has(CommandFlags.Blocking))))
        {
            return false;
        }

        return _hasFormer = session.IsFormer = true;
    }
}
