using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace AkkaKv.Protocol;

/// <summary>
/// The fast path of <see cref="RequestParser"/>: complete, well-formed requests whose numbers have at most three digits. It keeps no state and reports no
/// errors.
/// </summary>
internal static class ShortRequestParser
{
    /// <summary>The largest argument count and argument length that the fast request parser accepts.</summary>
    public const int NumberMax = 999;

    private const uint LineEnd = '\r' | ('\n' << 8);

    /// <summary>
    /// The size in bytes of the longest RESP length header that the fast parser accepts (three digits). An empty RESP argument has the same size.
    /// </summary>
    private const int HeaderBytesMax = 6;

    /// <summary>
    /// Adds the short, complete requests from <paramref name="start"/> on to the batch. Returns the offset of the first byte that was not parsed.
    /// </summary>
    /// <remarks>Inlined into its large caller, the loop would keep its variables in memory.</remarks>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static int Parse(ReadOnlySpan<byte> bytes, int start, RequestBatch batch)
    {
        while (true)
        {
            int position = start;
            int firstRange = batch.RangeCount;
            int count = ReadHeader(bytes, ref position, '*');
            Span<ArgumentRange> ranges = count > 0 ? batch.TryAddRanges(count) : default;
            if (ranges.IsEmpty)
            {
                return start;
            }

            foreach (ref ArgumentRange range in ranges)
            {
                int length = ReadHeader(bytes, ref position, '$');
                if (length < 0 || length + 2 > bytes.Length - position)
                {
                    batch.DropRangesFrom(firstRange);
                    return start;
                }

                range = new ArgumentRange(position - start, length);
                position += length + 2;
            }

            batch.AddRequest(firstRange, start, position - start);
            start = position;
        }
    }

    /// <summary>Reads a RESP header (type byte, number, line end) and returns the number; -1 if the bytes are anything else.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int ReadHeader(ReadOnlySpan<byte> bytes, ref int position, char type)
    {
        if (bytes.Length - position < HeaderBytesMax)
        {
            return -1;
        }

        ReadOnlySpan<byte> line = bytes.Slice(position, HeaderBytesMax);
        uint first = (uint)(line[1] - '0');
        if (line[0] != type || first > 9)
        {
            return -1;
        }

        uint rest = BinaryPrimitives.ReadUInt32LittleEndian(line[2..]);
        if ((ushort)rest == LineEnd)
        {
            position += 4;
            return (int)first;
        }

        uint second = (uint)(line[2] - '0');
        if (first == 0 || second > 9)
        {
            return -1;
        }

        if ((ushort)(rest >> 8) == LineEnd)
        {
            position += 5;
            return (int)((first * 10) + second);
        }

        uint third = (uint)(line[3] - '0');
        position += 6;
        return third <= 9 && rest >> 16 == LineEnd ? (int)((first * 100) + (second * 10) + third) : -1;
    }
}
