using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>
/// One database's part of a snapshot. It is tied to the contents that the database had at the start: swapping databases does not affect it, and after a flush
/// it keeps the contents until it is done.
/// </summary>
/// <remarks>
/// Each key has one bit per running snapshot that tells whether the snapshot has visited it. The heap holds the bit value that currently means "visited",
/// and new keys get that value. A key with the opposite value existed when the snapshot started and has not been visited, so a writer hands it to the snapshot
/// before changing it. Both this handover and a regular visit mark the key as visited. When a snapshot ends, all keys have the same bit value, so the next
/// snapshot starts by flipping the heap's value without touching any key. The iteration works like SCAN and misses no remaining key; the bit filters out
/// duplicates. Elements of large values have the same bits, so a large value is iterated in the same way instead of being copied whole.
/// </remarks>
internal sealed class DatabaseSnapshot : IDisposable
{
    private const int ElementsFreedPerStep = 256;

    private readonly byte _bit;
    private readonly bool _inParts;
    private readonly NativeHeap _heap;
    private readonly CopyOnWriteEntries _copies;
    private readonly Queue<LargeValueSnapshotIterator> _walks = new();
    private readonly Queue<FlatValueSnapshot> _flatValues = new();
    private LargeValueSnapshotIterator? _walk;
    private FlatValueStage _flatStage;
    private ulong _cursor;
    private bool _isTableWalked;
    private bool _isAbandoned;

    /// <summary>Begins a snapshot of the current state of <paramref name="contents"/>.</summary>
    /// <param name="index">The database's number at the start of the snapshot.</param>
    /// <param name="contents">The database's keys and values.</param>
    /// <param name="bit">The snapshot's "visited" bit, from <see cref="SnapshotBits"/>.</param>
    /// <param name="inParts">Whether the snapshot visits large values incrementally instead of in one piece.</param>
    public DatabaseSnapshot(int index, DatabaseContents contents, byte bit, bool inParts)
    {
        Index = index;
        Contents = contents;
        KeyCount = contents.Table.Count;
        ExpiringCount = contents.Expiry.Count;
        _inParts = inParts;
        _heap = new NativeHeap(new SharedHeapState(contents.Heap.Context.Source), contents.Memory.IsGuarded);
        _copies = new CopyOnWriteEntries(_heap);
        contents.Retain();
        _bit = bit;
        contents.Marks.Add(this, bit);
    }

    /// <summary>The progress of the first of the queued flat values.</summary>
    private enum FlatValueStage
    {
        Waiting,
        Saving,
        Freeing,
    }

    /// <summary>The database's number at the start of the snapshot.</summary>
    public int Index { get; }

    /// <summary>The database contents that the snapshot iterates over.</summary>
    public DatabaseContents Contents { get; }

    /// <summary>The database's number of keys at the start of the snapshot.</summary>
    public long KeyCount { get; }

    /// <summary>The database's number of keys with an expiry at the start of the snapshot.</summary>
    public long ExpiringCount { get; }

    /// <summary>Whether the snapshot is in the middle of a large value, which it must finish before it visits any other key.</summary>
    public bool IsInsideValue => _walk != null || IsInsideFlatValue;

    public bool IsInsideFlatValue => _flatStage != FlatValueStage.Waiting;

    /// <summary>
    /// Whether the snapshot has queued work: copies of keys that were saved before the keys changed, or large values that it has not finished iterating.
    /// </summary>
    public bool HasQueuedWork => _copies.Count > 0 || _walks.Count > 0 || _walk != null || _flatValues.Count > 0;

    /// <summary>Whether the snapshot has visited all keys, so that keys no longer need to be copied for it before they change.</summary>
    public bool IsDone { get; private set; }

    /// <summary>The bytes of native memory used by the copies of changed keys that were saved for the snapshot.</summary>
    public long CopyOnWriteBytes => _heap.UsedBytes + _flatValues.Sum(static value => value.OrphanedBytes);

    /// <summary>Saves a key's current value for the snapshot before the key is changed. The caller must mark the key as visited by the snapshot.</summary>
    public void PreserveEntry(KeyValueMemoryBlock entry, KeyHasher hasher)
    {
        if (IsWalkedInParts(entry))
        {
            BeginWalk(entry);
            return;
        }

        if (!_isAbandoned && !TryQueueFlatValue(entry))
        {
            _copies.Push(entry, hasher);
        }

        MarkElements(entry);
    }

    /// <summary>Abandons the snapshot: it saves no more copies, and its remaining iteration only marks entries as visited.</summary>
    public void Abandon()
    {
        _isAbandoned = true;
        while (_copies.Count > 0)
        {
            _copies.Pop();
        }
    }

    /// <summary>
    /// Passes the snapshot's visitor one copy of a key that was saved before the key changed, or else the next part of a large value.
    /// <see cref="HasQueuedWork"/> must be true.
    /// </summary>
    public void VisitQueued<TState>(
        ref TState state, SnapshotVisitor<TState> visit, SnapshotPartVisitor<TState>? visitPart, SnapshotSliceVisitor<TState>? visitSlice)
    {
        if (_walk == null && _flatValues.Count > 0)
        {
            StepFlatValue(ref state, visit, visitSlice);
            return;
        }

        if (_walk == null && _copies.Count > 0)
        {
            visit(ref state, Index, new KeyValueEntry(_copies.Last));
            _copies.Pop();
            return;
        }

        if (_walk == null)
        {
            _walk = _walks.Dequeue();
            if (!_isAbandoned)
            {
                visitPart!(ref state, Index, _walk.Part(SnapshotPartKind.Start));
            }
        }

        StepWalk(_walk, ref state, visitPart);
    }

    /// <summary>Advances the snapshot by one hash table bucket, visiting the entries not visited yet.</summary>
    public void Walk<TState>(ref TState state, SnapshotVisitor<TState> visit)
    {
        if (!_isTableWalked)
        {
            var walker = new SnapshotScanState<TState> { Part = this, State = ref state, Visit = visit };
            _cursor = TableIteration.Scan(
                Contents.Table, _cursor, ref walker, static (ref SnapshotScanState<TState> it, KeyValueEntry entry) => it.VisitEntry(entry));
            _isTableWalked = _cursor == 0;
        }

        EndIfDone();
    }

    /// <summary>
    /// Frees the snapshot's memory and releases its reference to the database's contents. An unfinished snapshot stays registered with those contents, so it
    /// may be disposed only together with the store.
    /// </summary>
    public void Dispose()
    {
        IsDone = true;
        while (_flatValues.TryDequeue(out var value))
        {
            value.Free();
        }

        _heap.Dispose();
        Contents.Dispose();
    }

    private bool TryQueueFlatValue(KeyValueMemoryBlock entry)
    {
        if (!_inParts || !FlatValueSnapshot.Suits(entry))
        {
            return false;
        }

        _flatValues.Enqueue(new FlatValueSnapshot(Contents, entry, _heap));
        return true;
    }

    private void StepFlatValue<TState>(ref TState state, SnapshotVisitor<TState> visit, SnapshotSliceVisitor<TState>? visitSlice)
    {
        var value = _flatValues.Peek();
        if (_flatStage != FlatValueStage.Freeing && !_isAbandoned)
        {
            _flatStage = FlatValueStage.Saving;
            if (visitSlice is null)
            {
                visit(ref state, Index, value.Entry);
            }
            else if (!visitSlice(ref state, Index, value))
            {
                return;
            }
        }

        _flatStage = FlatValueStage.Freeing;
        if (value.Free(ElementsFreedPerStep))
        {
            _flatValues.Dequeue();
            _flatStage = FlatValueStage.Waiting;
        }
    }

    private bool IsWalkedInParts(KeyValueMemoryBlock entry) =>
        _inParts && entry.IsStructured && ValueTypeRegistry.HasParts(entry.Type) && ValueTypeRegistry.PartsOf(entry.Type).ShouldSaveIncrementally(entry);

    private void BeginWalk(KeyValueMemoryBlock entry)
    {
        var walk = ValueTypeRegistry.PartsOf(entry.Type).BeginWalk(Contents, entry, _bit, _heap);
        Contents.Heap.Walks.Add(walk);
        _walks.Enqueue(walk);
    }

    /// <summary>Marks all elements of a collection as visited by the snapshot, after the snapshot has saved the whole collection at once.</summary>
    private void MarkElements(KeyValueMemoryBlock entry)
    {
        if (entry.IsStructured && ValueTypeRegistry.HasParts(entry.Type))
        {
            ValueTypeRegistry.PartsOf(entry.Type).MarkAll(entry, _bit, Contents.Heap.EntryMarks);
        }
    }

    private void StepWalk<TState>(LargeValueSnapshotIterator walk, ref TState state, SnapshotPartVisitor<TState>? visitPart)
    {
        if (!walk.Step(Index, ref state, _isAbandoned ? null : visitPart))
        {
            return;
        }

        if (!_isAbandoned)
        {
            visitPart!(ref state, Index, walk.End());
        }

        _walk = null;
        walk.Free();
        Contents.Heap.Walks.End(walk, Contents.Reclaimer);
        EndIfDone();
    }

    /// <summary>Ends the snapshot if it has visited every key and element.</summary>
    private void EndIfDone()
    {
        if (IsDone || !_isTableWalked || _walk != null || _walks.Count > 0)
        {
            return;
        }

        IsDone = true;
        Contents.Marks.Remove(_bit);
    }

    private ref struct SnapshotScanState<TState>
    {
        public DatabaseSnapshot Part;
        public ref TState State;
        public SnapshotVisitor<TState> Visit;

        public readonly void VisitEntry(KeyValueEntry entry)
        {
            var block = entry.Block;
            if (((block.SnapshotMarks ^ Part.Contents.Heap.EntryMarks) & Part._bit) == 0)
            {
                return;
            }

            block.SnapshotMarks ^= Part._bit;
            if (Part.IsWalkedInParts(block))
            {
                Part.BeginWalk(block);
                return;
            }

            if (!Part._isAbandoned && !Part.TryQueueFlatValue(block))
            {
                Visit(ref State, Part.Index, entry);
            }

            Part.MarkElements(block);
        }
    }
}
