namespace AkkaKv.Definitions.Access;

/// <summary>
/// The command rules since the last <c>+@all</c> or <c>-@all</c>, in the order given. As in Redis 8, a rule replaces earlier rules for the same name and its
/// subcommands.
/// </summary>
internal sealed class OrderedAclCommandRules
{
    private readonly List<string> _rules = [];

    /// <summary>The ACL command rules in the order given, in lower case.</summary>
    public IReadOnlyList<string> All => _rules;

    /// <summary>
    /// Whether any ACL rule names a module's command or category, or one that AkkaKv does not implement (see <see cref="UnimplementedCommands"/>).
    /// </summary>
    public bool NamesNonCoreCommands { get; private set; }

    public OrderedAclCommandRules Clone()
    {
        OrderedAclCommandRules copy = new() { NamesNonCoreCommands = NamesNonCoreCommands };
        copy._rules.AddRange(_rules);
        return copy;
    }

    public void Clear()
    {
        _rules.Clear();
        NamesNonCoreCommands = false;
    }

    /// <summary>Adds a valid ACL command rule.</summary>
    /// <param name="rule">The ACL rule, with its leading + or -.</param>
    /// <param name="isBeyondCore">Whether the rule names a module's command or category, or one that AkkaKv does not implement.</param>
    public void Add(string rule, bool isBeyondCore)
    {
        // Each character of the ACL rule stands for one raw byte, so convert only ASCII letters to lower case.
        string lowered = string.Concat(rule.Select(letter => char.IsAsciiLetterUpper(letter) ? char.ToLowerInvariant(letter) : letter));
        string name = lowered[1..];
        _rules.RemoveAll(
            earlier => earlier.AsSpan(1).StartsWith(name, StringComparison.Ordinal) && (earlier.Length == lowered.Length || earlier[lowered.Length] == '|'));
        _rules.Add(lowered);
        NamesNonCoreCommands |= isBeyondCore;
    }
}
