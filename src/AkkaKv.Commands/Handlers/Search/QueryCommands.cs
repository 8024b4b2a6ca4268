using System.Text;
using AkkaKv.Commands.Search;
using AkkaKv.Commands.Search.Shards;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Aggregation;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Hybrid;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Searching;
using AkkaKv.Search.Vocabulary;

namespace AkkaKv.Commands.Handlers.Search;

/// <summary>The commands that query an index.</summary>
internal static class QueryCommands
{
    public static void Search(CommandContext context) => Run(context, ReadSearch);

    public static void Aggregate(CommandContext context) => Run(context, ReadAggregate);

    public static void Hybrid(CommandContext context) => Run(context, ReadHybrid);

    public static void Profile(CommandContext context) => Run(context, ReadProfile);

    public static void TagValues(CommandContext context) => Run(context, static (_, in request, index) => TagValuesRequest.Parse(request, index));

    public static void CheckSpelling(CommandContext context) => Run(context, static (running, in request, index) =>
        SpellCheckRequest.Parse(request, index, running.Settings.Get(Setting.SearchDefaultDialect), name => VocabularyCommands.FindWords(running, name)));

    public static void Explain(CommandContext context) => context.Reply.Bulk(Encoding.Latin1.GetBytes(ExplanationOf(context)));

    public static void ExplainInLines(CommandContext context)
    {
        string[] lines = ExplanationOf(context).Split('\n');
        context.Reply.Array(lines.Length);
        Array.ForEach(lines, line => context.Reply.SimpleString(Encoding.Latin1.GetBytes(line.Replace('\r', ' '))));
    }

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

    private static IQueryRequest ReadHybrid(CommandContext context, in RequestArguments request, IndexDefinition index) =>
        HybridRequest.Parse(request, index, SettingsOf(context.Settings), context.Indexes.Cursors, CursorCommands.OwnerOf(context));

    private static ProfiledRequest ReadProfile(CommandContext context, in RequestArguments request, IndexDefinition index)
    {
        OwnedRequestArguments inner = ProfiledRequest.Unwrap(request, out string kind);
        RequestReader read = kind == "SEARCH" ? ReadSearch : kind == "HYBRID" ? ReadHybrid : ReadAggregate;
        IQueryRequest profiled = read(context, inner.View, index);
        return profiled is AggregateRequest { OpensCursor: true } or HybridRequest { OpensCursor: true }
            ? throw new SearchException("FT.PROFILE does not support cursor")
            : new(profiled, index);
    }

    private static string ExplanationOf(CommandContext context)
    {
        IndexDefinition index = FindIndex(context).Definition;
        return QueryExplanation.Of(ReadSearch(context, context.Args, index).Query, index);
    }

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
