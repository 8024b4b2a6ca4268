using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Channels;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>What a round has prepared for a <see cref="TentativeRun"/>.</summary>
/// <param name="Locked">The keys that it has locked, at all shards.</param>
/// <param name="ListsKeys">Whether it has locked all keys against other writes.</param>
/// <param name="Copies">The copies of other shards' keys.</param>
/// <param name="Databases">The databases in which those exist.</param>
/// <param name="LacksMemory">Whether one of the shards is out of memory.</param>
/// <param name="Seed">The seed of the run's random choices.</param>
internal sealed record RunResources(HashSet<byte[]> Locked, bool ListsKeys, KeyCopies Copies, HashSet<int> Databases, bool LacksMemory, ulong Seed)
{
    /// <summary>Whether it has locked all keys against reads too.</summary>
    public bool Flushes { get; init; }
}

/// <summary>
/// A run of a round's scripts and commands, which is undone if it misses a key or a reply. It works on the coordinator's own keys, and gets the replies for
/// the others from <see cref="RemoteCalls"/>. Only a command that needs whole values has its keys copied. Messages are published afterwards, each at the
/// shard of its channel.
/// </summary>
/// <remarks>
/// A run that misses something is lost, but goes on for a while with guessed replies. So one further run is enough for many calls.
/// <para>MONITOR, the statistics and redis.log show a discarded run. A script counts as out of memory if any of its shards is.</para>
/// </remarks>
internal sealed class TentativeRun(
    KeyValueStore store, ServerSettings settings, IServerControl server, ShardScope scope, KeyLocks locks, PubSubHub pubSub,
    RoundDecision decision, RemoteCalls calls, RunResources resources) : ITentativeRun
{
    private const int MissedKeysMax = 4096;

    /// <summary>A run may guess so many replies, and a multiple of those that the run before it has asked for and that have proved useful.</summary>
    private const int GuessesMin = 32, GuessesPerUsefulCall = 4;

    /// <summary>A guess repeats the command's last reply, so that a loop goes on. A large one would make the loop fetch too much in vain.</summary>
    private const int GuessBytesMax = 4096;

    /// <summary>A larger reply earns no further guesses, because all their replies would arrive at once.</summary>
    private const int UsefulBytesMax = 64 * 1024;

    private static readonly byte[] Nil = "$-1\r\n"u8.ToArray();

    private readonly Dictionary<CommandRow, byte[]> _lastReplies = [];

    /// <summary>The keys that the run has used and the round has not locked.</summary>
    private readonly List<byte[]> _unlocked = [];
    private readonly HashSet<byte[]> _seen = new(ByteKeyComparer.Instance);
    private readonly RandomSequence _seeds = new(resources.Seed);
    private UndeclaredKeys? _missed;
    private int _progress;
    private int _usefulCalls;
    private int _guesses;
    private int _missedCopies;
    private bool _isAstray;

    /// <summary>Creates an instance. The engine's composition supplies the other arguments of the constructor.</summary>
    public delegate TentativeRun Factory(RoundDecision decision, RemoteCalls calls, RunResources resources);

    public KeyCopies Copies => resources.Copies;

    public bool LacksMemory => resources.LacksMemory;

    /// <summary>The client's command that is running.</summary>
    public ClientCommand? Command { get; set; }

    /// <summary>The scripts' calls of PUBLISH and SPUBLISH.</summary>
    public Queue<(ClientCommand Source, ShardCommand Command)> Publications { get; } = new();

    public bool IsDiscarded => _missed is not null;

    /// <summary>Whether a discarded run can find out nothing more.</summary>
    public bool MustStop => _isAstray || _missed is { Databases.Count: > 0 } or { RefusedCall: not null } || _missedCopies >= MissedKeysMax
        || _guesses >= GuessesMin + (GuessesPerUsefulCall * _usefulCalls);

    private KeyspaceCalls Keyspace => field ??= new KeyspaceCalls(scope, decision, Copies, _seeds, CallForKeyspace);

    private SeriesCalls Series => field ??= new SeriesCalls(scope, CallForSeries, HasKeys, Refuse);

    public uint NextSeed() => (uint)_seeds.Next();

    public double ReadLuaClock(double nowSeconds) => calls.LuaClock.Read(nowSeconds);

    /// <summary>Returns what the run has missed; null if nothing. This shard's keys count too, because the next run must find the same in them.</summary>
    public UndeclaredKeys? End()
    {
        _missed?.Keys.AddRange(_unlocked);
        _missed?.Seed = resources.Seed;
        return _missed;
    }

    public byte[]? Intercept(ClientSession session, CommandRow row, in RequestArguments request, int database)
    {
        _progress++;
        calls.MayGrowMuch |= GrowingCommands.Has(row);
        if (calls.IsOn && !Command!.IsScript && RuleUses.IsStageWithLatest(row, request))
        {
            return CallForKeyspace(new ShardCommand(decision.Shard, Command.Words, Command)) ?? Guess(row);
        }

        if (calls.IsOn && (Command!.IsScript ? KeyspaceCommands.SpansShardsInScript(row, request) : KeyspaceCommands.SpansShardsWhenQueued(row)))
        {
            return RunAtAllShards(ClientCommand.Of(session, row, request, database, scope));
        }

        if (row.Has(CommandFlags.Write) && (row.Keys.Count == 0 || row.Name == "migrate"))
        {
            Refuse($"ERR A script with keys on several shards cannot call '{row.FullName}'; send it outside of the script");
            return ScriptAttempt.DiscardedReply.ToArray();
        }

        if (row.FullName == "time")
        {
            return calls.ReplyToTime(server.UnixTimeMicroseconds);
        }

        var command = ClientCommand.Of(session, row, request, database, scope);
        if (!HasKeys(command))
        {
            return Guess(row);
        }

        if (row.Publishes)
        {
            return PublishLater(command);
        }

        if (calls.IsOn && command.Keys.Count > 0 && KeyspaceCommands.MayUseRules(row))
        {
            return Remember(row, Series.TryRun(command)) is { } reply ? Copies.TranslateBack(reply).ToArray() : Guess(row);
        }

        List<CommandKey> foreign = command.Keys.FindAll(key => key.Shard != decision.Shard);
        if (foreign.Count == 0)
        {
            return null;
        }

        if (foreign.Exists(key => calls.IsCopied(key.Name)) || UsesUnnamedKeys(row) || BlocksInScript(command)
            || CallPlan.For(command, onlyReads: false) is not { } plan)
        {
            return PrepareCopies(command, foreign);
        }

        return Remember(row, new ImmediateSteps(decision, Call).TryRun(plan)) ?? Guess(row);
    }

    /// <summary>A run that has missed something works on wrong data, and the next one may not make this call.</summary>
    public void Refuse(string error) => _missed ??= new UndeclaredKeys { RefusedCall = error };

    /// <summary>These commands notice on a copy if they need further keys. Their owner would use those keys without a lock.</summary>
    public static bool UsesUnnamedKeys(CommandRow row) =>
        row.Module == BuiltInModule.TimeSeries || row.Module == BuiltInModule.Search || KeyspaceCommands.Sorts(row);

    /// <summary>Redis 7.0 refuses a script's stream read with BLOCK. Only this shard knows that the command comes from a script.</summary>
    private bool BlocksInScript(ClientCommand command) => Command!.IsScript && !settings.RepliesAsRedis8 && StreamReadPlan.Applies(command)
        && Enumerable.Range(1, command.Keys[0].Position - 1).Any(index => command.Is(index, "BLOCK"u8));

    private UndeclaredKeys Miss() => _missed ??= new UndeclaredKeys { Progress = _progress };

    /// <summary>Notes a command's keys. Returns false if one of this shard's cannot be used now.</summary>
    private bool HasKeys(ClientCommand command)
    {
        bool hasAll = true;
        foreach (CommandKey key in command.Keys)
        {
            bool isOwn = key.Shard == decision.Shard;
            bool isUnlocked = !resources.Locked.Contains(key.Name);
            if (isUnlocked && _seen.Add(key.Name))
            {
                _unlocked.Add(key.Name);
            }

            // A run that misses nothing commits in this turn, and so needs no lock for a free key here.
            hasAll &= !isOwn || (IsServed(key.Name) && locks.StateOf(key.Name, KeyLocks.Writes(command.Row)) == LockState.Free);
            if (!hasAll || (isUnlocked && !isOwn))
            {
                Miss();
            }
        }

        return hasAll;
    }

    /// <summary>A key that may be leaving this shard counts as missed, like a locked one, so that the next round waits for it.</summary>
    private bool IsServed(ReadOnlySpan<byte> key) => scope.Owns(key) && !scope.Cluster!.IsClosed(key) && !scope.Cluster.Holds(scope.Cluster.SlotOf(key));

    /// <summary>Returns a shard's reply to a command; null if it is not known yet.</summary>
    private byte[]? Call(ShardCommand command)
    {
        if (command.Shard == decision.Shard)
        {
            return decision.Read(command);
        }

        RemoteCall call = calls.Make(command);

        // Trying a flush out is slow, and this shard's part finds a wrong argument.
        if (KeyspaceCommands.Flushes(command.Source.Row))
        {
            return "+OK\r\n"u8.ToArray();
        }

        if (call.Reply is null)
        {
            _missed ??= new UndeclaredKeys { Progress = _progress, RunsForReplies = 1 };
            return null;
        }

        _progress++;
        _usefulCalls += call.IsUsed || call.Reply.Length > UsefulBytesMax ? 0 : 1;
        call.IsUsed = true;
        return call.Reply;
    }

    private byte[]? CallForKeyspace(ShardCommand command) =>
        command.Source.Row.Module == BuiltInModule.TimeSeries
        && RuleUses.IsStageWithLatest(command.Source.Row, new OwnedRequestArguments([.. command.Words]).View)
            ? Series.TryRunStage(command, Call)
            : Call(command);

    /// <summary>Runs a command of <see cref="SeriesCalls"/> where its keys or their copies are. Returns null if its result is not known.</summary>
    private byte[]? CallForSeries(ClientCommand command, SeriesCall series)
    {
        _progress++;
        if (!HasKeys(command))
        {
            return null;
        }

        List<CommandKey> foreign = command.Keys.FindAll(key => key.Shard != decision.Shard);
        if (command.SpansShards || foreign.Exists(key => calls.IsCopied(key.Name)))
        {
            return PrepareCopies(command, foreign) is null
                ? Call(new ShardCommand(decision.Shard, Copies.Translate(command.Row, command.Arguments.View)!.View.ToList(), command) { Series = series })
                : null;
        }

        var atOwner = new ShardCommand(command.Keys[0].Shard, command.Words, command) { Series = series };
        if (foreign.Count == 0 || series.Effect?.Buckets is null)
        {
            return Call(atOwner);
        }

        // Nothing depends on the result of a bucket's write, so it needs no further run.
        calls.Make(atOwner);
        return null;
    }

    private byte[]? Remember(CommandRow row, byte[]? reply)
    {
        if (reply is not null)
        {
            _lastReplies[row] = reply.Length <= GuessBytesMax ? reply : Nil;
        }

        return reply;
    }

    private byte[] Guess(CommandRow row)
    {
        _guesses++;
        return _lastReplies.GetValueOrDefault(row, Nil);
    }

    /// <summary>Returns null if the command can run on copies. A missed key counts as absent meanwhile.</summary>
    private byte[]? PrepareCopies(ClientCommand command, List<CommandKey> foreign)
    {
        foreach (CommandKey key in foreign.Where(key => !Copies.Has(key.Name)))
        {
            // After a wrong guess, the script may not really need the copy.
            _isAstray |= _guesses > 0 && !calls.CopiesAll;
            if (_isAstray)
            {
                return ScriptAttempt.DiscardedReply.ToArray();
            }

            Miss();
            _missedCopies++;
            calls.Copy(key.Name);
            Copies.Add(key.Name);
        }

        // What the command wrote in another database would never be written back.
        if (CommandDatabases.Of(command.Row, command.Arguments.View, command.Database, store.DatabaseCount).Except(resources.Databases).ToList()
            is [_, ..] others)
        {
            Miss().Databases.UnionWith(others);
            return ScriptAttempt.DiscardedReply.ToArray();
        }

        return null;
    }

    private byte[] RunAtAllShards(ClientCommand command)
    {
        if (!resources.ListsKeys)
        {
            Miss().ListsKeys = true;
        }

        if (KeyspaceCommands.Flushes(command.Row) && !resources.Flushes)
        {
            Miss().Flushes = _isAstray = true;
            return ScriptAttempt.DiscardedReply.ToArray();
        }

        byte[]? reply = Keyspace.TryRun(command, Command!.IsScript);
        if (reply.AsSpan().StartsWith("-TRYAGAIN "u8))
        {
            Refuse(Encoding.UTF8.GetString(reply.AsSpan(1..^2)));
        }

        // The commands of a transaction do not depend on each other's replies, so one run can make the calls of all.
        _isAstray |= reply is null && Command.IsScript;
        return reply ?? ScriptAttempt.DiscardedReply.ToArray();
    }

    private byte[] PublishLater(ClientCommand command)
    {
        (bool isSharded, byte[] channel) = (command.Row.Name == "spublish", command.Words[1]);
        Publications.Enqueue((Command!, new ShardCommand(isSharded ? scope.OwnerOf(channel) : decision.Shard, command.Words, Command!)));
        return Encoding.ASCII.GetBytes($":{(isSharded ? pubSub.CountShardListeners(channel) : pubSub.CountReceivers(channel))}\r\n");
    }
}
