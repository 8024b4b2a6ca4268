using System.Buffers;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Searching;

/// <summary>A parsed FT.SEARCH request.</summary>
public sealed class SearchRequest : IQueryRequest
{
    private readonly SearchPlan _plan;

    private SearchRequest(SearchPlan plan) => _plan = plan;

    /// <inheritdoc/>
    public Query Query => _plan.Query;

    /// <inheritdoc/>
    public bool UsesScores => _plan.Scorer != Scorer.None;

    /// <inheritdoc/>
    public long? TimeoutMs => _plan.TimeoutMs;

    /// <summary>Reads a whole request, from the command's name on. The result keeps nothing of <paramref name="arguments"/>.</summary>
    /// <exception cref="SearchException">The request is wrong, or has an option that is not supported.</exception>
    public static IQueryRequest Parse(in RequestArguments arguments, IndexDefinition definition, QuerySettings settings) =>
        new SearchRequest(new SearchParser(definition, settings).Parse(arguments));

    /// <inheritdoc/>
    public IEnumerable<WorkYieldPoint> Answer(SearchIndex index, QueryExecutionContext scope) =>
        Search(index, scope, _plan.Offset, _plan.Count, page => SearchReply.Write(scope.Reply, _plan, page.Total, page.Rows));

    /// <inheritdoc/>
    public IEnumerable<WorkYieldPoint> AnswerPart(SearchIndex index, QueryExecutionContext scope, IBufferWriter<byte> part) =>
        Search(index, scope, 0, _plan.RowsPerShard, page => SearchPartialResults.Write(part, page.Total, page.Rows));

    /// <inheritdoc/>
    public IEnumerable<WorkYieldPoint> Merge(IReadOnlyList<ReadOnlyMemory<byte>> parts, QueryExecutionContext scope) =>
        SearchPartialResults.Merge(parts, _plan, scope);

    private IEnumerable<WorkYieldPoint> Search(
        SearchIndex index, QueryExecutionContext scope, int offset, int count, Func<ResultPageSearch, IEnumerable<WorkYieldPoint>> write)
    {
        using var memory = new SharedQueryMemoryBudget.QueryMemoryReservation(scope.Memory);
        var page = new ResultPageSearch(_plan, index, scope, memory);
        foreach (WorkYieldPoint step in page.Run(offset, count))
        {
            yield return step;
        }

        foreach (WorkYieldPoint step in write(page))
        {
            yield return step;
        }
    }
}
