namespace AkkaKv.Search.Indexes;

/// <summary>
/// Encodes an occurrence of a term in a document. A word's occurrence also has its text field's bit number and its position. Occurrences sort by term, then by
/// position.
/// </summary>
internal static class TermOccurrence
{
    private const int FieldBits = 7;

    public static ulong Of(int term, int position = 0, int textField = 0) => ((ulong)term << 32) | ((uint)position << FieldBits) | (uint)textField;

    public static int TermOf(ulong occurrence) => (int)(occurrence >> 32);

    public static int PositionOf(ulong occurrence) => (int)((uint)occurrence >> FieldBits);

    /// <summary>Whether an occurrence has a position in a text field. Word positions start at 1.</summary>
    public static bool IsInText(ulong occurrence) => (uint)occurrence != 0;

    public static int TextFieldOf(ulong occurrence) => (int)occurrence & ((1 << FieldBits) - 1);

    /// <summary>Finds one term's occurrences in a sorted list of occurrences.</summary>
    public static ReadOnlySpan<ulong> Find(ReadOnlySpan<ulong> sorted, int term)
    {
        ReadOnlySpan<ulong> rest = term < 0 ? default : sorted[CountBelow(sorted, Of(term))..];
        return rest.IsEmpty || TermOf(rest[0]) != term ? default : OfFirstTerm(rest);
    }

    /// <summary>Given a sorted, non-empty list of term occurrences, returns the leading ones that belong to the same term.</summary>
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
