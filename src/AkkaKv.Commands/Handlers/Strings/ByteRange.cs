namespace AkkaKv.Commands.Handlers.Strings;

/// <summary>The rule by which GETRANGE, BITCOUNT and BITPOS read a start and an end: both included, negative ones count from the end.</summary>
internal static class ByteRange
{
    /// <summary>
    /// Converts start and end to positions in a value of <paramref name="length"/> units. Returns false if the range is empty. A reversed pair of negative
    /// positions is empty, even if both lie before the start.
    /// </summary>
    public static bool TryClamp(ref long start, ref long end, long length) =>
        !(start < 0 && end < 0 && start > end) && TryClampEach(ref start, ref end, length);

    /// <summary>Like <see cref="TryClamp"/>, but clamps positions before the start to 0 in any order, as BITPOS does.</summary>
    public static bool TryClampEach(ref long start, ref long end, long length)
    {
        start = Math.Max(start < 0 ? length + start : start, 0);
        end = Math.Max(end < 0 ? length + end : end, 0);
        end = Math.Min(end, length - 1);
        return start <= end;
    }
}
