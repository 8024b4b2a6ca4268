using AkkaKv.Commands.Search;

namespace AkkaKv.Commands.Handlers.Search;

/// <summary>
/// FT._RESTORE payload FLUSH|REPLACE|RELEASED: sets all search index definitions at once, for a restore, a cluster copy or a slot move. FLUSH drops the indexes
/// that the payload does not name; REPLACE keeps them. RELEASED takes only the payload's names that a flush has released from the catalog, with the definitions
/// that they had then. The command is idempotent, and the sender need not know which indexes the server has.
/// </summary>
internal static class RestoreIndexDefinitionsCommand
{
    public static void Run(CommandContext context)
    {
        IndexChangePlan plan = IndexDefinitionCommands.Plan(context);

        // Ignore index definitions from the source of a slot move if this shard already owns slots. Such a shard gets every index change from clients, and a
        // lagging source's definitions would undo the latest one.
        if (context.Session.Import is null || !HasSlots(context))
        {
            Apply(context, plan);
        }

        context.Reply.Ok();
    }

    /// <summary>
    /// Drops all search indexes when a shard without slots begins to import some. Such a shard may have missed changes outside of the catalog, and a source
    /// that has no indexes would send nothing to replace the stale ones.
    /// </summary>
    public static void DropStale(CommandContext context)
    {
        if (!HasSlots(context))
        {
            var plan = new IndexChangePlan(context.Indexes, context.Session);
            plan.Clear();
            Apply(context, plan);
        }
    }

    private static bool HasSlots(CommandContext context) =>
        context.Cluster is { View.Map: { } map } cluster && map.RangesOf(cluster.ShardName).Count > 0;

    /// <summary>Propagates only the differences, as ordinary commands. A slot move leaves the names alone that the catalog decides.</summary>
    private static void Apply(CommandContext context, IndexChangePlan plan)
    {
        bool isForMove = context.Session.Import is not null;
        var writes = plan.Writes.Where(write => !isForMove || !context.Indexes.Agreed.Decides(write.Key)).ToDictionary(StringComparer.Ordinal);
        foreach (byte[][] change in context.Indexes.Apply(writes, context.NowMs))
        {
            context.SignalChanged();
            context.PropagateInstead(context.Store[0], change.Length);
            Array.ForEach(change, argument => context.PropagateArgument(argument));
        }
    }
}
