using System.Globalization;
using System.Text;

namespace AkkaKv.Slots;

/// <summary>Gives the keys with one prefix their slots. Immutable.</summary>
/// <remarks>
/// Catalogs, streams, archives and routers have a rule as its <see cref="Text"/>. No prefix has a brace, so the forms cannot be confused.
/// <code>
/// bull:                 an operator's rule: the prefix is the keys' hash tag
/// unacked{77}           a learned rule, which names the slot of its group
/// bull:{77;0-8191=8191} during a change: the keys that hash to 0-8191 are in the carrier slot 8191, and the others in slot 77
/// bull:{*;0-8191=9000}  the same, but the others are in the slots that they hash to
/// </code>
/// </remarks>
public sealed class PlacementRule
{
    private const string HashedSlot = "*";

    private readonly byte[] _prefix;

    /// <summary>The slot for each hash; null if all keys have <see cref="Slot"/>.</summary>
    private readonly ushort[]? _slots;

    private PlacementRule(string text, string prefix, int? slot, IReadOnlyList<(int Carrier, List<SlotRange> Hashes)> carriers)
    {
        (Text, Prefix, Slot, Carriers, _prefix) = (text, prefix, slot, carriers, Encoding.ASCII.GetBytes(prefix));
        if (slot is not null && carriers.Count == 0)
        {
            return;
        }

        _slots = [.. Enumerable.Range(0, KeySlot.Count).Select(hash => (ushort)(slot ?? hash))];
        foreach (var (carrier, hashes) in carriers)
        {
            hashes.ForEach(range => _slots.AsSpan(range.First, range.Count).Fill((ushort)carrier));
        }
    }

    /// <summary>The stored form.</summary>
    public string Text { get; }

    /// <summary>The beginning of the keys.</summary>
    public string Prefix { get; }

    /// <summary>The slot of the keys that are in no carrier; null if each has the slot that it hashes to.</summary>
    public int? Slot { get; }

    /// <summary>The slots in which keys travel to another shard, each with the hashes of those keys.</summary>
    public IReadOnlyList<(int Carrier, List<SlotRange> Hashes)> Carriers { get; }

    /// <summary>Whether the rule is not an operator's. Only meaningful for the rules before or after a change.</summary>
    public bool IsLearned => Text.Length > Prefix.Length;

    /// <summary>Makes a rule that names its slots.</summary>
    public static PlacementRule Of(string prefix, int? slot, params IReadOnlyList<(int Carrier, List<SlotRange> Hashes)> carriers)
    {
        var parts = carriers.Select(one => $"{string.Join(',', one.Hashes)}={Digits(one.Carrier)}").Prepend(slot is { } named ? Digits(named) : HashedSlot);
        return new PlacementRule($"{prefix}{{{string.Join(';', parts)}}}", prefix, slot, carriers);
    }

    /// <summary>Reads a <see cref="Text"/>. One that is malformed gives a rule with an invalid prefix.</summary>
    public static PlacementRule Parse(string text) =>
        ParseWithSlots(text) ?? new PlacementRule(text, text, KeySlot.Of(Encoding.ASCII.GetBytes(text)), []);

    /// <summary>The slot of a matching key that would have the given one without rules.</summary>
    public int SlotFor(int hash) => _slots is null ? Slot.GetValueOrDefault() : _slots[hash];

    /// <inheritdoc/>
    public override string ToString() => Text;

    internal bool Matches(ReadOnlySpan<byte> key) => KeyPlacement.Matches(_prefix, key);

    internal int SlotOf(ReadOnlySpan<byte> key) => _slots is null ? Slot.GetValueOrDefault() : _slots[KeySlot.Of(key)];

    private static string Digits(int slot) => slot.ToString(CultureInfo.InvariantCulture);

    private static int? ParseSlot(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var slot) && slot < KeySlot.Count ? slot : null;

    private static PlacementRule? ParseWithSlots(string text)
    {
        if (text.Split('{') is not [var prefix, [.. var inside, '}']])
        {
            return null;
        }

        var parts = inside.Split(';');
        List<(int, List<SlotRange>)> carriers = [];
        foreach (var part in parts[1..])
        {
            if (part.Split('=') is not [var ranges, var named] || ParseSlot(named) is not { } carrier
                || !ranges.Split(',').All(range => SlotRange.TryParse(range, out _)))
            {
                return null;
            }

            carriers.Add((carrier, [.. ranges.Split(',').Select(SlotRange.Parse)]));
        }

        var slot = ParseSlot(parts[0]);
        return slot is null && parts[0] != HashedSlot ? null : new PlacementRule(text, prefix, slot, carriers);
    }
}
