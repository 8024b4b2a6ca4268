namespace AkkaKv.Modules.Json.Paths;

/// <summary>
/// The limits of JSON path evaluation. They depend only on the path and the document, never on time or memory use, so every server reaches the same result.
/// </summary>
public static class JsonPathLimits
{
    /// <summary>The maximum length of a JSON path, in bytes.</summary>
    public const int LengthMax = 256 * 1024;

    /// <summary>The maximum nesting depth of parentheses in a JSON path.</summary>
    public const int ParenthesesMax = 32;

    /// <summary>The maximum nesting depth of JSON path filters. Each filter may recurse through the document's whole depth on the stack.</summary>
    public const int FilterNestingMax = 4;

    /// <summary>The maximum length of a regular expression in a JSON path, in bytes.</summary>
    public const int PatternLengthMax = 16 * 1024;

    /// <summary>
    /// The maximum number of states in the automaton compiled from a JSON path's regular expression. Each character or operator takes about one state, after
    /// counted repetitions are expanded.
    /// </summary>
    public const int PatternStatesMax = 20_000;

    /// <summary>
    /// The base number of JSON path evaluation steps that one command may take, whatever the document's size. A step is one visit of a value or one comparison.
    /// </summary>
    public const long StepsBase = 1 << 24;

    /// <summary>The additional path evaluation steps allowed for each byte of the document's text.</summary>
    public const int StepsPerByte = 4;

    /// <summary>
    /// The base limit on the total size of a JSON path's matches, in accounting units (cells). A match costs <see cref="MatchCells"/>, plus one for each level
    /// of its depth in the document.
    /// </summary>
    public const long CellsBase = 1 << 20;

    /// <summary>
    /// The limit on the total size of a JSON path's matches grows by this many accounting units (cells) for each byte of the document's text.
    /// </summary>
    public const int CellsPerByte = 12;

    /// <summary>
    /// The fixed cost of one match, in the accounting units (cells) that limit the total size of a JSON path's matches. The match's location costs extra.
    /// </summary>
    public const int MatchCells = 8;

    /// <summary>
    /// The cap on the total size of a JSON path's matches, however large the document, in the same accounting units as <c>MatchCells</c>. The cap is needed
    /// because the matches are kept in arrays.
    /// </summary>
    public const long CellsMax = 1 << 30;
}
