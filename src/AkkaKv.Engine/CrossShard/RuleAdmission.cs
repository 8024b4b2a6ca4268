using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard;

/// <summary>Finds the requests that a rule of a time series leads to another slot. They must run tentatively; see <see cref="Plans.SeriesCalls"/>.</summary>
internal sealed class RuleAdmission(KeyValueStore store, ShardScope scope, OtherShards otherShards)
{
    private readonly List<(int Position, KeySpec Spec)> _keys = [];

    /// <summary>Whether a client's request is one, going by this shard's keys.</summary>
    public bool NeedsRound(ClientSession session, CommandRow row, in RequestArguments request)
    {
        if (scope.Cluster is null or { OwnsAll: true, OwnMove: null }
            || !(row == KnownCommands.Exec ? session.Transaction is { MayUseRules: true } : KeyspaceCommands.MayUseRules(row))
            || !otherShards.FollowRules || !otherShards.Coordinates(session))
        {
            return false;
        }

        return row == KnownCommands.Exec
            ? LeavesSlot(session.Transaction!)
            : LeavesSlot(RuleUses.Of(row, request, scope.Cluster), row, request, store[session.DatabaseIndex]);
    }

    /// <summary>Whether a round has one among its fixed commands. Otherwise its locks keep other rounds from linking its keys.</summary>
    public bool Refuses(LockRequest request) =>
        request.RuleUse != RuleUse.None && KeyLocks.KeysOf(request.Part).Any(key => LeavesSlotInAnyDatabase(request.RuleUse, key.Key.Span));

    private bool LeavesSlot(Transaction transaction)
    {
        IReadOnlyList<QueuedCommand> commands = transaction.Commands;
        RuleUse use = RuleUses.Of(
            commands.Select(queued => (queued.Row, queued.Arguments)), restores: commands.Any(queued => queued.Row.Name == "restore"), scope.Cluster!);
        return commands.Any(queued => LeavesSlot(use, queued.Row, queued.Arguments.View, database: null));
    }

    private bool LeavesSlot(RuleUse use, CommandRow row, in RequestArguments request, Database? database)
    {
        if (use is RuleUse.None or RuleUse.Links)
        {
            return use == RuleUse.Links;
        }

        _keys.Clear();
        CommandKeyExtractor.TryFind(row, request, _keys);
        foreach ((int position, _) in _keys)
        {
            if (database is null ? LeavesSlotInAnyDatabase(use, request[position]) : LeavesSlot(use, database.Find(request[position])))
            {
                return true;
            }
        }

        return false;
    }

    private bool LeavesSlotInAnyDatabase(RuleUse use, ReadOnlySpan<byte> key)
    {
        for (int index = 0; index < store.DatabaseCount; index++)
        {
            if (LeavesSlot(use, store[index].Find(key)))
            {
                return true;
            }
        }

        return false;
    }

    private bool LeavesSlot(RuleUse use, KeyValueEntry entry) =>
        use == RuleUse.Renames ? LinkedKeys.TryGet(entry, index: 0, out _) : RuleUses.LinksOtherSlot(entry, scope.Cluster!);
}
