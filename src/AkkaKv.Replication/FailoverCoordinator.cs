namespace AkkaKv.Replication;

/// <summary>
/// Implements FAILOVER, in which a master hands its role to a replica without losing a write. The master pauses writes, and waits until a replica has caught up
/// and all pending replies are sent. It then becomes a replica of that node and asks it to take over. States, error texts and rules are those of Redis 7.0.
/// <code>
///            Request                     a replica has caught up, or timeout with FORCE                  accepted
///   None ──────────────► WaitsForSync ───────────────────────────────────────────────────► InProgress ──────────► None, a replica
///     ▲                       │                                                                 │
///     └──── Abort, timeout ───┘          None, a master again ◄── Abort, the target refuses ────┘
/// </code>
/// </summary>
/// <remarks>
/// The failover coordinator's <c>now</c> arguments are times of the monotonic clock in milliseconds. The error texts that it returns are meant to be sent to
/// the client.
/// </remarks>
public sealed class FailoverCoordinator
{
    private string? _host;
    private long _port;
    private bool _isForced;
    private long _endsAt = long.MaxValue;

    public PlannedFailoverState State { get; private set; }

    /// <summary>Whether a planned failover is under way. Meanwhile the offset must not move, and REPLICAOF from clients is refused.</summary>
    public bool IsUnderWay => State != PlannedFailoverState.None;

    /// <summary>Starts a planned failover for the FAILOVER command. Returns the error text, or null if the failover has begun.</summary>
    public string? Request(long now, FailoverRequest request, bool isReplica, AttachedReplicaList roster, List<FailoverEffect> outbox)
    {
        if (Refusal(request, isReplica, roster) is { } error)
        {
            return error;
        }

        (_host, _port, _isForced) = (request.Host, request.Port, request.IsForced);
        _endsAt = request.TimeoutMs is not { } timeoutMs || timeoutMs > long.MaxValue - now ? long.MaxValue : now + timeoutMs;
        State = PlannedFailoverState.WaitsForSync;
        outbox.Add(new FailoverEffect.LogFailoverMessage($"FAILOVER requested to {Target}."));
        outbox.Add(FailoverEffect.PauseWrites.Instance);
        return null;
    }

    /// <summary>Aborts the planned failover for FAILOVER ABORT. Returns the error text, or null on success.</summary>
    public string? Abort(List<FailoverEffect> outbox)
    {
        if (!IsUnderWay)
        {
            return "ERR No failover in progress.";
        }

        Abort("Failover manually aborted", outbox);
        return null;
    }

    /// <summary>
    /// Checks whether a replica has caught up, or the timeout has passed. Call it after replicas have confirmed an offset, and several times a second.
    /// </summary>
    /// <param name="now">The current time in monotonic milliseconds.</param>
    /// <param name="offset">The offset of the last byte of the replication stream.</param>
    /// <param name="roster">The attached replicas.</param>
    /// <param name="owesAnswers">
    /// Whether replies to client writes are still being held back. The failover waits for them, because this node could not send them once it is a replica.
    /// </param>
    /// <param name="outbox">Receives the actions that the caller must perform for the failover.</param>
    public void CheckProgress(long now, long offset, AttachedReplicaList roster, bool owesAnswers, List<FailoverEffect> outbox)
    {
        if (State != PlannedFailoverState.WaitsForSync)
        {
            return;
        }

        if (now >= _endsAt)
        {
            if (_isForced)
            {
                Begin($"Failover to {Target} time out exceeded, failing over.", TakeoverRequest.Forced, outbox);
            }
            else
            {
                Abort("Replica never caught up before timeout", outbox);
            }

            return;
        }

        if (!_isForced && CannotWrite(_host, _port, roster))
        {
            Abort("A disk error would make the replica refuse writes", outbox);
            return;
        }

        var synced = _host is null ? roster.FindSynced(offset) : roster.Find(_host, _port);
        if (owesAnswers || synced is null || synced.Offset < offset || synced.State != ReplicaState.Online)
        {
            return;
        }

        (_host, _port) = (synced.Address, synced.Port);
        Begin($"Failover target {Target} is synced, failing over.", TakeoverRequest.Lossless, outbox);
    }

    /// <summary>Handles the target replica's answer to the request to take over as master.</summary>
    public void Answered(bool accepted, List<FailoverEffect> outbox)
    {
        if (State != PlannedFailoverState.InProgress)
        {
            return;
        }

        if (accepted)
        {
            End(outbox);
        }
        else
        {
            Abort("Failover target rejected psync request", outbox);
        }
    }

    /// <summary>Cancels the planned failover, because this node has been assigned a role from outside, which takes precedence.</summary>
    public void Drop(List<FailoverEffect> outbox)
    {
        if (!IsUnderWay)
        {
            return;
        }

        outbox.Add(new FailoverEffect.LogFailoverMessage($"FAILOVER to {Target} dropped: this node was assigned another role"));
        End(outbox);
    }

    private string Target => _host is null ? "any replica" : $"{_host}:{_port}";

    private static bool CannotWrite(string? host, long port, AttachedReplicaList roster) =>
        host is null ? roster.CanNoneWrite : roster.Find(host, port) is { CannotWrite: true };

    private string? Refusal(FailoverRequest request, bool isReplica, AttachedReplicaList roster)
    {
        if (IsUnderWay)
        {
            return "ERR FAILOVER already in progress.";
        }

        if (isReplica)
        {
            return "ERR FAILOVER is not valid when server is a replica.";
        }

        if (roster.Count == 0)
        {
            return "ERR FAILOVER requires connected replicas.";
        }

        if (request.IsForced && (request.Host is null || request.TimeoutMs is null))
        {
            return "ERR FAILOVER with force option requires both a timeout and target HOST and IP.";
        }

        if (!request.IsForced && CannotWrite(request.Host, request.Port, roster))
        {
            return "ERR FAILOVER target replica cannot write to its disk, and would refuse writes as a master.";
        }

        if (request.Host is null)
        {
            return null;
        }

        if (roster.Find(request.Host, request.Port) is not { } target)
        {
            return "ERR FAILOVER target HOST and PORT is not a replica.";
        }

        return target.State == ReplicaState.Online ? null : "ERR FAILOVER target replica is not online.";
    }

    private void Begin(string why, TakeoverRequest takeover, List<FailoverEffect> outbox)
    {
        State = PlannedFailoverState.InProgress;
        outbox.Add(new FailoverEffect.LogFailoverMessage(why));
        outbox.Add(new FailoverEffect.ReplicateFromFailoverTarget(_host!, (int)_port, takeover));
    }

    private void Abort(string why, List<FailoverEffect> outbox)
    {
        outbox.Add(new FailoverEffect.LogFailoverMessage($"FAILOVER to {Target} aborted: {why}"));
        if (State == PlannedFailoverState.InProgress)
        {
            outbox.Add(FailoverEffect.ResumeMasterRole.Instance);
        }

        End(outbox);
    }

    private void End(List<FailoverEffect> outbox)
    {
        State = PlannedFailoverState.None;
        _host = null;
        _endsAt = long.MaxValue;
        outbox.Add(FailoverEffect.ResumeWrites.Instance);
    }
}
