using AkkaKv.Commands.Table;

namespace AkkaKv.Commands.Access;

/// <summary>
/// The command rules since the last <c>+@all</c> or <c>-@all</c>, in the order given. As in Redis 8, a rule replaces earlier rules for the same name and its
/// subcommands.
/// </summary>
internal sealed class LiteralCommandRules
{
    private readonly List<string> _rules = [];

    /// <summary>The rules, in lower case.</summary>
    public IReadOnlyList<string> All => _rules;

    /// <summary>Whether any rule names a command or category of a module or of <see cref="UnimplementedCommands"/>.</summary>
    public bool NamesNonCoreCommands { get; private set; }

    public LiteralCommandRules Clone()
    {
        LiteralCommandRules copy = new() { NamesNonCoreCommands = NamesNonCoreCommands };
        copy._rules.AddRange(_rules);
        return copy;
    }

    public void Clear()
    {
        _rules.Clear();
        NamesNonCoreCommands = false;
    }

    /// <summary>Adds a valid rule, with its sign.</summary>
    /// <param name="rule">The rule.</param>
    /// <param name="isBeyondCore">Whether it names something of a module, or something that has no <see cref="CommandRow"/> or category here.</param>
    public void Add(string rule, bool isBeyondCore)
    {
        // Each character is a byte, so only ASCII has a case.
        string lowered = string.Concat(rule.Select(letter => char.IsAsciiLetterUpper(letter) ? char.ToLowerInvariant(letter) : letter));
        string name = lowered[1..];
        _rules.RemoveAll(
            earlier => earlier.AsSpan(1).StartsWith(name, StringComparison.Ordinal) && (earlier.Length == lowered.Length || earlier[lowered.Length] == '|'));
        _rules.Add(lowered);
        NamesNonCoreCommands |= isBeyondCore;
    }
}
