using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Access;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>Makes the <see cref="RequestPlan"/> of one request.</summary>
/// <param name="session">The request's client.</param>
/// <param name="undeclared">What the discarded runs of the request's scripts have missed.</param>
/// <param name="calls">What those runs have asked of other shards.</param>
internal sealed class CrossShardPlanner(
    KeyValueStore store, ServerSettings settings, ShardScope scope, OtherShards otherShards, CommandEffects effects, SessionAccessControl logins,
    ScriptAttempt attempt, ScriptEngine scripts, RandomSequence random, TentativeRun.Factory createTentativeRun, ClientSession session,
    UndeclaredKeys? undeclared, RemoteCalls? calls)
{
    /// <summary>The largest request that runs on several shards, in bytes.</summary>
    public const long BytesMax = 128 * 1024 * 1024;

    private const string Remedy = "give the keys a common hash tag";

    /// <summary>A round that only reads cannot keep its locks from one run to the next. After so many runs it locks like one that writes.</summary>
    private const int UnlockedRunsMax = 4;

    /// <summary>After so many runs a script gets a round of its own.</summary>
    private const int SharedRunsMax = 8;

    private readonly string _self = scope.Cluster!.ShardName;
    private int _database = session.DatabaseIndex;

    /// <summary>Creates an instance. The engine's composition supplies the other arguments of the constructor.</summary>
    public delegate CrossShardPlanner Factory(ClientSession session, UndeclaredKeys? undeclared, RemoteCalls? calls);

    public RequestPlan Plan(CommandRow row, in RequestArguments request)
    {
        Transaction? transaction = row == KnownCommands.Exec ? session.Transaction : null;
        List<ClientCommand> commands = transaction is null
            ? [Read(row, request)]
            : [.. transaction.Commands.Select(ReadQueued)];
        var plan = new RequestPlan
        {
            Row = row,
            IsTransaction = transaction is not null,
            Undeclared = undeclared,
            Bytes = transaction?.QueuedBytes ?? request.TotalLength,
            SortsByPattern = otherShards.TakeCalls && (transaction?.SortsByPattern ?? KeyspaceCommands.SortsByPattern(row, request)),
        };
        return Complete(plan, commands, transaction);
    }

    /// <summary>Plans pipelined commands like a transaction, except that the client's WATCH does not concern them.</summary>
    public RequestPlan PlanBundle(List<ClientCommand> commands)
    {
        long bytes = commands.Sum(command => command.Words.Sum(word => (long)word.Length));
        return Complete(new RequestPlan { Row = KnownCommands.Routed, Bundle = commands, Undeclared = undeclared, Bytes = bytes }, commands, transaction: null);
    }

    private RequestPlan Complete(RequestPlan plan, List<ClientCommand> commands, Transaction? transaction)
    {
        plan.Kind = commands.Select(KindOf).Append(NeedsLastingLocks(undeclared) ? LockKind.Write : LockKind.Read).Max();
        plan.Refusal = FindRefusal(plan, commands);
        AddKeys(plan, AddCommands(plan, commands), transaction);
        foreach (ClientCommand move in commands.Where(command => command is { Row.Name: "rename" or "renamenx" or "smove", SpansShards: true }))
        {
            plan.At(move.Keys[^1].Shard).ReceivesValue = true;
        }

        List<ShardCommand> probes = [.. plan.Commands.SelectMany(command => command.Probes)];
        probes.ForEach(probe => plan.At(probe.Shard).Probes.Add(probe));
        bool isWatching = transaction is not null && (session.Watched.Count > 0 || transaction.OtherWatches is not null);
        plan.Sharing = isWatching || plan.At(_self).LocksAll ? RoundSharing.None : FindSharing(plan, hasProbes: probes.Count > 0);
        return plan;
    }

    private RoundSharing FindSharing(RequestPlan plan, bool hasProbes)
    {
        if (plan.Calls is null)
        {
            bool isFixed = plan.Kind == LockKind.Read ? !plan.Commands.Exists(command => command is CopyPlan) : !hasProbes;
            return isFixed ? RoundSharing.Any : RoundSharing.None;
        }

        bool isShort = undeclared is null or { Keys.Count: 0, Runs: < SharedRunsMax };
        return isShort && plan is { Calls.IsOn: true, Kind: not LockKind.Read } && !hasProbes ? RoundSharing.OtherKeys : RoundSharing.None;
    }

    private static bool NeedsLastingLocks(UndeclaredKeys? missed) => missed?.Runs >= UnlockedRunsMax;

    private string? FindRefusal(RequestPlan plan, List<ClientCommand> commands)
    {
        if (plan.Bytes > BytesMax)
        {
            return $"CROSSSLOT A request with keys on several shards may have at most 128 MB; {Remedy}";
        }

        ClientCommand? refused = commands.Find(command => command.Denial is null && NeedsOneShard(command) && !CoversAllKeys(plan, command));
        return refused is null ? null : $"CROSSSLOT '{refused.Row.FullName}' cannot be part of a request with keys on several shards; {Remedy}";
    }

    private static bool NeedsOneShard(ClientCommand command) =>
        (command.Row.Keys.Count == 0 && ScriptAttempt.ChangesServer(command.Row)) || command.Row.ChangesCatalog || command.Row.Name == "migrate";

    /// <summary>Outside a transaction, the router sends such a command to each shard itself.</summary>
    private bool CoversAllKeys(RequestPlan plan, ClientCommand command) =>
        plan.IsTransaction && otherShards.TakeCalls && command.Denial is null && KeyspaceCommands.SpansShardsWhenQueued(command.Row);

    private bool Flushes(RequestPlan plan, ClientCommand command) => CoversAllKeys(plan, command) && KeyspaceCommands.Flushes(command.Row);

    private void LockAllKeys(RequestPlan plan, bool flushes)
    {
        foreach (string shard in KeyListing.ShardsOf(scope))
        {
            ShardKeys keys = plan.At(shard);
            keys.LocksAll = true;
            if (flushes && !keys.WritesAll)
            {
                // Only for a round with a key does a shard check that it may write, and a coordinator keep a slot until the end.
                keys.Read.Add(UnsafeByteOperations.UnsafeWrap(KeyCopies.PrefixIn(scope.Cluster!.NewestMap!.SpansOf(shard)[0].Range.First)));
                keys.WritesAll = true;
            }
        }
    }

    private LockKind KindOf(ClientCommand command)
    {
        CommandFlags flags = command.IsScript ? scripts.FlagsOf(command.Row, command.Arguments.View) : command.Row.Flags;
        bool mayWrite = (flags & (CommandFlags.Write | CommandFlags.MayReplicate)) != 0 && !command.Row.IsPlainRead;

        // A script without flags of its own may do anything.
        bool isUnknown = command.IsScript && flags == command.Row.Flags && KeyLocks.Writes(command.Row);
        return (flags & CommandFlags.DenyOom) != 0 || (isUnknown && undeclared is not { LacksMemory: true }) ? LockKind.Grow
            : mayWrite || isUnknown ? LockKind.Write
            : LockKind.Read;
    }

    /// <summary>The user's permissions may have changed since the command was queued.</summary>
    private ClientCommand ReadQueued(QueuedCommand queued)
    {
        if (session.Account is not { HasAllPermissions: false }
            || logins.CheckAccess(session, queued.Row, queued.Arguments.View, AclRequestOrigin.Transaction) is not { IsAllowed: false } denial)
        {
            return Read(queued.Row, queued.Arguments.View);
        }

        var reply = new ReplyWriter(new OutputBuffer());
        reply.Error(denial.ErrorInExec());
        return new ClientCommand(session, queued.Row, queued.Arguments.View.ToList(), Keys: [], _database) { Denial = reply.Output.ToArray() };
    }

    private ClientCommand Read(CommandRow row, in RequestArguments request)
    {
        var command = ClientCommand.Of(session, row, request, _database, scope);
        if (row.FullName == "select" && DecimalNumber.TryParse(command.Words[1], out long selected) && selected >= 0 && selected < store.DatabaseCount)
        {
            _database = (int)selected;
        }

        return command;
    }

    private void AddKeys(RequestPlan plan, IEnumerable<CommandKey> keys, Transaction? transaction)
    {
        foreach (CommandKey key in keys)
        {
            (key.IsWritten ? plan.At(key.Shard).Written : plan.At(key.Shard).Read).Add(UnsafeByteOperations.UnsafeWrap(key.Name));
        }

        ShardKeys own = plan.At(_self);
        foreach (WatchedKey watched in transaction is null ? [] : session.Watched.Keys)
        {
            own.Read.Add(UnsafeByteOperations.UnsafeWrap(watched.Key));
        }

        foreach ((string shard, long link) in transaction?.OtherWatches ?? [])
        {
            plan.At(shard).WatchLinks.Add(link);
        }
    }

    /// <summary>Returns the keys to lock.</summary>
    private IEnumerable<CommandKey> AddCommands(RequestPlan plan, List<ClientCommand> commands)
    {
        // A script at another shard would run after the commit, when it could no longer begin again with further keys.
        if (commands.Exists(command => command.IsScript))
        {
            return RunTentatively(plan, commands);
        }

        if (plan.SortsByPattern || commands.Exists(command => CoversAllKeys(plan, command) && !Flushes(plan, command)))
        {
            return RunTentatively(plan, commands);
        }

        RuleUse ruleUse = FindRuleUse(commands);
        if (ruleUse == RuleUse.Links || undeclared is { FollowsRules: true })
        {
            return RunTentatively(plan, commands);
        }

        HashSet<byte[]> written = new(ByteKeyComparer.Instance), reshaped = new(ByteKeyComparer.Instance);
        foreach (ClientCommand command in commands)
        {
            CommandPlan next = PlanCommand(command, plan);

            // A probe at another shard runs before the transaction's first command.
            HashSet<byte[]> outdated = next is StreamReadPlan ? reshaped : written;
            if (next.Probes.Count > 0 && command.Keys.Exists(key => key.Shard != _self && outdated.Contains(key.Name)))
            {
                return RunTentatively(plan, commands);
            }

            if (next is FlushPlan)
            {
                LockAllKeys(plan, flushes: true);
            }
            else if (next.Probes.Count > 0 && plan.At(_self).WritesAll)
            {
                return RunTentatively(plan, commands);
            }

            plan.Commands.Add(next);
            IEnumerable<byte[]> changed = command.Keys.Where(key => key.IsWritten).Select(key => key.Name);
            written.UnionWith(changed);
            reshaped.UnionWith(StreamReadPlan.KeepsErrors(command) ? [] : changed);
        }

        plan.RuleUse = ruleUse;
        return commands.SelectMany(command => command.Keys);
    }

    private RuleUse FindRuleUse(List<ClientCommand> commands)
    {
        List<ClientCommand> users = commands.FindAll(command => KeyspaceCommands.MayUseRules(command.Row));
        return users.Count == 0 || !otherShards.FollowRules ? RuleUse.None : RuleUses.Of(
            users.Select(command => (command.Row, command.Arguments)), restores: commands.Exists(command => command.Row.Name == "restore"), scope.Cluster!);
    }

    private List<CommandKey> RunTentatively(RequestPlan plan, List<ClientCommand> commands)
    {
        IEnumerable<CommandKey> reached = undeclared?.Keys.Select(key => new CommandKey(Position: 0, key, scope.OwnerOf(key), IsWritten: false)) ?? [];

        // A script may write any of the keys, also one that only another command names.
        List<CommandKey> keys =
            [.. commands.SelectMany(command => command.Keys).Concat(reached).Select(key => key with { IsWritten = plan.Kind != LockKind.Read })];
        if (!keys.Exists(key => key.Shard == _self))
        {
            // The copies need a slot here, which must not move before the round has ended.
            byte[] anchor = KeyCopies.PrefixIn(Enumerable.Range(0, KeySlot.Count).FirstOrDefault(scope.Cluster!.Owns));
            keys.Add(new CommandKey(Position: 0, anchor, _self, IsWritten: false));
        }

        plan.Calls = calls ?? new RemoteCalls(otherShards.TakeCalls);
        plan.Calls.MayWrite = plan.Kind != LockKind.Read;
        bool listsKeys = plan.Calls.IsOn && (undeclared is { ListsKeys: true } || commands.Exists(command => CoversAllKeys(plan, command)));
        bool flushes = undeclared is { Flushes: true } || commands.Exists(command => Flushes(plan, command));
        if (listsKeys)
        {
            LockAllKeys(plan, flushes);
        }

        HashSet<int> databases = [.. DatabasesOf(commands), .. undeclared?.Databases ?? []];
        plan.Commands.Clear();
        plan.Commands.Add(new ScriptPlan(effects, attempt, random, createTentativeRun, plan.Calls, commands, keys, databases, _self)
        {
            LacksMemory = undeclared is { LacksMemory: true },
            ListsKeys = listsKeys,
            Flushes = flushes,
            Seed = undeclared?.Seed,
        });
        return keys;
    }

    private HashSet<int> DatabasesOf(List<ClientCommand> commands) =>
        [.. commands.SelectMany(command => CommandDatabases.Of(command.Row, command.Arguments.View, command.Database, store.DatabaseCount))];

    private CommandPlan PlanCommand(ClientCommand command, RequestPlan plan) => command switch
    {
        _ when Flushes(plan, command) => new FlushPlan(command, KeyListing.ShardsOf(scope)),
        { Keys.Count: 0 } => new KeylessPlan(command),
        { SpansShards: true } when StreamReadPlan.Applies(command) => new StreamReadPlan(command, plan, settings.RepliesAsRedis8),
        _ when CallPlan.For(command, onlyReads: plan.Kind == LockKind.Read) is { } byCalls => byCalls,
        _ => new CopyPlan([command], command.Keys, DatabasesOf([command]), _self),
    };
}
