namespace AkkaKv.Definitions.Parameters;

/// <summary>SCORER: how the relevance of a document is computed.</summary>
public enum Scorer
{
    /// <summary>No score is computed, because the reply does not use it.</summary>
    None,

    /// <summary>BM25STD: Okapi BM25, the default.</summary>
    Bm25Std,

    /// <summary>The BM25STD.TANH scorer, which normalizes the BM25STD score to the range from 0 to 1.</summary>
    Bm25StdTanh,

    /// <summary>BM25: Redis's older variant, which ignores the length of the document.</summary>
    Bm25,

    /// <summary>The TFIDF scorer, which divides term frequencies by the frequency of the document's most frequent word.</summary>
    TfIdf,

    /// <summary>TFIDF.DOCNORM: frequencies are relative to the document's length.</summary>
    TfIdfDocNorm,

    /// <summary>The DISMAX scorer, which sums the frequencies of the matched terms. For an OR, it counts only the highest-scoring alternative.</summary>
    DisMax,

    /// <summary>The DOCSCORE scorer, which returns the score assigned to the document by the index's SCORE or SCORE_FIELD option.</summary>
    DocScore,
}
