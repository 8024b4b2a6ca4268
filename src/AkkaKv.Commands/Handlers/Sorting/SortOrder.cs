using System.Buffers.Binary;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Sorting;

/// <summary>Orders the elements of a SORT command as Redis does.</summary>
/// <remarks>
/// Each element gets a 64-bit key that never contradicts the order. Sorting those is several times faster than comparing elements, which is then needed only
/// among equal keys.
/// </remarks>
internal sealed class SortOrder(SortRequest request, SortItem[] items)
{
    private const ulong SignBit = 1UL << 63;

    /// <summary>Returns the elements from position <paramref name="first"/> of the order up to, but not including, <paramref name="end"/>.</summary>
    public SortItem[] Take(int first, int end)
    {
        ulong[] keys = new ulong[items.Length];
        int[] numbers = new int[items.Length];
        int shared = request.IsAlphabetic ? SharedPrefixLength() : 0;
        for (int i = 0; i < items.Length; i++)
        {
            ulong key = request.IsAlphabetic ? KeyOf(TextOf(items[i])[shared..]) : KeyOf(items[i].Score);
            (keys[i], numbers[i]) = (request.IsDescending ? ~key : key, i);
        }

        Array.Sort(keys, numbers);
        Comparison<int> compare = Compare;
        for (int start = 0, next = 1; start < end; start = next++)
        {
            while (next < keys.Length && keys[next] == keys[start])
            {
                next++;
            }

            if (next - start > 1 && next > first)
            {
                numbers.AsSpan(start..next).Sort(compare);
            }
        }

        var sorted = new SortItem[end - first];
        for (int i = 0; i < sorted.Length; i++)
        {
            sorted[i] = items[numbers[first + i]];
        }

        return sorted;
    }

    private static ulong KeyOf(double score)
    {
        // Both zeros get the same key, because they compare equal.
        ulong bits = score == 0 ? 0 : BitConverter.DoubleToUInt64Bits(score);
        return score < 0 ? ~bits : bits | SignBit;
    }

    private static ulong KeyOf(ReadOnlySpan<byte> text)
    {
        if (text.Length >= sizeof(ulong))
        {
            return BinaryPrimitives.ReadUInt64BigEndian(text);
        }

        ulong key = 0;
        for (int i = 0; i < text.Length; i++)
        {
            key |= (ulong)text[i] << (8 * (sizeof(ulong) - 1 - i));
        }

        return key;
    }

    private int SharedPrefixLength()
    {
        ReadOnlySpan<byte> shared = items.Length == 0 ? default : TextOf(items[0]);
        for (int i = 1; i < items.Length && !shared.IsEmpty; i++)
        {
            shared = shared[..shared.CommonPrefixLength(TextOf(items[i]))];
        }

        return shared.Length;
    }

    private int Compare(int left, int right)
    {
        int order = request.IsAlphabetic ? CompareTexts(items[left], items[right]) : CompareScores(items[left], items[right]);
        if (order == 0)
        {
            // Elements that compare equal keep their original order, whether the sort is ascending or descending.
            return left.CompareTo(right);
        }

        return request.IsDescending ? -order : order;
    }

    private static int CompareScores(in SortItem left, in SortItem right)
    {
        int order = left.Score.CompareTo(right.Score);
        return order != 0 ? order : left.Text.Bytes.SequenceCompareTo(right.Text.Bytes);
    }

    private int CompareTexts(in SortItem left, in SortItem right) => request.WeightPattern == 0 || (left.Weight.Exists && right.Weight.Exists)
        ? TextOf(left).SequenceCompareTo(TextOf(right))
        : left.Weight.Exists.CompareTo(right.Weight.Exists);

    /// <summary>
    /// SORT compares texts as C strings, up to the first zero byte, when it returns the result. With STORE it compares them in full, so that replicas store the
    /// same order.
    /// </summary>
    private ReadOnlySpan<byte> TextOf(in SortItem item)
    {
        ReadOnlySpan<byte> text = request.WeightPattern == 0 ? item.Text.Bytes : item.Weight.Bytes;
        return request.Target > 0 ? text : CString.Of(text);
    }
}
