using System.Globalization;

namespace AkkaKv.Slots;

/// <summary>A range of consecutive slots, both ends included.</summary>
public readonly record struct SlotRange(int First, int Last)
{
    /// <summary>The number of slots in the range.</summary>
    public int Count => Last - First + 1;

    /// <summary>Parses a slot range from the text that <see cref="ToString"/> wrote.</summary>
    /// <exception cref="FormatException">The text is not a slot range.</exception>
    public static SlotRange Parse(string text)
    {
        var parts = text.Split('-', 2);
        var first = int.Parse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture);
        return new SlotRange(first, parts.Length == 1 ? first : int.Parse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture));
    }

    /// <summary>Parses a slot range from user input; false unless both slots are valid and in ascending order.</summary>
    public static bool TryParse(string text, out SlotRange range)
    {
        try
        {
            range = Parse(text);
            return range.First <= range.Last && range.Last < KeySlot.Count;
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            range = default;
            return false;
        }
    }

    /// <summary>Sorts slot ranges, and merges those that touch or overlap.</summary>
    public static List<SlotRange> Join(IEnumerable<SlotRange> ranges)
    {
        var joined = new List<SlotRange>();
        foreach (var range in ranges.OrderBy(range => range.First))
        {
            if (joined.Count > 0 && joined[^1].Last + 1 >= range.First)
            {
                joined[^1] = joined[^1] with { Last = Math.Max(joined[^1].Last, range.Last) };
            }
            else
            {
                joined.Add(range);
            }
        }

        return joined;
    }

    /// <summary>A number by which two processes compare lists of ranges that <see cref="Join"/> has made. It is the FNV-1a hash of their ends.</summary>
    public static long DigestOf(IEnumerable<SlotRange> ranges) =>
        (long)ranges.Aggregate(14695981039346656037, (hash, range) => (hash ^ (uint)((range.First * KeySlot.Count) + range.Last)) * 1099511628211);

    /// <summary>The parts of this range that are not in <paramref name="others"/>, which must be in ascending order.</summary>
    public IEnumerable<SlotRange> Without(IReadOnlyList<SlotRange> others)
    {
        var first = First;
        foreach (var other in others)
        {
            if (other.First > Last)
            {
                break;
            }

            if (other.First > first)
            {
                yield return new SlotRange(first, other.First - 1);
            }

            first = Math.Max(first, other.Last + 1);
        }

        if (first <= Last)
        {
            yield return new SlotRange(first, Last);
        }
    }

    /// <summary>Formats the slot range as Redis does: <c>0-5460</c>, or <c>7</c> for a single slot.</summary>
    public override string ToString() => First == Last
        ? First.ToString(CultureInfo.InvariantCulture)
        : string.Create(CultureInfo.InvariantCulture, $"{First}-{Last}");
}
