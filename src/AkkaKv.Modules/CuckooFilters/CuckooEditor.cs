using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values;
using AkkaKv.Modules.Filters;

namespace AkkaKv.Modules.CuckooFilters;

/// <summary>
/// Modifies a cuckoo filter. It tries layers and bucket positions in the same order as RedisBloom, so that the same commands produce the same bytes. The editor
/// is valid as long as the key's database entry is.
/// </summary>
public readonly unsafe struct CuckooEditor
{
    // A cuckoo filter tries to empty and free its newest sub-filter once the number of deletions exceeds this fraction of the number of remaining items.
    private const double CompactionDeletionRatio = 0.1;

    private readonly StoredValueHandle _location;

    internal CuckooEditor(StoredValueHandle location) => _location = location;

    /// <summary>A read-only view of the cuckoo filter's current state.</summary>
    public CuckooView View => new(_location.Block);

    /// <summary>Bytes that <see cref="Grow"/> would take; 0 if the filter cannot grow any further.</summary>
    public long NextLayerBytes =>
        (long)Root->Chain.Newest->Length * Root->Expansion is var bytes
            && BloomAndCuckooLimits.AllowsLayer(View.LayerCount, View.DataBytes, (ulong)bytes) ? bytes : 0;

    private CuckooFilterHeader* Root => (CuckooFilterHeader*)_location.Address;

    /// <summary>Adds an item. A duplicate is added again unless <paramref name="onlyIfAbsent"/>.</summary>
    public FilterInsertResult Add(ReadOnlySpan<byte> item, bool onlyIfAbsent)
    {
        var hashed = CuckooItem.Of(item);
        if (onlyIfAbsent && View.Contains(hashed))
        {
            return FilterInsertResult.Present;
        }

        var undo = _location.BeginPartialChange();
        var root = Root;
        var slot = View.FindNewest(hashed, CuckooBuckets.Free);
        if (slot != null)
        {
            undo?.SaveSlot(root, slot);
            *slot = hashed.Fingerprint;
        }
        else if (!TryDisplace(hashed, undo))
        {
            return root->Expansion == 0 ? FilterInsertResult.Full : FilterInsertResult.NeedsLayer;
        }

        root->Items++;
        return FilterInsertResult.Added;
    }

    /// <summary>Removes one occurrence of an item from the cuckoo filter. False if the filter does not have the item.</summary>
    public bool Delete(ReadOnlySpan<byte> item)
    {
        var hashed = CuckooItem.Of(item);
        var slot = View.FindNewest(hashed, hashed.Fingerprint);
        if (slot == null)
        {
            return false;
        }

        _location.BeginPartialChange()?.SaveSlot(Root, slot);
        var root = Root;
        *slot = CuckooBuckets.Free;
        root->Items--;
        root->Deletions++;
        if (root->Chain.Count > 1 && root->Deletions > root->Items * CompactionDeletionRatio)
        {
            Compact(allLayers: false);
        }

        return true;
    }

    /// <summary>
    /// Compacts the cuckoo filter: moves fingerprints from newer layers into free bucket positions of older layers, and frees the newest layers if they become
    /// empty.
    /// </summary>
    /// <param name="allLayers">Whether to go on compacting older layers of the cuckoo filter after one layer could not be emptied.</param>
    public void Compact(bool allLayers)
    {
        _location.BeginChange();
        var chain = &Root->Chain;
        for (var layer = chain->Newest; layer > chain->Layers; layer--)
        {
            var isEmptied = Drain(layer, chain->Layers);
            if (isEmptied && layer == chain->Newest)
            {
                chain->RemoveNewest(_location.Heap);
            }
            else if (!allLayers)
            {
                break;
            }
        }

        Root->Deletions = 0;
    }

    /// <summary>Adds an empty layer to the cuckoo filter. <see cref="NextLayerBytes"/> must not be 0.</summary>
    public void Grow()
    {
        var bytes = (int)NextLayerBytes;
        ArgumentOutOfRangeException.ThrowIfZero(bytes);
        _location.BeginChange();
        var size = Root->Chain.Newest->Shape.Size;
        Root->Chain.Append(_location.Heap, bytes, new CuckooBuckets((uint)(bytes / size), size));
    }

    /// <summary>
    /// Copies a chunk from CF.LOADCHUNK into the cuckoo filter's buckets at a byte offset. The chunk must not be longer than what
    /// <see cref="CuckooView.DataFrom"/> returns for that offset.
    /// </summary>
    public void Overwrite(long offset, ReadOnlySpan<byte> chunk)
    {
        _location.BeginChange();
        chunk.CopyTo(Root->Chain.From(offset));
    }

    /// <summary>
    /// Moves the fingerprints of one cuckoo filter layer to older layers, and returns true if that empties the layer. An older layer never has more buckets, so
    /// its bucket index can be derived from the index in this layer.
    /// </summary>
    private static bool Drain(ProbabilisticFilterLayer<CuckooBuckets>* layer, ProbabilisticFilterLayer<CuckooBuckets>* oldest)
    {
        var isEmptied = true;
        var slots = layer->Bytes;
        for (var index = 0; slots[index..].IndexOfAnyExcept(CuckooBuckets.Free) is >= 0 and var skipped; index++)
        {
            index += skipped;
            if (TryStoreInOlderLayer(layer, oldest, new CuckooItem(slots[index], (ulong)(index / layer->Shape.Size))))
            {
                slots[index] = CuckooBuckets.Free;
            }
            else
            {
                isEmptied = false;
            }
        }

        return isEmptied;
    }

    private static bool TryStoreInOlderLayer(ProbabilisticFilterLayer<CuckooBuckets>* end, ProbabilisticFilterLayer<CuckooBuckets>* oldest, CuckooItem item)
    {
        for (var layer = oldest; layer < end; layer++)
        {
            var slot = layer->Shape.Find(layer->Data, item, CuckooBuckets.Free);
            if (slot == null)
            {
                continue;
            }

            *slot = item.Fingerprint;
            return true;
        }

        return false;
    }

    private bool TryDisplace(CuckooItem item, UndoLog? undo)
    {
        var record = undo?.ReserveDisplacement() ?? default;
        var newest = Root->Chain.Newest;
        var isStored = newest->Shape.TryDisplace(newest->Data, item, Root->IterationsMax, out var displacement);
        if (record.Exists)
        {
            record.State<CuckooDisplacement>() = displacement;
        }

        return isStored;
    }
}
