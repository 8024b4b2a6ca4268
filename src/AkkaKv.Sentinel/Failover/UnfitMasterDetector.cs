using AkkaKv.Cluster;
using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Failover;

/// <summary>
/// Decides whether to treat a master as down although it answers PING. This happens if the master no longer belongs to its shard, if it cannot serve clients
/// while the other data nodes could, or if another node must become master after an operator has accepted a data loss.
/// </summary>
/// <remarks>
/// A sentinel cannot see whether the replicas can reach each other. If it replaces an isolated master and the new master is isolated too, further failover
/// attempts back off exponentially.
/// <para>Without a quorum, a master that gets no lease is replaced only if a replica is connected to both it and the sentinels.</para>
/// </remarks>
internal sealed class UnfitMasterDetector(MasterMonitorState monitor)
{
    /// <summary>
    /// The minimum time that a master must be unable to serve before it counts as down. It lets replicas that have just come back reconnect, and the master
    /// report that they have.
    /// </summary>
    private const long GraceMinMs = 3_000;

    /// <summary>How long a master that missed its leases is given none. If no failover succeeds in that time, it gets another chance.</summary>
    private const long LeaseWithheldMaxMs = 15_000;

    /// <summary>
    /// How long a master may take to get a lease again after the sentinels themselves were frozen, stopped or too few. Its connections have timed out by then,
    /// and some nodes may have to rejoin the membership.
    /// </summary>
    private const long ReconnectMs = 20_000;

    private const long SecondAttemptMs = 30_000;
    private const int DoublingsMax = 4;

    private WatchedMaster? _master;
    private long? _blockedSince;
    private long _troubledAt;
    private long _blockedEpoch;
    private long? _missedGrantAt;

    /// <summary>When the sentinels last could not grant a lease; null if the master has got one since.</summary>
    private long? _unableToGrantAt = monitor.StartedAt;
    private bool _hasTried;
    private int _attempts;

    private bool HasMostSentinels => monitor.LiveVotingPeers + 1 >= monitor.Voters.Majority;

    /// <summary>Whether the master must be replaced although it answers PING. Call this each time the sentinel re-evaluates the master's state.</summary>
    public bool Check()
    {
        var master = monitor.Master;
        if (master != _master)
        {
            _attempts += _hasTried ? 1 : 0;
            (_master, _blockedSince, _hasTried) = (master, null, false);
        }

        // If the master reports a newer quorum epoch, the shard has had a working majority again, so reset the backoff between failover attempts.
        // Without a quorum, the sign is that masters have kept their leases for a while.
        _troubledAt = master.HasLostLease || master.IsBlocked ? monitor.Now : _troubledAt;
        if (master.Quorum?.Epoch > _blockedEpoch || (_blockedEpoch == 0 && master.Quorum is null && monitor.Now - _troubledAt >= SecondAttemptMs))
        {
            (_attempts, _hasTried) = (0, false);
        }

        // A lease ends before down-after. One that the master reports earlier may be from before the sentinels' restart, and proves nothing.
        _unableToGrantAt = monitor.InTilt || !HasMostSentinels ? monitor.Now
            : !master.HasLostLease && master.RefreshedAt > _unableToGrantAt + monitor.Settings.DownAfterMs ? null
            : _unableToGrantAt;
        var answers = master is { ReportedRole: InstanceRole.Master, Link.IsUp: true };
        var obstacle = answers ? UnfitReasonAfterGrace(master) : null;
        var reason = obstacle ?? (answers && master.Quorum is not null ? MemberAheadReason() : null) ?? (master.HasLeftShard ? LeftShardReason() : null);
        if (reason is not null && !master.IsUnfit)
        {
            monitor.Outbox.Add(
                new WriteLog(SentinelEventSeverity.Warning, $"The master '{monitor.Settings.Name}' at {master.Address} answers, but counts as down: {reason}"));
        }

        _hasTried |= obstacle is not null;
        master.IsBlocked = obstacle is not null;
        master.IsUnfit = reason is not null;
        return master.IsUnfit;
    }

    private string LeftShardReason() => "it does not belong to this shard any more, and has probably lost its disk. "
        + $"If no node has the shard's data, send each sentinel SENTINEL REMOVE {monitor.Settings.Name} to let empty nodes take its slots";

    private string? MemberAheadReason() => AcceptDataLossPlan.FindMemberAhead(monitor) is not { } rival ? null
        : rival.Quorum!.IsLoading ? $"{rival.Address} is still loading its files, and may have more data"
        : $"{rival.Address} has more data, and leads after the accepted loss";

    private string? UnfitReasonAfterGrace(WatchedMaster master)
    {
        if (UnfitReason(master) is not { } obstacle)
        {
            _blockedSince = null;
            return null;
        }

        _blockedEpoch = master.Quorum?.Epoch ?? _blockedEpoch;
        _blockedSince ??= monitor.Now;
        var pauseMs = _attempts == 0 ? 0 : SecondAttemptMs << Math.Min(_attempts - 1, DoublingsMax);
        return monitor.Now - _blockedSince >= Math.Max(GraceMinMs, monitor.Settings.DownAfterMs) + pauseMs ? obstacle : null;
    }

    private string? UnfitReason(WatchedMaster master)
    {
        if (MissesLeases(master) && HasSuccessorWithClusterPort(master))
        {
            return "it gets no lease, although the sentinels run and its replicas reach them. Check its cluster port, and the network to the sentinels";
        }

        if (master.Quorum is not { } quorum)
        {
            // The server at the master's address reports that it is not a member of any quorum. It may have restarted with an empty disk and be waiting for a
            // shard assignment.
            var followed = monitor.Replicas.Select(replica => replica.Quorum).FirstOrDefault(report => report is { IsWhole: true, Epoch: > 0 });
            return master.RefreshedAt is not null && followed is not null && HasMajority(master, followed, needsClusterPort: false)
                ? "it belongs to no quorum, while a majority of the shard's data nodes runs and has lost no writes"
                : null;
        }

        if (quorum.IsCutOff && HasMajority(master, quorum, needsClusterPort: false))
        {
            return "it does not hear from a majority of its data nodes, which run and have lost no writes. Check the network between the data nodes";
        }

        return null;
    }

    /// <summary>
    /// Whether the master has no lease because its requests or the answers are lost. If the sentinels are too few, or are not granting yet after their start,
    /// another master would fare no better.
    /// </summary>
    private bool MissesLeases(WatchedMaster master)
    {
        var isGranting = monitor.LeaseHolder == master.Address && !monitor.HasUnknownLeaseHolder;
        var isWithholding = master.IsBlocked && _missedGrantAt is { } at && monitor.Now - at < LeaseWithheldMaxMs;
        _missedGrantAt = !master.HasLostLease ? null : isGranting ? monitor.Now : _missedGrantAt;
        var mayBeReconnecting = monitor.Now - _unableToGrantAt < ReconnectMs;

        // Late grants would be late at any master. One with a quorum serves without them, but its successor could not even begin.
        var areGrantsLate = master.Quorum is not null && monitor.DownTimeout.IsRaised;
        return master.HasLostLease && !mayBeReconnecting && (!master.PushesStatus || ((isGranting || isWithholding) && HasMostSentinels && !areGrantsLate));
    }

    private bool HasSuccessorWithClusterPort(WatchedMaster master) => master.Quorum is { } quorum
        ? HasMajority(master, quorum, needsClusterPort: true)
        : monitor.Replicas.Exists(replica => replica is { PushesStatus: true, MasterLinkUp: true, CannotWrite: false, MayDiffer: false }
            && replica.MasterAddress == master.Address && ReplicaSelection.IsEligible(monitor, replica));

    /// <summary>Whether the replicas alone form a majority of the quorum, so that one of them could become the master.</summary>
    private bool HasMajority(WatchedMaster master, QuorumReport quorum, bool needsClusterPort) => monitor.Replicas
        .Where(replica => replica is { IsDown: false, Link.IsUp: true, ReportedRole: InstanceRole.Replica, Quorum.IsWhole: true }
            && replica.MasterAddress == master.Address
            && quorum.Members.Contains(replica.Quorum.Name)
            && (replica.PushesStatus || !needsClusterPort))
        .DistinctBy(replica => replica.Quorum!.Name)
        .Count() >= quorum.Majority;
}
