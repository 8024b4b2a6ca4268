using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Scripts;

/// <summary>Why a script cannot go on at this shard. If a call meets several, the last of this list counts.</summary>
internal enum ScriptObstacle
{
    None,
    OtherShard,

    /// <summary>A round has locked a key that the script uses.</summary>
    HeldKey,

    /// <summary>Rounds hold locks, and the script calls a command that cannot be undone.</summary>
    HeldLocks,
    UnknownSlots,
    StuckLock,
    ClosedPrefix,
    MovingSlot,
}

/// <summary>
/// Undoes a script, or a transaction with scripts, that meets a key which this shard cannot serve now. A request whose declared keys are all here first runs in
/// place. Otherwise it is an <see cref="ITentativeRun"/> of a round.
/// </summary>
internal sealed class ScriptAttempt(KeyValueStore store, ShardScope scope, KeyLocks locks, CommandEffects effects)
{
    private readonly List<(int Position, KeySpec Spec)> _keys = [];

    // The request that is running in place.
    private ClientSession? _client;
    private bool _mayReachOtherShards;
    private bool _awaitsLevel;
    private long _replyStart;
    private long _nowMs;

    /// <summary>The reply to a call of a run that is being discarded. No client sees it.</summary>
    public static ReadOnlySpan<byte> DiscardedReply => "-ERR The script begins again\r\n"u8;

    /// <summary>The run of a round that is in progress.</summary>
    public ITentativeRun? Tentative { get; set; }

    /// <summary>Whether the only shard is giving slots away during the run in place. It then changes the rules of time series only in a round.</summary>
    public bool IsSplitting { get; set; }

    /// <summary>What has ended the run in place.</summary>
    public ScriptObstacle Obstacle { get; private set; }

    /// <summary>What the run in place has needed of other shards; null if nothing.</summary>
    public UndeclaredKeys? Missed { get; private set; }

    public bool IsDiscarded => Obstacle != ScriptObstacle.None || Tentative is { IsDiscarded: true };

    /// <summary>Whether the running script must end at once.</summary>
    public bool MustStop => Obstacle != ScriptObstacle.None || Tentative is { MustStop: true };

    /// <summary>What keeps this shard from serving some of its own keys for a while.</summary>
    public ScriptObstacle LocalObstacle => scope.Cluster switch
    {
        { HoldsAny: true } => ScriptObstacle.MovingSlot,
        { ClosedPrefix: not null } => ScriptObstacle.ClosedPrefix,
        _ when !locks.Any => ScriptObstacle.None,
        _ => locks.StateOfAll(writes: true) == LockState.Stuck ? ScriptObstacle.StuckLock : ScriptObstacle.HeldLocks,
    };

    private bool MayUndo => _client is not null && effects.IsTentative;

    /// <summary>Whether a command without keys changes more than its own session. Of administration, a router sends only reports to just any shard.</summary>
    public static bool ChangesServer(CommandRow row) => row.Has(CommandFlags.Write) || row.ChangesCatalog
        || (row.Has(CommandFlags.Admin) && (row.Routing is not { To: RoutingTarget.AnyShard or RoutingTarget.Router } || row.Parent?.Name == "cluster"));

    /// <summary>Makes the client's next request one that can be undone.</summary>
    public void BeginInPlace(ClientSession client, bool mayReachOtherShards, bool awaitsLevel, long nowMs) =>
        (_client, _mayReachOtherShards, _awaitsLevel, _replyStart, _nowMs) = (client, mayReachOtherShards, awaitsLevel, client.Output.Length, nowMs);

    public void EndInPlace() => (_client, Obstacle, Missed) = (null, ScriptObstacle.None, null);

    /// <summary>Called when a transaction, or a script outside of one, has begun its group of effects.</summary>
    public void BeginRun()
    {
        if (_client is not null)
        {
            effects.BeginTentative();
        }
    }

    /// <summary>Called before that group ends. Commits the run, or takes it back together with its replies.</summary>
    public void EndRun()
    {
        if (MayUndo && Obstacle == ScriptObstacle.None)
        {
            effects.Commit(_client!, _nowMs);
        }
        else if (MayUndo)
        {
            effects.RollBack();
            _client!.Output.Truncate(_replyStart);
        }
    }

    /// <summary>Called before each command of the run. Returns false if the run is discarded instead.</summary>
    /// <param name="row">The command.</param>
    /// <param name="isBeforeScript">Whether a script, or the rest of one, runs after it.</param>
    public bool Admits(CommandRow row, bool isBeforeScript)
    {
        if (!MayUndo || CanBeRepeated(row))
        {
            return true;
        }

        // The run must be committed before this command, so nothing may be left that could stop a script afterwards. A round puts the command off instead.
        Obstacle = !isBeforeScript ? ScriptObstacle.None
            : LocalObstacle is not ScriptObstacle.None and var local && !(local == ScriptObstacle.HeldLocks && _mayReachOtherShards) ? local
            : _awaitsLevel ? ScriptObstacle.UnknownSlots
            : _mayReachOtherShards ? ScriptObstacle.OtherShard
            : ScriptObstacle.None;
        if (Obstacle == ScriptObstacle.None)
        {
            EndRun();
        }

        return Obstacle == ScriptObstacle.None;
    }

    /// <summary>After a refused call: discards the run in place if a later one can get the call's keys.</summary>
    public bool TryDiscard(CommandRow row, in RequestArguments request, int database)
    {
        if (MayUndo && _mayReachOtherShards && KeyspaceCommands.SpansShardsInScript(row, request))
        {
            (Obstacle, Missed) = (ScriptObstacle.OtherShard, new UndeclaredKeys { ListsKeys = true, Flushes = KeyspaceCommands.Flushes(row) });
            return true;
        }

        if (!MayUndo || row.Keys.Count == 0)
        {
            return false;
        }

        _keys.Clear();
        CommandKeyExtractor.TryFind(row, request, _keys, withChannels: true);
        foreach ((int position, _) in _keys)
        {
            ScriptObstacle found = FindObstacle(scope.Cluster!, request[position], KeyLocks.Writes(row));
            Obstacle = found > Obstacle ? found : Obstacle;
            if (found == ScriptObstacle.OtherShard)
            {
                (Missed ??= new UndeclaredKeys()).Keys.Add(request[position].ToArray());
            }
        }

        Missed?.Databases.UnionWith(CommandDatabases.Of(row, request, database, store.DatabaseCount));
        return Obstacle != ScriptObstacle.None;
    }

    /// <summary>After a call that one server would have run: discards the run. The request waits or goes to a round; in a round it fails.</summary>
    public void Refuse(string error)
    {
        if (Tentative is { } run)
        {
            run.Refuse(error);
        }
        else if (MayUndo && (_mayReachOtherShards || (IsSplitting && !scope.Cluster!.HoldsAny)))
        {
            Obstacle = ScriptObstacle.OtherShard;
        }
        else if (MayUndo)
        {
            Obstacle = _awaitsLevel ? ScriptObstacle.UnknownSlots : LocalObstacle;
        }
    }

    private ScriptObstacle FindObstacle(ClusterState cluster, ReadOnlySpan<byte> key, bool writes)
    {
        int slot = cluster.SlotOf(key);
        LockState state = locks.Any ? locks.StateOf(key, writes) : LockState.Free;
        return cluster.Holds(slot) ? ScriptObstacle.MovingSlot
            : cluster.IsClosed(key) ? ScriptObstacle.ClosedPrefix
            : state == LockState.Stuck ? ScriptObstacle.StuckLock
            : state == LockState.Held ? ScriptObstacle.HeldKey
            : _awaitsLevel ? ScriptObstacle.UnknownSlots
            : !_mayReachOtherShards ? ScriptObstacle.None
            : !cluster.IsKnown ? ScriptObstacle.UnknownSlots
            : cluster.Owns(slot) ? ScriptObstacle.None
            : ScriptObstacle.OtherShard;
    }

    /// <summary>Whether a command has only effects that are undone, or that do no harm when they happen twice.</summary>
    private bool CanBeRepeated(CommandRow row)
    {
        if (row.Routing is { Action: RouterAction.Subscription })
        {
            return false;
        }

        if (row.Keys.Count > 0)
        {
            return true;
        }

        // Indexes follow only at the commit. With several shards, the commands that would notice end a run in place.
        return row.Module == BuiltInModule.Search ? _mayReachOtherShards : !ChangesServer(row);
    }
}
