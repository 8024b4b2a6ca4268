using System.Diagnostics;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Lists;

/// <summary>
/// A read-only view of a list, which is stored as one listpack or a linked list of listpacks. It copies nothing, and is valid until the list's database next
/// changes.
/// </summary>
public readonly unsafe ref struct ListView
{
    private readonly KeyValueMemoryBlock _block;

    internal ListView(KeyValueMemoryBlock block)
    {
        Debug.Assert(block.Type == DataType.List);
        _block = block;
    }

    /// <summary>The number of elements in the list.</summary>
    public long Count => IsPacked ? Listpack.Count(Pack) : Root->Count;

    /// <summary>Whether the list is a listpack.</summary>
    public bool IsPacked => !_block.IsStructured;

    /// <summary>The listpack of a compact list. Must not be read for a large list.</summary>
    public ReadOnlySpan<byte> Pack
    {
        get
        {
            Debug.Assert(IsPacked);
            return _block.Value;
        }
    }

    /// <summary>Enumerates the runs of listpack entries in which the list is stored, for saving it. A compact list is a single run.</summary>
    public ListpackRunEnumerator Runs => IsPacked ? new ListpackRunEnumerator(Pack) : new ListpackRunEnumerator(Root->First);

    private LargeListHeader* Root => (LargeListHeader*)_block.ValueAddress;

    /// <summary>Gets the list element at an index. Index 0 is the first element and -1 the last. Returns false if the index is out of range.</summary>
    public bool TryGet(long index, out CollectionElement element)
    {
        element = default;
        var count = Count;
        if (index < 0)
        {
            index += count;
        }

        if ((ulong)index >= (ulong)count)
        {
            return false;
        }

        if (IsPacked)
        {
            var pack = Pack;
            element = Listpack.Get(pack, Listpack.Seek(pack, (int)index));
        }
        else
        {
            var node = FindNode(Root, ref index);
            element = node.Get(node.Seek((int)index));
        }

        return true;
    }

    /// <summary>Enumerates all elements of the list, front to back.</summary>
    public ListEnumerator GetEnumerator() => Range(0, Count);

    /// <summary>Enumerates <paramref name="count"/> list elements from an index on. The whole range must exist.</summary>
    public ListEnumerator Range(long first, long count)
    {
        Debug.Assert(first >= 0 && count >= 0 && first + count <= Count);
        if (count == 0)
        {
            return default;
        }

        if (IsPacked)
        {
            return new ListEnumerator(_block.ValueAddress + Listpack.Seek(Pack, (int)first), count);
        }

        var node = FindNode(Root, ref first);
        return new ListEnumerator(node, node.Seek((int)first), count);
    }

    /// <summary>Enumerates <paramref name="count"/> list elements backwards from an index. The whole range must exist.</summary>
    public ListReverseEnumerator Reverse(long first, long count)
    {
        Debug.Assert(count >= 0 && first >= count - 1 && first < Count);
        if (count == 0)
        {
            return default;
        }

        if (IsPacked)
        {
            var pack = Pack;
            return new ListReverseEnumerator(_block.ValueAddress + Listpack.OffsetAfter(pack, Listpack.Seek(pack, (int)first)), count);
        }

        var node = FindNode(Root, ref first);
        return new ListReverseEnumerator(node, node.Seek((int)first + 1), count);
    }

    /// <summary>
    /// Finds the quicklist node that holds the element at an index, searching from the nearer end of the list, and makes the index relative to that node.
    /// </summary>
    internal static ListNode FindNode(LargeListHeader* root, ref long index)
    {
        if (index <= root->Count / 2)
        {
            var node = root->First;
            for (; index >= node.Count; node = node.Next)
            {
                index -= node.Count;
            }

            return node;
        }

        var fromEnd = root->Count - index;
        var last = root->Last;
        for (; fromEnd > last.Count; last = last.Previous)
        {
            fromEnd -= last.Count;
        }

        index = last.Count - fromEnd;
        return last;
    }
}
