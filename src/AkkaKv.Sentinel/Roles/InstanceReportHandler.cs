using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Roles;

/// <summary>Processes an instance's reports about itself: INFO replies and pushed status messages.</summary>
internal sealed class InstanceReportHandler(MasterMonitorState monitor, FailoverStateMachine failover)
{
    private const long RefreshPeriodMs = 500;

    private long _nodeTimeoutMs;

    /// <summary>Sends INFO to the instances for an operator's status request; see <see cref="InfoRefreshRequested"/>.</summary>
    public void Refresh()
    {
        foreach (var instance in monitor.Instances.Where(instance => monitor.Now - instance.Link.InfoRequestedAt >= RefreshPeriodMs))
        {
            instance.Link.RequestInfoSoon();
        }
    }

    public void OnInfo(WatchedInstance instance, string text)
    {
        var report = MonitoredNodeInfo.Parse(text);
        if (!instance.Link.Identify(report.ClusterId))
        {
            return;
        }

        instance.InfoText = text;
        instance.InfoAt = monitor.Now;
        instance.SupportedLevel = report.ClusterId.Length > 0 ? report.SupportedLevel : null;
        Apply(instance, report, instance.Link.InfoAnswerAskedAt ?? monitor.Now);
    }

    public void OnStatus(DataNodeReplicationStatus status)
    {
        if (status.Address == monitor.Master.Address || (status.RunId.Length > 0 && status.RunId == monitor.Master.RunId))
        {
            monitor.Master.StatusAt = monitor.Now;
            TakeNodeTimeout(Math.Min(status.NodeTimeoutMs, int.MaxValue));
            Apply(monitor.Master, MonitoredNodeInfo.From(status), monitor.Now);
            return;
        }
        if ((status.Role == InstanceRole.Replica && status.MasterAddress == monitor.Master.Address) || IsOfForgottenShard(status) || IsFormerMaster(status)
            || HasMissedFailover(status))
        {
            DiscoverReplica(status.Address);
        }

        if (monitor.FindReplica(status.Address) is not { } replica)
        {
            return;
        }

        replica.StatusAt = monitor.Now;
        Apply(replica, MonitoredNodeInfo.From(status), monitor.Now);
    }

    /// <summary>
    /// Treats a lease request from the replica being promoted as proof that it is now the master. The request arrives before the node reports its new role, so
    /// the sentinel can persist the promotion and the lease's epoch in one disk write.
    /// </summary>
    public void OnLeaseRequest(LeaseRequest request)
    {
        // All new voters connect at once, which can take a busy master longer than down-after. Meanwhile its requests show that it is alive.
        if (monitor is { HasTakenOver: true, AwaitsFirstContact: true } && request.Address == monitor.Master.Address)
        {
            monitor.Master.Link.OnBusyNotice();
        }

        if (failover.Promoted is { } chosen && chosen.RunId == request.RunId && !monitor.InTilt)
        {
            failover.OnReplicaBecameMaster(chosen);
        }
    }

    /// <summary>
    /// Whether a sentinel that has lost its state should treat a node as part of the watched shard. The sentinel knows only the configured master, which may be
    /// gone, so it checks whether the node lists that master as a quorum member, whatever the node now replicates from.
    /// </summary>
    private bool IsOfForgottenShard(DataNodeReplicationStatus status) =>
        monitor is { ConfigEpoch: 0, MasterEpoch.Number: 0 } && status.Quorum is { Epoch: > 0 } && SharesQuorumWithMaster(status);

    /// <summary>
    /// Whether the node is a replica of this shard that missed a failover because the sentinels did not know it then. Such a replica keeps trying to reach a
    /// former master until it is reconfigured. It counts as part of the shard if its quorum includes the current master, or if it replicates from a watched
    /// node.
    /// </summary>
    private bool HasMissedFailover(DataNodeReplicationStatus status) =>
        status is { Role: InstanceRole.Replica, MasterLinkUp: false, MasterAddress: { } followed }
        && (SharesQuorumWithMaster(status) || (!monitor.Master.IsDown && monitor.FindReplica(followed) is not null));

    /// <summary>
    /// Whether the node is a quorum member that was the master when the sentinels lost their state. Such a node replicates from no other node, so it cannot be
    /// discovered through a master's list of replicas.
    /// </summary>
    private bool IsFormerMaster(DataNodeReplicationStatus status) =>
        status is { Role: InstanceRole.Master, Quorum: { } report } && SharesQuorumWithMaster(status)
            && monitor.Master.Quorum?.Members.Contains(report.Name) == true;

    private bool SharesQuorumWithMaster(DataNodeReplicationStatus status) =>
        status.Quorum is { } report && report.Members.Contains(report.Name) && report.Members.Contains(monitor.Master.Address.ToString());

    /// <summary>
    /// Treats a data node's report that it is busy as proof that the node is alive, unless a single operation has run so long that the node must be stuck.
    /// </summary>
    public void OnBusy(NodeBusyReported atWork)
    {
        foreach (var instance in monitor.Instances)
        {
            var isMeant = instance.RunId.Length > 0 && atWork.RunId.Length > 0 ? instance.RunId == atWork.RunId : instance.Address == atWork.Address;
            if (isMeant && atWork.ForMs <= monitor.Settings.StuckAfterMs)
            {
                instance.Link.OnBusyNotice();
            }
        }
    }

    /// <summary>
    /// Applies the <c>cluster-node-timeout</c> that the master reports as down-after-milliseconds, but only when the reported value changes, so that a SENTINEL
    /// SET stays in effect until then. The value is not persisted, because the master reports it every second.
    /// </summary>
    private void TakeNodeTimeout(long timeoutMs)
    {
        if (timeoutMs <= 0 || timeoutMs == _nodeTimeoutMs)
        {
            return;
        }

        _nodeTimeoutMs = timeoutMs;
        if (timeoutMs == monitor.Settings.DownAfterMs)
        {
            return;
        }

        monitor.Settings = monitor.Settings with { DownAfterMs = timeoutMs };
        monitor.Event(SentinelEventSeverity.Warning, "+set", $"{monitor.Master.Details} down-after-milliseconds {timeoutMs}");
    }

    private void DiscoverReplica(HostPort address)
    {
        monitor.AddReplica(address);
        if (monitor.FindReplica(address) is { } replica)
        {
            replica.IsReported = true;
        }
    }

    private void Apply(WatchedInstance instance, MonitoredNodeInfo report, long askedAt)
    {
        ApplyRunId(instance, report.RunId);
        instance.RefreshedAt = monitor.Now;
        instance.RefreshAskedAt = askedAt;
        instance.Quorum = report.Quorum;
        if (report.Role is { } role)
        {
            instance.ReportRole(role);
        }

        switch (instance)
        {
            // The node at the master's address now belongs to another shard, so the quorum, master and replicas that it reports must not influence this shard's
            // failover.
            case WatchedMaster { HasLeftShard: true } former:
                (former.Quorum, former.FollowedAddress) = (null, null);
                break;
            case WatchedMaster master:
                master.WasMaster |= report.Role == InstanceRole.Master;
                master.HasLostLease = report.HasLostLease;
                master.Offset = report.MasterOffset ?? master.Offset;
                master.FollowedAddress = report.Role == InstanceRole.Replica && report.MasterLinkUp ? MasterOf(report) : null;
                foreach (var address in report.Replicas)
                {
                    DiscoverReplica(address);
                }

                break;
            case WatchedReplica replica:
                ApplyTo(replica, report);
                break;
        }
    }

    private void ApplyRunId(WatchedInstance instance, string? runId)
    {
        if (string.IsNullOrEmpty(runId) || runId == instance.RunId)
        {
            return;
        }

        var isReboot = instance.RunId.Length > 0;
        instance.RunId = runId;
        if (!isReboot)
        {
            return;
        }

        instance.CameBack = true;
        (instance as WatchedReplica)?.Restarted();
        if (instance is WatchedMaster master && monitor.Settings.MasterRebootDownAfterMs > 0)
        {
            master.RestartedAt = monitor.Now;
        }

        monitor.Event(SentinelEventSeverity.Notice, "+reboot", instance.Details);
    }

    private void ApplyTo(WatchedReplica replica, MonitoredNodeInfo report)
    {
        replica.MasterLinkDownMs = report.MasterLinkDownMs;
        replica.Priority = report.Priority ?? replica.Priority;
        replica.IsAnnounced = report.IsAnnounced;
        replica.MayDiffer = report.MayDiffer;
        replica.CannotWrite = report.CannotWrite;
        if (report.Role == InstanceRole.Replica)
        {
            var master = MasterOf(report);
            if (master != replica.MasterAddress)
            {
                replica.MasterAddress = master;
                replica.MasterAddressSince = monitor.Now;
            }
            replica.MasterLinkUp = report.MasterLinkUp;
            replica.Offset = report.ReplicaOffset ?? replica.Offset;
        }
        else if (report.Role == InstanceRole.Master)
        {
            replica.Offset = report.MasterOffset ?? replica.Offset;
            if (!monitor.InTilt)
            {
                failover.OnReplicaBecameMaster(replica);
            }
        }
    }

    private static HostPort? MasterOf(MonitoredNodeInfo report) =>
        report.MasterHost is { Length: > 0 } host ? new HostPort(host, report.MasterPort) : null;
}
