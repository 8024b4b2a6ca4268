using System.Buffers;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Search.Aggregation.Planning;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Expressions;
using AkkaKv.Search.Hybrid;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Matching;
using AkkaKv.Search.Queries;

namespace AkkaKv.Search.Aggregation.Running;

/// <summary>
/// One execution of an FT.AGGREGATE pipeline. Its first stage gets its rows from a local index or from the shards' partial results; later stages work the same
/// either way.
/// </summary>
internal sealed class PipelineRun
{
    // The format version of the partial aggregation results that shards send, so that servers with different formats refuse each other's results.
    private const ulong PartVersion = 1;

    // The cost in microseconds that is reported to the query matcher to make it yield after the current match. It exceeds the time that the matcher may run
    // between two yields.
    private const int StepMicroseconds = 200;

    private readonly AggregationPipeline _pipeline;
    private readonly AggregationBudget _budget;
    private readonly RowExpressionContext _evaluation = new();
    private RowCollector _collector;

    public PipelineRun(AggregationPipeline pipeline, AggregationBudget budget)
    {
        (_pipeline, _budget) = (pipeline, budget);
        _collector = CollectorOf(pipeline.Stages[0]);
    }

    public AggregationBudget Budget => _budget;

    /// <summary>The rows of the reply, after <see cref="Finish"/>.</summary>
    public RowSorter Rows => (RowSorter)_collector;

    /// <summary>The number of results before any LIMIT, after <see cref="Finish"/>.</summary>
    public long Total { get; private set; }

    /// <summary>
    /// A fingerprint of an aggregation pipeline's row layout, used to recognise a shard's partial result that belongs to a different pipeline.
    /// </summary>
    public static ulong ShapeOf(AggregationPipeline pipeline) =>
        (PartVersion << 48) | ((ulong)pipeline.Stages[0].Width << 32)
        | (pipeline.Stages[0].End is GroupByStageTerminator grouping ? ((ulong)grouping.Columns.Length << 16) | ((ulong)grouping.Reducers.Length + 1) : 0);

    /// <summary>
    /// Runs the aggregation pipeline's first stage on the documents that match the query. Each document is loaded as soon as it matches, so its row has the
    /// same content that the query matched.
    /// </summary>
    public IEnumerable<WorkYieldPoint> Collect(SearchIndex index, Query query, QueryExecutionContext scope, Scorer scorer)
    {
        PipelineStage stage = _pipeline.Stages[0];
        var row = new ExpressionValue[stage.Width];
        var loader = new DocumentLoader(_pipeline, index, scope.NowMs, _budget.Meter, scope.Memory);
        using var matcher = new QueryMatcher(index, query, scope, scorer);
        foreach (WorkYieldPoint step in matcher.Run(Accept))
        {
            yield return step;
        }

        bool Accept(ScoredDocumentMatch match)
        {
            Array.Clear(row);
            _evaluation.Begin(row);
            loader.Begin(match, _evaluation);
            Process(stage, loader);
            if (_budget.Meter.EndsStep(stage.Width))
            {
                matcher.Charge(StepMicroseconds);
            }

            return true;
        }
    }

    /// <summary>Runs the first stage on documents that the caller has chosen. The first columns of each row get the given values.</summary>
    public IEnumerable<WorkYieldPoint> Collect(SearchIndex index, QueryExecutionContext scope, IEnumerable<(int Document, ExpressionValue[]? Values)> chosen)
    {
        PipelineStage stage = _pipeline.Stages[0];
        var row = new ExpressionValue[stage.Width];
        var loader = new DocumentLoader(_pipeline, index, scope.NowMs, _budget.Meter, scope.Memory);
        foreach ((int document, ExpressionValue[]? values) in chosen)
        {
            if (values is not null)
            {
                Array.Clear(row);
                _evaluation.Begin(row);
                loader.Begin(new ScoredDocumentMatch(document, 0, []), _evaluation);
                values.CopyTo(row, AggregationPipeline.FirstColumn);
                Process(stage, loader);
            }

            // The caller has just matched the document again, at a cost that is not known here.
            yield return default;
        }
    }

    public IEnumerable<WorkYieldPoint> Export(IBufferWriter<byte> output)
    {
        var part = new PartialAggregateWriter(output, ShapeOf(_pipeline), _budget.Meter);
        foreach (WorkYieldPoint step in _collector.Export(part))
        {
            yield return step;
        }

        part.End();
    }

    public IEnumerable<WorkYieldPoint> Import(ReadOnlyMemory<byte> part) =>
        PartialAggregateReader.Read(part, ShapeOf(_pipeline), _collector, _pipeline.Stages[0].Width, _budget.Meter);

    /// <summary>Runs the remaining stages of the aggregation pipeline, after the first stage has received all its rows.</summary>
    public IEnumerable<WorkYieldPoint> Finish()
    {
        for (int next = 1; ; next++)
        {
            RowCollector source = _collector;
            foreach (WorkYieldPoint step in source.Finish())
            {
                yield return step;
            }

            Total = next == 1 || source is GroupByExecutor ? source.Total : Total;
            if (next == _pipeline.Stages.Length)
            {
                yield break;
            }

            PipelineStage stage = _pipeline.Stages[next];
            long sourceBytes = _budget.Bytes;
            var row = new ExpressionValue[stage.Width];
            _collector = CollectorOf(stage);
            for (int position = 0; position < source.Count; position++)
            {
                Array.Clear(row);
                _evaluation.Begin(row);
                source.Read(position, row);
                Total -= Process(stage, loader: null) ? 0 : 1;
                if (_budget.Meter.EndsStep(stage.Width))
                {
                    yield return default;
                }
            }

            _budget.Release(sourceBytes);
        }
    }

    private RowCollector CollectorOf(PipelineStage stage) => stage.End switch
    {
        GroupByStageTerminator grouping => new GroupByExecutor(grouping, _budget),
        FusionStageTerminator fusion => new FusionCollector(fusion, stage.Width, _budget),
        _ => new RowSorter((SortStageTerminator)stage.End, stage.Width, _budget),
    };

    /// <summary>
    /// Applies a pipeline stage's per-row operations (LOAD, APPLY and FILTER) to the current row. Returns false if one of them dropped the row.
    /// </summary>
    private bool Process(PipelineStage stage, DocumentLoader? loader)
    {
        bool passes = Run(stage.Steps, loader);
        if (passes && _collector.Offer(_evaluation.Row) && (loader is null || Run(_pipeline.LateLoads, loader)))
        {
            _collector.Add(_evaluation);
        }

        _budget.Meter.AddBytes(_evaluation.WorkBytes);
        return _evaluation.Failure is { } failure ? throw new SearchException(failure) : passes;
    }

    private bool Run(ReadOnlySpan<PipelineRowOperation> steps, DocumentLoader? loader)
    {
        foreach (PipelineRowOperation step in steps)
        {
            if (step is ApplyStep apply)
            {
                _evaluation.Row[apply.Column] = apply.Expression.Evaluate(_evaluation);
            }

            bool passes = step switch
            {
                FilterStep filter => filter.Expression.Evaluate(_evaluation).IsTrue,
                DocumentLoadStep load => loader!.TryLoad(load, _evaluation),
                _ => true,
            };
            if (!passes || !_evaluation.TrySpend(RowExpressionContext.OperationBytes))
            {
                return false;
            }
        }

        return true;
    }
}
