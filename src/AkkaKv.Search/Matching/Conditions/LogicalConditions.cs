using AkkaKv.Search.Execution;
using AkkaKv.Search.Queries;

namespace AkkaKv.Search.Matching.Conditions;

internal sealed class MatchAllCondition(MatchContext context, double weight) : QueryMatchCondition(context, weight)
{
    public override double Score() => Context.Scoring.OfTerm(Weight, 1, 1, Context.Record);

    public override bool Test()
    {
        Context.Spend(1);
        return true;
    }
}

internal sealed class NotCondition(MatchContext context, QueryMatchCondition child) : QueryMatchCondition(context, weight: 0)
{
    public override ConditionCost Cost { get; } = child.Cost;

    public override bool Test() => !child.Test();
}

/// <summary>A query condition that combines the scores, word positions and distances of its matching children.</summary>
internal abstract class CompositeCondition(MatchContext context, double weight, QueryMatchCondition[] children) : QueryMatchCondition(context, weight)
{
    public override ConditionCost Cost { get; } = children.Length == 0 ? ConditionCost.Lookup : children.Max(child => child.Cost);

    protected QueryMatchCondition[] Children => children;

    /// <summary>The child conditions that matched the most recently tested document, in the query's order.</summary>
    protected List<QueryMatchCondition> Matched { get; } = [.. children];

    protected WordProximityCalculator Proximity => field ??= new WordProximityCalculator(Context);

    public override double Score()
    {
        double sum = 0;
        foreach (QueryMatchCondition child in Matched)
        {
            sum = Add(sum, child.Score());
        }

        return Weight * sum;
    }

    public override void AddPositions(List<int> positions)
    {
        foreach (QueryMatchCondition child in Matched)
        {
            child.AddPositions(positions);
        }
    }

    public override ScoreExplanation Explain() => Matched is [var only] && Weight == 1
        ? only.Explain()
        : new(
            FormattableString.Invariant($"(Weight {Weight:F2} * children BM25 {Matched.Sum(child => child.Score()):F2})"),
            [.. Matched.Select(child => child.Explain())]);

    public override void AddMatchedTerms(HashSet<int> terms) => Matched.ForEach(child => child.AddMatchedTerms(terms));

    public override int WordDistance() => Proximity.DistanceOf(Matched);

    public override void AddDistances(string[] names, double[] distances)
    {
        foreach (QueryMatchCondition child in Matched)
        {
            child.AddDistances(names, distances);
        }
    }

    public override IEnumerable<WorkYieldPoint> VisitScoredTerms(Action<int> visit) => children.SelectMany(child => child.VisitScoredTerms(visit));

    protected virtual double Add(double sum, double score) => sum + score;
}

internal sealed class OptionalClauseCondition(MatchContext context, double weight, QueryMatchCondition child) : CompositeCondition(context, weight, [child])
{
    public override bool Test()
    {
        Matched.Clear();
        if (Children[0].Test())
        {
            Matched.Add(Children[0]);
        }

        return true;
    }
}

internal sealed class AndCondition(MatchContext context, AndQueryNode node, QueryMatchCondition[] children) : CompositeCondition(context, node.Weight, children)
{
    private readonly QueryMatchCondition[] _cheapestFirst = [.. children.OrderBy(child => child.Cost)];

    public override IReadOnlyList<byte[]>? NeededTerms { get; } = children.Select(child => child.NeededTerms).FirstOrDefault(terms => terms is not null);

    /// <summary>
    /// For an AND, take the candidate documents from the operand that has the fewest. The other operands are only tested against those candidates.
    /// </summary>
    public override IEnumerable<WorkYieldPoint> Plan(long limit)
    {
        Candidates = null;
        foreach (QueryMatchCondition child in _cheapestFirst)
        {
            foreach (WorkYieldPoint step in child.Plan(Math.Min(limit, Candidates?.Count ?? limit)))
            {
                yield return step;
            }

            if (child.Candidates?.Count < (Candidates?.Count ?? long.MaxValue))
            {
                Candidates = child.Candidates;
            }

            if (Context.Meter.EndsStep(8))
            {
                yield return default;
            }
        }
    }

    public override bool Test()
    {
        foreach (QueryMatchCondition child in _cheapestFirst)
        {
            if (!child.Test())
            {
                return false;
            }
        }

        return (node.Slop is null && !node.IsInOrder) || Proximity.IsWithin(Matched, node.Slop ?? int.MaxValue, node.IsInOrder, node.IsPhrase);
    }
}

internal sealed class OrCondition(MatchContext context, double weight, QueryMatchCondition[] children) : CompositeCondition(context, weight, children)
{
    private const int NeededTermsMax = 8;

    private readonly OrBranchTermIndex? _index = children.Length >= OrBranchTermIndex.AlternativesMin ? new OrBranchTermIndex(children) : null;

    public override IReadOnlyList<byte[]>? NeededTerms { get; } =
        children.Sum(child => child.NeededTerms?.Count ?? NeededTermsMax + 1) <= NeededTermsMax ? [.. children.SelectMany(child => child.NeededTerms!)] : null;

    public override IEnumerable<WorkYieldPoint> Plan(long limit)
    {
        Candidates = null;
        List<CandidateDocuments> sources = [];
        foreach (QueryMatchCondition child in Children)
        {
            foreach (WorkYieldPoint step in child.Plan(limit))
            {
                yield return step;
            }

            if (child.Candidates is null)
            {
                yield break;
            }

            sources.Add(child.Candidates);
            if (Context.Meter.EndsStep(8))
            {
                yield return default;
            }
        }

        Candidates = CandidateDocuments.Union(sources);
    }

    protected override double Add(double sum, double score) => Context.Scoring.AddAlternative(sum, score);

    /// <summary>
    /// Test all alternatives of an OR, even after one has matched, because each matching one contributes to the document's score and matched word positions.
    /// </summary>
    public override bool Test()
    {
        Matched.Clear();
        List<int>? possible = _index?.FindPossible(Context);
        for (int i = 0; i < (possible?.Count ?? Children.Length); i++)
        {
            QueryMatchCondition child = Children[possible?[i] ?? i];
            if (child.Test())
            {
                Matched.Add(child);
            }
        }

        return Matched.Count > 0;
    }
}
