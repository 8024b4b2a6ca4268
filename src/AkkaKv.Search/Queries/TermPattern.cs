namespace AkkaKv.Search.Queries;

/// <summary>How a <see cref="TermPattern"/> is matched against indexed terms: exactly, by prefix, and so on.</summary>
public enum TermPatternKind
{
    /// <summary>The pattern matches only an indexed term that equals it exactly.</summary>
    Exact,

    /// <summary>A prefix pattern, written <c>text*</c>.</summary>
    Prefix,

    /// <summary>A suffix pattern, written <c>*text</c>.</summary>
    Suffix,

    /// <summary>An infix pattern, written <c>*text*</c>.</summary>
    Infix,

    /// <summary>A wildcard pattern, written <c>w'te?t*'</c>.</summary>
    Wildcard,

    /// <summary>A fuzzy pattern, written <c>%text%</c> with one pair of percent signs per allowed edit.</summary>
    Fuzzy,
}

/// <summary>A query pattern that selects indexed words or tags.</summary>
/// <param name="Kind">How the pattern is matched against indexed terms: exactly, by prefix, and so on.</param>
/// <param name="Text">
/// The pattern's text as terms are indexed: without escapes, and in lower case unless the field is case-sensitive. A wildcard keeps its escapes.
/// </param>
/// <param name="EditsMax">The Levenshtein distance of a fuzzy pattern.</param>
public sealed record TermPattern(TermPatternKind Kind, byte[] Text, int EditsMax = 0);
