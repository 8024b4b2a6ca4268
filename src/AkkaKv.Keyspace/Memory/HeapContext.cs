namespace AkkaKv.Keyspace.Memory;

/// <summary>What the heaps of one store have in common. Used by the store's thread; a heap that leaves the store gets a context of its own.</summary>
/// <param name="source">Where memory comes from.</param>
/// <param name="reserve">What is there when it gives no more; null: nothing.</param>
/// <param name="freesElsewhere">See <see cref="FreesElsewhere"/>.</param>
internal sealed class HeapContext(MemorySource source, MemoryReserve? reserve = null, Action<DetachedMemory>? freesElsewhere = null)
{
    /// <summary>Where memory comes from.</summary>
    public MemorySource Source => source;

    /// <summary>Bytes in use in all heaps of the context.</summary>
    public long UsedBytes { get; set; }

    /// <summary>Values that wait to be freed in all heaps of the context. It is a running sum because every turn reads it.</summary>
    public long ReclaimCount { get; set; }

    /// <summary>The access clock that new entries begin with.</summary>
    public uint NewEntryClock { get; set; }

    /// <summary>See <see cref="Store.Offered"/>.</summary>
    public LargeValue? Offered { get; set; }

    /// <summary>
    /// Takes memory that has become free, and disposes it on another thread. To unmap two megabytes mostly takes 0.1 ms, but the system waits until the other processors have forgotten the
    /// addresses, and where those are virtual and do not run that was up to 14 ms. Null: it is given back at once.
    /// </summary>
    public Action<DetachedMemory>? FreesElsewhere => freesElsewhere;

    /// <summary>Gives back a chunk of which nothing is used.</summary>
    public unsafe void UnmapChunk(byte* chunk)
    {
        if (FreesElsewhere is { } free)
            free(new DetachedMemory(chunk, PagePool.ChunkSize, source));
        else
            source.Unmap(chunk, PagePool.ChunkSize);
    }

    /// <summary>Maps a chunk of pages.</summary>
    /// <exception cref="OutOfMemoryException">There is no more.</exception>
    public unsafe byte* MapChunk() => reserve == null ? source.Map(PagePool.ChunkSize) : reserve.Take();
}
