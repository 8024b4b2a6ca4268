using System.Buffers;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;
using AkkaKv.Search.Aggregation.Planning;
using AkkaKv.Search.Aggregation.Running;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Aggregation;

/// <summary>
/// A parsed FT.AGGREGATE. Each shard runs the pipeline up to the first GROUPBY, SORTBY, LIMIT or KNN, and returns the collected rows as its partial result.
/// </summary>
public sealed class AggregateRequest : IQueryRequest
{
    private const int DialectOfAllMatches = 3;

    private readonly Scorer _scorer;
    private readonly CursorTable _cursors;
    private readonly CursorOptions? _cursor;
    private readonly bool _isCounted;

    private AggregateRequest(AggregateParser parsed, Query query, IndexDefinition definition, QuerySettings settings, CursorTable cursors, string user)
    {
        Query = query;
        TimeoutMs = parsed.Options.TimeoutMs;
        Pipeline = new PipelineBuilder(definition, parsed.Options.Options.Parameters, settings.RepliesAsRedis8)
            .Build(query, parsed.AddsScores, parsed.Clauses);
        _scorer = parsed.AddsScores ? parsed.Options.Scorer : Scorer.None;
        _cursors = cursors;
        _cursor = parsed.Cursor is var (batchSize, idleMaxMs) ? new CursorOptions(definition.Name, user, batchSize, idleMaxMs, settings.IndexCursorsMax) : null;
        _isCounted = parsed.WithCount || parsed.Clauses.Exists(clause => clause is GroupClause or SortClause { Keys: not null } or SortClause { Count: 0 });
    }

    /// <inheritdoc/>
    public Query Query { get; }

    /// <inheritdoc/>
    public bool UsesScores => _scorer != Scorer.None;

    /// <inheritdoc/>
    public long? TimeoutMs { get; }

    /// <summary>Whether the request has WITHCURSOR.</summary>
    public bool OpensCursor => _cursor is not null;

    internal AggregationPipeline Pipeline { get; }

    /// <summary>The maximum memory that one run of the aggregation may hold, in bytes.</summary>
    internal long BytesMax { get; set; } = AggregateLimits.QueryBytesMax;

    /// <summary>Parses a whole FT.AGGREGATE request, including the command name. The result holds no references into <paramref name="arguments"/>.</summary>
    /// <param name="arguments">The arguments of FT.AGGREGATE.</param>
    /// <param name="definition">The definition of the queried index.</param>
    /// <param name="settings">The server's defaults and limits.</param>
    /// <param name="cursors">
    /// The table of open cursors, to which a query with WITHCURSOR adds its cursor. The cursor's id contains one of the hash slots in
    /// <see cref="QueryExecutionContext.Slots"/>.
    /// </param>
    /// <param name="user">The client's user name; only this user can read the query's cursor.</param>
    /// <exception cref="SearchException">The request is wrong, or has an option that is not supported.</exception>
    public static AggregateRequest Parse(in RequestArguments arguments, IndexDefinition definition, QuerySettings settings, CursorTable cursors, string user)
    {
        if (arguments.Count <= AggregateParser.QueryPosition)
        {
            throw new SearchException("No query string provided");
        }

        var parser = new AggregateParser(settings);
        parser.Read(arguments);
        QueryOptions options = parser.Options.Options;
        if (options.Dialect == DialectOfAllMatches && definition.On == DocumentType.Json)
        {
            throw new SearchException($"DIALECT {DialectOfAllMatches} is not supported on FT.AGGREGATE of JSON documents");
        }

        Query query = QueryParser.Parse(arguments[AggregateParser.QueryPosition], definition, options);
        return new AggregateRequest(parser, query, definition, settings, cursors, user);
    }

    /// <inheritdoc/>
    public IEnumerable<WorkYieldPoint> Answer(SearchIndex index, QueryExecutionContext scope) =>
        Run(scope, run => run.Collect(index, Query, scope, _scorer), run => run.Finish(), run => Write(run, scope));

    /// <inheritdoc/>
    public IEnumerable<WorkYieldPoint> AnswerPart(SearchIndex index, QueryExecutionContext scope, IBufferWriter<byte> part) =>
        Run(scope, run => run.Collect(index, Query, scope, _scorer), run => run.Export(part));

    /// <inheritdoc/>
    public IEnumerable<WorkYieldPoint> Merge(IReadOnlyList<ReadOnlyMemory<byte>> parts, QueryExecutionContext scope) =>
        Run(scope, run => parts.SelectMany(run.Import), run => run.Finish(), run => Write(run, scope));

    private IEnumerable<WorkYieldPoint> Run(QueryExecutionContext scope, params Func<PipelineRun, IEnumerable<WorkYieldPoint>>[] phases)
    {
        using var memory = new SharedQueryMemoryBudget.QueryMemoryReservation(scope.Memory);
        var run = new PipelineRun(Pipeline, new AggregationBudget(BytesMax, memory));
        foreach (WorkYieldPoint step in phases.SelectMany(phase => phase(run)))
        {
            yield return step;
        }
    }

    private IEnumerable<WorkYieldPoint> Write(PipelineRun run, QueryExecutionContext scope)
    {
        var result = new AggregateResult(Pipeline, run.Rows, run.Total, _isCounted, _cursor is null ? run.Budget : null);
        return _cursor is null ? result.Write(scope.Reply, 0, result.Count) : _cursors.Open(result, _cursor, scope);
    }
}
