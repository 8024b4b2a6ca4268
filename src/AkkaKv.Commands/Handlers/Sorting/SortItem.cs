using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Sorting;

/// <summary>An element to sort.</summary>
/// <param name="Text">The bytes of the element to sort.</param>
/// <param name="Number">The element's index before sorting.</param>
/// <param name="Score">The element's weight in a numeric sort.</param>
/// <param name="Weight">The element's weight in a sort with ALPHA and BY; missing if the lookup found nothing.</param>
internal readonly record struct SortItem(SortBufferSlice Text, int Number, double Score, SortBufferSlice Weight);

/// <summary>Compares the elements of a SORT command as Redis does (<c>sortCompare</c> in sort.c).</summary>
internal sealed class SortOrder(SortRequest request) : IComparer<SortItem>
{
    /// <inheritdoc/>
    public int Compare(SortItem left, SortItem right)
    {
        int order = request.IsAlphabetic ? CompareTexts(left, right) : CompareScores(left, right);
        if (order == 0)
        {
            // Elements that compare equal keep their original order, whether the sort is ascending or descending.
            return left.Number.CompareTo(right.Number);
        }

        return request.IsDescending ? -order : order;
    }

    private static int CompareScores(in SortItem left, in SortItem right)
    {
        int order = left.Score.CompareTo(right.Score);
        return order != 0 ? order : left.Text.Bytes.SequenceCompareTo(right.Text.Bytes);
    }

    private int CompareTexts(in SortItem left, in SortItem right)
    {
        if (request.WeightPattern == 0)
        {
            return CompareTexts(left.Text.Bytes, right.Text.Bytes);
        }

        return left.Weight.Exists && right.Weight.Exists
            ? CompareTexts(left.Weight.Bytes, right.Weight.Bytes)
            : left.Weight.Exists.CompareTo(right.Weight.Exists);
    }

    /// <summary>
    /// SORT compares texts as C strings, up to the first zero byte, when it returns the result. With STORE it compares them in full, so that replicas store the
    /// same order.
    /// </summary>
    private int CompareTexts(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) => request.Target > 0
        ? left.SequenceCompareTo(right)
        : CString.Of(left).SequenceCompareTo(CString.Of(right));
}
