using System.Numerics;

namespace AkkaKv.Keyspace.Values.Arrays;

/// <summary>The part of an array that is stored with its key.</summary>
internal unsafe struct ArrayHeader
{
    /// <summary>Null only while a command fills or has emptied the array.</summary>
    public ArrayNode* Root;

    /// <summary>The index that ARINSERT writes next.</summary>
    public ulong Next;
    public long Count;

    /// <summary>The bytes of the heap that the nodes and the long values take.</summary>
    public long Bytes;

    /// <summary>The bits of an index below those that the root decides.</summary>
    public int Shift;

    public readonly ulong IndexMax => ArrayNode.SpanMaskOf(Shift);

    public static ArrayHeader* Of(KeyValueMemoryBlock entry) => (ArrayHeader*)entry.ValueAddress;
}

/// <summary>
/// A node of the radix tree of an array. It decides six bits of an index, and is followed by one slot for each bit of its mask, so holes take no memory.
/// A slot holds a child, or in a leaf an <see cref="ArrayElement"/>.
/// </summary>
internal unsafe struct ArrayNode
{
    public const int Bits = 6;
    public const int Width = 1 << Bits;

    public ulong Mask;
    public byte SizeClass;

    public static ulong* SlotsOf(ArrayNode* node) => (ulong*)(node + 1);

    /// <summary>The slot of a bit of the mask, or the place where it would be inserted.</summary>
    public static ulong* SlotOf(ArrayNode* node, int bit) => SlotsOf(node) + BitOperations.PopCount(node->Mask & ((1UL << bit) - 1));

    public static int BitOf(ulong index, int shift) => (int)(index >> shift) & (Width - 1);

    /// <summary>The bits of an index that a node and its children decide.</summary>
    public static ulong SpanMaskOf(int shift) => ((ulong)Width << shift) - 1;

    /// <summary>The bits of a mask from one on, upwards or downwards.</summary>
    public static ulong From(ulong mask, int bit, bool isReverse) => mask & (isReverse ? ulong.MaxValue >> (63 - bit) : ulong.MaxValue << bit);

    public static int FirstOf(ulong mask, bool isReverse) => isReverse ? 63 - BitOperations.LeadingZeroCount(mask) : BitOperations.TrailingZeroCount(mask);

    /// <summary>Finds the nearest element at or beyond an index, and moves the index there. Returns its leaf, or null.</summary>
    public static ArrayNode* Seek(ArrayNode* node, int shift, ref ulong index, bool isReverse)
    {
        var first = BitOf(index, shift);
        for (var mask = From(node->Mask, first, isReverse); mask != 0;)
        {
            var bit = FirstOf(mask, isReverse);
            mask ^= 1UL << bit;
            var start = bit == first ? index : (index & ~SpanMaskOf(shift)) | ((ulong)bit << shift) | (isReverse ? (1UL << shift) - 1 : 0);
            var leaf = shift == 0 ? node : Seek((ArrayNode*)*SlotOf(node, bit), shift - Bits, ref start, isReverse);
            if (leaf != null)
            {
                index = start;
                return leaf;
            }
        }

        return null;
    }
}

/// <summary>A value that is too long for its slot. Its bytes follow.</summary>
internal unsafe struct ArrayValue
{
    public int Length;
    public byte SizeClass;

    public static ReadOnlySpan<byte> LongValueOf(ulong slot) => new((ArrayValue*)slot + 1, ((ArrayValue*)slot)->Length);
}
