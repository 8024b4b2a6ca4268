using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Values.Lists;

/// <summary>Implements the per-type operations for lists. A large list is saved and moved incrementally, one quicklist node at a time.</summary>
internal sealed unsafe class ListTypeOperations : ValueTypeOperations, IIncrementalSaveOperations, ICollectionOperations, IPartialUndoOperations
{
    private const long IncrementalSaveNodesMin = 16;

    // The kinds of quicklist nodes in RDB files.
    private const ulong PlainNode = 1;
    private const ulong PackedNode = 2;

    public override DataType Type => DataType.List;

    public override ReadOnlySpan<byte> Name => "list"u8;

    internal override uint RedisObjectType => 1;

    public override ReadOnlySpan<byte> EncodingOf(KeyValueEntry entry) => "quicklist"u8;

    public override ReadOnlySpan<byte> Redis8EncodingOf(KeyValueEntry entry) =>
        !entry.IsCompact && RootOf(entry.Block)->IsQuicklist ? "quicklist"u8 : "listpack"u8;

    public override bool IsEmptyCollection(Database database, KeyValueEntry entry) => database.ReadList(entry).Count == 0;

    public override bool CountsAsLazyFree(Database database, KeyValueEntry entry)
    {
        var nodes = 0;
        for (var pieces = database.ReadList(entry).Runs; nodes <= LazyFreeThreshold && pieces.MoveNext();)
        {
            nodes++;
        }

        return nodes > LazyFreeThreshold;
    }

    public bool FreeSome(KeyValueMemoryBlock entry, NativeHeap heap, ref int budget) => LargeListHeader.FreeSome(RootOf(entry), heap, ref budget);

    public void Copy(KeyValueMemoryBlock entry, KeyValueMemoryBlock copy, NativeHeap heap, KeyHasher hasher) =>
        LargeListHeader.Copy(RootOf(entry), RootOf(copy), heap);

    public long CostOf(KeyValueMemoryBlock entry) => RootOf(entry)->Bytes;

    public HashTableHeader* TableOf(KeyValueMemoryBlock entry) => null;

    public bool CompactSome(KeyValueMemoryBlock entry, NativeHeap heap, KeyHasher hasher, CompactionCursor cursor) =>
        ((LargeListHeader*)entry.ValueAddress)->CompactSome(heap, cursor);

    public bool ShouldSaveIncrementally(KeyValueMemoryBlock entry) =>
        RootOf(entry)->NodeCount >= IncrementalSaveNodesMin || CostOf(entry) >= IIncrementalSaveOperations.AlwaysIncrementalBytesMin;

    public uint* SnapshotLinkOf(KeyValueMemoryBlock entry) => &RootOf(entry)->SnapshotLink;

    public void MarkAll(KeyValueMemoryBlock entry, byte bit, byte marks)
    {
        for (var node = RootOf(entry)->First; !node.IsNull; node = node.Next)
        {
            node.SnapshotMarks = (byte)((node.SnapshotMarks & ~bit) | (marks & bit));
        }
    }

    public LargeValueSnapshotIterator BeginWalk(DatabaseContents contents, KeyValueMemoryBlock entry, byte bit, NativeHeap heap) =>
        new ListSnapshotIterator(contents, entry, bit, heap);

    public byte RdbTypeOfParts(in LargeValueSnapshotPart start) => RdbValueType.ListQuicklist2;

    public void SavePart(in LargeValueSnapshotPart part, IRdbValueOutput output)
    {
        if (part.Kind == SnapshotPartKind.Start)
        {
            output.Number((ulong)part.Count);
        }
        else if (part.Kind == SnapshotPartKind.Element)
        {
            SaveNodes(new QuicklistNodeEnumerator(part.Entries, part.EntryCount), output);
        }
    }

    public IIncrementalCommandRewriter BeginRewrite(in LargeValueSnapshotPart start, IRecreateValueCommandSink output)
    {
        output.BeginBatches("RPUSH"u8);
        return new ListCommandRewriter();
    }

    public StoredValueHandle CreateEmpty(Database database, ReadOnlySpan<byte> key) => database.Create(key, Type, ValueLayout.Packed, Listpack.Empty);

    public void Reserve(StoredValueHandle location, long count, long room, EncodingLimits limits)
    {
        // A list grows one quicklist node at a time, so there is no memory to reserve in advance.
    }

    public void Undo(Database database, KeyValueEntry entry, UndoRecord record) => ListUndo.Apply(database, entry, record);

    internal override bool IsExpanded(KeyValueEntry entry) => !entry.IsCompact;

    internal override void Expand(Database database, KeyValueEntry entry)
    {
        // A list migrated from another server needs no conversion, because a list's encoding follows from its size.
    }

    internal override void Digest(KeyValueEntry entry, ref ValueDigest digest)
    {
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        foreach (var element in new ListView(entry.Block))
        {
            digest.Mix(element.AsBytes(scratch));
        }
    }

    internal override byte RdbTypeOf(KeyValueEntry entry) => RdbValueType.ListQuicklist2;

    internal override void Save(KeyValueEntry entry, IRdbValueOutput output)
    {
        var nodes = new QuicklistNodeEnumerator(new ListView(entry.Block), output.ListPlainLength);
        output.Number((ulong)nodes.CountNodes());
        SaveNodes(nodes, output);
    }

    internal override void Rewrite(KeyValueEntry entry, IRecreateValueCommandSink output) => output.Restore(entry);

    private static LargeListHeader* RootOf(KeyValueMemoryBlock entry) => (LargeListHeader*)entry.ValueAddress;

    private static void SaveNodes(QuicklistNodeEnumerator nodes, IRdbValueOutput output)
    {
        while (nodes.MoveNext())
        {
            if (nodes.IsPlain)
            {
                output.Number(PlainNode);
                output.String(nodes.Element);
            }
            else
            {
                output.Number(PackedNode);
                output.Listpack(nodes.Entries, nodes.Count);
            }
        }
    }

    private sealed class ListCommandRewriter : IIncrementalCommandRewriter
    {
        private readonly ListpackBuffer _buffer = new();

        public void RewritePart(ReadOnlySpan<byte> key, in LargeValueSnapshotPart part, IRecreateValueCommandSink output)
        {
            var pack = _buffer.Wrap(part.Entries, part.EntryCount);
            Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
            for (var at = Listpack.First(pack); at >= 0; at = Listpack.Next(pack, at))
            {
                output.AddToBatch(Listpack.Get(pack, at).AsBytes(scratch));
            }
        }
    }
}
