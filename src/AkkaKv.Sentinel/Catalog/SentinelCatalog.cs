using AkkaKv.Cluster;
using AkkaKv.Cluster.Catalog;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Cluster.Machines;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Host;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Catalog;

/// <summary>
/// A sentinel's management of the catalog: proposes the masters' changes, stores the state of the consensus, and acknowledges a change when the data nodes have
/// it. Used only inside the sentinel actor.
/// </summary>
/// <remarks>
/// A new cluster has its catalog about 3 s after all voters have started, and a change waits up to 10 s for it. A change waits up to a second for replicas and
/// disks, and up to 2.5 s for a master that has just died.
/// </remarks>
internal sealed class SentinelCatalog
{
    /// <summary>How long a change is proposed or tracked after its master last asked for it.</summary>
    private const long ChangeLifetimeMs = 3_000;

    private const long ExplainEveryMs = 30_000;
    private const long ReviewEveryMs = 100;
    private const long WriteAgainAfterMs = 1_000;

    /// <summary>Votes are dropped, as a network may drop them, while this many effects wait for the disk.</summary>
    private const int EffectsMax = 64;

    private readonly SentinelIdentityAndSettings _profile;
    private readonly SentinelPeers _peers;
    private readonly IActorWorkScheduler _scheduler;
    private readonly MachineServices _machine;
    private readonly ILog _log;
    private readonly DeclaredVoters _voters;
    private readonly bool _hasShards;
    private readonly CatalogFile _file;
    private readonly CatalogFollowers _followers;
    private readonly ConsensusEffectQueue<ClusterCatalog> _todo;
    private readonly Dictionary<ulong, (ulong BaseId, long Since, long AskedAt, IMailbox Master)> _changes = [];
    private readonly Dictionary<string, CatalogResendPacer> _sentWhole = [];

    /// <summary>The state that is on the disk, or is being written.</summary>
    private volatile ConsensusState<ClusterCatalog> _state;

    /// <summary>Null until the cluster has its id and the feature level, and a data node has reported.</summary>
    private CatalogConsensus? _consensus;

    /// <summary>The last announcement of a chosen catalog that this sentinel has made or taken, for sentinels that lack it.</summary>
    private ValueChosen<ClusterCatalog>? _announced;

    /// <summary>Until when this sentinel goes on proposing a roster.</summary>
    private long _rosterUntil = long.MinValue;
    private int _agreedLevel;
    private long _explainAt;
    private long _writingSince;
    private volatile bool _isFileBusy;
    private bool _isFailing;

    /// <summary>Reads the sentinel's copy of the catalog.</summary>
    public SentinelCatalog(
        NodeSettings settings, SentinelIdentityAndSettings profile, SentinelPeers peers, SentinelShardCoordinator? shards, IActorWorkScheduler scheduler,
        MachineServices machine, ILog log)
    {
        (_profile, _peers, _scheduler, _machine, _log) = (profile, peers, scheduler, machine, log);
        _hasShards = shards is not null;

        // Redis Sentinels among the voters have no catalog.
        _voters = DeclaredVoters.Of(
            settings.Sentinel.Voters.Where(name => !SentinelIds.Is(name)).DefaultIfEmpty(settings.Name)
                .Select(name => SentinelIds.Of(settings.Cluster.Name, name)));
        _followers = new CatalogFollowers(
            () => shards is null ? [""] : shards.Slots.View.Map is { } map ? map.Shards.Where((_, index) => map.HasSlots(index)) : null, CountTurnsAhead, Now);
        _todo = new(Write, Send, Learn);
        _file = new CatalogFile(machine.Disk, settings.StateDirectory, CatalogFile.SentinelName);
        var (catalog, record) = _file.Read(log);
        _state = new ConsensusState<ClusterCatalog>(CatalogEncoding.Decode(record.Promised), CatalogEncoding.Decode(record.AcceptedIn), catalog);
    }

    /// <summary>Raised when a chosen catalog has another roster.</summary>
    public event Action<Roster>? RosterChosen;

    /// <summary>The generation of the voters; 0 without a roster.</summary>
    public long Generation { get; set; }

    /// <summary>The newest catalog that a majority has on its disks, as far as this sentinel knows.</summary>
    public ClusterCatalog? Chosen { get; private set; }

    /// <summary>The client addresses of the data nodes that lag behind <see cref="Chosen"/>.</summary>
    public IEnumerable<string> LaggingNodes => _followers.FindLagging(Now);

    /// <summary>Whether the last write has failed, or the running one takes longer than a change lives.</summary>
    public bool CannotWrite => _isFailing || (_isFileBusy && Now - _writingSince >= ChangeLifetimeMs);

    private long Now => _machine.Clock.SentinelMs();

    private long AcceptedVersion => _consensus?.AcceptedVersion ?? _state.Accepted?.Version ?? 0;

    /// <summary>Handles a node's announcement.</summary>
    public void Handle(NodeAnnouncement announcement, HostPort node, IMailbox sender)
    {
        if (announcement.Catalog is { } report)
        {
            OnReport(report, announcement, node, sender);
        }
    }

    /// <summary>Handles a message from a data node or another sentinel.</summary>
    public void Handle(CatalogEnvelope message, HostPort node, IMailbox sender)
    {
        if (message.Report is { } report)
        {
            OnReport(report, null, node, sender);
        }
        else if (message.Change is { } change)
        {
            OnChange(change, sender);
        }
        else if (message.Vote is { } vote && _todo.Count < EffectsMax)
        {
            OnVote(vote, sender);
        }
        else if (message.Recalled is { } recalled && CatalogEncoding.Decode(recalled) is { } catalog && catalog.ClusterId == _profile.ClusterId
            && catalog.Version > Math.Max(AcceptedVersion, _followers.Recalled?.Version ?? 0))
        {
            _followers.Recalled = catalog;
            _consensus?.OnDataNodeReportsChanged(Now);
            Step(null);
        }
    }

    /// <summary>Proposes the roster that follows the one in <see cref="Chosen"/>, unless another change is under way.</summary>
    public void Propose(Roster next)
    {
        if (_consensus is { MayPropose: true, IsProposing: false, Chosen: { } catalog } consensus && catalog == Chosen)
        {
            Invariant.Check(next.Version == (catalog.Roster?.Version ?? 1) + 1, "Each roster follows the agreed one.");
            Invariant.Check((catalog.Roster?.Generation ?? 1) == Generation, "Only the present voters change the roster.");
            _rosterUntil = Now + ChangeLifetimeMs;
            consensus.Propose(catalog.After(new CatalogChange { Id = _machine.Random.NextUInt64() | 1, Roster = next }));
            Step(null);
        }
    }

    /// <summary>Takes the feature level for which all sentinels are ready, and proposes it if the catalog names a lower one.</summary>
    public void OnLevelAgreed(int level)
    {
        _agreedLevel = level;
        if (Chosen?.FeatureLevel < level)
        {
            Step(null);
        }
    }

    /// <summary>Wraps a master's mailbox so that the grants in it have <see cref="LeaseGrant.IsPaired"/>. The result is safe from any thread.</summary>
    public IMailbox ForGrants(IMailbox master) => new GrantMailbox(master, this);

    /// <summary>Waits for a running write, because the sentinel reads the file when it restarts.</summary>
    public void Close() => _machine.Workers.WaitUntil(() => !_isFileBusy, Timeout.InfiniteTimeSpan);

    private void OnReport(CatalogReport report, NodeAnnouncement? announcement, HostPort node, IMailbox sender)
    {
        if (report.Version > 0 && ClusterIds.Conflict(report.ClusterId, _profile.ClusterId))
        {
            return;
        }

        _followers.Expire(Now);
        _followers.Record(node, sender, report, announcement, AcceptedVersion, Now);
        if (report.CheckId != 0 && _voters.Includes(_profile.MyId))
        {
            var reply = new CatalogCheckReply
            {
                CheckId = report.CheckId,
                SentinelId = _profile.MyId,
                Majority = _voters.Majority,
                NewestVersion = Math.Max(AcceptedVersion, _followers.NewestVersion),
                LastProposer = _state.AcceptedIn.Proposer,
                Generation = Generation,
            };
            sender.Post(new CatalogMessage(new CatalogEnvelope { CheckReply = reply }));
        }

        if (Chosen is null || _changes.Count > 0)
        {
            Join()?.OnDataNodeReportsChanged(Now);
            Step(null);
        }
    }

    private void OnChange(CatalogChange change, IMailbox master)
    {
        if (_consensus is not { MayPropose: true } consensus || change.Id == 0)
        {
            return;
        }

        _changes[change.Id] = (change.BaseId, _changes.TryGetValue(change.Id, out var known) ? known.Since : Now, Now, master);
        if (!consensus.IsProposing && consensus.Chosen is { } catalog && catalog.Id == change.BaseId && _followers.NewestVersion <= catalog.Version)
        {
            consensus.Propose(catalog.After(change));
        }

        Step(null);
    }

    private void OnVote(CatalogVote vote, IMailbox sender)
    {
        if (Join() is not { } consensus || (vote.Value is { } value && value.ClusterId != _profile.ClusterId))
        {
            return;
        }

        _peers.RecordMailbox(vote.SenderId, sender);
        if (vote.Step == CatalogVote.Types.Step.BaseMissing)
        {
            _sentWhole.TryAdd(vote.SenderId, new CatalogResendPacer());
            if (_announced is not null && _sentWhole[vote.SenderId].MaySend(Now))
            {
                var whole = CatalogConsensus.Encode(_announced with { SenderId = _profile.MyId }, known: null);
                _sentWhole[vote.SenderId].OnSent(whole, whole.Value.Version, Now);
                sender.Post(Wrap(whole));
            }
        }
        else if (consensus.Decode(vote) is { } message)
        {
            _announced = message is ValueChosen<ClusterCatalog> news && !(news.Value.Version < _announced?.Value.Version) ? news : _announced;
            Step(message);
        }
        else if (vote.Value is { BaseId: not 0 } difference && difference.Version > (Chosen?.Version ?? 0))
        {
            sender.Post(Wrap(new CatalogVote { Step = CatalogVote.Types.Step.BaseMissing, SenderId = _profile.MyId }));
        }
    }

    private static CatalogMessage Wrap(CatalogVote vote) => new(new CatalogEnvelope { Vote = vote });

    /// <summary>The sentinel that has proposed a change is the first to know that it is chosen, and has just been alive.</summary>
    private int CountTurnsAhead() => _voters.PlaceOf(_profile.MyId, _state.AcceptedIn.Proposer);

    private CatalogConsensus? Join()
    {
        if (_consensus is not null || _profile.FeatureLevel < FeatureLevels.Catalog || !ClusterIds.IsId(_profile.ClusterId))
        {
            return _consensus;
        }

        if (_state.Accepted is { } stored && stored.ClusterId != _profile.ClusterId)
        {
            _state = ConsensusState<ClusterCatalog>.Empty;
        }

        // The last process may have been killed before its fsync, and this one is about to rely on what it has read.
        _todo.Perform(new PersistConsensusState<ClusterCatalog>(_state));
        _followers.KeepOnly(_profile.ClusterId);
        _explainAt = Now + ExplainEveryMs;
        var first = ClusterCatalog.First(_profile.ClusterId, _machine.Random.NextUInt64() | 1, _profile.FeatureLevel);
        return _consensus = new CatalogConsensus(_profile.MyId, _voters, _state, first, _followers, Now, _machine.Random.NextUInt64());
    }

    private void Step(ConsensusMessage<ClusterCatalog>? message)
    {
        if (_consensus is not { } consensus)
        {
            return;
        }

        if (_todo.Count < EffectsMax)
        {
            List<ConsensusEffect<ClusterCatalog>> effects = [];
            consensus.Step(Now, message, effects);
            _todo.Perform(effects);
        }

        ReviewChanges();
        if (Now >= _explainAt && consensus.Obstacle is { } obstacle)
        {
            _explainAt = Now + ExplainEveryMs;
            _log.Warning(
                "Users, settings, functions and indexes cannot be changed, because the sentinels have no catalog: {0}. Start the missing processes", obstacle);
        }

        var reviewAt = Now + ReviewEveryMs;
        var deadline = _todo.Count >= EffectsMax ? reviewAt : _changes.Count > 0 ? Math.Min(reviewAt, consensus.NextDeadline) : consensus.NextDeadline;
        _scheduler.SetDeadline(nameof(SentinelCatalog), deadline, Now, () => Step(null));
    }

    private void ReviewChanges()
    {
        _followers.Expire(Now);
        foreach (var (id, change) in _changes)
        {
            if (Chosen?.ChangeIds.IndexOf(id) is >= 0 and var age && _followers.AllHave(Chosen.Version - age, change.Since, Now))
            {
                _changes.Remove(id);
                change.Master.Post(new CatalogMessage(new CatalogEnvelope { Acknowledged = id }));
            }
            else if (Now - change.AskedAt >= ChangeLifetimeMs || (Chosen?.ChangeIds.IndexOf(change.BaseId) > 0 && !Chosen.ChangeIds.Contains(id)))
            {
                _changes.Remove(id);
            }
        }

        var level = Math.Max(_agreedLevel, _profile.FeatureLevel);
        if (_consensus is { MayPropose: true, Chosen: { } catalog } consensus && catalog.FeatureLevel < level)
        {
            consensus.Propose(catalog.After(new CatalogChange { Id = _machine.Random.NextUInt64() | 1, FeatureLevel = level }));
        }
        else if (_changes.Count == 0 && Now >= _rosterUntil)
        {
            _consensus!.Withdraw();
        }
    }

    private void Learn(ClusterCatalog chosen)
    {
        var before = Chosen?.Roster?.Version;
        _followers.Publish(Chosen = chosen, Now);
        if (chosen.Roster is { } roster && roster.Version != before)
        {
            RosterChosen?.Invoke(roster);
        }
    }

    private void Send(SendConsensusMessage<ClusterCatalog> send)
    {
        _announced = send.Message as ValueChosen<ClusterCatalog> ?? _announced;
        _peers.Send(send.SentinelId, Wrap(_consensus!.Encode(send, Chosen)));
    }

    private void Write(ConsensusState<ClusterCatalog> state)
    {
        (_state, _writingSince) = (state, Now);
        _isFileBusy = true;
        _machine.Workers.Run(() =>
        {
            string? problem = null;
            try
            {
                _file.Write(
                    state.Accepted,
                    new CatalogFileRecord { Promised = CatalogEncoding.Encode(state.Promised), AcceptedIn = CatalogEncoding.Encode(state.AcceptedIn) });
            }
            catch (Exception e)
            {
                // An unhandled exception on a worker thread would end the process.
                problem = e.Message;
            }

            _isFileBusy = false;
            _scheduler.Post(() => OnWritten(problem));
        });
    }

    private void OnWritten(string? problem)
    {
        if (problem is not null && !_isFailing)
        {
            _log.Error("Cannot write {0}; this sentinel takes no part in changes of the catalog until it can: {1}", _file.FilePath, problem);
        }

        _isFailing = problem is not null;
        if (_isFailing)
        {
            _scheduler.StartTimer(CatalogFile.SentinelName, TimeSpan.FromMilliseconds(WriteAgainAfterMs), () => Write(_state));
        }
        else
        {
            _todo.OnWritten();
            Step(null);
        }
    }

    private bool IsPaired(string masterName) =>
        _state.Accepted?.Entries.GetValueOrDefault(new GroupKey(_hasShards ? "" : masterName, StandbyRole.Key)) is { } entry
        && StandbyRole.Parse(entry.Value) is { Kind: not StandbyRoleKind.None };

    private sealed class GrantMailbox(IMailbox master, SentinelCatalog catalog) : IMailbox
    {
        public void Post(object message) =>
            master.Post(message is LeaseGrant grant && catalog.IsPaired(grant.MasterName) ? grant with { IsPaired = true } : message);
    }
}
