using AkkaKv.Search.Execution;
using AkkaKv.Search.Queries;

namespace AkkaKv.Search.Matching.Conditions;

internal sealed class AllCondition(MatchContext context, double weight) : Condition(context, weight)
{
    public override double Score() => Context.Scoring.OfTerm(Weight, 1, 1, Context.Record);

    protected override bool Evaluate() => true;
}

internal sealed class NotCondition(MatchContext context, Condition child) : Condition(context, weight: 0)
{
    public override Effort Effort { get; } = child.Effort;

    protected override bool Evaluate() => !child.Test();
}

/// <summary>Has the scores, words and distances of those children that match.</summary>
internal abstract class ParentCondition(MatchContext context, double weight, Condition[] children) : Condition(context, weight)
{
    public override Effort Effort { get; } = children.Length == 0 ? Effort.Lookup : children.Max(child => child.Effort);

    protected Condition[] Children => children;

    protected Proximity Proximity => field ??= new Proximity(Context);

    public override double Score()
    {
        double sum = 0;
        foreach (Condition child in children)
        {
            sum = child.IsMatch ? Add(sum, child.Score()) : sum;
        }

        return Weight * sum;
    }

    public override void AddPositions(List<int> positions)
    {
        foreach (Condition child in children)
        {
            if (child.IsMatch)
            {
                child.AddPositions(positions);
            }
        }
    }

    public override int WordDistance() => Proximity.DistanceOf(children);

    public override void AddDistances(string[] names, double[] distances)
    {
        foreach (Condition child in children)
        {
            if (child.IsMatch)
            {
                child.AddDistances(names, distances);
            }
        }
    }

    public override IEnumerable<Step> VisitScoredTerms(Action<int> visit) => children.SelectMany(child => child.VisitScoredTerms(visit));

    protected virtual double Add(double sum, double score) => sum + score;
}

internal sealed class OptionalCondition(MatchContext context, double weight, Condition child) : ParentCondition(context, weight, [child])
{
    protected override bool Evaluate()
    {
        Children[0].Test();
        return true;
    }
}

internal sealed class AndCondition(MatchContext context, AndNode node, Condition[] children) : ParentCondition(context, node.Weight, children)
{
    private readonly Condition[] _cheapestFirst = [.. children.OrderBy(child => child.Effort)];

    /// <summary>Only the child with the fewest candidates is read. The others are tested on those.</summary>
    public override IEnumerable<Step> Plan(long limit)
    {
        Candidates = null;
        foreach (Condition child in _cheapestFirst)
        {
            foreach (Step step in child.Plan(Math.Min(limit, Candidates?.Count ?? limit)))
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

    protected override bool Evaluate()
    {
        foreach (Condition child in _cheapestFirst)
        {
            if (!child.Test())
            {
                return false;
            }
        }

        return (node.Slop is null && !node.IsInOrder) || Proximity.IsWithin(Children, node.Slop ?? int.MaxValue, node.IsInOrder);
    }
}

internal sealed class OrCondition(MatchContext context, double weight, Condition[] children) : ParentCondition(context, weight, children)
{
    public override IEnumerable<Step> Plan(long limit)
    {
        Candidates = null;
        List<CandidateSource> sources = [];
        foreach (Condition child in Children)
        {
            foreach (Step step in child.Plan(limit))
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

        Candidates = CandidateSource.Union(sources);
    }

    protected override double Add(double sum, double score) => Context.Scoring.AddAlternative(sum, score);

    /// <summary>Tests all children, because each that matches has its share in the score and the positions.</summary>
    protected override bool Evaluate()
    {
        bool isMatch = false;
        foreach (Condition child in Children)
        {
            isMatch |= child.Test();
        }

        return isMatch;
    }
}
