using System.Numerics;

namespace AkkaKv.Commands.Handlers.Strings;

/// <summary>One run of bytes that both strings share; both ends included, as LCS IDX shows them.</summary>
public readonly record struct LcsMatchRange(int FirstStart, int FirstEnd, int SecondStart, int SecondEnd)
{
    /// <summary>The length in bytes of a matching range that LCS found in both strings.</summary>
    public int Length => FirstEnd - FirstStart + 1;
}

/// <summary>
/// Computes the longest common subsequence for LCS by backtracking through the classic (n+1)*(m+1) table of lengths. On a tie it steps back in the second
/// string, so that the result matches Redis's.
/// </summary>
/// <remarks>
/// Along a row, the length grows by 0 or 1, so a cell takes one bit, and one addition computes 64 cells (Crochemore, Iliopoulos, Pinzon and Reid, "A fast and
/// practical bit-vector algorithm for the longest common subsequence problem", 2001).
/// </remarks>
public sealed class LongestCommonSubsequence
{
    private const int WordBits = 64;

    // A set bit says that a cell equals its left neighbour. The first word of every row comes first, then the second word of every row, and so on.
    private readonly ulong[] _sameAsLeft;
    private readonly int _firstLength;
    private readonly int _secondLength;

    /// <summary>Fills the LCS length table for two strings. The caller has checked its size with <see cref="TableBytes"/>.</summary>
    public LongestCommonSubsequence(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second)
    {
        _firstLength = first.Length;
        _secondLength = second.Length;
        int words = (second.Length + WordBits - 1) / WordBits;
        _sameAsLeft = new ulong[(long)words * first.Length];
        byte[] carries = new byte[first.Length];
        for (int word = 0; word < words; word++)
        {
            ReadOnlySpan<byte> columns = second[(word * WordBits)..Math.Min((word + 1) * WordBits, second.Length)];
            Length += FillColumns(first, columns, carries, _sameAsLeft.AsSpan(word * first.Length, first.Length));
        }
    }

    /// <summary>The length of the longest common subsequence in bytes.</summary>
    public int Length { get; }

    /// <summary>The size in bytes of a table with 32-bit lengths, by which Redis refuses long strings. Our table is smaller.</summary>
    public static long TableBytes(long firstLength, long secondLength) => (firstLength + 1) * (secondLength + 1) * sizeof(uint);

    /// <summary>The bytes of the longest common subsequence.</summary>
    public byte[] Text(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second)
    {
        byte[] text = new byte[Length];
        int left = text.Length;
        for (int i = _firstLength, j = _secondLength; left > 0;)
        {
            if (first[i - 1] == second[j - 1])
            {
                text[--left] = first[i - 1];
                i--;
                j--;
            }
            else
            {
                StepBack(ref i, ref j);
            }
        }

        return text;
    }

    /// <summary>Returns the matching ranges of the two strings that have at least <paramref name="minimumLength"/> bytes, the last range first.</summary>
    public List<LcsMatchRange> Runs(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second, long minimumLength)
    {
        List<LcsMatchRange> runs = [];
        int i = _firstLength;
        int j = _secondLength;
        while (i > 0 && j > 0)
        {
            if (first[i - 1] != second[j - 1])
            {
                StepBack(ref i, ref j);
                continue;
            }

            (int firstEnd, int secondEnd) = (i - 1, j - 1);
            while (i > 0 && j > 0 && first[i - 1] == second[j - 1])
            {
                i--;
                j--;
            }

            LcsMatchRange run = new(i, firstEnd, j, secondEnd);
            if (run.Length >= minimumLength)
            {
                runs.Add(run);
            }
        }

        return runs;
    }

    /// <summary>Fills up to 64 columns of every row, and returns by how much the length grows along them in the last row.</summary>
    private static int FillColumns(ReadOnlySpan<byte> first, ReadOnlySpan<byte> columns, Span<byte> carries, Span<ulong> rows)
    {
        Span<ulong> columnsWithByte = stackalloc ulong[byte.MaxValue + 1];
        columnsWithByte.Clear();
        for (int j = 0; j < columns.Length; j++)
        {
            columnsWithByte[columns[j]] |= 1UL << j;
        }

        ulong row = ulong.MaxValue;
        for (int i = 0; i < first.Length; i++)
        {
            ulong matches = row & columnsWithByte[first[i]];
            ulong sum = row + matches + carries[i];
            carries[i] = (byte)((matches | (row & ~sum)) >> (WordBits - 1));
            rows[i] = row = sum | (row ^ matches);
        }

        return BitOperations.PopCount(~row);
    }

    private void StepBack(ref int i, ref int j)
    {
        // Where the bytes differ, a cell that exceeds its left neighbour has its length from the cell above.
        if ((_sameAsLeft[((j - 1) / WordBits * _firstLength) + i - 1] & (1UL << ((j - 1) % WordBits))) == 0)
        {
            i--;
        }
        else
        {
            j--;
        }
    }
}
