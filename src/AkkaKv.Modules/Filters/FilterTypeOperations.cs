using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Modules.Filters;

/// <summary>
/// The operations that Bloom and cuckoo filters share. The in-memory header of both begins with a <see cref="FilterLayerChain{TShape}"/>, and both can be
/// loaded in chunks.
/// </summary>
internal abstract unsafe class FilterTypeOperations<TShape>(string moduleName, int version)
    : ModuleTypeOperations(moduleName, version), IFlatStructureOperations
    where TShape : unmanaged
{
    // A larger Bloom or cuckoo filter is migrated to another server in chunks of this size. RESTORE cannot carry the largest filters, and needs memory for
    // several copies of its payload.
    private const int MovedChunkBytes = 1024 * 1024;

    /// <summary>The name of the command that loads a Bloom or cuckoo filter's header, or one chunk of its data.</summary>
    protected abstract ReadOnlySpan<byte> LoadCommand { get; }

    public bool FreeSome(KeyValueMemoryBlock entry, NativeHeap heap, ref int budget)
    {
        budget -= ChainOf(entry)->Count;
        ChainOf(entry)->Free(heap);
        return true;
    }

    public void Copy(KeyValueMemoryBlock entry, KeyValueMemoryBlock copy, NativeHeap heap, KeyHasher hasher)
    {
        var source = ChainOf(entry);
        var target = ChainOf(copy);
        *target = default;
        try
        {
            for (var index = 0; index < source->Count; index++)
            {
                target->Append(heap, source->Layers[index].Bytes, source->Layers[index].Shape);
            }
        }
        catch (OutOfMemoryException)
        {
            target->Free(heap);
            throw;
        }
    }

    public nint RootBlockOf(KeyValueMemoryBlock entry) => (nint)ChainOf(entry)->Layers;

    public long CostOf(KeyValueMemoryBlock entry) => ChainOf(entry)->Cost;

    public HashTableHeader* TableOf(KeyValueMemoryBlock entry) => null;

    public bool CompactSome(KeyValueMemoryBlock entry, NativeHeap heap, KeyHasher hasher, CompactionCursor cursor)
    {
        ChainOf(entry)->Compact(heap);
        return true;
    }

    internal sealed override void Digest(KeyValueEntry entry, ref ValueDigest digest)
    {
        digest.Mix(HeaderOf(entry));
        var chain = ChainOf(entry.Block);
        for (var index = 0; index < chain->Count; index++)
        {
            digest.Mix(chain->Layers[index].Bytes);
        }
    }

    internal sealed override bool? RewriteSlice(KeyValueEntry entry, ref long position, ICommandWriter commands)
    {
        var chain = ChainOf(entry.Block);
        if (chain->DataBytes <= MovedChunkBytes)
        {
            return null;
        }

        if (position == 0)
        {
            Begin(commands, 2, "DEL"u8, entry);
            WriteChunk(commands, entry, 1, HeaderOf(entry));
        }

        var rest = chain->From(position);
        var chunk = rest[..Math.Min(rest.Length, MovedChunkBytes)];
        position += chunk.Length;
        if (chunk.ContainsAnyExcept((byte)0))
        {
            WriteChunk(commands, entry, position + 1, chunk);
        }

        if (position < chain->DataBytes)
        {
            return false;
        }

        RewriteExpiry(commands, entry);
        return true;
    }

    /// <summary>Reads the next field of a saved Bloom or cuckoo filter, which must be a number of at most <paramref name="max"/>.</summary>
    protected static ulong TakeAtMost(RdbModuleFieldBuffer fields, ulong max) =>
        fields.TakeNumber() is var number && number <= max ? number : throw new InvalidDataException($"it has the number {number} where the limit is {max}");

    protected sealed override void SaveFields(KeyValueEntry entry, ModuleFieldWriter fields)
    {
        for (var index = 0; SaveUpToLayer(entry, index, fields); index++)
        {
            fields.String(DataOf(entry, index));
        }
    }

    protected sealed override IEnumerable<SlicedString?> SaveFieldsInSlices(FlatValueSnapshot value, ModuleFieldWriter fields)
    {
        for (var index = 0; SaveUpToLayer(value.Entry, index, fields); index++)
        {
            var layer = index;
            yield return SlicedString.Of(() => DataOf(value.Entry, layer));
        }
    }

    /// <summary>Saves the fields between the data of the previous layer and of this one. Returns false if the filter has no such layer.</summary>
    protected abstract bool SaveUpToLayer(KeyValueEntry entry, int index, ModuleFieldWriter fields);

    /// <summary>The header of a Bloom or cuckoo filter, as returned by the first SCANDUMP call.</summary>
    protected abstract byte[] HeaderOf(KeyValueEntry entry);

    private static FilterLayerChain<TShape>* ChainOf(KeyValueMemoryBlock entry) => (FilterLayerChain<TShape>*)entry.ValueAddress;

    private static ReadOnlySpan<byte> DataOf(KeyValueEntry entry, int layer) => ChainOf(entry.Block)->Layers[layer].Bytes;

    private void WriteChunk(ICommandWriter commands, KeyValueEntry entry, long position, ReadOnlySpan<byte> chunk)
    {
        Begin(commands, 4, LoadCommand, entry);
        commands.Argument(position);
        commands.Argument(chunk);
    }
}
