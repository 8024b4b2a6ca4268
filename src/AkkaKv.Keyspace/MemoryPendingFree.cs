using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace;

/// <summary>
/// Native memory that no longer belongs to a database and waits to be freed. Freeing gigabytes takes a while, so a host that must not pause
/// disposes it on another thread; nothing is freed until then.
/// </summary>
public sealed unsafe class MemoryPendingFree : IDisposable
{
    private readonly DatabaseContents[] _contents;
    private readonly NativeMemorySource? _source;
    private readonly nuint _mappedSize;
    private readonly NativeHeap? _heap;
    private LargeBlockHeader* _value;
    private byte* _mapped;

    internal MemoryPendingFree(StoreMemory memory, DatabaseContents[] contents)
    {
        _contents = contents;
        Bytes = memory.Heap.UsedBytes;
        foreach (var content in contents)
        {
            Keys += content.Table.Count;
        }
    }

    internal MemoryPendingFree(NativeHeap heap)
    {
        _heap = heap;
        _contents = [];
        Bytes = heap.UsedBytes;
    }

    internal MemoryPendingFree(LargeBlockHeader* value, NativeMemorySource source, long keys)
    {
        _source = source;
        _contents = [];
        _value = value;
        Bytes = LargeBlockHeader.CostOf(value->Capacity);
        Keys = keys;
    }

    internal MemoryPendingFree(byte* mapped, nuint size, NativeMemorySource source)
    {
        _mapped = mapped;
        _mappedSize = size;
        _source = source;
        _contents = [];
        Bytes = (long)size;
    }

    /// <summary>Bytes of detached memory that wait to be freed.</summary>
    public long Bytes { get; private set; }

    /// <summary>The number of keys that the detached memory belonged to (INFO's lazyfree_pending_objects).</summary>
    public long Keys { get; private set; }

    /// <summary>Frees the detached memory. May be called on any thread.</summary>
    public void Dispose()
    {
        foreach (var contents in _contents)
        {
            contents.Dispose();
        }

        _heap?.Dispose();
        if (_value != null)
        {
            LargeBlockHeader.Free(_value, _source!);
        }

        if (_mapped != null)
        {
            _source!.Unmap(_mapped, _mappedSize);
        }

        _value = null;
        _mapped = null;
        Bytes = 0;
        Keys = 0;
    }
}
