using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Search.Indexes.Structures;

/// <summary>The header of a node of an <see cref="OrderedTree{TEntry}"/>. Its items follow: entries in a leaf, branches otherwise.</summary>
[StructLayout(LayoutKind.Sequential, Size = 8)]
internal unsafe struct OrderedTreeNode
{
    private const int Bytes = 1016;

    public short Count;
    public short Capacity;
    public short ItemSize;
    public bool IsLeaf;
    private byte _sizeClass;

    public readonly bool IsFull => Count == Capacity;

    public static OrderedTreeNode* Create(NativeHeap heap, int itemSize, bool isLeaf)
    {
        var node = (OrderedTreeNode*)heap.Allocate(Bytes, out byte sizeClass);
        *node = new OrderedTreeNode
        {
            Capacity = (short)((Bytes - sizeof(OrderedTreeNode)) / itemSize),
            ItemSize = (short)itemSize,
            IsLeaf = isLeaf,
            _sizeClass = sizeClass,
        };
        return node;
    }

    public static OrderedTreeNode* Compact(OrderedTreeNode* node, NativeHeap heap) => (OrderedTreeNode*)heap.Compact(node, node->_sizeClass);

    public static void Free(OrderedTreeNode* node, NativeHeap heap) => heap.Free((byte*)node, node->_sizeClass);

    public static Span<TItem> Items<TItem>(OrderedTreeNode* node)
        where TItem : unmanaged => new(node + 1, node->Count);

    public static void Insert<TItem>(OrderedTreeNode* node, int index, TItem item)
        where TItem : unmanaged
    {
        node->Count++;
        Span<TItem> items = Items<TItem>(node);
        items[index..^1].CopyTo(items[(index + 1)..]);
        items[index] = item;
    }

    public static void RemoveAt(OrderedTreeNode* node, int index)
    {
        BytesFrom(node, index + 1).CopyTo(BytesFrom(node, index));
        node->Count--;
    }

    /// <summary>Moves a tree node's items, starting at <paramref name="index"/>, to the end of the tree node <paramref name="target"/>.</summary>
    public static void MoveTail(OrderedTreeNode* source, int index, OrderedTreeNode* target)
    {
        int end = target->Count;
        target->Count += (short)(source->Count - index);
        BytesFrom(source, index).CopyTo(BytesFrom(target, end));
        source->Count = (short)index;
    }

    private static Span<byte> BytesFrom(OrderedTreeNode* node, int index) =>
        new((byte*)(node + 1) + (index * node->ItemSize), (node->Count - index) * node->ItemSize);
}
