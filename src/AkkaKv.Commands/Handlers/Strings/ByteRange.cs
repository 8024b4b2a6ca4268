namespace AkkaKv.Commands.Handlers.Strings;

/// <summary>The rule by which GETRANGE, BITCOUNT and BITPOS read a start and an end: both included, negative ones count from the end.</summary>
internal static class ByteRange
{
    /// <summary>
    /// Converts a range's start and end to positions in a value that is <paramref name="length"/> bytes or bits long. Returns false if the range is empty. If
    /// both are negative and start is greater than end, the range is empty, even if both would be clamped to position 0.
    /// </summary>
    public static bool TryClamp(ref long start, ref long end, long length) =>
        !(start < 0 && end < 0 && start > end) && TryClampEach(ref start, ref end, length);

    /// <summary>
    /// Converts a range's start and end to positions within the value, as BITPOS does; returns false if the range is empty. Unlike <see cref="TryClamp"/>, it
    /// does not treat a reversed pair of negative positions as empty before clamping them to 0.
    /// </summary>
    public static bool TryClampEach(ref long start, ref long end, long length)
    {
        start = Math.Max(start < 0 ? length + start : start, 0);
        end = Math.Max(end < 0 ? length + end : end, 0);
        end = Math.Min(end, length - 1);
        return start <= end;
    }
}
