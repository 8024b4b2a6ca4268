namespace AkkaKv.Search.Indexes;

/// <summary>
/// A term in a document. Those of a word also have the bit number of their text field and their position. They sort by term, then by position.
/// </summary>
internal static class TermOccurrence
{
    public const int PositionMax = (1 << (32 - FieldBits)) - 1;

    private const int FieldBits = 7;

    public static ulong Of(int term, int position = 0, int textField = 0) => ((ulong)term << 32) | ((uint)position << FieldBits) | (uint)textField;

    public static int TermOf(ulong occurrence) => (int)(occurrence >> 32);

    public static int PositionOf(ulong occurrence) => (int)((uint)occurrence >> FieldBits);

    /// <summary>The positions of words start at 1.</summary>
    public static bool IsInText(ulong occurrence) => (uint)occurrence != 0;

    public static int TextFieldOf(ulong occurrence) => (int)occurrence & ((1 << FieldBits) - 1);

    /// <summary>The occurrences of one term among sorted ones.</summary>
    public static ReadOnlySpan<ulong> Find(ReadOnlySpan<ulong> sorted, int term)
    {
        ReadOnlySpan<ulong> rest = term < 0 ? default : sorted[CountBelow(sorted, Of(term))..];
        return rest.IsEmpty || TermOf(rest[0]) != term ? default : OfFirstTerm(rest);
    }

    /// <summary>The occurrences of the first term among sorted ones, of which there are some.</summary>
    public static ReadOnlySpan<ulong> OfFirstTerm(ReadOnlySpan<ulong> sorted)
    {
        ulong next = Of(TermOf(sorted[0]) + 1);
        return sorted[..(sorted.Length == 1 || sorted[1] >= next ? 1 : CountBelow(sorted, next))];
    }

    private static int CountBelow(ReadOnlySpan<ulong> sorted, ulong limit)
    {
        int low = 0;
        for (int high = sorted.Length; low < high;)
        {
            int middle = (low + high) >>> 1;
            (low, high) = sorted[middle] < limit ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
