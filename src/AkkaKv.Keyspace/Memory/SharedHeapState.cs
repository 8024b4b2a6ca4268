using AkkaKv.Keyspace.Undo;

namespace AkkaKv.Keyspace.Memory;

/// <summary>
/// State shared by the native heaps of one key-value store, and used by the store's thread. A heap that is detached from the store gets its own instance.
/// </summary>
/// <param name="source">The source from which the heaps allocate memory.</param>
/// <param name="reserve">The emergency memory used when the source is exhausted; null for none.</param>
/// <param name="freesElsewhere">Disposes freed memory on another thread; if null, memory is returned at once.</param>
internal sealed class SharedHeapState(NativeMemorySource source, MemoryReserve? reserve = null, Action<MemoryPendingFree>? freesElsewhere = null)
{
    /// <summary>The source from which the heaps allocate memory.</summary>
    public NativeMemorySource Source => source;

    /// <summary>The total bytes in use in all heaps that share this state, normally those of one store.</summary>
    public long UsedBytes { get; set; }

    /// <summary>
    /// The number of removed values that wait to be freed, in all of the store's heaps. It is a running sum because the keyspace thread reads it very often.
    /// </summary>
    public long ReclaimCount { get; set; }

    /// <summary>The store's undo log while it is open.</summary>
    public UndoLog? Undo { get; set; }

    /// <summary>The initial LRU or LFU eviction data of newly created keys.</summary>
    public uint NewEntryClock { get; set; }

    /// <summary>
    /// The receive buffer of a large value from a client, which the store may adopt instead of copying the value; see
    /// <see cref="KeyValueStore.AdoptableBuffer"/>.
    /// </summary>
    public LargeValueReceiveBuffer? AdoptableBuffer { get; set; }

    /// <summary>
    /// Disposes freed memory on another thread; if null, memory is returned at once. Unmapping 2 MB usually takes 0.1 ms, but it waits for a TLB shootdown,
    /// which took up to 14 ms when virtual processors were descheduled.
    /// </summary>
    public Action<MemoryPendingFree>? BackgroundFree => freesElsewhere;

    /// <summary>Returns an unused chunk of memory pages to the operating system.</summary>
    public unsafe void UnmapChunk(byte* chunk)
    {
        if (BackgroundFree is { } free)
        {
            free(new MemoryPendingFree(chunk, PagePool.ChunkSize, source));
        }
        else
        {
            source.Unmap(chunk, PagePool.ChunkSize);
        }
    }

    /// <summary>Maps a chunk of pages from the operating system, or takes one from the reserve.</summary>
    /// <exception cref="OutOfMemoryException">Memory is exhausted.</exception>
    public unsafe byte* MapChunk() => reserve == null ? source.Map(PagePool.ChunkSize) : reserve.Take();
}
