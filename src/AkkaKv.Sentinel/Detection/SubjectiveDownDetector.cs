using AkkaKv.Sentinel.Election;
using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.Roles;

namespace AkkaKv.Sentinel.Detection;

/// <summary>Detects SDOWN (subjectively down): this sentinel's own judgement that a master, a replica or another sentinel is down.</summary>
/// <remarks>
/// An instance is down if it sends neither a valid PING reply nor a busy notice within the timeout of <see cref="AdaptiveDownTimeout"/>, or if its link broke
/// and reconnecting is refused (hard evidence of a dead process). A master is also down if it has handed over its role, reports itself as a replica for too
/// long, or loads for too long after a restart.
/// </remarks>
internal sealed class SubjectiveDownDetector(MasterMonitorState monitor, ElectionSchedule schedule)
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

    /// <summary>The earliest time at which a monitored server or another sentinel will count as down if it does not reply.</summary>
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
    /// Whether a user has sent FAILOVER directly to the master: the master now replicates one of its replicas, which reports itself as master. Both nodes
    /// confirm the handover, so there is no need to wait. The sentinels' failover that follows changes no role, and only gives the new master an epoch and a
    /// lease. A failover led by a sentinel produces the same reports, but must not mark the master as down.
    /// </summary>
    private bool HasHandedOver() =>
        monitor.Master is { ReportedRole: InstanceRole.Replica, PushesStatus: true, FollowedAddress: { } successor }
        && monitor.FindReplica(successor) is { ReportedRole: InstanceRole.Master, PushesStatus: true }
        && (monitor.Master.IsDown || (monitor.NewMaster is null && schedule.ActiveLeader() is null));

    /// <summary>
    /// Whether the master has reported itself as a replica for too long to be explained by a failover that this sentinel has not heard of yet. As in Redis, the
    /// limit is down-after-milliseconds plus two INFO periods. For a node that pushes its status, two of the shorter status periods are used instead, but only
    /// after the first failover: until then the configured address may be wrong, and <see cref="RoleCorrection"/> needs time to find the real master.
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
