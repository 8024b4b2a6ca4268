using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Access;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Channels;
using AkkaKv.Engine.Checks;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.CrossShard;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.CrossShard.Scouts;
using AkkaKv.Engine.Dispatch;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Eviction;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Feeds;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Maintenance;
using AkkaKv.Engine.Migrations;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Ownership;
using AkkaKv.Engine.Placement;
using AkkaKv.Engine.Propagation;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Statistics;
using AkkaKv.Engine.Storage;
using AkkaKv.Engine.Tracking;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Engine;

/// <summary>
/// Executes requests against a store. One thread at a time uses an engine. It has no socket or clock of its own, and allocates nothing for a plain GET or SET.
/// </summary>
/// <remarks>
/// This class only composes the engine: it creates the parts from the lowest layer up, and gives each those that it uses. No part refers back to it. The public
/// members are for the host, and the internal ones for the code that creates handlers and modules. A request begins at <see cref="RequestExecutor"/>.
/// </remarks>
public sealed class CommandEngine : IDisposable
{
    private readonly EngineModules _modules;
    private readonly RandomSequence _random;
    private readonly RunningRequest _running;
    private readonly ShardScope _scope;
    private readonly OtherShards _otherShards;
    private readonly BlockingKeyWaitQueues _awaitedKeys;
    private readonly AccessClocks _clocks;
    private readonly MaxMemoryAccounting _memory;
    private readonly RequestPrefetcher _prefetcher;
    private readonly CertificateLogin _certificateLogin;
    private readonly CommandRunner _runner;
    private readonly SessionLifecycle _lifecycle;
    private readonly RequestExecutor _executor;

    /// <summary>Creates a command engine that works on <paramref name="store"/>.</summary>
    internal CommandEngine(
        Func<CommandEngine, CatalogStatus, CatalogValues, CatalogGate> createCatalogGate, KeyValueStore store, ServerSettings settings, IServerControl server,
        IReplicationControl replication, IReplicationStream stream, ulong randomSeed)
    {
        (Store, Settings, Server, Replication) = (store, settings, server, replication);
        store.Limits.CopyFrom(settings.Encodings);
        settings.Encodings = store.Limits;
        StartupMemory = store.UsedMemory;

        // Sessions, and the state of the node.
        Access = AccessControl.Of(settings, CommandTable.Default.WithCategories(settings.Get(Setting.HasRedisAclCategories)));
        Sessions = new SessionRegistry();
        Routers = new RouterReconnectHistory(server);
        var stored = new StoredResults();
        _modules = new EngineModules();
        _random = new RandomSequence(randomSeed);
        MigratingKeys = new MigratingKeys(store.DatabaseCount);
        _running = new RunningRequest();
        _scope = new ShardScope();
        _otherShards = new OtherShards(replication);
        Pause = new CommandPauseState();
        Throttle = new WriteThrottle();
        Shard = new QuorumAccessState();
        Turns = new TurnRequests(server);
        var locks = new KeyLocks(server, _otherShards);
        Authority = new WriteAuthority(settings, server, replication, _running, _scope, Pause, locks);
        ForeignKeys = new ForeignSlotKeys(store, server, replication, _scope);
        var hiddenKeys = new HiddenKeys(_scope, ForeignKeys);
        var moveNotices = new SlotMoveNotifier(settings);
        Statistics = new ServerStatistics(CommandTable.Default.IdCount);
        LatencyMonitor = new LatencyMonitor(settings);
        SlowLog = new CommandLog(settings, Setting.SlowLogMaxLength);
        Calls = new CommandCallRecorder(settings, server, _random, _scope, Statistics, SlowLog);
        LostWrites = new LostWriteList(server, Statistics);

        // The receivers of effects, and the door to them.
        Propagation = new WriteCommandPropagator(stream, replication, settings, stored, Authority);
        Recorder = Propagation.Recorder;
        Observers = new KeyObservers();
        PubSub = new PubSubHub(hiddenKeys);
        Tracking = new TrackingTable(Sessions, _running, hiddenKeys, Observers);
        WatchedKeys = new WatchedKeys(store.DatabaseCount);
        _awaitedKeys = new BlockingKeyWaitQueues(store.DatabaseCount);
        var replicaExpiry = new WritableReplicaKeyExpiry();
        Monitors = new MonitorModeSessions();
        Admission = new ConnectionAdmission(server, settings, Statistics);
        Waiting = new BlockedSessions(server, replication, Sessions, _running, _scope, Pause, Throttle, Turns, Statistics, Calls, _awaitedKeys);
        Closing = new ClientSessionCloser(settings, Sessions, Routers, Statistics, Waiting);
        var forwarder = new NewMasterForwarder(server, replication, Waiting, Closing);
        DemotedMasterClients = new DemotedMasterClients(replication, Sessions, _scope, Closing, forwarder);
        ReplicatedResults = new ReplicatedResultTransaction(Propagation, Waiting);
        FedChanges = new FedChanges(store, settings, server, replication, _running);
        Effects = new CommandEffects(
            store, settings, server, replication, MigratingKeys, _running, Propagation, Observers, PubSub, Tracking, WatchedKeys, _awaitedKeys, replicaExpiry,
            FedChanges);

        // The upkeep of the store.
        _clocks = new AccessClocks(store, settings);
        _memory = new MaxMemoryAccounting(store, server, replication, Sessions, stored, _modules, Tracking);
        LazyFree = new LazyFree(server, store);
        Expiry = new ExpiredKeyRemover(store, settings, server, replication, _random, Authority, Statistics, replicaExpiry, Effects, LazyFree);
        MoveMarks = new SlotMoveWriteTagger(settings, hiddenKeys, Effects);
        var foreignKeyRemover = new ForeignKeyRemover(store, _scope, Authority, ForeignKeys, Effects, LazyFree, MoveMarks);
        var migrations = new MigrationCompletion(store, replication, MigratingKeys, Pause, Waiting, Effects);

        // Running one command.
        _prefetcher = new RequestPrefetcher(_random);
        CommandContext context = CreateContext(nowMs: 0);
        Handlers = new CommandHandlerTable();
        Logins = new SessionAccessControl(settings, Access, Sessions, Routers, Closing);
        _certificateLogin = new CertificateLogin(Access, Logins);
        var keyCheck = new LockedKeyCheck(store, replication, locks, Waiting, Effects);
        var slotCheck = new SlotOwnershipCheck(settings, replication, _running, _otherShards, locks, keyCheck);
        var slotUsage = new SlotUsageStatistics(settings, _scope, slotCheck);
        var recovery = new CommandExceptionRecovery(store, replication, Recorder, Effects, Handlers);
        _runner = new CommandRunner(
            store, settings, server, replication, _running, Statistics, LatencyMonitor, Calls, Recorder, PubSub, Tracking, Monitors, Effects, MoveMarks,
            context, slotUsage, recovery);
        var blockedCommands = new BlockedCommandRunner(
            store, settings, server, replication, locks, Calls, Recorder, PubSub, Tracking, _awaitedKeys, Waiting, Effects, context, Handlers, Logins, keyCheck,
            _runner);
        DiskRequests = new RequestsAwaitingDisk(settings, server, Waiting);
        DiskReplies = new RepliesAwaitingDisk(_running, Turns, Statistics, Waiting, Closing, _runner);

        // Transactions and scripts.
        var attempt = Attempt = new ScriptAttempt(store, _scope, locks, Effects);
        Transactions = new TransactionRunner(Statistics, Effects, context, Logins, _runner, attempt);
        var runningScript = new RunningScript(
            settings, server, replication, Access, _running, _scope, Statistics, WatchedKeys, Effects, _memory, Logins, slotCheck, _runner, attempt);
        var scriptCache = new ScriptCache(settings, Statistics, _memory, runningScript);
        var functions = new FunctionLibraries(settings, _memory, runningScript);
        var sharedScripts = new ReplicatedScripts(replication, Authority, Effects, LazyFree, scriptCache);
        Scripts = new ScriptEngine(settings, replication, _memory, _runner, attempt, runningScript, scriptCache, functions, sharedScripts);

        // The shard: its stored results, settings, slots and memory limit.
        Results = new RouterResults(settings, server, replication, stored, _scope, Shard, Authority, Recorder, Closing, Effects);
        var catalogStatus = new CatalogStatus(server, replication, _scope);
        var configuredPasswords = new ConfiguredPasswords(settings, server, Access);
        var earlyAccess = new EarlyAccess(Access, Sessions, _scope, Closing, catalogStatus);
        ShardSettings = new ShardSettings(settings, server, Access, Routers, Effects, catalogStatus, configuredPasswords, earlyAccess);
        BeforeCatalog = ShardSettings.BeforeCatalog;
        var strayKeys = new StrayKeyDisposal(server, _scope, ForeignKeys, DiskReplies);
        var imports = new SlotImportCoordinator(settings, server, replication, Sessions, _scope, ForeignKeys, Closing, ShardSettings, strayKeys, locks);
        var redirections = new RequestsAwaitingRedirection(replication, _scope, Waiting);
        var slotMemory = new SlotMemoryMeter(store, _scope, Waiting);
        Slots = new SlotOwnership(
            store, server, replication, _scope, ForeignKeys, moveNotices, PubSub, WatchedKeys, Waiting, Effects, Expiry, slotUsage, strayKeys, imports,
            redirections, slotMemory);
        EvictableKeys = new EvictableKeys(store, settings);
        var victims = new EvictionVictimSearch(store, settings, _random, Authority, EvictableKeys);
        MemoryLimit = new MaxMemoryEnforcer(
            store, settings, server, replication, Pause, Turns, Statistics, Effects, _memory, LazyFree, Expiry, foreignKeyRemover, _runner, scriptCache,
            imports, victims, Throttle, EvictableKeys, catalogStatus);
        var clientEviction = new ClientEviction(settings, server, Sessions, Statistics, Closing, _memory);
        ConfigApplier = new AtomicConfigSetApplier(
            settings, server, replication, Access, DiskRequests, configuredPasswords, MemoryLimit, catalogStatus, _scope, _otherShards);
        var catalogValues = new CatalogValues(settings, Access, Routers, Logins, catalogStatus, configuredPasswords, earlyAccess, ConfigApplier);
        PendingWrites = new PendingCatalogWrites(server, replication, Effects);
        CatalogGate = createCatalogGate(this, catalogStatus, catalogValues);
        Placement = new ShardPlacement(store, server, _scope, locks, Waiting, Effects, Results, Slots, CatalogGate, replication, ForeignKeys);
        var feedStreams = new FeedStreams(store, settings, Authority, locks, Effects, Expiry);
        var outboxes = new FeedOutboxes(server, Effects);
        var feedWriter = new FeedWriter(settings, _scope, Turns, feedStreams, outboxes, new RandomSequence(~randomSeed));
        var feedDelivery = new FeedDelivery(settings, server, _scope, _otherShards, Turns, Effects, Results, feedStreams, outboxes);
        Feeds = new ChangeFeeds(server, feedStreams, outboxes, feedWriter, feedDelivery, new FeedHandover(server, _scope, outboxes));
        _modules.Add(outboxes);

        // The checks before a command, and transactions across shards.
        var rejections = new RequestRejections(settings, _scope, Statistics, WatchedKeys);
        var preconditions = new CommandPreconditions(
            store, settings, server, replication, Access, MigratingKeys, _running, _scope, _otherShards, Pause, Throttle, Shard, locks, forwarder, Effects,
            Logins, keyCheck, slotCheck, sharedScripts, Scripts, catalogStatus, MemoryLimit);
        var roundStatistics = new CrossShardStatistics(Statistics);
        var roundSteps = new RoundSteps(replication, _otherShards, Recorder, Waiting, Effects);
        var roundRecords = new RoundRecords(server, locks, Effects, _memory);
        var changeTimes = new KeyChangeTimes(store, server, _scope, Observers);
        var partRunner = new PartRunner(store, settings, _running, PubSub, Effects, _runner);
        var fence = new BackupFence(server, _otherShards, locks, Waiting);
        var rules = new RuleAdmission(store, _scope, _otherShards);
        var lockAdmission = new LockAdmission(
            server, replication, MigratingKeys, _scope, _otherShards, Pause, Throttle, Shard, Authority, Results, preconditions, partRunner, fence, rules,
            _awaitedKeys);
        var silentShards = new SilentShards(server, roundSteps);
        var pops = new PopWaiters(store, replication, _scope, _otherShards, _awaitedKeys, Waiting, roundSteps);
        TentativeRun.Factory createTentativeRun = (decision, calls, resources) => new TentativeRun(
            store, settings, server, _scope, locks, PubSub, decision, calls, resources);
        CrossShardPlanner.Factory createPlanner = (session, undeclared, calls) => new CrossShardPlanner(
            store, settings, _scope, _otherShards, Effects, Logins, attempt, Scripts, _random, createTentativeRun, session, undeclared, calls);
        var restarts = new ScriptRestarts(Waiting, roundStatistics, roundSteps, createPlanner);
        RoundReplies.Factory createReplies = decided => new RoundReplies(Recorder, Waiting, Effects, Results, decided);
        RoundDecision.Factory createDecision = (round, kind, clock) => new RoundDecision(
            store, server, _running, _scope, WatchedKeys, Closing, Effects, _clocks, Results, roundStatistics, roundSteps, roundRecords, partRunner, pops,
            restarts, createReplies, round, kind, clock);
        var scoutProbes = new ScoutProbes(server, locks, Effects, _random, roundSteps, partRunner, lockAdmission);
        ScoutRun.Factory createScoutRun = (plan, calls) => new ScoutRun(store, server, Access, _scope, Scripts.Scouts, plan, calls);
        ScriptScout.Factory createScout = (wait, round, clock, renewal, onEnded) => new ScriptScout(
            server, _scope, _otherShards, roundSteps, scoutProbes, createScoutRun, wait, round, clock, renewal, onEnded);
        LockingRound.Factory createLockingRound = (id, requests, isOrdered, onEnded, former) => new LockingRound(
            server, _scope, _otherShards, locks, roundStatistics, roundSteps, lockAdmission, silentShards, createDecision, createScout, id, requests,
            isOrdered, onEnded, former);
        CommittingRound.Factory createCommittingRound = (decided, clients, onAnswered, onFinished) => new CommittingRound(
            server, _scope, _otherShards, Closing, roundSteps, roundRecords, lockAdmission, createReplies, decided, clients, onAnswered, onFinished);
        var coordinator = new RoundCoordinator(
            server, _otherShards, roundStatistics, roundSteps, roundRecords, lockAdmission, pops, createLockingRound, createCommittingRound);
        var participant = new RoundParticipant(
            store, server, _scope, locks, Effects, keyCheck, Results, roundStatistics, roundSteps, roundRecords, partRunner, lockAdmission, coordinator,
            scoutProbes, Throttle);
        var collector = new PartCollector(server, _scope, roundSteps, roundRecords, lockAdmission);
        var crossShardDispatcher = new CrossShardDispatcher(
            store, replication, _running, _scope, _otherShards, locks, WatchedKeys, Waiting, keyCheck, _runner, attempt, rejections, roundStatistics,
            createPlanner, new BundleAdmission(Access, _scope, _otherShards, Throttle, CatalogGate, createPlanner), coordinator, rules);
        CrossShard = new CrossShardTransactions(
            replication, _running, _scope, _otherShards, Turns, locks, Tracking, Waiting, blockedCommands, roundStatistics, roundSteps, roundRecords,
            changeTimes, fence, lockAdmission, pops, coordinator, participant, collector);

        // Requests, and the work between them.
        BackgroundWork = new BackgroundWork(
            store, settings, server, _modules, _scope, Turns, Statistics, LatencyMonitor, Tracking, Effects, Expiry, foreignKeyRemover, slotMemory, Placement,
            EvictableKeys);
        Defragmentation = new Defragmentation(store, settings, server, _modules, Turns);
        Housekeeping = new EngineBackgroundTasks(
            store, settings, server, replication, Sessions, _scope, Pause, Turns, moveNotices, Statistics, Tracking, Admission, Waiting, Closing,
            DemotedMasterClients, _memory, blockedCommands, Scripts, Results, redirections, MemoryLimit, clientEviction, CrossShard, BackgroundWork,
            Defragmentation, feedDelivery);
        Events = new EngineHostEventHandler(
            store, replication, Authority, ForeignKeys, Propagation, Tracking, replicaExpiry, Waiting, Closing, forwarder, DemotedMasterClients, Effects,
            migrations, blockedCommands, sharedScripts, ShardSettings, redirections, Slots, CrossShard);
        Definitions = new NonKeyStateTransfer(
            server, Access, functions, sharedScripts, Results, configuredPasswords, ShardSettings, Placement, roundRecords, outboxes, PendingWrites);
        Dispatcher = new RequestDispatcher(
            replication, _modules, MigratingKeys, _running, _scope, Throttle, Waiting, forwarder, _runner, DiskRequests, runningScript, redirections,
            CatalogGate, rejections, preconditions, crossShardDispatcher);
        _lifecycle = new SessionLifecycle(
            settings, server, replication, Sessions, moveNotices, Statistics, PubSub, Tracking, WatchedKeys, Monitors, Admission, Waiting, MoveMarks, Logins,
            Results, imports, fence);
        _executor = new RequestExecutor(
            server, Sessions, _running, Recorder, Tracking, _awaitedKeys, replicaExpiry, Admission, Waiting, Closing, _clocks, _runner, blockedCommands,
            DiskRequests, DiskReplies, runningScript, CatalogGate, crossShardDispatcher, BackgroundWork, Dispatcher);

        // The calls that go upwards.
        Waiting.Executor = _executor;
        FedChanges.Writer = feedWriter;
        locks.KeptKeysReleased += Expiry.ResumeDeferred;
        Observers.Register(Placement);
        Observers.Register(imports);
        Observers.Register(Tracking);
        Observers.Register(changeTimes);
        settings.NotifyKeyspaceEventsChanged += Effects.WatchNewKeys;
        Effects.WatchNewKeys();
    }

    /// <summary>The handlers of the rows of the command table, which the engine's creator binds before the first request.</summary>
    internal CommandHandlerTable Handlers { get; }

    /// <summary>The store that holds all databases.</summary>
    public KeyValueStore Store { get; }

    /// <summary>The store's memory usage when the engine was created, in bytes.</summary>
    internal long StartupMemory { get; }

    /// <summary>The server's current settings.</summary>
    public ServerSettings Settings { get; }

    /// <summary>The ACL users and their permissions.</summary>
    internal AccessControl Access { get; }

    /// <summary>Applies the ACL users to connections.</summary>
    internal SessionAccessControl Logins { get; }

    /// <summary>The server process that hosts the engine.</summary>
    public IServerControl Server { get; }

    /// <summary>The node's replication state and controls.</summary>
    public IReplicationControl Replication { get; }

    /// <summary>The open connections.</summary>
    public SessionRegistry Sessions { get; }

    /// <summary>The counters that INFO reports.</summary>
    public ServerStatistics Statistics { get; }

    /// <summary>Latency spikes by event, for LATENCY.</summary>
    public LatencyMonitor LatencyMonitor { get; }

    /// <summary>The log of slow commands, for SLOWLOG.</summary>
    public CommandLog SlowLog { get; }

    /// <summary>Records the time and traffic of each command.</summary>
    internal CommandCallRecorder Calls { get; }

    /// <summary>The pub/sub channels and the clients that subscribe to them.</summary>
    public PubSubHub PubSub { get; }

    /// <summary>The keys tracked for client-side caching (CLIENT TRACKING).</summary>
    public TrackingTable Tracking { get; }

    /// <summary>The keys that clients watch with WATCH.</summary>
    public WatchedKeys WatchedKeys { get; }

    /// <summary>Keys that MIGRATE is sending to other servers.</summary>
    internal MigratingKeys MigratingKeys { get; }

    /// <summary>The clients in MONITOR mode.</summary>
    public MonitorModeSessions Monitors { get; }

    /// <summary>Which commands are paused by CLIENT PAUSE, a failover or a missing lease.</summary>
    public CommandPauseState Pause { get; }

    /// <summary>The limit on writes that the disk or the replicas have yet to take.</summary>
    public WriteThrottle Throttle { get; }

    /// <summary>Whether the shard's quorum currently lets clients read and write. Applies only if this node is the master of a shard with a quorum.</summary>
    public QuorumAccessState Shard { get; }

    /// <summary>The status of the node's cluster, for INFO; null: there is none.</summary>
    public IClusterStatusSource? Status { get; set; }

    /// <summary>The cluster that this node is a part of, with its slots; null: there are no shards, and every key belongs here.</summary>
    public ClusterState? Cluster
    {
        get => _scope.Cluster;
        set
        {
            _scope.Cluster = value;
            Store.Grouping = value is null ? null : Placement.GetGrouping();
            Observers.Refresh();
        }
    }

    /// <summary>Applies changes of slot ownership to sessions and keys.</summary>
    public SlotOwnership Slots { get; }

    /// <summary>The bytes that count towards <c>maxmemory</c> and are not keys or values.</summary>
    public long OverheadBytes => _memory.CountedBytes - Store.UsedMemory;

    /// <summary>The part of <see cref="OverheadBytes"/> that belongs to clients.</summary>
    public long ClientBytes => _memory.ClientBytes;

    /// <summary>The placement rules of this shard's keys.</summary>
    public ShardPlacement Placement { get; }

    /// <summary>Manages the keys stored here in hash slots that this shard does not own.</summary>
    internal ForeignSlotKeys ForeignKeys { get; }

    internal ScriptAttempt Attempt { get; }

    /// <summary>Tracks which writes in the replication stream belong to a slot move.</summary>
    internal SlotMoveWriteTagger MoveMarks { get; }

    /// <summary>Writes executed commands to the replication stream.</summary>
    public WriteCommandPropagator Propagation { get; }

    /// <summary>Adds the replies to routers' writes to the replication stream.</summary>
    public ResultRecorder Recorder { get; }

    /// <summary>The stored results of routers' writes.</summary>
    internal RouterResults Results { get; }

    /// <summary>Runs routers' requests whose keys are on several shards.</summary>
    public CrossShardTransactions CrossShard { get; }

    /// <summary>Frees large values and whole databases, at once or in the background.</summary>
    internal LazyFree LazyFree { get; }

    /// <inheritdoc cref="ChangeFeeds"/>
    public ChangeFeeds Feeds { get; }

    /// <summary>The keys that may be evicted.</summary>
    public EvictableKeys EvictableKeys { get; }

    /// <summary>Evicts keys to enforce maxmemory.</summary>
    internal MaxMemoryEnforcer MemoryLimit { get; }

    /// <summary>Compacts fragmented key memory.</summary>
    internal Defragmentation Defragmentation { get; }

    /// <summary>Removes expired keys.</summary>
    internal ExpiredKeyRemover Expiry { get; }

    /// <summary>Runs the background work that must not fall behind while the engine is busy with requests.</summary>
    internal BackgroundWork BackgroundWork { get; }

    /// <summary>Runs Lua scripts and functions.</summary>
    internal ScriptEngine Scripts { get; }

    /// <summary>Closes client connections.</summary>
    public ClientSessionCloser Closing { get; }

    /// <summary>Recent client disconnects and user changes, from which a reconnecting router learns whether its clients may continue.</summary>
    public RouterReconnectHistory Routers { get; }

    /// <summary>Applies <c>maxclients</c> to new connections.</summary>
    public ConnectionAdmission Admission { get; }

    /// <summary>The engine's periodic and background work between requests.</summary>
    public EngineBackgroundTasks Housekeeping { get; }

    /// <summary>Handles events that the hosting server reports to the engine about replication, the disk and other servers.</summary>
    public EngineHostEventHandler Events { get; }

    /// <summary>Exports and imports users, functions, scripts and settings, for files and other nodes.</summary>
    public NonKeyStateTransfer Definitions { get; }

    /// <summary>What this server lacks of its master's data.</summary>
    public LostWriteList LostWrites { get; }

    /// <summary>The blocked sessions.</summary>
    internal BlockedSessions Waiting { get; }

    /// <summary>The requests that wait for a file operation before they run.</summary>
    public RequestsAwaitingDisk DiskRequests { get; }

    /// <summary>The replies that wait for a file operation.</summary>
    public RepliesAwaitingDisk DiskReplies { get; }

    /// <summary>The requests that wait for the cluster's catalog, and the catalog's values.</summary>
    public CatalogGate CatalogGate { get; }

    /// <inheritdoc cref="PendingCatalogWrites"/>
    public PendingCatalogWrites PendingWrites { get; }

    /// <summary>Passes changes of users and settings on to the catalog and the replicas.</summary>
    internal ShardSettings ShardSettings { get; }

    /// <summary>Spreads users and settings below the feature level of the catalog.</summary>
    public ShardWideUsersAndConfig BeforeCatalog { get; }

    /// <summary>The clients that are disconnected when the server stops being a master.</summary>
    internal DemotedMasterClients DemotedMasterClients { get; }

    /// <inheritdoc cref="CommandEffects.Unconfirmed"/>
    public UnconfirmedChanges? Unconfirmed { get => Effects.Unconfirmed; set => Effects.Unconfirmed = value; }

    /// <inheritdoc cref="ReplicatedResultTransaction"/>
    public ReplicatedResultTransaction ReplicatedResults { get; }

    /// <inheritdoc cref="CommandEffects"/>
    internal CommandEffects Effects { get; }

    /// <inheritdoc cref="Engine.Observers.FedChanges"/>
    internal FedChanges FedChanges { get; }

    /// <inheritdoc cref="KeyObservers"/>
    internal KeyObservers Observers { get; }

    /// <inheritdoc cref="WriteAuthority"/>
    internal WriteAuthority Authority { get; }

    /// <inheritdoc cref="TurnRequests"/>
    internal TurnRequests Turns { get; }

    /// <inheritdoc cref="TransactionRunner"/>
    internal TransactionRunner Transactions { get; }

    /// <inheritdoc cref="AtomicConfigSetApplier"/>
    internal AtomicConfigSetApplier ConfigApplier { get; }

    /// <inheritdoc cref="RequestDispatcher"/>
    internal RequestDispatcher Dispatcher { get; }

    /// <inheritdoc cref="CommandRunner.EndedAtNanoseconds"/>
    public long CommandEndedAtNanoseconds => _runner.EndedAtNanoseconds;

    /// <summary>Closes the Lua states and disposes of the modules. Does not dispose of the key store, which the engine's creator owns.</summary>
    public void Dispose()
    {
        Scripts.Dispose();
        Array.ForEach(_modules.All, module => module.Dispose());
    }

    /// <inheritdoc cref="MaxMemoryEnforcer.LimitChanged"/>
    public void OnMemoryLimitChanged() => MemoryLimit.LimitChanged();

    /// <summary>Adds a module, before the first request.</summary>
    internal void Register(EngineModule module)
    {
        _modules.Add(module);
        BackgroundWork.AddJobs(module.BackgroundJobs);
    }

    /// <inheritdoc cref="EngineModules.Get"/>
    internal T Module<T>()
        where T : EngineModule => _modules.Get<T>();

    /// <inheritdoc cref="SessionLifecycle.Connect"/>
    public ClientSession Connect(ISessionHost host, string address, string localAddress, long nowMs) => _lifecycle.Connect(host, address, localAddress, nowMs);

    /// <inheritdoc cref="SessionLifecycle.Disconnect"/>
    public void Disconnect(ClientSession session) => _lifecycle.Disconnect(session);

    /// <inheritdoc cref="CertificateLogin.Apply"/>
    public void LogInByCertificate(ClientSession session, IReadOnlyList<string> names, RequestBatch first, long nowMs) =>
        _certificateLogin.Apply(session, names, first, nowMs);

    /// <summary>Whether <paramref name="session"/> still has to authenticate, so that the parser applies stricter size limits.</summary>
    public bool MustAuthenticate(ClientSession session) => session.MustAuthenticate(Access);

    /// <summary>
    /// Prefetches into the CPU cache the memory that the next requests of <paramref name="session"/> will access. It helps only when at least two requests are
    /// pending, and changes no state.
    /// </summary>
    /// <param name="session">The session that sent the requests.</param>
    /// <param name="batch">The connection's pending requests.</param>
    /// <param name="first">The index in the batch of the next request to be executed.</param>
    /// <returns>The index of the request at which the caller should prefetch again, before executing it.</returns>
    public int LookAhead(ClientSession session, RequestBatch batch, int first) => _prefetcher.At(Store[session.DatabaseIndex], session.Commands, batch, first);

    /// <summary>
    /// Prefetches the keys of requests from several connections, which all use the database of <paramref name="session"/>. Takes at most as many requests as
    /// <see cref="RequestPrefetchBuffer"/> holds.
    /// </summary>
    public void LookAhead(ClientSession session, ReadOnlySpan<RequestArguments> requests) =>
        _prefetcher.At(Store[session.DatabaseIndex], session.Commands, requests);

    /// <inheritdoc cref="RequestExecutor.Execute"/>
    public ExecutionResult Execute(ClientSession session, in RequestArguments request, long nowMs, bool follows = false) =>
        session.Import is { Deadlines: { } deadlines }
            ? ExecuteImported(session, deadlines, request, nowMs)
            : _executor.Execute(session, request, nowMs, follows);

    /// <summary>The deadline is converted here, so that a request that is held and runs again is converted only once.</summary>
    private ExecutionResult ExecuteImported(ClientSession session, ImportedDeadlines deadlines, in RequestArguments request, long nowMs) =>
        _executor.Execute(session, deadlines.Convert(request), nowMs);

    /// <inheritdoc cref="RequestExecutor.ExecuteWhileBusy"/>
    public ExecutionResult ExecuteWhileBusy(ClientSession session, in RequestArguments request, long nowMs) =>
        _executor.ExecuteWhileBusy(session, request, nowMs);

    /// <inheritdoc cref="CommandRunner.RunningSession"/>
    public ClientSession FindRunningSession() => _runner.RunningSession;

    /// <inheritdoc cref="RequestExecutor.FindRunningRequest"/>
    public (long Link, long Number)? FindRunningRequest() => _executor.FindRunningRequest();

    /// <inheritdoc cref="AccessClocks.KeyUseAt"/>
    public AccessClockConverter KeyUseAt(long nowMs) => _clocks.KeyUseAt(nowMs);

    /// <summary>Creates the value of <see cref="Unconfirmed"/> for a node with a quorum.</summary>
    public UnconfirmedChanges CreateUnconfirmedChanges() => new(Store, Replication, Propagation);

    /// <summary>Creates the filter that picks the writes to moving slots from the replication stream.</summary>
    public SlotMoveStream CreateSlotMoveStream(SlotMove move) => new(Store, _modules, _scope, move);

    /// <summary>Creates this shard's check of a change of the placement rules.</summary>
    public PlacementCheck CreatePlacementCheck() => new(Store, Settings, _scope, _otherShards, ForeignKeys, Results, Placement, BackgroundWork);

    /// <summary>Creates this master's learner of placement rules.</summary>
    public PlacementLearner CreatePlacementLearner() => new(Store, Settings, _scope, Statistics, Placement);

    /// <summary>Creates a context for running commands, or for calling a handler outside of any request.</summary>
    internal CommandContext CreateContext(long nowMs) => new(
        Store, Settings, Replication, Access, _modules, _random, _running, _scope, Authority, Statistics, LostWrites, _awaitedKeys, Waiting, Effects, _clocks,
        _memory, LazyFree, Expiry, _prefetcher, _otherShards)
    {
        NowMs = nowMs,
    };
}
