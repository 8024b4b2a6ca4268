using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Snapshots;

namespace AkkaKv.Keyspace.Values.Types;

/// <summary>
/// The operations of a type whose large values are saved and moved in parts, with commands executed in between. A value of any other type is copied,
/// saved and moved in one piece.
/// </summary>
internal unsafe interface IPartOperations : IStructureOperations
{
    /// <summary>A value of this size is walked even if it has few elements, so that no RESTORE exceeds the limit of an argument.</summary>
    const long AlwaysWalkedFromBytes = 64 * 1024 * 1024;

    /// <summary>Whether copying or visiting the structure in one piece would take long: then snapshots walk it.</summary>
    bool IsWorthWalking(EntryBlock entry);

    /// <summary>The address of the structure's link number in <see cref="LargeValueSnapshotRegistry"/>.</summary>
    uint* SnapshotLinkOf(EntryBlock entry);

    /// <summary>Sets one snapshot's bit in the marks of everything in the structure.</summary>
    void MarkAll(EntryBlock entry, byte bit, byte marks);

    /// <summary>Begins a snapshot's walk through the structure.</summary>
    LargeValueSnapshotIterator BeginWalk(DatabaseContents contents, EntryBlock entry, byte bit, NativeHeap heap);

    /// <summary>The <see cref="RdbValueType"/> that <see cref="SavePart"/> writes for the large value that begins with this part.</summary>
    byte RdbTypeOfParts(in SnapshotPart start);

    /// <summary>Writes one part of a large value in RDB format. It is called for every part, in order.</summary>
    void SavePart(in SnapshotPart part, IValueOutput output);

    /// <summary>Begins to write a value as commands. Null: its parts are saved into the payload of one RESTORE instead.</summary>
    IIncrementalCommandRewriter? BeginRewrite(in SnapshotPart start, ICommandOutput output);
}

/// <summary>Writes one large value as commands, none of which takes long on the server that executes it.</summary>
internal interface IIncrementalCommandRewriter
{
    /// <summary>Writes the next of the parts between the value's start and its end.</summary>
    void RewritePart(ReadOnlySpan<byte> key, in SnapshotPart part, ICommandOutput output);
}
