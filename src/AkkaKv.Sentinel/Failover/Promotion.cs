using AkkaKv.Slots;

namespace AkkaKv.Sentinel;

/// <summary>The states that make one replica the master: select_slave, send_slaveof_noone, wait_promotion.</summary>
internal sealed class Promotion(MonitorState monitor, FailoverMachine failover)
{
    private string _askedProcess = "";
    private long? _masterGoneSince;

    /// <summary>How long the chosen replica may take to obey.</summary>
    public long TimeoutMs => Math.Min(monitor.Timings.PromotionTimeoutMs, monitor.Settings.FailoverTimeoutMs);

    /// <summary>When there is something to do by time alone.</summary>
    public long NextDeadline
    {
        get
        {
            var end = failover.StateSince + TimeoutMs;
            if (!failover.IsCoordinated)
                return end;
            return failover.State == FailoverState.SendReplicaOfNoOne
                ? failover.StateSince + monitor.Timings.HandoverNoticeMs
                : Math.Min(end, monitor.Now + monitor.Timings.HandoverLookMs);
        }
    }

    /// <summary>The same while a replica is being chosen. Only the wait for the cluster's id lasts longer than that for the replicas' answers.</summary>
    public long SelectionDeadline => failover.StateSince + monitor.Timings.SelectionWaitMs is var end && end > monitor.Now ? end : monitor.Now + monitor.Timings.HandoverLookMs;

    /// <summary>Chooses, as soon as every candidate's offset is newer than the start of this failover, or the wait for it is over.</summary>
    public void Select()
    {
        var ranked = ReplicaSelection.Rank(monitor);
        var fresh = ranked.FindAll(replica => ReplicaSelection.IsFresh(replica, failover.StartedAt));
        var isWaiting = monitor.Now - failover.StateSince < monitor.Timings.SelectionWaitMs;
        var unheard = monitor.Instances.Where(IsUnheard).ToList();
        if (isWaiting && unheard.Count > 0)
        {
            foreach (var instance in unheard)
                instance.Link.RequestInfoSoon();
            return;
        }
        var chosen = ranked.Count > 0 ? ranked[0] : null;
        // One that is sound and answered late is better than one that lacks something.
        if (fresh.Count > 0 && (chosen is { MayDiffer: true } || !fresh[0].MayDiffer))
            chosen = fresh[0];
        // A master that gives its role away itself waits until its successor has everything.
        if (QuorumChoice.IsNeeded(monitor) && !failover.IsCoordinated)
        {
            var best = QuorumChoice.Choose(monitor, failover.StartedAt, out var problem);
            if (best is null)
                monitor.Outbox.Add(new WriteLog(EventLevel.Warning, $"Nobody is promoted in the place of '{monitor.Settings.Name}': {problem}"));
            if (best is WatchedMaster { ReportedRole: InstanceRole.Replica } master)
                RoleOrder.BecomeMaster(master.Link);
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
                Look(instance.Link);
            return;
        }
        monitor.Event(EventLevel.Warning, "+selected-slave", chosen.Details);
        chosen.IsPromoted = true;
        failover.Promoted = chosen;
        failover.Clock.SelectedAt = monitor.Now;
        failover.Enter(FailoverState.SendReplicaOfNoOne);
        monitor.Event(EventLevel.Notice, failover.IsCoordinated ? "+failover-state-send-failover" : "+failover-state-send-slaveof-noone", chosen.Details);
        if (failover.IsCoordinated)
            monitor.Outbox.Add(new AnnounceHandover(monitor.Settings.Name));
    }

    /// <summary>Orders the promotion; a chosen replica that is lost meanwhile ends this failover, and the next one chooses another.</summary>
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
                return;
            if (promoted.ReportedRole == InstanceRole.Master && monitor.Master.ReportedRole == InstanceRole.Master)
            {
                // Asked to by an earlier process in the master's place; what this one has written since is not there.
                failover.Abort("-failover-abort-no-good-slave", forWantOfReplica: true);
                return;
            }
            (_askedProcess, _masterGoneSince) = (monitor.Master.RunId, null);
            RoleOrder.HandOver(addressee, promoted.Address, monitor.Timings.HandoverPauseMaxMs);
        }
        else if (promoted is { ReportedRole: InstanceRole.Master, TellsItsState: true })
        {
            RoleOrder.RemainMaster(addressee);
        }
        else
        {
            RoleOrder.BecomeMaster(addressee);
        }
        monitor.Event(EventLevel.Notice, "+failover-state-wait-promotion", promoted.Details);
        failover.Enter(FailoverState.WaitPromotion);
    }

    /// <summary>Waits until the replica says that it is a master; see <see cref="Succeeded"/>.</summary>
    public void Await()
    {
        var promoted = Chosen();
        if (failover.IsCoordinated)
        {
            if (promoted.ReportedRole == InstanceRole.Master && HasMasterGivenUp())
            {
                Succeeded();
                return;
            }

            Look(promoted.Link);
            Look(monitor.Master.Link);
            if (IsMasterGone())
            {
                failover.Abort("-failover-abort-master-gone");
                return;
            }
        }

        AbortIfLost(promoted);
    }

    /// <summary>
    /// The replica is a master. From here the new configuration is in force: it carries the epoch of the election, so every sentinel
    /// that hears of it adopts it.
    /// </summary>
    public void Succeeded()
    {
        var promoted = Chosen();
        monitor.ConfigEpoch = failover.Epoch;
        monitor.NewMaster = promoted;
        failover.Clock.PromotedAt = monitor.Now;
        failover.Enter(FailoverState.ReconfigureReplicas);
        monitor.Persist();
        monitor.Event(EventLevel.Warning, "+promoted-slave", promoted.Details);
        monitor.CrashIfSimulated(2);
        monitor.RunClientReconfigScript(isLeader: true, monitor.Master.Address, promoted.Address);
        monitor.Event(EventLevel.Warning, "+failover-state-reconf-slaves", monitor.Master.Details);
        monitor.Announce(promoted.Address);
        // A node that tells its state by itself sends its clients away by itself, too, and no sooner than they are answered.
        if (monitor.Master is { Link.IsUp: true, ReportedRole: InstanceRole.Replica, StatusAt: null })
            RoleOrder.DisconnectClients(monitor.Master.Link);
    }

    /// <summary>Whether an answer is still to be expected that counts. With a quorum the master's does as well, if it lives.</summary>
    private bool IsUnheard(WatchedInstance instance) => instance.Link.IsUp
        && !(instance.RefreshAskedAt >= failover.StartedAt)
        && (instance is WatchedReplica ? !instance.IsDown : QuorumChoice.IsNeeded(monitor) && !IsMasterDispensable);

    /// <summary>A frozen master still accepts connections. Once the shard has a past, the choice rests on any majority of the members, so its answer is not waited for.</summary>
    private bool IsMasterDispensable => monitor.Master.Link.IsSilent && monitor.MasterEpoch.IsEstablished;

    /// <summary>
    /// A handover fails if only some of the three processes have learned the cluster's id, so a user's order waits while the id spreads, or is about to be created.
    /// A master that asks for a successor repeats that by itself.
    /// </summary>
    private bool WaitsForClusterId(WatchedReplica chosen)
    {
        if (!failover.IsCoordinated || failover.IsAskedByMaster || monitor.Master.IsDown || monitor.Now - failover.StateSince >= TimeoutMs)
            return false;
        var isAboutToCome = monitor.Identity.ClusterId == ClusterIds.Pending
            && monitor.Now - monitor.StartedAt < monitor.Timings.FirstContactMs
            && monitor.LiveVotingPeers + 1 >= monitor.Voters.Count;
        return isAboutToCome || (monitor.Identity.ClusterId.Length > 0 && !(monitor.Master.Link.SharesClusterId && chosen.Link.SharesClusterId));
    }

    private WatchedReplica Chosen() =>
        failover.Promoted ?? throw new InvalidOperationException($"No replica is chosen in state {failover.State.Name()}.");

    private void Look(InstanceLink link)
    {
        if (monitor.Now - (link.InfoRequestedAt ?? 0) >= monitor.Timings.HandoverLookMs)
            link.RequestInfoSoon();
    }

    /// <summary>Whether the process is known to which the present connection to the master leads: there may be another one since it was chosen whom to ask.</summary>
    private bool KnowsMasterProcess() => monitor.Master.Link.InfoAnswerAskedAt >= monitor.Master.Link.UpSince;

    /// <summary>
    /// The process that was asked is a replica by now, or is gone. While it is a master still, the chosen replica can only have taken over for an earlier process, and lacks what this
    /// one has written.
    /// </summary>
    private bool HasMasterGivenUp() =>
        monitor.Master.ReportedRole == InstanceRole.Replica || monitor.Master.IsDown || monitor.Master.RunId != _askedProcess;

    /// <summary>The process that was to give its role away has ended, and its successor did not take it in time. The master that is there now goes on, or an election follows.</summary>
    private bool IsMasterGone()
    {
        var hasRestarted = _askedProcess.Length > 0 && monitor.Master.RunId != _askedProcess;
        if (!monitor.Master.IsObjectivelyDown && !hasRestarted)
            return false;
        _masterGoneSince ??= monitor.Now;
        return monitor.Now - _masterGoneSince >= monitor.Timings.HandoverGraceMs;
    }

    private void AbortIfLost(WatchedReplica promoted)
    {
        if (promoted.IsDown || monitor.Now - failover.StateSince >= TimeoutMs)
            failover.Abort("-failover-abort-slave-timeout");
    }
}
