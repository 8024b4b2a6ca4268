using AkkaKv.Keyspace.Vectors;

namespace AkkaKv.Keyspace.Values.VectorSets;

/// <summary>Changes a vector set. Valid as long as its entry. The caller removes the key of a set that has become empty.</summary>
public readonly unsafe struct VectorSetEditor
{
    private readonly ValuePlace _place;

    internal VectorSetEditor(ValuePlace place) => _place = place;

    /// <summary>The set as it is now.</summary>
    public VectorSetView View => new(Root);

    private VectorSetRoot* Root => (VectorSetRoot*)_place.Address;

    private VectorSetBlocks Blocks => new(Root, _place.Heap);

    /// <summary>Adds an element, or replaces the vector of an existing one. Returns whether it was added.</summary>
    /// <param name="name">The element's name.</param>
    /// <param name="vector"><see cref="VectorSetShape.Dimensions"/> components: the caller applies the <see cref="Projection"/>.</param>
    /// <param name="ef">Among how many near elements its neighbours are chosen.</param>
    /// <param name="attributes">Its attributes. If empty, an element that is there keeps those it has.</param>
    public bool Add(ReadOnlySpan<byte> name, ReadOnlySpan<float> vector, int ef, ReadOnlySpan<byte> attributes = default)
    {
        var graph = &Root->Graph;
        var encoded = GraphSearch.Current.QueryOf(graph->Format, vector);
        var exists = View.TryFind(name, out var old);
        using var change = new Change(_place);
        var node = Blocks.Graph.Allocate(GraphEditor.LevelOf(MurmurHash.Of64(name, seed: 1)));
        node->Scale = encoded->Scale;
        graph->VectorOf(encoded).CopyTo(graph->VectorOf(node));
        if (exists)
            Replace(old.Node, node, attributes);
        else
            Blocks.AddName(node, name, attributes);
        Blocks.Graph.Insert(node, ef);
        Root->Insertions++;
        return !exists;
    }

    /// <summary>Replaces the attributes of an element; empty ones remove them. False if there is no such element.</summary>
    public bool SetAttributes(ReadOnlySpan<byte> name, ReadOnlySpan<byte> attributes)
    {
        if (!View.TryFind(name, out var element))
            return false;
        using var change = new Change(_place);
        Blocks.SetAttributes(ElementParts.Of(element.Node), attributes);
        return true;
    }

    /// <summary>Removes an element. False if it is not there.</summary>
    public bool Remove(ReadOnlySpan<byte> name)
    {
        if (!View.TryFind(name, out var element))
            return false;
        using var change = new Change(_place);
        Blocks.Remove(element.Node);
        return true;
    }

    /// <summary>Adds a new element with the links it had, from a record that <see cref="ElementRecord.Fits"/> the set.</summary>
    internal void Append(ReadOnlySpan<byte> name, ReadOnlySpan<byte> attributes, ElementRecord record)
    {
        using var change = new Change(_place);
        var node = record.Allocate(&Root->Graph, Blocks.Graph);
        Blocks.AddName(node, name, attributes);
        Blocks.Graph.Append(node);
        record.Link(&Root->Graph, node);
        Root->Insertions++;
    }

    private void Replace(GraphNode* old, GraphNode* node, ReadOnlySpan<byte> attributes)
    {
        var parts = ElementParts.Of(old);
        try
        {
            if (!attributes.IsEmpty)
                Blocks.SetAttributes(parts, attributes);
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

    /// <summary>Saves the set for running snapshots, and accounts for the memory that the change uses, even if it fails.</summary>
    private readonly ref struct Change
    {
        private readonly ValuePlace _place;
        private readonly long _usedBefore;

        public Change(ValuePlace place)
        {
            place.BeginChange();
            _place = place;
            _usedBefore = place.Heap.UsedBytes;
        }

        public void Dispose() => VectorSetRoot.Of(_place.Block)->Bytes += _place.Heap.UsedBytes - _usedBefore;
    }
}
