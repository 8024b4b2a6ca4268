using AkkaKv.Commands.Handlers.Search;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Search.Shards;

/// <summary>
/// Decides who may change search index definitions in a cluster with several shards: a router and the cluster's own tools. A shard that has all slots takes
/// changes from any client.
/// </summary>
internal static class ShardedIndexDefinitionCommands
{
    /// <summary>A router of e796840 that knows no level yet expects each shard to delete its documents, but the first would drop the index for all.</summary>
    private const string RouterLacksLevel = "TRYAGAIN The router has not heard of the cluster's new feature level yet; nothing was executed";

    /// <summary>Wraps a handler that changes definitions, or throws a <see cref="AkkaKv.Search.SearchException"/>.</summary>
    public static CommandHandler Of(CommandHandler change)
    {
        (CommandHandler usual, CommandHandler deleteDocuments) = (SearchCommand.Of(change), SearchCommand.Of(DropIndexCommands.DeleteDocuments));
        CommandHandler check = SearchCommand.Of(DropIndexCommands.Check);
        return context =>
        {
            bool isFromRouter = context.Cluster is not null && !IsInternal(context.Session) && RoutedSearchRequests.IsFromRouter(context);
            if (isFromRouter && IndexDropRequest.IsStep(context.Row, context.Args, IndexDropRequest.DeleteOption))
            {
                deleteDocuments(context);
            }
            else if (isFromRouter && IndexDropRequest.IsStep(context.Row, context.Args, IndexDropRequest.CheckOption))
            {
                check(context);
            }
            else if (FindRefusal(context) is { } refusal)
            {
                context.RefuseAcrossShards(refusal);
            }
            else if (context is { IsInScript: true, Indexes.Agreed: { CollectsChanges: true } agreed }
                && agreed.Collector.FindRefusal(context.Session, context.Row, context.Args) is { } error)
            {
                context.Reply.Error(error);
            }
            else
            {
                usual(context);
            }
        };
    }

    /// <summary>Why this shard does not take a change of definitions; null if it does.</summary>
    public static string? FindRefusal(
        ClusterState? cluster, bool hasCatalog, ClientSession session, CommandRow row, in RequestArguments request, bool isNested) =>
        cluster is not { OwnsAll: false } || IsInternal(session) ? null
        : !RoutedSearchRequests.IsFromRouter(session, row, request, isNested) ? RoutedSearchRequests.Refusal(row)
        : hasCatalog && IndexDropRequest.DeletesDocuments(row, request) == true ? RouterLacksLevel
        : null;

    /// <summary>Whether a session replays a replication stream or a file, imports a slot move, or belongs to a restore.</summary>
    public static bool IsInternal(ClientSession session) =>
        session is { Kind: SessionKind.Master } or { Import: not null } or { IsBackupTool: true } or { IsImportSource: true };

    private static string? FindRefusal(CommandContext context) =>
        FindRefusal(context.Cluster, context.Indexes.Agreed.IsOn, context.Session, context.Row, context.Args, context.IsInTransaction || context.IsInScript);
}
