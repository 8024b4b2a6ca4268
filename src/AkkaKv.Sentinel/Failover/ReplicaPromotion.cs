using AkkaKv.Protocol;
using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Failover;

/// <summary>Implements the failover states that choose a replica and promote it to master: select_slave, send_slaveof_noone and wait_promotion.</summary>
internal sealed class ReplicaPromotion(MasterMonitorState monitor, FailoverStateMachine failover)
{
    private string _askedProcess = "";
    private long? _masterGoneSince;
    private (long Epoch, long At)? _detaching;

    /// <summary>How long the chosen replica may take to become the master.</summary>
    public long TimeoutMs => Math.Min(monitor.Timings.PromotionTimeoutMs, monitor.Settings.FailoverTimeoutMs);

    /// <summary>The next time at which the replica's promotion must be checked for a timeout or polled, even if no message arrives.</summary>
    public long NextDeadline
    {
        get
        {
            var end = failover.StateSince + TimeoutMs;
            if (!failover.IsCoordinated)
            {
                return end;
            }

            return failover.State == FailoverState.SendReplicaOfNoOne
                ? failover.StateSince + monitor.Timings.HandoverNoticeMs
                : Math.Min(end, monitor.Now + monitor.Timings.HandoverPollMs);
        }
    }

    /// <summary>
    /// The time at which a failover must next try to select a replica: when the wait for the replicas' offsets ends. Once that time has passed, selection is
    /// retried at the polling interval, because it may be waiting for the nodes to learn the cluster id.
    /// </summary>
    public long SelectionDeadline =>
        failover.StateSince + monitor.Timings.SelectionWaitMs is var end && end > monitor.Now ? end : monitor.Now + monitor.Timings.HandoverPollMs;

    /// <summary>Chooses the replica once every candidate has reported its offset since the failover started, or the wait has timed out.</summary>
    public void Select()
    {
        var ranked = ReplicaSelection.Rank(monitor);
        ranked.RemoveAll(replica => (failover.Successor ?? replica.Address) != replica.Address);
        var fresh = ranked.FindAll(replica => ReplicaSelection.IsFresh(replica, failover.StartedAt));
        var isWaiting = monitor.Now - failover.StateSince < monitor.Timings.SelectionWaitMs;
        var unheard = monitor.Instances.Where(IsInfoPending).ToList();
        if (isWaiting && unheard.Count > 0)
        {
            foreach (var instance in unheard)
            {
                instance.Link.RequestInfoSoon();
            }

            return;
        }
        var chosen = ranked.Count > 0 ? ranked[0] : null;
        // Prefer to promote a replica that has reported its offset since the failover began. The exception is when that replica has failed to execute some of
        // the master's commands, while the top-ranked replica has executed them all.
        if (fresh.Count > 0 && (chosen is { MayDiffer: true } || !fresh[0].MayDiffer))
        {
            chosen = fresh[0];
        }

        // A coordinated handover needs no quorum check: the master waits until its successor has caught up.
        if (QuorumReplicaSelection.IsNeeded(monitor) && !failover.IsCoordinated)
        {
            var best = QuorumReplicaSelection.Choose(monitor, failover.StartedAt, out var problem);
            if (best is null)
            {
                monitor.Outbox.Add(new WriteLog(SentinelEventSeverity.Warning, $"No replica of '{monitor.Settings.Name}' is promoted: {problem}"));
            }

            if (best is WatchedMaster { ReportedRole: InstanceRole.Replica } master)
            {
                RoleChangeCommands.BecomeMaster(master.Link);
            }

            if (best is WatchedReplica && WaitsForDetachment())
            {
                return;
            }

            chosen = best as WatchedReplica;
        }

        if (chosen is null)
        {
            failover.Abort("-failover-abort-no-good-slave", forWantOfReplica: true);
            return;
        }
        if (WaitsForClusterId(chosen))
        {
            foreach (var instance in monitor.Instances.Where(instance => !instance.Link.SharesClusterId))
            {
                PollInfo(instance.Link);
            }

            return;
        }
        monitor.Event(SentinelEventSeverity.Warning, "+selected-slave", chosen.Details);
        chosen.IsPromoted = true;
        failover.Promoted = chosen;
        failover.Clock.SelectedAt = monitor.Now;
        failover.Enter(FailoverState.SendReplicaOfNoOne);
        monitor.Event(
            SentinelEventSeverity.Notice, failover.IsCoordinated ? "+failover-state-send-failover" : "+failover-state-send-slaveof-noone", chosen.Details);
        if (failover.IsCoordinated)
        {
            monitor.Outbox.Add(new AnnounceHandover(monitor.Settings.Name));
        }
    }

    /// <summary>
    /// Sends the command that promotes the chosen replica. If that replica goes down meanwhile, this failover is aborted, and the next failover chooses another
    /// replica.
    /// </summary>
    public void Order()
    {
        var promoted = Chosen();
        var addressee = failover.IsCoordinated ? monitor.Master.Link : promoted.Link;
        if (!addressee.IsUp)
        {
            AbortIfLost(promoted);
            return;
        }
        if (failover.IsCoordinated)
        {
            if (monitor.Now - failover.StateSince < monitor.Timings.HandoverNoticeMs || !KnowsMasterProcess())
            {
                return;
            }

            if (promoted.ReportedRole == InstanceRole.Master && monitor.Master.ReportedRole == InstanceRole.Master)
            {
                // Abort the failover if the chosen replica and the master both report being master. The replica was then promoted before the master restarted,
                // and lacks the writes made since that restart.
                failover.Abort("-failover-abort-no-good-slave", forWantOfReplica: true);
                return;
            }
            (_askedProcess, _masterGoneSince) = (monitor.Master.RunId, null);
            RoleChangeCommands.HandOver(addressee, promoted.Address, monitor.Timings.HandoverPauseMaxMs);
        }
        else if (promoted is { ReportedRole: InstanceRole.Master, PushesStatus: true })
        {
            RoleChangeCommands.RemainMaster(addressee);
        }
        else
        {
            RoleChangeCommands.BecomeMaster(addressee);
        }
        monitor.Event(SentinelEventSeverity.Notice, "+failover-state-wait-promotion", promoted.Details);
        failover.Enter(FailoverState.WaitPromotion);
    }

    /// <summary>
    /// Checks whether the replica being promoted now reports itself as master, and if so completes the promotion with <see cref="Succeeded"/>.
    /// </summary>
    public void Await()
    {
        var promoted = Chosen();
        if (failover.IsCoordinated)
        {
            if (promoted.ReportedRole == InstanceRole.Master && HasMasterSteppedDown())
            {
                Succeeded();
                return;
            }

            PollInfo(promoted.Link);
            PollInfo(monitor.Master.Link);
            if (IsMasterGone())
            {
                failover.Abort("-failover-abort-master-gone");
                return;
            }
        }

        AbortIfLost(promoted);
    }

    /// <summary>
    /// Completes a replica's promotion to master. The new configuration gets the epoch of the failover's election, so every sentinel that learns of it adopts
    /// it.
    /// </summary>
    public void Succeeded()
    {
        var promoted = Chosen();
        monitor.ConfigEpoch = failover.Epoch;
        monitor.NewMaster = promoted;
        failover.Clock.PromotedAt = monitor.Now;
        failover.Enter(FailoverState.ReconfigureReplicas);
        monitor.Persist();
        monitor.Event(SentinelEventSeverity.Warning, "+promoted-slave", promoted.Details);
        monitor.CrashIfSimulated(2);
        monitor.RunClientReconfigScript(isLeader: true, monitor.Master.Address, promoted.Address);
        monitor.Event(SentinelEventSeverity.Warning, "+failover-state-reconf-slaves", monitor.Master.Details);
        monitor.Announce(promoted.Address);
        // Disconnect the old master's clients only if it does not push its status to the sentinels. A node that does so disconnects its clients by itself,
        // after answering them.
        if (monitor.Master is { Link.IsUp: true, ReportedRole: InstanceRole.Replica, StatusAt: null })
        {
            RoleChangeCommands.DisconnectClients(monitor.Master.Link);
        }
    }

    /// <summary>
    /// Whether the failover must still wait for this node's INFO reply before choosing a replica to promote. In a shard with a quorum, it also waits for the
    /// master if that is reachable.
    /// </summary>
    private bool IsInfoPending(WatchedInstance instance) => instance.Link.IsUp
        && !(instance.RefreshAskedAt >= failover.StartedAt)
        && (instance is WatchedReplica ? !instance.IsDown : QuorumReplicaSelection.IsNeeded(monitor) && !CanSkipMasterInfo);

    /// <summary>
    /// Whether the failover may choose a replica without waiting for INFO from an unresponsive master, which may be frozen but still accept connections. Once
    /// the shard's quorum is established, answers from any majority of its members are enough.
    /// </summary>
    private bool CanSkipMasterInfo => monitor.Master.Link.IsSilent && monitor.MasterEpoch.IsEstablished;

    /// <summary>
    /// Whether a planned failover that a user requested must wait while the cluster id is being created or distributed. The failover would fail unless the
    /// sentinel, the master and the replica all know the id, or none does. A failover that the master requested does not wait, because the master retries by
    /// itself.
    /// </summary>
    private bool WaitsForClusterId(WatchedReplica chosen)
    {
        if (!failover.IsCoordinated || failover.IsAskedByMaster || monitor.Master.IsDown || monitor.Now - failover.StateSince >= TimeoutMs)
        {
            return false;
        }

        var isAboutToCome = monitor.Identity.ClusterId == ClusterIds.Pending
            && monitor.Now - monitor.StartedAt < monitor.Timings.FirstContactMs
            && monitor.LiveVotingPeers + 1 >= monitor.Voters.Count;
        return isAboutToCome || (monitor.Identity.ClusterId.Length > 0 && !(monitor.Master.Link.SharesClusterId && chosen.Link.SharesClusterId));
    }

    /// <summary>
    /// Disconnects the replicas from a master that may be serving without a lease, and returns whether to wait for their final offsets. Otherwise another
    /// replica would overtake the chosen one, which then could not lead. The master readmits none of them without a lease.
    /// </summary>
    private bool WaitsForDetachment()
    {
        var attached = monitor.Replicas.FindAll(replica => replica.MasterAddress == monitor.Master.Address && replica.RefreshAskedAt >= failover.StartedAt
            && replica is { ReportedRole: InstanceRole.Replica, MasterLinkUp: true, Link.IsUp: true, SupportedLevel: >= FeatureLevels.ServingWithoutLease });
        if (failover.IsManual || attached.Count == 0)
        {
            return false;
        }

        if (_detaching?.Epoch != failover.Epoch)
        {
            _detaching = (failover.Epoch, monitor.Now);
            attached.ForEach(replica => RoleChangeCommands.DisconnectMaster(replica.Link));
        }

        attached.ForEach(replica => PollInfo(replica.Link));
        return monitor.Now - _detaching?.At < monitor.Timings.DetachmentWaitMs;
    }

    private WatchedReplica Chosen() =>
        failover.Promoted ?? throw new InvalidOperationException($"No replica is chosen in state {failover.State.Name()}.");

    private void PollInfo(InstanceLink link)
    {
        if (monitor.Now - (link.InfoRequestedAt ?? 0) >= monitor.Timings.HandoverPollMs)
        {
            link.RequestInfoSoon();
        }
    }

    /// <summary>
    /// Whether the master has answered INFO on the current connection, so that its run id is known to be current. The master may have restarted since the
    /// replica was chosen for promotion.
    /// </summary>
    private bool KnowsMasterProcess() => monitor.Master.Link.InfoAnswerAskedAt >= monitor.Master.Link.UpSince;

    /// <summary>
    /// Whether the master that was told to hand over its role has since become a replica, gone down or restarted. Until it has, the chosen replica's claim to
    /// be master cannot come from this handover: that replica was promoted before the master's last restart, and lacks the writes made since.
    /// </summary>
    private bool HasMasterSteppedDown() =>
        monitor.Master.ReportedRole == InstanceRole.Replica || monitor.Master.IsDown || monitor.Master.RunId != _askedProcess;

    /// <summary>
    /// Whether the master that was told to hand over its role has gone down or restarted, and the chosen replica did not take over within the grace period. The
    /// restarted master then keeps its role, or an election follows.
    /// </summary>
    private bool IsMasterGone()
    {
        var hasRestarted = _askedProcess.Length > 0 && monitor.Master.RunId != _askedProcess;
        if (!monitor.Master.IsObjectivelyDown && !hasRestarted)
        {
            return false;
        }

        _masterGoneSince ??= monitor.Now;
        return monitor.Now - _masterGoneSince >= monitor.Timings.HandoverGraceMs;
    }

    private void AbortIfLost(WatchedReplica promoted)
    {
        if (promoted.IsDown || monitor.Now - failover.StateSince >= TimeoutMs)
        {
            failover.Abort("-failover-abort-slave-timeout");
        }
    }
}
