using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Shapes;

namespace AkkaKv.Search.Matching.Conditions;

/// <summary>A query condition on a GEOSHAPE field. The western edges give the candidates, and the rectangles around the shapes decide most of them.</summary>
/// <remarks>WITHIN reads the shapes whose western edge lies in the query's longitudes. The other relations read all shapes up to there, or all.</remarks>
internal sealed class ShapeCondition(MatchContext context, GeoShapeQueryNode node) : QueryMatchCondition(context, node.Weight)
{
    private const int UnitsPerComparison = 100;

    private readonly ShapeBounds _bounds = ShapeBounds.Of(node.Shape);
    private readonly QueryShape _query = new(node.Shape);

    public override ConditionCost Cost => ConditionCost.Pattern;

    public override IEnumerable<WorkYieldPoint> Plan(long limit)
    {
        (double min, double max) = node.Relation switch
        {
            ShapeRelation.Within => (_bounds.West, _bounds.East),
            ShapeRelation.Contains => (double.MinValue, _bounds.West),
            ShapeRelation.Intersects => (double.MinValue, _bounds.East),
            _ => (double.MinValue, double.MaxValue),
        };
        Candidates = CandidateDocuments.OfRange(Context.Index.Inverted.NumbersOf(node.Field)!, min, max, Context.Meter);
        return [];
    }

    public override double Score() => Context.Scoring.OfValue(Weight, Context.Record);

    public override bool Test()
    {
        Context.Spend(2);
        if (Context.HasExpired(node.Field.Number) || !Context.Record.TryGet(node.Field.Number, IndexedFieldDataKind.SortText, out ReadOnlySpan<byte> shape))
        {
            return false;
        }

        var bounds = ShapeBounds.Of(shape);
        return node.Relation switch
        {
            ShapeRelation.Within => _bounds.Covers(bounds) && Matches(shape, ShapeRelation.Within),
            ShapeRelation.Contains => bounds.Covers(_bounds) && Matches(shape, ShapeRelation.Contains),
            _ => (bounds.Meets(_bounds) && Matches(shape, ShapeRelation.Intersects)) == (node.Relation == ShapeRelation.Intersects),
        };
    }

    private bool Matches(ReadOnlySpan<byte> shape, ShapeRelation relation)
    {
        Context.Spend(UnitsPerComparison + (shape.Length / 4));
        return _query.Matches(shape, relation, Context.Meter);
    }
}
