namespace AkkaKv.Search.Queries;

/// <summary>The size limits of a search query. A query is parsed without yielding, so they also bound how long parsing blocks other requests.</summary>
internal static class QueryLimits
{
    /// <summary>
    /// The maximum size of a search query in bytes. It counts the query text, and the value of each non-vector parameter every time it is used.
    /// </summary>
    public const int LengthMax = 512 * 1024;

    /// <summary>
    /// The maximum total size in bytes of the words that a query searches for in TEXT fields. Words cost more than tags, because they are stemmed.
    /// </summary>
    public const int WordBytesMax = 64 * 1024;

    /// <summary>
    /// The maximum nesting of parentheses, negations, optional parts and field names in a query. Redis's parser stops at about the same depth.
    /// </summary>
    public const int DepthMax = 256;

    /// <summary>The maximum total number of words, tags, ranges, attributes and operators in a search query.</summary>
    public const int PartsMax = 16_384;

    /// <summary>The maximum number of VECTOR_RANGE clauses in a query, each of which is a separate search.</summary>
    public const int VectorRangesMax = 64;

    /// <summary>The maximum bytes of a wildcard pattern. A comparison may take this many steps for each byte of a term.</summary>
    public const int WildcardLengthMax = 256;

    /// <summary>The maximum edit distance of a fuzzy word, as in Redis.</summary>
    public const int EditsMax = 3;

    /// <summary>The maximum bytes of all PARAMS values together.</summary>
    public const int ParameterBytesMax = 8 * 1024 * 1024;
}
