using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Matching.Conditions;

/// <summary>A query condition that a document contains a given term.</summary>
internal abstract class TermCondition(MatchContext context, double weight, byte[] name) : QueryMatchCondition(context, weight)
{
    private long _termsVersion = -1;
    private double? _idf;

    public override IReadOnlyList<byte[]> NeededTerms => [name];

    /// <summary>
    /// The search term's current id in the index, or -1 if the index does not contain it. The id can change during a query, because terms are added and removed
    /// and their ids are reused.
    /// </summary>
    protected int Term
    {
        get
        {
            if (_termsVersion != Context.Terms.Version)
            {
                (field, _termsVersion) = (Context.Terms.Find(name), Context.Terms.Version);
            }

            return field;
        }
    }

    protected ReadOnlySpan<ulong> Occurrences => TermOccurrence.Find(Context.Record.Occurrences, Term);

    protected double Idf => _idf ??= Context.Scoring.IdfOf(Term);

    public override IEnumerable<WorkYieldPoint> Plan(long limit)
    {
        Candidates = Term < 0 ? CandidateDocuments.Nothing : CandidateDocuments.OfTerms(Context.Terms, [Term], Context.Terms.DocumentsOf(Term), Context.Meter);
        return [];
    }

    public override IEnumerable<WorkYieldPoint> VisitScoredTerms(Action<int> visit)
    {
        if (Term >= 0)
        {
            visit(Term);
        }

        if (Context.Meter.EndsStep(4))
        {
            yield return default;
        }
    }
}

/// <summary>A query condition that a word or stem occurs in one of the given text fields.</summary>
internal sealed class WordCondition(MatchContext context, double weight, byte[] name, UInt128 fields) : TermCondition(context, weight, name)
{
    public override double Score() => Context.ScoreOfWord(Weight, Idf, Occurrences);

    public override void AddPositions(List<int> positions) => Context.AddPositions(fields, Occurrences, positions);

    public override ScoreExplanation Explain() => Context.ExplainWord(Weight, Occurrences);

    public override void AddMatchedTerms(HashSet<int> terms) => terms.Add(Term);

    public override bool Test() => Context.IsAnyIn(fields, Occurrences);
}

internal sealed class TagCondition(MatchContext context, TagField field, byte[] tag)
    : TermCondition(context, weight: 1, IndexTermEncoding.Of(TermKind.Tag, field.Number, tag))
{
    public override double Score() => Context.Scoring.OfTerm(Weight, Idf, 1, Context.Record);

    public override bool Test()
    {
        Context.Spend(1);
        return !Occurrences.IsEmpty && !Context.HasExpired(field.Number);
    }
}

internal sealed class MissingFieldCondition(MatchContext context, MissingFieldQueryNode node)
    : TermCondition(context, node.Weight, IndexTermEncoding.Of(TermKind.Missing, node.Field.Number, default))
{
    public override IEnumerable<WorkYieldPoint> VisitScoredTerms(Action<int> visit) => [];

    public override bool Test()
    {
        Context.Spend(1);
        return !Occurrences.IsEmpty && (Context.Record.ExpiryOf(node.Field.Number) == Database.NoExpiry || Context.HasExpired(node.Field.Number));
    }
}

/// <summary>
/// A query condition that a document contains a term matching a pattern. The test compares the document's own terms with the pattern. Expanding the pattern to
/// all matching terms finds candidates, and is abandoned if there is a cheaper way. A short, complete expansion also spares the test its comparisons.
/// </summary>
internal abstract class PatternCondition(MatchContext context, double weight, TermExpansion expansion) : QueryMatchCondition(context, weight)
{
    /// <summary>
    /// The maximum number of index terms that a query pattern is expanded to. If more terms match, every document is tested against the pattern instead.
    /// </summary>
    public const int TermsMax = 1 << 18;

    /// <summary>The same limit for all patterns of a query together, each of which holds a list of its terms.</summary>
    private const int QueryTermsMax = 4 * TermsMax;

    // A cost estimate for query planning: scanning this many index terms costs as much as testing one candidate document.
    private const int TermsPerCandidate = 8;

    // The most terms whose ids are sorted for lookups. The sort does not yield.
    private const int SortedTermsMax = 4096;

    // The ids of all terms that the pattern selects, in order. They hold as long as the index's terms have this version.
    private List<int> _sortedTerms = [];
    private long _sortedTermsVersion = -1;

    public override ConditionCost Cost => ConditionCost.Pattern;

    protected TermExpansion Expansion => expansion;

    public override IEnumerable<WorkYieldPoint> Plan(long limit)
    {
        List<int> terms = [];
        long documents = 0, visited = 0;
        long version = Context.Terms.Version;
        int termsMax = Math.Min(TermsMax, QueryTermsMax - Context.ExpandedTermCount);
        bool IsWorthIt() => terms.Count <= termsMax && documents <= limit && visited / TermsPerCandidate <= limit;
        bool Visit(int term, bool isSelected)
        {
            visited++;
            if (isSelected)
            {
                terms.Add(term);
                documents += Context.Terms.DocumentsOf(term);
            }

            return IsWorthIt();
        }

        foreach (WorkYieldPoint step in expansion.Run(Context.Terms, Context.Meter, Visit))
        {
            yield return step;
        }

        Candidates = IsWorthIt() ? CandidateDocuments.OfTerms(Context.Terms, terms, documents, Context.Meter) : null;
        Context.ExpandedTermCount += Candidates is null ? 0 : terms.Count;
        if (Candidates is not null && terms.Count <= SortedTermsMax)
        {
            terms.Sort();
            Context.Meter.Add(terms.Count);
            (_sortedTerms, _sortedTermsVersion) = (terms, version);
        }
    }

    /// <summary>
    /// Skips terms at the front of <paramref name="rest"/> until one matches the pattern, and returns that term's occurrences. Returns an empty span if no
    /// matching term is left.
    /// </summary>
    protected ReadOnlySpan<ulong> TakeSelected(scoped ref ReadOnlySpan<ulong> rest, bool isInText)
    {
        while (!rest.IsEmpty)
        {
            ReadOnlySpan<ulong> occurrences = TermOccurrence.OfFirstTerm(rest);
            rest = rest[occurrences.Length..];
            if (TermOccurrence.IsInText(occurrences[0]) != isInText)
            {
                Context.Spend(1);
            }
            else if (Selects(TermOccurrence.TermOf(occurrences[0])))
            {
                return occurrences;
            }
        }

        return default;
    }

    private bool Selects(int term)
    {
        if (_sortedTermsVersion == Context.Terms.Version)
        {
            Context.Spend(1);
            return CollectionsMarshal.AsSpan(_sortedTerms).BinarySearch(term) >= 0;
        }

        ReadOnlySpan<byte> name = Context.Terms.NameOf(term);
        Context.Spend(expansion.UnitsOf(name));
        return expansion.Selects(name);
    }
}

internal sealed class WordPatternCondition(MatchContext context, WordQueryNode node)
    : PatternCondition(context, node.Weight, new TermExpansion(TermKind.Word, 0, node.Pattern))
{
    // For each word of the document that matches the query's pattern, the index range of that word's occurrences in the document's list of term occurrences.
    private readonly List<Range> _words = [];

    public override double Score() =>
        ScoredWord() is [var first, ..] word ? Weight * Context.ScoreOfWord(1, Context.Scoring.IdfOf(TermOccurrence.TermOf(first)), word) : 0;

    public override ScoreExplanation Explain() => Context.ExplainWord(Weight, ScoredWord());

    /// <summary>As in Redis, only the first of the document's matching terms counts: stems before words, and then in byte order.</summary>
    private ReadOnlySpan<ulong> ScoredWord()
    {
        ReadOnlySpan<ulong> first = default;
        ReadOnlySpan<byte> firstName = default;
        foreach (Range word in _words)
        {
            ReadOnlySpan<ulong> occurrences = Context.Record.Occurrences[word];
            ReadOnlySpan<byte> name = Context.Terms.NameOf(TermOccurrence.TermOf(occurrences[0]));
            TermKind kind = IndexTermEncoding.KindOf(name);
            if (first.IsEmpty || (kind == IndexTermEncoding.KindOf(firstName) ? name.SequenceCompareTo(firstName) < 0 : kind == TermKind.Stem))
            {
                first = occurrences;
                firstName = name;
            }
        }

        Context.Spend(_words.Count);
        return first;
    }

    public override void AddPositions(List<int> positions)
    {
        foreach (Range word in _words)
        {
            Context.AddPositions(node.Fields, Context.Record.Occurrences[word], positions);
        }
    }

    public override void AddMatchedTerms(HashSet<int> terms) =>
        _words.ForEach(word => terms.Add(TermOccurrence.TermOf(Context.Record.Occurrences[word][0])));

    public override IEnumerable<WorkYieldPoint> VisitScoredTerms(Action<int> visit) => Expansion.Run(Context.Terms, Context.Meter, (term, isSelected) =>
    {
        if (isSelected)
        {
            visit(term);
        }

        return true;
    });

    public override bool Test()
    {
        _words.Clear();
        ReadOnlySpan<ulong> rest = Context.Record.Occurrences;
        int length = rest.Length;
        while (TakeSelected(ref rest, isInText: true) is { IsEmpty: false } word)
        {
            if (Context.IsAnyIn(node.Fields, word))
            {
                _words.Add((length - rest.Length - word.Length)..(length - rest.Length));
            }
        }

        return _words.Count > 0;
    }
}

/// <summary>
/// A query condition that matches tags against a pattern. Matches are scored like those of the match-all query <c>*</c>: tags are often unique, so scoring by
/// rarity would make the shards exchange statistics for every matching tag.
/// </summary>
internal sealed class TagPatternCondition(MatchContext context, TagField field, TermPattern pattern)
    : PatternCondition(context, weight: 1, new TermExpansion(TermKind.Tag, field.Number, pattern))
{
    public override double Score() => Context.Scoring.OfTerm(Weight, 1, 1, Context.Record);

    public override bool Test()
    {
        ReadOnlySpan<ulong> rest = Context.Record.Occurrences;
        return !Context.HasExpired(field.Number) && !TakeSelected(ref rest, isInText: false).IsEmpty;
    }
}
