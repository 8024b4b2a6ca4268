using System.Collections.Frozen;
using AkkaKv.Definitions.Table;

namespace AkkaKv.Definitions.Access;

/// <summary>Commands of modules that AkkaKv does not implement. ACL rules from Redis 8 may name them, so such rules are stored, but allow nothing.</summary>
internal static class UnimplementedCommands
{
    /// <summary>
    /// The name prefixes (before the dot) of module commands. Any command with such a prefix is accepted in an ACL rule, because stored rules may name commands
    /// that only other versions of the modules have.
    /// </summary>
    private static readonly FrozenSet<string> Modules = BuiltInModule.All.SelectMany(module => module.Rows)
        .Where(row => row.Name.Contains('.'))
        .Select(row => row.Name.Split('.')[0])
        .Concat(["timeseries", "_ft", "search"])
        .ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether the name is an unimplemented command, with or without a subcommand. A sentinel's port lacks the array commands too.</summary>
    public static bool Has(string name) =>
        name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-' or '|')
        && (IsOfArrays(name) || (name.Split('.', 2) is [var module, { Length: > 0 }] && Modules.Contains(module)));

    /// <summary>Whether the name is an array command. Rules with one keep their text, as they did in releases without arrays.</summary>
    public static bool IsOfArrays(string name) =>
        Array.Exists(ArrayCommandDefinitions.Rows, row => row.Name.Equals(name.Split('|')[0], StringComparison.OrdinalIgnoreCase));
}
