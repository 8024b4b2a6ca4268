namespace AkkaKv.Sentinel;

/// <summary>
/// Decides whether to treat a master as down although it answers PING. This happens if the master no longer belongs to its shard. In a shard with a quorum, it
/// also happens if the master cannot serve clients while the other data nodes could, or if another node must become master after an operator has accepted a
/// data loss.
/// </summary>
/// <remarks>
/// A sentinel cannot see whether the replicas can reach each other. If it replaces an isolated master and the new master is isolated too, further failover
/// attempts back off exponentially.
/// </remarks>
internal sealed class UnfitMasterDetector(MasterMonitorState monitor)
{
    /// <summary>
    /// The minimum time that a master must be unable to serve before it counts as down. It lets replicas that have just come back reconnect, and the master
    /// report that they have.
    /// </summary>
    private const long GraceMinMs = 3_000;

    private const long SecondAttemptMs = 30_000;
    private const int DoublingsMax = 4;

    private WatchedMaster? _master;
    private long? _blockedSince;
    private long _blockedEpoch;
    private bool _hasTried;
    private int _attempts;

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
        if (master.Quorum?.Epoch > _blockedEpoch)
        {
            (_attempts, _hasTried) = (0, false);
        }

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

        if (master is { HasLostLease: true, PushesStatus: false } && HasMajority(master, quorum, needsClusterPort: true))
        {
            return "it gets no lease, because it does not reach the sentinels' cluster port, while its replicas do. "
                + "Check the network between it and the sentinels";
        }

        return null;
    }

    /// <summary>Whether the replicas alone form a majority of the quorum, so that one of them could become the master.</summary>
    private bool HasMajority(WatchedMaster master, QuorumReport quorum, bool needsClusterPort) => monitor.Replicas
        .Where(replica => replica is { IsDown: false, Link.IsUp: true, ReportedRole: InstanceRole.Replica, Quorum.IsWhole: true }
            && replica.MasterAddress == master.Address
            && quorum.Members.Contains(replica.Quorum.Name)
            && (replica.PushesStatus || !needsClusterPort))
        .DistinctBy(replica => replica.Quorum!.Name)
        .Count() >= quorum.Majority;
}
