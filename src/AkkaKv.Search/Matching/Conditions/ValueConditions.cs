using AkkaKv.Keyspace.Geo;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Vectors;

namespace AkkaKv.Search.Matching.Conditions;

/// <summary>A query condition that holds if any value of a document's NUMERIC or GEO field passes a test.</summary>
internal abstract class NumberCondition(MatchContext context, double weight, FieldDefinition field, int unitsPerNumber) : QueryMatchCondition(context, weight)
{
    public override double Score() => Context.Scoring.OfValue(Weight, Context.Record);

    protected CandidateDocuments Between(double min, double max) =>
        Context.Index.Inverted.NumbersOf(field) is { } tree ? CandidateDocuments.OfRange(tree, min, max, Context.Meter) : CandidateDocuments.Nothing;

    protected abstract bool Accepts(double number);

    public override bool Test()
    {
        ReadOnlySpan<double> numbers = field.IsNotIndexed || Context.HasExpired(field.Number) ? default : Context.Record.NumbersOf(field.Number);
        Context.Spend(1 + ((long)numbers.Length * unitsPerNumber / 8));
        foreach (double number in numbers)
        {
            if (Accepts(number))
            {
                return true;
            }
        }

        return false;
    }
}

internal sealed class RangeCondition(MatchContext context, NumericRangeQueryNode node) : NumberCondition(context, node.Weight, node.Field, unitsPerNumber: 1)
{
    public override IEnumerable<WorkYieldPoint> Plan(long limit)
    {
        Candidates = Between(node.ExcludesMin ? Math.BitIncrement(node.Min) : node.Min, node.ExcludesMax ? Math.BitDecrement(node.Max) : node.Max);
        return [];
    }

    protected override bool Accepts(double number) =>
        (node.ExcludesMin ? number > node.Min : number >= node.Min) && (node.ExcludesMax ? number < node.Max : number <= node.Max);
}

/// <summary>
/// A query condition that matches GEO points inside a circle. As in Redis, a point is rounded to the center of its geohash cell, which is less than a metre
/// wide.
/// </summary>
internal sealed class CircleCondition(MatchContext context, GeoRadiusQueryNode node) : NumberCondition(context, node.Weight, node.Field, unitsPerNumber: 24)
{
    private readonly GeoPoint _center = new(node.Longitude, node.Latitude);

    public override IEnumerable<WorkYieldPoint> Plan(long limit)
    {
        Candidates = CandidateDocuments.Union(
            GeoCellCovering.Around(_center, node.RadiusMeters).ConvertAll(cell => Between(cell.FirstScore, cell.EndScore - 1)));
        return [];
    }

    protected override bool Accepts(double number) => GeoMath.Distance(_center, GeoCell.OfScore(number).Center) <= node.RadiusMeters;
}

internal sealed class VectorRangeCondition(MatchContext context, VectorRangeQueryNode node) : QueryMatchCondition(context, node.Weight)
{
    // The query planner estimates that a VECTOR_RANGE clause matches one in this many vectors. If another condition has fewer candidate documents, the query
    // checks those instead of searching the HNSW graph.
    private const int GraphShare = 16;

    private readonly VectorQuery _query = new(context.Index.VectorsOf(node.Field), node.Vector);

    // The radius is rounded to the floating-point precision of the field's distances, as it is in the vector range search.
    private readonly double _radius = node.Field.Type == VectorType.Float64 ? node.Radius : (float)node.Radius;
    private double _distance;

    public override ConditionCost Cost => ConditionCost.Vector;

    /// <summary>The cost of computing one vector distance, in the work units that decide when a query yields.</summary>
    public static int UnitsOf(VectorField field) => 2 + (field.StoredBytes / 256);

    public override IEnumerable<WorkYieldPoint> Plan(long limit)
    {
        int count = _query.Index.Count;
        long estimate = _query.Index.GraphCount > count / 2 ? (count + GraphShare - 1) / GraphShare : count;
        Candidates = CandidateDocuments.OfSearch(estimate, found => _query.Within(node.Radius, node.Epsilon, filter: null, hit =>
        {
            found(hit.Document);
            return true;
        }));
        return [];
    }

    public override double Score() => Context.Scoring.OfValue(Weight, Context.Record);

    public override void AddDistances(string[] names, double[] distances)
    {
        if (node.DistanceName is { } name)
        {
            distances[Array.IndexOf(names, name)] = _distance;
        }
    }

    public override bool Test()
    {
        Context.Spend(UnitsOf(node.Field) * _query.Index.ComparisonsOf(Context.Document));
        return !Context.HasExpired(node.Field.Number) && (_distance = _query.DistanceTo(Context.Document)) <= _radius;
    }
}

/// <summary>
/// The query condition for INKEYS. Its set of documents is built only during query planning, so the condition must be a direct operand of the query's outermost
/// AND.
/// </summary>
internal sealed class InKeysCondition(MatchContext context, InKeysQueryNode node) : QueryMatchCondition(context, weight: 0)
{
    private DocumentIdSet _documents = new();

    public override IEnumerable<WorkYieldPoint> Plan(long limit)
    {
        _documents = new DocumentIdSet();
        List<int> documents = [];
        foreach (byte[] key in node.Keys)
        {
            // Skip the id of a removed document, because the id may be reused for another key during this query.
            int document = Context.Index.Documents.Find(key);
            if (Context.Index.Documents.RecordOf(document).Exists && _documents.Add(document))
            {
                documents.Add(document);
            }

            if (Context.Meter.EndsStep(8 + (key.Length / 128)))
            {
                yield return default;
            }
        }

        Candidates = new CandidateDocuments(documents.Count, documents);
    }

    public override bool Test() => _documents.Contains(Context.Document);
}
