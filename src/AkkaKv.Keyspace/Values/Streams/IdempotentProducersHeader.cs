using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>A stream's state for idempotent XADD, in a separate block so that other streams do not pay for it.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct IdempotentProducersHeader
{
    // The upper limit for the timestamps used to compute when XADD deduplication ids expire. The limit is later than any real time, and is exactly
    // representable as a double.
    private const ulong LatestMs = 1UL << 52;

    /// <summary>
    /// The stream's producers of idempotent XADD: a table from producer name to <see cref="IdempotentProducerState"/>. Every producer has at least one
    /// deduplication id.
    /// </summary>
    public HashTableHeader Producers;

    /// <summary>
    /// The stream's producers of idempotent XADD, ordered by when their deduplication ids expire (<see cref="IdempotentProducerState.ExpiryKey"/>).
    /// </summary>
    public IdTreeHeader ByExpiry;

    /// <summary>
    /// The serial number for the stream's next producer of idempotent XADD. It breaks ties between producers whose deduplication ids expire at the same time.
    /// </summary>
    public ulong NextSerial;

    public long IdCount;
    public long Added;
    public long Duplicates;
    public int DurationSeconds;
    public int MaxSize;

    public readonly IdempotencyState State => new(DurationSeconds, MaxSize, Producers.Count, IdCount, Added, Duplicates);

    public static IdempotentProducersHeader* Create(NativeHeap heap)
    {
        var root = (IdempotentProducersHeader*)heap.Allocate(sizeof(IdempotentProducersHeader), out _);
        *root = default;
        return root;
    }

    /// <summary>Whether a key holds a stream that remembers at least one producer of idempotent XADD.</summary>
    public static bool HasProducers(KeyValueMemoryBlock entry) => entry.Type == DataType.Stream && Of(entry) != null && Of(entry)->Producers.Count > 0;

    /// <summary>
    /// The Unix time in milliseconds at which a stream must next be checked for expired deduplication ids of idempotent XADD. The stream must have a producer.
    /// </summary>
    public static long NextExpiryMs(KeyValueMemoryBlock stream) =>
        (long)Math.Min(new StreamIdTree(&Of(stream)->ByExpiry, null).First.Id.Ms, LatestMs) + (Of(stream)->DurationSeconds * 1000L);

    public static IdempotentProducersHeader* Copy(IdempotentProducersHeader* source, NativeHeap heap, KeyHasher hasher)
    {
        var root = Create(heap);
        *root = *source;
        root->Producers = default;
        root->ByExpiry = default;
        for (var producers = new TableEnumerator(&source->Producers); producers.MoveNext();)
        {
            var copy = IdempotentProducerState.Copy(producers.Current, heap, hasher);
            Insert(root, copy, heap, hasher);
        }

        return root;
    }

    /// <summary>Adds a new producer to the stream's idempotency state.</summary>
    public static void Insert(IdempotentProducersHeader* root, KeyValueMemoryBlock producer, NativeHeap heap, KeyHasher hasher)
    {
        var table = new HashTable(&root->Producers, heap, hasher);
        table.Step();
        table.Insert(hasher.Hash(producer.Key), producer);
        new StreamIdTree(&root->ByExpiry, heap).Insert(IdempotentProducerState.Of(producer)->ExpiryKey, producer.Address);
    }

    /// <summary>
    /// Frees a stream's producers of idempotent XADD until <paramref name="budget"/> is used up, and returns true when none is left. The structure that lists
    /// them is not freed.
    /// </summary>
    public static bool FreeProducers(IdempotentProducersHeader* root, NativeHeap heap, ref int budget)
    {
        var byExpiry = new StreamIdTree(&root->ByExpiry, heap);
        while (byExpiry.Count > 0)
        {
            var last = byExpiry.Last;
            if (!CollectionElementHashTable.FreeSome(&IdempotentProducerState.Of(new KeyValueMemoryBlock(last.Value))->Ids, heap, ref budget))
            {
                return false;
            }

            byExpiry.Remove(last.Id);
        }

        if (!CollectionElementHashTable.FreeSome(&root->Producers, heap, ref budget))
        {
            return false;
        }

        root->Producers = default;
        root->IdCount = 0;
        return true;
    }

    /// <summary>Frees a stream's state for idempotent XADD. All its producers must already have been freed.</summary>
    public static void Free(IdempotentProducersHeader* root, NativeHeap heap) => heap.Free((byte*)root, SizeClasses.ClassOf(sizeof(IdempotentProducersHeader)));

    private static IdempotentProducersHeader* Of(KeyValueMemoryBlock stream) => ((StreamValueHeader*)stream.ValueAddress)->Producers;
}
