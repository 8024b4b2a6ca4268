using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Access;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Channels;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.CrossShard;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Execution.Eviction;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Migrations;
using AkkaKv.Engine.Placement;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.Statistics;
using AkkaKv.Engine.Tracking;
using AkkaKv.Engine.Upgrade;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Engine;

/// <summary>
/// Executes requests against a store, and owns the data, settings, sessions and statistics. <see cref="RequestDispatcher"/> handles each request. One thread at
/// a time uses an engine. It has no socket or clock of its own, and allocates nothing for a plain GET or SET.
/// </summary>
public sealed class CommandEngine : IDisposable
{
    private readonly RequestDispatcher _dispatcher;
    private readonly CommandRunner _runner;
    private readonly RequestPrefetcher _lookAhead;
    private bool _executing;

    /// <summary>Creates a command engine that works on <paramref name="store"/>.</summary>
    public CommandEngine(
        Func<CommandEngine, CatalogGate> createCatalogGate, KeyValueStore store, ServerSettings settings, IServerControl server,
        IReplicationControl replication, IReplicationStream stream, ulong randomSeed)
    {
        Store = store;
        Settings = settings;
        Statistics = new ServerStatistics(Table.IdCount);
        PubSub = new PubSubHub(IsForeign);
        Random = new RandomSequence(randomSeed);
        Closing = new ClientSessionCloser(this);
        Housekeeping = new EngineBackgroundTasks(this);
        KeyChanges = new KeyChangeNotifier(this);
        Events = new EngineHostEventHandler(this);
        Definitions = new NonKeyStateTransfer(this);
        LostWrites = new LostWriteList(server, Statistics);
        store.Limits.CopyFrom(settings.Encodings);
        settings.Encodings = store.Limits;
        Access = AccessControl.Of(settings, Table.WithCategories(settings.Get(Setting.HasRedisAclCategories)));
        settings.NotifyKeyspaceEventsChanged += KeyChanges.WatchNewKeys;
        KeyChanges.WatchNewKeys();
        Server = server;
        Routers = new RouterReconnectHistory(server);
        Admission = new ConnectionAdmission(server, settings, Statistics);
        Replication = replication;
        SlowLog = new CommandLog(settings, Setting.SlowLogMaxLength);
        Calls = new CommandCallRecorder(this);
        var results = new StoredResults();
        (Recorder, Results) = (new ResultRecorder(this, results), new RouterResults(this, results));
        Propagation = new WriteCommandPropagator(stream, replication, Recorder, areRenamed: settings.Commands != Table);
        StartupMemory = store.UsedMemory;
        WatchedKeys = new WatchedKeys(store.DatabaseCount);
        AwaitedKeys = new BlockingKeyWaitQueues(store.DatabaseCount);
        MigratingKeys = new MigratingKeys(this);
        Tracking = new TrackingTable(this);
        LazyFree = new LazyFree(server, store);
        Expiry = new ExpiredKeyRemover(this);
        BackgroundWork = new BackgroundWork(this);
        MemoryLimit = new MaxMemoryEnforcer(this);
        ClientEviction = new ClientEviction(this);
        Defragmentation = new Defragmentation(this);
        ExecRow = Table.Find("exec"u8)!;
        PingRow = Table.Find("ping"u8)!;
        _runner = new CommandRunner(this);
        _dispatcher = new RequestDispatcher(this, _runner);
        CrossShard = new CrossShardTransactions(this, _dispatcher);
        Scripts = new ScriptEngine(this, _runner);
        Waiting = new BlockedSessions(this);
        (DiskRequests, DiskReplies) = (new RequestsAwaitingDisk(this), new RepliesAwaitingDisk(this));
        DemotedMasterClients = new DemotedMasterClients(this);
        SuccessorForwarder = new NewMasterForwarder(this);
        ShardSettings = new ShardSettings(this);
        BeforeCatalog = new ShardWideUsersAndConfig(this);
        CatalogGate = createCatalogGate(this);
        ForeignKeys = new ForeignSlotKeys(this);
        MoveMarks = new SlotMoveWriteTagger(this);
        Slots = new SlotOwnership(this);
        Placement = new ShardPlacement(this);
        _lookAhead = new RequestPrefetcher(this);
        KeyChanges.Register(Slots.Imports);
        KeyChanges.Register(Tracking);
        KeyChanges.Register(CrossShard.ChangeTimes);
    }

    /// <summary>The commands under their Redis names. <see cref="ServerSettings.Commands"/> has the names after rename-command.</summary>
    public CommandTable Table { get; } = CommandTable.Default;

    /// <summary>The handlers of the rows of <see cref="Table"/>, which the engine's creator binds before the first request.</summary>
    internal CommandHandlerTable Handlers { get; } = new();

    /// <summary>The modules, in the order in which they were registered.</summary>
    internal EngineModule[] Modules { get; private set; } = [];

    /// <summary>The modules' memory outside the store, in bytes.</summary>
    internal long ModuleBytes
    {
        get
        {
            long bytes = 0;
            foreach (EngineModule module in Modules)
            {
                bytes += module.ManagedBytes;
            }

            return bytes;
        }
    }

    /// <summary>The store that holds all databases.</summary>
    public KeyValueStore Store { get; }

    /// <summary>The store's memory usage when the engine was created, in bytes.</summary>
    internal long StartupMemory { get; }

    /// <summary>The server's current settings.</summary>
    public ServerSettings Settings { get; }

    /// <summary>The ACL users and their permissions.</summary>
    internal AccessControl Access { get; }

    /// <summary>Applies the ACL users to connections.</summary>
    internal SessionAccessControl Logins => new(this);

    /// <summary>The server process that hosts the engine.</summary>
    public IServerControl Server { get; }

    /// <summary>The node's replication state and controls.</summary>
    public IReplicationControl Replication { get; }

    /// <summary>The open connections.</summary>
    public SessionRegistry Sessions { get; } = new();

    /// <summary>The counters that INFO reports.</summary>
    public ServerStatistics Statistics { get; }

    /// <summary>Latency spikes by event, for LATENCY.</summary>
    public LatencyMonitor LatencyMonitor { get; } = new();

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

    /// <summary>The keys that sessions are blocked on.</summary>
    internal BlockingKeyWaitQueues AwaitedKeys { get; }

    /// <summary>Keys that MIGRATE is sending to other servers.</summary>
    internal MigratingKeys MigratingKeys { get; }

    /// <summary>The clients in MONITOR mode.</summary>
    public MonitorModeSessions Monitors { get; } = new();

    /// <summary>Which commands are paused by CLIENT PAUSE, a failover or a missing lease.</summary>
    public CommandPauseState Pause { get; } = new();

    /// <summary>The limit on writes that the disk or the replicas have yet to take.</summary>
    public WriteThrottle Throttle { get; } = new();

    /// <summary>Whether the shard's quorum currently lets clients read and write. Applies only if this node is the master of a shard with a quorum.</summary>
    public QuorumAccessState Shard { get; } = new();

    /// <summary>The status of the node's cluster, for INFO; null: there is none.</summary>
    public IClusterStatusSource? Status { get; set; }

    /// <summary>The cluster that this node is a part of, with its slots; null: there are no shards, and every key belongs here.</summary>
    public ClusterState? Cluster
    {
        get;
        set
        {
            field = value;
            Store.Grouping = value is null ? null : Placement.GetGrouping();
            KeyChanges.Refresh();
        }
    }

    /// <summary>Applies changes of slot ownership to sessions and keys.</summary>
    public SlotOwnership Slots { get; }

    /// <summary>The placement rules of this shard's keys.</summary>
    public ShardPlacement Placement { get; }

    /// <summary>Manages the keys stored here in hash slots that this shard does not own.</summary>
    internal ForeignSlotKeys ForeignKeys { get; }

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

    /// <summary>Evicts keys to enforce maxmemory.</summary>
    internal MaxMemoryEnforcer MemoryLimit { get; }

    /// <summary>Disconnects clients to enforce maxmemory-clients.</summary>
    internal ClientEviction ClientEviction { get; }

    /// <summary>Compacts fragmented key memory.</summary>
    internal Defragmentation Defragmentation { get; }

    /// <summary>Removes expired keys.</summary>
    public ExpiredKeyRemover Expiry { get; }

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

    /// <summary>Reports changed keys to WATCH, blocked clients and the key observers.</summary>
    public KeyChangeNotifier KeyChanges { get; }

    /// <summary>The changes that a majority does not have yet; null without a quorum.</summary>
    public UnconfirmedChanges? Unconfirmed { get; set; }

    /// <summary>Handles events that the hosting server reports to the engine about replication, the disk and other servers.</summary>
    public EngineHostEventHandler Events { get; }

    /// <summary>Exports and imports users, functions, scripts and settings, for files and other nodes.</summary>
    public NonKeyStateTransfer Definitions { get; }

    /// <summary>What this server lacks of its master's data.</summary>
    public LostWriteList LostWrites { get; }

    /// <summary>The random number source for eviction and for commands that choose at random.</summary>
    internal RandomSequence Random { get; }

    /// <summary>The blocked sessions.</summary>
    internal BlockedSessions Waiting { get; }

    /// <summary>The requests that wait for a file operation before they run.</summary>
    public RequestsAwaitingDisk DiskRequests { get; }

    /// <summary>The replies that wait for a file operation.</summary>
    public RepliesAwaitingDisk DiskReplies { get; }

    /// <summary>The client whose request is running, also inside a script; null between requests.</summary>
    internal ClientSession? RunningSession => _executing ? _runner.RunningSession : null;

    /// <summary>The requests that wait for the cluster's catalog, and the catalog's values.</summary>
    public CatalogGate CatalogGate { get; }

    /// <summary>Passes changes of users and settings on to the catalog and the replicas.</summary>
    internal ShardSettings ShardSettings { get; }

    /// <summary>Spreads users and settings below the feature level of the catalog.</summary>
    public ShardWideUsersAndConfig BeforeCatalog { get; }

    /// <summary>The clients that are disconnected when the server stops being a master.</summary>
    internal DemotedMasterClients DemotedMasterClients { get; }

    /// <summary>Forwards requests to the new master after this node has handed over the master role.</summary>
    internal NewMasterForwarder SuccessorForwarder { get; }

    /// <inheritdoc cref="CommandRunner.EndedAtNanoseconds"/>
    public long CommandEndedAtNanoseconds => _runner.EndedAtNanoseconds;

    internal CommandRow ExecRow { get; }

    internal CommandRow PingRow { get; }

    /// <summary>Closes the Lua states and disposes of the modules. Does not dispose of the key store, which the engine's creator owns.</summary>
    public void Dispose()
    {
        Scripts.Dispose();
        Array.ForEach(Modules, module => module.Dispose());
    }

    /// <summary>Adds a module, before the first request.</summary>
    internal void Register(EngineModule module)
    {
        Modules = [.. Modules, module];
        BackgroundWork.AddJobs(module.BackgroundJobs);
    }

    /// <summary>The registered module of a type.</summary>
    internal T Module<T>()
        where T : EngineModule => (T)Array.Find(Modules, static module => module is T)!;

    /// <summary>Registers a connection. The host sends <see cref="ClientSession.Output"/> and calls <see cref="Disconnect"/> at its end.</summary>
    public ClientSession Connect(ISessionHost host, string address, string localAddress, long nowMs)
    {
        Statistics.ConnectionsReceived++;
        ClientSession session = Sessions.Add(host, address, localAddress, nowMs);
        session.Commands = Settings.Commands;
        session.Reply.ShortestDoubles = Settings.RepliesAsRedis8;
        Logins.LogOut(session);
        return session;
    }

    /// <summary>Removes the session of a closed connection and releases everything it held.</summary>
    public void Disconnect(ClientSession session)
    {
        session.IsClosing = true;
        session.Transaction = null;
        Waiting.Remove(session);
        WatchedKeys.Unwatch(session);
        PubSub.RemoveSession(session);
        Tracking.Disable(session);
        Slots.Notices.Set(session, wants: false);
        if (session.IsMonitor)
        {
            Monitors.Remove(session);
        }

        if (session.Kind == SessionKind.Replica)
        {
            Replication.EndSync(session);
        }

        if (session.Import is { } import)
        {
            Slots.Imports.SourceDisconnected(import);
        }

        if (session.Link is { } link)
        {
            Results.Disconnected(link);
        }

        MoveMarks.Disconnected(session);
        CrossShard.Fence.Lift(session);
        Server.Checkpoints?.Forget(session);
        Admission.Release(session);
        Sessions.Remove(session);
        session.Output.Clear();
    }

    /// <summary>Whether <paramref name="session"/> still has to authenticate, so that the parser applies stricter size limits.</summary>
    public bool MustAuthenticate(ClientSession session) => !session.IsAuthenticated && !Access.Default.IsOpen;

    /// <summary>
    /// Prefetches into the CPU cache the memory that the next requests of <paramref name="session"/> will access. It helps only when at least two requests are
    /// pending, and changes no state.
    /// </summary>
    /// <param name="session">The session that sent the requests.</param>
    /// <param name="batch">The connection's pending requests.</param>
    /// <param name="first">The index in the batch of the next request to be executed.</param>
    /// <returns>The index of the request at which the caller should prefetch again, before executing it.</returns>
    public int LookAhead(ClientSession session, RequestBatch batch, int first) => _lookAhead.At(Store[session.DatabaseIndex], session.Commands, batch, first);

    /// <summary>
    /// Prefetches the keys of requests from several connections, which all use the database of <paramref name="session"/>. Takes at most as many requests as
    /// <see cref="RequestPrefetchBuffer"/> holds.
    /// </summary>
    public void LookAhead(ClientSession session, ReadOnlySpan<RequestArguments> requests) =>
        _lookAhead.At(Store[session.DatabaseIndex], session.Commands, requests);

    /// <inheritdoc cref="Execution.RequestPrefetcher.AtKeys"/>
    internal int LookAhead(Database database, in RequestArguments request, int first, int step) => _lookAhead.AtKeys(database, request, first, step);

    /// <summary>Executes one request of <paramref name="session"/>; the reply goes to its output.</summary>
    /// <param name="session">The session that sent the request.</param>
    /// <param name="request">The request; it is not kept, so its buffer may be reused afterwards.</param>
    /// <param name="nowMs">The current time in Unix milliseconds.</param>
    /// <param name="follows">
    /// Whether this request directly follows another executed request. Its timing then starts where the previous request ended, which saves one of two clock
    /// reads.
    /// </param>
    public ExecutionResult Execute(ClientSession session, in RequestArguments request, long nowMs, bool follows = false)
    {
        if (session.IsClosing)
        {
            return ExecutionResult.Close;
        }

        if (session.Place == ConnectionPlace.Candidate && Admission.Screen(session, request) is { } refused)
        {
            return refused;
        }

        if (_executing)
        {
            throw new InvalidOperationException("The engine was entered while it executes a command.");
        }

        _executing = true;
        try
        {
            session.LastInteractionMs = nowMs;
            BackgroundWork.NoteRequest();
            SetEntryClock(nowMs);
            session.BeginReply();
            _runner.Begin(follows);
            long replied = session.Output.Length;
            ExecutionResult result = _dispatcher.Dispatch(session, request, nowMs);
            if (session.Link is { RegistrationId: not 0 })
            {
                Recorder.EndRequest(session, replied, isAnswered: result != ExecutionResult.Blocked);
            }

            SessionTraffic traffic = session.Traffic;
            traffic.Requests++;
            traffic.Pipelines += follows ? 0 : 1;
            traffic.RequestBytes += CommandCallCost.SizeOf(request);
            traffic.ReplyBytes += Math.Max(0, session.Output.Length - replied);
            result = DiskReplies.Begun is null ? result : DiskReplies.Block(result, replied);
            if (AwaitedKeys.HasReady)
            {
                // Serve blocked clients at the command's start time plus its run time, because the clock is frozen during a transaction or script. Otherwise a
                // key that expired in the meantime could be served.
                ServeAwaitedKeys(nowMs + _runner.ElapsedMs);
            }

            Expiry.WritableReplicaExpiry.EndCommand();
            return session.Kind == SessionKind.Replica && !session.Output.IsEmpty ? EndReplica(session) : result;
        }
        finally
        {
            _executing = false;
            DiskReplies.Begun = null;
            Sessions.Recount(session);
            Waiting.EndOverdue(nowMs);
            Tracking.EndCommand();
            Waiting.ResumeReady(nowMs);
        }
    }

    /// <summary>
    /// The link and the number of the router's request that is running, if any. Another thread may ask, and can trust an answer that stays the same.
    /// </summary>
    public (long Link, long Number)? FindRunningRequest() =>
        (_executing || CrossShard.Runner.IsRunning) && _runner.RunningSession is { Link: { } link } ? (link.Id, link.RequestsSinceProof) : null;

    /// <summary>
    /// Executes a request while a long-running script makes the server answer BUSY. Call it only from <see cref="IServerControl.ServeWhileBusy"/>. Few commands
    /// are allowed: killing the script, transaction control and logging in.
    /// </summary>
    public ExecutionResult ExecuteWhileBusy(ClientSession session, in RequestArguments request, long nowMs)
    {
        if (session.IsClosing)
        {
            return ExecutionResult.Close;
        }

        if (session.Place == ConnectionPlace.Candidate && Admission.Screen(session, request) is { } refused)
        {
            return refused;
        }

        if (!Scripts.Running.IsBusy)
        {
            throw new InvalidOperationException("No script has run for long.");
        }

        session.LastInteractionMs = nowMs;
        session.BeginReply();
        ExecutionResult result = _dispatcher.DispatchWhileBusy(session, request, Scripts.Running.IsEval);
        return session.Kind == SessionKind.Replica && !session.Output.IsEmpty ? EndReplica(session) : result;
    }

    /// <summary>
    /// Disconnects a replica whose command produced a reply, as Redis does. The reply would corrupt the replication stream on that connection.
    /// </summary>
    private ExecutionResult EndReplica(ClientSession session)
    {
        Server.Log(3, $"Replica generated a reply to command '{session.LastCommand?.FullName ?? "<unknown>"}', disconnecting it: {session.Address}");
        Closing.Abort(session, "a replica asked for a reply");
        return ExecutionResult.Close;
    }

    /// <summary>Records the duration of an event if it reaches latency-monitor-threshold.</summary>
    public void ObserveLatency(string name, long nanoseconds, long nowMs)
    {
        if (Settings.LatencyMonitorThresholdMs > 0 && nanoseconds / 1_000_000 >= Settings.LatencyMonitorThresholdMs)
        {
            LatencyMonitor.Add(name, nanoseconds / 1_000_000, nowMs);
        }
    }

    /// <summary>
    /// Blocks the session until the wait described by <paramref name="state"/> ends; the command's handler writes no reply. Not allowed inside a transaction.
    /// </summary>
    internal void Block(ClientSession session, BlockedState state)
    {
        session.Blocked = state;
        Waiting.Add(session);
        _runner.HasBlocked = true;
    }

    /// <summary>
    /// Whether commands that change no data may be sent to replicas. False on a replica, which only relays; during a planned failover, when the replication
    /// offset must not advance; and without a lease, when another node may be the master.
    /// </summary>
    internal bool MaySendToReplicas => !Replication.IsReplica && !Replication.IsFailingOver && !Replication.IsFenced && !Pause.IsForFailover
        && !Pause.IsForShutdown;

    /// <summary>
    /// Whether this server removes expired keys itself. Masters do, unless they are fenced, paused or loading. A node counts as loading until it knows its
    /// role, because an earlier removal would be written into another node's replication history.
    /// </summary>
    internal bool ExpiresKeys(long nowMs) =>
        !Replication.IsReplica && !Replication.IsFenced && (!Pause.IsActive(nowMs) || CrossShard.Runner.IsCommitting) && Server.Loading is null;

    /// <summary>
    /// Whether a key belongs to this node's shard. This node expires and evicts only its shard's keys; while a slot is being imported, the source shard does so
    /// for that slot.
    /// </summary>
    internal bool Owns(ReadOnlySpan<byte> key) => Cluster is not { } cluster || cluster.Owns(cluster.SlotOf(key));

    internal bool MayEvict(ReadOnlySpan<byte> key) => Owns(key) && !CrossShard.Locks.Keeps(key);

    /// <summary>Runs the queued commands and propagates them as one transaction.</summary>
    internal void RunTransaction(Transaction transaction) => _runner.RunTransaction(transaction);

    /// <summary>Serves the sessions blocked on ready keys: keys in the order they became ready, sessions in the order they blocked.</summary>
    internal void ServeAwaitedKeys(long nowMs)
    {
        while (AwaitedKeys.TryTakeReady(out AwaitedKey awaited))
        {
            _runner.Serve(awaited, nowMs);
        }
    }

    internal bool IsForeign(ReadOnlySpan<byte> key) => MoveMarks.IsMarked || ForeignKeys.Hides(key) || (Cluster is not null && KeyCopies.IsCopy(key));

    /// <summary>The access clock (the LRU time or LFU counter used for eviction) that a new key gets under the current maxmemory-policy.</summary>
    private uint EntryClockAt(long nowMs) => Settings.MaxMemoryPolicy.IsLfu ? LfuCounter.New(nowMs) : KeyLastAccessClock.At(nowMs);

    /// <summary>Converts access clocks to and from the idle times and frequencies in an RDB file.</summary>
    public AccessClockConverter KeyUseAt(long nowMs) => new(Settings.MaxMemoryPolicy, Settings.LfuDecayMinutes, nowMs);

    /// <summary>Sets the initial access clock (the LRU time or LFU counter used for eviction) for keys created from now on.</summary>
    internal void SetEntryClock(long nowMs) => Store.NewEntryClock = EntryClockAt(nowMs);
}
