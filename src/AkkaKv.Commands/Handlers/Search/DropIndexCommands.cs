using System.Text;
using AkkaKv.Commands.Search;
using AkkaKv.Commands.Search.Shards;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Schema;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.Search;

/// <summary>FT.DROPINDEX, and the older FT.DROP, which deletes the documents by default.</summary>
internal static class DropIndexCommands
{
    public static void Drop(CommandContext context)
    {
        IndexChangePlan plan = IndexDefinitionCommands.Plan(context);
        List<byte[]> keys = IndexDropRequest.DeletesDocuments(context.Row, context.Args) == true && !context.IsFromMaster
            && context.Indexes.Find(context.Name(1)) is { } entry ? FindKeys(context, entry) : [];

        // Propagate the index drop and each key's deletion as separate commands, because a replica's index may still be building and so may not list all the
        // keys.
        foreach (byte[][] change in context.Indexes.Apply(plan.Writes, context.NowMs))
        {
            context.SignalChanged();
            context.PropagateInstead(change[0], change[1]);
        }

        Delete(context, keys);
        context.Reply.Ok();
    }

    /// <inheritdoc cref="IndexDropRequest.CheckOption"/>
    public static void Check(CommandContext context)
    {
        var index = (NamedIndex)IndexDefinitionCommands.Plan(context).Writes.Values.Single()!;
        context.Reply.Bulk(Encoding.Latin1.GetBytes($"{FingerprintOf(index.Definition)} {index.Name}"));
    }

    /// <summary>Refuses a router's step if the index that it has checked was replaced by one with other documents.</summary>
    public static void RequireChecked(IndexDefinition index, in RequestArguments request)
    {
        if (!request[2].EndsWith(Encoding.ASCII.GetBytes(FingerprintOf(index))))
        {
            throw new SearchException(IndexChangePlan.UnknownToDrop) { Kind = ErrorKind.NotFound };
        }
    }

    /// <summary>Deletes this shard's documents, and keeps the index; see <see cref="IndexDropRequest"/>.</summary>
    public static void DeleteDocuments(CommandContext context)
    {
        SearchIndexCatalogEntry entry = context.FindIndex(1, IndexChangePlan.UnknownToDrop);
        SearchIndexPermissionCheck.Require(context.Session, context.Row, entry.Definition, KeyPermissions.Write);
        RequireChecked(entry.Definition, context.Args);
        List<byte[]> keys = FindKeys(context, entry);
        Delete(context, keys);
        context.Reply.Integer(keys.Count);
    }

    /// <summary>Leaves out the fields and synonyms, which may be added meanwhile.</summary>
    private static string FingerprintOf(IndexDefinition index) =>
        ShardQueryStageRequest.FingerprintOf(index with { Fields = [], Synonyms = SynonymTable.Empty });

    private static void Delete(CommandContext context, List<byte[]> keys)
    {
        Keyspace.Database database = context.Store[0];
        foreach (byte[] key in keys)
        {
            context.LazyFree.Remove(database, key, inBackground: true);
            context.SignalModified(database, key);
            context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "del"u8, key, database);
            context.PropagateInstead(database, 2);
            context.PropagateArgument("UNLINK"u8);
            context.PropagateArgument(key);
        }
    }

    private static List<byte[]> FindKeys(CommandContext context, SearchIndexCatalogEntry entry) => entry.ListKeys(new QueryExecutionContext
    {
        NowMs = context.NowMs,
        Reply = context.Reply,
        Slots = context.Cluster is { } cluster ? cluster.Owns : null,
        Placement = context.Cluster?.Placement ?? KeyPlacement.None,
    });
}
