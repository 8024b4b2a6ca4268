using AkkaKv.Protocol;

namespace AkkaKv.Sentinel;

/// <summary>
/// The sentinel's side of the masters' leases: it promises itself to one node at a time, and only to the one that it takes for the master, or that a leader which has
/// its vote is promoting. While a promise holds it does not vote for a failover that replaces that node without its consent.
/// </summary>
/// <remarks>
/// That no two nodes write at the same time rests on the promises alone (see <see cref="WriteLease"/>), not on who was elected: an order to become master may arrive
/// late, when another node is the master already. Promises are not written down. A sentinel that restarts knows by its epochs to whom it can have given one: to the
/// master of its configuration, unless it had voted for a failover of which it does not know the end, or another one had it when that configuration was written down.
/// Until such a promise must be over, nobody else gets one.
/// </remarks>
internal sealed class LeaseBook
{
    private readonly MonitorState _monitor;
    private readonly VoteBook _votes;
    private readonly FailoverMachine _failover;
    private readonly ElectionSchedule _schedule;
    private readonly ExitWitness _witness;
    private readonly List<(LeaseRequest Request, long ArrivedAt)> _waiting = [];
    private HostPort? _formerHolder;
    private LeaseRequest? _holder;
    private long _holderSince;
    private long _until;
    private (string RunId, int Term) _returned = ("", 0);
    private string _lastHolder = "";
    private (bool IsDead, long Until)? _replacement;

    public LeaseBook(MonitorState monitor, VoteBook votes, FailoverMachine failover, ElectionSchedule schedule, MasterState? restored)
    {
        (_monitor, _votes, _failover, _schedule) = (monitor, votes, failover, schedule);
        _witness = new ExitWitness(monitor);
        _formerHolder = monitor.LeaseHolder = monitor.Master.Address;
        monitor.HasUnknownLeaseHolder = restored is null
            || restored.MayHaveForgotten
            || restored.HasPromisedElsewhere
            || restored.LeaderEpoch > restored.ConfigEpoch;
    }

    /// <summary>Whether this sentinel's promise to the present master is over, or was never given, so that it may take part in replacing it.</summary>
    public bool IsFree => _holder is null;

    /// <summary>Whether the master refuses connections, and this sentinel keeps its promise to it because the shard has a quorum.</summary>
    public bool IsWaitingOutPromise => _holder is { Epoch: > 0 } holder && _monitor.Master.Link.IsRefusedAfterLoss && !IsSuccessor(AddressOf(holder));

    /// <inheritdoc cref="ExitWitness.EndedRunId"/>
    public string EndedRunId => _witness.EndedRunId;

    /// <summary>When the promise ends, or may be found void.</summary>
    public long NextDeadline => _holder is not null ? Math.Min(_until, _witness.NextDeadline) : long.MaxValue;

    /// <summary>
    /// Shorter than down-after-milliseconds by the longest time between two PINGs: silence counts from the last answer, so a master can be down that much earlier after its
    /// death, and then nobody should have to wait for the end of its lease.
    /// </summary>
    private long LengthMs => Math.Clamp(_monitor.Settings.DownAfterMs * 4 / 5, _monitor.Timings.LeaseMinMs, _monitor.Timings.LeaseMaxMs);

    /// <summary>Whether the sender is the master that this sentinel stands behind.</summary>
    public bool IsHolder(LeaseMessage message) => _holder is { } holder && holder.RunId == message.RunId && holder.Term == message.Term;

    public void OnRequest(LeaseRequest request)
    {
        var isOvertaken = request.RunId == _returned.RunId && request.Term <= _returned.Term;
        if (isOvertaken || !_monitor.Voters.Includes(_monitor.Identity.Id))
            return;
        _waiting.RemoveAll(waiting => waiting.Request.Address == request.Address);
        _waiting.Add((request, _monitor.Now));
    }

    public void OnReturned(LeaseReturned returned)
    {
        _returned = (returned.RunId, returned.Term);
        _waiting.RemoveAll(waiting => waiting.Request.RunId == returned.RunId && waiting.Request.Term <= returned.Term);
        if (_holder is { } holder && holder.RunId == returned.RunId && holder.Term <= returned.Term)
            Release();
    }

    /// <summary>The vote went to somebody who replaces the master: until the failover is over, or was given up, a dead one gets no lease, and a living one only as the same process.</summary>
    public void VotedForReplacement(bool isDead) => _replacement = (isDead, _monitor.Now + _monitor.Timings.ElectionTimeoutMs);

    /// <summary>Ends the promise to a process that is proven to have ended. To be called before down detection.</summary>
    public void ReleaseEnded()
    {
        if (_holder is not { } holder || !_witness.HasEnded())
            return;
        Release();
        _monitor.Outbox.Add(new WriteLog(EventLevel.Notice, $"The process of the master {holder.Address} has ended, so its lease is not waited out"));
        if (_monitor.Master.RunId == holder.RunId)
            _monitor.Master.Link.ProcessEnded();
    }

    /// <summary>Ends the promises that are over. To be called before votes are decided.</summary>
    public void Expire()
    {
        if (_holder is { } holder && (_monitor.Now >= _until || IsDead(holder)))
            Release();
        if (_monitor.Now - _monitor.StartedAt >= _monitor.Timings.LeaseMaxMs)
            ForgetFormerHolder();
        else if (IsFirstStart())
            _monitor.HasUnknownLeaseHolder = false;
        // That promise is over by now. Later than it could be, for not to hold up a failover by the disk.
        if (_monitor.PromisedElsewhereSince is { } since && _monitor.Now - since >= _monitor.Timings.LeaseMaxMs)
            _monitor.Persist();
    }

    /// <summary>Grants what can be granted. To be called at the end of a step: what it rests on is written down first.</summary>
    public void Grant()
    {
        for (var index = _waiting.Count - 1; index >= 0; index--)
        {
            var (request, arrivedAt) = _waiting[index];
            if (_monitor.Now - arrivedAt >= LengthMs || request.RunId == EndedRunId)
                _waiting.RemoveAt(index);
            else if (IsMaster(request) && IsFreeFor(request) && (request.Epoch == 0 || _votes.MayVote))
            {
                _waiting.RemoveAt(index);
                Grant(request, arrivedAt);
            }
        }
    }

    /// <summary>The master counts its lease from when it asked: a request that had to wait is promised the less.</summary>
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

        // What was promised stays promised, also when SENTINEL SET has shortened down-after since.
        var isRenewal = _holder?.RunId == request.RunId;
        _until = isRenewal ? Math.Max(_until, arrivedAt + LengthMs) : arrivedAt + LengthMs;
        if (!isRenewal)
            _holderSince = _monitor.Now;
        _holder = request;
        _witness.Watch(request);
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
            return holder.RunId == request.RunId;
        return !_monitor.HasUnknownLeaseHolder && (_formerHolder is null || AddressOf(request) == _formerHolder);
    }

    /// <summary>What this sentinel promised before it restarted is over.</summary>
    private void ForgetFormerHolder()
    {
        _monitor.HasUnknownLeaseHolder = false;
        if (_formerHolder is not null)
            (_formerHolder, _monitor.LeaseHolder) = (null, null);
    }

    private bool IsMaster(LeaseRequest request)
    {
        if (Find(request) is { IsDown: true })
            return false;
        var address = AddressOf(request);
        return address == _monitor.CurrentAddress ? !IsBeingReplaced(request) : IsSuccessor(address);
    }

    /// <summary>The node as this sentinel knows it: perhaps by a name where it says an address, but as the same process.</summary>
    private WatchedInstance? Find(LeaseRequest request) =>
        _monitor.Instances.FirstOrDefault(instance => instance.Address == request.Address || instance.RunId == request.RunId);

    private HostPort AddressOf(LeaseRequest request) => Find(request)?.Address ?? request.Address;

    /// <summary>
    /// A failover is under way, with this sentinel's vote, that takes the master for dead, or in which the master was asked to give its role away and this is another
    /// process in its place. The former one's request to its successor may still be on its way, and what the new one wrote meanwhile would be lost.
    /// </summary>
    private bool IsBeingReplaced(LeaseRequest request)
    {
        if (_monitor.NewMaster is not null)
            return false;
        var isNewcomer = request.RunId != _lastHolder;
        if (_failover.IsRunning)
            return !_failover.IsManual || isNewcomer;
        return _replacement is { } replacement
            && (replacement.IsDead || isNewcomer)
            && _monitor.LeaderEpoch > _monitor.ConfigEpoch
            && (_monitor.Now < replacement.Until || _schedule.LeaderAtWork() is not null);
    }

    /// <summary>The leader that has this sentinel's vote is promoting this node. To wait until it has told that it did would cost every failover a few milliseconds.</summary>
    private bool IsSuccessor(HostPort address)
    {
        if (_failover.State >= FailoverState.SendReplicaOfNoOne)
            return _failover.Promoted?.Address == address;
        return _schedule.LeaderAtWork() is { Hello: { } hello }
            && hello.Successor == address
            && hello.SenderId == _monitor.Leader
            && hello.FailoverEpoch == _monitor.LeaderEpoch;
    }

    /// <summary>
    /// A broken link whose reconnection is refused proves that the process is gone, where nothing else can have refused it. A connection that was begun before this process
    /// had its first promise may have been refused in place of the one before it, of the same address.
    /// A firewall that rejects connections gives the same answer while the master lives. A quorum promises that reads are never
    /// stale, so there the promise is kept to its end, unless <see cref="ExitWitness"/> has a proof.
    /// </summary>
    private bool IsDead(LeaseRequest holder) => holder.IsDirect
        && holder.Epoch == 0
        && _monitor.Settings.TrustHardEvidence
        && Find(holder) is { Link: { IsRefusedAfterLoss: true } link }
        && link.RefusedAttemptAt > _holderSince;

    /// <summary>There was no election yet, as all voters know: nobody but the declared master can have had a lease.</summary>
    private bool IsFirstStart() => _monitor.CurrentEpoch == 0 && _votes.HasHeardFromEveryVoter();
}
