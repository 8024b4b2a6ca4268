using AkkaKv.Cluster;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Election;
using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.State;

namespace AkkaKv.Sentinel.Fencing;

/// <summary>
/// The sentinel's side of a master's lease. It grants the lease to one node at a time: the current master, or the replica that the leader it voted for is
/// promoting. While a grant is valid, it does not vote for a failover that replaces that node without the node's consent.
/// </summary>
/// <remarks>
/// The single-writer guarantee rests on the grants alone (see <c>WriteLease</c>), not on elections: a promotion command may arrive late, when another
/// node is already the master. Grants are not persisted. After a restart, the possible holder is the configured master, unless the sentinel had voted in a
/// failover whose outcome it does not know, or another node held the grant when the configuration was saved. No other node gets a grant until any such grant
/// has expired.
/// </remarks>
internal sealed class LeaseGrantor
{
    private readonly MasterMonitorState _monitor;
    private readonly VoterState _votes;
    private readonly FailoverStateMachine _failover;
    private readonly ElectionSchedule _schedule;
    private readonly ProcessExitDetector _exitDetector;
    private readonly List<(LeaseRequest Request, long ArrivedAt)> _waiting = [];
    private HostPort? _formerHolder;
    private LeaseRequest? _holder;
    private long _holderSince;
    private long _until;
    private (string RunId, int Term) _returned = ("", 0);
    private string _lastHolder = "";
    private (bool IsDead, long Until)? _replacement;

    /// <summary>
    /// Whether leases follow the adaptive down timeout, because delay has cost a master its lease. They do not always follow it, because the failover of a
    /// killed master waits for the end of its lease.
    /// </summary>
    private bool _isExtended;

    public LeaseGrantor(MasterMonitorState monitor, VoterState votes, FailoverStateMachine failover, ElectionSchedule schedule, PersistedMasterState? restored)
    {
        (_monitor, _votes, _failover, _schedule) = (monitor, votes, failover, schedule);
        _exitDetector = new ProcessExitDetector(monitor);
        _formerHolder = monitor.LeaseHolder = monitor.Master.Address;
        monitor.HasUnknownLeaseHolder = restored is null
            || restored.MayHaveForgotten
            || restored.HasPromisedElsewhere
            || restored.LeaderEpoch > restored.ConfigEpoch;
    }

    /// <summary>Whether no node holds a lease granted by this sentinel, so that the sentinel may take part in replacing the master.</summary>
    public bool IsFree => _holder is null;

    /// <summary>
    /// Whether the master refuses connections, but this sentinel still waits for the master's lease to expire. In a shard with a quorum, a refused connection
    /// is no proof that the master is dead.
    /// </summary>
    public bool IsWaitingForLeaseExpiry => _holder is { Epoch: > 0 } holder && _monitor.Master.Link.IsRefusedAfterLoss && !IsSuccessor(AddressOf(holder));

    /// <inheritdoc cref="ProcessExitDetector.EndedRunId"/>
    public string EndedRunId => _exitDetector.EndedRunId;

    /// <summary>
    /// The next time at which this sentinel must act on the lease that it granted: when the grant expires, or earlier to check whether the holder's process has
    /// exited.
    /// </summary>
    public long NextDeadline => _holder is not null ? Math.Min(_until, _exitDetector.NextDeadline) : long.MaxValue;

    /// <summary>
    /// The lease duration: down-after-milliseconds minus the longest PING interval. The down timer runs from the master's last reply, so it can fire up to one
    /// PING interval early relative to the master's death. The shorter lease has expired by then, and does not delay the failover.
    /// </summary>
    private long LengthMs => Math.Clamp(
        (_isExtended ? _monitor.DownTimeout.LimitMs : _monitor.Settings.DownAfterMs) * 4 / 5, _monitor.Timings.LeaseMinMs, _monitor.Timings.LeaseMaxMs);

    /// <summary>Whether the node that sent a lease message is the one to which this sentinel has granted the master's write lease.</summary>
    public bool IsHolder(LeaseMessage message) => _holder is { } holder && holder.RunId == message.RunId && holder.Term == message.Term;

    public void OnRequest(LeaseRequest request)
    {
        var isOvertaken = request.RunId == _returned.RunId && request.Term <= _returned.Term;
        if (isOvertaken || !_monitor.Voters.Includes(_monitor.Identity.Id))
        {
            return;
        }

        _waiting.RemoveAll(waiting => waiting.Request.Address == request.Address);
        _waiting.Add((request, _monitor.Now));
    }

    public void OnReturned(LeaseReturned returned)
    {
        _returned = (returned.RunId, returned.Term);
        _waiting.RemoveAll(waiting => waiting.Request.RunId == returned.RunId && waiting.Request.Term <= returned.Term);
        if (_holder is { } holder && holder.RunId == returned.RunId && holder.Term <= returned.Term)
        {
            Release();
        }
    }

    /// <summary>
    /// Records that this sentinel has voted for a failover. Until the failover ends, the old master gets no lease if it is presumed dead, or if it has
    /// restarted since.
    /// </summary>
    public void VotedForReplacement(bool isDead) => _replacement = (isDead, _monitor.Now + _monitor.Timings.ElectionTimeoutMs);

    /// <summary>Releases the lease granted to a master whose process is proven to have exited. Call it before checking whether the master is down.</summary>
    public void ReleaseEnded()
    {
        if (_holder is not { } holder || !_exitDetector.HasEnded())
        {
            return;
        }

        Release();
        _monitor.Outbox.Add(
            new WriteLog(
                SentinelEventSeverity.Notice, $"The process of the master {holder.Address} has exited, so the failover need not wait for its lease to expire"));
        if (_monitor.Master.RunId == holder.RunId)
        {
            _monitor.Master.Link.ProcessEnded();
        }
    }

    /// <summary>Releases expired lease grants. Call it before votes are decided.</summary>
    public void Expire()
    {
        if (_holder is { } holder && (_monitor.Now >= _until || IsDead(holder)))
        {
            Release();
        }

        if (_monitor.Now - _monitor.StartedAt >= (_monitor.InheritedLeaseMs ?? _monitor.Timings.LeaseMaxMs))
        {
            ForgetFormerHolder();
        }
        else if (IsFirstStart())
        {
            _monitor.HasUnknownLeaseHolder = false;
        }

        // Any lease that this sentinel granted to a node other than the master has expired by now, so clear the note about it on disk. This is done later than
        // necessary, so that the disk write does not delay a failover.
        if (_monitor.PromisedElsewhereSince is { } since && _monitor.Now - since >= _monitor.Timings.LeaseMaxMs)
        {
            _monitor.Persist();
        }
    }

    /// <summary>
    /// Answers the waiting lease requests that can be granted. Call it after the sentinel has otherwise finished handling an event, so that the state on which
    /// a grant depends is persisted before the grant is sent.
    /// </summary>
    public void Grant()
    {
        _isExtended = _monitor.DownTimeout.IsRaised && (_isExtended || _monitor.Master.HasLostLease);
        for (var index = _waiting.Count - 1; index >= 0; index--)
        {
            var (request, arrivedAt) = _waiting[index];
            if (_monitor.Now - arrivedAt >= LengthMs || request.RunId == EndedRunId)
            {
                _waiting.RemoveAt(index);
            }
            else if (IsMaster(request) && IsFreeFor(request) && (request.Epoch == 0 || _votes.MayVote))
            {
                _waiting.RemoveAt(index);
                Grant(request, arrivedAt);
            }
        }
    }

    /// <summary>
    /// Grants a lease request, or refuses it if its epoch is not allowed. The lease is counted from the request's arrival rather than from now, because the
    /// master counts it from when it sent the request.
    /// </summary>
    private void Grant(LeaseRequest request, long arrivedAt)
    {
        if (!_monitor.MasterEpoch.Allows(request))
        {
            Answer(request, lengthMs: 0);
            return;
        }

        if (_monitor.MasterEpoch.After(request) is var epoch && epoch != _monitor.MasterEpoch)
        {
            _monitor.MasterEpoch = epoch;
            _monitor.Persist();
        }

        // A grant is never shortened, even if SENTINEL SET has lowered down-after since.
        var isRenewal = _holder?.RunId == request.RunId;
        Invariant.Check(isRenewal || _holder is null, "A sentinel grants the lease to one node at a time.");
        _until = isRenewal ? Math.Max(_until, arrivedAt + LengthMs) : arrivedAt + LengthMs;
        if (!isRenewal)
        {
            _holderSince = _monitor.Now;
        }

        _holder = request;
        _exitDetector.Watch(request);
        _lastHolder = request.RunId;
        _formerHolder = null;
        _monitor.LeaseHolder = AddressOf(request);
        Answer(request, LengthMs);
    }

    private void Answer(LeaseRequest request, long lengthMs)
    {
        var needed = _monitor.Voters.HasRedisSentinels ? 0 : _monitor.Voters.Majority;
        _monitor.Outbox.Add(new GrantLease(request.Address, new LeaseGrant(
            request.MasterName, request.RunId, request.Term, request.AskedAt, _monitor.Identity.Id, lengthMs, needed)
        {
            Epoch = _monitor.MasterEpoch.Number,
            IsEstablished = _monitor.MasterEpoch.IsEstablished,
        }));
    }

    private void Release() => (_holder, _monitor.LeaseHolder) = (null, null);

    private bool IsFreeFor(LeaseRequest request)
    {
        if (_holder is { } holder)
        {
            return holder.RunId == request.RunId;
        }

        return !_monitor.HasUnknownLeaseHolder && (_formerHolder is null || AddressOf(request) == _formerHolder);
    }

    /// <summary>Forgets the possible lease holder from before this sentinel's restart, once any such grant has expired.</summary>
    private void ForgetFormerHolder()
    {
        _monitor.HasUnknownLeaseHolder = false;
        if (_formerHolder is not null)
        {
            (_formerHolder, _monitor.LeaseHolder) = (null, null);
        }
    }

    private bool IsMaster(LeaseRequest request)
    {
        if (Find(request) is { IsDown: true })
        {
            return false;
        }

        var address = AddressOf(request);
        return address == _monitor.CurrentAddress ? !IsBeingReplaced(request) : IsSuccessor(address);
    }

    /// <summary>Finds the requesting node by address or by run id, because this sentinel may know it by a host name.</summary>
    private WatchedInstance? Find(LeaseRequest request) =>
        _monitor.Instances.FirstOrDefault(instance => instance.Address == request.Address || instance.RunId == request.RunId);

    private HostPort AddressOf(LeaseRequest request) => Find(request)?.Address ?? request.Address;

    /// <summary>
    /// Whether the master must get no lease because this sentinel has voted for a failover that is still running. This applies if the failover presumes the
    /// master dead, or if it is a planned one and the master has restarted since. In the latter case, the old process's request that a replica take over may
    /// still arrive, and the new process's writes would be lost.
    /// </summary>
    private bool IsBeingReplaced(LeaseRequest request)
    {
        if (_monitor.NewMaster is not null)
        {
            return false;
        }

        var isNewcomer = request.RunId != _lastHolder;
        if (_failover.IsRunning)
        {
            return !_failover.IsManual || isNewcomer;
        }

        return _replacement is { } replacement
            && (replacement.IsDead || isNewcomer)
            && _monitor.LeaderEpoch > _monitor.ConfigEpoch
            && (_monitor.Now < replacement.Until || _schedule.IsMasterBeingReplacedByPeer());
    }

    /// <summary>
    /// Whether the failover leader that this sentinel voted for is promoting the node at the given address. This lets the node get its lease before the leader
    /// announces the new master, which saves a few milliseconds in every failover.
    /// </summary>
    private bool IsSuccessor(HostPort address)
    {
        if (_failover.State >= FailoverState.SendReplicaOfNoOne)
        {
            return _failover.Promoted?.Address == address;
        }

        return _schedule.ActiveLeader() is { Hello: { } hello }
            && hello.Successor == address
            && hello.SenderId == _monitor.Leader
            && hello.FailoverEpoch == _monitor.LeaderEpoch;
    }

    /// <summary>
    /// Whether the lease holder counts as dead because its connection broke and a reconnection was refused. The connection must be direct, because a proxy
    /// could also refuse. The reconnection must have begun after the holder first got its lease, or it may have been aimed at an earlier process at that
    /// address. A shard with a quorum guarantees that reads are never stale, so it ignores refusals, which a firewall can also cause. Its lease lasts until it
    /// expires or <see cref="ProcessExitDetector"/> proves that the holder has exited.
    /// </summary>
    private bool IsDead(LeaseRequest holder) => holder.IsDirect
        && holder.Epoch == 0
        && _monitor.Settings.TrustHardEvidence
        && Find(holder) is { Link: { IsRefusedAfterLoss: true } link }
        && link.RefusedAttemptAt > _holderSince;

    /// <summary>
    /// Whether all voting sentinels confirm that there has never been a failover election. If so, only the configured master can have held a lease.
    /// </summary>
    private bool IsFirstStart() => _monitor.CurrentEpoch == 0 && _votes.HasHeardFromEveryVoter();
}
