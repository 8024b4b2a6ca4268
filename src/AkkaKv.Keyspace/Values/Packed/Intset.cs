using System.Buffers.Binary;
using System.Diagnostics;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace AkkaKv.Keyspace.Values.Packed;

/// <summary>
/// Redis's intset format: a header (<see cref="IntsetHeader"/>), then distinct little-endian integers in sorted order, all of the same width. The width grows
/// when a new integer does not fit, and never shrinks.
/// </summary>
/// <remarks>
/// Pure functions over bytes. A modifying method uses the buffer after the set as spare room and returns the set's new length. Only <see cref="Validate"/>
/// accepts untrusted bytes.
/// </remarks>
internal static class Intset
{
    /// <summary>The size of an empty intset, in bytes.</summary>
    public const int EmptySize = IntsetHeader.Size;

    /// <summary>Writes an empty intset at the start of the buffer.</summary>
    public static void Initialize(Span<byte> buffer) => IntsetHeader.Write(buffer, sizeof(short), 0);

    /// <summary>The number of integers in the intset.</summary>
    public static int Count(ReadOnlySpan<byte> set) => IntsetHeader.Count(set);

    /// <summary>The length of a set of <paramref name="count"/> integers that take <paramref name="width"/> bytes each.</summary>
    public static int Size(int width, int count) => EmptySize + (width * count);

    /// <summary>How many bytes an integer needs: 2, 4 or 8.</summary>
    public static int WidthOf(long value) =>
        value == (short)value ? sizeof(short) : value == (int)value ? sizeof(int) : sizeof(long);

    /// <summary>The integer of rank <paramref name="index"/>, from 0, in ascending order.</summary>
    public static long Get(ReadOnlySpan<byte> set, int index)
    {
        Debug.Assert((uint)index < (uint)Count(set));
        return Read(set, IntsetHeader.Width(set), index);
    }

    /// <summary>Returns a uniformly random integer from the intset, which must not be empty.</summary>
    /// <param name="set">The intset's bytes.</param>
    /// <param name="random">64 random bits that select the integer.</param>
    public static long Random(ReadOnlySpan<byte> set, ulong random) => Get(set, (int)Math.BigMul(random, (ulong)Count(set), out _));

    /// <summary>The rank of an integer; if it is not in the set, the complement (~) of the rank that it would have.</summary>
    public static int Find(ReadOnlySpan<byte> set, long value)
    {
        var width = IntsetHeader.Width(set);
        var count = IntsetHeader.Count(set);
        if (WidthOf(value) > width)
        {
            return value < 0 ? ~0 : ~count;
        }

        // Integers usually arrive in ascending order, so check the end of the intset first.
        if (count == 0 || value > Read(set, width, count - 1))
        {
            return ~count;
        }

        var integers = set[EmptySize..Size(width, count)];
        return width switch
        {
            sizeof(short) => Search(MemoryMarshal.Cast<byte, short>(integers), (short)value),
            sizeof(int) => Search(MemoryMarshal.Cast<byte, int>(integers), (int)value),
            _ => Search(MemoryMarshal.Cast<byte, long>(integers), value),
        };
    }

    /// <summary>Whether the integer is in the set.</summary>
    public static bool Contains(ReadOnlySpan<byte> set, long value) => Find(set, value) >= 0;

    /// <summary>The intset's size in bytes once a new integer is added, which is the buffer size that <see cref="Insert"/> needs.</summary>
    public static int SizeWith(ReadOnlySpan<byte> set, long value) =>
        Size(Math.Max(IntsetHeader.Width(set), WidthOf(value)), IntsetHeader.Count(set) + 1);

    /// <summary>Adds an integer that is not in the set.</summary>
    /// <param name="buffer">The intset followed by spare room, <see cref="SizeWith"/> bytes in all.</param>
    /// <param name="index">The index at which to insert the integer: the complement of what <see cref="Find"/> returned.</param>
    /// <param name="value">The integer to add to the intset.</param>
    public static int Insert(Span<byte> buffer, int index, long value)
    {
        Debug.Assert(Find(buffer, value) == ~index);
        var width = IntsetHeader.Width(buffer);
        var count = IntsetHeader.Count(buffer);
        var needed = WidthOf(value);
        if (needed > width)
        {
            Widen(buffer, width, needed, count, gap: index);
            width = needed;
        }
        else
        {
            var tail = Size(width, index);
            buffer[tail..Size(width, count)].CopyTo(buffer[(tail + width)..]);
        }

        Write(buffer, width, index, value);
        IntsetHeader.Write(buffer, width, count + 1);
        return Size(width, count + 1);
    }

    /// <summary>Removes the integer at an index of the intset.</summary>
    public static int Remove(Span<byte> buffer, int index)
    {
        var width = IntsetHeader.Width(buffer);
        var count = IntsetHeader.Count(buffer);
        Debug.Assert((uint)index < (uint)count);
        var position = Size(width, index);
        buffer[(position + width)..Size(width, count)].CopyTo(buffer[position..]);
        IntsetHeader.Write(buffer, width, count - 1);
        return Size(width, count - 1);
    }

    /// <summary>
    /// Whether untrusted bytes are a valid intset. The shallow check only ensures that reads stay in bounds; <paramref name="deep"/> also checks the order. An
    /// empty set is invalid, because no key can hold one.
    /// </summary>
    public static bool Validate(ReadOnlySpan<byte> bytes, bool deep)
    {
        if (bytes.Length < EmptySize)
        {
            return false;
        }

        var width = BinaryPrimitives.ReadUInt32LittleEndian(bytes);
        var count = BinaryPrimitives.ReadUInt32LittleEndian(bytes[sizeof(uint)..]);
        if (width is not (sizeof(short) or sizeof(int) or sizeof(long)) || count == 0 || bytes.Length - EmptySize != (long)width * count)
        {
            return false;
        }

        for (var i = 1; deep && i < (int)count; i++)
        {
            if (Read(bytes, (int)width, i - 1) >= Read(bytes, (int)width, i))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>
    /// Re-encodes all integers of the intset in a larger width, leaving a gap for one new integer. It works from last to first, so that no integer is
    /// overwritten before it is read.
    /// </summary>
    private static void Widen(Span<byte> buffer, int oldWidth, int width, int count, int gap)
    {
        // An integer that needs a larger width is smaller or greater than all integers in the intset, so it is inserted at one end.
        Debug.Assert(gap == 0 || gap == count);
        var shift = gap == 0 ? 1 : 0;
        for (var i = count - 1; i >= 0; i--)
        {
            Write(buffer, width, i + shift, Read(buffer, oldWidth, i));
        }
    }

    /// <summary>Implements <see cref="Find"/> for a value that is not above the last integer: halves the range until one vector can compare the rest.</summary>
    private static int Search<T>(ReadOnlySpan<T> integers, T value)
        where T : unmanaged, IBinaryInteger<T>
    {
        var window = integers.Length < Vector128<T>.Count ? 1 : Vector128<T>.Count;
        var low = 0;
        for (var length = integers.Length; length > window; length -= length >> 1)
        {
            // Arithmetic instead of a branch, which the processor would mispredict half of the time.
            low += (length >> 1) & -(integers[low + (length >> 1) - 1] < value ? 1 : 0);
        }

        if (window > 1)
        {
            low = Math.Min(low, integers.Length - window);
            low += BitOperations.PopCount(Vector128.LessThan(Vector128.Create(integers[low..]), Vector128.Create(value)).ExtractMostSignificantBits());
        }

        return integers[low] == value ? low : ~low;
    }

    private static long Read(ReadOnlySpan<byte> set, int width, int index)
    {
        var bytes = set[Size(width, index)..];
        return width switch
        {
            sizeof(short) => BinaryPrimitives.ReadInt16LittleEndian(bytes),
            sizeof(int) => BinaryPrimitives.ReadInt32LittleEndian(bytes),
            _ => BinaryPrimitives.ReadInt64LittleEndian(bytes),
        };
    }

    private static void Write(Span<byte> set, int width, int index, long value)
    {
        var bytes = set[Size(width, index)..];
        switch (width)
        {
            case sizeof(short):
                BinaryPrimitives.WriteInt16LittleEndian(bytes, (short)value);
                break;
            case sizeof(int):
                BinaryPrimitives.WriteInt32LittleEndian(bytes, (int)value);
                break;
            default:
                BinaryPrimitives.WriteInt64LittleEndian(bytes, value);
                break;
        }
    }
}
