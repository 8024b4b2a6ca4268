namespace AkkaKv.Search.Matching;

/// <summary>SCORER: how the relevance of a document is computed.</summary>
public enum Scorer
{
    /// <summary>No score is computed, because the reply does not use it.</summary>
    None,

    /// <summary>BM25STD: Okapi BM25, the default.</summary>
    Bm25Std,

    /// <summary>BM25STD.TANH: BM25STD, brought between 0 and 1.</summary>
    Bm25StdTanh,

    /// <summary>BM25: Redis's older variant, which ignores the length of the document.</summary>
    Bm25,

    /// <summary>TFIDF: frequencies are relative to the document's most frequent word.</summary>
    TfIdf,

    /// <summary>TFIDF.DOCNORM: frequencies are relative to the document's length.</summary>
    TfIdfDocNorm,

    /// <summary>DISMAX: the sum of frequencies, in which alternatives count with their maximum.</summary>
    DisMax,

    /// <summary>The DOCSCORE scorer, which returns the score assigned to the document by the index's SCORE or SCORE_FIELD option.</summary>
    DocScore,
}
