using System.Runtime.CompilerServices;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Statistics;
using AkkaKv.Engine.Storage;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Protocol;

namespace AkkaKv.Engine;

/// <summary>
/// What any command may need: the request, the reply writer, the data, and key lookups that apply expiry and statistics. Each engine reuses one instance for
/// every command, so a handler must not keep any of it after returning.
/// </summary>
/// <remarks>It does not give access to the engine. A handler that needs another part of the server gets that part in its constructor.</remarks>
public sealed class CommandContext
{
    private readonly IReplicationControl _replication;
    private readonly AccessControl _access;
    private readonly EngineModules _modules;
    private readonly RandomSequence _random;
    private readonly RunningRequest _running;
    private readonly ShardScope _scope;
    private readonly OtherShards _otherShards;
    private readonly WriteAuthority _authority;
    private readonly BlockedSessions _waiting;
    private readonly AccessClocks _clocks;
    private readonly MaxMemoryAccounting _memory;
    private readonly ExpiredKeyRemover _expiry;
    private readonly RequestPrefetcher _prefetcher;
    private RequestArguments _args;

    internal CommandContext(
        KeyValueStore store, ServerSettings settings, IReplicationControl replication, AccessControl access, EngineModules modules, RandomSequence random,
        RunningRequest running, ShardScope scope, WriteAuthority authority, ServerStatistics statistics, LostWriteList lostWrites,
        BlockingKeyWaitQueues awaitedKeys, BlockedSessions waiting, CommandEffects effects, AccessClocks clocks, MaxMemoryAccounting memory, LazyFree lazyFree,
        ExpiredKeyRemover expiry, RequestPrefetcher prefetcher, OtherShards otherShards)
    {
        _replication = replication;
        _access = access;
        _modules = modules;
        _random = random;
        _running = running;
        _scope = scope;
        _otherShards = otherShards;
        _authority = authority;
        _waiting = waiting;
        _clocks = clocks;
        _memory = memory;
        _expiry = expiry;
        _prefetcher = prefetcher;
        LazyFree = lazyFree;
        Effects = effects;
        AwaitedKeys = awaitedKeys;
        LostWrites = lostWrites;
        Statistics = statistics;
        Settings = settings;
        Store = store;
        Database = store[0];
        ChangedFields = new ChangedHashFieldTracker(this);
    }

    /// <summary>The store that holds all databases.</summary>
    public KeyValueStore Store { get; }

    /// <summary>The server's current settings.</summary>
    public ServerSettings Settings { get; }

    /// <summary>The connection that the command came from. It is a placeholder until the first command, so that handlers need not check for null.</summary>
    public ClientSession Session { get; internal set; } = new(0, new NullSessionHost(), "", "", 0);

    /// <summary>The running command's entry in the command table.</summary>
    public CommandRow Row { get; internal set; } = KnownCommands.Ping;

    /// <summary>The request. <c>Args[0]</c> is the command name; for a subcommand, <c>Args[1]</c> is the subcommand name.</summary>
    public RequestArguments Args { get => _args; internal set => _args = value; }

    /// <summary>The writer for the command's reply.</summary>
    public ReplyWriter Reply => Session.Reply;

    /// <summary>The database that the session has selected.</summary>
    public Database Database { get; internal set; }

    /// <summary>The current time in Unix milliseconds, constant for a whole transaction.</summary>
    public long NowMs { get; internal set; }

    /// <summary>How many changes the running command has made. A command without changes is not propagated.</summary>
    public long Changes { get; internal set; }

    /// <summary>The hash fields that the running command changes, if it operates on a hash.</summary>
    internal ChangedHashFieldTracker ChangedFields { get; }

    /// <summary>
    /// Whether a hash lookup may still remove expired fields. Allowed once per command, because the command may hold spans into the hash afterwards.
    /// </summary>
    internal bool MayDropFields { get; set; }

    /// <summary>Whether the command comes from this server's master. Such commands ignore local expiry and read-only mode.</summary>
    public bool IsFromMaster => Session.Kind == SessionKind.Master;

    /// <summary>
    /// Whether the command replays a write from another server: this server's master, the source of a slot move, or a server whose data is being imported. Only
    /// that other server decides which keys have expired.
    /// </summary>
    internal bool IsReplicated => IsFromMaster || Session.Import is not null || (Session.ReplaysStream && (Session.IsBackupTool || IsFromImportTool));

    /// <summary>
    /// Whether this command ignores key expiry because another server decides it. This holds for replicated writes, and for commands of a data import tool in
    /// <c>import-mode</c>, which is otherwise treated as an ordinary client.
    /// </summary>
    internal bool IgnoresExpiry => IsReplicated || IsFromImportTool;

    private bool IsFromImportTool => Session.IsImportSource && Settings.FollowsSource;

    /// <summary>Whether the command runs inside EXEC.</summary>
    public bool IsInTransaction { get; internal set; }

    /// <summary>Whether the command is called by a script.</summary>
    public bool IsInScript { get; internal set; }

    /// <summary>Whether the command may block: not in a transaction or script, and never on the link from a master.</summary>
    public bool MayWait => !IsInTransaction && !IsInScript && !IsFromMaster;

    /// <summary>The cluster that this node is a part of; null if there are no shards.</summary>
    internal ClusterState? Cluster => _scope.Cluster;

    /// <summary>The cluster as the session sees it: null for a router's client, which expects a single server.</summary>
    internal ClusterState? VisibleCluster => Session.IsRouted ? null : Cluster;

    /// <summary>The copies on which a request across shards is working; null for other commands.</summary>
    internal KeyCopies? Copies => _running.Copies;

    /// <inheritdoc cref="RunningRequest.Series"/>
    internal SeriesExchange? Series => _running.Series;

    /// <inheritdoc cref="OtherShards.FollowRules"/>
    internal bool HasRulesAcrossShards => _otherShards.FollowRules;

    /// <inheritdoc cref="RunningRequest.IsPop"/>
    internal bool IsPop => _running.IsPop;

    /// <inheritdoc cref="RunningRequest.IsInRound"/>
    internal bool IsInRound => _running.IsInRound;

    internal bool IsOnReplica => _replication.IsReplica;

    internal bool MustAuthenticate => Session.MustAuthenticate(_access);

    /// <summary>Whether the user may read every key. SORT's BY and GET need this, because the ACL check cannot know which keys their patterns name.</summary>
    internal bool MayReadAllKeys =>
        Session.Account is null or { HasAllPermissions: true } || IsFromMaster || _access.MayReadAllKeys(Session.Account, Row, Args, Database.Index);

    /// <summary>The bytes that count towards maxmemory now.</summary>
    internal long CountedBytes => _memory.CountedBytes;

    internal AddedReplies AddedReplies => _memory.AddedReplies;

    internal AccessClockConverter KeyUse => _clocks.KeyUseAt(NowMs);

    internal ServerStatistics Statistics { get; }

    /// <summary>The door for all effects of the command. The methods of this class that signal, notify or propagate are shorthands for it.</summary>
    internal CommandEffects Effects { get; }

    internal BlockingKeyWaitQueues AwaitedKeys { get; }

    internal LazyFree LazyFree { get; }

    /// <summary>What this server lacks of its master's data.</summary>
    internal LostWriteList LostWrites { get; }

    /// <summary>The state of the handler's own family of commands.</summary>
    internal T Module<T>()
        where T : EngineModule => _modules.Get<T>();

    /// <summary>Whether a command may use keys that it does not name, because no other shard can have them.</summary>
    internal bool HasAllKeys => Cluster is null or { OwnsAll: true, HoldsAny: false };

    /// <summary>Replies with an error that one server would not give, and returns false. A script that has called the command is undone.</summary>
    internal bool RefuseAcrossShards(string error)
    {
        _running.NeedsOneShard = true;
        Reply.Error(error);
        return false;
    }

    /// <inheritdoc cref="IReplicationControl.IsBelowFeatureLevel"/>
    internal bool IsBelowFeatureLevel(int level) => _replication.IsBelowFeatureLevel(level);

    internal ulong NextRandom() => _random.Next();

    /// <inheritdoc cref="ShardScope.Owns"/>
    internal bool Owns(ReadOnlySpan<byte> key) => _scope.Owns(key);

    /// <inheritdoc cref="BlockedSessions.Block"/>
    internal void Block(BlockedState state) => _waiting.Block(Session, state);

    internal void RemoveExpiredField(ReadOnlySpan<byte> key, ReadOnlySpan<byte> field) => _expiry.Fields.Remove(Database, key, field, NowMs);

    /// <summary>
    /// Sets the connection, the request and the database for the next command. Unchanged references are not reassigned, because a comparison is cheaper than
    /// the garbage collector's write barrier.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal void Begin(ClientSession session, in RequestArguments request, Database database)
    {
        if (Session != session)
        {
            Session = session;
        }

        if (Database != database)
        {
            Database = database;
        }

        _args.Assign(request);
    }

    /// <summary>
    /// The entry at <paramref name="key"/> for a command that only reads: counts a keyspace hit or miss and updates the access clock. An expired key counts as
    /// missing; a master also removes it and propagates that.
    /// </summary>
    public KeyValueEntry LookupRead(ReadOnlySpan<byte> key)
    {
        KeyValueEntry entry = LookupCounted(key);
        if (entry.Exists)
        {
            CountUse(entry);
        }

        return entry;
    }

    /// <summary>Looks up a key for EXISTS, TYPE and TTL, without touching the access clock. At redis-version 8.8 the lookup counts a hit or a miss.</summary>
    public KeyValueEntry LookupMetadata(ReadOnlySpan<byte> key) => Settings.RepliesAsRedis8 ? LookupCounted(key) : Lookup(key);

    /// <summary>Looks up <paramref name="key"/> for a write: as <see cref="LookupRead"/>, but counts no hit or miss.</summary>
    public KeyValueEntry LookupWrite(ReadOnlySpan<byte> key)
    {
        KeyValueEntry entry = Lookup(key);
        if (entry.Exists)
        {
            CountUse(entry);
        }

        return entry;
    }

    /// <summary>Looks up a key like <see cref="LookupRead"/>, but counts no hit or miss and does not touch the access clock.</summary>
    public KeyValueEntry LookupQuiet(ReadOnlySpan<byte> key) => Lookup(key);

    /// <summary>Looks up a key in a database other than the selected one (COPY, MOVE).</summary>
    public KeyValueEntry LookupIn(Database database, ReadOnlySpan<byte> key) => Lookup(database, key);

    /// <summary>
    /// Looks up a key of the given type for a read; the key may be missing. If the key holds another type, writes the error and returns false.
    /// </summary>
    public bool TryRead(ReadOnlySpan<byte> key, DataType type, out KeyValueEntry entry)
    {
        entry = LookupRead(key);
        return CheckTypeIfExists(entry, type);
    }

    /// <summary>
    /// Looks up a key of the given type for a write; the key may be missing. If the key holds another type, writes the error and returns false.
    /// </summary>
    public bool TryWrite(ReadOnlySpan<byte> key, DataType type, out KeyValueEntry entry)
    {
        entry = LookupWrite(key);
        return CheckTypeIfExists(entry, type);
    }

    /// <summary>
    /// Removes a key whose collection has become empty and publishes its event; Redis has no empty collections. The handler has already signalled the change.
    /// </summary>
    public void RemoveEmptied(ReadOnlySpan<byte> key)
    {
        Database.Remove(key);
        NotifyKeyspaceEvent(KeyspaceEvents.Generic, "del"u8, key);
    }

    /// <summary>
    /// For multi-key commands: prefetches the key at argument <paramref name="first"/> and the following ones, which are <paramref name="step"/> arguments
    /// apart. Returns the argument index at which to prefetch again.
    /// </summary>
    internal int LookAhead(int first, int step) => _prefetcher.AtKeys(Database, Args, first, step);

    /// <summary>
    /// Reports that <paramref name="key"/> was created, changed or removed in the selected database. Notifies watching and blocked clients, and makes the
    /// command propagate.
    /// </summary>
    public void SignalModified(ReadOnlySpan<byte> key) => SignalModified(Database, key);

    /// <summary>Reports that a key was created, changed or removed in the given database; see <see cref="SignalModified(ReadOnlySpan{byte})"/>.</summary>
    public void SignalModified(Database database, ReadOnlySpan<byte> key)
    {
        Changes++;
        if (Settings.MaxMemoryPolicy.IsLrm)
        {
            LeastRecentlyModifiedClock.Set(this, database, key);
        }

        Effects.KeyChanged(Session, database, key);
    }

    /// <summary>Reports a change that is not tied to one key (FLUSHALL, SWAPDB), so that the command is propagated.</summary>
    public void SignalChanged(long count = 1) => Changes += count;

    /// <summary>Publishes a keyspace event if that class of events is enabled; otherwise costs one comparison.</summary>
    public void NotifyKeyspaceEvent(KeyspaceEvents kind, ReadOnlySpan<byte> name, ReadOnlySpan<byte> key) =>
        NotifyKeyspaceEvent(kind, name, key, Database);

    /// <summary>Publishes a keyspace event for a key in the given database, if that class of events is enabled.</summary>
    public void NotifyKeyspaceEvent(KeyspaceEvents kind, ReadOnlySpan<byte> name, ReadOnlySpan<byte> key, Database database) =>
        Effects.Notify(kind, name, key, database);

    /// <summary>
    /// Publishes the keyspace events for a key whose whole value was overwritten. <paramref name="before"/> is the key's earlier type from
    /// <see cref="TypeAt"/>; if it is null, nothing is published.
    /// </summary>
    internal void NotifyOverwrite(Database database, ReadOnlySpan<byte> key, DataType? before)
    {
        if (before is { } type)
        {
            Effects.AnnounceOverwrite(database, key, type);
        }
    }

    /// <summary>
    /// Returns the type of a key that was looked up, to be passed to <see cref="NotifyOverwrite"/>. Returns null if the key is missing, or if keyspace events
    /// for overwritten keys are off.
    /// </summary>
    internal DataType? TypeAt(Database database, ReadOnlySpan<byte> key) =>
        Effects.AnnouncesOverwrites && database.Find(key) is { Exists: true } entry ? entry.Type : null;

    /// <summary>Keeps the running command from being propagated, whatever it changed.</summary>
    public void PropagateNothing() => Effects.PropagateNothing();

    /// <summary>Propagates the running command unchanged even though it changed no key (FLUSHALL on an empty store).</summary>
    public void PropagateVerbatim() => Effects.PropagateVerbatim();

    /// <summary>Sends the running command unchanged to replicas but not to the AOF, because it changes no data (PUBLISH).</summary>
    public void PropagateToReplicas() => Effects.PropagateToReplicas();

    /// <summary>
    /// Propagates another command instead of the running one. Add its <paramref name="argumentCount"/> arguments, including the name, with
    /// <see cref="PropagateArgument(ReadOnlySpan{byte})"/>. Several calls form one transaction. Call it only if something changed.
    /// </summary>
    public void PropagateInstead(int argumentCount) => PropagateInstead(Database, argumentCount);

    /// <summary>Propagates another command in the given database instead of the running command; see <see cref="PropagateInstead(int)"/>.</summary>
    public void PropagateInstead(Database database, int argumentCount)
    {
        Effects.PropagateNothing();
        Effects.Propagate(database.Index, argumentCount);
    }

    /// <summary>Adds an argument to the command started by <see cref="PropagateInstead(int)"/>.</summary>
    public void PropagateArgument(ReadOnlySpan<byte> argument) => Effects.PropagateArgument(argument);

    /// <summary>Adds a decimal argument to the command started by <see cref="PropagateInstead(int)"/>.</summary>
    public void PropagateArgument(long argument) => Effects.PropagateArgument(argument);

    /// <summary>Propagates <paramref name="command"/> on <paramref name="key"/> instead of the running command.</summary>
    public void PropagateInstead(ReadOnlySpan<byte> command, ReadOnlySpan<byte> key)
    {
        PropagateInstead(2);
        PropagateArgument(command);
        PropagateArgument(key);
    }

    /// <summary>Propagates a command of two arguments instead of the running one.</summary>
    public void PropagateInstead(ReadOnlySpan<byte> command, ReadOnlySpan<byte> key, ReadOnlySpan<byte> argument)
    {
        PropagateInstead(3);
        PropagateArgument(command);
        PropagateArgument(key);
        PropagateArgument(argument);
    }

    /// <summary>Propagates <c>command key number</c>, such as a PEXPIREAT, instead of the running command.</summary>
    public void PropagateInstead(ReadOnlySpan<byte> command, ReadOnlySpan<byte> key, long argument)
    {
        PropagateInstead(3);
        PropagateArgument(command);
        PropagateArgument(key);
        PropagateArgument(argument);
    }

    /// <summary>Reads argument <paramref name="index"/> as a 64-bit integer; on failure the error is written and false returned.</summary>
    public bool TryReadInteger(int index, out long value)
    {
        if (DecimalNumber.TryParse(Args[index], out value))
        {
            return true;
        }

        Reply.Error(CommonErrorReplies.NotAnInteger);
        return false;
    }

    /// <summary>Whether argument <paramref name="index"/> is the word <paramref name="word"/>, in any case.</summary>
    public bool IsWord(int index, ReadOnlySpan<byte> word) => System.Text.Ascii.EqualsIgnoreCase(Args[index], word);

    /// <summary>The index of the first argument from <paramref name="start"/> on that equals <paramref name="word"/>, or -1.</summary>
    public int IndexOfWord(int start, ReadOnlySpan<byte> word)
    {
        for (int index = start; index < Args.Count; index++)
        {
            if (IsWord(index, word))
            {
                return index;
            }
        }

        return -1;
    }

    /// <summary>Replies with an error and returns false, for methods that report whether the command may go on.</summary>
    public bool Refuse(ReadOnlySpan<byte> error)
    {
        Reply.Error(error);
        return false;
    }

    /// <inheritdoc cref="Refuse(ReadOnlySpan{byte})"/>
    public bool Refuse(string error)
    {
        Reply.Error(error);
        return false;
    }

    /// <summary>The kind for a command's error. Inside a transaction it has none, because the request as a whole is executed.</summary>
    public ErrorKind IfWholeReply(ErrorKind kind) => IsInTransaction ? ErrorKind.None : kind;

    /// <summary>Replies with the error, or with OK if there is none.</summary>
    public void ReplyOkUnless(string? error)
    {
        if (error is null)
        {
            Reply.Ok();
        }
        else
        {
            Reply.Error(error);
        }
    }

    /// <summary>Replies with the wrong-number-of-arguments error, for argument counts that the arity in the command table cannot rule out.</summary>
    public void WrongArgumentCount() => Reply.Error($"ERR wrong number of arguments for '{Row.FullName}' command");

    /// <summary>Replies that the subcommand or its argument count is invalid, quoting the command and subcommand.</summary>
    public void WrongSubcommand() =>
        Reply.Error(
            $"ERR unknown subcommand or wrong number of arguments for '{CommonErrorReplies.Shown(Args[1])}'. Try {CommonErrorReplies.Container(Args)} HELP.");

    /// <summary>
    /// Updates the LRU time of a written <paramref name="entry"/>. Does nothing under an LFU policy: a new entry already has its initial counter, and the
    /// lookup has already counted the access to an existing entry.
    /// </summary>
    public void Touch(KeyValueEntry entry)
    {
        if (!Session.IsNoTouch && !Settings.MaxMemoryPolicy.IsLfu)
        {
            entry.AccessClock = KeyLastAccessClock.At(NowMs);
        }
    }

    /// <summary>
    /// Records an access to <paramref name="entry"/> that no lookup has counted: its time (LRU) or frequency (LFU), depending on maxmemory-policy.
    /// </summary>
    public void CountUse(KeyValueEntry entry)
    {
        EvictionPolicy policy = Settings.MaxMemoryPolicy;
        if (!policy.IsLrm && (!Session.IsNoTouch || IsTouchCommand))
        {
            entry.AccessClock = policy.IsLfu ? CountFrequency(entry.AccessClock) : KeyLastAccessClock.At(NowMs);
        }
    }

    private bool IsTouchCommand => Row.Name == "touch";

    [MethodImpl(MethodImplOptions.NoInlining)]
    private uint CountFrequency(uint counter) => LfuCounter.Used(counter, NowMs, Settings.LfuDecayMinutes, Settings.LfuLogFactor, _random.Next());

    /// <summary>
    /// Whether the running command removes an expired key, or expired hash fields, that it finds. A write command must do so, even while the key's slot is
    /// being moved to another shard.
    /// </summary>
    internal bool MayExpire(ReadOnlySpan<byte> key) =>
        _authority.ExpiresKeys(NowMs) && (Row.Has(CommandFlags.Write) && !IsReadInImportMode() ? _scope.Owns(key) : _authority.IsResponsibleFor(key));

    /// <summary>
    /// Whether the command only reads while the server is in import-mode. Such a command must not remove an expired key, because the server being imported from
    /// may already have extended its expiry.
    /// </summary>
    private bool IsReadInImportMode() => Settings.FollowsSource && ReadOnlyCommandForms.OnlyReads(Row, Args);

    private bool CheckTypeIfExists(KeyValueEntry entry, DataType type)
    {
        if (!entry.Exists || entry.Type == type)
        {
            return true;
        }

        Reply.Error(CommonErrorReplies.WrongType);
        return false;
    }

    private KeyValueEntry LookupCounted(ReadOnlySpan<byte> key)
    {
        KeyValueEntry entry = Lookup(key);
        if (entry.Exists)
        {
            Statistics.KeyspaceHits++;
        }
        else
        {
            Statistics.KeyspaceMisses++;
            NotifyKeyspaceEvent(KeyspaceEvents.KeyMiss, "keymiss"u8, key);
        }

        return entry;
    }

    private KeyValueEntry Lookup(ReadOnlySpan<byte> key) => Lookup(Database, key);

    private KeyValueEntry Lookup(Database database, ReadOnlySpan<byte> key)
    {
        KeyValueEntry entry = database.Find(key);
        if (!entry.Exists || !entry.IsExpired(NowMs))
        {
            return entry.Exists && entry.HasExpiringFields ? WithoutExpiredFields(database, entry) : entry;
        }

        // Only the master decides that a key has expired. A replica hides it from its clients until the master's DEL arrives.
        if (IgnoresExpiry)
        {
            return entry;
        }

        if (MayExpire(key) || (_replication.IsReplica && Row.Has(CommandFlags.Write)))
        {
            // Remove the expired key. A writable replica does so too, so that a write does not modify an expired value.
            _expiry.Remove(database, key);
        }

        return default;
    }

    /// <summary>
    /// On a master, removes some of a hash's expired fields and returns the hash. The handlers hide any expired fields that remain.
    /// </summary>
    private KeyValueEntry WithoutExpiredFields(Database database, KeyValueEntry entry)
    {
        if (!MayDropFields || IgnoresExpiry || NowMs <= database.NextFieldExpiryMs || !MayExpire(entry.Key))
        {
            return entry;
        }

        ReadOnlySpan<byte> key = entry.Key;
        if (database.ReadHash(entry).CountExpired(NowMs) == 0)
        {
            return entry;
        }

        MayDropFields = false;
        return _expiry.Fields.RemoveSome(database, key, NowMs);
    }

    private sealed class NullSessionHost : ISessionHost
    {
        public ConnectionBufferSizes Buffers => default;

        public void OutputReady()
        {
        }

        public void Close(string reason)
        {
        }
    }
}
