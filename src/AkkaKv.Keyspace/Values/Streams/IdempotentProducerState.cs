using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>
/// A stream producer's deduplication ids for idempotent XADD, stored in a hash table entry under the producer's name. Neither that entry nor the entries of the
/// ids ever move in memory.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct IdempotentProducerState
{
    /// <summary>The hash table of this stream producer's XADD deduplication ids, each mapped to an <see cref="XAddDeduplicationEntry"/>.</summary>
    public HashTableHeader Ids;

    /// <summary>Points to the hash table entry of this stream producer's oldest XADD deduplication id.</summary>
    public byte* Oldest;

    /// <summary>Points to the hash table entry of this stream producer's newest XADD deduplication id.</summary>
    public byte* Newest;

    /// <summary>
    /// The key by which producers of idempotent XADD are sorted for expiry: the time of this producer's oldest deduplication id as of the last expiry check,
    /// plus a serial number. It is not updated when an id is evicted, so that XADD need not reorder the producers.
    /// </summary>
    public StreamId ExpiryKey;

    public static IdempotentProducerState* Of(KeyValueMemoryBlock element) => (IdempotentProducerState*)element.ValueAddress;

    /// <summary>Creates the state for a producer of idempotent XADD, without adding it to a stream's table of producers.</summary>
    public static KeyValueMemoryBlock Create(NativeHeap heap, ReadOnlySpan<byte> name, StreamId expiryKey)
    {
        var element = KeyValueMemoryBlock.Create(heap, name, sizeof(IdempotentProducerState), sizeof(IdempotentProducerState), expirySpace: false);
        *Of(element) = new IdempotentProducerState { ExpiryKey = expiryKey };
        return element;
    }

    /// <summary>
    /// Copies the state of a producer of idempotent XADD, including its deduplication ids, without adding the copy to a stream's table of producers.
    /// </summary>
    public static KeyValueMemoryBlock Copy(KeyValueMemoryBlock source, NativeHeap heap, KeyHasher hasher)
    {
        var copy = Create(heap, source.Key, Of(source)->ExpiryKey);
        for (var id = new IdempotentProducerView(source).Oldest; id.Exists; id = id.Next)
        {
            Append(Of(copy), id.Name, id.EntryId, heap, hasher);
        }

        return copy;
    }

    /// <summary>Adds an XADD deduplication id as the stream producer's newest.</summary>
    public static void Append(IdempotentProducerState* producer, ReadOnlySpan<byte> name, StreamId entryId, NativeHeap heap, KeyHasher hasher)
    {
        var element = KeyValueMemoryBlock.Create(heap, name, sizeof(XAddDeduplicationEntry), sizeof(XAddDeduplicationEntry), expirySpace: false);
        *XAddDeduplicationEntry.Of(element.Address) = new XAddDeduplicationEntry { EntryId = entryId };
        var table = new HashTable(&producer->Ids, heap, hasher);
        table.Step();
        table.Insert(hasher.Hash(name), element);
        if (producer->Newest == null)
        {
            producer->Oldest = element.Address;
        }
        else
        {
            XAddDeduplicationEntry.Of(producer->Newest)->Next = element.Address;
        }

        producer->Newest = element.Address;
    }

    /// <summary>Adds an XADD deduplication id as the stream producer's oldest.</summary>
    public static void Prepend(IdempotentProducerState* producer, ReadOnlySpan<byte> name, StreamId entryId, NativeHeap heap, KeyHasher hasher)
    {
        var newest = producer->Newest;
        Append(producer, name, entryId, heap, hasher);
        if (newest != null)
        {
            XAddDeduplicationEntry.Of(producer->Newest)->Next = producer->Oldest;
            XAddDeduplicationEntry.Of(newest)->Next = null;
            producer->Oldest = producer->Newest;
            producer->Newest = newest;
        }
    }

    /// <summary>Removes one of a stream producer's XADD deduplication ids. Takes constant time for the oldest id, which is the usual case.</summary>
    public static void Remove(IdempotentProducerState* producer, byte* element, NativeHeap heap, KeyHasher hasher)
    {
        byte* previous = null;
        for (var at = producer->Oldest; at != element; at = XAddDeduplicationEntry.Of(at)->Next)
        {
            previous = at;
        }

        var next = XAddDeduplicationEntry.Of(element)->Next;
        if (previous == null)
        {
            producer->Oldest = next;
        }
        else
        {
            XAddDeduplicationEntry.Of(previous)->Next = next;
        }

        if (next == null)
        {
            producer->Newest = previous;
        }

        new CollectionElementHashTable(&producer->Ids, heap, hasher).Remove(new KeyValueMemoryBlock(element).Key);
    }

    /// <summary>Frees all of a stream producer's XADD deduplication ids, and the hash table that holds them.</summary>
    public static void FreeIds(KeyValueMemoryBlock element, NativeHeap heap)
    {
        var unlimited = int.MaxValue;
        CollectionElementHashTable.FreeSome(&Of(element)->Ids, heap, ref unlimited);
    }
}

/// <summary>The data that a stream producer's table stores for one deduplication id of idempotent XADD.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct XAddDeduplicationEntry
{
    /// <summary>The id of the stream entry that XADD added with this deduplication id.</summary>
    public StreamId EntryId;

    /// <summary>The hash table entry of the same producer's next newer deduplication id (of idempotent XADD); null if this id is the newest.</summary>
    public byte* Next;

    public static XAddDeduplicationEntry* Of(byte* element) => (XAddDeduplicationEntry*)new KeyValueMemoryBlock(element).ValueAddress;
}
