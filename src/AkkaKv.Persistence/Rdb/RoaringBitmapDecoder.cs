using System.Buffers.Binary;
using System.Numerics;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Turns a compressed bitmap of Redis 8.12 into the string that has the same bits. The bitmap is in the portable format of 64-bit Roaring bitmaps: a bucket
/// for each upper half of the bit numbers, and in it a container for each 65,536 bits.
/// </summary>
internal ref struct RoaringBitmapDecoder
{
    private const uint CookieWithoutRuns = 12346;
    private const ushort CookieWithRuns = 12347;
    private const int ContainerBits = 1 << 16;

    /// <summary>A container with more set bits is saved as its bits, unless it consists of runs.</summary>
    private const int ListedBitsMax = 4096;

    /// <summary>A bucket with runs has a table of offsets only from so many containers on.</summary>
    private const int OffsetsFromCount = 4;

    private readonly long _bitCount;

    /// <summary>Empty in the pass that only validates.</summary>
    private readonly Span<byte> _target;
    private ReadOnlySpan<byte> _unread;

    /// <summary>Bits must ascend, which also bounds the work by the string's length.</summary>
    private long _nextBit;

    private RoaringBitmapDecoder(ReadOnlySpan<byte> serialized, int length, Span<byte> target)
    {
        _unread = serialized;
        _bitCount = 8L * length;
        _target = target;
    }

    /// <summary>Returns the string. It is allocated only after the whole bitmap has been validated.</summary>
    /// <param name="serialized">The Roaring bitmap.</param>
    /// <param name="length">The string's length in bytes, which the caller has checked against its limit.</param>
    /// <exception cref="RdbRefusedException">The bitmap is damaged, or has a bit beyond the string.</exception>
    public static byte[] Expand(ReadOnlySpan<byte> serialized, int length)
    {
        new RoaringBitmapDecoder(serialized, length, target: default).ReadBuckets();
        var bytes = new byte[length];
        new RoaringBitmapDecoder(serialized, length, bytes).ReadBuckets();
        return bytes;
    }

    private static void Require(bool isSound, string problem)
    {
        if (!isSound)
        {
            throw new RdbRefusedException($"a compressed bitmap {problem}");
        }
    }

    private static int UInt16At(ReadOnlySpan<byte> numbers, int index) => BinaryPrimitives.ReadUInt16LittleEndian(numbers[(index * sizeof(ushort))..]);

    private ReadOnlySpan<byte> Take(long length)
    {
        Require(length <= _unread.Length, "that ends too early");
        var taken = _unread[..(int)length];
        _unread = _unread[(int)length..];
        return taken;
    }

    private uint TakeUInt32() => BinaryPrimitives.ReadUInt32LittleEndian(Take(sizeof(uint)));

    private void ReadBuckets()
    {
        for (var left = BinaryPrimitives.ReadUInt64LittleEndian(Take(sizeof(ulong))); left > 0; left--)
        {
            // No string reaches the highest buckets. The clamp keeps their bit numbers positive, so that they are refused like any others beyond the end.
            ReadBucket((long)Math.Min(TakeUInt32(), ushort.MaxValue) << 32);
        }

        Require(_unread.IsEmpty, "with extra bytes");
    }

    private void ReadBucket(long firstBit)
    {
        var cookie = TakeUInt32();
        var hasRuns = (ushort)cookie == CookieWithRuns;
        Require(hasRuns || cookie == CookieWithoutRuns, "of an unknown form");
        long count = hasRuns ? (cookie >> 16) + 1 : TakeUInt32();
        var runMarks = Take(hasRuns ? (count + 7) / 8 : 0);
        var heads = Take(count * 2 * sizeof(ushort));
        Take(!hasRuns || count >= OffsetsFromCount ? count * sizeof(uint) : 0);
        for (var index = 0; index < count; index++)
        {
            var (start, cardinality) = (firstBit + ((long)UInt16At(heads, 2 * index) * ContainerBits), UInt16At(heads, (2 * index) + 1) + 1);
            var found = hasRuns && ((runMarks[index / 8] >> (index % 8)) & 1) != 0 ? ReadRuns(start)
                : cardinality > ListedBitsMax ? ReadBits(start)
                : ReadList(start, cardinality);
            Require(found == cardinality, "with another number of bits than it declares");
        }
    }

    private int ReadRuns(long start)
    {
        var count = UInt16At(Take(sizeof(ushort)), 0);
        var runs = Take(count * 2L * sizeof(ushort));
        var found = 0;
        for (var index = 0; index < count; index++)
        {
            var (first, length) = (UInt16At(runs, 2 * index), UInt16At(runs, (2 * index) + 1) + 1);
            Require(first + length <= ContainerBits, "with a run that leaves its container");
            Set(start + first, length);
            found += length;
        }

        return found;
    }

    private int ReadList(long start, int count)
    {
        var bits = Take(count * sizeof(ushort));
        for (var index = 0; index < count; index++)
        {
            Set(start + UInt16At(bits, index), 1);
        }

        return count;
    }

    private int ReadBits(long start)
    {
        var bytes = Take(ContainerBits / 8);
        var found = 0;
        for (var index = 0; index < bytes.Length; index++)
        {
            if (bytes[index] == 0)
            {
                continue;
            }

            var first = start + (8L * index);
            Claim(first, 8);
            found += BitOperations.PopCount(bytes[index]);
            if (!_target.IsEmpty)
            {
                _target[(int)(first / 8)] = Reverse(bytes[index]);
            }
        }

        return found;
    }

    /// <summary>A container counts a byte's bits from the lowest, and GETBIT from the highest.</summary>
    private static byte Reverse(int bits)
    {
        bits = ((bits & 0x0F) << 4) | (bits >> 4);
        bits = ((bits & 0x33) << 2) | ((bits >> 2) & 0x33);
        return (byte)(((bits & 0x55) << 1) | ((bits >> 1) & 0x55));
    }

    private void Claim(long first, int count)
    {
        Require(first >= _nextBit, "whose bits are out of order");
        _nextBit = first + count;
        Require(_nextBit <= _bitCount, "with a bit beyond its length");
    }

    private void Set(long first, int count)
    {
        Claim(first, count);
        for (var bit = first; bit < _nextBit && !_target.IsEmpty;)
        {
            var wholeBytes = bit % 8 == 0 ? (int)((_nextBit - bit) / 8) : 0;
            if (wholeBytes > 0)
            {
                _target.Slice((int)(bit / 8), wholeBytes).Fill(byte.MaxValue);
                bit += 8L * wholeBytes;
            }
            else
            {
                _target[(int)(bit / 8)] |= (byte)(0x80 >> (int)(bit % 8));
                bit++;
            }
        }
    }
}
