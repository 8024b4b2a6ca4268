namespace AkkaKv.Search.Queries;

/// <summary>Builds the prefix, suffix, infix and wildcard patterns of a search query. The same rules apply to words and to tags.</summary>
internal static class TermPatterns
{
    /// <summary>
    /// Builds the search pattern for a query token whose text is <paramref name="term"/>. Returns null for an empty prefix, suffix or infix, which matches
    /// nothing.
    /// </summary>
    public static TermPattern? Of(in QueryToken token, byte[] term) => token.Pattern switch
    {
        TermPatternKind.Wildcard when term.Length > QueryLimits.WildcardLengthMax =>
            throw QueryParserCursor.Error($"Wildcard is longer than {QueryLimits.WildcardLengthMax} bytes", token),
        not TermPatternKind.Wildcard when term.Length == 0 => null,
        _ => new TermPattern(token.Pattern, term),
    };

    /// <summary>The error for a query that searches for an empty string in a field that was not created with INDEXEMPTY.</summary>
    public static SearchException EmptyIsNotIndexed() => new("Use `INDEXEMPTY` in field creation in order to index and query for empty strings");
}
