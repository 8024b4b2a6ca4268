using System.Numerics;
using System.Runtime.Intrinsics;
using AkkaKv.Modules.Json.Paths;

namespace AkkaKv.Commands.Handlers.Arrays;

/// <summary>Compares and finds byte strings. Only ASCII letters have a case.</summary>
internal static class SubstringSearch
{
    // A step is about what comparing one byte takes, or one vector of this length.
    private const int VectorBytes = 16;
    private const int ScannedBytesPerStep = 4;
    private const ulong Multiplier = 0x9E3779B97F4A7C15;

    /// <summary>Charges the bytes up to the first difference.</summary>
    public static bool AreEqual(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other, bool ignoresCase, JsonPathStepBudget budget)
    {
        if (one.Length != other.Length)
        {
            _ = budget.TrySpend(1);
            return false;
        }

        int identical = one.CommonPrefixLength(other);
        int same = identical;
        while (ignoresCase && same < one.Length && Fold(one[same], ignoresCase) == Fold(other[same], ignoresCase))
        {
            same++;
        }

        return budget.TrySpend(1L + (identical / VectorBytes) + same - identical) && same == one.Length;
    }

    public static bool StartsWith(ReadOnlySpan<byte> text, ReadOnlySpan<byte> part, bool ignoresCase, JsonPathStepBudget budget) =>
        part.Length <= text.Length && AreEqual(text[..part.Length], part, ignoresCase, budget);

    /// <summary>Compares the part wherever its first and last byte fit. False if the budget runs out.</summary>
    public static bool Contains(ReadOnlySpan<byte> text, ReadOnlySpan<byte> part, bool ignoresCase, JsonPathStepBudget budget)
    {
        if (part.IsEmpty)
        {
            return true;
        }

        // Setting this bit makes the two cases of a letter equal. It also joins other bytes, which the comparison tells apart.
        byte caseBit = ignoresCase ? (byte)0x20 : (byte)0;
        (byte first, byte last) = ((byte)(part[0] | caseBit), (byte)(part[^1] | caseBit));
        int starts = text.Length - part.Length + 1;

        // Once the comparisons have cost a step for each byte of the text, the rolling hash is cheaper for the rest.
        long stepsLeftMin = budget.StepsLeft - text.Length;
        for (int at = 0, count; at < starts; at += count)
        {
            count = Math.Min(starts - at, VectorBytes);
            if (!budget.TrySpend(count == VectorBytes ? 1 : 1 + (count / ScannedBytesPerStep)))
            {
                return false;
            }

            for (uint fits = FindEnds(text[at..], text[(at + part.Length - 1)..], first, last, caseBit); fits != 0; fits &= fits - 1)
            {
                int start = at + BitOperations.TrailingZeroCount(fits);
                if (budget.StepsLeft < stepsLeftMin)
                {
                    return budget.TrySpend(text.Length - start) && ContainsByHash(text[start..], part, ignoresCase, budget);
                }

                if (budget.TrySpend(1) && StartsWith(text[start..], part, ignoresCase, budget))
                {
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>A bit for each of up to <see cref="VectorBytes"/> positions at which both texts have their byte. The second text is the shorter one.</summary>
    private static uint FindEnds(ReadOnlySpan<byte> firsts, ReadOnlySpan<byte> lasts, byte first, byte last, byte caseBit)
    {
        if (lasts.Length >= VectorBytes)
        {
            var caseBits = Vector128.Create(caseBit);
            return (Vector128.Equals(Vector128.Create(firsts) | caseBits, Vector128.Create(first))
                & Vector128.Equals(Vector128.Create(lasts) | caseBits, Vector128.Create(last))).ExtractMostSignificantBits();
        }

        uint fits = 0;
        for (int at = 0; at < lasts.Length; at++)
        {
            fits |= (firsts[at] | caseBit) == first && (lasts[at] | caseBit) == last ? 1u << at : 0;
        }

        return fits;
    }

    /// <summary>Searches by a rolling hash (Rabin-Karp), which takes linear time even if the part nearly matches everywhere.</summary>
    private static bool ContainsByHash(ReadOnlySpan<byte> text, ReadOnlySpan<byte> part, bool ignoresCase, JsonPathStepBudget budget)
    {
        ulong wanted = 0, window = 0, power = 1;
        for (int i = 0; i < part.Length; i++)
        {
            wanted = (wanted * Multiplier) + Fold(part[i], ignoresCase);
            window = (window * Multiplier) + Fold(text[i], ignoresCase);
            power *= Multiplier;
        }

        for (int start = 0; window != wanted || !AreEqual(text.Slice(start, part.Length), part, ignoresCase, budget); start++)
        {
            if (start + part.Length == text.Length || budget.HasFailed)
            {
                return false;
            }

            window = (window * Multiplier) + Fold(text[start + part.Length], ignoresCase) - (power * Fold(text[start], ignoresCase));
        }

        return true;
    }

    private static byte Fold(byte value, bool ignoresCase) => ignoresCase && char.IsAsciiLetterUpper((char)value) ? (byte)(value + 'a' - 'A') : value;
}
