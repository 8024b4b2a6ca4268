using AkkaKv.Commands.Handlers.Search;
using AkkaKv.Commands.Search;
using AkkaKv.Commands.Search.Shards;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Schema;

namespace AkkaKv.Commands.Upgrade;

/// <summary>
/// Without a catalog, a router sends a change of an index to every shard. Each answers with three values: its slots, whether it had the change already, and the
/// command's usual reply.
/// </summary>
internal static class IndexChangeReceipt
{
    /// <summary>Writes all but the usual reply. Call it before the command runs.</summary>
    public static void WriteHead(CommandContext context)
    {
        context.Reply.Array(3);
        context.Reply.Bulk(SearchedSlots.Describe(context.Cluster!.NewestMap?.SpansOf(context.Cluster.ShardName) ?? []));
        context.Reply.Integer(IsInEffect(context) ? 1 : 0);
    }

    /// <summary>A router that has not heard of the catalog expects each shard to delete its documents, but the first would drop the index for all.</summary>
    public static string? FindRefusal(CommandRow row, in RequestArguments request) =>
        IndexDropRequest.DeletesDocuments(row, request) == true
            ? "TRYAGAIN The router has not heard of the cluster's new feature level yet; nothing was executed"
            : null;

    /// <summary>Whether the command would fail only because the same change was already made.</summary>
    private static bool IsInEffect(CommandContext context)
    {
        IndexDefinition? index = context.Indexes.Find(context.Name(1))?.Definition;
        var alias = context.Indexes.Read(context.Name(1)) as NamedAlias;
        try
        {
            return context.Row.Name switch
            {
                "ft.create" => index is not null && IndexCatalog.AreEqual(index, IndexDefinitionParser.Parse(context.Args)),
                "ft.alter" => index is not null && IndexDefinitionParser.Alter(index with { Fields = [] }, context.Args).Fields.All(added =>
                    index.FindField(added.Name) is { } present && IndexCatalog.AreEqual(index with { Fields = [present] }, index with { Fields = [added] })),
                "ft.drop" or "ft.dropindex" => index is null,
                "ft.aliasadd" => alias?.Index == context.Name(2),
                "ft.aliasdel" => alias is null,
                _ => false,
            };
        }
        catch (SearchException)
        {
            // The command's handler reports invalid arguments.
            return false;
        }
    }
}
