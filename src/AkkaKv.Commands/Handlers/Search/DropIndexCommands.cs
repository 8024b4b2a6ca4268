using AkkaKv.Commands.Search;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Search;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Matching;
using AkkaKv.Search.Queries;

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
    }

    /// <inheritdoc cref="IndexDropRequest.CheckOption"/>
    public static void Check(CommandContext context) =>
        context.Reply.Bulk(System.Text.Encoding.Latin1.GetBytes(IndexDefinitionCommands.Plan(context).Writes.Keys.Single()));

    /// <summary>Deletes this shard's documents, and keeps the index; see <see cref="IndexDropRequest"/>.</summary>
    public static void DeleteDocuments(CommandContext context)
    {
        SearchIndexCatalogEntry entry = context.FindIndex(1, IndexChangePlan.UnknownToDrop);
        SearchIndexPermissionCheck.Require(context.Session, context.Row, entry.Definition, KeyPermissions.Write);
        Delete(context, FindKeys(context, entry));
    }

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

        context.Reply.Ok();
    }

    /// <summary>
    /// Lists this shard's keys that the search index covers, first finishing the index's build if necessary. It does not yield to other clients, because
    /// FT.DROPINDEX is atomic.
    /// </summary>
    private static List<byte[]> FindKeys(CommandContext context, SearchIndexCatalogEntry entry)
    {
        while (!entry.IsBuilt)
        {
            entry.BuildSome(context.NowMs);
        }

        var keys = new List<byte[]>();
        var scope = new QueryExecutionContext
        {
            NowMs = context.NowMs,
            Reply = context.Reply,
            Slots = context.Cluster is { } cluster ? cluster.Owns : null,
        };
        using var matcher = new QueryMatcher(entry.Index, new Query(new MatchAllQueryNode(), Nearest: null), scope, Scorer.None);
        foreach (WorkYieldPoint _ in matcher.Run(Add))
        {
        }

        return keys;

        bool Add(ScoredDocumentMatch match)
        {
            keys.Add(entry.Index.Documents.KeyOf(match.Document).ToArray());
            return true;
        }
    }
}
