using AkkaKv.Protocol;
using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Roles;

/// <summary>
/// Corrects instances whose role differs from the configuration: a former master that returns as a master (+convert-to-slave), a replica of the wrong master
/// (+fix-slave-config), and a configured master that is actually a replica.
/// </summary>
/// <remarks>
/// Correcting a node's role from an outdated configuration would undo a promotion made by another sentinel. A correction therefore requires recent hello
/// messages from a majority of the voting sentinels, none of which has a newer configuration or is leading a failover. (Redis instead waits eight seconds, or
/// failover-timeout.) Only a node that was down or has restarted is then corrected without a grace period: it cannot have been promoted meanwhile, and must not
/// accept writes.
/// </remarks>
internal sealed class RoleCorrection(MasterMonitorState monitor, FailoverStateMachine failover, MasterAddressSwitcher configuration)
{
    private const long RepeatMs = 1_000;
    private readonly Dictionary<HostPort, long> _orderedAt = [];
    private readonly DuplicateInstanceRemover _duplicateRemover = new(monitor);

    /// <summary>How long the sentinel tolerates a wrong role (master or replica) in a node that has not been down, before it corrects that role.</summary>
    private long GraceMs => Math.Max(1_000, 4 * monitor.HelloPeriodMs);

    public void Check()
    {
        if (failover.IsRunning)
        {
            return;
        }

        _duplicateRemover.Forget();
        if (!HasMajorityAgreement())
        {
            return;
        }

        FollowDeclaredMaster();
        if (!MasterLooksSane())
        {
            return;
        }

        foreach (var replica in monitor.Replicas)
        {
            Check(replica);
        }
    }

    private void Check(WatchedReplica replica)
    {
        if (!replica.Link.IsUp || replica.IsDown || replica.RefreshedAt is null)
        {
            return;
        }

        var isMaster = replica.ReportedRole == InstanceRole.Master;
        if (!isMaster && (replica.MasterAddress is null || replica.MasterAddress == monitor.Master.Address))
        {
            if (replica.MasterAddress is not null)
            {
                replica.CameBack = false;
            }

            return;
        }
        var since = isMaster ? replica.RoleReportedSince : replica.MasterAddressSince;
        var isAtOnce = replica.CameBack && monitor.CurrentEpoch == monitor.ConfigEpoch;
        if (!isAtOnce && (monitor.Now - since <= GraceMs || (!isMaster && MayLeaderBeReconfiguring(replica))))
        {
            return;
        }

        // The replica reports that it is a master, perhaps because of a planned failover whose announcement was lost. Before demoting it, wait for a newer INFO
        // reply to confirm that the configured master is still a master.
        if (isMaster && !isAtOnce && monitor.Master.RefreshedAt <= since)
        {
            monitor.Master.Link.RequestInfoSoon();
            return;
        }
        if (_orderedAt.TryGetValue(replica.Address, out var orderedAt) && monitor.Now - orderedAt < RepeatMs)
        {
            return;
        }

        _orderedAt[replica.Address] = monitor.Now;
        RoleChangeCommands.Follow(replica.Link, monitor.Master.Address);
        monitor.Event(SentinelEventSeverity.Notice, isMaster ? "+convert-to-slave" : "+fix-slave-config", replica.Details);
    }

    /// <summary>
    /// Whether the sentinel that led the failover may still be reconfiguring this replica. When the voters are discovered rather than configured, the leader
    /// reports no progress while it reconfigures the replicas in batches (parallel-syncs), so it is given failover-timeout to finish, as in Redis.
    /// </summary>
    private bool MayLeaderBeReconfiguring(WatchedReplica replica) =>
        monitor.Voters.AreDiscovered && monitor.Now - replica.RoleReportedSince <= monitor.Settings.FailoverTimeoutMs;

    /// <summary>
    /// If the configured master is a replica of another node although there has been no failover, adopts that other node as the master. The configuration is
    /// then out of date: all sentinels lost their state, or were configured differently.
    /// </summary>
    private void FollowDeclaredMaster()
    {
        var master = monitor.Master;
        // If the configured master was ever seen in the master role, it has handed that role over since. Switching to its successor then needs an election,
        // because sentinels that learn of the handover at different times would contradict each other.
        if (monitor.ConfigEpoch != 0 || master.WasMaster || master.FollowedAddress is not { } truth || truth == master.Address)
        {
            return;
        }

        if (monitor.Now - master.RoleReportedSince <= GraceMs)
        {
            return;
        }

        // Do not switch to a node that is itself a replica, as when two nodes replicate from each other. That case needs a failover, whose result all sentinels
        // adopt.
        if (monitor.FindReplica(truth) is { ReportedRole: InstanceRole.Replica, RefreshedAt: not null })
        {
            return;
        }

        configuration.SwitchTo(truth);
    }

    private bool MasterLooksSane()
    {
        var master = monitor.Master;
        return master.ReportedRole == InstanceRole.Master
            && !master.IsDown
            && master.RefreshedAt is { } refreshedAt
            && monitor.Now - refreshedAt < 2 * monitor.Timings.InfoPeriodMs;
    }

    private bool HasMajorityAgreement()
    {
        var known = 1;
        foreach (var peer in monitor.Peers)
        {
            if (!peer.IsVoter || peer.Hello is not { } hello || monitor.Now - peer.HelloAt > 2 * peer.HelloPeriodMs)
            {
                continue;
            }

            if (hello.ConfigEpoch > monitor.ConfigEpoch || hello.Phase == FailoverPhase.Leading)
            {
                return false;
            }

            // After a partition, TCP first delivers the hellos that were sent before a failover.
            known += monitor.Now - peer.ReturnedAt <= GraceMs ? 0 : 1;
        }
        return known >= monitor.Voters.Majority;
    }
}
