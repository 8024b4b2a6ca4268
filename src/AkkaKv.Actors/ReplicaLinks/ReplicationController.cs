using System.Globalization;
using System.Text;
using Akka.Actor;
using Akka.Event;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Fencing;
using AkkaKv.Actors.Identity;
using AkkaKv.Commands;
using AkkaKv.Commands.Execution;
using AkkaKv.Commands.Host;
using AkkaKv.Commands.Parameters;
using AkkaKv.Commands.Sessions;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node;
using AkkaKv.Persistence.Aof;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Replication;
using AkkaKv.Sentinel;
using AkkaKv.Settings;

namespace AkkaKv.Actors.ReplicaLinks;

/// <summary>
/// Replication as the engine sees it: role, history, attached replicas, the followed master. It belongs to the keyspace actor and runs
/// on its turn; the cores decide, and actors of their own move the bytes.
/// </summary>
internal sealed class ReplicationController : IReplicationControl, IReplicationStream
{
    private const long CronPeriodMs = 1000;

    private GatewaySettings _gateway;
    private readonly ReplicationHistory _history;
    private readonly AttachedReplicas _replicas;
    private readonly FollowedMaster _master;
    private readonly ReplicaRequests _requests;
    private readonly StreamUpkeep _upkeep;
    private readonly TlsContext _tls;
    private readonly Machine _machine;
    private readonly List<UpkeepEffect> _upkeepEffects = [];
    private readonly PlannedFailover _failover;
    private readonly ClusterGuard _guard = new();

    private TrafficCounters _fromMaster = new();
    private CommandEngine _engine = null!;
    private ILoggingAdapter _log = null!;
    private volatile ReplicationSettings _settings;
    private bool _acksWanted;
    private long? _end;
    private bool _roleChanged;
    private bool _hasDiverged;
    private bool _isRestored;
    private bool _isReleased;
    private long _upkeptAt;
    private MasterRight _right = null!;

    /// <summary>The master that an operator has named. It may belong to another cluster, as when data are copied from one to the other.</summary>
    private (string Host, int Port)? _chosenByOperator;

    public ReplicationController(ReplicationSettings settings, GatewaySettings gateway, TlsContext tls, string directory, Machine machine)
    {
        (_tls, _machine) = (tls, machine);
        (_settings, _gateway) = (settings, gateway);
        _history = new ReplicationHistory(new ReplicationBuffer { SizeMax = settings.BacklogSize }, _machine.Random.NextReplicationId());
        var replicaSettings = new ReplicaSettings(
            TimeoutMs: (long)settings.Timeout.TotalMilliseconds,
            LagHardMax: gateway.ReplicaOutput.HardBytes,
            LagSoftMax: gateway.ReplicaOutput.SoftBytes,
            LagSoftMs: (long)gateway.ReplicaOutput.SoftTime.TotalMilliseconds);
        var fullSync = new FullSyncSettings(
            DelayMs: (long)settings.FullSyncDelay.TotalMilliseconds, ReplicasMax: settings.FullSyncReplicas, KeptMax: gateway.ReplicaOutput.HardBytes);
        _replicas = new AttachedReplicas(_history, replicaSettings, fullSync, directory, machine);
        _replicas.FullSyncs.StreamDatabase = () => IsReplica ? _master!.StreamDatabase : 0;
        _master = new FollowedMaster(_history, _replicas, machine.Clock);
        Quorum = new ShardQuorum(settings.Quorum, gateway, directory, _history, settings.MasterName, machine);
        _replicas.Quorum = _master.Quorum = Quorum;
        _requests = new ReplicaRequests(_replicas, _master, Quorum, _guard);
        _upkeep = new StreamUpkeep((long)settings.PingPeriod.TotalMilliseconds);
        _failover = new PlannedFailover(_history, _replicas.Roster, machine.Clock);
    }

    /// <summary>The node's part in the quorum of its shard.</summary>
    public ShardQuorum Quorum { get; }

    /// <summary>What this node says about its cluster; see <see cref="Slots.ClusterIds"/>.</summary>
    public string ClusterId
    {
        get => _guard.ClusterId;
        set
        {
            if (value == _guard.ClusterId)
                return;
            _guard.ClusterId = value;
            if (IsReplica)
                _master.ChangeAccess(Introduce);
        }
    }

    /// <summary>Called on the keyspace's turn whenever role, master or link have changed.</summary>
    public Action? Changed { get; set; }

    /// <summary>The lease by which this node writes as a master; null: it needs none.</summary>
    public Fence? Fence { get; init; }

    /// <summary>Called with the address of the master that was followed when a command makes this node a master.</summary>
    public Action<string, int>? PromotedFrom { get; set; }

    /// <summary>Called on the keyspace's turn when the data of a master have taken the place of the node's.</summary>
    public Action? DataAdopted
    {
        set => _master.DataAdopted = value;
    }

    /// <summary>See <see cref="FollowedMaster.KeepAside"/>.</summary>
    public Func<string, string?> KeepAside
    {
        set => _master.KeepAside = value;
    }

    /// <summary>The master has asked for a confirmation that the disk cannot give yet: it follows as soon as the disk has everything up to there.</summary>
    public bool AwaitsFsync => _master.AwaitsFsync;

    /// <summary>The keyspace's turn ends: up to this offset the node's own disk has everything; null: it has no append-only file.</summary>
    public void SetFsynced(long? offset) => _master.SetFsynced(offset);

    /// <inheritdoc/>
    public bool IsReplica => _master.IsFollowing;

    /// <inheritdoc/>
    public bool IsMasterLinkUp => _master.IsLinkUp;

    /// <inheritdoc/>
    public bool IsFenced => _right.IsRefused;

    /// <inheritdoc/>
    public long Offset => _history.Offset;

    /// <summary>Whether somebody could continue from where the data stand.</summary>
    private bool HasPlace => _history.Buffer.IsActive && !MayDiffer;

    /// <summary>The database that the stream has selected.</summary>
    private int StreamDatabase => IsReplica ? _master.StreamDatabase : Math.Max(_engine.Propagation.SelectedDatabase, 0);

    private long Now => _machine.Clock.MonotonicMs;

    /// <summary>How other servers are connected to (tls-replication): by these certificates; null: without TLS.</summary>
    public TlsContext? OutgoingTls => _settings.Tls ? _tls : null;

    /// <summary>Whom this node follows; null on a master.</summary>
    public UpstreamSettings? Upstream => _master.Settings;

    /// <summary>User and password by which nodes log in at each other; empty without one.</summary>
    public (string User, string Password) Credentials => (_settings.MasterUser, _settings.MasterPassword);

    /// <summary>
    /// Called when the keyspace actor starts: it becomes the parent of the actors of replication, and follows the configured master; the link begins with
    /// <see cref="Release"/>.
    /// </summary>
    public void Attach(CommandEngine engine, IActorContext context, TrafficCounters traffic)
    {
        _engine = engine;
        _log = _guard.Log = context.GetActorLog();
        _replicas.Attach(engine, context, _log);
        _replicas.HashSeedMark = () => HashSeedMark.Of(engine.Store.HashSeed);
        _fromMaster = new TrafficCounters(traffic);
        _master.Attach(engine, context.ActorOf(UpstreamActor.Props(_master, context.Self, _fromMaster, engine.Store.DatabaseCount, () => OutgoingTls), "upstream"), _log);
        _master.LinkChanged = () => Changed?.Invoke();
        _master.FailoverAnswered = _failover.Answered;
        _failover.Attach(engine, _log, Follow, Promote, RequestAcknowledgements, () => _roleChanged = true);
        _master.Hold();
        Quorum.Attach(Fence, _log);
        _right = new MasterRight(Fence, Quorum, engine);
        if (_settings.ReplicaOf is { } master)
            Follow(master.Host, master.Port);
        else
            _right.RoleChanged(isMaster: true);
    }

    /// <summary>The node has loaded its data: the link to the master may begin.</summary>
    public void Release()
    {
        Quorum.Loaded();
        _isReleased = true;
        _master.Release();
    }

    /// <summary>
    /// The data that were loaded stand at this place of a history. A replica asks its master to continue from there; a master goes on under a new id, and
    /// lets those continue who were there, too. A node that does not know yet what it is becomes a master with <see cref="ConfirmMaster"/>. Without an id the data begin a new history.
    /// </summary>
    public void Restore(ReplicationId? id, long offset, int streamDatabase)
    {
        _history.Restore(id ?? _machine.Random.NextReplicationId(), offset);
        _master.RestoreDatabase(streamDatabase);
        if (IsReplica)
            _history.Follow();
        _isRestored = !IsReplica;
    }

    /// <summary>This node is a master, whatever history its data came from.</summary>
    public void ConfirmMaster()
    {
        if (!_isRestored || IsReplica)
            return;
        _isRestored = false;
        _history.Follow();
        _history.Promote(_machine.Random.NextReplicationId());
        _engine.Propagation.ForgetSelectedDatabase();
    }

    /// <summary>This replica could not execute everything that its master has: what it has is no place in the master's history, whatever its offset says.</summary>
    public bool MayDiffer => IsReplica && _master.Failed.Any;

    /// <summary>Where in which history the data stand now, for a file; null if nobody could continue from there.</summary>
    public RdbReplicationFacts? GetHistory() => HasPlace ? new RdbReplicationFacts(StreamDatabase, _history.Id.ToString(), _history.Offset) : null;

    /// <summary>Tells whether clients wait for answers that only this node can give: a planned failover lets it give them first.</summary>
    public Func<bool> OwesAnswers
    {
        init => _failover.OwesAnswers = value;
    }

    /// <summary>A turn begins: whether this master may write in it.</summary>
    public void BeginTurn() => _right.Look(IsReplica, _isReleased && !_isRestored, _replicas.DropAll);

    /// <summary>Whether there is a replica that could take this master's place.</summary>
    public bool HasSuccessor => !IsReplica && !_failover.IsUnderWay && _replicas.Roster.Views(Now).Any(replica => replica.State == ReplicaState.Online);

    /// <summary>
    /// The node is about to end, and so is the stream: from now on nothing moves the offset. To be called before the data are saved, so that file and replicas agree on it and go on from there
    /// at the next start.
    /// </summary>
    public void EndStream()
    {
        if (_end is not null)
            return;
        _end = _history.Offset;
        // Those who have confirmed less are asked, so that they need not wait until they tell by themselves.
        if (LeavesBehind && Quorum.MayAppend)
            _history.Buffer.Append(StreamCommands.GetAck);
    }

    /// <summary>The node does not end after all.</summary>
    public void GoOn() => _end = null;

    /// <summary>Whether the stream has ended, and a replica of this master has yet to confirm all of it.</summary>
    public bool LeavesBehind => _end is { } end && !IsReplica && !_replicas.Roster.HaveAll(end);

    /// <summary>This node writes no more: whoever comes after it need not wait for the end of its lease.</summary>
    public void GiveLeaseBack() => _right.GiveBack();

    /// <summary>The keyspace's turn ends: up to this offset the append-only file has everything; null: there is none.</summary>
    public void SetKept((long? Offset, KeptBy By) kept)
    {
        if (!Quorum.IsOn)
            return;
        Quorum.SetKept(kept.Offset, kept.By);
        _master.SetKept(kept.Offset);
    }

    /// <summary>Where the data stand, as a node of a shard with a quorum notes it in its append-only file; null: nobody will ask.</summary>
    public AofPlace? GetPlace() => Quorum.IsOn && HasPlace ? new AofPlace(_history.Id.ToString(), _history.Offset, StreamDatabase) : null;

    /// <summary>The node ends, and its disk has everything.</summary>
    public void Ended() => Quorum.Ended(HasPlace ? StreamDatabase : 0);

    /// <summary>The keyspace's turn ends: what the turn has produced goes out.</summary>
    public void EndTurn(long nowMs)
    {
        if (_acksWanted && _end is null && _failover.MayAskForConfirmation())
        {
            _acksWanted = false;
            if (!IsReplica && Quorum.MayAppend)
                _history.Buffer.Append(StreamCommands.GetAck);
        }

        if (_hasDiverged)
            StartAnew();
        _failover.Watch();

        if (_roleChanged)
        {
            _roleChanged = false;
            _engine.RoleChanged(nowMs);
        }

        if (_right.TakeChange())
        {
            _engine.WriteRightChanged(nowMs);
        }

        if (_requests.TakeAcknowledgements())
        {
            _engine.AcknowledgementsChanged(nowMs);
        }

        Quorum.Advance();
        _replicas.WakeAll();
    }

    /// <summary>To be called several times a second.</summary>
    public void Cron()
    {
        _replicas.FullSyncs.Cron();
        Quorum.Cron();

        // The offset must stand still for a replica to have everything; a PING would move it.
        if (Now - _upkeptAt < CronPeriodMs || _failover.IsUnderWay || _end is not null || !_right.IsGranted)
            return;
        _upkeptAt = Now;
        _history.Buffer.Trim();
        _upkeepEffects.Clear();
        _upkeep.Step(Now, !IsReplica, _replicas.Roster.Count, _history.Buffer.IsActive, _upkeepEffects);
        foreach (var effect in _upkeepEffects)
        {
            if (effect == UpkeepEffect.AppendPing)
                _history.Buffer.Append(StreamCommands.Ping);
            else if (!Quorum.IsOn)
                _history.StopBacklog(_machine.Random.NextReplicationId());
        }
    }

    /// <summary>CONFIG SET of something that belongs to replication; other names are left alone. The value has been checked; sizes are in bytes.</summary>
    public string? ApplySetting(string name, string value)
    {
        switch (name)
        {
            case "repl-backlog-size":
                _history.Buffer.SizeMax = long.Parse(value, CultureInfo.InvariantCulture);
                break;
            case "repl-backlog-ttl":
                _upkeep.BacklogTtlMs = Milliseconds(value);
                break;
            case "repl-ping-replica-period":
                _upkeep.PingPeriodMs = Milliseconds(value);
                break;
            case "repl-timeout":
                _settings = _settings with { Timeout = TimeSpan.FromMilliseconds(Milliseconds(value)) };
                _replicas.Settings = _replicas.Settings with { TimeoutMs = Milliseconds(value) };
                _master.Change(master => master with { TimeoutMs = Milliseconds(value) });
                break;
            case "repl-diskless-sync-delay":
                _replicas.FullSyncs.Settings = _replicas.FullSyncs.Settings with { DelayMs = Milliseconds(value) };
                break;
            case "repl-diskless-sync-max-replicas":
                _replicas.FullSyncs.Settings = _replicas.FullSyncs.Settings with { ReplicasMax = int.Parse(value, CultureInfo.InvariantCulture) };
                break;
            case "masterauth":
                _settings = _settings with { MasterPassword = value };
                _master.ChangeAccess(master => master with { Password = value });
                break;
            case "masteruser":
                _settings = _settings with { MasterUser = value };
                _master.ChangeAccess(master => master with { User = value });
                break;
            case "tls-replication":
                if (value == "yes" && !_tls.Settings.TrustsSomebody)
                    return "Unable to update TLS configuration: no authority is given that the master could be verified by (tls-ca-cert-file)";
                _settings = _settings with { Tls = value == "yes" };
                _gateway = _gateway with { TellsTlsPort = value == "yes" };
                _master.ChangeAccess(Introduce);
                break;
            case "bind-source-addr":
                _settings = _settings with { SourceAddress = value };
                _master.Change(Introduce);
                break;
            case "replica-announce-ip":
                _settings = _settings with { AnnounceHost = value };
                _master.Change(Introduce);
                break;
            case "quorum-nodes":
                return Quorum.Declare(value);
            case "quorum-reply-timeout":
                Quorum.ReplyTimeout = TimeSpan.FromMilliseconds(long.Parse(value, CultureInfo.InvariantCulture));
                break;
            case "replica-announce-port":
                _settings = _settings with { AnnouncePort = int.Parse(value, CultureInfo.InvariantCulture) };
                _master.Change(Introduce);
                break;
        }

        return null;
    }

    /// <summary>client-output-buffer-limit replica was changed.</summary>
    public void ApplyOutputLimit(ClientOutputLimit limit)
    {
        _replicas.Settings = _replicas.Settings with { LagHardMax = limit.HardBytes, LagSoftMax = limit.SoftBytes, LagSoftMs = limit.SoftSeconds * 1000L };
        _replicas.FullSyncs.Settings = _replicas.FullSyncs.Settings with { KeptMax = limit.HardBytes };
    }

    /// <inheritdoc/>
    public void Append(ReadOnlySpan<byte> bytes) => _history.Buffer.Append(bytes);

    /// <summary>Whether the stream is kept for replicas, present ones or some that may come back.</summary>
    public bool IsStreamKept => _history.Buffer.IsActive;

    /// <inheritdoc/>
    public long BacklogMemory => _history.Buffer.IsActive ? Math.Min(_history.Buffer.MemoryUsage, _history.Buffer.SizeMax) : 0;

    /// <inheritdoc/>
    public long InputBytes => _fromMaster.Received;

    /// <inheritdoc/>
    public long OutputBytes => _replicas.Traffic.Sent;

    /// <inheritdoc/>
    public int CountReplicasWithin(int maxLagSeconds) => _replicas.Roster.CountGood(maxLagSeconds, Now);

    /// <inheritdoc/>
    public int CountReplicasFsyncedAt(long offset) => _replicas.Roster.CountFsynced(offset);

    /// <inheritdoc/>
    public int CountReplicasAt(long offset) => _replicas.Roster.CountAcked(offset);

    /// <inheritdoc/>
    public void RequestAcknowledgements() => _acksWanted = true;

    /// <inheritdoc/>
    public void Diverged()
    {
        _hasDiverged = true;
        if (IsReplica)
            _master.Diverge();
    }

    /// <inheritdoc/>
    public bool IsFailingOver => _failover.IsUnderWay;

    /// <inheritdoc/>
    public string? BeginFailover(string? host, long port, bool isForced, long? timeoutMs) =>
        _failover.Begin(new FailoverRequest(host, port, isForced, timeoutMs), IsReplica);

    /// <inheritdoc/>
    public string? AbortFailover() => _failover.Abort();

    /// <inheritdoc/>
    public string? RefusesOrder(ClientSession by) => SentinelIdentity.ClusterIdOf(by.Name) is { } clusterId ? _guard.Refusal("sentinel", by.Address, clusterId, Now) : null;

    /// <inheritdoc/>
    public string? ReplicaOf(ClientSession by, string host, int port)
    {
        _chosenByOperator = SentinelIdentity.ClusterIdOf(by.Name) is null ? (host, port) : null;
        return ReplicaOf(host, port);
    }

    /// <inheritdoc/>
    public string? ReplicaOf(string? host, int port)
    {
        _failover.Drop();
        if (host is not null)
        {
            if (_master.Settings is { } current && current.Host == host && current.Port == port)
                return null;
            Follow(host, port);
        }
        else if (IsReplica)
        {
            Promote();
        }

        return null;
    }

    /// <inheritdoc/>
    public void BeginSync(ClientSession session, in Arguments request)
    {
        if (session.Kind == SessionKind.Replica)
            return;
        if ((_guard.Refusal("replica", session.Address, _replicas.Handshake(session).ClusterId, Now) ?? RefusesTakeover(session, request)) is { } refusal)
        {
            session.Reply.Error(refusal);
            return;
        }

        if (_failover.IsUnderWay)
        {
            session.Reply.Error("NOMASTERLINK Can't SYNC while failing over"u8);
            return;
        }

        if (IsReplica && !IsMasterLinkUp)
        {
            session.Reply.Error("NOMASTERLINK Can't SYNC while not connected with my master"u8);
            return;
        }

        _requests.Synchronize(session, request);
    }

    /// <inheritdoc/>
    public void ReplicaConfiguration(ClientSession session, in Arguments request) => _requests.Configure(session, request);

    /// <inheritdoc/>
    public void EndSync(ClientSession session) => _replicas.End(session);

    /// <inheritdoc/>
    public ReplicationFacts GetFacts() =>
        ReplicationReport.Create(_history, _replicas, _master.View(), MayDiffer, IsReplica ? null : Fence, _failover.State, Now) with { Quorum = Quorum.Facts, ClusterId = ClusterId };

    /// <summary>PSYNC … FAILOVER: the master gives its role to this replica, which takes it. Returns why not, or null.</summary>
    private string? RefusesTakeover(ClientSession session, in Arguments request)
    {
        if (request.Count < 4 || !Ascii.EqualsIgnoreCase(request[3], "failover"u8))
            return null;
        _log.Info("Failover request received");
        var asked = ReplicationId.TryParse(request[1], out var id) ? id : ReplicationId.None;
        if (!ReplicaRequests.TryRead(request[2], out var next))
            return "ERR value is not an integer or out of range";
        if (MayDiffer)
            return "ERR This replica could not execute all commands of its master, and would lose what it lacks. REPLICAOF NO ONE makes it a master all the same.";
        var refusal = TakeoverRules.Refusal(!IsReplica, _master.WasLinkUp, _history, asked, next - 1, _replicas.Handshake(session));
        if (refusal is null)
            Promote();
        return refusal;
    }

    private void Follow(string host, int port, TakeoverRequest takeover = TakeoverRequest.None)
    {
        var nowMs = _engine.Server.UnixTimeMicroseconds / 1000;
        if (_chosenByOperator != (host, port))
            _chosenByOperator = null;
        var settings = Introduce(new UpstreamSettings(
            host,
            port,
            _gateway.ReachablePort,
            User: _settings.MasterUser,
            Password: _settings.MasterPassword,
            TimeoutMs: (long)_settings.Timeout.TotalMilliseconds,
            RetrySpread: _machine.Random.NextDouble() / 2,
            Takeover: takeover));
        _log.Info("REPLICAOF {0} enabled", new HostPort(host, port));
        _isRestored = false;
        _master.Follow(settings, nowMs);
        ChangeRole();
    }

    /// <summary>From where the master is connected to, and what it is told as this replica's address.</summary>
    private UpstreamSettings Introduce(UpstreamSettings settings) => settings with
    {
        ClusterId = _chosenByOperator is null ? ClusterId : "",
        SourceAddress = _settings.SourceAddress,
        ListeningPort = _settings.AnnouncePort != 0 ? _settings.AnnouncePort : _gateway.ReachablePort,
        AnnouncedAddress = _settings.AnnounceHost.Length > 0 ? _settings.AnnounceHost : _gateway.AnnounceHost,
    };

    /// <summary>The data are not what the stream made of them: whoever follows this node gets everything anew, and so does it from its master.</summary>
    private void StartAnew()
    {
        _hasDiverged = false;
        _log.Warning("A command got no memory after it may have changed something: replicas are resynchronised");
        _history.StartAnew(_machine.Random.NextReplicationId());
        _engine.Propagation.ForgetSelectedDatabase();
        _replicas.DropAll();
    }

    private static long Milliseconds(string seconds) => Math.Min(long.Parse(seconds, CultureInfo.InvariantCulture), int.MaxValue) * 1000;

    private void Promote()
    {
        if (_master.Settings is { } former)
            PromotedFrom?.Invoke(former.Host, former.Port);
        _master.Leave();
        _chosenByOperator = null;
        _history.Promote(_machine.Random.NextReplicationId());
        _log.Info("MASTER MODE enabled. New replication ID is {0}, the old one {1} is valid up to offset {2}", _history.Id, _history.SecondId, _history.SecondOffset);
        if (_master.Failed.Any)
        {
            // Others have executed what this node could not: they would go on with data that are not their master's.
            _log.Warning("This node could not execute all commands of its former master. Its data count from now on, and whoever follows it gets everything anew");
            _master.Failed.Forget();
            _history.StartAnew(_machine.Random.NextReplicationId());
        }

        _replicas.DropAll();
        ChangeRole();
    }

    /// <summary>The engine hears of it when the command that caused it is done: clients that go on because of it execute commands.</summary>
    private void ChangeRole()
    {
        _engine.Propagation.ForgetSelectedDatabase();
        _roleChanged = true;
        _engine.Settings.Held["replicaof"] = _master.Settings is { } master ? $"{master.Host} {master.Port}" : "";
        _right.RoleChanged(!IsReplica);
        BeginTurn();
        LogRoleLetter.Current = IsReplica ? 'S' : 'M';
        Changed?.Invoke();
    }
}
