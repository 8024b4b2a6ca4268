using AkkaKv.Keyspace.Values;
using AkkaKv.Modules.Vectors;

namespace AkkaKv.Modules.VectorSets;

/// <summary>
/// Modifies a vector set. The editor is valid only as long as the set's keyspace entry is. If the set becomes empty, the caller must remove its key.
/// </summary>
public readonly unsafe struct VectorSetEditor
{
    private readonly StoredValueHandle _location;

    internal VectorSetEditor(StoredValueHandle location) => _location = location;

    /// <summary>A read-only view of the vector set's current state.</summary>
    public VectorSetView View => new(Root);

    private VectorSetHeader* Root => (VectorSetHeader*)_location.Address;

    private VectorSetAllocator Blocks => new(Root, _location.Heap);

    /// <summary>Adds an element, or replaces the vector of an existing one. Returns whether it was added.</summary>
    /// <param name="name">The name of the vector set element to add or replace.</param>
    /// <param name="vector">
    /// The element's vector of <see cref="VectorSetParameters.Dimensions"/> components. The caller applies the <see cref="VectorProjection"/>.
    /// </param>
    /// <param name="ef">The number of nearest candidates from which the element's graph neighbours are chosen.</param>
    /// <param name="attributes">The element's attributes. If empty, an existing element keeps its attributes.</param>
    public bool Add(ReadOnlySpan<byte> name, ReadOnlySpan<float> vector, int ef, ReadOnlySpan<byte> attributes = default)
    {
        var graph = &Root->Graph;
        var encoded = HnswGraphSearch.Current.QueryOf(graph->Format, vector);
        return AddEncoded(name, graph->VectorOf(encoded), encoded->Scale, ef, attributes);
    }

    /// <summary>Like <see cref="Add"/>, for a vector in the form in which the set stores it.</summary>
    internal bool AddEncoded(ReadOnlySpan<byte> name, ReadOnlySpan<byte> stored, VectorScaleFactors scale, int ef, ReadOnlySpan<byte> attributes)
    {
        var exists = View.TryFind(name, out var old);
        _location.BeginPartialChange()?.SaveElement(Root, name);
        using var change = new VectorSetEditScope(_location);
        var node = Blocks.Graph.Allocate(HnswGraphEditor.LevelOf(MurmurHash.Of64(name, seed: 1)));
        node->Scale = scale;
        stored.CopyTo(Root->Graph.VectorOf(node));
        if (exists)
        {
            Replace(old.Node, node, attributes);
        }
        else
        {
            Blocks.AddName(node, name, attributes);
        }

        Blocks.Graph.Insert(node, ef);
        Root->Insertions++;
        return !exists;
    }

    /// <summary>Replaces the attributes of an element; empty ones remove them. False if there is no such element.</summary>
    public bool SetAttributes(ReadOnlySpan<byte> name, ReadOnlySpan<byte> attributes)
    {
        if (!View.TryFind(name, out var element))
        {
            return false;
        }

        _location.BeginPartialChange()?.SaveAttributes(Root, element);
        using var change = new VectorSetEditScope(_location);
        Blocks.SetAttributes(VectorSetElementData.Of(element.Node), attributes);
        return true;
    }

    /// <summary>Removes an element from the vector set. False if the element is not there.</summary>
    public bool Remove(ReadOnlySpan<byte> name)
    {
        if (!View.TryFind(name, out var element))
        {
            return false;
        }

        _location.BeginPartialChange()?.SaveElement(Root, name);
        using var change = new VectorSetEditScope(_location);
        Blocks.Remove(element.Node);
        return true;
    }

    /// <summary>Adds a migrated element with its original graph links, from a VLOAD record that has passed <see cref="VectorSetElementRecord.Fits"/>.</summary>
    internal void Append(ReadOnlySpan<byte> name, ReadOnlySpan<byte> attributes, VectorSetElementRecord record)
    {
        _location.BeginChange();
        using var change = new VectorSetEditScope(_location);
        var node = record.Allocate(&Root->Graph, Blocks.Graph);
        Blocks.AddName(node, name, attributes);
        Blocks.Graph.Append(node);
        record.Link(&Root->Graph, node);
        Root->Insertions++;
    }

    private void Replace(GraphNode* old, GraphNode* node, ReadOnlySpan<byte> attributes)
    {
        var parts = VectorSetElementData.Of(old);
        try
        {
            if (!attributes.IsEmpty)
            {
                Blocks.SetAttributes(parts, attributes);
            }
        }
        catch (OutOfMemoryException)
        {
            Blocks.Graph.Free(node);
            throw;
        }

        node->Owner = old->Owner;
        parts->Node = node;
        Blocks.Graph.Remove(old);
    }

    /// <summary>
    /// Wraps one change to a vector set. On disposal it updates the set's memory usage, even if the change failed.
    /// </summary>
    private readonly ref struct VectorSetEditScope
    {
        private readonly StoredValueHandle _location;
        private readonly long _usedBefore;

        public VectorSetEditScope(StoredValueHandle location)
        {
            _location = location;
            _usedBefore = location.Heap.UsedBytes;
        }

        public void Dispose() => VectorSetHeader.Of(_location.Block)->Bytes += _location.Heap.UsedBytes - _usedBefore;
    }
}
