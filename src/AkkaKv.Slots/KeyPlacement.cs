using System.Text;

namespace AkkaKv.Slots;

/// <summary>
/// A cluster's placement rules, and the slots that they give. A rule is a prefix that acts as the hash tag of the keys that begin with it and have no tag of
/// their own. The longest matching prefix counts. Immutable.
/// </summary>
public sealed class KeyPlacement : IEquatable<KeyPlacement>
{
    /// <summary>The most rules that a cluster can have. Each key is compared with all of them.</summary>
    public const int RulesMax = 32;

    /// <summary>The greatest length of a prefix.</summary>
    public const int PrefixLengthMax = 64;

    /// <summary>No rules: every key has the slot that Redis Cluster gives it.</summary>
    public static readonly KeyPlacement None = new([]);

    /// <summary>The longest prefix comes first.</summary>
    private readonly (byte[] Prefix, int Slot)[] _rules;

    /// <summary>Makes the placement with these prefixes, which must be valid.</summary>
    public KeyPlacement(IEnumerable<string> prefixes)
    {
        Prefixes = [.. prefixes.Distinct().Order(StringComparer.Ordinal)];
        _rules = [.. Prefixes.OrderByDescending(prefix => prefix.Length).Select(Encoding.ASCII.GetBytes).Select(prefix => (prefix, KeySlot.Of(prefix)))];
    }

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

    /// <inheritdoc/>
    public bool Equals(KeyPlacement? other) => other is not null && Prefixes.SequenceEqual(other.Prefixes);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as KeyPlacement);

    /// <inheritdoc/>
    public override int GetHashCode() => _rules.Length;

    /// <summary>The prefixes, separated by spaces.</summary>
    public override string ToString() => string.Join(' ', Prefixes);

    private int SlotByRules(ReadOnlySpan<byte> key)
    {
        foreach (var (prefix, slot) in _rules)
        {
            if (Matches(prefix, key))
            {
                return slot;
            }
        }

        return KeySlot.Of(key);
    }
}
