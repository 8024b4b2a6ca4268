using AkkaKv.Commands.Execution;
using AkkaKv.Commands.Parameters;
using AkkaKv.Commands.Search;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Searching;

namespace AkkaKv.Commands.Handlers.Search;

/// <summary>FT.SEARCH and FT.AGGREGATE.</summary>
internal static class QueryCommands
{
    public static void Search(CommandContext context)
    {
        CatalogEntry entry = FindIndex(context);
        Run(context, entry, SearchRequest.Parse(context.Args, entry.Definition, context.Settings.Get(Setting.SearchDefaultDialect)));
    }

    /// <summary>The name is not the error's first word, which clients and routers take for its kind.</summary>
    private static CatalogEntry FindIndex(CommandContext context) => context.FindIndex(1, $"No such index {ErrorText.Shown(context.Args[1])}");

    private static void Run(CommandContext context, CatalogEntry entry, IQueryRequest request)
    {
        entry.Queries++;
        context.Engine.Queries.Run(context, entry, request.TimeoutMs, (reply, nowMs) => request.Answer(entry.Index, new QueryScope { NowMs = nowMs, Reply = reply }));
    }
}
