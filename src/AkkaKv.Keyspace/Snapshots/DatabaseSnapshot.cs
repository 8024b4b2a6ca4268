using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>
/// One database's part of a snapshot. It is tied to the contents that the database had at the start: swapping databases does not affect it, and after a flush
/// it keeps the contents until it is done.
/// </summary>
/// <remarks>
/// Each entry has one mark bit per snapshot, and the database holds the current value of each bit, which new entries get. An entry whose bit differs from the
/// database's existed at the snapshot's start and has not been visited. A writer hands such an entry to the snapshot before changing it. Both that and a
/// regular visit set the entry's bit to the database's value. At the end all bits are equal, so the next snapshot starts by flipping the database's bit without
/// touching any entry. The iteration works like SCAN, which misses no remaining entry; the bit filters out duplicates. Elements of large values have such bits
/// too, so a large value is iterated in the same way instead of being copied whole.
/// </remarks>
internal sealed class DatabaseSnapshot : IDisposable
{
    private readonly byte _bit;
    private readonly bool _inParts;
    private readonly NativeHeap _heap;
    private readonly SavedEntryCopies _kept;
    private readonly Queue<LargeValueSnapshotIterator> _walks = new();
    private LargeValueSnapshotIterator? _walk;
    private ulong _cursor;
    private bool _isTableWalked;
    private bool _isAbandoned;

    /// <summary>
    /// Begins a snapshot of the current state of <paramref name="contents"/>. Each running snapshot needs one bit in every entry, and one of these bits must be
    /// unused.
    /// </summary>
    /// <param name="index">The database's number at the start of the snapshot.</param>
    /// <param name="contents">The database's keys and values.</param>
    /// <param name="inParts">Whether the snapshot visits large values incrementally instead of in one piece.</param>
    public DatabaseSnapshot(int index, DatabaseContents contents, bool inParts)
    {
        Index = index;
        Contents = contents;
        KeyCount = contents.Table.Count;
        ExpiringCount = contents.Expiry.Count;
        _inParts = inParts;
        _heap = new NativeHeap(new HeapContext(contents.Heap.Context.Source), contents.IsGuarded);
        _kept = new SavedEntryCopies(_heap);
        contents.Retain();
        _bit = contents.Marks.Add(this);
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
    public bool IsInsideValue => _walk != null;

    /// <summary>Whether saved copies of changed entries, or large values, are waiting to be visited.</summary>
    public bool HasKept => _kept.Count > 0 || _walks.Count > 0 || _walk != null;

    /// <summary>Whether the snapshot is complete and needs no more copies.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Bytes of native memory that the saved copies take.</summary>
    public long KeptBytes => _heap.UsedBytes;

    /// <summary>Saves an entry for the snapshot before the entry changes. The caller updates the entry's visited mark.</summary>
    public void Keep(EntryBlock entry, KeyHasher hasher)
    {
        if (IsWalkedInParts(entry))
        {
            BeginWalk(entry);
            return;
        }

        if (!_isAbandoned)
        {
            _kept.Push(entry, hasher);
        }

        MarkElements(entry);
    }

    /// <summary>Abandons the snapshot: it saves no more copies, and its remaining iteration only marks entries as visited.</summary>
    public void Abandon()
    {
        _isAbandoned = true;
        while (_kept.Count > 0)
        {
            _kept.Pop();
        }
    }

    /// <summary>Advances the snapshot by one saved copy of a changed key, or by one part of a large value. <see cref="HasKept"/> must be true.</summary>
    public void VisitKept<TState>(ref TState state, SnapshotVisitor<TState> visit, SnapshotPartVisitor<TState>? visitPart)
    {
        if (_walk == null && _kept.Count > 0)
        {
            visit(ref state, Index, new Entry(_kept.Last));
            _kept.Pop();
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
            _cursor = TableIteration.Scan(Contents.Table, _cursor, ref walker, static (ref SnapshotScanState<TState> it, Entry entry) => it.See(entry));
            _isTableWalked = _cursor == 0;
        }

        EndIfDone();
    }

    /// <summary>Frees the snapshot's memory. Disposing an unfinished snapshot also leaves the database's contents unusable.</summary>
    public void Dispose()
    {
        IsDone = true;
        _heap.Dispose();
        Contents.Dispose();
    }

    private bool IsWalkedInParts(EntryBlock entry) =>
        _inParts && entry.IsStructured && ValueTypes.HasParts(entry.Type) && ValueTypes.PartsOf(entry.Type).IsWorthWalking(entry);

    private void BeginWalk(EntryBlock entry)
    {
        var walk = ValueTypes.PartsOf(entry.Type).BeginWalk(Contents, entry, _bit, _heap);
        Contents.Heap.Walks.Add(walk);
        _walks.Enqueue(walk);
    }

    /// <summary>Marks the elements of a value as visited, after the snapshot has taken the value as a whole.</summary>
    private void MarkElements(EntryBlock entry)
    {
        if (entry.IsStructured && ValueTypes.HasParts(entry.Type))
        {
            ValueTypes.PartsOf(entry.Type).MarkAll(entry, _bit, Contents.Heap.EntryMarks);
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

    /// <summary>Releases the snapshot's mark bit for reuse once every entry and every element has been visited.</summary>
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

        public readonly void See(Entry entry)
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

            if (!Part._isAbandoned)
            {
                Visit(ref State, Part.Index, entry);
            }

            Part.MarkElements(block);
        }
    }
}
