using AkkaKv.Cluster;
using AkkaKv.Cluster.Catalog;
using AkkaKv.Cluster.Machines;
using AkkaKv.Network;
using AkkaKv.Node.Identity;
using AkkaKv.Node.Rotation;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Routers;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Machines;

/// <summary>What a <see cref="MachineCore"/> needs from its actor.</summary>
internal interface IMachineHost
{
    /// <summary>Gives the sentinel a seat. It has none.</summary>
    void TakeSeat(VoterSeat seat);

    /// <summary>Ends the sentinel's seat, and calls <see cref="MachineCore.OnSeatLeft"/> after its last write. Its clients wait for the next seat.</summary>
    void LeaveSeat();

    /// <summary>Passes a message to the running sentinel.</summary>
    void TellSentinel(object message);

    /// <summary>Asks the machine's router, whose answer goes to <see cref="MachineCore.OnRouterState"/>.</summary>
    void CheckRouter(RouterCheck check);

    /// <summary>Tells the sentinel, or the next one, which router its clients are given.</summary>
    void NameRouter(NamedRouter router);

    /// <summary>Reports that the machine is ready; see <see cref="MachineReadiness"/>.</summary>
    void ReportReady();

    /// <summary>Stops the node, which is not part of the cluster any more.</summary>
    void Leave();

    /// <summary>Ends the node, which the cluster does not admit.</summary>
    void Refuse(string reason);
}

/// <summary>
/// A machine's part in a cluster with a roster: it asks to be admitted, exchanges rosters and handovers with the others, and gives its sentinel the seat
/// that its <see cref="VoterSuccession"/> allows.
/// </summary>
internal sealed class MachineCore
{
    /// <summary>How long the sentinel's clients wait for a handover. After that the sentinel stands by, so that they are answered.</summary>
    private const long HandoverWaitMs = 750;

    private static readonly TimeSpan HelloInterval = TimeSpan.FromSeconds(1);

    private readonly NodeSettings _settings;
    private readonly IMachineHost _host;
    private readonly IClusterLinks _links;
    private readonly IClock _clock;
    private readonly ILog _log;
    private readonly VoterSuccession _succession;
    private readonly Machine _self;
    private readonly long _startedAt;
    private readonly long _generationAtStart;
    private readonly MachineContacts _contacts;
    private readonly RouterChoice _routers;
    private readonly AddressKeeper _addresses;

    /// <summary>By the id of each voter that was sent a handover, which has the whole catalog.</summary>
    private readonly Dictionary<string, CatalogResendPacer> _handovers = new(StringComparer.Ordinal);
    private long _standsByFrom = long.MinValue;
    private ClusterRecordUpdate? _cluster;
    private VoterHandover? _offered;
    private RouterState? _ownRouter;
    private NamedRouter? _namedRouter;
    private bool _isStopping;

    /// <summary>Null once the machine is ready.</summary>
    private MachineReadiness? _readiness;

    public MachineCore(NodeSettings settings, IMachineHost host, IClusterLinks links, IActorWorkScheduler turns, MachineServices machine, ILog log)
    {
        (_settings, _host, _links, _clock, _log, _startedAt) = (settings, host, links, machine.Clock, log, machine.Clock.MonotonicMs);
        var record = new RosterFile(machine.Disk, settings.StateDirectory).Read() ?? throw new FormatException($"The file {RosterFile.Name} has vanished");
        _self = MachineDirectory.Describe(settings, record.Id);
        _generationAtStart = record.VotingGeneration;
        _contacts = new MachineContacts((long)settings.Sentinel.ReplaceAfter.TotalMilliseconds, _startedAt);
        _routers = new RouterChoice(_self.Id) { Addresses = settings.Cluster.Addresses };
        _addresses = new AddressKeeper(settings, machine, log);
        _succession = new VoterSuccession(settings, record, turns, machine, log);
        _succession.Advanced += Advance;
        _readiness = new MachineReadiness(_self, _contacts, _succession.Leases);
        turns.StartPeriodicTimer(nameof(MachineCore), HelloInterval, HelloInterval, () =>
        {
            SayHello();
            Advance();
            CheckReadiness();
            _addresses.Store();
            _host.CheckRouter(_succession.Roster is { } roster ? _routers.CreateCheck(roster, _clock.MonotonicMs) : new RouterCheck(MayOthersServe: false));
        });
    }

    /// <summary>The seat that the sentinel has or is leaving; null if there is none.</summary>
    public VoterSeat? Seat { get; private set; }

    /// <summary>Keeps the machine's secrets equal to the others'; null if its directory is not one of <c>akkakv start</c>.</summary>
    public SecretKeeper? Secrets { get; init; }

    /// <summary>The cluster address of a voter, for requests that any voter can handle; null if none is known.</summary>
    public HostPort? ChooseVoter(int attempt) => _succession.Roster?.Voters.Where(voter => voter.Id != _self.Id).ToList() is { Count: > 0 } others
        ? others[attempt % others.Count].ClusterAddress()
        : null;

    /// <summary>Starts the sentinel, and any step that a restart has interrupted.</summary>
    public void Start() => Advance();

    /// <inheritdoc cref="VoterSuccession.Close"/>
    public void Close()
    {
        _succession.Close();
        _addresses.Close();
    }

    /// <summary>Takes the cluster's id and feature level, which every later sentinel gets too.</summary>
    public void OnCluster(ClusterRecordUpdate cluster)
    {
        var isNews = (_cluster?.ClusterId, _cluster?.FeatureLevel) != (cluster.ClusterId, cluster.FeatureLevel);
        _cluster = cluster;
        _succession.ReportsLeases = cluster.FeatureLevel >= FeatureLevels.VoterReports;
        TellVoter(cluster);
        if (isNews)
        {
            SayHello();
        }
    }

    /// <inheritdoc cref="MachineReadiness.Record"/>
    public void OnStatus(DataNodeStatus status) => _readiness?.Record(status, _clock.MonotonicMs);

    /// <summary>Takes the state of this machine's router. The others hear at once that it begins or ceases to serve.</summary>
    public void OnRouterState(RouterState router)
    {
        var isNews = router.ServingSinceUnixMs != (_ownRouter?.ServingSinceUnixMs ?? 0);
        _ownRouter = router;
        if (isNews)
        {
            SayHello();
        }
    }

    /// <summary>Handles another machine's message.</summary>
    public void OnMessage(MachineEnvelope message, IMailbox sender)
    {
        if (!ClusterIds.IsId(message.ClusterId) || message.ClusterId != _cluster?.ClusterId)
        {
            return;
        }

        if (_addresses.Take(message.Addresses) is { } reason)
        {
            _host.Refuse(reason);
            return;
        }

        if (message.Roster is { } roster)
        {
            OnRoster(roster);
        }

        if (message.Hello is { Machine: not null } hello)
        {
            OnHello(hello, sender);

            // Its answer is the only way to reach a machine that does not know that its address is out of date.
            if (message.Addresses != _settings.Cluster.Addresses.Text)
            {
                sender.Post(new MachineMessage(new MachineEnvelope { ClusterId = message.ClusterId, Addresses = _settings.Cluster.Addresses.Text }));
            }
        }
        else if (message.Handover is { } handover)
        {
            _succession.Take(handover);
            Advance();
        }
        else if (message.Secret is { } secret)
        {
            Secrets?.Take(secret);
        }
        else if (message.HasRefusal && _succession.Roster is null)
        {
            _host.Refuse(message.Refusal);
        }
    }

    /// <summary>Takes a roster that the voters have agreed on.</summary>
    public void OnRoster(Roster roster)
    {
        var before = _succession.Roster;
        if (!_succession.Learn(roster))
        {
            return;
        }

        if (roster.Generation != before?.Generation)
        {
            _handovers.Clear();
        }

        _contacts.Expect(roster.Machines.Where(machine => before?.Find(machine.Id) is null), _clock.MonotonicMs);
        _log.Info(
            "The cluster has the machines {0}; {1} {2}", string.Join(", ", roster.Machines.Select(one => one.IsLeaving ? $"{one.Name} (leaving)" : one.Name)),
            string.Join(", ", roster.Voters.Select(voter => voter.Name)), roster.Voters.Count == 1 ? "votes" : "vote");
        if (Seat?.Generation > 0)
        {
            // A machine that this roster removes must hear of it too.
            Send(roster.Machines.Concat(before!.Machines), new MachineEnvelope { Roster = roster });
        }

        _host.TellSentinel(roster);
        Advance();
    }

    /// <summary>Goes on after the sentinel has left its seat.</summary>
    public void OnSeatLeft()
    {
        _standsByFrom = _clock.MonotonicMs + HandoverWaitMs;
        (Seat, _isStopping, _succession.IsVoting) = (null, false, false);
        Advance();
    }

    private void OnHello(MachineHello hello, IMailbox sender)
    {
        _contacts.Record(hello, _clock.MonotonicMs);
        ChooseRouter(hello);
        TellVoter(hello);
        if (_succession.Roster is not { } roster)
        {
            return;
        }

        if (hello.Secrets is { } theirs && roster.Find(hello.Machine.Id) is not null)
        {
            var clusterId = _cluster!.ClusterId;
            Secrets?.Compare(theirs, secret => sender.Post(new MachineMessage(new MachineEnvelope { ClusterId = clusterId, Secret = secret })));
        }

        var offer = hello.AwaitsHandover && _succession.Offer is { } ready && TryBeginHandover(hello.Machine, ready) ? ready : null;
        if (offer is not null || hello.RosterVersion < roster.Version)
        {
            sender.Post(new MachineMessage(new MachineEnvelope { ClusterId = _cluster!.ClusterId, Roster = roster, Handover = offer }));
        }
    }

    private void Advance()
    {
        var roster = _succession.Roster;
        if (_succession.Stored.Roster is { } stored && stored.Find(_self.Id) is null)
        {
            _host.Leave();
            return;
        }

        var generation = _succession.MayVote ? roster!.Generation : 0;
        if (Seat is null && (generation > 0 || roster?.HasVoter(_self.Id) != true || _clock.MonotonicMs >= _standsByFrom))
        {
            _succession.IsVoting = generation > 0;
            Seat = new VoterSeat(_settings, roster, _succession.MayVote)
            {
                Leases = _succession.Leases,
                HasTakenOver = generation > _generationAtStart,
                Absent = FindAbsent(roster),
            };
            _host.TakeSeat(Seat);
            if (_cluster is not null)
            {
                TellVoter(_cluster);
            }
        }
        else if (Seat is not null && Seat.Generation != generation && !_isStopping)
        {
            _isStopping = true;
            _host.LeaveSeat();
        }

        _succession.Advance();

        // A share that completes a majority is merged at once, so the first offer may be a merge.
        if (_succession.Offer is { } offer && offer.Generation != _offered?.Generation && roster!.FormerVoters.Contains(_self.Id))
        {
            _offered = offer;
            Send(roster.Voters.Where(voter => TryBeginHandover(voter, offer)), new MachineEnvelope { Roster = roster, Handover = offer });
        }
    }

    /// <summary>Notes that a voter is sent a handover. Returns false if the last one may still be on its way, because the voter asks every second.</summary>
    private bool TryBeginHandover(Machine voter, VoterHandover handover)
    {
        _handovers.TryAdd(voter.Id, new CatalogResendPacer());
        var (pacer, now) = (_handovers[voter.Id], _clock.MonotonicMs);
        if (!pacer.MaySend(now))
        {
            return false;
        }

        pacer.OnSent(handover, handover.Generation, now);
        return true;
    }

    private List<(Machine, long)> FindAbsent(Roster? roster) =>
    [
        .. (roster?.Machines ?? []).Select(machine => (Machine: machine, SilentMs: _contacts.SilentMs(machine.Id, _clock.MonotonicMs)))
            .Where(one => one.SilentMs >= MachineContacts.SilenceMaxMs),
    ];

    private void CheckReadiness()
    {
        if (_readiness is not { } readiness)
        {
            return;
        }

        // A founder has its roster from the start, but no machine can join it before the cluster has an id.
        var (before, roster) = (readiness.Missing, ClusterIds.IsId(_cluster?.ClusterId ?? "") ? _succession.Roster : null);
        if (readiness.Check(roster, _clock.MonotonicMs))
        {
            _readiness = null;
            _log.Info(
                "This machine is ready{0}", readiness.Missing is { } missing ? $", although {missing}. Start the other machines, and stop none" : "");
            _host.ReportReady();
        }
        else if (readiness.Missing is { } missing && missing != before)
        {
            _log.Info("This machine is not ready yet, because {0}", missing);
        }
    }

    private void SayHello()
    {
        var (roster, now) = (_succession.Roster, _clock.MonotonicMs);
        var hello = new MachineHello
        {
            Machine = _self,
            RosterVersion = roster?.Version ?? 0,
            UptimeMs = now - _startedAt,
            AwaitsHandover = _succession.AwaitsHandover,
            Router = _ownRouter,
        };
        _contacts.Record(hello, now);
        ChooseRouter(hello);
        hello.Router = _cluster?.FeatureLevel >= FeatureLevels.RouterReports ? _ownRouter : null;
        hello.Secrets = Secrets?.Summarize(roster, _cluster?.FeatureLevel ?? FeatureLevels.Initial);
        if (roster is not null)
        {
            _contacts.KeepOnly(roster, now);
            var lost = roster.Machines.Select(machine => machine.Id).Where(id => _contacts.IsLost(id, now));
            hello.Lost = _cluster?.FeatureLevel >= FeatureLevels.VoterReports ? new LostMachines { Ids = { lost } } : null;
        }

        TellVoter(hello);

        // The cluster's membership finds machines that an old roster lacks.
        var others = (roster?.Machines.Select(Rosters.ClusterAddress) ?? _links.Seeds).Union(_links.OthersWith(RoleNames.Sentinel));
        Send(others, new MachineEnvelope { Hello = hello });
    }

    private void ChooseRouter(MachineHello hello)
    {
        if (_succession.Roster is not { } roster)
        {
            return;
        }

        _routers.Record(hello, _clock.MonotonicMs);
        if (_routers.Choose(roster, _clock.MonotonicMs) is { } named && !named.IsSameAs(_namedRouter))
        {
            _host.NameRouter(_namedRouter = named);
        }
    }

    private void TellVoter(object message)
    {
        if (Seat?.Generation > 0)
        {
            _host.TellSentinel(message);
        }
    }

    private void Send(IEnumerable<Machine> machines, MachineEnvelope message) => Send(machines.Select(Rosters.ClusterAddress).Distinct(), message);

    private void Send(IEnumerable<HostPort> addresses, MachineEnvelope message)
    {
        if (_cluster is not { FeatureLevel: >= FeatureLevels.Roster } cluster)
        {
            return;
        }

        (message.ClusterId, message.Addresses) = (cluster.ClusterId, _settings.Cluster.Addresses.Text);
        foreach (var address in addresses.Where(address => address != _self.ClusterAddress()))
        {
            _links.At(address, ActorNames.Sentinel).Post(new MachineMessage(message));
        }
    }
}
