using System.Numerics;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace.Values.Arrays;

/// <summary>Changes the radix tree of an array. No node is empty. A write that runs out of memory leaves the elements as they were.</summary>
internal readonly unsafe struct ArrayTree(ArrayHeader* root, NativeHeap heap)
{
    /// <summary>Stores a value, and returns whether its index was empty.</summary>
    public bool Set(ulong index, ReadOnlySpan<byte> value)
    {
        var slot = Encode(value);
        try
        {
            while (index > root->IndexMax)
            {
                Raise();
            }

            var isNew = Put(&root->Root, root->Shift, index, slot);
            root->Count += isNew ? 1 : 0;
            return isNew;
        }
        catch (OutOfMemoryException)
        {
            FreeValue(slot);
            throw;
        }
    }

    /// <summary>Removes the elements between two indexes, which are both included. Returns their number.</summary>
    public long Remove(ulong low, ulong high)
    {
        var before = root->Count;
        if (root->Root != null && low <= root->IndexMax)
        {
            Remove(&root->Root, root->Shift, low, Math.Min(high, root->IndexMax));
        }

        root->Shift = root->Root == null ? 0 : root->Shift;
        return before - root->Count;
    }

    /// <summary>Fills an empty tree from one of the same height. If memory runs out, the caller must remove all elements.</summary>
    public void CopyFrom(ArrayNode* source)
    {
        if (source != null)
        {
            root->Root = CreateNode(BitOperations.PopCount(source->Mask));
            CopySlots(source, root->Root, root->Shift);
        }
    }

    /// <summary>Moves the path to an existing element, and the values of its leaf, out of sparse pages.</summary>
    public void CompactLeaf(ulong index)
    {
        var link = &root->Root;
        for (var shift = root->Shift; shift > 0; shift -= ArrayNode.Bits)
        {
            *link = (ArrayNode*)heap.Compact(*link, (*link)->SizeClass);
            link = (ArrayNode**)ArrayNode.SlotOf(*link, ArrayNode.BitOf(index, shift));
        }

        *link = (ArrayNode*)heap.Compact(*link, (*link)->SizeClass);
        foreach (ref var slot in new Span<ulong>(ArrayNode.SlotsOf(*link), BitOperations.PopCount((*link)->Mask)))
        {
            slot = ArrayElement.IsInline(slot) ? slot : (ulong)heap.Compact((void*)slot, ((ArrayValue*)slot)->SizeClass);
        }
    }

    /// <summary>Takes adjacent slots out of a node.</summary>
    private static void CloseGap(ArrayNode* node, ulong mask)
    {
        var first = BitOperations.TrailingZeroCount(mask);
        var gap = ArrayNode.SlotOf(node, first);
        node->Mask ^= mask;
        var later = new Span<ulong>(gap + BitOperations.PopCount(mask), BitOperations.PopCount(node->Mask >> first));
        later.CopyTo(new Span<ulong>(gap, later.Length));
    }

    private void CopySlots(ArrayNode* source, ArrayNode* copy, int shift)
    {
        if (shift == 0)
        {
            CopyLeaf(source, copy);
            return;
        }

        var from = (ArrayNode**)ArrayNode.SlotsOf(source);
        var to = (ArrayNode**)ArrayNode.SlotsOf(copy);
        for (var mask = source->Mask; mask != 0; mask &= mask - 1, from++, to++)
        {
            *to = CreateNode(BitOperations.PopCount((*from)->Mask));
            copy->Mask |= mask & ~(mask - 1);
            CopySlots(*from, *to, shift - ArrayNode.Bits);
        }
    }

    private void CopyLeaf(ArrayNode* source, ArrayNode* copy)
    {
        var from = new ReadOnlySpan<ulong>(ArrayNode.SlotsOf(source), BitOperations.PopCount(source->Mask));
        var to = new Span<ulong>(ArrayNode.SlotsOf(copy), from.Length);
        copy->Mask = source->Mask;
        root->Count += from.Length;
        if (ArrayElement.AreInline(from))
        {
            from.CopyTo(to);
            return;
        }

        // With empty strings in the remaining slots, the leaf can be freed if memory runs out.
        to.Fill(ArrayElement.Empty);
        for (var at = 0; at < from.Length; at++)
        {
            to[at] = ArrayElement.IsInline(from[at]) ? from[at] : CreateValue(ArrayValue.LongValueOf(from[at]));
        }
    }

    private ArrayNode* CreateNode(int slots)
    {
        var node = (ArrayNode*)Allocate(sizeof(ArrayNode) + (slots * sizeof(ulong)), out var sizeClass);
        *node = new ArrayNode { SizeClass = sizeClass };
        return node;
    }

    /// <summary>Adds a level above the root.</summary>
    private void Raise()
    {
        if (root->Root != null)
        {
            ArrayNode* parent = null;
            MakeRoom(&parent);
            parent->Mask = 1;
            *ArrayNode.SlotsOf(parent) = (ulong)root->Root;
            root->Root = parent;
        }

        root->Shift += ArrayNode.Bits;
    }

    private bool Put(ArrayNode** link, int shift, ulong index, ulong value)
    {
        for (; *link != null && (((*link)->Mask >> ArrayNode.BitOf(index, shift)) & 1) != 0; shift -= ArrayNode.Bits)
        {
            var slot = ArrayNode.SlotOf(*link, ArrayNode.BitOf(index, shift));
            if (shift == 0)
            {
                FreeValue(*slot);
                *slot = value;
                return false;
            }

            link = (ArrayNode**)slot;
        }

        MakeRoom(link);
        var (bit, content) = (ArrayNode.BitOf(index, shift), shift == 0 ? value : CreateChild(link, shift, index, value));
        var place = ArrayNode.SlotOf(*link, bit);
        var later = new Span<ulong>(place, BitOperations.PopCount((*link)->Mask >> bit));
        later.CopyTo(new Span<ulong>(place + 1, later.Length));
        *place = content;
        (*link)->Mask |= 1UL << bit;
        return true;
    }

    private ulong CreateChild(ArrayNode** parent, int shift, ulong index, ulong value)
    {
        ArrayNode* child = null;
        try
        {
            Put(&child, shift - ArrayNode.Bits, index, value);
            return (ulong)child;
        }
        catch (OutOfMemoryException)
        {
            FreeIfEmpty(parent);
            throw;
        }
    }

    /// <summary>Makes room for one more slot in a node, which it creates if there is none.</summary>
    private void MakeRoom(ArrayNode** link)
    {
        var old = *link;
        var count = old == null ? 0 : BitOperations.PopCount(old->Mask);
        if (old != null && sizeof(ArrayNode) + ((count + 1) * sizeof(ulong)) <= NativeHeap.CapacityOf((byte*)old, old->SizeClass))
        {
            return;
        }

        var node = *link = CreateNode(Math.Clamp(2 * count, 1, ArrayNode.Width));
        if (old != null)
        {
            node->Mask = old->Mask;
            new Span<ulong>(ArrayNode.SlotsOf(old), count).CopyTo(new Span<ulong>(ArrayNode.SlotsOf(node), count));
            Free(old, old->SizeClass);
        }
    }

    /// <summary>Both indexes lie within the node.</summary>
    private void Remove(ArrayNode** link, int shift, ulong low, ulong high)
    {
        var node = *link;
        var (first, last, below) = (ArrayNode.BitOf(low, shift), ArrayNode.BitOf(high, shift), (1UL << shift) - 1);
        var mask = ArrayNode.From(ArrayNode.From(node->Mask, first, isReverse: false), last, isReverse: true);
        if (shift == 0)
        {
            RemoveFromLeaf(node, mask);
        }

        while (shift > 0 && mask != 0)
        {
            var bit = ArrayNode.FirstOf(mask, isReverse: true);
            var slot = ArrayNode.SlotOf(node, bit);
            mask ^= 1UL << bit;
            Remove((ArrayNode**)slot, shift - ArrayNode.Bits, bit == first ? low : 0, bit == last ? high : below);
            if (*slot == 0)
            {
                CloseGap(node, 1UL << bit);
            }
        }

        FreeIfEmpty(link);
    }

    private void RemoveFromLeaf(ArrayNode* leaf, ulong mask)
    {
        if (mask == 0)
        {
            return;
        }

        var slots = new ReadOnlySpan<ulong>(ArrayNode.SlotOf(leaf, BitOperations.TrailingZeroCount(mask)), BitOperations.PopCount(mask));
        foreach (var slot in ArrayElement.AreInline(slots) ? [] : slots)
        {
            FreeValue(slot);
        }

        root->Count -= slots.Length;
        CloseGap(leaf, mask);
    }

    private void FreeIfEmpty(ArrayNode** link)
    {
        if ((*link)->Mask == 0)
        {
            Free(*link, (*link)->SizeClass);
            *link = null;
        }
    }

    private ulong Encode(ReadOnlySpan<byte> value) => ArrayElement.TryPack(value, out var element) ? element.Slot : CreateValue(value);

    private ulong CreateValue(ReadOnlySpan<byte> value)
    {
        var block = (ArrayValue*)Allocate((long)sizeof(ArrayValue) + value.Length, out var sizeClass);
        *block = new ArrayValue { Length = value.Length, SizeClass = sizeClass };
        value.CopyTo(new Span<byte>(block + 1, value.Length));
        return (ulong)block;
    }

    private void FreeValue(ulong slot)
    {
        if (!ArrayElement.IsInline(slot))
        {
            Free((void*)slot, ((ArrayValue*)slot)->SizeClass);
        }
    }

    private byte* Allocate(long size, out byte sizeClass)
    {
        var before = heap.UsedBytes;
        var block = heap.Allocate(size, out sizeClass);
        root->Bytes += heap.UsedBytes - before;
        return block;
    }

    private void Free(void* block, byte sizeClass)
    {
        var before = heap.UsedBytes;
        heap.Free((byte*)block, sizeClass);
        root->Bytes += heap.UsedBytes - before;
    }
}
