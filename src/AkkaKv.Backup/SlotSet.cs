using System.Collections;
using System.Diagnostics.CodeAnalysis;
using AkkaKv.Slots;

namespace AkkaKv.Backup;

/// <summary>An immutable set of hash slots. A server without shards has <see cref="All"/>.</summary>
/// <remarks>
/// Which keys are in the slots depends on <see cref="Placement"/>, and a source and its target may differ in that. Operations and equality look only at the
/// numbers, and a result has the placement of the left set. <see cref="Cover"/> converts a set.
/// </remarks>
internal sealed class SlotSet : IEquatable<SlotSet>
{
    private BitArray? _members;

    public SlotSet(IEnumerable<SlotRange> ranges) => Ranges = SlotRange.Join(ranges);

    public static SlotSet None { get; } = new([]);

    public static SlotSet All { get; } = new([new SlotRange(0, KeySlot.Count - 1)]);

    /// <summary>The set's slot ranges in ascending order; no two are adjacent.</summary>
    public IReadOnlyList<SlotRange> Ranges { get; }

    /// <summary>The rules of the cluster to which these slots belong.</summary>
    public KeyPlacement Placement { get; private init; } = KeyPlacement.None;

    public int Count => Ranges.Sum(range => range.Count);

    public bool IsEmpty => Ranges.Count == 0;

    public bool IsAll => Ranges is [{ Count: KeySlot.Count }];

    /// <summary>Parses a set of hash slots in the format of <see cref="ToString"/>, such as "0-99,200".</summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out SlotSet? slots)
    {
        slots = null;
        var ranges = new List<SlotRange>();
        foreach (var part in text.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            if (!SlotRange.TryParse(part, out var range))
            {
                return false;
            }

            ranges.Add(range);
        }

        slots = new SlotSet(ranges);
        return true;
    }

    public bool Has(int slot) => (_members ??= ListMembers())[slot];

    public bool HasKey(ReadOnlySpan<byte> key) => Has(Placement.SlotOf(key));

    /// <summary>The same numbers in a cluster with the given rules.</summary>
    public SlotSet In(KeyPlacement placement) => placement.Equals(Placement) ? this : new(Ranges) { Placement = placement };

    /// <summary>The slots in which other rules may place the keys of this set.</summary>
    public SlotSet Cover(KeyPlacement placement) => (IsEmpty || placement.Equals(Placement) ? this : All).In(placement);

    public SlotSet Union(SlotSet other) => new(Ranges.Concat(other.Ranges)) { Placement = Placement };

    public SlotSet Except(SlotSet other) => new(Ranges.SelectMany(range => range.Without(other.Ranges))) { Placement = Placement };

    public SlotSet Intersect(SlotSet other) => Except(Except(other));

    public bool Equals(SlotSet? other) => other is not null && Ranges.SequenceEqual(other.Ranges);

    public override bool Equals(object? obj) => Equals(obj as SlotSet);

    public override int GetHashCode() => Count;

    public override string ToString() => string.Join(',', Ranges);

    private BitArray ListMembers()
    {
        var members = new BitArray(KeySlot.Count);
        foreach (var slot in Ranges.SelectMany(range => Enumerable.Range(range.First, range.Count)))
        {
            members[slot] = true;
        }

        return members;
    }
}
