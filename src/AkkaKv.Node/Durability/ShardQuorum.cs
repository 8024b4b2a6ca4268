using AkkaKv.Commands.Execution;
using AkkaKv.Commands.Host;
using AkkaKv.Node.Saving.Aof;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Replication;
using AkkaKv.Sentinel;
using AkkaKv.Settings;

namespace AkkaKv.Node.Durability;

/// <summary>
/// This data node's part in the quorum of its shard: hosts a <see cref="QuorumStanding"/>, and a <see cref="QuorumLeadership"/> while the node is the master. Everything runs on the keyspace's turn, except
/// <see cref="IsOn"/> and <see cref="MayConfirm"/>.
/// </summary>
internal sealed class ShardQuorum : IReplyQuorum
{
    /// <summary>How long requests wait for a new master to know that it has everything.</summary>
    private const long PatienceMs = 5_000;

    /// <summary>How long a majority may be away before writes are refused without being executed.</summary>
    private const long AbsenceMaxMs = 1_000;

    private readonly LeadershipWatch _watch = new();
    private readonly QuorumSettings _settings;
    private readonly string _shardName;
    private readonly ReplicationHistory _history;
    private readonly QuorumFile _file;
    private readonly StandingText _text;
    private readonly Machine _machine;
    private readonly ILog _log;
    private readonly Fence? _fence;
    private readonly IQuorumHost _host;
    private readonly DeclaredMembers _declared;
    private readonly ReplacementWatch _replacement;
    private readonly StandingJournal? _journal;

    /// <summary>Whether a new master keeps the present members. Otherwise they become those that its configuration names.</summary>
    private readonly bool _keepsMembers;

    private QuorumLeadership? _leadership;
    private QuorumLease? _lease;
    private QuorumMark? _passing;
    private long? _unmarkedSince;
    private long? _incompleteSince;
    private long? _kept;
    private MemberRoll _roll = new();
    private bool _isLoaded;

    public ShardQuorum(NodeSettings settings, ReplicationHistory history, Fence? fence, IQuorumHost host, Machine machine, ILog log)
    {
        (_settings, _history, _fence, _host, _machine, _log) = (settings.Replication.Quorum, history, fence, host, machine, log);
        _keepsMembers = settings.FoundShards is not null;
        _file = new QuorumFile(machine.Disk, settings.StateDirectory);
        _shardName = settings.Replication.MasterName;
        _text = new StandingText(_shardName, _file.FilePath);
        _declared = new DeclaredMembers(_settings);
        _replacement = new ReplacementWatch(fence, log);
        ReplyTimeout = _settings.ReplyTimeout;
        Standing = new QuorumStanding(new HostPort(settings.Gateway.ReachableHost, settings.Gateway.ReachablePort).ToString());
        _journal = IsOn ? new StandingJournal(Standing, history, _file, machine.Disk.BootId, _text, log) : null;
    }

    /// <summary>Where this node stands.</summary>
    public QuorumStanding Standing { get; }

    /// <summary>Whether the shard has a quorum. Any thread may ask.</summary>
    public bool IsOn => _settings.IsOn;

    /// <summary>Whether this replica may confirm the stream to its master. Any thread may ask.</summary>
    public bool MayConfirm => _journal is not { MayConfirm: false };

    /// <summary>The error for clients of a master that has its lease and still may not serve.</summary>
    public byte[] Refusal => IsBlocked ? ShardAccess.NotRecorded : ShardAccess.NoCertainty;

    /// <summary>Whether this master may put something into its stream.</summary>
    public bool MayAppend => _leadership is null or { IsMarked: true };

    /// <summary>Whether this turn serves clients by a lease, without which they must not be told anything either.</summary>
    public bool ServesByLease { get; private set; }

    /// <summary>Whether the node holds any key.</summary>
    public bool HasKeys => _host.HasKeys;

    /// <summary>Whether an answer given now would tell of something that no majority has, or that another master may have changed.</summary>
    public bool HoldsReplies => _leadership is { } leadership && !(leadership.HasCommitted(_history.Offset) && HoldsLease(leadership));

    /// <summary>The offset of what is executed.</summary>
    public long Offset => _history.Offset;

    /// <summary>Up to where clients may be told; everything on a replica, which answers as it has.</summary>
    public long AnswerableOffset => _leadership is not { } leadership ? long.MaxValue : leadership.IsServing && HoldsLease(leadership) ? leadership.CommittedOffset : -1;

    /// <summary>How long a reply waits.</summary>
    public TimeSpan ReplyTimeout { get; set; }

    /// <summary>With a quorum: an epoch to ask for that no master before has had, as far as this node knows. Else 0.</summary>
    public long NextEpoch => IsOn ? Standing.Epoch + 1 : 0;

    /// <summary>What the sentinels are told; null: there is no quorum.</summary>
    public QuorumReport? Report => !IsOn ? null : new QuorumReport(Standing.Name, Standing.Epoch, Standing.IsWhole, Standing.IsOn ? Standing.Members : _declared.Names)
    {
        IsLoading = !_isLoaded,
        HasUnmarkedKeys = Standing.Epoch == 0 && HasKeys,
        IsCutOff = _leadership is { IsCutOff: true },
    };

    /// <summary>For INFO; null: there is no quorum.</summary>
    public QuorumFacts? Facts => Report is not { } report ? null : new QuorumFacts(report.ToString())
    {
        ShardName = _shardName,
        Members = report.Members.Count,
        Present = _leadership?.CountPresent(),
        IsServing = IsBlocked ? false : _leadership?.IsServing,
        Problem = Problem,
        CommittedOffset = _leadership?.CommittedOffset,
    };

    private long Now => _machine.Clock.MonotonicMs;

    /// <summary>Whether quorum.json claims what is no longer true: nothing more is committed until it has been replaced.</summary>
    private bool IsBlocked => _journal is { IsBlocked: true };

    /// <summary>What keeps this node from its work until an operator acts; null: nothing that is known here.</summary>
    private string? Problem => _journal?.Problem ?? (_leadership is { IsMarked: false } leadership && _lease is { } lease
        ? _roll.Explain(Standing, leadership.Members, lease.HasPast, _text.AcceptLoss, Now)
        : null);

    /// <summary>
    /// Whether the lease holds at this moment. If it ended while the process stood still and is renewed in the same epoch, nobody else has led meanwhile, and what was executed can be answered.
    /// </summary>
    private bool HoldsLease(QuorumLeadership leadership) => _fence is { } fence && fence.Holds() && fence.Quorum?.Epoch == leadership.Epoch;

    /// <summary>Other nodes are to count from now on; the master sees to that step by step. Returns why they cannot, or null.</summary>
    /// <param name="nodes"><c>host:port</c> each, with blanks between them.</param>
    public string? Declare(string nodes) => Declare(nodes, mayLend: false);

    /// <summary>The same on a sentinel's order. Only a shard whose members are all present may lend one to another shard.</summary>
    public string? DeclareBySentinel(string nodes) => Declare(nodes, mayLend: _leadership is { } leadership && leadership.CountPresent() == leadership.Members.Count);

    private string? Declare(string nodes, bool mayLend)
    {
        if (_declared.Change(nodes, mayLend) is { } problem)
            return problem;
        _leadership?.Declare(_declared.Names);
        return null;
    }

    /// <summary>The node starts. Without a quorum it removes quorum.json, whose claims would not stay true.</summary>
    public void Start()
    {
        if (_journal is { } journal)
            journal.Begin();
        else if (_file.Exists)
            _file.Remove();
    }

    /// <summary>Whether the node last ran as a member since this machine started.</summary>
    public bool IsSameBoot => _journal is { IsSameBoot: true };

    /// <summary>The node has read its files. Returns why it must not start with them, or null.</summary>
    /// <param name="files">What it has read.</param>
    /// <param name="keepsHistory">Whether the data keep the replication id that the files state.</param>
    public string? Examine(LoadedFiles files, out bool keepsHistory)
    {
        var verdict = _journal?.Examine(files);
        keepsHistory = verdict?.KeepsHistory ?? true;
        return verdict is { Kind: StartKind.Replaced } ? _text.Start(verdict.Kind, epoch: 0, files.Offset) : null;
    }

    /// <summary>The node has loaded its data.</summary>
    public void Loaded()
    {
        _journal?.Loaded();
        _isLoaded = true;
    }

    /// <summary>The keyspace's turn ends.</summary>
    /// <param name="offset">Up to here the append-only file has everything; null: there is none.</param>
    /// <param name="by">How safely.</param>
    public void SetKept(long? offset, KeptBy by)
    {
        _kept = offset;
        _journal?.SetKept(offset, by);
    }

    /// <summary>The node has become a master, or a replica.</summary>
    public void RoleChanged(bool isMaster)
    {
        if (!IsBlocked)
            _leadership?.Count(_kept ?? _history.Offset);
        if (_leadership is not null)
            _host.LeadershipEnded();
        (_lease, _unmarkedSince, _incompleteSince, ServesByLease) = (null, null, null, false);
        _leadership = IsOn && isMaster ? new QuorumLeadership(Standing, _keepsMembers && Standing.IsOn ? Standing.Members : _declared.Names) { KeepsMembers = _keepsMembers } : null;
        if (isMaster)
            Standing.BecomeMaster(_history.Offset);
    }

    /// <summary>What this master may do with its lease.</summary>
    /// <param name="byLease">What the lease says.</param>
    /// <param name="isReady">Whether the node has its data, and is known to be the master.</param>
    /// <param name="dropReplicas">Those who follow already must come again: they followed before this lease.</param>
    public WriteRight Look(WriteRight byLease, bool isReady, Action dropReplicas)
    {
        var right = LookAtLease(byLease, isReady, dropReplicas);
        ServesByLease = _leadership is not null && right == WriteRight.Granted;
        return right;
    }

    private WriteRight LookAtLease(WriteRight byLease, bool isReady, Action dropReplicas)
    {
        if (_leadership is not { } leadership || byLease != WriteRight.Granted)
            return byLease;
        if (IsBlocked)
            return WriteRight.Refused;
        if (!isReady || _fence?.Quorum is not { } lease)
            return WriteRight.Awaited;
        if (lease != _lease)
        {
            if (lease.Epoch != _lease?.Epoch)
                _roll = new MemberRoll();
            _lease = lease;
            if (leadership.Lead(lease.Epoch, lease.HasPast, lease.IsEstablished))
                dropReplicas();
        }

        if (leadership.IsMarked)
        {
            _unmarkedSince = null;
            return WriteRight.Granted;
        }

        return Now - (_unmarkedSince ??= Now) < PatienceMs ? WriteRight.Awaited : WriteRight.Refused;
    }

    /// <summary>Whether so few of the members are there that nothing new would be committed.</summary>
    public bool LacksMajority => _incompleteSince is { } since && Now - since >= AbsenceMaxMs;

    /// <summary>A replica has said something about itself, and is answered.</summary>
    public void Heard(ReplicaHandshake handshake) =>
        handshake.HeardInEpoch = _leadership is { } leadership && _fence is { } fence && fence.Holds() ? leadership.Epoch : 0;

    /// <summary>A replica asks for the stream; returns an error's text, or null.</summary>
    public string? Refuses(ReplicaHandshake handshake, SyncDecision decision)
    {
        if (!IsOn)
            return null;
        if (_leadership is not { } leadership)
            return QuorumLeadership.ReplicaAdmits(handshake, decision) ? null : QuorumLeadership.NotYet;
        if (handshake.Member is { } member && leadership.Members.Contains(member.Name) && _roll.Hear(member, Now) is { } confirmed)
            _log.Warning("{0}", StandingText.Regressed(member.Name, confirmed, member.Position.Offset));
        leadership.HasKeys = HasKeys;
        leadership.Hear(handshake, decision, _history.Offset);
        Advance();
        return leadership.Admits(handshake, decision) ? null : QuorumLeadership.NotYet;
    }

    /// <summary>The replica gets the stream.</summary>
    public void Attached(long number, ReplicaHandshake handshake)
    {
        _leadership?.Attach(number, handshake);
        if (handshake.Member is { } member)
            _roll.Attach(number, member.Name);
    }

    /// <summary>A replica is gone.</summary>
    public void Detached(long number)
    {
        _leadership?.Detach(number);
        _roll.Detach(number);
    }

    /// <summary>A replica has confirmed the stream.</summary>
    public void Acknowledged(long number, long offset)
    {
        _leadership?.Acknowledge(number, offset);
        _roll.Acknowledge(number, offset);
    }

    /// <summary>What this node says to the master that it connects to; null: it has nothing to say.</summary>
    public QuorumStatement? Introduce() => IsOn ? Standing.Introduce(_machine.Random.NextHex(16), _history.Offset) : null;

    /// <summary>A mark is being executed: it counts when it is in this node's history.</summary>
    public void Passing(QuorumMark mark) => _passing = mark;

    /// <summary>A command of the master's stream is in this node's history.</summary>
    public void Passed()
    {
        if (_passing is not { } mark)
            return;
        _passing = null;
        if (_journal is not { } journal)
            return;
        Standing.Pass(mark);
        journal.Marked();
    }

    /// <summary>The data of another server have taken the place of the node's.</summary>
    public void DataReplaced(long masterEpoch, IReadOnlyList<string> members)
    {
        if (_journal is not { } journal)
            return;
        Standing.DataReplaced(masterEpoch, members);
        journal.DataReplaced();
    }

    /// <summary>The keyspace's turn ends: puts marks into the stream that are due, and looks who has what.</summary>
    public void Advance()
    {
        _journal?.FollowHistory();
        if (_leadership is not { Epoch: > 0 } leadership)
            return;

        // When the lease has run out, a successor may be founding the shard, and a mark would rank this node above it whatever data it has.
        var mayMark = leadership.IsMarked || _fence?.RemainingMs() is null or > 0;
        while (mayMark && !IsBlocked && leadership.NextMark() is { } mark)
            Append(leadership, mark);
        if (IsBlocked)
            return;
        leadership.Count(_kept ?? _history.Offset);
        if (leadership.IsToBeEstablished)
            _fence?.Establish();
        _incompleteSince = leadership.CountPresent() >= leadership.Majority ? null : _incompleteSince ?? Now;
    }

    /// <summary>To be called now and then: says what is wrong, and makes room for a node that has more.</summary>
    public void Cron()
    {
        _journal?.Retry(Now);
        _file.SyncInBackground(_machine.Workers);
        _replacement.LookAtProblem(_leadership is null ? null : Problem, IsBlocked, Now);
        _watch.Look(_isLoaded ? _leadership : null, _fence, _log, Now);
        _replacement.LookForSuperior(_leadership, Now);
    }

    /// <summary>The node ends, and its disk has everything up to here.</summary>
    public void Ended(int streamDatabase) => _journal?.Ended(streamDatabase);

    private void Append(QuorumLeadership leadership, QuorumMark mark)
    {
        var isFirst = !leadership.IsMarked;
        _history.StartBacklog(_machine.Random.NextReplicationId());
        _history.Buffer.Append(mark.Encode());
        leadership.Marked(mark, _history.Offset);
        _journal!.Marked();
        if (!isFirst)
            return;
        _log.Info("This master has everything that a majority of {0} data nodes has, and leads epoch {1}", mark.Members.Count, mark.Epoch);

        // The next turn lets the requests go on that wait for this.
        _fence?.NotifyRightChanged();
    }
}
