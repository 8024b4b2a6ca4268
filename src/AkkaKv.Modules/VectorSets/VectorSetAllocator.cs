using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Modules.Vectors;

namespace AkkaKv.Modules.VectorSets;

/// <summary>
/// Allocates and frees the native memory of a vector set. The caller updates <see cref="VectorSetHeader.Bytes"/>. This struct has no state of its own; it only
/// points to the vector set's header and heap.
/// </summary>
internal readonly unsafe struct VectorSetAllocator(VectorSetHeader* root, NativeHeap heap)
{
    public HnswGraphEditor Graph => new(&root->Graph, heap);

    private OrderStatisticTree Names => new(&root->Names, heap);

    /// <summary>
    /// Adds an element's name to the vector set, for an HNSW node that is not yet part of the graph. If memory runs out, the HNSW node is freed.
    /// </summary>
    public void AddName(GraphNode* node, ReadOnlySpan<byte> name, ReadOnlySpan<byte> attributes)
    {
        try
        {
            AddElement(node, name, attributes, isLast: false);
        }
        catch (OutOfMemoryException)
        {
            Graph.Free(node);
            throw;
        }
    }

    /// <summary>Replaces the attributes of an element; empty ones remove them.</summary>
    public void SetAttributes(VectorSetElementData* parts, ReadOnlySpan<byte> attributes)
    {
        var old = *parts;
        byte sizeClass = 0;
        var start = attributes.IsEmpty ? null : heap.Allocate(attributes.Length, out sizeClass);
        attributes.CopyTo(new Span<byte>(start, attributes.Length));
        *parts = new VectorSetElementData { Node = old.Node, AttributesStart = start, AttributesLength = attributes.Length, AttributesSizeClass = sizeClass };
        root->AttributeCount += (start != null ? 1 : 0) - (old.AttributesStart != null ? 1 : 0);
        if (old.AttributesStart != null)
        {
            heap.Free(old.AttributesStart, old.AttributesSizeClass);
        }
    }

    public void Remove(GraphNode* node)
    {
        var element = new KeyValueMemoryBlock(node->Owner);
        Names.Remove(0, element);
        FreeElement(element);
        Graph.Remove(node);
    }

    /// <summary>
    /// Completes a deep copy of a vector set. The copy's header starts as a bytewise copy of <paramref name="source"/>, and this method gives it its own copy
    /// of the data. If memory runs out, everything allocated for the copy is freed.
    /// </summary>
    public void CopyFrom(VectorSetHeader* source)
    {
        root->Names = default;
        root->AttributeCount = 0;
        root->Identity = 0;
        try
        {
            Graph.CopyFrom(&source->Graph);
            for (var cursor = new OrderStatisticTree(&source->Names, heap).At(0); cursor.Exists; cursor.MoveNext())
            {
                var parts = VectorSetElementData.Of(cursor.Element);
                AddElement(root->Graph.Nodes[parts->Node->Id], cursor.Element.Key, parts->Attributes, isLast: true);
            }
        }
        catch (OutOfMemoryException)
        {
            // Memory ran out while the vector set was being copied. Some copied graph nodes still point to the source set's elements, so clear those pointers
            // before freeing the copy.
            for (var id = 0; id < root->Graph.Count; id++)
            {
                if (root->Graph.Nodes[id]->Owner == source->Graph.Nodes[id]->Owner)
                {
                    root->Graph.Nodes[id]->Owner = null;
                }
            }

            Free();
            throw;
        }
    }

    /// <summary>Frees about as many of the vector set's elements as the budget allows. Returns true when only the vector set's header is left.</summary>
    public bool FreeSome(ref int budget)
    {
        if (!Names.FreeSome(ref budget, ownsElements: false))
        {
            return false;
        }

        for (var id = root->Graph.Count - 1; id >= Math.Max(0, root->Graph.Count - Math.Max(budget, 0)); id--)
        {
            if (root->Graph.Nodes[id]->Owner != null)
            {
                FreeElement(new KeyValueMemoryBlock(root->Graph.Nodes[id]->Owner));
            }
        }

        return Graph.FreeSome(ref budget);
    }

    public void Free()
    {
        for (var budget = int.MaxValue; !FreeSome(ref budget);)
        {
            budget = int.MaxValue;
        }
    }

    /// <inheritdoc cref="Types.IMultiBlockValueOperations.CompactSome"/>
    public bool CompactSome(CompactionCursor cursor)
    {
        root->Graph.Nodes = (GraphNode**)heap.Compact(root->Graph.Nodes, root->Graph.NodesSizeClass);
        cursor.Advance(TreeCompaction.CompactLeaf(&root->Names, heap, cursor.Position, this, static (set, _, element) => set.CompactElement(element)));
        return cursor.Part > 0;
    }

    private KeyValueMemoryBlock CompactElement(KeyValueMemoryBlock element)
    {
        var moved = new KeyValueMemoryBlock((byte*)heap.Compact(element.Address, element.SizeClass));
        var parts = VectorSetElementData.Of(moved);
        parts->AttributesStart = (byte*)heap.Compact(parts->AttributesStart, parts->AttributesSizeClass);
        parts->Node = root->Graph.Compact(parts->Node, heap);
        parts->Node->Owner = moved.Address;
        return moved;
    }

    private void AddElement(GraphNode* node, ReadOnlySpan<byte> name, ReadOnlySpan<byte> attributes, bool isLast)
    {
        var element = KeyValueMemoryBlock.Create(heap, name, sizeof(VectorSetElementData), sizeof(VectorSetElementData), expirySpace: false);
        *VectorSetElementData.Of(element) = new VectorSetElementData { Node = node };
        try
        {
            SetAttributes(VectorSetElementData.Of(element), attributes);
            if (isLast)
            {
                Names.Append(0, element);
            }
            else
            {
                Names.Insert(0, element);
            }
        }
        catch (OutOfMemoryException)
        {
            FreeElement(element);
            throw;
        }

        node->Owner = element.Address;
    }

    private void FreeElement(KeyValueMemoryBlock element)
    {
        SetAttributes(VectorSetElementData.Of(element), default);
        element.FreeBlocks(heap);
    }
}
