namespace AkkaKv.Keyspace.Values.Json.Paths;

/// <summary>
/// The limits of path evaluation. They depend only on the path and the document, never on time or memory use, so every server reaches the same result.
/// </summary>
public static class JsonPathLimits
{
    /// <summary>The length of a path in bytes.</summary>
    public const int LengthMax = 256 * 1024;

    /// <summary>How deep parentheses nest.</summary>
    public const int ParenthesesMax = 32;

    /// <summary>How deep filters nest. Each may walk the whole depth of the document on the stack.</summary>
    public const int FilterNestingMax = 4;

    /// <summary>The length of a regular expression in bytes.</summary>
    public const int PatternLengthMax = 16 * 1024;

    /// <summary>The states of a regular expression: about its characters and operators, with counted repetitions written out.</summary>
    public const int PatternStatesMax = 20_000;

    /// <summary>The steps that one command may take in any document. A step is a visit of a value or a comparison.</summary>
    public const long StepsBase = 1 << 24;

    /// <summary>The further steps for each byte of the document's text.</summary>
    public const int StepsPerByte = 4;

    /// <summary>
    /// The room for the matches of one path in any document, in cells. A match takes <see cref="MatchCells"/>, and one for each level of its location.
    /// </summary>
    public const long CellsBase = 1 << 20;

    /// <summary>The further cells for each byte of the document's text.</summary>
    public const int CellsPerByte = 12;

    /// <summary>The cells of a match without its location.</summary>
    public const int MatchCells = 8;

    /// <summary>The cells that no path exceeds, because the matches are kept in arrays.</summary>
    public const long CellsMax = 1 << 30;
}
