using AkkaKv.Protocol;
using AkkaKv.Sentinel.Election;
using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.Roles;

namespace AkkaKv.Sentinel.Failover;

/// <summary>
/// The state machine of the failover that this sentinel runs, if any. <see cref="ElectionCampaign"/>, <see cref="ReplicaPromotion"/> and
/// <see cref="ReplicaReconfigurator"/> handle the states; this class drives them.
/// </summary>
/// <remarks>
/// If the master answers again before a replica was ordered to replace it, the failover ends with -failover-abort-master-back. Redis Sentinel goes on.
/// </remarks>
internal sealed class FailoverStateMachine
{
    private readonly MasterMonitorState _monitor;
    private readonly ElectionSchedule _schedule;
    private readonly ElectionCampaign _campaign;
    private readonly ReplicaPromotion _promotion;
    private readonly ReplicaReconfigurator _reconfigurator;
    private readonly MasterAddressSwitcher _configuration;

    public FailoverStateMachine(MasterMonitorState monitor, VoterState votes, ElectionSchedule schedule, MasterAddressSwitcher configuration)
    {
        _monitor = monitor;
        _schedule = schedule;
        _configuration = configuration;
        _campaign = new ElectionCampaign(monitor, votes, this, schedule);
        _promotion = new ReplicaPromotion(monitor, this);
        _reconfigurator = new ReplicaReconfigurator(monitor, this);
    }

    public FailoverState State { get; private set; }

    public long StateSince { get; private set; }

    /// <summary>When the master that holds the write lease last asked to be replaced because another node has more data.</summary>
    public long? MasterResignedAt { get; set; }

    public bool IsRunning => State != FailoverState.None;

    /// <summary>The epoch of this failover, in which the sentinel asks for votes and, if elected, acts as the leader.</summary>
    public long Epoch { get; private set; }

    public long StartedAt { get; private set; }

    /// <summary>Whether a user requested the failover by SENTINEL FAILOVER; the master may then be alive.</summary>
    public bool IsManual { get; private set; }

    /// <summary>
    /// Whether this is a coordinated failover, in which the master hands over its role without losing writes. If the master cannot do that, the failover is
    /// aborted.
    /// </summary>
    public bool IsCoordinated { get; private set; }

    /// <summary>The only replica that may be promoted; null for the best.</summary>
    public HostPort? Successor { get; private set; }

    /// <summary>Whether the master itself, not a user, requested the failover. Such a failover must not proceed without a majority.</summary>
    public bool IsAskedByMaster { get; private set; }

    public WatchedReplica? Promoted { get; set; }

    public FailoverTimestamps Clock { get; private set; } = new();

    public FailoverPhase Phase => State switch
    {
        FailoverState.None => FailoverPhase.None,
        FailoverState.WaitStart => FailoverPhase.Campaigning,
        _ => FailoverPhase.Leading,
    };

    /// <summary>Starts a failover by making this sentinel a candidate in a new election.</summary>
    public void Start(bool manual, bool coordinated = false, bool askedByMaster = false, HostPort? successor = null)
    {
        if (IsRunning)
        {
            throw new InvalidOperationException("A failover is already in progress.");
        }

        IsManual = manual;
        IsCoordinated = coordinated;
        IsAskedByMaster = askedByMaster;
        Successor = successor;
        StartedAt = _monitor.Now;
        Promoted = null;
        var master = _monitor.Master;
        Clock = new FailoverTimestamps
        {
            // A master that cannot serve counts as down although it still answers.
            LastReplyAt = master.IsDown && master.Link.LastOkReplyAt > master.DownSince ? master.DownSince : master.Link.LastOkReplyAt,
            DetectedAt = master.IsDown ? master.DownSince : null,
            AgreedAt = master.IsObjectivelyDown ? master.ObjectivelyDownSince : null,
            TriedAt = _monitor.Now,
        };
        Epoch = _campaign.Open();
        Enter(FailoverState.WaitStart);
        foreach (var replica in _monitor.Replicas)
        {
            replica.Link.RequestInfoSoon();
        }
    }

    /// <summary>Runs the failover's state handlers until the state stops changing.</summary>
    public void Advance()
    {
        if (IsMasterBack)
        {
            Abort("-failover-abort-master-back");
        }

        FailoverState before;
        do
        {
            before = State;
            switch (State)
            {
                case FailoverState.WaitStart:
                    _campaign.Advance();
                    break;
                case FailoverState.SelectReplica when _monitor.IsSaveLate:
                    AwaitSave();
                    break;
                case FailoverState.SelectReplica:
                    _promotion.Select();
                    break;
                case FailoverState.SendReplicaOfNoOne:
                    _promotion.Order();
                    break;
                case FailoverState.WaitPromotion:
                    _promotion.Await();
                    break;
                case FailoverState.ReconfigureReplicas:
                    _reconfigurator.Advance();
                    break;
                case FailoverState.UpdateConfiguration:
                    UpdateConfiguration();
                    break;
            }
        }
        while (State != before);
    }

    /// <summary>Whether the master is no longer objectively down, and no replica has been ordered to take over yet.</summary>
    private bool IsMasterBack => State is > FailoverState.None and < FailoverState.WaitPromotion && !IsManual && !_monitor.Master.IsObjectivelyDown;

    public void Enter(FailoverState next)
    {
        var isForward = next == State + 1;
        var isEnd = next == FailoverState.None;
        if (!isForward && !isEnd)
        {
            throw new InvalidOperationException($"A failover cannot go from {State.Name()} to {next.Name()}.");
        }

        State = next;
        StateSince = _monitor.Now;
    }

    /// <summary>Handles another sentinel's vote or refusal.</summary>
    public void OnVote(VoteReply reply) => _campaign.OnVote(reply);

    /// <summary>The master has refused the handover.</summary>
    public void OnHandoverRefused(string error)
    {
        if (State != FailoverState.WaitPromotion || !IsCoordinated)
        {
            return;
        }

        _monitor.Outbox.Add(new WriteLog(SentinelEventSeverity.Warning, $"The master '{_monitor.Settings.Name}' refuses the handover: {error}"));
        Abort("-failover-abort-handover-refused");
    }

    /// <summary>
    /// A replica reports that it is a master. If it is the chosen one, the promotion has succeeded; a coordinated failover also needs the old master's
    /// confirmation.
    /// </summary>
    public void OnReplicaBecameMaster(WatchedReplica replica)
    {
        if (State == FailoverState.WaitPromotion && replica == Promoted && !IsCoordinated)
        {
            _promotion.Succeeded();
        }
    }

    /// <summary>Aborts the failover and publishes an event with the reason. The election schedule decides when the next attempt is due.</summary>
    public void Abort(string eventName, bool forWantOfReplica = false)
    {
        _monitor.Event(SentinelEventSeverity.Warning, eventName, _monitor.Master.Details);
        Record(eventName);
        End();
        _schedule.Failed(forWantOfReplica);
    }

    /// <summary>Drops the failover after a newer configuration or a reset has made it obsolete.</summary>
    public void Abandon(string outcome)
    {
        if (!IsRunning)
        {
            return;
        }

        Record(outcome);
        _monitor.NewMaster = null;
        End();
    }

    /// <summary>The next time at which the failover must advance even without an input.</summary>
    public long NextDeadline() => State switch
    {
        FailoverState.None => long.MaxValue,
        FailoverState.WaitStart => _campaign.NextDeadline,
        FailoverState.SelectReplica => _promotion.SelectionDeadline,
        FailoverState.SendReplicaOfNoOne or FailoverState.WaitPromotion => _promotion.NextDeadline,
        FailoverState.ReconfigureReplicas => _reconfigurator.NextDeadline(),
        _ => _monitor.Now,
    };

    /// <summary>An order to a replica would wait for the disk, and could arrive long after another leader has finished the failover.</summary>
    private void AwaitSave()
    {
        if (_monitor.Now >= _schedule.Pacing.DeadlineOf(StateSince))
        {
            Abort("-failover-abort-not-elected");
        }
    }

    private void UpdateConfiguration()
    {
        var promoted = Promoted ?? throw new InvalidOperationException("A failover reached its end without a promoted replica.");
        var address = promoted.Address;
        Clock.SwitchedAt = _monitor.Now;
        Record("switched");
        _monitor.NewMaster = null;
        End();
        _schedule.Reset();
        _configuration.SwitchTo(address);
    }

    /// <summary>Clears the replicas' failover state, which would keep the next failover from reconfiguring them.</summary>
    private void End()
    {
        foreach (var replica in _monitor.Replicas)
        {
            replica.IsPromoted = false;
            replica.Reconfiguration = ReplicaReconfigurationState.None;
        }

        Promoted = null;
        Enter(FailoverState.None);
    }

    private void Record(string outcome) => _monitor.Record(new FailoverTimeline(
        _monitor.Settings.Name,
        Epoch,
        _monitor.Master.Address,
        Promoted?.Address,
        IsManual,
        outcome,
        Clock.LastReplyAt,
        Clock.DetectedAt,
        Clock.AgreedAt,
        Clock.TriedAt,
        Clock.ElectedAt,
        Clock.SelectedAt,
        Clock.PromotedAt,
        Clock.LastReconfiguredAt,
        Clock.SwitchedAt));
}
