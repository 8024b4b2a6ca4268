using AkkaKv.Commands.Access;
using AkkaKv.Commands.Search;
using AkkaKv.Persistence.Rdb.Indexes;
using AkkaKv.Search;
using AkkaKv.Search.Schema;

namespace AkkaKv.Commands.Handlers.Search;

/// <summary>
/// FT._RESTORE payload FLUSH|REPLACE, by which a restore, a copy and the source of a slot move bring all definitions at once. With REPLACE the server keeps indexes of other names. The sender
/// need not know what the server has, and may repeat it.
/// </summary>
internal static class IndexRestore
{
    public static void Run(CommandContext context)
    {
        bool keepsOthers = context.IsWord(2, "REPLACE"u8);
        if (!keepsOthers && !context.IsWord(2, "FLUSH"u8))
        {
            throw new SearchException("ERR syntax error");
        }

        var wanted = IndexSet.Of(IndexPayload.Read(context.Args[1]) ?? throw new SearchException("ERR The payload is not a list of index definitions"));
        IndexSet present = Present(context);
        foreach (IndexDefinition definition in wanted.Definitions.Concat(present.Definitions))
        {
            IndexAccess.Require(context.Session, context.Row, definition, KeyPermissions.Read);
        }

        wanted = keepsOthers ? wanted.Union(present) : wanted;
        if (wanted.Count > IndexCatalog.CountMax || wanted.Requests.Count - wanted.Count > IndexCatalog.CountMax)
        {
            throw new SearchException($"Maximum number of indexes or aliases ({IndexCatalog.CountMax}) reached");
        }

        // A shard with slots gets every change from its clients. The source of a move may not have had the latest yet, and would undo it.
        if (context.Session.Import is null || !HasSlots(context))
        {
            Replace(context, present, wanted);
        }

        context.Reply.Ok();
    }

    /// <summary>An import begins. A shard without slots has missed the changes of definitions, and a source without indexes sends none.</summary>
    public static void DropStale(CommandContext context)
    {
        if (!HasSlots(context))
        {
            Replace(context, Present(context), IndexSet.Empty);
        }
    }

    private static IndexSet Present(CommandContext context) => IndexSet.Of(context.Engine.Indexes.GetDefinitionRequests());

    private static bool HasSlots(CommandContext context) => context.Engine.Cluster is { View.Map: { } map } cluster && map.RangesOf(cluster.ShardName).Count > 0;

    /// <summary>Only the differences are propagated, as ordinary commands.</summary>
    private static void Replace(CommandContext context, IndexSet present, IndexSet wanted)
    {
        context.Engine.Indexes.ReplaceDefinitions(wanted.Requests);
        foreach (byte[][] change in wanted.ChangesFrom(present))
        {
            context.SignalChanged();
            context.PropagateInstead(context.Store[0], change.Length);
            Array.ForEach(change, argument => context.PropagateArgument(argument));
        }
    }
}
