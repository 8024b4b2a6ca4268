using AkkaKv.Commands.Execution;
using AkkaKv.Commands.Parameters;
using AkkaKv.Commands.Search;
using AkkaKv.Commands.Search.Shards;
using AkkaKv.Protocol;
using AkkaKv.Search.Aggregation;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Searching;

namespace AkkaKv.Commands.Handlers.Search;

/// <summary>FT.SEARCH and FT.AGGREGATE.</summary>
internal static class QueryCommands
{
    public static void Search(CommandContext context) => Run(context, ReadSearch);

    public static void Aggregate(CommandContext context) => Run(context, ReadAggregate);

    /// <summary>
    /// The LangGraph library looks for Redis Stack's error text, in lower case. The index name must not be the error's first word, which clients and routers
    /// read as the error code.
    /// </summary>
    public static SearchIndexCatalogEntry FindIndex(CommandContext context) =>
        context.FindIndex(1, $"ERR {CommonErrorReplies.Shown(context.Args[1])}: no such index");

    private static IQueryRequest ReadSearch(CommandContext context, in RequestArguments request, IndexDefinition index) =>
        SearchRequest.Parse(request, index, context.Settings.Get(Setting.SearchDefaultDialect));

    private static IQueryRequest ReadAggregate(CommandContext context, in RequestArguments request, IndexDefinition index) =>
        AggregateRequest.Parse(
            request, index, context.Settings.Get(Setting.SearchDefaultDialect), context.Engine.Indexes.Cursors, CursorCommands.OwnerOf(context));

    private static void Run(CommandContext context, RequestReader read)
    {
        if (context.Engine.Cluster is { } cluster)
        {
            ShardedSearchQueryHandler.Run(context, cluster, read);
            return;
        }

        SearchIndexCatalogEntry entry = FindIndex(context);
        IQueryRequest request = read(context, context.Args, entry.Definition);
        entry.Queries++;
        QueryScheduler queries = context.Engine.Queries;
        queries.Run(context, entry, request.TimeoutMs, (reply, nowMs) => request.Answer(entry.Index, queries.ScopeOf(reply, nowMs)));
    }
}
