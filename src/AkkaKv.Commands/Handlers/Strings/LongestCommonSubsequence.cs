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
public sealed class LongestCommonSubsequence
{
    private readonly uint[] _lengths;
    private readonly int _rowLength;
    private readonly int _firstLength;
    private readonly int _secondLength;

    /// <summary>Fills the LCS length table for two strings. The caller has checked its size with <see cref="TableBytes"/>.</summary>
    public LongestCommonSubsequence(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second)
    {
        _firstLength = first.Length;
        _secondLength = second.Length;
        _rowLength = second.Length + 1;
        _lengths = new uint[(long)(first.Length + 1) * _rowLength];
        for (int i = 1; i <= first.Length; i++)
        {
            Span<uint> above = _lengths.AsSpan((i - 1) * _rowLength, _rowLength);
            Span<uint> row = _lengths.AsSpan(i * _rowLength, _rowLength);
            byte wanted = first[i - 1];
            for (int j = 1; j <= second.Length; j++)
            {
                row[j] = second[j - 1] == wanted ? above[j - 1] + 1 : Math.Max(above[j], row[j - 1]);
            }
        }
    }

    /// <summary>The length of the longest common subsequence in bytes.</summary>
    public int Length => (int)_lengths[^1];

    /// <summary>The size in bytes of the dynamic programming table that LCS needs for two strings of the given lengths.</summary>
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

    private void StepBack(ref int i, ref int j)
    {
        if (_lengths[(i - 1) * _rowLength + j] > _lengths[i * _rowLength + j - 1])
        {
            i--;
        }
        else
        {
            j--;
        }
    }
}
