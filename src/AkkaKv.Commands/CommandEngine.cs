using AkkaKv.Commands.Access;
using AkkaKv.Commands.Channels;
using AkkaKv.Commands.Cluster;
using AkkaKv.Commands.Execution;
using AkkaKv.Commands.Execution.Eviction;
using AkkaKv.Commands.Handlers.Information;
using AkkaKv.Commands.Host;
using AkkaKv.Commands.Migrations;
using AkkaKv.Commands.Parameters;
using AkkaKv.Commands.Scripts;
using AkkaKv.Commands.Sessions;
using AkkaKv.Commands.Statistics;
using AkkaKv.Commands.Table;
using AkkaKv.Commands.Tracking;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Commands;

/// <summary>
/// Executes requests against a store, and holds what that needs: the data, the settings, the connections, the statistics. The way of one request is
/// <see cref="Dispatcher"/>'s. An engine belongs to one thread at a time, knows no socket and no clock, and takes no memory for a plain GET or SET.
/// </summary>
public sealed class CommandEngine : IDisposable
{
    private static readonly KeyGrouping SlotGrouping = new(KeySlot.Count, KeySlot.Of);

    private const ulong RandomStep = 0x9E3779B97F4A7C15;

    private readonly Dispatcher _dispatcher;
    private readonly WaitingSessions _waiting;
    private readonly LookAhead _lookAhead;
    private ulong _random;
    private bool _executing;
    private bool _turnRequested;

    /// <summary>An engine over <paramref name="store"/>.</summary>
    public CommandEngine(
        Store store, ServerSettings settings, IServerControl server, IReplicationControl replication, IReplicationStream stream, ulong randomSeed)
    {
        Store = store;
        Settings = settings;
        store.Limits.CopyFrom(settings.Encodings);
        settings.Encodings = store.Limits;
        Access = AccessControl.Of(settings, Table);
        settings.IsOpenToAnybody = () => Access.Default.NeedsNoPassword;
        settings.NotifyKeyspaceEventsChanged = WatchNewKeys;
        WatchNewKeys();
        Server = server;
        Replication = replication;
        Statistics = new ServerStatistics(Table.IdCount);
        Propagation = new Propagation(stream, replication, areRenamed: settings.Commands != Table);
        StartupMemory = store.UsedMemory;
        WatchedKeys = new WatchedKeys(store.DatabaseCount);
        AwaitedKeys = new AwaitedKeys(store.DatabaseCount);
        MigratingKeys = new MigratingKeys(this);
        Tracking = new TrackingTable(Sessions);
        LazyFree = new LazyFree(server, store);
        Expiry = new ExpiryPolicy(this);
        Upkeep = new Upkeep(this);
        MemoryLimit = new MemoryLimit(this);
        ClientEviction = new ClientEviction(this);
        Defragmentation = new Defragmentation(this);
        ExecRow = Table.Find("exec"u8)!;
        PingRow = Table.Find("ping"u8)!;
        _dispatcher = new Dispatcher(this);
        Scripts = new ScriptEngine(this, _dispatcher);
        _waiting = new WaitingSessions(this);
        FormerClients = new FormerClients(this);
        LateRequests = new LateRequests(this);
        ShardSettings = new ShardSettings(this);
        ForeignKeys = new ForeignKeys(this);
        Slots = new SlotOwnership(this);
        PubSub.IsSilent = ForeignKeys.Hides;
        _lookAhead = new LookAhead(this);
        _random = randomSeed;
    }

    /// <summary>The commands by Redis's names; what clients call them is <see cref="ServerSettings.Commands"/>.</summary>
    public CommandTable Table { get; } = CommandTable.Default;

    /// <summary>The data.</summary>
    public Store Store { get; }

    /// <summary>What the store took when the engine was made, in bytes.</summary>
    internal long StartupMemory { get; }

    /// <summary>The settings in force.</summary>
    public ServerSettings Settings { get; }

    /// <summary>The users and what they may do.</summary>
    internal AccessControl Access { get; }

    /// <summary>The process around the engine.</summary>
    public IServerControl Server { get; }

    /// <summary>The replication side.</summary>
    public IReplicationControl Replication { get; }

    /// <summary>The open connections.</summary>
    public SessionRegistry Sessions { get; } = new();

    /// <summary>What INFO counts.</summary>
    public ServerStatistics Statistics { get; }

    /// <summary>What was slow, by kind.</summary>
    public LatencyMonitor LatencyMonitor { get; } = new();

    /// <summary>Slow commands.</summary>
    public SlowLog SlowLog { get; } = new();

    /// <summary>Channels and their listeners.</summary>
    public PubSubHub PubSub { get; } = new();

    /// <summary>Client-side caching.</summary>
    public TrackingTable Tracking { get; }

    /// <summary>Watched keys.</summary>
    public WatchedKeys WatchedKeys { get; }

    /// <summary>Keys that sessions wait for.</summary>
    internal AwaitedKeys AwaitedKeys { get; }

    /// <summary>Keys on their way to other servers.</summary>
    internal MigratingKeys MigratingKeys { get; }

    /// <summary>MONITOR's audience.</summary>
    public Monitors Monitors { get; } = new();

    /// <summary>CLIENT PAUSE.</summary>
    public PauseState Pause { get; } = new();

    /// <summary>What clients may do on the master of a shard with a quorum.</summary>
    public ShardAccess Shard { get; } = new();

    /// <summary>The cluster that this node is a part of, with its slots; null: there are no shards, and every key belongs here.</summary>
    public ClusterState? Cluster
    {
        get;
        set
        {
            field = value;
            Store.Grouping = value is null ? null : SlotGrouping;
        }
    }

    /// <summary>Tells sessions and keys of slots that come and go.</summary>
    public SlotOwnership Slots { get; }

    /// <summary>Keys of slots that this shard does not have.</summary>
    internal ForeignKeys ForeignKeys { get; }

    /// <summary>The cluster as a client sees it: whoever comes by a router takes what he talks to for a single server. Null: the node itself looks.</summary>
    internal ClusterState? VisibleCluster(ClientSession? session) => session is { IsRouted: true } ? null : Cluster;

    /// <summary>What goes to replicas.</summary>
    public Propagation Propagation { get; }

    /// <summary>Freeing of large values and of whole databases.</summary>
    internal LazyFree LazyFree { get; }

    /// <summary>Eviction: keeps maxmemory.</summary>
    internal MemoryLimit MemoryLimit { get; }

    /// <summary>Client eviction: keeps maxmemory-clients.</summary>
    internal ClientEviction ClientEviction { get; }

    /// <summary>Moves keys together.</summary>
    internal Defragmentation Defragmentation { get; }

    /// <summary>Removal of expired keys.</summary>
    public ExpiryPolicy Expiry { get; }

    /// <summary>What has to keep pace with the requests.</summary>
    internal Upkeep Upkeep { get; }

    /// <summary>Scripts and functions.</summary>
    internal ScriptEngine Scripts { get; }

    internal CommandRow ExecRow { get; }

    internal CommandRow PingRow { get; }

    /// <summary>Closes the states of Lua. The store belongs to the host.</summary>
    public void Dispose() => Scripts.Dispose();

    /// <summary>The users as they are now, in lines of "user NAME rules", as a file of users has them; each character is one byte.</summary>
    public string GetUserLines() => AclFile.Format(Access);

    /// <summary>Registers a connection. The host sends <see cref="ClientSession.Output"/> and calls <see cref="Disconnect"/> at its end.</summary>
    public ClientSession Connect(ISessionHost host, string address, string localAddress, long nowMs)
    {
        Statistics.ConnectionsReceived++;
        ClientSession session = Sessions.Add(host, address, localAddress, nowMs);
        session.Commands = Settings.Commands;
        this.LogOut(session);
        return session;
    }

    /// <summary>The connection is gone: forgets the session and everything it held.</summary>
    public void Disconnect(ClientSession session)
    {
        session.IsClosing = true;
        session.Transaction = null;
        _waiting.Remove(session);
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

        Sessions.Remove(session);
        session.Output.Clear();
    }

    /// <summary>The client of <paramref name="session"/> sends no more. If its command waits, that ends with the connection, as in Redis; else it may still read its replies.</summary>
    public void HangUp(ClientSession session)
    {
        if (session.Blocked is not null)
        {
            Abort(session, "its client has hung up");
        }
    }

    /// <summary>Whether <paramref name="session"/> must authenticate first, so that the parser allows it little.</summary>
    public bool MustAuthenticate(ClientSession session) => !session.IsAuthenticated && !Access.Default.IsOpen;

    /// <summary>
    /// Looks ahead at the requests of <paramref name="session"/> that are executed next, one after the other: what their keys will touch is loaded at the same time.
    /// Worth it from two requests on; changes nothing.
    /// </summary>
    /// <param name="session">The connection.</param>
    /// <param name="batch">What it has sent.</param>
    /// <param name="first">The number of the next request.</param>
    /// <returns>The number of the request before which to look ahead again.</returns>
    public int LookAhead(ClientSession session, RequestBatch batch, int first) => _lookAhead.At(Store[session.DatabaseIndex], session.Commands, batch, first);

    /// <inheritdoc cref="Execution.LookAhead.AtKeys"/>
    internal int LookAhead(Database database, in Arguments request, int first, int step) => _lookAhead.AtKeys(database, request, first, step);

    /// <summary>Executes one request of <paramref name="session"/>; the reply goes to its output.</summary>
    /// <param name="session">The connection.</param>
    /// <param name="request">The request; it is not kept, so its buffer may be reused afterwards.</param>
    /// <param name="nowMs">The time, Unix milliseconds.</param>
    /// <param name="follows">
    /// Whether this is directly behind another request that was executed: its time then begins where that one's ended, which spares one of two looks at the clock.
    /// </param>
    public ExecutionResult Execute(ClientSession session, in Arguments request, long nowMs, bool follows = false)
    {
        if (session.IsClosing)
        {
            return ExecutionResult.Close;
        }

        if (_executing)
        {
            throw new InvalidOperationException("The engine was entered while it executes a command.");
        }

        _executing = true;
        try
        {
            session.LastInteractionMs = nowMs;
            Upkeep.NoteRequest();
            SetEntryClock(nowMs);
            session.BeginReply();
            _dispatcher.Begin(follows);
            ExecutionResult result = _dispatcher.Dispatch(session, request, nowMs);
            ServeAwaitedKeys(nowMs);
            Expiry.OfReplica.EndCommand();
            return session.Kind == SessionKind.Replica && !session.Output.IsEmpty ? EndReplica(session) : result;
        }
        finally
        {
            _executing = false;
            Sessions.Recount(session);
            _waiting.EndOverdue(nowMs);
            Tracking.EndCommand();
            _waiting.ResumeReady(nowMs);
        }
    }

    /// <summary>
    /// Executes a request while a script runs that is answered BUSY to everybody else; only from inside <see cref="IServerControl.ServeWhileBusy"/>. Little is allowed
    /// then: ending the script, transactions' brackets, logging in.
    /// </summary>
    public ExecutionResult ExecuteWhileBusy(ClientSession session, in Arguments request, long nowMs)
    {
        if (session.IsClosing)
        {
            return ExecutionResult.Close;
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

    /// <summary>A connection that carries the stream to a replica has no room for replies: one inside of it would be taken for a part of it. Redis disconnects such a client, too.</summary>
    private ExecutionResult EndReplica(ClientSession session)
    {
        Server.Log(3, $"Replica generated a reply to command '{session.LastCommand?.FullName ?? "<unknown>"}', disconnecting it: {session.Address}");
        Abort(session, "a replica asked for a reply");
        return ExecutionResult.Close;
    }

    /// <summary>
    /// What has to be done regularly, about ten times a second: removes expired keys, ends pauses and waits whose time is over, closes idle clients, measures rates.
    /// </summary>
    public void Cron(long nowMs)
    {
        if (!Settings.PausesCron)
        {
            DoUpkeep(nowMs);
        }

        FormerClients.Cron(nowMs);
        Slots.Redirections.Look(nowMs);
        Slots.Notices.Cron(Cluster, nowMs);
        Tracking.EndCommand();
        _waiting.EndOverdue(nowMs);
        _waiting.ResumeReady(nowMs);
    }

    private void DoUpkeep(long nowMs)
    {
        Upkeep.Cron(nowMs);
        MemoryLimit.Continue(nowMs);
        ClientEviction.Cron();
        Defragmentation.Cron();
        ServeAwaitedKeys(nowMs);
        Statistics.RecordMemory(MemoryLimit.CountedBytes + Store.SnapshotMemory, nowMs / 1000);
        Store.ReleaseSomeIdleMemory();
        Statistics.Commands.Sample(Statistics.CommandsProcessed, nowMs);
        ProcessCounters counters = Server.GetCounters();
        Statistics.InputBytes.Sample(counters.InputBytes, nowMs);
        Statistics.ReplicationInputBytes.Sample(Replication.InputBytes, nowMs);
        Statistics.ReplicationOutputBytes.Sample(Replication.OutputBytes, nowMs);
        Statistics.OutputBytes.Sample(counters.OutputBytes, nowMs);
        Statistics.ObservePauses(counters.CollectionPauses);
        CloseIdleClients(nowMs);
    }

    /// <summary>
    /// The wall clock was set, forwards or backwards: what waits for a time to pass, and not for a date, goes on as if it had not been. Keys expire by the new time.
    /// </summary>
    public void ClockWasSet(long byMs)
    {
        _waiting.ClockWasSet(byMs);
        Pause.ClockWasSet(byMs);
        foreach (ClientSession session in Sessions.InAnyOrder)
        {
            session.LastInteractionMs += byMs;
            session.CreatedAtMs += byMs;
        }
    }

    /// <summary>Carries on with work that was left over so that nobody had to wait for it; the engine asks for it by <see cref="IServerControl.RequestTurn"/>.</summary>
    public void ContinueWork(long nowMs)
    {
        _turnRequested = false;
        Upkeep.Continue(nowMs);
        MemoryLimit.Continue(nowMs);
        Defragmentation.Continue();
    }

    /// <summary>
    /// To be called between requests, at the end of each turn of the host's: does a little of the work that must keep pace with the requests, if there is some and its share of the time allows.
    /// </summary>
    public void EndTurn(long nowMs)
    {
        ClientEviction.Keep();
        if (!Settings.PausesCron)
        {
            Upkeep.EndTurn(nowMs);
        }
    }

    /// <summary>Work is left over: the host shall call <see cref="ContinueWork"/>, once for all who ask.</summary>
    internal void RequestTurn()
    {
        if (!_turnRequested)
        {
            _turnRequested = true;
            Server.RequestTurn();
        }
    }

    /// <summary>Replicas have acknowledged something: ends the WAITs that this satisfies.</summary>
    public void AcknowledgementsChanged(long nowMs)
    {
        _waiting.CheckReplicas();
        _waiting.CheckFsyncs();
        _waiting.ResumeReady(nowMs);
    }

    /// <summary>The disk has taken more of the append-only file: ends the WAITAOFs that this satisfies.</summary>
    public void FsyncProgressed(long nowMs)
    {
        if (!_waiting.AwaitsFsync)
        {
            return;
        }

        _waiting.CheckFsyncs();
        _waiting.ResumeReady(nowMs);
    }

    /// <summary>Whether a client waits for the disk.</summary>
    public bool AwaitsFsync => _waiting.AwaitsFsync;

    /// <summary>The server became a master or a replica: clients that wait for what the new role cannot give are answered.</summary>
    public void RoleChanged(long nowMs)
    {
        Propagation.ForgetSelectedDatabase();
        if (Replication.IsReplica)
        {
            _waiting.DisconnectAll();
        }
        else
        {
            // A master removes whatever has expired.
            Expiry.OfReplica.Clear();
        }

        Slots.RoleChanged();
        FormerClients.Look(nowMs);
        Slots.Redirections.Look(nowMs);
        _waiting.ResumeReady(nowMs);
    }

    /// <summary>Writes that were held back may go on, or be refused.</summary>
    public void WriteRightChanged(long nowMs) => _waiting.ResumeReady(nowMs);

    /// <summary>Empties the data set, outside of any command: before a full copy from the master is loaded.</summary>
    public void DataReplaced(long nowMs)
    {
        for (int i = 0; i < Store.DatabaseCount; i++)
        {
            AllKeysChanged(Store[i], replacement: null, nowMs);
        }

        Expiry.OfReplica.Clear();
        ForeignKeys.Proofs.Forget();
        ForeignKeys.LookAgain();
        Tracking.InvalidateAll();
    }

    /// <summary>A key was changed or removed, by a connection's command or (null) by expiry or eviction: whoever watches, awaits or caches it must know.</summary>
    internal void KeyChanged(ClientSession? by, Database database, ReadOnlySpan<byte> key)
    {
        WatchedKeys.Touch(database, key);
        MigratingKeys.Touch(database, key);
        AwaitedKeys.Signal(database, key);
        if (by is not null && Replication.IsReplica)
        {
            Expiry.OfReplica.KeyChanged(by, database, key);
            if (Cluster is not null)
            {
                ForeignKeys.ChangedByMaster(database, key);
            }
        }

        // What a script changes, its caller has changed.
        Tracking.Invalidate(by is null ? null : Scripts.Running.Caller ?? by, key);
    }

    /// <summary>notify-keyspace-events may have changed: whether keys are announced that come into being.</summary>
    internal void WatchNewKeys()
    {
        KeyAddedHandler? handler = (Settings.NotifyKeyspaceEvents & KeyspaceEvents.NewKey) == 0
            ? null
            : (database, key) => PubSub.PublishKeyspaceEvent(Settings.NotifyKeyspaceEvents, "new"u8, key, database.Index);
        for (int i = 0; i < Store.DatabaseCount; i++)
        {
            Store[i].KeyAdded = handler;
        }
    }

    /// <summary>All keys of a database are about to vanish, or to be exchanged for those of <paramref name="replacement"/>.</summary>
    internal void AllKeysChanged(Database database, Database? replacement, long nowMs)
    {
        WatchedKeys.TouchAll(database, replacement, nowMs);
        MigratingKeys.TouchAll(database);
        Slots.Imports.KeysRemoved();
    }

    /// <summary>What the host tried to move to another server is there, or not: ends the command that waits for it.</summary>
    public void EndMigration(Migration migration, MigrationResult result, long nowMs)
    {
        MigratingKeys.End(migration, result);
        ServeAwaitedKeys(nowMs);
        Tracking.EndCommand();
        _waiting.ResumeReady(nowMs);
    }

    /// <summary>Whether clients wait for what the new master answers in this server's place.</summary>
    public bool AwaitsSuccessor => LateRequests.Waiting > 0;

    /// <summary>The new master has answered a request that came too late for this server (<paramref name="reply"/>), or none came: then it may have been executed if it <paramref name="wasSent"/>.</summary>
    public void EndLateRequest(LateRequest late, ReadOnlySpan<byte> reply, bool wasSent, long nowMs)
    {
        LateRequests.End(late, reply, wasSent);
        _waiting.ResumeReady(nowMs);
    }

    /// <summary>The full copy is there: sessions that wait for one of its keys get it.</summary>
    public void DataLoaded(long nowMs)
    {
        for (int i = 0; i < Store.DatabaseCount; i++)
        {
            AwaitedKeys.SignalAll(Store[i]);
        }

        ServeAwaitedKeys(nowMs);
        _waiting.ResumeReady(nowMs);
    }

    /// <summary>Something was done in so much time: remembered if it was long.</summary>
    public void ObserveLatency(string name, long nanoseconds, long nowMs)
    {
        long milliseconds = nanoseconds / 1_000_000;
        if (Settings.LatencyMonitorThresholdMs > 0 && milliseconds >= Settings.LatencyMonitorThresholdMs)
        {
            LatencyMonitor.Add(name, milliseconds, nowMs);
        }
    }

    /// <summary>The text of INFO EVERYTHING, outside of any command.</summary>
    public string Describe(long nowMs) => InfoCommand.Everything(new CommandContext(this) { NowMs = nowMs });

    /// <summary>The texts of all libraries of functions, for a file or a replica.</summary>
    public IReadOnlyList<byte[]> GetFunctionLibraries() => [.. Scripts.Functions.All.Select(library => library.Code)];

    /// <summary>The scripts that clients of routers call by their digests, for a shard that takes over slots.</summary>
    public IEnumerable<byte[]> GetSharedScripts() => Scripts.Shared.GetSources();

    /// <summary>Requests by which a new shard gets the users and settings that were set for all shards.</summary>
    public IEnumerable<byte[][]> GetShardSettings() => ShardSettings.GetRequests(forOtherShard: true);

    /// <summary>
    /// Loads libraries of functions in the place of those that there are, outside of any command. Returns what is wrong with one, in which case everything is as it was, or null.
    /// </summary>
    public string? ReplaceFunctionLibraries(IReadOnlyList<byte[]> libraries) => LoadFunctionLibraries(libraries, keepsOthers: false, replaces: false);

    /// <summary>The same, beside those that there are.</summary>
    /// <param name="libraries">Their texts.</param>
    /// <param name="keepsOthers">Whether those stay that there are.</param>
    /// <param name="replaces">Whether one takes the place of one of its name.</param>
    public string? LoadFunctionLibraries(IReadOnlyList<byte[]> libraries, bool keepsOthers, bool replaces) => Scripts.Functions.LoadAll(libraries, keepsOthers, replaces, out _);

    /// <summary>64 random bits, the same sequence for the same seed (splitmix64).</summary>
    public ulong NextRandom()
    {
        ulong random = PeekRandom(1);
        _random += RandomStep;
        return random;
    }

    /// <summary>What the call of <see cref="NextRandom"/> with this number will return, 1 for the next one.</summary>
    internal ulong PeekRandom(int number)
    {
        ulong mixed = _random + ((ulong)number * RandomStep);
        mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9;
        mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EB;
        return mixed ^ (mixed >> 31);
    }

    /// <summary>
    /// The running command leaves its session waiting for <paramref name="state"/>; the handler writes no reply. Inside a transaction nothing may wait.
    /// </summary>
    internal void Block(ClientSession session, BlockedState state)
    {
        session.Blocked = state;
        _waiting.Add(session);
        _dispatcher.HasBlocked = true;
    }

    /// <summary>Ends a wait: the reply has been written to the session's output. Its host hears of it when the running command is done.</summary>
    internal void Unblock(ClientSession session) => _waiting.Finish(session);

    internal WaitingSessions Waiting => _waiting;

    /// <summary>What operators have set for the whole shard.</summary>
    internal ShardSettings ShardSettings { get; }

    /// <summary>A replica follows from here on; it may have missed what is told outside of the data while it was away. All is said again, which changes nothing for the others.</summary>
    public void ReplicaAttached()
    {
        if (TellsReplicas)
        {
            ShardSettings.Repeat();
            Scripts.Shared.Repeat();
        }
    }

    /// <summary>
    /// Whether replicas are told what is outside of the data. A replica says nothing of its own; while the role is given away the stream must stand still, and without a lease somebody else may have it.
    /// </summary>
    internal bool TellsReplicas => !Replication.IsReplica && !Replication.IsFailingOver && !Replication.IsFenced && !Pause.IsForFailover;

    /// <summary>Who is disconnected when the server stops being a master.</summary>
    internal FormerClients FormerClients { get; }

    internal LateRequests LateRequests { get; }

    /// <summary>Closes a connection from inside: what it still sends is not executed.</summary>
    internal void Close(ClientSession session, string reason)
    {
        if (session.IsClosing)
        {
            return;
        }

        session.IsClosing = true;
        _waiting.Remove(session);
        session.Host.Close(reason);
    }

    /// <summary>Closes a connection from inside at once: what it has not been sent is lost.</summary>
    internal void Abort(ClientSession session, string reason)
    {
        if (session.IsClosing)
        {
            return;
        }

        session.IsClosing = true;
        _waiting.Remove(session);
        session.Output.Clear();
        session.Host.Abort(reason);
    }

    /// <summary>
    /// Whether this server removes expired keys by itself: masters do, unless a pause wants the data untouched, or they are being loaded. That includes the time in which it is not known
    /// yet whether the node is a master: what it removed then would stand in a history that is another node's.
    /// </summary>
    internal bool ExpiresKeys(long nowMs) => !Replication.IsReplica && !Replication.IsFenced && !Pause.IsActive(nowMs) && Server.Loading is null;

    /// <summary>Whether a key belongs to this node's shard. Only such keys expire or are evicted here; in a slot that is being imported, the source decides.</summary>
    internal bool Owns(ReadOnlySpan<byte> key) => Cluster is not { } cluster || cluster.Owns(KeySlot.Of(key));

    /// <summary>Runs the queued commands; what they propagate belongs together.</summary>
    internal void RunTransaction(Transaction transaction) => _dispatcher.RunTransaction(transaction);

    /// <summary>Serves the sessions that wait for keys which became ready, in the order of both.</summary>
    private void ServeAwaitedKeys(long nowMs)
    {
        while (AwaitedKeys.TryTakeReady(out AwaitedKey awaited))
        {
            _dispatcher.Serve(awaited, nowMs);
        }
    }

    /// <summary>What new keys remember of their use, as the policy of maxmemory wants to have it.</summary>
    private uint EntryClockAt(long nowMs) => Settings.MaxMemoryPolicy.CountsUses ? UseCounter.New(nowMs) : AccessClock.At(nowMs);

    /// <summary>What the access clocks of keys mean now, for RDBs.</summary>
    public KeyUse KeyUseAt(long nowMs) => new(Settings.MaxMemoryPolicy, Settings.LfuDecayMinutes, nowMs);

    /// <summary>Sees to it that keys which are created from now on begin with the right clock.</summary>
    internal void SetEntryClock(long nowMs) => Store.NewEntryClock = EntryClockAt(nowMs);

    private void CloseIdleClients(long nowMs)
    {
        if (Settings.IdleTimeoutSeconds == 0)
        {
            return;
        }

        List<ClientSession>? idle = null;
        foreach (ClientSession session in Sessions.InAnyOrder)
        {
            if (session.Kind == SessionKind.Normal && session.Blocked is null && !session.IsSubscribed
                && nowMs - session.LastInteractionMs > Settings.IdleTimeoutSeconds * 1000L)
            {
                (idle ??= []).Add(session);
            }
        }

        idle?.ForEach(session => Abort(session, "idle for longer than 'timeout'"));
    }
}
