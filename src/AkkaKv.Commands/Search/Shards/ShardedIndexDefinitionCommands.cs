using AkkaKv.Commands.Handlers.Search;
using AkkaKv.Engine.Sessions;
using AkkaKv.Search;
using AkkaKv.Search.Schema;

namespace AkkaKv.Commands.Search.Shards;

/// <summary>
/// Handles commands that change search index definitions in a cluster with several shards. All shards must define their indexes alike, so only a router and the
/// cluster's own tools may send these commands.
/// </summary>
internal static class ShardedIndexDefinitionCommands
{
    /// <summary>
    /// Wraps the handler of a command that changes a search index definition. A router gets a three-part reply from it: the shard's slots, whether the change
    /// had already been made, and the command's usual reply.
    /// </summary>
    /// <param name="change">The handler that changes the index definition, or throws a <see cref="SearchException"/>.</param>
    /// <param name="isInEffect">
    /// Whether <paramref name="change"/> would fail only because the same change was already made. Null if repeating the change succeeds anyway.
    /// </param>
    public static CommandHandler Of(CommandHandler change, Func<CommandContext, bool>? isInEffect = null)
    {
        CommandHandler usual = SearchCommand.Of(change);
        return context =>
        {
            if (context.Cluster is not { } cluster || IsInternal(context.Session))
            {
                usual(context);
            }
            else if (RoutedSearchRequests.IsFromRouter(context))
            {
                context.Reply.Array(3);
                context.Reply.Bulk(SearchedSlots.Describe(cluster.NewestMap?.SpansOf(cluster.ShardName) ?? []));
                context.Reply.Integer(isInEffect is not null && Holds(isInEffect, context) ? 1 : 0);
                usual(context);
            }
            else if (cluster.OwnsAll)
            {
                usual(context);
            }
            else
            {
                context.Reply.Error(RoutedSearchRequests.Refusal(context));
            }
        };
    }

    /// <summary>Whether an identical search index already exists, so that FT.CREATE has nothing left to do.</summary>
    public static bool HasIndex(CommandContext context) =>
        context.Indexes.Find(context.Name(1)) is { } entry && IndexCatalog.AreEqual(entry.Definition, IndexDefinitionParser.Parse(context.Args));

    /// <summary>Whether the search index already has all the fields that FT.ALTER would add.</summary>
    public static bool HasFields(CommandContext context) => context.Indexes.Find(context.Name(1))?.Definition is { } index
        && IndexDefinitionParser.Alter(index with { Fields = [] }, context.Args).Fields
            .All(added => index.FindField(added.Name) is { } present
                && IndexCatalog.AreEqual(index with { Fields = [present] }, index with { Fields = [added] }));

    /// <summary>Whether the named search index does not exist, so that FT.DROPINDEX has nothing left to do.</summary>
    public static bool LacksIndex(CommandContext context) => context.Indexes.Find(context.Name(1)) is null;

    /// <summary>Whether the alias already points to the named search index, so that FT.ALIASADD has nothing left to do.</summary>
    public static bool HasAlias(CommandContext context) =>
        !LacksAlias(context) && context.Indexes.Find(context.Name(1))!.Definition.Name == context.Name(2);

    /// <summary>Whether the named search index alias does not exist, so that FT.ALIASDEL has nothing left to do.</summary>
    public static bool LacksAlias(CommandContext context) => !context.Indexes.HasAlias(context.Name(1));

    /// <summary>
    /// Whether a session is internal: it replays a replication stream or a file, imports a slot move, or belongs to a restore. A restore sends index
    /// definitions to every shard itself.
    /// </summary>
    private static bool IsInternal(ClientSession session) =>
        session is { Kind: SessionKind.Master } or { Import: not null } or { IsBackupTool: true } or { IsImportSource: true };

    private static bool Holds(Func<CommandContext, bool> isInEffect, CommandContext context)
    {
        try
        {
            return isInEffect(context);
        }
        catch (SearchException)
        {
            // Ignore invalid arguments here; the command's regular handler reports them to the client.
            return false;
        }
    }
}
