using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Detection;
using AkkaKv.Sentinel.Election;
using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Fencing;
using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.Peers;
using AkkaKv.Sentinel.Roles;
using AkkaKv.Sentinel.State;

namespace AkkaKv.Sentinel;

/// <summary>
/// Everything one sentinel does about one master, as a state machine without sockets, threads or clock. Feed it inputs with
/// <see cref="Step"/>, perform the effects in order, and call again at <see cref="NextDeadline"/> at the latest.
/// </summary>
/// <remarks>
/// Each call of <c>Step</c> maintains the connections and checks which instances are down. Unless in TILT mode, it then counts the other sentinels' down
/// reports, advances the failover and corrects wrong roles. Finally it sends any changes to the other sentinels. All that is skipped for an input that is only
/// a sign of life and arrives before the next deadline. Epochs are per master, not per sentinel as in Redis, so elections for different masters do not
/// interfere.
/// </remarks>
public sealed class MasterMonitor
{
    private const long IdleStepMs = 1_000;
    private const long BusyStepMs = 25;

    /// <summary>
    /// For this long after a master goes down, its monitor runs at short intervals, because timers drive the failover. After that, only new inputs can change
    /// the monitor's state.
    /// </summary>
    private const long BusyAfterDeathMs = 10_000;

    private readonly PauseExcludingClock _clock;
    private readonly TiltModeDetector _tilt;
    private readonly SubjectiveDownDetector _subjective;
    private readonly ObjectiveDownDetector _objective;
    private readonly VoterState _votes;
    private readonly VoteRequestHandler _voteRequests;
    private readonly ElectionSchedule _schedule;
    private readonly LeaseGrantor _leases;
    private readonly MasterAddressSwitcher _configuration;
    private readonly InstanceReportHandler _reports;
    private readonly RoleCorrection _correction;
    private readonly PeerTracker _peers;
    private readonly RedisSentinelPeers _redisSentinels;
    private MasterSummary? _lastSummary;
    private bool _isStarted;
    private bool _isEnded;

    /// <summary>Creates the monitor of one master; the first <see cref="Step"/> opens the connections.</summary>
    /// <param name="identity">This sentinel's id and address.</param>
    /// <param name="settings">The configured settings; run-time settings in <paramref name="restored"/> override them.</param>
    /// <param name="timings">The sentinel's periods and timeouts.</param>
    /// <param name="voters">The configured voters; null: all sentinels that watch the same master, as in Redis.</param>
    /// <param name="restored">The sentinel's persisted state for this master; null if there is none.</param>
    /// <param name="now">The current time in monotonic milliseconds.</param>
    /// <param name="seed">Seed of the small jitters; the same seed and inputs give the same effects.</param>
    public MasterMonitor(
        SentinelIdentity identity,
        MasterSettings settings,
        SentinelTimings timings,
        DeclaredVoters? voters,
        PersistedMasterState? restored,
        long now,
        ulong seed)
    {
        State = new MasterMonitorState(identity, restored?.RunTimeSettings ?? settings, timings, voters, now, seed);
        State.MayHaveForgotten = restored?.MayHaveForgotten ?? true;
        if (restored is not null)
        {
            Restore(restored);
        }

        _clock = new PauseExcludingClock(now);
        _tilt = new TiltModeDetector(State);
        _objective = new ObjectiveDownDetector(State);
        _votes = new VoterState(State);
        _schedule = new ElectionSchedule(State, _votes);
        _subjective = new SubjectiveDownDetector(State, _schedule);
        _configuration = new MasterAddressSwitcher(State);
        Failover = new FailoverStateMachine(State, _votes, _schedule, _configuration);
        _leases = new LeaseGrantor(State, _votes, Failover, _schedule, restored);
        _voteRequests = new VoteRequestHandler(State, _votes, Failover, _schedule, _leases);
        _reports = new InstanceReportHandler(State, Failover);
        _correction = new RoleCorrection(State, Failover, _configuration);
        _peers = new PeerTracker(State, _votes, Failover, _schedule, _configuration, _leases);
        _redisSentinels = new RedisSentinelPeers(State, _peers, Failover);
        NextDeadline = now;
    }

    /// <summary>The master's name.</summary>
    public string Name => State.Settings.Name;

    /// <summary>Detects the exit of a master process on the sentinel's own machine; null if the sentinel cannot observe that itself.</summary>
    public IProcessLivenessBeacons? Beacons
    {
        get => State.Beacons;
        init => State.Beacons = value;
    }

    /// <summary>How long a lease of the former voters may last from the monitor's start; null unless it has just taken over from them.</summary>
    public long? InheritedLeaseMs
    {
        get => State.InheritedLeaseMs;
        init => State.InheritedLeaseMs = value;
    }

    /// <summary>Whether the master belongs to a cluster of <c>akkakv start</c>.</summary>
    public bool HasRoster { get; init; }

    /// <summary>Whether a save of the monitor's state takes long, or has failed. Most of its effects are held back meanwhile.</summary>
    public bool IsSaveLate
    {
        get => State.IsSaveLate;
        set => State.IsSaveLate = value;
    }

    /// <summary>The master's current settings.</summary>
    public MasterSettings Settings => State.Settings;

    /// <summary>The master address that clients are given.</summary>
    public HostPort CurrentAddress => State.CurrentAddress;

    /// <summary>When <see cref="Step"/> must be called again at the latest. A much later call triggers TILT.</summary>
    public long NextDeadline { get; private set; }

    internal MasterMonitorState State { get; }

    internal FailoverStateMachine Failover { get; }

    internal bool MayVote => _votes.MayVote;

    /// <summary>Processes one input event, and advances the master's monitor to the time <paramref name="now"/>.</summary>
    /// <param name="now">The current time in monotonic milliseconds. A value smaller than the previous one triggers TILT.</param>
    /// <param name="input">The event for the monitor to process; <see cref="MonitorTimerElapsed"/> if there is none.</param>
    /// <param name="outbox">Receives the effects that the caller must perform.</param>
    public void Step(long now, SentinelInput input, SentinelOutbox outbox)
    {
        if (_isEnded)
        {
            return;
        }

        State.Now = _clock.Read(now);
        State.AheadOfHostMs = _clock.AheadMs;
        State.SaveLateAt = IsSaveLate ? State.Now : State.SaveLateAt;
        State.Outbox = outbox;
        if (!_isStarted)
        {
            _isStarted = true;
            State.Event(SentinelEventSeverity.Warning, "+monitor", $"{State.Master.Details} quorum {State.Settings.Quorum}");
            State.Announce(State.Master.Address);
        }
        _tilt.Observe(_clock);
        State.DownTimeout.DropOldSamples();
        // Count a stall of the sentinel's own process in the adaptive down timeout, because it suggests that other processes on the machine are delayed too.
        if (!State.InTilt)
        {
            State.DownTimeout.RecordDelay(_clock.PausedMs);
        }

        var isRoutine = now < NextDeadline && IsSignOfLifeOnly(input);
        var effectCount = outbox.Count;
        HandleInput(input);
        if (_isEnded || (isRoutine && outbox.Count == effectCount))
        {
            return;
        }

        Advance();
        NextDeadline = _clock.Expect(ComputeDeadline());
    }

    /// <summary>
    /// Handles a vote request that arrived over RESP, and votes for the candidate if this sentinel still can. The caller must perform the effects added to
    /// <paramref name="outbox"/>, including a <see cref="PersistMasterState"/>, before it sends the reply.
    /// </summary>
    /// <returns>This sentinel's current vote: the candidate's id and the election epoch.</returns>
    public (string Leader, long LeaderEpoch) Vote(long now, string candidate, long epoch, SentinelOutbox outbox)
    {
        Step(now, MonitorTimerElapsed.Instance, outbox);
        // If sentinels find their voters by discovery, vote even for a candidate that this sentinel does not know: the candidate may already count this
        // sentinel as a voter.
        if (State.Voters.AreDiscovered || State.Voters.Includes(candidate))
        {
            _voteRequests.Vote(candidate, epoch);
        }

        Step(now, MonitorTimerElapsed.Instance, outbox);
        return (State.Leader, State.LeaderEpoch);
    }

    /// <summary>
    /// Whether an input to the master's monitor is only a sign of life, whose sole effect is to postpone timeouts: a PONG or an unchanged hello message while
    /// all instances are up. Most inputs in an idle cluster are like that.
    /// </summary>
    private bool IsSignOfLifeOnly(SentinelInput input) => !Failover.IsRunning && State.IsAllUp && input switch
    {
        ReplyArrived { Tag: SentCommandPurpose.Ping, Text: "PONG" } => true,
        PeerMessageArrived { Message: SentinelHello { Phase: FailoverPhase.None } hello } => hello == State.FindPeer(hello.SenderId)?.Hello,
        _ => false,
    };

    private void HandleInput(SentinelInput input)
    {
        switch (input)
        {
            case MonitorTimerElapsed:
                break;
            case LinkOpened opened:
                if (!_redisSentinels.Opened(opened))
                {
                    FindInstance(opened.Link)?.Link.Opened();
                }

                break;
            case HostNameResolved reached:
                State.ReachedHosts[reached.Name] = reached.Address;
                break;
            case LinkLost lost:
                _redisSentinels.Lost(lost.Link);
                FindInstance(lost.Link)?.Link.Failed(lost.Reason);
                break;
            case RedisHelloArrived hello:
                _redisSentinels.OnHelloPayload(hello.Payload);
                break;
            case MasterDownReplyArrived opinion:
                _redisSentinels.OnMasterDownReply(opinion);
                break;
            case ReplyArrived reply:
                OnReply(reply);
                break;
            case PeerMessageArrived { Message: SentinelHello hello }:
                _peers.OnHello(hello);
                break;
            case PeerMessageArrived { Message: ElectionCandidacyAnnouncement notice }:
                _peers.OnNotice(notice);
                break;
            case PeerMessageArrived { Message: VoteRequest request }:
                _voteRequests.OnRequest(request);
                break;
            case PeerMessageArrived { Message: VoteReply reply }:
                Failover.OnVote(reply);
                break;
            case PeerMessageArrived { Message: ReplicaForgotten forgotten }:
                Forget(forgotten.Address, isElsewhere: false);
                break;
            case PeerFound found:
                _peers.Register(found.Id, found.Address);
                break;
            case NodeStatusArrived arrived:
                _reports.OnStatus(arrived.Status);
                break;
            case NewerConfigurationReported recalled:
                _peers.OnNewerConfiguration(recalled);
                break;
            case NodeBusyReported atWork:
                _reports.OnBusy(atWork);
                break;
            case LeaseMessageArrived { Message: LeaseRequest request }:
                _reports.OnLeaseRequest(request);
                _leases.OnRequest(request);
                break;
            case LeaseMessageArrived { Message: LeaseReturned returned }:
                _leases.OnReturned(returned);
                break;
            case LeaseMessageArrived { Message: HandoverRequest handover }:
                if (handover.LacksData && _leases.IsHolder(handover))
                {
                    Failover.MasterResignedAt = State.Now;
                }

                if (!Failover.IsRunning && _leases.IsHolder(handover) && MayVote && (handover.LacksData || ReplicaSelection.IsAnyEligible(State)))
                {
                    State.Outbox.Add(new WriteLog(SentinelEventSeverity.Warning, handover.LacksData
                        ? $"The master '{Name}' steps down: it has less data than another data node, or cannot write quorum.json"
                        : $"The master '{Name}' is shutting down and hands over to a replica"));
                    Failover.Start(manual: true, coordinated: !handover.LacksData, askedByMaster: true);
                }
                break;
            case FailoverRequested { Successor: { } successor } when !Failover.IsRunning && MayVote:
                Failover.Start(manual: true, coordinated: true, successor: successor);
                break;
            case FailoverRequested requested when !Failover.IsRunning && MayVote:
                State.Outbox.Add(new WriteLog(SentinelEventSeverity.Warning, $"Executing user requested FAILOVER of '{Name}'"));
                // In a shard with a write quorum, a lagging replica could not serve as master. So use a coordinated handover, in which the master waits for the
                // replica to catch up. It is also the only kind that a replica with lost writes can refuse.
                var needsHandover = QuorumReplicaSelection.IsNeeded(State) || ReplicaSelection.Rank(State) is [{ MayDiffer: true }, ..];
                Failover.Start(manual: true, requested.IsCoordinated || (needsHandover && !State.Master.IsDown));
                break;
            case FailoverRequested:
                break;
            case InfoRefreshRequested:
                _reports.Refresh();
                break;
            case SentinelResetRequested:
                Reset();
                break;
            case ReplicaRemoved dismissed:
                Forget(dismissed.Address, dismissed.IsElsewhere);

                // Tell the other sentinels to forget the replica, unless it has moved to another shard; in that case the replica tells them itself.
                if (!dismissed.IsElsewhere)
                {
                    State.Outbox.Add(new BroadcastToSentinels(new ReplicaForgotten(Name, State.Identity.Id, dismissed.Address)));
                }

                break;
            case MasterAssignmentReported assignment:
                if (assignment.Address == State.Master.Address)
                {
                    State.Master.HasLeftShard = assignment.IsElsewhere;
                }

                break;
            case DataLossAccepted:
                foreach (var line in AcceptDataLossPlan.Describe(State))
                {
                    State.Outbox.Add(new WriteLog(SentinelEventSeverity.Warning, $"ACCEPT-DATA-LOSS {Name}: {line}"));
                }

                State.MasterEpoch = AcceptDataLossPlan.Accept(State);
                State.Outbox.Add(
                    new WriteLog(
                        SentinelEventSeverity.Warning,
                        $"An operator has accepted that '{Name}' may lose acknowledged writes: the next master need not have them all"));
                State.Persist();
                break;
            case SettingsChanged changed:
                State.Settings = changed.Settings;
                State.SettingsAreRunTime = true;
                State.Event(SentinelEventSeverity.Warning, "+set", $"{State.Master.Details} {changed.Option} {changed.Value}");
                State.Persist();
                break;
            case ConfiguredMasterCredentials login:
                State.Settings = login.ApplyTo(State.Settings);
                break;
            case SentinelTimingsChanged changed:
                State.Timings = changed.Timings;
                break;
            case SentinelIdentityChanged changed:
                State.Identity = changed.Identity;
                break;
            case SimulateFailureRequested simulated:
                State.SimulatedFailures = simulated.Flags;
                break;
            case MonitoringEnded ended:
                End(ended.IsRemoved);
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(input), input, "not an input of a master monitor");
        }
    }

    private void Advance()
    {
        _leases.ReleaseEnded();
        foreach (var instance in State.Instances)
        {
            instance.Link.Maintain(InfoPeriodOf(instance));
        }

        _votes.ResumeVotingIfSafe();
        _subjective.Check();
        _leases.Expire();
        _voteRequests.AnswerPostponed();
        if (!State.InTilt)
        {
            Act();
        }

        _peers.SendHelloIfDue();
        _leases.Grant();
        _redisSentinels.Maintain();
        Summarize();
    }

    private void Act()
    {
        // Check for ODOWN only until a replica is promoted. After that, the other sentinels watch the new master and stop reporting the old one as down.
        if (State.NewMaster is null)
        {
            _objective.Check();
        }

        // Loop twice, so that when a failover ends, the sentinel checks at once whether the new master needs a failover too.
        for (var round = 0; round < 2; round++)
        {
            if (!Failover.IsRunning)
            {
                StartFailoverIfDue();
            }

            Failover.Advance();
        }
        _correction.Check();
    }

    private void StartFailoverIfDue()
    {
        if (!State.Master.IsObjectivelyDown)
        {
            _schedule.Reset();
        }
        else if (_leases.IsFree && _schedule.IsDue())
        {
            Failover.Start(manual: false);
        }
    }

    private void OnReply(ReplyArrived reply)
    {
        if (_redisSentinels.Answered(reply) || FindInstance(reply.Link) is not { } instance)
        {
            return;
        }

        instance.Link.Answered(reply);
        if (instance is WatchedMaster { RestartedAt: not null } master && reply is { Tag: SentCommandPurpose.Ping, Text: "PONG" })
        {
            master.RestartedAt = null;
        }

        switch (reply.Tag)
        {
            case SentCommandPurpose.Info when reply.Kind == InstanceReplyKind.Text:
                _reports.OnInfo(instance, reply.Text);
                break;
            case SentCommandPurpose.Handover when reply.Kind == InstanceReplyKind.Error:
                Failover.OnHandoverRefused(reply.Text);
                break;
            case SentCommandPurpose.Ping when reply.Kind == InstanceReplyKind.Error:
                instance.KillBusyScript();
                break;
        }
    }

    private long InfoPeriodOf(WatchedInstance instance)
    {
        var timings = State.Timings;
        var isFailingOver = Failover.IsRunning || State.Master.IsObjectivelyDown;
        return instance switch
        {
            // A replica that pushes its status changes to the sentinels needs no frequent INFO polls. Only the sentinel that runs a failover, and so chooses
            // among the replicas, needs fresh INFO.
            WatchedReplica { PushesStatus: true, CameBack: false } when !Failover.IsRunning => timings.InfoPeriodMs,
            WatchedReplica when isFailingOver => timings.UrgentInfoPeriodMs,
            WatchedReplica { CameBack: true } => timings.UrgentInfoPeriodMs,
            WatchedReplica { MasterLinkUp: false } => Math.Min(timings.InfoPeriodMs, timings.PingPeriodMs),
            // Poll INFO often to discover the replicas of a master that does not push its status. The replicas of a master that does push it announce
            // themselves.
            WatchedMaster { PushesStatus: false } when State.Replicas.Count == 0 => Math.Min(timings.InfoPeriodMs, timings.PingPeriodMs),
            // Poll INFO often if a quorum's master does not push its status over the cluster port, because only INFO then shows whether it still has its lease.
            WatchedMaster { PushesStatus: false } and ({ Quorum: not null } or { HasLostLease: true }) => Math.Min(timings.InfoPeriodMs, timings.PingPeriodMs),
            _ => timings.InfoPeriodMs,
        };
    }

    private long ComputeDeadline()
    {
        var isBusy = Failover.IsRunning
            || (State.Master.IsObjectivelyDown && State.Replicas.Count > 0 && State.Now - State.Master.ObjectivelyDownSince < BusyAfterDeathMs);
        var next = State.Now + (isBusy ? BusyStepMs : IdleStepMs);
        foreach (var instance in State.Instances)
        {
            next = Math.Min(next, instance.Link.NextDeadline(InfoPeriodOf(instance)));
        }

        next = Math.Min(next, _subjective.NextDeadline());
        next = Math.Min(next, _leases.NextDeadline);
        next = Math.Min(next, _peers.NextDeadline);
        next = Math.Min(next, _redisSentinels.NextDeadline);
        next = Math.Min(next, _tilt.NextDeadline);
        next = Math.Min(next, Failover.IsRunning ? Failover.NextDeadline() : _schedule.NextDeadline);
        // Never return a deadline in the past, which would make the caller busy-loop.
        return Math.Max(next, State.Now + 1);
    }

    private void Summarize()
    {
        var master = State.Master;
        var status = master.IsObjectivelyDown ? "odown" : master.IsDown ? "sdown" : "ok";
        var summary = new MasterSummary(
            Name, status, State.Shown(CurrentAddress), State.Replicas.Count, State.Peers.Count + 1, State.ConfigEpoch, State.InTilt)
        {
            NodeAddress = CurrentAddress,
            ReplicaAddresses = AddressesWhere(_lastSummary?.ReplicaAddresses, replica => true),
            DownReplicas = AddressesWhere(_lastSummary?.DownReplicas, replica => replica.IsDown),
            OlderNode = State.Identity.AwaitsFeatureLevel ? FindOlderNode() : null,
        };
        if (summary == _lastSummary)
        {
            return;
        }

        _lastSummary = summary;
        State.Outbox.Add(new MasterSummaryChanged(summary));
    }

    /// <summary>Finds <see cref="MasterSummary.OlderNode"/>. A member of the quorum counts even if this sentinel has never seen it.</summary>
    private HostPort? FindOlderNode()
    {
        if (Array.Find(State.Instances, instance => instance.SupportedLevel < FeatureLevels.Supported) is { } older)
        {
            return older.Address;
        }

        var unseen = State.Master.Quorum?.Members.FirstOrDefault(name => !Array.Exists(State.Instances, instance => instance.Quorum?.Name == name));
        return unseen is not null && HostPort.TryParse(unseen, out var address) ? address : null;
    }

    /// <summary>
    /// Returns the addresses of the monitored instances that match the predicate, excluding the current master. If the result equals the previous set, returns
    /// that set to avoid an allocation.
    /// </summary>
    private AddressSet AddressesWhere(AddressSet? last, Predicate<WatchedInstance> isOne)
    {
        last ??= AddressSet.Empty;
        var count = 0;
        foreach (var instance in State.Instances)
        {
            if (!IsOne(instance))
            {
                continue;
            }

            if (!last.Contains(instance.Address))
            {
                return new AddressSet(State.Instances.Where(IsOne).Select(one => one.Address));
            }

            count++;
        }

        return count == last.Addresses.Count ? last : new AddressSet(State.Instances.Where(IsOne).Select(one => one.Address));

        bool IsOne(WatchedInstance instance) =>
            instance.Address != CurrentAddress && instance is not WatchedReplica { IsAnnounced: false } && isOne(instance);
    }

    private WatchedInstance? FindInstance(int link) =>
        link == 0 ? null : State.Instances.FirstOrDefault(instance => instance.Link.Number == link);

    /// <summary>SENTINEL RESET: forgets all replicas and sentinels, and rediscovers them. Epochs and the vote are kept.</summary>
    private void Reset()
    {
        var promoted = State.NewMaster?.Address;
        Failover.Abandon("reset");
        // If the abandoned failover had already promoted a replica, finish switching to that new master, because the sentinels have already adopted the new
        // configuration epoch.
        if (promoted is { } address)
        {
            _configuration.SwitchTo(address);
        }

        _schedule.Reset();
        foreach (var instance in State.Instances)
        {
            instance.Link.Close();
        }

        _redisSentinels.Close();
        State.Replicas.Clear();
        State.Peers.Clear();
        State.Master = new WatchedMaster(State, State.Master.Address);
        State.Event(SentinelEventSeverity.Warning, "+reset-master", State.Master.Details);
        State.Persist();
    }

    /// <summary>
    /// SENTINEL FORGET: removes a replica, but only if this sentinel sees it as down or it has moved to another shard. A running replica of this shard would
    /// just be rediscovered.
    /// </summary>
    private void Forget(HostPort address, bool isElsewhere)
    {
        if (State.FindReplica(address) is not { } replica || (!replica.IsDown && !isElsewhere) || replica == Failover.Promoted)
        {
            return;
        }

        replica.Link.Close();
        State.Replicas.Remove(replica);
        State.Event(SentinelEventSeverity.Notice, "-slave", replica.Details);
        State.Persist();
    }

    private void End(bool isRemoved)
    {
        foreach (var instance in State.Instances)
        {
            instance.Link.Close();
        }

        _redisSentinels.Close();
        if (isRemoved)
        {
            State.Event(SentinelEventSeverity.Warning, "-monitor", State.Master.Details);
        }

        _isEnded = true;
        NextDeadline = long.MaxValue;
    }

    private void Restore(PersistedMasterState restored)
    {
        State.SettingsAreRunTime = restored.RunTimeSettings is not null;
        State.CurrentEpoch = restored.CurrentEpoch;
        State.ConfigEpoch = restored.ConfigEpoch;
        State.Leader = restored.Leader;
        State.LeaderEpoch = restored.LeaderEpoch;
        State.MasterEpoch = restored.MasterEpoch;
        State.PromisedElsewhereSince = restored.HasPromisedElsewhere ? State.Now : null;
        // Use the persisted master address only if a failover has happened (config epoch above 0). Otherwise use the configured address, which an operator may
        // have changed since the state was saved.
        if (restored.ConfigEpoch > 0 && restored.Address != State.Master.Address)
        {
            State.Master = new WatchedMaster(State, restored.Address);
        }

        State.Master.IsConfirmed = restored.IsConfirmed;
        HostPort[] known = [restored.Address, .. restored.Replicas];
        // Restore the persisted replicas only if the configured master is one of the persisted nodes. Otherwise that master belongs to another cluster, and
        // those nodes must not be made to replicate from it.
        foreach (var address in known.Contains(State.Master.Address) ? known : [])
        {
            if (address != State.Master.Address && State.FindReplica(address) is null)
            {
                State.Replicas.Add(new WatchedReplica(State, address));
            }
        }
        foreach (var sentinel in restored.Sentinels)
        {
            if (sentinel.Id != State.Identity.Id && State.FindPeer(sentinel.Id) is null)
            {
                State.Peers.Add(new PeerSentinel(State, sentinel.Id, sentinel.Address));
            }
        }
    }
}
