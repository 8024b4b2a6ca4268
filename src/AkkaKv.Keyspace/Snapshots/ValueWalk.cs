using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace.Snapshots;

/// <summary>
/// Snapshot iteration over one large value, which works like that over a database. Unvisited elements are copied before they change. A value whose key is
/// removed meanwhile is kept until the walk is done.
/// </summary>
internal abstract class ValueWalk
{
    private readonly EntryBlock _head;

    /// <summary>Begins a walk through the value of an entry as it is now.</summary>
    /// <param name="contents">Where the entry is.</param>
    /// <param name="entry">The entry.</param>
    /// <param name="bit">The snapshot's bit in the marks.</param>
    /// <param name="heap">The snapshot's heap, for copies.</param>
    protected ValueWalk(DatabaseContents contents, EntryBlock entry, byte bit, NativeHeap heap)
    {
        Contents = contents;
        Bit = bit;
        Heap = heap;
        Block = entry;
        _head = SavedEntryCopies.CopyKey(entry, heap);
    }

    /// <summary>Where the key's block is; it may move, and outlive its key.</summary>
    public EntryBlock Block { get; set; }

    /// <summary>Number of elements, or of a list's pieces, at the start.</summary>
    public long Count { get; protected init; }

    /// <summary>For a hash with expiring fields, the earliest expiry at the start; otherwise <see cref="Database.NoExpiry"/>.</summary>
    protected long NextFieldExpiryMs { get; init; } = Database.NoExpiry;

    /// <summary>Memory that a stream took at the start.</summary>
    protected long StreamBytes { get; init; }

    /// <summary>The RDB type that a stream needed at the start.</summary>
    protected byte StreamRdbType { get; init; }

    /// <summary>The database's contents.</summary>
    protected DatabaseContents Contents { get; }

    /// <summary>The snapshot's bit in the marks.</summary>
    protected byte Bit { get; }

    /// <summary>The snapshot's heap.</summary>
    protected NativeHeap Heap { get; }

    /// <summary>Visits some more of the value; true when all has been visited.</summary>
    /// <param name="database">Handed to the visitor.</param>
    /// <param name="state">Handed to the visitor.</param>
    /// <param name="visit">Called for each part; null if the snapshot was abandoned.</param>
    public abstract bool Step<TState>(int database, ref TState state, SnapshotPartVisitor<TState>? visit);

    /// <summary>Creates a part that describes the value.</summary>
    public SnapshotPart Part(SnapshotPartKind kind) =>
        new(kind, new Entry(_head), Count) { NextFieldExpiryMs = NextFieldExpiryMs, StreamBytes = StreamBytes, StreamRdbType = StreamRdbType };

    /// <summary>The part that ends the value.</summary>
    public virtual SnapshotPart End() => Part(SnapshotPartKind.End);

    /// <summary>Frees what the walk holds; it is done.</summary>
    public virtual void Free() => _head.FreeBlocks(Heap);

    /// <summary>Whether a block with these marks existed at the snapshot's start and has not been visited.</summary>
    protected bool IsUnseen(byte marks) => ((marks ^ Contents.Heap.EntryMarks) & Bit) != 0;
}
