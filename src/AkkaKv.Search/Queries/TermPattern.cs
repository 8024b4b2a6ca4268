namespace AkkaKv.Search.Queries;

/// <summary>How a <see cref="TermPattern"/> compares.</summary>
public enum PatternKind
{
    /// <summary>The whole term.</summary>
    Exact,

    /// <summary><c>text*</c>.</summary>
    Prefix,

    /// <summary><c>*text</c>.</summary>
    Suffix,

    /// <summary><c>*text*</c>.</summary>
    Infix,

    /// <summary><c>w'te?t*'</c>.</summary>
    Wildcard,

    /// <summary><c>%text%</c>, with one pair of signs for each edit.</summary>
    Fuzzy,
}

/// <summary>Selects words or tags.</summary>
/// <param name="Kind">How it compares.</param>
/// <param name="Text">
/// In the form in which terms are indexed: without escapes, and in lower case unless the field is case-sensitive. A wildcard keeps its escapes.
/// </param>
/// <param name="EditsMax">The Levenshtein distance of a fuzzy pattern.</param>
public sealed record TermPattern(PatternKind Kind, byte[] Text, int EditsMax = 0);
