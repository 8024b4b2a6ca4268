using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Queries;

namespace AkkaKv.Search.Matching.Conditions;

/// <summary>How costly it is to test a search condition or to find its candidate documents. An AND query evaluates its cheapest condition first.</summary>
internal enum ConditionCost
{
    Lookup,
    Pattern,
    Vector,
}

/// <summary>
/// An executable part of a search query. It lists candidate documents, and tests whether a document matches by reading the document's indexed data. Methods
/// called after <see cref="Test"/> apply to the document just tested, and may be called only if it matched.
/// </summary>
internal abstract class QueryMatchCondition(MatchContext context, double weight)
{
    /// <summary>
    /// The documents that may match this search condition, set by <see cref="Plan"/>; null if all documents must be tested or there are too many candidates.
    /// </summary>
    public CandidateDocuments? Candidates { get; protected set; }

    public virtual ConditionCost Cost => ConditionCost.Lookup;

    /// <summary>A short list of search terms such that every matching document contains at least one of them; null if the condition has no such list.</summary>
    public virtual IReadOnlyList<byte[]>? NeededTerms => null;

    protected MatchContext Context => context;

    protected double Weight => weight;

    public static QueryMatchCondition Of(QueryNode node, MatchContext context) => node switch
    {
        MatchAllQueryNode => new MatchAllCondition(context, node.Weight),
        MatchNothingQueryNode => new OrCondition(context, node.Weight, []),
        AndQueryNode and => new AndCondition(context, and, [.. and.Children.Select(child => Of(child, context))]),
        OrQueryNode or => new OrCondition(context, node.Weight, [.. or.Children.Select(child => Of(child, context))]),
        NotQueryNode not => new NotCondition(context, Of(not.Child, context)),
        OptionalQueryNode optional => new OptionalClauseCondition(context, node.Weight, Of(optional.Child, context)),
        WordQueryNode word => OfWord(word, context),
        TagQueryNode tag => new OrCondition(context, node.Weight, [.. tag.Patterns.Select(pattern => OfTag(tag, pattern, context))]),
        NumericRangeQueryNode range => new RangeCondition(context, range),
        GeoRadiusQueryNode circle => new CircleCondition(context, circle),
        GeoShapeQueryNode shape => new ShapeCondition(context, shape),
        VectorRangeQueryNode range => new VectorRangeCondition(context, range),
        MissingFieldQueryNode missing => new MissingFieldCondition(context, missing),
        InKeysQueryNode keys => new InKeysCondition(context, keys),
        _ => throw new ArgumentException($"{node.GetType().Name} cannot be matched.", nameof(node)),
    };

    public abstract bool Test();

    /// <summary>
    /// Finds the documents that may match this condition (<see cref="Candidates"/>). It may give up once there are more than <paramref name="limit"/>, because
    /// the caller then has a cheaper source of candidates.
    /// </summary>
    public virtual IEnumerable<WorkYieldPoint> Plan(long limit) => [];

    public virtual double Score() => 0;

    /// <summary>Explains <see cref="Score"/>, for the scorer BM25STD.</summary>
    public virtual ScoreExplanation Explain() => new(FormattableString.Invariant($"({Score():F2} = a condition without a word)"));

    /// <summary>Adds to the list the positions in the document of the words that this condition matched, in any order.</summary>
    public virtual void AddPositions(List<int> positions)
    {
    }

    /// <summary>Adds the ids of the document's words and stems that this condition matched.</summary>
    public virtual void AddMatchedTerms(HashSet<int> terms)
    {
    }

    /// <summary>How far apart the matched words are in the document, which affects its score; see <see cref="WordProximityCalculator.DistanceOf"/>.</summary>
    public virtual int WordDistance() => 1;

    /// <summary>Records the tested document's vector distance for each VECTOR_RANGE clause that it has matched.</summary>
    public virtual void AddDistances(string[] names, double[] distances)
    {
    }

    /// <summary>Calls <paramref name="visit"/> with the id of each term whose inverse document frequency can affect a score.</summary>
    public virtual IEnumerable<WorkYieldPoint> VisitScoredTerms(Action<int> visit) => [];

    /// <summary>
    /// Builds the condition for a query word, which matches any of its <see cref="WordForms"/>.
    /// </summary>
    private static QueryMatchCondition OfWord(WordQueryNode node, MatchContext context)
    {
        if (node.Pattern.Kind != TermPatternKind.Exact)
        {
            return new WordPatternCondition(context, node);
        }

        QueryMatchCondition[] forms =
            [.. WordForms.Of(node, context.Index.TextFields).Select(form => new WordCondition(context, node.Weight, form.Term, form.Fields))];
        return forms is [var only] ? only : new OrCondition(context, 1, forms);
    }

    private static QueryMatchCondition OfTag(TagQueryNode node, TermPattern pattern, MatchContext context) => pattern.Kind == TermPatternKind.Exact
        ? new TagCondition(context, node.Field, pattern.Text)
        : new TagPatternCondition(context, node.Field, pattern);
}
