using System.Diagnostics;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>Edits the XADD deduplication ids that a stream stores for each producer, and the limits on how many are kept and for how long.</summary>
public readonly unsafe ref struct StreamProducerEditor
{
    private readonly StoredValueHandle _location;

    internal StreamProducerEditor(StoredValueHandle location)
    {
        _location = location;
    }

    private StreamValueHeader* Stream => (StreamValueHeader*)_location.Address;

    private IdempotentProducersHeader* Root => Stream->Producers;

    private NativeHeap Heap => _location.Heap;

    private CollectionElementHashTable Producers => new(&Root->Producers, Heap, _location.Hasher);

    private StreamIdTree ByExpiry => new(&Root->ByExpiry, Heap);

    /// <summary>
    /// Sets how long and how many XADD deduplication ids the stream keeps; pass 0 for both to use the server's settings. A change drops all stored ids, as in
    /// Redis. Returns false if the stream already had these limits.
    /// </summary>
    public bool SetLimits(int durationSeconds, int maxSize)
    {
        if (Root != null && Root->DurationSeconds == durationSeconds && Root->MaxSize == maxSize)
        {
            return false;
        }

        _location.BeginChange();
        if (Root != null && Root->Producers.Count > 0)
        {
            for (var producers = Producers.GetEnumerator(); producers.MoveNext();)
            {
                BeforeChange(producers.Current);
            }

            _location.ExpiringProducers.Remove(_location.Block.Key);
        }

        var before = Heap.UsedBytes;
        if (Root == null)
        {
            Stream->Producers = IdempotentProducersHeader.Create(Heap);
        }

        var unlimited = int.MaxValue;
        IdempotentProducersHeader.FreeProducers(Root, Heap, ref unlimited);
        Root->DurationSeconds = durationSeconds;
        Root->MaxSize = maxSize;
        Stream->Bytes += Heap.UsedBytes - before;
        return true;
    }

    /// <summary>
    /// Sets the stream's statistics for idempotent XADD: how many deduplication ids were added, and how many duplicates were detected. Call after
    /// <see cref="SetLimits"/>.
    /// </summary>
    public void SetCounters(long added, long duplicates)
    {
        _location.BeginPartialChange()?.SaveProducerCounters(Root);
        Root->Added = added;
        Root->Duplicates = duplicates;
    }

    /// <summary>
    /// Stores an XADD deduplication id as its stream producer's newest, replacing any earlier occurrence of that id, and evicts the oldest id if there are too
    /// many. The stream's limits for these ids must already be set.
    /// </summary>
    public void Record(ReadOnlySpan<byte> producerName, ReadOnlySpan<byte> name, StreamId entryId)
    {
        Debug.Assert(Root != null && Root->MaxSize > 0);
        var element = Producers.Find(producerName);
        var earlier = element.IsNull ? default : new CollectionElementHashTable(&IdempotentProducerState.Of(element)->Ids, Heap, _location.Hasher).Find(name);

        // Only a replica meets an earlier occurrence, so the undo log has no record for its place.
        _location.BeginPartialChange(isLarge: earlier.IsNull)?.SaveProducer(Root, producerName, element);
        var isNew = element.IsNull;
        if (!isNew)
        {
            BeforeChange(element);
        }

        var before = Heap.UsedBytes;
        if (isNew)
        {
            element = IdempotentProducerState.Create(Heap, producerName, new StreamId(entryId.Ms, Root->NextSerial++));
        }

        var producer = IdempotentProducerState.Of(element);
        if (!earlier.IsNull)
        {
            Remove(producer, earlier.Address);
        }

        IdempotentProducerState.Append(producer, name, entryId, Heap, _location.Hasher);
        if (isNew)
        {
            IdempotentProducersHeader.Insert(Root, element, Heap, _location.Hasher);
        }

        Root->IdCount++;
        Root->Added++;
        if (producer->Ids.Count > Root->MaxSize)
        {
            Remove(producer, producer->Oldest);
        }

        Stream->Bytes += Heap.UsedBytes - before;
        if (isNew)
        {
            _location.ExpiringProducers.Set(_location.Block.Key, IdempotentProducersHeader.NextExpiryMs(_location.Block));
        }
    }

    /// <summary>Takes back the last <see cref="Record"/>, which has already saved the producer for running snapshots.</summary>
    internal void UndoRecording(ReadOnlySpan<byte> producerName, ReadOnlySpan<byte> evictedName, StreamId? evictedEntryId)
    {
        var element = Producers.Find(producerName);
        var producer = IdempotentProducerState.Of(element);
        var before = Heap.UsedBytes;
        Remove(producer, producer->Newest);
        Root->Added--;
        if (evictedEntryId is { } entryId)
        {
            IdempotentProducerState.Prepend(producer, evictedName, entryId, Heap, _location.Hasher);
            Root->IdCount++;
        }
        else if (producer->Oldest == null)
        {
            ByExpiry.Remove(producer->ExpiryKey);
            IdempotentProducerState.FreeIds(element, Heap);
            Producers.Remove(producerName);
        }

        Stream->Bytes += Heap.UsedBytes - before;
        UpdateExpiryIndex();
    }

    /// <summary>
    /// Removes some expired XADD deduplication ids of one producer of the stream: the producer whose oldest id expires first. Call only once the stream's
    /// earliest deduplication id has expired.
    /// </summary>
    internal void ExpireSome(long nowMs, int budget)
    {
        var element = new KeyValueMemoryBlock(ByExpiry.First.Value);
        var producer = IdempotentProducerState.Of(element);
        _location.BeginChange();
        BeforeChange(element);
        var before = Heap.UsedBytes;
        var expiredUpToMs = (ulong)(nowMs - (Root->DurationSeconds * 1000L));
        while (budget-- > 0 && producer->Oldest != null && XAddDeduplicationEntry.Of(producer->Oldest)->EntryId.Ms <= expiredUpToMs)
        {
            Remove(producer, producer->Oldest);
        }

        ByExpiry.Remove(producer->ExpiryKey);
        if (producer->Oldest == null)
        {
            IdempotentProducerState.FreeIds(element, Heap);
            Producers.Remove(element.Key);
        }
        else
        {
            producer->ExpiryKey = producer->ExpiryKey with { Ms = XAddDeduplicationEntry.Of(producer->Oldest)->EntryId.Ms };
            ByExpiry.Insert(producer->ExpiryKey, element.Address);
        }

        Stream->Bytes += Heap.UsedBytes - before;
        UpdateExpiryIndex();
    }

    private void UpdateExpiryIndex()
    {
        if (Root->Producers.Count == 0)
        {
            _location.ExpiringProducers.Remove(_location.Block.Key);
        }
        else
        {
            _location.ExpiringProducers.Set(_location.Block.Key, IdempotentProducersHeader.NextExpiryMs(_location.Block));
        }
    }

    private void Remove(IdempotentProducerState* producer, byte* element)
    {
        IdempotentProducerState.Remove(producer, element, Heap, _location.Hasher);
        Root->IdCount--;
    }

    private void BeforeChange(KeyValueMemoryBlock producer)
    {
        if (Stream->SnapshotLink != 0)
        {
            Heap.Walks.BeforeProducerChange(Stream->SnapshotLink, producer);
        }
    }
}
