using AkkaKv.Commands.Search;
using AkkaKv.Commands.Search.Shards;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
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
        SearchRequest.Parse(request, index, SettingsOf(context.Settings));

    private static IQueryRequest ReadAggregate(CommandContext context, in RequestArguments request, IndexDefinition index) =>
        AggregateRequest.Parse(request, index, SettingsOf(context.Settings), context.Indexes.Cursors, CursorCommands.OwnerOf(context));

    private static QuerySettings SettingsOf(ServerSettings settings) => new(settings.Get(Setting.SearchDefaultDialect))
    {
        DefaultScorer = settings.Get(Setting.SearchDefaultScorer),
        RepliesAsRedis8 = settings.RepliesAsRedis8,
        SearchResultsMax = settings.Get(Setting.SearchResultsMax),
        AggregateResultsMax = settings.Get(Setting.SearchAggregateResultsMax),
        CursorIdleMaxMs = int.CreateSaturating(settings.Get(Setting.SearchCursorIdleMaxMs)),
        IndexCursorsMax = int.CreateSaturating(settings.Get(Setting.SearchIndexCursorsMax)),
    };

    private static void Run(CommandContext context, RequestReader read)
    {
        if (context.Cluster is { } cluster)
        {
            ShardedSearchQueryHandler.Run(context, cluster, read);
            return;
        }

        SearchIndexCatalogEntry entry = FindIndex(context);
        IQueryRequest request = read(context, context.Args, entry.Definition);
        entry.Queries++;
        QueryScheduler queries = context.Queries;
        queries.Run(context, entry, request.TimeoutMs, (reply, nowMs) => request.Answer(entry.Index, queries.ScopeOf(reply, nowMs)));
    }
}
