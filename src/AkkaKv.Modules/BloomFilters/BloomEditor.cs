using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace.Values;
using AkkaKv.Modules.Filters;

namespace AkkaKv.Modules.BloomFilters;

/// <summary>Modifies a Bloom filter exactly as RedisBloom does. The editor is valid only as long as the key's store entry is.</summary>
public readonly unsafe struct BloomEditor
{
    private readonly StoredValueHandle _location;

    internal BloomEditor(StoredValueHandle location) => _location = location;

    /// <summary>A read-only view of the Bloom filter's current state.</summary>
    public BloomView View => new(_location.Block);

    /// <summary>The size in bytes of the layer that <see cref="Grow"/> would add to the Bloom filter; 0 if the filter cannot grow any further.</summary>
    public long NextLayerBytes =>
        NextLayer is var next && next.IsConsistent && BloomAndCuckooLimits.AllowsLayer(View.LayerCount, View.DataBytes, next.Bytes) ? (long)next.Bytes : 0;

    private BloomFilterHeader* Root => (BloomFilterHeader*)_location.Address;

    /// <summary>
    /// The parameters of the Bloom filter's next layer. Each layer has half the error rate of the one before, so that the sum of the rates stays below the
    /// requested error rate.
    /// </summary>
    private BloomLayer NextLayer
    {
        get
        {
            var newest = Root->Chain.Newest->Shape.Layer;
            return BloomLayer.For((double)newest.Capacity * Root->Expansion, newest.ErrorRate / 2, Root->Options);
        }
    }

    /// <summary>Adds an item to the Bloom filter's newest layer, unless some layer reports it as present.</summary>
    public FilterInsertResult Add(ReadOnlySpan<byte> item)
    {
        var root = Root;
        var hash = BloomHash.Of(item, root->Options);
        if (View.Contains(hash))
        {
            return FilterInsertResult.Present;
        }

        var layer = root->Chain.Newest;
        if (layer->Shape.Layer.Items >= layer->Shape.Layer.Capacity)
        {
            return View.IsScaling ? FilterInsertResult.NeedsLayer : FilterInsertResult.Full;
        }

        _location.BeginPartialChange()?.SaveBits(root, hash);
        layer->Shape.SetAll(layer->Data, hash);
        layer->Shape.Layer.Items++;
        root->Items++;
        return FilterInsertResult.Added;
    }

    /// <summary>Adds an empty layer to the Bloom filter. <see cref="NextLayerBytes"/> must not be 0.</summary>
    public void Grow()
    {
        var bytes = NextLayerBytes;
        ArgumentOutOfRangeException.ThrowIfZero(bytes);
        _location.BeginChange();
        Root->Chain.Append(_location.Heap, (int)bytes, new BloomLayerBitAccessor(NextLayer));
    }

    /// <summary>
    /// Overwrites the Bloom filter's bits at an offset with a loaded chunk, which must fit into what <see cref="BloomView.DataFrom"/> returns.
    /// </summary>
    public void Overwrite(long offset, ReadOnlySpan<byte> chunk)
    {
        _location.BeginChange();
        chunk.CopyTo(Root->Chain.From(offset));
    }
}
