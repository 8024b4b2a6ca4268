using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>Implements the per-type operations, such as saving and freeing, for streams and their consumer groups.</summary>
internal sealed unsafe class StreamTypeOperations : ValueTypeOperations, IIncrementalSaveOperations, ICollectionOperations, IPartialUndoOperations
{
    private const long IncrementalSaveNodesMin = 16;

    // A snapshot saves a stream of at least this many bytes incrementally. The limit is in bytes because a stream with few entries can still be large, if its
    // consumer groups have many pending entries.
    private const long IncrementalSaveBytesMin = 64 * 1024;

    // The maximum size in bytes of a stream that is sent as one serialised payload when keys are rewritten as commands, as in a slot move. One payload is
    // faster than many commands, and at this size does not block for long.
    private const long PayloadBytesMax = 8 * 1024 * 1024;

    public override DataType Type => DataType.Stream;

    public override ReadOnlySpan<byte> Name => "stream"u8;

    internal override uint RedisObjectType => 6;

    public override ReadOnlySpan<byte> EncodingOf(KeyValueEntry entry) => "stream"u8;

    public override bool IsEmptyCollection(Database database, KeyValueEntry entry) => false;

    public override bool CountsAsLazyFree(Database database, KeyValueEntry entry) => database.ReadStream(entry).NodeCount > LazyFreeThreshold;

    public bool FreeSome(KeyValueMemoryBlock entry, NativeHeap heap, ref int budget) => StreamValueHeader.FreeSome(RootOf(entry), heap, ref budget);

    public void Copy(KeyValueMemoryBlock entry, KeyValueMemoryBlock copy, NativeHeap heap, KeyHasher hasher) =>
        StreamValueHeader.Copy(RootOf(entry), RootOf(copy), heap, hasher);

    public long CostOf(KeyValueMemoryBlock entry) => RootOf(entry)->Bytes;

    public HashTableHeader* TableOf(KeyValueMemoryBlock entry) => null;

    public bool CompactSome(KeyValueMemoryBlock entry, NativeHeap heap, KeyHasher hasher, CompactionCursor cursor) =>
        StreamCompaction.CompactSome((StreamValueHeader*)entry.ValueAddress, heap, cursor);

    public bool ShouldSaveIncrementally(KeyValueMemoryBlock entry) =>
        RootOf(entry)->Nodes.Count >= IncrementalSaveNodesMin || CostOf(entry) >= IncrementalSaveBytesMin;

    public uint* SnapshotLinkOf(KeyValueMemoryBlock entry) => &RootOf(entry)->SnapshotLink;

    public void MarkAll(KeyValueMemoryBlock entry, byte bit, byte marks) => StreamValueHeader.MarkAll(RootOf(entry), bit, marks);

    public LargeValueSnapshotIterator BeginWalk(DatabaseContents contents, KeyValueMemoryBlock entry, byte bit, NativeHeap heap) =>
        new StreamSnapshotIterator(contents, entry, bit, heap);

    public byte RdbTypeOfParts(in LargeValueSnapshotPart start) => start.StreamRdbType;

    public void SavePart(in LargeValueSnapshotPart part, IRdbValueOutput output)
    {
        switch (part.Kind)
        {
            case SnapshotPartKind.Start:
                output.Number((ulong)part.Count);
                break;
            case SnapshotPartKind.Element:
                StreamSaver.WriteNode(output, part.StreamNodeId, part.Entries);
                break;
            case SnapshotPartKind.Stream:
                StreamSaver.WriteState(output, part.Stream);
                break;
            case SnapshotPartKind.Group:
                StreamSaver.WritePart(output, part.Group, part.StreamRdbType);
                break;
            case SnapshotPartKind.Idempotency:
                StreamSaver.BeginProducers(output, part.Idempotency);
                break;
            case SnapshotPartKind.Producer:
                StreamSaver.WriteProducer(output, part.Producer);
                break;
            case SnapshotPartKind.End when part.StreamRdbType >= RdbValueType.StreamListpacks4:
                StreamSaver.EndProducers(output, part.Idempotency);
                break;
        }
    }

    public IIncrementalCommandRewriter? BeginRewrite(in LargeValueSnapshotPart start, IRecreateValueCommandSink output) =>
        start.StreamBytes <= PayloadBytesMax ? null : new StreamCommandRewriter(output.Commands);

    public StoredValueHandle CreateEmpty(Database database, ReadOnlySpan<byte> key) => database.LocationOf(database.CreateStream(key).Entry);

    public void Reserve(StoredValueHandle location, long count, long room, EncodingLimits limits)
    {
        // A stream allocates its listpack nodes one at a time as it grows, so there is no memory to reserve in advance.
    }

    public void Undo(Database database, KeyValueEntry entry, UndoRecord record) => StreamUndo.Apply(database, entry, record);

    internal override bool IsExpanded(KeyValueEntry entry) => true;

    internal override void Expand(Database database, KeyValueEntry entry)
    {
        // A stream has no compact encoding, so there is nothing to convert.
    }

    internal override void Digest(KeyValueEntry entry, ref ValueDigest digest)
    {
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        Span<byte> id = stackalloc byte[StreamId.MaxTextLength];
        foreach (var item in ViewOf(entry).Range(StreamId.Min, StreamId.Max))
        {
            // Format the stream id as "ms.sequence" for the digest.
            var length = item.Id.Write(id);
            id[..length].Replace((byte)'-', (byte)'.');
            digest.Mix(id[..length]);
            foreach (var field in item)
            {
                digest.Mix(field.Name.AsBytes(scratch));
                digest.Mix(field.Value.AsBytes(scratch));
            }
        }
    }

    internal override byte RdbTypeOf(KeyValueEntry entry) => ViewOf(entry).RdbType;

    internal override void Save(KeyValueEntry entry, IRdbValueOutput output) => StreamSaver.Write(output, ViewOf(entry));

    internal override void Rewrite(KeyValueEntry entry, IRecreateValueCommandSink output) => output.Restore(entry);

    private static StreamValueHeader* RootOf(KeyValueMemoryBlock entry) => (StreamValueHeader*)entry.ValueAddress;

    /// <summary>Creates a view of a key's stream value for iteration only. Iterating needs no hash function, so the view gets none.</summary>
    private static StreamView ViewOf(KeyValueEntry entry) => new(entry.Block, hasher: null);
}
