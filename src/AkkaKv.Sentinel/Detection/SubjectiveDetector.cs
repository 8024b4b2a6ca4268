namespace AkkaKv.Sentinel;

/// <summary>SDOWN: what this sentinel alone believes about an instance or a peer.</summary>
/// <remarks>
/// Down is: no valid reply to PING, nor word that the instance is at work, for as long as <see cref="Patience"/> bears; or a link that broke and is refused when reopened (hard evidence, a dead
/// process need not be waited for); or a master that gave its role away, that calls itself a replica for too long, or that loads after a
/// restart for too long.
/// </remarks>
internal sealed class SubjectiveDetector(MonitorState monitor, ElectionSchedule schedule)
{
    private readonly UnfitMaster _unfit = new(monitor);

    public void Check()
    {
        CheckInstance(monitor.Master, _unfit.Check() || HasGivenItsRoleAway() || IsMasterInWrongRole() || monitor.Master.RestartsTooLong);
        foreach (var replica in monitor.Replicas)
            CheckInstance(replica, false);
        foreach (var peer in monitor.Peers)
            CheckPeer(peer);
    }

    /// <summary>When the next instance or peer falls down if it stays silent.</summary>
    public long NextDeadline()
    {
        var next = long.MaxValue;
        foreach (var instance in monitor.Instances)
        {
            if (!instance.IsDown && instance.Link.SilentSince is { } since)
                next = Math.Min(next, since + monitor.Patience.LimitMs + 1);
        }
        foreach (var peer in monitor.Peers)
        {
            if (!peer.IsDown)
                next = Math.Min(next, peer.HeardAt + monitor.Patience.LimitMs + 1);
        }
        return next;
    }

    private void CheckInstance(WatchedInstance instance, bool isInWrongRole)
    {
        var isSilent = instance.Link.IsSilent;
        var isRefused = monitor.Settings.TrustHardEvidence && instance.Link.IsRefusedAfterLoss;
        var isDown = isSilent || isRefused || isInWrongRole;
        if (isDown && !instance.IsDown)
            instance.MarkDown();
        else if (!isDown && instance.IsDown)
            instance.MarkUp();
    }

    private void CheckPeer(PeerSentinel peer)
    {
        var isDown = monitor.Now - peer.HeardAt > monitor.Patience.LimitMs;
        if (isDown && !peer.IsDown)
            peer.MarkDown();
        else if (!isDown && peer.IsDown)
            peer.MarkUp();
    }

    /// <summary>
    /// The master follows one of its replicas, and that one says that it is the master: a user sent FAILOVER to the master itself. Both nodes told it, so there is nothing to
    /// wait for; the failover that follows changes no role and makes the new one known, with an epoch and a lease. What a sentinel that leads a failover brings about looks the
    /// same, and makes no master down that was not.
    /// </summary>
    private bool HasGivenItsRoleAway() =>
        monitor.Master is { ReportedRole: InstanceRole.Replica, TellsItsState: true, RefersTo: { } successor }
        && monitor.FindReplica(successor) is { ReportedRole: InstanceRole.Master, TellsItsState: true }
        && (monitor.Master.IsDown || (monitor.NewMaster is null && schedule.LeaderAtWork() is null));

    /// <summary>
    /// A master that reports to be a replica, longer than a switch needs to become known, does not serve as a master. Redis waits for two
    /// periods of INFO; a node that tells its state by itself needs two of its own. Before the first failover the declaration may be
    /// what is wrong: then the longer time leaves it to <see cref="RoleCorrection"/> to find the true master.
    /// </summary>
    private bool IsMasterInWrongRole()
    {
        var master = monitor.Master;
        if (master.ReportedRole != InstanceRole.Replica)
            return false;
        var period = master.TellsItsState && monitor.ConfigEpoch > 0 ? monitor.Timings.StatusPeriodMs : monitor.Timings.InfoPeriodMs;
        return monitor.Now - master.RoleReportedSince > monitor.Settings.DownAfterMs + 2 * period;
    }
}
