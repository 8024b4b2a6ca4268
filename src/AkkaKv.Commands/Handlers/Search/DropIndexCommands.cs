using AkkaKv.Commands.Search;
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
    public static void DropIndex(CommandContext context) => Drop(context, deletesDocuments: HasOption(context, "DD"u8));

    public static void Drop(CommandContext context) => Drop(context, deletesDocuments: !HasOption(context, "KEEPDOCS"u8));

    /// <summary>Drops a search index if it exists. Only a master sends this command, and it propagates the document deletions separately.</summary>
    public static void DropIfExists(CommandContext context)
    {
        if (context.Indexes.Find(context.Name(1)) is null)
        {
            context.Reply.Ok();
            return;
        }

        Drop(context, deletesDocuments: false);
    }

    private static bool HasOption(CommandContext context, ReadOnlySpan<byte> option)
    {
        // Some clients send an empty argument when they mean to omit the option.
        if (context.Args.Count == 2 || (context.Args.Count == 3 && context.Args[2].IsEmpty))
        {
            return false;
        }

        return context.Args.Count == 3 && context.IsWord(2, option) ? true : throw new SearchException("Unknown argument");
    }

    private static void Drop(CommandContext context, bool deletesDocuments)
    {
        SearchIndexCatalogEntry entry = context.FindIndex(1, "Unknown Index name");
        List<byte[]> keys = [];
        if (deletesDocuments && !context.IsFromMaster)
        {
            SearchIndexPermissionCheck.Require(context.Session, context.Row, entry.Definition, KeyPermissions.Write);
            keys = FindKeys(context, entry);
        }

        context.Indexes.Drop(entry);

        // Propagate the index drop and each key's deletion as separate commands, because a replica's index may still be building and so may not list all the
        // keys.
        context.PropagateInstead("FT.DROPINDEX"u8, System.Text.Encoding.Latin1.GetBytes(entry.Definition.Name));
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

        context.Changed();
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
