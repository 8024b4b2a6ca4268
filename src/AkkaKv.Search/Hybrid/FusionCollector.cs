using AkkaKv.Search.Aggregation.Planning;
using AkkaKv.Search.Aggregation.Running;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Expressions;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Hybrid;

/// <summary>Collects the candidates of all shards for both lists of FT.HYBRID. Only then are their ranks known.</summary>
internal sealed class FusionCollector(FusionStageTerminator fusion, int width, AggregationBudget budget) : RowCollector
{
    // All rows have the same rank column, so this orders them by key, and the stable sorts below break ties by key.
    private readonly RowSorter _rows = new(new SortStageTerminator([], 0, null), width, budget);
    private readonly List<FusedRow> _fused = [];

    public override long Total => _fused.Count;

    public override int Count => _fused.Count;

    public override bool Offer(ExpressionValue[] row) => _rows.Offer(row);

    public override void Add(RowExpressionContext evaluation) => _rows.Add(evaluation);

    public override IEnumerable<WorkYieldPoint> Export(PartialAggregateWriter part) => _rows.Export(part);

    public override void Import(ref ExpressionValueReader record, bool isFirstOfPart) => _rows.Import(ref record, isFirstOfPart);

    public override IEnumerable<WorkYieldPoint> Finish()
    {
        List<FusedRow> all = [], byText = [], byVector = [];
        return _rows.Finish()
            .Concat(ReadCandidates(all, byText, byVector))
            .Concat(IncrementalSort.Sort(byText, (left, right) => right.Text.CompareTo(left.Text), budget.Meter))
            .Concat(IncrementalSort.Sort(byVector, (left, right) => left.Distance.CompareTo(right.Distance), budget.Meter))
            .Concat(Fuse(all, byText, byVector))
            .Concat(IncrementalSort.Sort(_fused, (left, right) => right.Score.CompareTo(left.Score), budget.Meter));
    }

    public override void Read(int position, ExpressionValue[] row)
    {
        FusedRow fused = _fused[position];
        _rows.Read(fused.Position, row);
        row[AggregationPipeline.RankColumn] = ExpressionValue.Of(position);
        row[FusionStageTerminator.TextColumn] = fused.IsInTextWindow ? ExpressionValue.Of(fused.Text) : default;
        row[FusionStageTerminator.VectorColumn] = fused.IsInVectorWindow ? ExpressionValue.Of(SimilarityOf(fused.Distance)) : default;
        row[FusionStageTerminator.ScoreColumn] = ExpressionValue.Of(fused.Score);
    }

    /// <summary>1 for equal vectors, and less for others.</summary>
    private double SimilarityOf(double distance) => fusion.Metric == VectorMetric.L2 ? 1 / (1 + distance) : 1 - (distance / 2);

    private IEnumerable<WorkYieldPoint> ReadCandidates(List<FusedRow> all, List<FusedRow> byText, List<FusedRow> byVector)
    {
        var row = new ExpressionValue[width];
        for (int position = 0; position < _rows.Count; position++)
        {
            _rows.Read(position, row);
            (ExpressionValue text, ExpressionValue distance) = (row[FusionStageTerminator.TextColumn], row[FusionStageTerminator.VectorColumn]);
            all.Add(new FusedRow(position, text.Number, distance.Number));
            (text.Kind == ExpressionValueKind.Number ? byText : null)?.Add(all[^1]);
            (distance.Kind == ExpressionValueKind.Number ? byVector : null)?.Add(all[^1]);
            if (budget.Meter.EndsStep(width))
            {
                yield return default;
            }
        }
    }

    private IEnumerable<WorkYieldPoint> Fuse(List<FusedRow> all, List<FusedRow> byText, List<FusedRow> byVector)
    {
        foreach ((int index, FusedRow row) in byText.Take(fusion.OmitsText ? 0 : fusion.Window).Index())
        {
            row.IsInTextWindow = true;
            row.Score += fusion.IsLinear ? fusion.TextWeight * row.Text : 1 / (fusion.Constant + index + 1);
        }

        yield return default;
        foreach ((int index, FusedRow row) in byVector.Take(fusion.VectorWindow).Index())
        {
            row.IsInVectorWindow = true;
            row.Score += fusion.IsLinear ? fusion.VectorWeight * SimilarityOf(row.Distance) : 1 / (fusion.Constant + index + 1);
        }

        yield return default;
        _fused.AddRange(all.Where(row => row.IsInTextWindow || row.IsInVectorWindow));
    }

    private sealed record FusedRow(int Position, double Text, double Distance)
    {
        public bool IsInTextWindow { get; set; }

        public bool IsInVectorWindow { get; set; }

        public double Score { get; set; }
    }
}
