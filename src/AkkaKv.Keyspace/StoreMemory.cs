using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Keyspace;

/// <summary>
/// The memory of all databases of a store. They share one heap, so that a value of any size moves between them without being copied. The heap is freed,
/// without a visit to its keys, when the last <see cref="DatabaseContents"/> in it is disposed.
/// </summary>
internal sealed class StoreMemory
{
    private readonly Queue<DatabaseContents> _flushed = new();
    private int _databases;

    public StoreMemory(SharedHeapState heaps, bool guarded)
    {
        IsGuarded = guarded;
        Heap = new NativeHeap(heaps, guarded);
        Reclaimer = new ValueReclaimer(Heap);
        SnapshotBits = new SnapshotBits(Heap);
    }

    public bool IsGuarded { get; }

    public NativeHeap Heap { get; }

    /// <summary>Holds the values that were removed and are not freed yet.</summary>
    public ValueReclaimer Reclaimer { get; }

    public SnapshotBits SnapshotBits { get; }

    /// <summary>Takes over the contents of a flushed database, whose keys <see cref="RemoveFlushedKeys"/> then removes.</summary>
    public void AddFlushed(DatabaseContents contents)
    {
        contents.Group(null);
        _flushed.Enqueue(contents);
        Heap.CountReclaims(contents.Table.Count);
    }

    /// <summary>Removes keys of flushed databases until <paramref name="budget"/> is used up. Returns false if there were none.</summary>
    public bool RemoveFlushedKeys(ref int budget)
    {
        var hadKeys = _flushed.Count > 0;
        while (budget > 0 && _flushed.TryPeek(out var contents))
        {
            budget -= 1 + contents.RemoveSomeFlushedKeys();
            if (contents.Table.Count == 0)
            {
                _flushed.Dequeue().Dispose();
            }
        }

        return hadKeys;
    }

    /// <summary>Takes the memory out of its store, so that another thread may free it. The caller disposes the databases that still use it.</summary>
    public void Detach()
    {
        Heap.Context = new SharedHeapState(Heap.Context.Source);
        while (_flushed.TryDequeue(out var contents))
        {
            contents.Dispose();
        }
    }

    public void Retain() => Interlocked.Increment(ref _databases);

    public void Release()
    {
        if (Interlocked.Decrement(ref _databases) == 0)
        {
            Heap.Dispose();
        }
    }
}
