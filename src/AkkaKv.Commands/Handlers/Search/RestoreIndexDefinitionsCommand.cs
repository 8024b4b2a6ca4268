using AkkaKv.Commands.Search;
using AkkaKv.Definitions.Access;
using AkkaKv.Persistence.Rdb.Indexes;
using AkkaKv.Search;
using AkkaKv.Search.Schema;

namespace AkkaKv.Commands.Handlers.Search;

/// <summary>
/// FT._RESTORE payload FLUSH|REPLACE: sets all search index definitions at once, for a restore, a cluster copy or a slot move. FLUSH drops the indexes that the
/// payload does not name; REPLACE keeps them. The command is idempotent, and the sender need not know which indexes the server has.
/// </summary>
internal static class RestoreIndexDefinitionsCommand
{
    public static void Run(CommandContext context)
    {
        bool keepsOthers = context.IsWord(2, "REPLACE"u8);
        if (!keepsOthers && !context.IsWord(2, "FLUSH"u8))
        {
            throw new SearchException("ERR syntax error");
        }

        var wanted = IndexDefinitionSet.Of(
            IndexDefinitionsPayload.Read(context.Args[1]) ?? throw new SearchException("ERR The payload is not a list of index definitions"));
        IndexDefinitionSet present = CurrentDefinitions(context);
        foreach (IndexDefinition definition in wanted.Definitions.Concat(present.Definitions))
        {
            SearchIndexPermissionCheck.Require(context.Session, context.Row, definition, KeyPermissions.Read);
        }

        wanted = keepsOthers ? wanted.Union(present) : wanted;
        if (wanted.Count > IndexCatalog.CountMax || wanted.Requests.Count - wanted.Count > IndexCatalog.CountMax)
        {
            throw new SearchException($"Maximum number of indexes or aliases ({IndexCatalog.CountMax}) reached");
        }

        // Ignore index definitions from the source of a slot move if this shard already owns slots. Such a shard gets every index change from clients, and a
        // lagging source's definitions would undo the latest one.
        if (context.Session.Import is null || !HasSlots(context))
        {
            Replace(context, present, wanted);
        }

        context.Reply.Ok();
    }

    /// <summary>
    /// Drops all search indexes when a shard without slots begins to import some. Such a shard has missed index changes, and a source that has no indexes would
    /// send nothing to replace the stale ones.
    /// </summary>
    public static void DropStale(CommandContext context)
    {
        if (!HasSlots(context))
        {
            Replace(context, CurrentDefinitions(context), IndexDefinitionSet.Empty);
        }
    }

    private static IndexDefinitionSet CurrentDefinitions(CommandContext context) => IndexDefinitionSet.Of(context.Indexes.GetDefinitionRequests());

    private static bool HasSlots(CommandContext context) =>
        context.Cluster is { View.Map: { } map } cluster && map.RangesOf(cluster.ShardName).Count > 0;

    /// <summary>
    /// Replaces the current search index definitions with <paramref name="wanted"/>, and propagates only the differences, as ordinary commands.
    /// </summary>
    private static void Replace(CommandContext context, IndexDefinitionSet present, IndexDefinitionSet wanted)
    {
        context.Indexes.ReplaceDefinitions(wanted.Requests);
        foreach (byte[][] change in wanted.ChangesFrom(present))
        {
            context.SignalChanged();
            context.PropagateInstead(context.Store[0], change.Length);
            Array.ForEach(change, argument => context.PropagateArgument(argument));
        }
    }
}
