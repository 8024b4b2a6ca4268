using System.Runtime.CompilerServices;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>
/// The flat values of one heap that snapshots still read. A value is identified by the address of its content, which stays when its key's entry moves.
/// </summary>
internal sealed unsafe class FlatValueSnapshotRegistry
{
    private readonly Dictionary<nint, List<FlatValueSnapshot>> _readers = [];
    private readonly Dictionary<nint, KeyValueMemoryBlock> _removed = [];

    /// <summary>The bytes of removed values that stay in the heap for their readers.</summary>
    public long KeptBytes { get; private set; }

    public bool Has(KeyValueMemoryBlock entry) => _readers.Count > 0 && _readers.ContainsKey(IdOf(entry));

    public void Add(FlatValueSnapshot reader)
    {
        var id = IdOf(reader.Entry.Block);
        _readers.TryAdd(id, []);
        _readers[id].Add(reader);
    }

    /// <summary>Removes a reader, and frees a removed value after its last one.</summary>
    public void Remove(FlatValueSnapshot reader, ValueReclaimer reclaimer)
    {
        var id = IdOf(reader.Entry.Block);
        _readers[id].Remove(reader);
        if (_readers[id].Count == 0 && _readers.Remove(id) && _removed.Remove(id, out var entry))
        {
            KeptBytes -= ValueTypeRegistry.StructureOf(entry).CostOf(entry);
            reclaimer.Free(entry);
        }
    }

    /// <summary>Call before a value's content changes. Strings need no call, because their writers copy a shared block themselves.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void BeforeChange(KeyValueMemoryBlock entry)
    {
        if (_readers.Count > 0)
        {
            DetachReaders(entry);
        }
    }

    /// <summary>Call when the key of a value of several blocks is removed. Returns true if the value must not be freed yet.</summary>
    public bool Keep(KeyValueMemoryBlock entry)
    {
        if (!Has(entry))
        {
            return false;
        }

        _removed.Add(IdOf(entry), entry);
        KeptBytes += ValueTypeRegistry.StructureOf(entry).CostOf(entry);
        return true;
    }

    private static nint IdOf(KeyValueMemoryBlock entry) =>
        entry.IsStructured ? (ValueTypeRegistry.StructureOf(entry) as IFlatStructureOperations)?.RootBlockOf(entry) ?? 0 : (nint)entry.ValueAddress;

    private void DetachReaders(KeyValueMemoryBlock entry)
    {
        while (_readers.TryGetValue(IdOf(entry), out var readers))
        {
            readers[^1].Detach();
        }
    }
}
