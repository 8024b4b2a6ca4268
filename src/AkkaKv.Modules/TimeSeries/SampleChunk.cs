using System.Numerics;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Modules.TimeSeries;

/// <summary>Samples in ascending order of time, in the bit format of Redis's files, so that saving a chunk needs no conversion.</summary>
/// <remarks>
/// The compression is that of Gorilla (Pelkonen et al., 2015). The first sample is in the fields. Each further one has the change of the interval between
/// samples, and the bits in which its value differs from the previous one. Those bits lie in a window, which is described only when it moves.
/// Unlike Redis, a chunk takes its memory as it fills.
/// </remarks>
internal unsafe struct SampleChunk
{
    public const int PlainSampleBits = 128;
    public const int LeadingBits = 5;
    public const int WidthBits = 6;

    /// <summary>The most bytes that one sample takes in either form.</summary>
    public const int SampleBytesMax = 19;

    private const int FirstAllocationBytes = 32;

    /// <summary>The encoded samples, in whole words. All bits after <see cref="Bits"/> are zero.</summary>
    public NativeBytes Data;
    public long FirstTime;
    public long LastTime;
    public long LastInterval;
    public ulong FirstValueBits;
    public ulong LastValueBits;

    /// <summary>The bytes at which the chunk is full.</summary>
    public int Size;
    public int Count;
    public int Bits;

    /// <summary>The bits above and below the window.</summary>
    public byte Leading, Trailing;
    public bool IsPlain;

    /// <summary>The bits of a change of interval, by the number of ones before it. A zero ends all prefixes but the longest.</summary>
    public static ReadOnlySpan<byte> ChangeWidths => [0, 5, 8, 11, 15, 32, 64];

    public readonly Sample Last => new(LastTime, BitConverter.UInt64BitsToDouble(LastValueBits));

    public static SampleChunk Empty(int size, bool isPlain) => new() { Size = size, IsPlain = isPlain, Leading = 32, Trailing = 32 };

    /// <summary>The bytes of the whole words that hold so many bits.</summary>
    public static int BytesOf(int bits) => (bits + 63) / 64 * sizeof(ulong);

    /// <summary>Adds a sample that is later than all others. Returns false if the chunk is full.</summary>
    public bool TryAppend(NativeHeap heap, Sample sample)
    {
        var valueBits = BitConverter.DoubleToUInt64Bits(sample.Value);
        if (IsPlain)
        {
            if (!TryReserve(heap, PlainSampleBits))
            {
                return false;
            }

            Put((ulong)sample.Time, 64);
            Put(valueBits, 64);
        }
        else if (Count > 0 && !TryCompress(heap, sample.Time - LastTime, valueBits ^ LastValueBits))
        {
            return false;
        }

        if (Count++ == 0)
        {
            (FirstTime, FirstValueBits) = (sample.Time, valueBits);
        }

        (LastTime, LastValueBits) = (sample.Time, valueBits);
        return true;
    }

    private static int PrefixOf(long change)
    {
        var signedBits = 65 - BitOperations.LeadingZeroCount((ulong)(change ^ (change >> 63)));
        var ones = 0;
        while (change != 0 && ChangeWidths[ones] < signedBits)
        {
            ones++;
        }

        return ones;
    }

    private bool TryCompress(NativeHeap heap, long interval, ulong difference)
    {
        var change = interval - LastInterval;
        var ones = PrefixOf(change);
        var prefixBits = Math.Min(ones + 1, ChangeWidths.Length - 1);
        var (leading, trailing) = (Math.Min(BitOperations.LeadingZeroCount(difference), 31), BitOperations.TrailingZeroCount(difference));
        var (oldWidth, movedBits) = (64 - Leading - Trailing, LeadingBits + WidthBits + 64 - leading - trailing);
        var keepsWindow = leading >= Leading && trailing >= Trailing && oldWidth < movedBits;
        var valueBits = difference == 0 ? 1 : 2 + (keepsWindow ? oldWidth : movedBits);
        if (!TryReserve(heap, prefixBits + ChangeWidths[ones] + valueBits))
        {
            return false;
        }

        Put((1UL << ones) - 1, prefixBits);
        Put((ulong)change, ChangeWidths[ones]);
        LastInterval = interval;
        if (difference == 0)
        {
            Put(0, 1);
            return true;
        }

        Put(keepsWindow ? 0b01UL : 0b11UL, 2);
        if (!keepsWindow)
        {
            (Leading, Trailing) = ((byte)leading, (byte)trailing);
            Put(Leading, LeadingBits);
            Put((ulong)(63 - leading - trailing), WidthBits);
        }

        Put(difference >> Trailing, 64 - Leading - Trailing);
        return true;
    }

    private bool TryReserve(NativeHeap heap, int bits)
    {
        if (Bits + bits > 8 * Size)
        {
            return false;
        }

        if (Bits + bits > 8 * Data.Length)
        {
            Data.Replace(heap, Data.Span, Math.Min(Math.Max(2 * BytesOf(Bits + bits), FirstAllocationBytes), BytesOf(8 * Size)));
        }

        return true;
    }

    /// <summary>Appends the lowest bits of a number, the lowest first.</summary>
    private void Put(ulong number, int width)
    {
        if (width == 0)
        {
            return;
        }

        number &= ulong.MaxValue >> (64 - width);
        var word = (ulong*)Data.Start + (Bits >> 6);
        var offset = Bits & 63;
        word[0] |= number << offset;
        if (offset + width > 64)
        {
            word[1] = number >> (64 - offset);
        }

        Bits += width;
    }
}
