using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>
/// Iterates over a stream's producers (the senders of idempotent XADD) for a snapshot. A producer stores a bounded number of deduplication ids, so it is copied
/// whole when the snapshot reaches it or before it changes.
/// </summary>
/// <param name="contents">The contents of the database that holds the stream.</param>
/// <param name="bit">The bit that this snapshot uses in each entry to record that it has visited the entry.</param>
/// <param name="heap">The snapshot's heap, for copies.</param>
internal sealed unsafe class StreamProducerSnapshotIterator(DatabaseContents contents, byte bit, NativeHeap heap)
{
    private readonly Queue<KeyValueMemoryBlock> _copies = new();
    private KeyValueMemoryBlock _current;
    private ulong _cursor;
    private bool _isScanned;

    /// <summary>
    /// Copies the state of a producer of idempotent XADDs into the snapshot, if the producer existed when the snapshot began and has not been copied yet.
    /// </summary>
    public void CopyIfUnseen(KeyValueMemoryBlock producer)
    {
        if (((producer.SnapshotMarks ^ contents.Heap.EntryMarks) & bit) == 0)
        {
            return;
        }

        _copies.Enqueue(IdempotentProducerState.Copy(producer, heap, contents.Hasher));
        producer.SnapshotMarks ^= bit;
    }

    /// <summary>
    /// Gets the stream's next producer of idempotent XADDs, valid until the next call. Each call scans at most one hash table bucket, so
    /// <paramref name="producer"/> may be null although more remain. Returns false when all producers have been visited.
    /// </summary>
    public bool TryNext(IdempotentProducersHeader* root, out KeyValueMemoryBlock producer)
    {
        if (!_current.IsNull)
        {
            IdempotentProducerState.FreeIds(_current, heap);
            _current.FreeBlocks(heap);
        }

        if (_copies.Count == 0 && !_isScanned)
        {
            var walk = this;
            var table = new HashTable(&root->Producers, contents.Heap, contents.Hasher);
            _cursor = TableIteration.Scan(
                table, _cursor, ref walk, static (ref StreamProducerSnapshotIterator it, KeyValueEntry element) => it.CopyIfUnseen(element.Block));
            _isScanned = _cursor == 0;
        }

        var isFound = _copies.TryDequeue(out _current);
        producer = _current;
        return isFound || !_isScanned;
    }
}
