using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Values.Hashes;

/// <summary>Implements the per-type operations, such as saving and freeing, for hashes with and without expiring fields.</summary>
internal sealed unsafe class HashTypeOperations : HashTableValueOperations, ICollectionOperations, IPartialUndoOperations
{
    public override DataType Type => DataType.Hash;

    public override ReadOnlySpan<byte> Name => "hash"u8;

    internal override uint RedisObjectType => 4;

    protected override ReadOnlySpan<byte> AddCommand => "HSET"u8;

    public override ReadOnlySpan<byte> EncodingOf(KeyValueEntry entry) =>
        !entry.IsCompact ? "hashtable"u8 : entry.HasExpiringFields ? "listpackex"u8 : "listpack"u8;

    public override bool IsEmptyCollection(Database database, KeyValueEntry entry) => database.ReadHash(entry).Count == 0;

    public override bool CountsAsLazyFree(Database database, KeyValueEntry entry) => !entry.IsCompact && database.ReadHash(entry).Count > LazyFreeThreshold;

    public override bool FreeSome(KeyValueMemoryBlock entry, NativeHeap heap, ref int budget) => entry.HasExpiringFields
        ? ExpiringHashHeader.FreeSome((ExpiringHashHeader*)entry.ValueAddress, heap, ref budget)
        : LargeHashHeader.FreeSome(RootOf(entry), heap, ref budget);

    public override void Copy(KeyValueMemoryBlock entry, KeyValueMemoryBlock copy, NativeHeap heap, KeyHasher hasher)
    {
        if (entry.HasExpiringFields)
        {
            ExpiringHashHeader.Copy((ExpiringHashHeader*)entry.ValueAddress, (ExpiringHashHeader*)copy.ValueAddress, heap, hasher);
        }
        else
        {
            LargeHashHeader.Copy(RootOf(entry), RootOf(copy), heap, hasher);
        }
    }

    public override long CostOf(KeyValueMemoryBlock entry) => RootOf(entry)->Bytes;

    public override HashTableHeader* TableOf(KeyValueMemoryBlock entry) => &RootOf(entry)->Fields;

    public override bool CompactSome(KeyValueMemoryBlock entry, NativeHeap heap, KeyHasher hasher, CompactionCursor cursor)
    {
        var table = new HashTable(TableOf(entry), heap, hasher);
        cursor.Advance(
            cursor.Part == 0 ? TableCompaction.CompactEntries(table, heap, cursor.Position)
            : !entry.HasExpiringFields ? 0
            : TreeCompaction.CompactLeaf(&((ExpiringHashHeader*)entry.ValueAddress)->Expiries, heap, cursor.Position, table, TableCompaction.Compact));
        return cursor.Part > 1;
    }

    public override byte RdbTypeOfParts(in LargeValueSnapshotPart start) =>
        start.NextFieldExpiryMs == Database.NoExpiry ? RdbValueType.Hash : RdbValueType.HashMetadata;

    public override void SavePart(in LargeValueSnapshotPart part, IRdbValueOutput output)
    {
        var fieldsExpire = part.NextFieldExpiryMs != Database.NoExpiry;
        if (part.Kind == SnapshotPartKind.Start)
        {
            if (fieldsExpire)
            {
                output.Int64(part.NextFieldExpiryMs);
            }

            output.Number((ulong)part.Count);
        }
        else if (part.Kind == SnapshotPartKind.Element)
        {
            if (fieldsExpire)
            {
                SaveExpiry(part.Element.ExpireAtMs, part.NextFieldExpiryMs, output);
            }

            output.String(part.Element.Key);
            output.String(part.Element.Block.Value);
        }
    }

    public override void RewritePart(ReadOnlySpan<byte> key, in LargeValueSnapshotPart part, IRecreateValueCommandSink output)
    {
        var field = part.Element;
        if (field.ExpireAtMs != Database.NoExpiry)
        {
            var command = output.AfterBatch;
            command.Begin(6);
            command.Argument("HPEXPIREAT"u8);
            command.Argument(key);
            command.Argument(field.ExpireAtMs);
            command.Argument("FIELDS"u8);
            command.Argument("1"u8);
            command.Argument(field.Key);
        }

        output.AddToBatch(field.Key, field.Block.Value);
    }

    public StoredValueHandle CreateEmpty(Database database, ReadOnlySpan<byte> key) => database.Create(key, Type, ValueLayout.Packed, Listpack.Empty);

    public void Reserve(StoredValueHandle location, long count, long room, EncodingLimits limits) => new HashEditor(location).Reserve(room);

    public void Undo(Database database, KeyValueEntry entry, UndoRecord record) => HashUndo.Apply(database, entry, record);

    internal override bool IsExpanded(KeyValueEntry entry) => !entry.IsCompact;

    internal override void Expand(Database database, KeyValueEntry entry)
    {
        if (entry.IsCompact)
        {
            database.EditHash(entry).Expand();
        }
    }

    internal override void Digest(KeyValueEntry entry, ref ValueDigest digest)
    {
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        foreach (var field in ViewOf(entry))
        {
            var pair = default(ValueDigest);
            pair.Mix(field.Name.AsBytes(scratch));
            pair.Mix(field.Value.AsBytes(scratch));
            if (field.ExpireAtMs != Database.NoExpiry)
            {
                pair.Xor("!!hexpire!!"u8);
            }

            digest.Xor(pair);
        }
    }

    internal override byte RdbTypeOf(KeyValueEntry entry) => entry.HasExpiringFields
        ? IsSavedPacked(entry) ? RdbValueType.HashListpackExpiry : RdbValueType.HashMetadata
        : IsSavedPacked(entry) ? RdbValueType.HashListpack : RdbValueType.Hash;

    internal override void Save(KeyValueEntry entry, IRdbValueOutput output)
    {
        var hash = ViewOf(entry);
        var fieldsExpire = entry.HasExpiringFields;
        var nextExpiryMs = fieldsExpire ? hash.NextFieldExpiryMs : Database.NoExpiry;
        if (fieldsExpire)
        {
            output.Int64(nextExpiryMs);
        }

        if (IsSavedPacked(entry))
        {
            // Write only the listpack's own bytes, because the buffer that holds it may be longer.
            output.String(hash.Pack[..Listpack.TotalBytes(hash.Pack)]);
            return;
        }

        output.Number((ulong)hash.Count);
        foreach (var field in hash)
        {
            if (fieldsExpire)
            {
                SaveExpiry(field.ExpireAtMs, nextExpiryMs, output);
            }

            output.String(field.Name);
            output.String(field.Value);
        }
    }

    /// <summary>A listpack that some servers would misread is saved field by field.</summary>
    private static bool IsSavedPacked(KeyValueEntry entry) => entry.IsCompact && !BackLengths.HasBoundary(ViewOf(entry).Pack);

    private static LargeHashHeader* RootOf(KeyValueMemoryBlock entry) => (LargeHashHeader*)entry.ValueAddress;

    /// <summary>Creates a hash view that is only enumerated, and so needs no hash function.</summary>
    private static HashView ViewOf(KeyValueEntry entry) => new(entry.Block, hasher: null);

    /// <summary>Saves a field's expiry relative to the hash's earliest expiry, plus one; 0 means that the field does not expire.</summary>
    private static void SaveExpiry(long expireAtMs, long nextExpiryMs, IRdbValueOutput output) =>
        output.Number(expireAtMs == Database.NoExpiry ? 0 : (ulong)(expireAtMs - nextExpiryMs + 1));
}
