using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Compresses in the LZF format (see <see cref="Lzf"/>). It looks up where the next three bytes last occurred in a hash table, and encodes the longest match
/// from there. The table is kept between calls.
/// </summary>
internal sealed class LzfCompressor
{
    private const int TableBits = 14;
    private const int LongestDistance = 1 << 13;
    private const int ShortestCopy = 3;
    private const int LongestCopy = 264;
    private const int LongestLiteral = 32;
    private const int LongCopyFrom = 9;

    // Maps the hash of three input bytes to the position where they last occurred. Positions count across all calls, so the table need not be cleared: entries
    // below the current input's start are from earlier calls.
    private readonly int[] _seen = new int[1 << TableBits];
    private int _base = 1;

    /// <summary>This thread's compressor. Creating the table takes longer than compressing a small value, and earlier calls never affect a result.</summary>
    [field: ThreadStatic]
    public static LzfCompressor ForCurrentThread => field ??= new LzfCompressor();

    /// <summary>
    /// Compresses <paramref name="source"/> and returns the length, or 0 if that does not fit <paramref name="destination"/>, which is then undefined.
    /// </summary>
    public int Compress(ReadOnlySpan<byte> source, Span<byte> destination)
    {
        if (_base > int.MaxValue - source.Length)
        {
            Array.Clear(_seen);
            _base = 1;
        }

        var written = CompressFrom(source, destination);
        _base += source.Length;
        return written;
    }

    // The runtime would profile this loop for a thousand calls, here or inlined in its caller. With large values, that makes a save several times slower.
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private int CompressFrom(ReadOnlySpan<byte> source, Span<byte> destination)
    {
        var (at, written, literals) = (0, 0, 0);
        while (FindMatch(source, ref at) is var from and >= 0)
        {
            var length = CopyLength(source, from, at);
            if (!TryPutLiterals(source[literals..at], destination, ref written) || !TryPutCopy(at - from, length, destination, ref written))
            {
                return 0;
            }

            // The next match most likely continues the end of this one, and the table still knows the bytes before that from their first occurrence.
            literals = at += length;
            if (at < source.Length - ShortestCopy)
            {
                _seen[Hash(ThreeBytesAt(source, at - 2))] = _base + at - 2;
                _seen[Hash(ThreeBytesAt(source, at - 1))] = _base + at - 1;
            }
        }

        return TryPutLiterals(source[literals..], destination, ref written) ? written : 0;
    }

    /// <summary>Advances to the next three bytes that occurred within reach, and returns where they did; -1 at the end of the source.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int FindMatch(ReadOnlySpan<byte> source, ref int position)
    {
        var (table, start) = (_seen, _base);
        for (var at = position; at < source.Length - ShortestCopy; at++)
        {
            var bytes = ThreeBytesAt(source, at);
            ref var seen = ref table[Hash(bytes)];
            var distance = start + at - seen;
            seen = start + at;

            // In data that do not compress, a branch on the distance is unpredictable. This mask has all bits set if the distance is too long.
            var tooFar = ((at - distance) | (LongestDistance - distance)) >> 31;
            if (((ThreeBytesAt(source, at - (distance & ~tooFar)) ^ bytes) | (uint)tooFar) == 0)
            {
                position = at;
                return at - distance;
            }
        }

        return -1;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static uint ThreeBytesAt(ReadOnlySpan<byte> source, int at) => BinaryPrimitives.ReadUInt32LittleEndian(source.Slice(at, sizeof(uint))) & 0xFFFFFF;

    private static int Hash(uint bytes) => (int)((bytes * 2654435761u) >> (32 - TableBits));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int CopyLength(ReadOnlySpan<byte> source, int from, int at)
    {
        var limit = Math.Min(LongestCopy, source.Length - at);
        return source.Slice(at, limit).CommonPrefixLength(source.Slice(from, limit));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool TryPutLiterals(ReadOnlySpan<byte> bytes, Span<byte> destination, ref int written)
    {
        while (bytes.Length > 0)
        {
            var count = Math.Min(bytes.Length, LongestLiteral);
            if (count + 1 > destination.Length - written)
            {
                return false;
            }

            destination[written++] = (byte)(count - 1);
            bytes[..count].CopyTo(destination[written..]);
            written += count;
            bytes = bytes[count..];
        }

        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool TryPutCopy(int distance, int length, Span<byte> destination, ref int written)
    {
        if (destination.Length - written < 3)
        {
            return false;
        }

        distance--;
        var control = length < LongCopyFrom ? length - 2 : 7;
        destination[written++] = (byte)((control << 5) | (distance >> 8));
        if (length >= LongCopyFrom)
        {
            destination[written++] = (byte)(length - LongCopyFrom);
        }

        destination[written++] = (byte)distance;
        return true;
    }
}
