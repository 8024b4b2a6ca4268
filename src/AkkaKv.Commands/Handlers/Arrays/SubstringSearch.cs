using AkkaKv.Modules.Json.Paths;

namespace AkkaKv.Commands.Handlers.Arrays;

/// <summary>Compares and finds byte strings. Only ASCII letters have a case.</summary>
internal static class SubstringSearch
{
    // Up to this length, comparing a part at every position takes a few vector instructions for each.
    private const int ShortPartMax = 64;
    private const ulong Multiplier = 0x9E3779B97F4A7C15;

    public static bool AreEqual(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other, bool ignoresCase)
    {
        if (!ignoresCase || one.Length != other.Length)
        {
            return one.SequenceEqual(other);
        }

        int same = 0;
        while (same < one.Length && Fold(one[same], ignoresCase) == Fold(other[same], ignoresCase))
        {
            same++;
        }

        return same == one.Length;
    }

    /// <summary>Searches by a rolling hash (Rabin-Karp), in linear time and without a table. Collisions are charged; false if the budget runs out.</summary>
    public static bool Contains(ReadOnlySpan<byte> text, ReadOnlySpan<byte> part, bool ignoresCase, JsonPathStepBudget budget)
    {
        if (part.Length > text.Length || (!ignoresCase && part.Length <= ShortPartMax))
        {
            return text.IndexOf(part) >= 0;
        }

        ulong wanted = 0, window = 0, power = 1;
        for (int i = 0; i < part.Length; i++)
        {
            wanted = (wanted * Multiplier) + Fold(part[i], ignoresCase);
            window = (window * Multiplier) + Fold(text[i], ignoresCase);
            power *= Multiplier;
        }

        for (int start = 0; window != wanted || !AreEqual(text.Slice(start, part.Length), part, ignoresCase); start++)
        {
            if (start + part.Length == text.Length || (window == wanted && !budget.TrySpend(part.Length)))
            {
                return false;
            }

            window = (window * Multiplier) + Fold(text[start + part.Length], ignoresCase) - (power * Fold(text[start], ignoresCase));
        }

        return true;
    }

    private static byte Fold(byte value, bool ignoresCase) => ignoresCase && char.IsAsciiLetterUpper((char)value) ? (byte)(value + 'a' - 'A') : value;
}
