namespace AkkaKv.Search.Queries;

/// <summary>The limits of a query. It is parsed in one step, so they bound that step, too.</summary>
internal static class QueryLimits
{
    /// <summary>Bytes of the text, and of the parameters other than vectors each time that they are used.</summary>
    public const int LengthMax = 512 * 1024;

    /// <summary>Bytes of all words that are searched in text fields. Stemming makes them cost more than tags.</summary>
    public const int WordBytesMax = 64 * 1024;

    /// <summary>Parentheses, negations, optional parts and field names inside each other. Redis's parser ends at about the same depth.</summary>
    public const int DepthMax = 256;

    /// <summary>The maximum number of words, tags, ranges, attributes and operators.</summary>
    public const int PartsMax = 16_384;

    /// <summary>VECTOR_RANGE clauses. Each is a search of its own.</summary>
    public const int VectorRangesMax = 64;

    /// <summary>Bytes of a wildcard pattern. A comparison may take this many steps for each byte of a term.</summary>
    public const int WildcardLengthMax = 256;

    /// <summary>The edits of a fuzzy word, as in Redis.</summary>
    public const int EditsMax = 3;

    /// <summary>Bytes of all values of PARAMS.</summary>
    public const int ParameterBytesMax = 8 * 1024 * 1024;
}
