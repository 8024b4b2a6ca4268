using AkkaKv.Search.Documents;
using AkkaKv.Search.Queries;
using NetTopologySuite.Geometries;
using NetTopologySuite.Operation.RelateNG;

namespace AkkaKv.Search.Shapes;

/// <summary>The shape of a query, prepared for comparisons with many indexed shapes.</summary>
/// <remarks>
/// The library looks only at the edges near the indexed shape, but may compare all pairs of them. An <see cref="EdgeSweep"/> visits every edge once. Each
/// comparison takes the way whose worst case is cheaper.
/// </remarks>
internal sealed class QueryShape
{
    private const int QueryBit = 1;
    private const int IndexedBit = 2;
    private const int BothBits = QueryBit | IndexedBit;
    private const int EdgesPerRun = 32;

    // About how many comparisons a sweep takes for each edge.
    private const int SweepCostPerEdge = 16;

    private readonly RelateNG _prepared;
    private readonly List<PolygonEdge> _edges;

    // The rectangle around each run of consecutive edges.
    private readonly ShapeBounds[] _runs;

    public QueryShape(ReadOnlySpan<byte> shape)
    {
        Geometry geometry = ShapeParser.GeometryOf(shape);
        _prepared = RelateNG.Prepare(geometry);
        _edges = geometry is Polygon polygon ? PolygonEdge.AllOf(polygon, QueryBit) : [];
        _runs = [.. _edges.Select(edge => edge.Bounds).Chunk(EdgesPerRun).Select(run => run.Aggregate((all, one) => all.Including(one)))];
    }

    /// <summary>Whether an indexed shape lies within this one, contains it, or intersects it.</summary>
    public bool Matches(ReadOnlySpan<byte> shape, ShapeRelation relation, QueryYieldCounter meter)
    {
        Geometry geometry = ShapeParser.GeometryOf(shape);
        if (geometry is Polygon polygon && _edges.Count > 0)
        {
            // The library also locates each hole in the query, which can take a pass over all its edges.
            long near = CountEdgesNear(ShapeBounds.Of(shape)) + polygon.NumPoints;
            long libraryCost = (near * near / 4) + ((long)polygon.NumInteriorRings * _edges.Count);
            if (libraryCost > SweepCostPerEdge * (_edges.Count + polygon.NumPoints))
            {
                var sweep = new EdgeSweep([.. _edges, .. PolygonEdge.AllOf(polygon, IndexedBit)]);
                bool matches = relation == ShapeRelation.Intersects
                    ? Intersect(sweep)
                    : IsCovered(sweep, relation == ShapeRelation.Within ? IndexedBit : QueryBit);
                meter.Add(_edges.Count + sweep.Comparisons);
                return matches;
            }

            meter.Add(libraryCost);
        }

        return _prepared.Evaluate(geometry, relation switch
        {
            ShapeRelation.Within => RelatePredicate.Contains(),
            ShapeRelation.Contains => RelatePredicate.Within(),
            _ => RelatePredicate.Intersects(),
        });
    }

    private static bool Intersect(EdgeSweep sweep)
    {
        while (sweep.MoveNext())
        {
            int owners = 0;
            foreach (int edge in sweep.Arriving)
            {
                owners |= sweep[edge].Owner;
            }

            foreach (int edge in sweep.Leaving)
            {
                owners |= sweep[edge].Owner | sweep.OwnersAbove(edge);
            }

            if (owners == BothBits)
            {
                return true;
            }
        }

        return sweep.HasCrossing;
    }

    /// <summary>Whether no area belongs to the inner polygon alone.</summary>
    private static bool IsCovered(EdgeSweep sweep, int innerBit)
    {
        while (sweep.MoveNext())
        {
            for (int position = 0; position < sweep.Leaving.Length; position++)
            {
                if (sweep.OwnersAbove(sweep.Leaving[position]) == innerBit && !sweep.OverlapsNext(position))
                {
                    return false;
                }
            }
        }

        return !sweep.HasCrossing;
    }

    private int CountEdgesNear(ShapeBounds bounds)
    {
        int count = 0;
        foreach (ShapeBounds run in _runs)
        {
            count += run.Meets(bounds) ? EdgesPerRun : 0;
        }

        return Math.Min(count, _edges.Count);
    }
}
