using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Values.Sets;

/// <summary>
/// Implements the per-type operations for sets. Redis 7.0 has no listpack encoding for sets, so a listpack set is saved as a hash table, and is reported as one
/// when the server emulates Redis 7.0.
/// </summary>
internal sealed unsafe class SetTypeOperations : HashTableValueOperations, ICollectionOperations, IPartialUndoOperations
{
    public override DataType Type => DataType.Set;

    public override ReadOnlySpan<byte> Name => "set"u8;

    internal override uint RedisObjectType => 2;

    protected override ReadOnlySpan<byte> AddCommand => "SADD"u8;

    public override ReadOnlySpan<byte> EncodingOf(KeyValueEntry entry) => entry.IsIntset ? "intset"u8 : "hashtable"u8;

    public override ReadOnlySpan<byte> Redis8EncodingOf(KeyValueEntry entry) => entry.IsCompact && !entry.IsIntset ? "listpack"u8 : EncodingOf(entry);

    public override bool IsEmptyCollection(Database database, KeyValueEntry entry) => database.ReadSet(entry).Count == 0;

    public override bool CountsAsLazyFree(Database database, KeyValueEntry entry) => !entry.IsIntset && database.ReadSet(entry).Count > LazyFreeThreshold;

    public override bool FreeSome(KeyValueMemoryBlock entry, NativeHeap heap, ref int budget) => LargeSetHeader.FreeSome(RootOf(entry), heap, ref budget);

    public override void Copy(KeyValueMemoryBlock entry, KeyValueMemoryBlock copy, NativeHeap heap, KeyHasher hasher) =>
        LargeSetHeader.Copy(RootOf(entry), RootOf(copy), heap, hasher);

    public override long CostOf(KeyValueMemoryBlock entry) => RootOf(entry)->Bytes;

    public override HashTableHeader* TableOf(KeyValueMemoryBlock entry) => &RootOf(entry)->Members;

    public override bool CompactSome(KeyValueMemoryBlock entry, NativeHeap heap, KeyHasher hasher, CompactionCursor cursor)
    {
        cursor.Advance(TableCompaction.CompactEntries(new HashTable(TableOf(entry), heap, hasher), heap, cursor.Position));
        return cursor.Part > 0;
    }

    public override byte RdbTypeOfParts(in LargeValueSnapshotPart start) => RdbValueType.Set;

    public override void SavePart(in LargeValueSnapshotPart part, IRdbValueOutput output)
    {
        if (part.Kind == SnapshotPartKind.Start)
        {
            output.Number((ulong)part.Count);
        }
        else if (part.Kind == SnapshotPartKind.Element)
        {
            output.String(part.Element.Key);
        }
    }

    public override void RewritePart(ReadOnlySpan<byte> key, in LargeValueSnapshotPart part, IRecreateValueCommandSink output) =>
        output.AddToBatch(part.Element.Key);

    public StoredValueHandle CreateEmpty(Database database, ReadOnlySpan<byte> key)
    {
        Span<byte> empty = stackalloc byte[Intset.EmptySize];
        Intset.Initialize(empty);
        return database.Create(key, Type, ValueLayout.Integers, empty);
    }

    public void Reserve(StoredValueHandle location, long count, long room, EncodingLimits limits)
    {
        if (count > limits.SetMaxIntsetEntries)
        {
            new SetEditor(location).Reserve(room);
        }
    }

    public void Undo(Database database, KeyValueEntry entry, UndoRecord record) => SetUndo.Apply(database, entry, record);

    internal override bool IsExpanded(KeyValueEntry entry) => !entry.IsIntset;

    internal override void Expand(Database database, KeyValueEntry entry)
    {
        if (entry.IsIntset)
        {
            database.EditSet(entry).Expand();
        }
    }

    internal override void Digest(KeyValueEntry entry, ref ValueDigest digest)
    {
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        foreach (var member in ViewOf(entry))
        {
            digest.Xor(member.AsBytes(scratch));
        }
    }

    internal override byte RdbTypeOf(KeyValueEntry entry) => entry.IsIntset ? RdbValueType.SetIntset : RdbValueType.Set;

    internal override void Save(KeyValueEntry entry, IRdbValueOutput output)
    {
        if (entry.IsIntset)
        {
            output.String(entry.Block.Value);
            return;
        }

        var set = ViewOf(entry);
        output.Number((ulong)set.Count);
        foreach (var member in set)
        {
            output.String(member);
        }
    }

    private static LargeSetHeader* RootOf(KeyValueMemoryBlock entry) => (LargeSetHeader*)entry.ValueAddress;

    /// <summary>Creates a set view that is only enumerated, and so needs no hash function.</summary>
    private static SetView ViewOf(KeyValueEntry entry) => new(entry.Block, hasher: null);
}
