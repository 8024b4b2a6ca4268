using AkkaKv.Commands.Handlers.Search;
using AkkaKv.Commands.Sessions;
using AkkaKv.Commands.Table;
using AkkaKv.Search;
using AkkaKv.Search.Schema;

namespace AkkaKv.Commands.Search.Shards;

/// <summary>
/// Handles commands that change search index definitions in a cluster with several shards. All shards must define their indexes alike, so only a router and the
/// cluster's own tools may send these commands.
/// </summary>
internal static class ShardedIndexDefinitionCommands
{
    /// <summary>A handler that answers a router with the shard's slots, whether the change was in effect already, and the usual reply.</summary>
    /// <param name="change">The handler that changes the index definition, or throws a <see cref="SearchException"/>.</param>
    /// <param name="isInEffect">
    /// Whether <paramref name="change"/> would fail only because the same change was already made. Null if repeating the change succeeds anyway.
    /// </param>
    public static CommandHandler Of(CommandHandler change, Func<CommandContext, bool>? isInEffect = null)
    {
        CommandHandler usual = SearchCommand.Of(change);
        return context =>
        {
            if (context.Engine.Cluster is not { } cluster || IsInternal(context.Session))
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

    /// <summary>Whether FT.CREATE is already in effect.</summary>
    public static bool HasIndex(CommandContext context) =>
        context.Engine.Indexes.Find(context.Name(1)) is { } entry && IndexCatalog.AreEqual(entry.Definition, DefinitionParser.Parse(context.Args));

    /// <summary>Whether FT.ALTER is already in effect.</summary>
    public static bool HasFields(CommandContext context) => context.Engine.Indexes.Find(context.Name(1))?.Definition is { } index
        && DefinitionParser.Alter(index with { Fields = [] }, context.Args).Fields
            .All(added => index.FindField(added.Name) is { } present
                && IndexCatalog.AreEqual(index with { Fields = [present] }, index with { Fields = [added] }));

    /// <summary>Whether FT.DROPINDEX is already in effect.</summary>
    public static bool LacksIndex(CommandContext context) => context.Engine.Indexes.Find(context.Name(1)) is null;

    /// <summary>Whether FT.ALIASADD is already in effect.</summary>
    public static bool HasAlias(CommandContext context) =>
        !LacksAlias(context) && context.Engine.Indexes.Find(context.Name(1))!.Definition.Name == context.Name(2);

    /// <summary>Whether FT.ALIASDEL is already in effect.</summary>
    public static bool LacksAlias(CommandContext context) => !context.Engine.Indexes.HasAlias(context.Name(1));

    /// <summary>Whether a session carries a replication stream, a file, a slot move, or a restore, which visits every shard itself.</summary>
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
            // The handler reports what is wrong with the arguments.
            return false;
        }
    }
}
