using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>
/// Iterates over a stream's consumer groups, or a group's consumers, for a snapshot. Each group or consumer gets a nested iterator when the snapshot reaches
/// it, or just before it changes. A "visited" bit in the group or consumer prevents a second iterator from being created.
/// </summary>
/// <param name="heap">The heap that holds the stream's groups or consumers.</param>
/// <param name="bit">The bit that this snapshot uses in each entry to record that it has visited the entry.</param>
/// <param name="begin">Creates the snapshot iterator for one consumer group or consumer, from its current state.</param>
internal sealed class NestedSnapshotIterators<TWalk>(NativeHeap heap, byte bit, Func<KeyValueMemoryBlock, TWalk> begin)
    where TWalk : PendingEntriesSnapshotIterator
{
    private readonly Dictionary<nint, TWalk> _begun = [];
    private readonly Queue<TWalk> _waiting = new();
    private ulong _cursor;
    private bool _isScanned;

    /// <summary>
    /// Gets the snapshot iterator of a consumer group or consumer that is about to change; null if it is newer than the snapshot or was already visited.
    /// </summary>
    public unsafe TWalk? Find(KeyValueMemoryBlock element)
    {
        BeginIfUnseen(element);
        return _begun.GetValueOrDefault((nint)element.Address);
    }

    /// <summary>
    /// Looks for the snapshot's next consumer group or consumer. It searches at most one hash table bucket, so it may find none. Returns false when all have
    /// been visited.
    /// </summary>
    public bool TryNext(HashTable table, out TWalk? next)
    {
        if (_waiting.Count == 0 && !_isScanned)
        {
            var walks = this;
            _cursor = TableIteration.Scan(
                table, _cursor, ref walks, static (ref NestedSnapshotIterators<TWalk> it, KeyValueEntry element) => it.BeginIfUnseen(element.Block));
            _isScanned = _cursor == 0;
        }

        return _waiting.TryDequeue(out next) || !_isScanned;
    }

    /// <summary>Drops the snapshot iterator of a consumer group or consumer that has been fully visited or is about to be freed.</summary>
    public unsafe void Forget(TWalk walk) => _begun.Remove((nint)walk.Element.Address);

    private unsafe void BeginIfUnseen(KeyValueMemoryBlock element)
    {
        if (((element.SnapshotMarks ^ heap.EntryMarks) & bit) == 0)
        {
            return;
        }

        var walk = begin(element);
        _begun.Add((nint)element.Address, walk);
        _waiting.Enqueue(walk);
        element.SnapshotMarks ^= bit;
    }
}
