using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Snapshots;

namespace AkkaKv.Keyspace.Values.Types;

/// <summary>
/// The operations of a type whose large values are saved and migrated incrementally, with client commands running in between. A value of any other type is
/// copied, saved and migrated in one piece.
/// </summary>
internal unsafe interface IIncrementalSaveOperations : IMultiBlockValueOperations
{
    /// <summary>
    /// Snapshots visit a value of at least this many bytes incrementally even if it has few elements, so that no RESTORE payload exceeds the size limit of an
    /// argument.
    /// </summary>
    const long AlwaysIncrementalBytesMin = 64 * 1024 * 1024;

    /// <summary>Whether the value is too large to copy or visit in one piece, so that snapshots visit it incrementally.</summary>
    bool ShouldSaveIncrementally(KeyValueMemoryBlock entry);

    /// <summary>
    /// Returns a pointer to the large value's id in the <see cref="LargeValueSnapshotRegistry"/>, which lists under that id the snapshots that are iterating
    /// over the value.
    /// </summary>
    uint* SnapshotLinkOf(KeyValueMemoryBlock entry);

    /// <summary>
    /// Sets or clears the bit that records whether a given snapshot has visited an item, in all elements and internal nodes of a large value.
    /// </summary>
    void MarkAll(KeyValueMemoryBlock entry, byte bit, byte marks);

    /// <summary>Begins a snapshot's incremental iteration over a large value.</summary>
    LargeValueSnapshotIterator BeginWalk(DatabaseContents contents, KeyValueMemoryBlock entry, byte bit, NativeHeap heap);

    /// <summary>
    /// Returns the <see cref="RdbValueType"/> under which <see cref="SavePart"/> saves a large value, given the first part of the value that the snapshot
    /// reports.
    /// </summary>
    byte RdbTypeOfParts(in LargeValueSnapshotPart start);

    /// <summary>Writes one part of a large value in RDB format. It is called for every part, in order.</summary>
    void SavePart(in LargeValueSnapshotPart part, IRdbValueOutput output);

    /// <summary>
    /// Begins to write a large value as commands that recreate it. Returns null if the value must be sent as the payload of one RESTORE instead.
    /// </summary>
    IIncrementalCommandRewriter? BeginRewrite(in LargeValueSnapshotPart start, IRecreateValueCommandSink output);
}

/// <summary>Writes one large value as a series of commands that recreate it, each small enough to execute quickly.</summary>
internal interface IIncrementalCommandRewriter
{
    /// <summary>
    /// Writes the next part of a large value as commands that recreate it. It is called for each part that a snapshot reports between the value's start and end
    /// markers.
    /// </summary>
    void RewritePart(ReadOnlySpan<byte> key, in LargeValueSnapshotPart part, IRecreateValueCommandSink output);
}
