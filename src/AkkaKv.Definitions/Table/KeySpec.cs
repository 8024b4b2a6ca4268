namespace AkkaKv.Definitions.Table;

/// <summary>
/// Locates some of a command's keys and says how they are accessed: first find the starting argument position, then the keys from there. Modelled on Redis
/// 7.0's <c>key specifications</c>.
/// </summary>
public sealed record KeySpec
{
    /// <summary>
    /// How the keys are used, as COMMAND INFO names it: RO, RW, OW or RM, then access, update, insert, delete, not_key, incomplete, variable_flags.
    /// </summary>
    public required string Flags { get; init; }

    /// <summary>A note on the key specification for COMMAND INFO; usually empty.</summary>
    public string Notes { get; init; } = "";

    /// <summary>How to find the argument position at which the keys start.</summary>
    public required KeyStartLocator Begin { get; init; }

    /// <summary>How to find a command's keys once the argument position at which they start is known.</summary>
    public required KeyFinder Find { get; init; }

    /// <summary>
    /// Creates a key specification for a range of keys from position <paramref name="first"/> on; <see cref="KeyArgumentRange"/> explains the other parameters.
    /// </summary>
    public static KeySpec Range(string flags, int first, int last = 0, int step = 1, int limit = 0) =>
        new() { Flags = flags, Begin = new KeyStartAtPosition(first), Find = new KeyArgumentRange(last, step, limit) };

    /// <summary>
    /// Creates a key specification for a command that has a key count argument, such as EVAL's numkeys. The count is at position <paramref name="first"/> +
    /// <paramref name="numberIndex"/>.
    /// </summary>
    public static KeySpec Counted(string flags, int first, int numberIndex, int firstKey, int step) =>
        new() { Flags = flags, Begin = new KeyStartAtPosition(first), Find = new NumKeysKeyFinder(numberIndex, firstKey, step) };

    /// <summary>
    /// Creates a key specification for keys that follow <paramref name="keyword"/>. The search for the keyword starts at argument position
    /// <paramref name="startFrom"/>; a negative position counts from the end.
    /// </summary>
    public static KeySpec After(string flags, string keyword, int startFrom, int last = 0, int step = 1, int limit = 0) =>
        new() { Flags = flags, Begin = new KeyStartAfterKeyword(keyword, startFrom), Find = new KeyArgumentRange(last, step, limit) };
}

/// <summary>How to find the argument position at which a command's keys start.</summary>
public abstract record KeyStartLocator;

/// <summary>The keys start at a fixed argument position.</summary>
public sealed record KeyStartAtPosition(int Position) : KeyStartLocator;

/// <summary>The keys start after a keyword, searched for from a given position. A negative position counts from the end and searches backwards.</summary>
public sealed record KeyStartAfterKeyword(string Keyword, int StartFrom) : KeyStartLocator;

/// <summary>Marks a command whose first key position can be determined only by its handler.</summary>
public sealed record KeyStartUnknown : KeyStartLocator;

/// <summary>How to find a command's keys from their starting position.</summary>
public abstract record KeyFinder;

/// <summary>
/// Locates a command's keys as a range of arguments: every <paramref name="Step"/>th argument up to position <paramref name="Last"/>, counted from the first
/// key, or from the end if negative. If <paramref name="Last"/> is -1 and <paramref name="Limit"/> is above 1, only the first 1/<paramref name="Limit"/> of the
/// remaining arguments are keys.
/// </summary>
public sealed record KeyArgumentRange(int Last, int Step, int Limit) : KeyFinder;

/// <summary>
/// The argument at <paramref name="NumberIndex"/> gives the key count, and the first key is at <paramref name="FirstKey"/>. Both are relative to the starting
/// position.
/// </summary>
public sealed record NumKeysKeyFinder(int NumberIndex, int FirstKey, int Step) : KeyFinder;

/// <summary>Marks a command whose key arguments can be found only by its handler.</summary>
public sealed record HandlerDefinedKeyFinder : KeyFinder;
