using AkkaKv.Definitions.Parameters;
using AkkaKv.Search.Indexes;

namespace AkkaKv.Search.Matching;

/// <summary>The relevance formulas of the scorers. They use single precision wherever Redis does, because clients see all digits.</summary>
internal sealed class RelevanceScoreCalculator(Scorer scorer, IndexScoringStatistics statistics)
{
    private const float K1 = 1.2f;
    private const float B = 0.75f;
    private const float OldB = 0.5f;

    // The divisor applied to a BM25 score before tanh normalises it (Redis's BM25STD_TANH_FACTOR).
    private const double TanhFactor = 4;

    public Scorer Scorer => scorer;

    /// <summary>Whether this scorer gives a document a lower score the further apart the matched words are in it.</summary>
    public bool UsesDistance => scorer is Scorer.Bm25 or Scorer.TfIdf or Scorer.TfIdfDocNorm;

    private bool IsOkapi => scorer is Scorer.Bm25Std or Scorer.Bm25StdTanh;

    /// <summary>The inverse document frequency of a term of the index.</summary>
    public double IdfOf(int term)
    {
        long count = statistics.DocumentsOf(term), all = Math.Max(statistics.Documents, count);
        return IsOkapi ? Math.Log(1f + ((all - count + 0.5f) / (count + 0.5f))) : Math.ILogB(1 + ((all + 1.0) / count));
    }

    /// <summary>
    /// The relevance score of a search term that occurs <paramref name="frequency"/> times in a document. The wildcard query <c>*</c> is scored as a term whose
    /// inverse document frequency and frequency are both 1.
    /// </summary>
    public double OfTerm(double weight, double rarity, double frequency, DocumentForwardIndex record)
    {
        double average = statistics.AverageLength;

        // If the index contains no text, the average document length is 0; treat every document as being of average length.
        double relativeLength = average > 0 ? B * record.Summary.Length / average : B;
        return scorer switch
        {
            _ when IsOkapi => weight * rarity * frequency * (K1 + 1) / (frequency + (K1 * (1 - B + relativeLength))),
            Scorer.Bm25 => weight * rarity * frequency / (frequency + (K1 * (1 - OldB + (OldB * average)))),
            Scorer.DisMax => weight * frequency,
            _ => weight * frequency * rarity,
        };
    }

    /// <summary>The relevance score that a matching numeric, geo or vector condition contributes to a document.</summary>
    public double OfValue(double weight, DocumentForwardIndex record) => IsOkapi ? 0 : OfTerm(weight, 1, 1, record);

    /// <summary>Combines the score of one more matching OR alternative with the score so far.</summary>
    public double AddAlternative(double sum, double score) => scorer == Scorer.DisMax ? Math.Max(sum, score) : sum + score;

    /// <summary>A document's final score, from the summed scores of the query's conditions and the distance between the matched words.</summary>
    public double OfDocument(double sum, int distance, DocumentForwardIndex record)
    {
        int norm = scorer == Scorer.TfIdf ? record.Summary.FrequencyMax : record.Summary.Length;
        double score = scorer switch
        {
            Scorer.Bm25Std => record.Score * sum,
            Scorer.Bm25StdTanh => Math.Tanh(record.Score * sum / TanhFactor),
            Scorer.Bm25 => record.Score * sum / distance,
            Scorer.TfIdf or Scorer.TfIdfDocNorm => norm == 0 ? 0 : record.Score * sum / norm / distance,
            Scorer.DisMax => sum,
            _ => record.Score,
        };

        // Replace a NaN score with 0, because NaN cannot be sorted. It can arise when a weight overflows to infinity and is multiplied by 0.
        return double.IsNaN(score) ? 0 : score;
    }
}
