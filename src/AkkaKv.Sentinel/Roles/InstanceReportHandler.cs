using AkkaKv.Protocol;

namespace AkkaKv.Sentinel;

/// <summary>Processes an instance's reports about itself: INFO replies and pushed status messages.</summary>
internal sealed class InstanceReportHandler(MonitorState monitor, FailoverStateMachine failover)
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
        var report = InfoReport.Parse(text);
        if (!instance.Link.Identify(report.ClusterId))
        {
            return;
        }

        instance.InfoText = text;
        instance.InfoAt = monitor.Now;
        Apply(instance, report, instance.Link.InfoAnswerAskedAt ?? monitor.Now);
    }

    public void OnStatus(NodeStatus status)
    {
        if (status.Address == monitor.Master.Address || (status.RunId.Length > 0 && status.RunId == monitor.Master.RunId))
        {
            monitor.Master.StatusAt = monitor.Now;
            TakeNodeTimeout(Math.Min(status.NodeTimeoutMs, int.MaxValue));
            Apply(monitor.Master, InfoReport.From(status), monitor.Now);
            return;
        }
        if ((status.Role == InstanceRole.Replica && status.MasterAddress == monitor.Master.Address) || IsOfForgottenShard(status) || IsFormerMaster(status)
            || HasMissedFailover(status))
        {
            MeetReplica(status.Address);
        }

        if (monitor.FindReplica(status.Address) is not { } replica)
        {
            return;
        }

        replica.StatusAt = monitor.Now;
        Apply(replica, InfoReport.From(status), monitor.Now);
    }

    /// <summary>
    /// Only a master asks for a lease, and it does so before it reports its role. The promotion and the lease's epoch then share one write to the disk.
    /// </summary>
    public void OnLeaseRequest(LeaseRequest request)
    {
        if (failover.Promoted is { } chosen && chosen.RunId == request.RunId && !monitor.InTilt)
        {
            failover.OnReplicaBecameMaster(chosen);
        }
    }

    /// <summary>
    /// A sentinel that lost its state knows only the configured master, which may be gone. The shard's other nodes list that master as a quorum member,
    /// whichever node they replicate from.
    /// </summary>
    private bool IsOfForgottenShard(NodeStatus status) =>
        monitor is { ConfigEpoch: 0, MasterEpoch.Number: 0 } && status.Quorum is { Epoch: > 0 } && SharesQuorumWithMaster(status);

    /// <summary>
    /// A replica that was unknown during a failover still tries to reach a former master, and would never be pointed at the new one. It belongs here if its
    /// quorum includes the master, or if it follows a watched node.
    /// </summary>
    private bool HasMissedFailover(NodeStatus status) => status is { Role: InstanceRole.Replica, MasterLinkUp: false, MasterAddress: { } followed }
        && (SharesQuorumWithMaster(status) || (!monitor.Master.IsDown && monitor.FindReplica(followed) is not null));

    /// <summary>A member that was the master when the sentinels lost their state follows no node, so no master lists it as a replica.</summary>
    private bool IsFormerMaster(NodeStatus status) =>
        status is { Role: InstanceRole.Master, Quorum: { } report } && SharesQuorumWithMaster(status)
            && monitor.Master.Quorum?.Members.Contains(report.Name) == true;

    private bool SharesQuorumWithMaster(NodeStatus status) =>
        status.Quorum is { } report && report.Members.Contains(report.Name) && report.Members.Contains(monitor.Master.Address.ToString());

    /// <summary>A busy notice counts as a sign of life, until one operation has taken so long that the node must be stuck.</summary>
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
    /// Applies the master's node timeout only when it changes, so that SENTINEL SET holds until then. It is not persisted, because the master reports it every
    /// second.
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
        monitor.Event(EventLevel.Warning, "+set", $"{monitor.Master.Details} down-after-milliseconds {timeoutMs}");
    }

    private void MeetReplica(HostPort address)
    {
        monitor.MeetReplica(address);
        if (monitor.FindReplica(address) is { } replica)
        {
            replica.IsReported = true;
        }
    }

    private void Apply(WatchedInstance instance, InfoReport report, long askedAt)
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
            case WatchedMaster { IsElsewhere: true } former:
                (former.Quorum, former.FollowedAddress) = (null, null);
                break;
            case WatchedMaster master:
                master.WasMaster |= report.Role == InstanceRole.Master;
                master.HasLostLease = report.HasLostLease;
                master.Offset = report.MasterOffset ?? master.Offset;
                master.FollowedAddress = report.Role == InstanceRole.Replica && report.MasterLinkUp ? MasterOf(report) : null;
                foreach (var address in report.Replicas)
                {
                    MeetReplica(address);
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

        monitor.Event(EventLevel.Notice, "+reboot", instance.Details);
    }

    private void ApplyTo(WatchedReplica replica, InfoReport report)
    {
        replica.MasterLinkDownMs = report.MasterLinkDownMs;
        replica.Priority = report.Priority ?? replica.Priority;
        replica.IsAnnounced = report.IsAnnounced;
        replica.MayDiffer = report.MayDiffer;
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

    private static HostPort? MasterOf(InfoReport report) =>
        report.MasterHost is { Length: > 0 } host ? new HostPort(host, report.MasterPort) : null;
}
