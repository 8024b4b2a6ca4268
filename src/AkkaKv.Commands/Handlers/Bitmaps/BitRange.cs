using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AkkaKv.Commands.Handlers.Bitmaps;

/// <summary>Counts and finds bits in a range of a value. Bit 0 is the highest bit of the first byte, as in Redis. Ranges include both ends.</summary>
public static class BitRange
{
    /// <summary>Counts the set bits from position <paramref name="first"/> to <paramref name="last"/>; 0 if the range is empty.</summary>
    public static long Count(ReadOnlySpan<byte> value, long first, long last)
    {
        if (first > last)
        {
            return 0;
        }

        int firstByte = (int)(first >> 3);
        int lastByte = (int)(last >> 3);
        int headMask = 0xFF >> (int)(first & 7);
        int tailMask = 0xFF << (7 - (int)(last & 7));
        if (firstByte == lastByte)
        {
            return BitOperations.PopCount((uint)(value[firstByte] & headMask & tailMask));
        }

        return BitOperations.PopCount((uint)(value[firstByte] & headMask))
            + CountAll(value[(firstByte + 1)..lastByte])
            + BitOperations.PopCount((uint)(value[lastByte] & tailMask & 0xFF));
    }

    /// <summary>
    /// Counts the set bits in <paramref name="value"/>. Vectors are added bit by bit with carries (the method of Harley and Seal), so that only one in eight
    /// needs its bits counted.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static long CountAll(ReadOnlySpan<byte> value)
    {
        Vector<ulong> ones = default, twos = default, fours = default;
        long count = 0;
        for (; value.Length >= 8 * Vector<byte>.Count; value = value[(8 * Vector<byte>.Count)..])
        {
            ReadOnlySpan<Vector<ulong>> group = MemoryMarshal.Cast<byte, Vector<ulong>>(value)[..8];
            Vector<ulong> low = Add(ref twos, Add(ref ones, group[0], group[1]), Add(ref ones, group[2], group[3]));
            Vector<ulong> high = Add(ref twos, Add(ref ones, group[4], group[5]), Add(ref ones, group[6], group[7]));
            count += 8 * CountBits(Add(ref fours, low, high));
        }

        count += (4 * CountBits(fours)) + (2 * CountBits(twos)) + CountBits(ones);
        ReadOnlySpan<ulong> words = MemoryMarshal.Cast<byte, ulong>(value);
        foreach (ulong word in words)
        {
            count += BitOperations.PopCount(word);
        }

        for (int tail = words.Length * sizeof(ulong); tail < value.Length; tail++)
        {
            count += BitOperations.PopCount((uint)value[tail]);
        }

        return count;
    }

    /// <summary>
    /// Returns the position of the first bit equal to <paramref name="bit"/> between <paramref name="first"/> and <paramref name="last"/>; -1 if there is none.
    /// </summary>
    public static long Find(ReadOnlySpan<byte> value, bool bit, long first, long last)
    {
        if (first > last)
        {
            return -1;
        }

        int firstByte = (int)(first >> 3);
        int lastByte = (int)(last >> 3);
        byte uninteresting = bit ? (byte)0 : (byte)0xFF;

        // Searching for a zero bit means searching for a one in the inverted byte. Bits before the range are masked out.
        int head = (value[firstByte] ^ uninteresting) & (0xFF >> (int)(first & 7));
        long found;
        if (head != 0)
        {
            found = firstByte * 8L + LeadingZeros(head);
        }
        else
        {
            int skipped = value[(firstByte + 1)..(lastByte + 1)].IndexOfAnyExcept(uninteresting);
            if (skipped < 0)
            {
                return -1;
            }

            int at = firstByte + 1 + skipped;
            found = at * 8L + LeadingZeros(value[at] ^ uninteresting);
        }

        return found <= last ? found : -1;
    }

    private static int LeadingZeros(int oneByte) => BitOperations.LeadingZeroCount((uint)oneByte) - 24;

    /// <summary>Adds two vectors to a sum, each bit position by itself, and returns the carries.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector<ulong> Add(ref Vector<ulong> sum, Vector<ulong> left, Vector<ulong> right)
    {
        Vector<ulong> differing = left ^ right;
        Vector<ulong> carries = Vector.ConditionalSelect(differing, sum, left);
        sum ^= differing;
        return carries;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int CountBits(Vector<ulong> vector)
    {
        int count = 0;
        for (int i = 0; i < Vector<ulong>.Count; i++)
        {
            count += BitOperations.PopCount(vector[i]);
        }

        return count;
    }
}
