using System.Buffers;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;
using AkkaKv.Search.Aggregation;
using AkkaKv.Search.Aggregation.Planning;
using AkkaKv.Search.Aggregation.Running;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Expressions;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Matching;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Hybrid;

/// <summary>FT.HYBRID. Each shard sends its best documents of both searches with their fields, and the fusion ranks those of all shards.</summary>
public sealed class HybridRequest : IQueryRequest
{
    private readonly HybridPlan _plan;
    private readonly CursorTable _cursors;

    private HybridRequest(HybridPlan plan, CursorTable cursors) => (_plan, _cursors) = (plan, cursors);

    /// <inheritdoc/>
    public Query Query => _plan.Text;

    /// <inheritdoc/>
    public bool UsesScores => true;

    /// <inheritdoc/>
    public long? TimeoutMs => _plan.TimeoutMs;

    /// <summary>Whether the request has WITHCURSOR.</summary>
    public bool OpensCursor => _plan.Cursors is not null;

    /// <summary>Reads a whole request, from the command's name on. The parameters are those of <see cref="AggregateRequest.Parse"/>.</summary>
    public static IQueryRequest Parse(in RequestArguments arguments, IndexDefinition definition, QuerySettings settings, CursorTable cursors, string user) =>
        new HybridRequest(new HybridParser(definition, settings, user).Parse(arguments), cursors);

    /// <inheritdoc/>
    public IEnumerable<WorkYieldPoint> Answer(SearchIndex index, QueryExecutionContext scope) => Reply(scope, run => Collect(run, index, scope));

    /// <inheritdoc/>
    public IEnumerable<WorkYieldPoint> AnswerPart(SearchIndex index, QueryExecutionContext scope, IBufferWriter<byte> part) =>
        Run(scope, run => Collect(run, index, scope).Concat(run.Export(part)));

    /// <inheritdoc/>
    public IEnumerable<WorkYieldPoint> Merge(IReadOnlyList<ReadOnlyMemory<byte>> parts, QueryExecutionContext scope) =>
        Reply(scope, run => parts.SelectMany(run.Import));

    /// <summary>Adds the matches with the lowest costs to <paramref name="chosen"/>.</summary>
    private static IEnumerable<WorkYieldPoint> Choose(
        QueryMatcher matcher, DocumentTable documents, int count, Func<ScoredDocumentMatch, double> costOf, HashSet<int> chosen)
    {
        var worstFirst = new PriorityQueue<int, (double Cost, int Document)>(Comparer<(double Cost, int Document)>.Create((left, right) =>
            right.Cost.CompareTo(left.Cost) is not 0 and int order
                ? order
                : ResultKeyTieBreaker.Compare(documents.KeyOf(right.Document), documents.KeyOf(left.Document))));
        foreach (WorkYieldPoint step in matcher.Run(Offer))
        {
            yield return step;
        }

        chosen.UnionWith(worstFirst.UnorderedItems.Select(item => item.Element));

        bool Offer(ScoredDocumentMatch match)
        {
            if (worstFirst.Count < count)
            {
                worstFirst.Enqueue(match.Document, (costOf(match), match.Document));
            }
            else
            {
                worstFirst.EnqueueDequeue(match.Document, (costOf(match), match.Document));
            }

            return true;
        }
    }

    private IEnumerable<WorkYieldPoint> Reply(QueryExecutionContext scope, Func<PipelineRun, IEnumerable<WorkYieldPoint>> fill) =>
        _plan.Cursors is var (options, vectorPipeline)
            ? OpenCursors(scope, fill, options, [_plan.Pipeline, vectorPipeline])
            : Run(scope, run => fill(run).Concat(Finish(run, scope, scope.ReadClockMs())));

    private IEnumerable<WorkYieldPoint> OpenCursors(
        QueryExecutionContext scope, Func<PipelineRun, IEnumerable<WorkYieldPoint>> fill, CursorOptions options, AggregationPipeline[] pipelines)
    {
        using var textMemory = new SharedQueryMemoryBudget.QueryMemoryReservation(scope.Memory);
        using var vectorMemory = new SharedQueryMemoryBudget.QueryMemoryReservation(scope.Memory);
        List<AggregateResult> lists = [];
        foreach ((AggregationPipeline pipeline, var memory) in pipelines.Zip([textMemory, vectorMemory]))
        {
            var run = new PipelineRun(pipeline, new AggregationBudget(AggregateLimits.QueryBytesMax, memory));
            foreach (WorkYieldPoint step in fill(run).Concat(run.Finish()))
            {
                yield return step;
            }

            lists.Add(new AggregateResult(pipeline, run.Rows, run.Total, isCounted: true, budget: null));
        }

        List<long> ids = _cursors.OpenUnread(lists, options, scope);
        scope.Reply.Map(3);
        scope.Reply.SimpleString("SEARCH"u8);
        scope.Reply.Integer(ids[0]);
        scope.Reply.SimpleString("VSIM"u8);
        scope.Reply.Integer(ids[1]);
        scope.Reply.Literal("+warnings\r\n*0\r\n"u8);
    }

    private IEnumerable<WorkYieldPoint> Run(QueryExecutionContext scope, Func<PipelineRun, IEnumerable<WorkYieldPoint>> steps)
    {
        using var memory = new SharedQueryMemoryBudget.QueryMemoryReservation(scope.Memory);
        foreach (WorkYieldPoint step in steps(new PipelineRun(_plan.Pipeline, new AggregationBudget(AggregateLimits.QueryBytesMax, memory))))
        {
            yield return step;
        }
    }

    private IEnumerable<WorkYieldPoint> Collect(PipelineRun run, SearchIndex index, QueryExecutionContext scope)
    {
        using var text = new QueryMatcher(index, _plan.Text, scope, _plan.Scorer);
        using var vector = new QueryMatcher(index, _plan.Vector, scope, Scorer.None);
        HashSet<int> byText = [], byVector = [];
        foreach (WorkYieldPoint step in Choose(text, index.Documents, _plan.Fusion.Window, match => -match.Score, byText)
            .Concat(Choose(vector, index.Documents, _plan.Fusion.VectorWindow, match => match.Distances[0], byVector))
            .Concat(run.Collect(index, scope, byText.Union(byVector).Select(document => (document, ScoresOf(document))))))
        {
            yield return step;
        }

        // A document may have changed since it was chosen. Its row has the scores of the content that is loaded.
        ExpressionValue[]? ScoresOf(int document)
        {
            ExpressionValue score = byText.Contains(document) && text.Recheck(document, out var match) ? ExpressionValue.Of(match.Score) : default;
            ExpressionValue distance = byVector.Contains(document) && vector.Recheck(document, out match) ? ExpressionValue.Of(match.Distances[0]) : default;
            return score.IsNullOrMissing && distance.IsNullOrMissing ? null : [score, distance];
        }
    }

    private IEnumerable<WorkYieldPoint> Finish(PipelineRun run, QueryExecutionContext scope, double startedMs)
    {
        foreach (WorkYieldPoint step in run.Finish())
        {
            yield return step;
        }

        ReplyWriter reply = scope.Reply;
        var result = new AggregateResult(_plan.Pipeline, run.Rows, run.Total, isCounted: true, run.Budget);
        reply.Map(4);
        reply.SimpleString("total_results"u8);
        reply.Integer(run.Total);
        reply.SimpleString("results"u8);
        reply.Array(result.Count);
        foreach (WorkYieldPoint step in result.WriteRows(reply, 0, result.Count, isWrapped: false))
        {
            yield return step;
        }

        reply.Literal("+warnings\r\n*0\r\n+execution_time\r\n"u8);
        reply.Double(Math.Round(scope.ReadClockMs() - startedMs, 6));
    }
}
