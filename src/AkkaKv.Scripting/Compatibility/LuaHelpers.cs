namespace AkkaKv.Scripting.Compatibility;

/// <summary>The values that translated code gets from the prelude, and the names under which it uses them. Scripts cannot name them.</summary>
internal static class LuaHelpers
{
    /// <summary>Concatenates strings and numbers; returns nothing if another type is among them.</summary>
    public const string Join = "__join";

    /// <summary>Concatenates the operands that <see cref="Join"/> has just declined.</summary>
    public const string JoinOthers = "__join_others";

    /// <summary>Gives a value's real metatable. Comparing that with <see cref="Strings"/> is Lua's cheapest test for a string.</summary>
    public const string RawMetatable = "__raw_metatable";

    /// <summary>The real metatable of strings. Scripts see only a stand-in, so no other value can have it.</summary>
    public const string Strings = "__strings";

    /// <summary>Creates the table <c>arg</c>.</summary>
    public const string ArgumentTable = "__arguments";

    public const string Select = "__select";

    /// <summary>Adapts the step of a numeric for loop to Lua 5.4.</summary>
    public const string Step = "__step";

    /// <summary>Replaces <c>#</c> in scripts that mention its metamethod.</summary>
    public const string Length = "__length";

    /// <summary>Replaces comparisons in scripts that mention their metamethods.</summary>
    public const string Compare = "__compare";

    /// <summary>The table behind the read-only globals, which has KEYS and ARGV.</summary>
    public const string Globals = "__globals";

    /// <summary>The table of the global functions.</summary>
    public const string Functions = "__functions";

    /// <summary>What precedes a library's name, and the name of each of the <see cref="Parts"/>.</summary>
    public const string Prefix = "__";

    /// <summary>
    /// The statements at the start of every function and every pass of a loop, by which the server can interrupt a script. Lua's own instruction hook would
    /// double the time of all Lua code.
    /// </summary>
    public const string CountPass = $" {PassesLeft}={PassesLeft}-1 if {PassesLeft}<0 then {Tick}() {PassesLeft}={PassesPerTick} end ";

    private const string Tick = "__tick";
    private const string PassesLeft = "__passes_left";

    /// <summary>About the 100,000 instructions after which Redis checks on a script.</summary>
    private const string PassesPerTick = "10000";

    private static readonly string[] Libraries = ["redis", "string", "table", "math", "bit", "cjson", "cmsgpack", "struct"];

    private static readonly string[] Names =
    [
        Join, JoinOthers, RawMetatable, Strings, ArgumentTable, Select, Step, Length, Compare, Globals, Functions, Tick,
        .. Libraries.Select(library => Prefix + library),
    ];

    private static readonly HashSet<string> Reserved = [.. Names, PassesLeft, "goto", "_ENV"];

    /// <summary>The fields of the prelude's table "box" that a translated chunk takes as arguments, in their order.</summary>
    public static string[] Parts { get; } = [.. Names.Select(name => name[Prefix.Length..])];

    /// <summary>The text in front of a translated chunk.</summary>
    public static string Opening { get; } = $"local {string.Join(',', Names)}=... local {PassesLeft}={PassesPerTick} return function(...){CountPass}";

    /// <summary>Whether a script's variable must be renamed, because its name is one of these or is special in Lua 5.4.</summary>
    public static bool IsReserved(string name) => Reserved.Contains(name);

    public static bool IsLibrary(string name) => Libraries.Contains(name);

    /// <summary>Whether a global is one of the functions that scripts call most.</summary>
    public static bool IsFunction(string name) =>
        name is "tonumber" or "tostring" or "type" or "pairs" or "ipairs" or "next" or "select" or "unpack" or "pcall" or "assert" or "rawget" or "rawset";
}
