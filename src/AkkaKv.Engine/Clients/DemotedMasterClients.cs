using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;

namespace AkkaKv.Engine.Clients;

/// <summary>
/// Disconnects the clients of a demoted master, because most libraries look for the new master only when their connection closes. Redis Sentinel sends CLIENT
/// KILL for this; here it happens on every demotion.
/// </summary>
/// <remarks>
/// Cluster clients are redirected by MOVED and could lose a request if disconnected, so they are disconnected only after a grace period. They must still be
/// disconnected eventually, because clients that found the master through the sentinels depend on it.
/// </remarks>
internal sealed class DemotedMasterClients(
    IReplicationControl replication, SessionRegistry sessions, ShardScope scope, ClientSessionCloser closer, NewMasterForwarder forwarder)
{
    /// <summary>The grace period after a master's demotion, in milliseconds, during which clients may still be sent to the old master.</summary>
    private const long GracePeriodMs = 5_000;

    /// <summary>A client that has sent nothing for this many milliseconds is assumed to have no request in flight.</summary>
    private const long IdleMs = 100;

    private bool _hasFormerTermClients;
    private bool _wasMaster = true;
    private bool _handsOver;
    private long _changedAtMs;
    private long _graceEndsAtMs;
    private long _checkedAtMs;

    /// <summary>The client whose command is changing this server's replication role. It is not disconnected, so that it gets its reply.</summary>
    public ClientSession? RoleChangeClient { get; set; }

    /// <summary>Checks whether the server's role has changed, and if it was demoted, disconnects its clients. Called outside of any command.</summary>
    public void CheckRole(long nowMs)
    {
        // Do not disconnect clients while a planned failover is in progress: it may still be aborted, leaving this node the master.
        if (replication.IsReplica && replication.IsFailingOver)
        {
            _handsOver = true;
            return;
        }

        bool ends = _wasMaster && replication.IsReplica;
        if (_wasMaster == replication.IsReplica)
        {
            (_wasMaster, _changedAtMs) = (!_wasMaster, nowMs);
            foreach (ClientSession session in sessions.All)
            {
                session.IsFromFormerTerm = false;
            }
        }

        if (ends)
        {
            (_graceEndsAtMs, _checkedAtMs) = (nowMs + GracePeriodMs, nowMs);
            if (_handsOver && scope.Cluster is null)
            {
                forwarder.Begin(_graceEndsAtMs);
            }

            Disconnect(session => session != RoleChangeClient && !TryKeep(session));
        }

        _handsOver = false;
        RoleChangeClient = null;
    }

    /// <summary>
    /// Disconnects clients that reconnected to this demoted master before they learned of the new one. Otherwise they would stay connected and have every write
    /// refused.
    /// </summary>
    public void Cron(long nowMs)
    {
        forwarder.Cron(nowMs);
        if (nowMs < _graceEndsAtMs && !_wasMaster)
        {
            long idleSinceMs = TakeIdleLimit(nowMs);
            Disconnect(session => session.GotReadOnlyError || (session.IsFromFormerTerm && scope.Cluster is null && session.LastInteractionMs <= idleSinceMs));
        }
        else if (_hasFormerTermClients)
        {
            _hasFormerTermClients = false;
            Disconnect(session => session.IsFromFormerTerm && !_wasMaster);
        }
    }

    /// <summary>
    /// Whether a sentinel's CLIENT KILL can spare this client, because the client will learn the server's new role anyway: it connected after the promotion, is
    /// already being disconnected, or will be redirected by MOVED.
    /// </summary>
    public bool KnowsRole(ClientSession session) => session.IsFromFormerTerm || (scope.Cluster is not null && session.Kind == SessionKind.Normal)
        || session.Blocked is BlockedOnForwardedRequest || (_wasMaster && !replication.IsReplica && session.CreatedAtMs >= _changedAtMs);

    /// <summary>
    /// Returns the cutoff time for idle clients: a client that has sent nothing since then counts as idle. The cutoff precedes the previous check, because
    /// right after a process stall every client seems idle although its request is waiting in the socket.
    /// </summary>
    private long TakeIdleLimit(long nowMs)
    {
        if (nowMs - _checkedAtMs < IdleMs / 2)
        {
            return long.MinValue;
        }

        long limitMs = _checkedAtMs - (IdleMs / 2);
        _checkedAtMs = nowMs;
        return limitMs;
    }

    private void Disconnect(Func<ClientSession, bool> isChosen)
    {
        foreach (ClientSession session in sessions.All)
        {
            if (session.Kind == SessionKind.Normal && !session.DetectsRoleChanges && isChosen(session) && session.Blocked is not BlockedOnForwardedRequest)
            {
                closer.Close(session, "the server is a master no longer");
            }
        }
    }

    /// <summary>
    /// Tries to keep a client of the demoted master connected until the client is idle, because closing at once could lose a request in flight. Requests that
    /// were paused during the handover are run again, which forwards them to the new master.
    /// </summary>
    private bool TryKeep(ClientSession session)
    {
        if (scope.Cluster is null
            && (!forwarder.CanForward(session) || session.Blocked is not (null or BlockedByPause)
                || (session.Blocked is not null && session.LastCommand!.Has(CommandFlags.Blocking))))
        {
            return false;
        }

        return _hasFormerTermClients = session.IsFromFormerTerm = true;
    }
}
