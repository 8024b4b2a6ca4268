using System.Globalization;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Indexes;

namespace AkkaKv.Search.Matching;

/// <summary>State shared by the conditions of one query, including the document under test.</summary>
internal sealed class MatchContext
{
    /// <summary>
    /// The most work, in work units, that matching one document against a query may take. Other requests wait during a match, so that the document cannot
    /// change; this limit keeps their wait to some tens of milliseconds.
    /// </summary>
    public const int UnitsPerDocumentMax = 1 << 20;

    public MatchContext(SearchIndex index, long nowMs, Scorer scorer)
    {
        Index = index;
        NowMs = nowMs;
        Statistics = new IndexScoringStatistics(index);
        Scoring = new RelevanceScoreCalculator(scorer, Statistics);
    }

    public SearchIndex Index { get; }

    public TermIndex Terms => Index.Inverted.Terms;

    public long NowMs { get; }

    public IndexScoringStatistics Statistics { get; }

    public RelevanceScoreCalculator Scoring { get; }

    public QueryYieldCounter Meter { get; } = new();

    /// <summary>The terms that the query's patterns have been expanded to, and that it holds as sources of candidates.</summary>
    public int ExpandedTermCount { get; set; }

    public int Document { get; private set; }

    /// <summary>The indexed data of the document being matched. It is valid only until the query pauses to let other requests run.</summary>
    public DocumentForwardIndex Record { get; private set; }

    /// <summary>The work spent so far on matching the current document, in the units of the per-document work limit.</summary>
    public long Units { get; private set; }

    public void BeginDocument(int document, DocumentForwardIndex record) => (Document, Record, Units) = (document, record, 0);

    public void Spend(long units)
    {
        if ((Units += units) > UnitsPerDocumentMax)
        {
            throw new SearchException("The query takes too long for one large document. Use fewer patterns or phrases");
        }
    }

    public bool HasExpired(int field) => Record.HasExpiringFields && Record.HasExpired(field, NowMs);

    /// <summary>Whether a word occurrence lies in one of the given text fields of the document, and that field has not expired.</summary>
    public bool IsIn(UInt128 fields, ulong occurrence)
    {
        int bit = TermOccurrence.TextFieldOf(occurrence);
        return ((ulong)(fields >> bit) & 1) != 0 && !HasExpired(Index.TextFields.NumberOf(bit));
    }

    public bool IsAnyIn(UInt128 fields, ReadOnlySpan<ulong> occurrences)
    {
        int count = 0;
        while (count < occurrences.Length && !IsIn(fields, occurrences[count]))
        {
            count++;
        }

        Spend(2 + (count / 8));
        return count < occurrences.Length;
    }

    public void AddPositions(UInt128 fields, ReadOnlySpan<ulong> occurrences, List<int> positions)
    {
        Spend(occurrences.Length / 4);
        foreach (ulong occurrence in occurrences)
        {
            if (IsIn(fields, occurrence))
            {
                positions.Add(TermOccurrence.PositionOf(occurrence));
            }
        }
    }

    /// <summary>Scores a matched word. As in Redis, its occurrences in all text fields count, including fields that the query does not name.</summary>
    public double ScoreOfWord(double weight, double rarity, ReadOnlySpan<ulong> occurrences)
    {
        Spend(2 + (occurrences.Length / 16));
        return Scoring.OfTerm(weight, rarity, FrequencyOf(occurrences), Record);
    }

    /// <summary>Explains <see cref="ScoreOfWord"/> in the words of Redis, where a stem has a plus sign.</summary>
    public ScoreExplanation ExplainWord(double weight, ReadOnlySpan<ulong> occurrences)
    {
        int term = TermOccurrence.TermOf(occurrences[0]);
        (double rarity, double frequency) = (Scoring.IdfOf(term), FrequencyOf(occurrences));
        return new(string.Create(
            CultureInfo.InvariantCulture,
            $"{IndexTermEncoding.Show(Terms.NameOf(term))}: ({ScoreOfWord(weight, rarity, occurrences):F2} = Weight {weight:F2} * IDF {rarity:F2} * "
            + $"(F {frequency:F2} * (k1 1.2 + 1)) / (F {frequency:F2} + k1 1.2 * "
            + $"(1 - b 0.75 + b 0.75 * Doc Len {Record.Summary.Length} / Average Doc Len {Statistics.AverageLength:F2})))"));
    }

    private int FrequencyOf(ReadOnlySpan<ulong> occurrences) => Index.Definition.NoFrequencies ? 1 : Index.TextFields.FrequencyOf(occurrences);
}
