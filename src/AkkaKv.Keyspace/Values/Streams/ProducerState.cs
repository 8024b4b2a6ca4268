using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>
/// A stream producer's deduplication ids for idempotent XADD, stored in a hash table entry under the producer's name. Neither that entry nor the entries of the
/// ids ever move in memory.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct ProducerState
{
    /// <summary>The table of the producer's idempotent ids, each with an <see cref="IdempotentIdState"/>.</summary>
    public TableRoot Ids;

    /// <summary>The block of the producer's oldest idempotent id.</summary>
    public byte* Oldest;

    /// <summary>The block of the producer's newest idempotent id.</summary>
    public byte* Newest;

    /// <summary>
    /// The producer's key in the expiry order: the time of its oldest id at the last expiry check, and a serial number. Evicting an id does not update it, so
    /// that XADD need not reorder producers.
    /// </summary>
    public StreamId ExpiryKey;

    public static ProducerState* Of(EntryBlock element) => (ProducerState*)element.ValueAddress;

    /// <summary>Creates the state for a producer of idempotent XADD, without adding it to a stream's table of producers.</summary>
    public static EntryBlock Create(NativeHeap heap, ReadOnlySpan<byte> name, StreamId expiryKey)
    {
        var element = EntryBlock.Create(heap, name, sizeof(ProducerState), sizeof(ProducerState), expirySpace: false);
        *Of(element) = new ProducerState { ExpiryKey = expiryKey };
        return element;
    }

    /// <summary>Copies a stream producer with its ids, without adding the copy to a table.</summary>
    public static EntryBlock Copy(EntryBlock source, NativeHeap heap, KeyHasher hasher)
    {
        var copy = Create(heap, source.Key, Of(source)->ExpiryKey);
        for (var id = new StreamProducer(source).Oldest; id.Exists; id = id.Next)
        {
            Append(Of(copy), id.Name, id.EntryId, heap, hasher);
        }

        return copy;
    }

    /// <summary>Records a new idempotent id as the producer's newest.</summary>
    public static void Append(ProducerState* producer, ReadOnlySpan<byte> name, StreamId entryId, NativeHeap heap, KeyHasher hasher)
    {
        var element = EntryBlock.Create(heap, name, sizeof(IdempotentIdState), sizeof(IdempotentIdState), expirySpace: false);
        *IdempotentIdState.Of(element.Address) = new IdempotentIdState { EntryId = entryId };
        var table = new HashTable(&producer->Ids, heap, hasher);
        table.Step();
        table.Insert(hasher.Hash(name), element);
        if (producer->Newest == null)
        {
            producer->Oldest = element.Address;
        }
        else
        {
            IdempotentIdState.Of(producer->Newest)->Next = element.Address;
        }

        producer->Newest = element.Address;
    }

    /// <summary>Removes one of a producer's idempotent ids. Takes constant time for the oldest id, which is the usual case.</summary>
    public static void Remove(ProducerState* producer, byte* element, NativeHeap heap, KeyHasher hasher)
    {
        byte* previous = null;
        for (var at = producer->Oldest; at != element; at = IdempotentIdState.Of(at)->Next)
        {
            previous = at;
        }

        var next = IdempotentIdState.Of(element)->Next;
        if (previous == null)
        {
            producer->Oldest = next;
        }
        else
        {
            IdempotentIdState.Of(previous)->Next = next;
        }

        if (next == null)
        {
            producer->Newest = previous;
        }

        new ElementTable(&producer->Ids, heap, hasher).Remove(new EntryBlock(element).Key);
    }

    /// <summary>Frees all of a producer's idempotent ids and their table.</summary>
    public static void FreeIds(EntryBlock element, NativeHeap heap)
    {
        var unlimited = int.MaxValue;
        ElementTable.FreeSome(&Of(element)->Ids, heap, ref unlimited);
    }
}

/// <summary>The data that a stream producer's table stores for one deduplication id of idempotent XADD.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct IdempotentIdState
{
    /// <summary>The id of the stream entry that was added with this idempotent id.</summary>
    public StreamId EntryId;

    /// <summary>The hash table entry of the same producer's next newer deduplication id (of idempotent XADD); null if this id is the newest.</summary>
    public byte* Next;

    public static IdempotentIdState* Of(byte* element) => (IdempotentIdState*)new EntryBlock(element).ValueAddress;
}
