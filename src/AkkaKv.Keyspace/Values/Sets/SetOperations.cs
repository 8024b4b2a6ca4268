using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Values.Sets;

/// <summary>
/// Implements the per-type operations for sets. Redis 7.0 has no listpack encoding for sets, so a listpack set is saved as a hash table, and is reported as one
/// when the server emulates Redis 7.0.
/// </summary>
internal sealed unsafe class SetOperations : HashTableValueOperations, ICollectionOperations
{
    public override DataType Type => DataType.Set;

    public override ReadOnlySpan<byte> Name => "set"u8;

    internal override uint RedisNumber => 2;

    protected override ReadOnlySpan<byte> AddCommand => "SADD"u8;

    public override ReadOnlySpan<byte> EncodingOf(Entry entry) => entry.IsIntset ? "intset"u8 : "hashtable"u8;

    public override ReadOnlySpan<byte> Redis8EncodingOf(Entry entry) => entry.IsCompact && !entry.IsIntset ? "listpack"u8 : EncodingOf(entry);

    public override bool HoldsNothing(Database database, Entry entry) => database.ReadSet(entry).Count == 0;

    public override bool CountsAsLazyFree(Database database, Entry entry) => !entry.IsIntset && database.ReadSet(entry).Count > LazyFreeThreshold;

    public override bool FreeSome(EntryBlock entry, NativeHeap heap, ref int budget) => SetRoot.FreeSome(RootOf(entry), heap, ref budget);

    public override void Copy(EntryBlock entry, EntryBlock copy, NativeHeap heap, KeyHasher hasher) => SetRoot.Copy(RootOf(entry), RootOf(copy), heap, hasher);

    public override long CostOf(EntryBlock entry) => RootOf(entry)->Bytes;

    public override TableRoot* TableOf(EntryBlock entry) => &RootOf(entry)->Members;

    public override TableRoot* MovableElementsOf(EntryBlock entry) => TableOf(entry);

    public override byte RdbTypeOfParts(in SnapshotPart start) => RdbValueType.Set;

    public override void SavePart(in SnapshotPart part, IValueOutput output)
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

    public override void RewritePart(ReadOnlySpan<byte> key, in SnapshotPart part, ICommandOutput output) => output.AddToBatch(part.Element.Key);

    public ValueLocation CreateEmpty(Database database, ReadOnlySpan<byte> key)
    {
        Span<byte> empty = stackalloc byte[Intset.EmptySize];
        Intset.Initialize(empty);
        return database.Create(key, Type, ValueLayout.Integers, empty);
    }

    public void Reserve(ValueLocation location, long count, long room, EncodingLimits limits)
    {
        if (count > limits.SetMaxIntsetEntries)
        {
            new SetEditor(location).Reserve(room);
        }
    }

    internal override bool IsExpanded(Entry entry) => !entry.IsIntset;

    internal override void Expand(Database database, Entry entry)
    {
        if (entry.IsIntset)
        {
            database.EditSet(entry).Expand();
        }
    }

    internal override void Digest(Entry entry, ref ValueDigest digest)
    {
        Span<byte> scratch = stackalloc byte[Element.ScratchSize];
        foreach (var member in ViewOf(entry))
        {
            digest.Xor(member.AsBytes(scratch));
        }
    }

    internal override byte RdbTypeOf(Entry entry) => entry.IsIntset ? RdbValueType.SetIntset : RdbValueType.Set;

    internal override void Save(Entry entry, IValueOutput output)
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

    private static SetRoot* RootOf(EntryBlock entry) => (SetRoot*)entry.ValueAddress;

    /// <summary>Creates a set view that is only enumerated, and so needs no hash function.</summary>
    private static SetView ViewOf(Entry entry) => new(entry.Block, hasher: null);
}
