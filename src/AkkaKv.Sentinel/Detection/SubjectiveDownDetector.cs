namespace AkkaKv.Sentinel;

/// <summary>SDOWN: this sentinel's own judgement that an instance or a peer is down.</summary>
/// <remarks>
/// An instance is down if it sends neither a valid PING reply nor a busy notice within the timeout of <see cref="AdaptiveDownTimeout"/>, or if its link broke
/// and reconnecting is refused (hard evidence of a dead process). A master is also down if it has handed over its role, reports itself as a replica for too
/// long, or loads for too long after a restart.
/// </remarks>
internal sealed class SubjectiveDownDetector(MonitorState monitor, ElectionSchedule schedule)
{
    private readonly UnfitMasterDetector _unfit = new(monitor);

    public void Check()
    {
        CheckInstance(monitor.Master, _unfit.Check() || HasHandedOver() || IsMasterInWrongRole() || monitor.Master.RestartsTooLong);
        foreach (var replica in monitor.Replicas)
        {
            CheckInstance(replica, false);
        }

        foreach (var peer in monitor.Peers)
        {
            CheckPeer(peer);
        }
    }

    /// <summary>When the next instance or peer times out if it stays silent.</summary>
    public long NextDeadline()
    {
        var next = long.MaxValue;
        foreach (var instance in monitor.Instances)
        {
            if (!instance.IsDown && instance.Link.SilentSince is { } since)
            {
                next = Math.Min(next, since + monitor.DownTimeout.LimitMs + 1);
            }
        }
        foreach (var peer in monitor.Peers)
        {
            if (!peer.IsDown)
            {
                next = Math.Min(next, peer.HeardAt + monitor.DownTimeout.LimitMs + 1);
            }
        }
        return next;
    }

    private void CheckInstance(WatchedInstance instance, bool isInWrongRole)
    {
        var isSilent = instance.Link.IsSilent;
        var isRefused = monitor.Settings.TrustHardEvidence && instance.Link.IsRefusedAfterLoss;
        var isDown = isSilent || isRefused || isInWrongRole;
        if (isDown && !instance.IsDown)
        {
            instance.MarkDown();
        }
        else if (!isDown && instance.IsDown)
        {
            instance.MarkUp();
        }
    }

    private void CheckPeer(PeerSentinel peer)
    {
        var isDown = monitor.Now - peer.HeardAt > monitor.DownTimeout.LimitMs;
        if (isDown && !peer.IsDown)
        {
            peer.MarkDown();
        }
        else if (!isDown && peer.IsDown)
        {
            peer.MarkUp();
        }
    }

    /// <summary>
    /// The master follows one of its replicas, which reports itself as master: a user sent FAILOVER directly to the master. Both nodes confirm it, so there is
    /// no need to wait. The failover that follows changes no role, and only gives the new master an epoch and a lease. A failover led by a sentinel looks the
    /// same, and must not mark the master down.
    /// </summary>
    private bool HasHandedOver() =>
        monitor.Master is { ReportedRole: InstanceRole.Replica, PushesStatus: true, FollowedAddress: { } successor }
        && monitor.FindReplica(successor) is { ReportedRole: InstanceRole.Master, PushesStatus: true }
        && (monitor.Master.IsDown || (monitor.NewMaster is null && schedule.ActiveLeader() is null));

    /// <summary>
    /// A master that reports itself as a replica for longer than a switch takes to propagate is not serving as master. Redis waits two INFO periods; a node
    /// that pushes its status needs two status periods. Before the first failover the configured address may be wrong, so the longer wait lets
    /// <see cref="RoleCorrection"/> find the real master.
    /// </summary>
    private bool IsMasterInWrongRole()
    {
        var master = monitor.Master;
        if (master.ReportedRole != InstanceRole.Replica)
        {
            return false;
        }

        var period = master.PushesStatus && monitor.ConfigEpoch > 0 ? monitor.Timings.StatusPeriodMs : monitor.Timings.InfoPeriodMs;
        return monitor.Now - master.RoleReportedSince > monitor.Settings.DownAfterMs + 2 * period;
    }
}
