using System.Buffers;
using AkkaKv.Protocol;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Matching;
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
    public static IQueryRequest Parse(in Arguments arguments, IndexDefinition definition, int defaultDialect) =>
        new SearchRequest(new SearchParser(definition, defaultDialect).Parse(arguments));

    /// <inheritdoc/>
    public IEnumerable<WorkStep> Answer(SearchIndex index, QueryScope scope) =>
        Search(index, scope, _plan.Offset, _plan.Count, page => SearchReply.Write(scope.Reply, _plan, page.Total, page.Rows));

    /// <inheritdoc/>
    public IEnumerable<WorkStep> AnswerPart(SearchIndex index, QueryScope scope, IBufferWriter<byte> part) =>
        Search(index, scope, 0, _plan.RowsOfPart, page => SearchPartialResults.Write(part, page.Total, page.Rows));

    /// <inheritdoc/>
    public IEnumerable<WorkStep> Merge(IReadOnlyList<ReadOnlyMemory<byte>> parts, QueryScope scope) => SearchPartialResults.Merge(parts, _plan, scope);

    private IEnumerable<WorkStep> Search(SearchIndex index, QueryScope scope, int offset, int count, Func<ResultPageSearch, IEnumerable<WorkStep>> write)
    {
        using var memory = new QueryMemory.QueryMemoryReservation(scope.Memory);
        var page = new ResultPageSearch(_plan, index, scope, memory);
        foreach (WorkStep step in page.Run(offset, count))
        {
            yield return step;
        }

        foreach (WorkStep step in write(page))
        {
            yield return step;
        }
    }
}
