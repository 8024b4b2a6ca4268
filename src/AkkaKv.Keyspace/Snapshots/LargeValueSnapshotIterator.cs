using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>
/// Snapshot iteration over one large value, which works like the iteration over a database. Unvisited elements are copied before they change. A value whose key
/// is removed meanwhile is kept until the iteration is done.
/// </summary>
internal abstract class LargeValueSnapshotIterator
{
    private readonly KeyValueMemoryBlock _head;

    /// <summary>Begins a snapshot iteration over an entry's value in its current state.</summary>
    /// <param name="contents">The contents of the database that holds the entry.</param>
    /// <param name="entry">The entry whose large value the snapshot iterates over.</param>
    /// <param name="bit">The bit that this snapshot uses in each entry to record that it has visited the entry.</param>
    /// <param name="heap">The snapshot's heap, for copies.</param>
    protected LargeValueSnapshotIterator(DatabaseContents contents, KeyValueMemoryBlock entry, byte bit, NativeHeap heap)
    {
        Contents = contents;
        Bit = bit;
        Heap = heap;
        Block = entry;
        _head = CopyOnWriteEntries.CopyKey(entry, heap);
    }

    /// <summary>
    /// The keyspace entry of the large value that the snapshot is iterating over. The entry may move to another address, and may stay allocated after its key
    /// is deleted.
    /// </summary>
    public KeyValueMemoryBlock Block { get; set; }

    /// <summary>The number of elements that the large value had when the snapshot started. For a list it is the number of linked-list nodes.</summary>
    public long Count { get; protected init; }

    /// <summary>
    /// The earliest field expiry time that a hash had when the snapshot started; <see cref="Database.NoExpiry"/> if the value has no expiring fields.
    /// </summary>
    protected long NextFieldExpiryMs { get; init; } = Database.NoExpiry;

    /// <summary>Bytes of memory that a stream took at the start of the snapshot.</summary>
    protected long StreamBytes { get; init; }

    /// <summary>The RDB value type needed to save the stream as it was when the snapshot started.</summary>
    protected byte StreamRdbType { get; init; }

    /// <summary>The contents of the database that holds the large value being snapshotted.</summary>
    protected DatabaseContents Contents { get; }

    /// <summary>The bit that this snapshot uses in each entry to record that it has visited the entry.</summary>
    protected byte Bit { get; }

    /// <summary>The snapshot's heap, which holds copies of changed elements.</summary>
    protected NativeHeap Heap { get; }

    /// <summary>Passes the next chunk of the large value to the snapshot's visitor. Returns true when the whole value has been visited.</summary>
    /// <param name="database">The database number, passed to the visitor callback.</param>
    /// <param name="state">The caller's state, passed to the visitor callback.</param>
    /// <param name="visit">The snapshot's visitor callback, which receives each chunk of the large value; null if the snapshot was abandoned.</param>
    public abstract bool Step<TState>(int database, ref TState state, SnapshotPartVisitor<TState>? visit);

    /// <summary>Creates a snapshot part that carries the large value's key and element count.</summary>
    public LargeValueSnapshotPart Part(SnapshotPartKind kind) =>
        new(kind, new KeyValueEntry(_head), Count) { NextFieldExpiryMs = NextFieldExpiryMs, StreamBytes = StreamBytes, StreamRdbType = StreamRdbType };

    /// <summary>Creates the snapshot part that marks the end of the large value.</summary>
    public virtual LargeValueSnapshotPart End() => Part(SnapshotPartKind.End);

    /// <summary>Frees the memory of a finished snapshot iteration.</summary>
    public virtual void Free() => _head.FreeBlocks(Heap);

    /// <summary>
    /// Whether this snapshot still has to visit a memory block, judging by the block's "visited" bits. Blocks allocated after the snapshot started count as
    /// visited.
    /// </summary>
    protected bool IsUnseen(byte marks) => ((marks ^ Contents.Heap.EntryMarks) & Bit) != 0;
}
