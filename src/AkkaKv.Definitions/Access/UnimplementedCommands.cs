using System.Collections.Frozen;
using AkkaKv.Definitions.Table;

namespace AkkaKv.Definitions.Access;

/// <summary>
/// Commands and ACL categories that AkkaKv does not implement: Redis 8's arrays and modules that are not built in. ACL rules from Redis 8 may name them, so
/// such rules are accepted and stored, but allow nothing.
/// </summary>
internal static class UnimplementedCommands
{
    /// <summary>The ACL category of Redis 8's array commands. It is the only category of Redis 8 without modules that AkkaKv does not implement.</summary>
    public const string ArrayCategory = "array";

    private static readonly FrozenSet<string> Categories = FrozenSet.Create(StringComparer.OrdinalIgnoreCase, ArrayCategory);

    private static readonly FrozenSet<string> Commands = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "arcount", "ardel", "ardelrange", "arget", "argetrange", "argrep", "arinfo", "arinsert", "arlastitems", "arlen", "armget", "armset", "arnext", "arop",
        "arring", "arscan", "arseek", "arset");

    /// <summary>
    /// The name prefixes (before the dot) of module commands. Any command with such a prefix is accepted in an ACL rule, because stored rules may name commands
    /// that only other versions of the modules have.
    /// </summary>
    private static readonly FrozenSet<string> Modules = BuiltInModule.All.SelectMany(module => module.Rows)
        .Where(row => row.Name.Contains('.'))
        .Select(row => row.Name.Split('.')[0])
        .Concat(["timeseries", "_ft", "search"])
        .ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    public static bool HasCategory(string name) => Categories.Contains(name);

    /// <summary>Whether the name is an unimplemented command, with or without a subcommand.</summary>
    public static bool Has(string name) =>
        name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-' or '|')
        && (Commands.Contains(name.Split('|')[0]) || (name.Split('.', 2) is [var module, { Length: > 0 }] && Modules.Contains(module)));
}
