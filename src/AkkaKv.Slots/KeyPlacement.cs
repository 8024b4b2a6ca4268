namespace AkkaKv.Slots;

/// <summary>
/// A cluster's placement rules, and the slots that they give. A rule is a prefix that acts as the hash tag of the keys that begin with it and have no tag of
/// their own; see <see cref="PlacementRule"/>. The longest matching prefix counts. Immutable.
/// </summary>
public sealed class KeyPlacement : IEquatable<KeyPlacement>
{
    /// <summary>The most rules that a cluster can have. Each key is compared with all of them.</summary>
    public const int RulesMax = 32;

    /// <summary>The greatest length of a prefix.</summary>
    public const int PrefixLengthMax = 64;

    /// <summary>No rules: every key has the slot that Redis Cluster gives it.</summary>
    public static readonly KeyPlacement None = new(Array.Empty<string>());

    /// <summary>The longest prefix comes first.</summary>
    private readonly PlacementRule[] _rules;
    private readonly string _text;

    /// <summary>Makes the placement with the rules of these texts, which must be valid.</summary>
    public KeyPlacement(IEnumerable<string> rules)
        : this(rules.Select(PlacementRule.Parse))
    {
    }

    /// <summary>Makes the placement with these rules. Of several for one prefix, the first counts.</summary>
    public KeyPlacement(IEnumerable<PlacementRule> rules)
    {
        Rules = [.. rules.DistinctBy(rule => rule.Prefix).OrderBy(rule => rule.Prefix, StringComparer.Ordinal)];
        Prefixes = [.. Rules.Select(rule => rule.Prefix)];
        (_rules, _text) = ([.. Rules.OrderByDescending(rule => rule.Prefix.Length)], string.Join(' ', Rules));
    }

    /// <summary>The rules in the order of their prefixes.</summary>
    public IReadOnlyList<PlacementRule> Rules { get; }

    /// <summary>The prefixes in ascending order.</summary>
    public IReadOnlyList<string> Prefixes { get; }

    /// <summary>Reads the result of <see cref="ToString"/>.</summary>
    public static KeyPlacement Parse(string text) => text.Length == 0 ? None : new(text.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    /// <summary>Whether a text can be a rule: printable ASCII without spaces, and without braces, so that <c>{prefix}</c> is a tag for its slot.</summary>
    public static bool IsValidPrefix(string prefix) =>
        prefix.Length is > 0 and <= PrefixLengthMax && prefix.All(character => character is > ' ' and <= '~' and not ('{' or '}'));

    /// <summary>Whether a rule with this prefix could decide the key's slot.</summary>
    public static bool Matches(ReadOnlySpan<byte> prefix, ReadOnlySpan<byte> key) => key.StartsWith(prefix) && KeySlot.HashedPartOf(key).Length == key.Length;

    /// <summary>Computes the hash slot of a key.</summary>
    public int SlotOf(ReadOnlySpan<byte> key) => _rules.Length == 0 ? KeySlot.Of(key) : SlotByRules(key);

    /// <summary>The rule with the longest prefix that a text begins with; null if there is none.</summary>
    public PlacementRule? FindRuleFor(string text) => Array.Find(_rules, rule => text.StartsWith(rule.Prefix, StringComparison.Ordinal));

    /// <summary>The rule that decides a key's slot; null if there is none.</summary>
    public PlacementRule? FindRuleFor(ReadOnlySpan<byte> key)
    {
        foreach (var rule in _rules)
        {
            if (rule.Matches(key))
            {
                return rule;
            }
        }

        return null;
    }

    /// <inheritdoc/>
    public bool Equals(KeyPlacement? other) => other is not null && _text == other._text;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as KeyPlacement);

    /// <inheritdoc/>
    public override int GetHashCode() => _rules.Length;

    /// <summary>The rules' texts, separated by spaces.</summary>
    public override string ToString() => _text;

    private int SlotByRules(ReadOnlySpan<byte> key) => FindRuleFor(key) is { } rule ? rule.SlotOf(key) : KeySlot.Of(key);
}
