using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Values;

/// <summary>
/// Frees removed large values incrementally, so that removing, overwriting or expiring a value of millions of elements is as fast as for a small one. Their
/// memory counts as used until it is freed.
/// </summary>
internal sealed unsafe class ValueReclaimer(NativeHeap heap)
{
    // A value of up to this many elements is freed at once; Redis frees that many in the foreground as well (LAZYFREE_THRESHOLD in lazyfree.c).
    private const int ImmediateFreeElementsMax = 64;

    private readonly Queue<nint> _waiting = new();

    /// <summary>Number of values waiting to be freed.</summary>
    public int Count => _waiting.Count;

    /// <summary>Bytes of the values waiting to be freed.</summary>
    public long WaitingBytes { get; private set; }

    /// <summary>
    /// Frees the memory of a key and its value after the key was removed from the hash table. A large value is queued to be freed incrementally.
    /// </summary>
    public void Free(KeyValueMemoryBlock entry)
    {
        if (entry.IsStructured)
        {
            if (heap.Walks.Keep(entry) || heap.FlatValues.Keep(entry))
            {
                return;
            }

            var budget = ImmediateFreeElementsMax;
            if (!ValueTypeRegistry.StructureOf(entry).FreeSome(entry, heap, ref budget))
            {
                _waiting.Enqueue((nint)entry.Address);
                heap.CountReclaims(1);
                WaitingBytes += entry.Cost + ValueTypeRegistry.StructureOf(entry).CostOf(entry);
                return;
            }
        }

        entry.FreeBlocks(heap);
    }

    /// <summary>
    /// Frees queued values until <paramref name="budget"/> is used up; each element costs about one unit. Returns true if the queue is empty.
    /// </summary>
    public bool FreeSome(ref int budget)
    {
        while (budget > 0 && _waiting.TryPeek(out var address))
        {
            var entry = new KeyValueMemoryBlock((byte*)address);
            budget--;
            var before = heap.UsedBytes;
            if (ValueTypeRegistry.StructureOf(entry).FreeSome(entry, heap, ref budget))
            {
                _waiting.Dequeue();
                heap.CountReclaims(-1);
                entry.FreeBlocks(heap);
            }

            WaitingBytes -= before - heap.UsedBytes;
        }

        if (_waiting.Count == 0)
        {
            WaitingBytes = 0;
        }

        return _waiting.Count == 0;
    }
}
