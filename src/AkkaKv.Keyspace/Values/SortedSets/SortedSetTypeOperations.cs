using System.Buffers.Binary;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>Implements the per-type operations, such as saving and freeing, for sorted sets.</summary>
internal sealed unsafe class SortedSetTypeOperations : HashTableValueOperations, ICollectionOperations, IPartialUndoOperations
{
    // A buffer size that fits any score formatted with 17 digits.
    private const int ScoreLengthMax = 32;

    public override DataType Type => DataType.ZSet;

    public override ReadOnlySpan<byte> Name => "zset"u8;

    internal override uint RedisObjectType => 3;

    protected override ReadOnlySpan<byte> AddCommand => "ZADD"u8;

    public override ReadOnlySpan<byte> EncodingOf(KeyValueEntry entry) => entry.IsCompact ? "listpack"u8 : "skiplist"u8;

    public override bool IsEmptyCollection(Database database, KeyValueEntry entry) => database.ReadSortedSet(entry).Count == 0;

    public override bool CountsAsLazyFree(Database database, KeyValueEntry entry) =>
        !entry.IsCompact && database.ReadSortedSet(entry).Count > LazyFreeThreshold;

    public override bool FreeSome(KeyValueMemoryBlock entry, NativeHeap heap, ref int budget) => LargeSortedSet.FreeSome(RootOf(entry), heap, ref budget);

    public override void Copy(KeyValueMemoryBlock entry, KeyValueMemoryBlock copy, NativeHeap heap, KeyHasher hasher) =>
        LargeSortedSet.Copy(RootOf(entry), RootOf(copy), heap, hasher);

    public override long CostOf(KeyValueMemoryBlock entry) => RootOf(entry)->Bytes;

    public override HashTableHeader* TableOf(KeyValueMemoryBlock entry) => &RootOf(entry)->Table;

    /// <summary>Memory compaction cannot move a sorted set's members, because the B+ tree points to them as well as the hash table.</summary>
    public override bool CompactSome(KeyValueMemoryBlock entry, NativeHeap heap, KeyHasher hasher, CompactionCursor cursor) =>
        new LargeSortedSet((LargeSortedSetHeader*)entry.ValueAddress, heap, hasher).CompactSome(cursor);

    public override byte RdbTypeOfParts(in LargeValueSnapshotPart start) => RdbValueType.SortedSet2;

    public override void SavePart(in LargeValueSnapshotPart part, IRdbValueOutput output)
    {
        if (part.Kind == SnapshotPartKind.Start)
        {
            output.Number((ulong)part.Count);
        }
        else if (part.Kind == SnapshotPartKind.Element)
        {
            output.String(part.Element.Key);
            output.Double(ScoreOf(part.Element));
        }
    }

    public override void RewritePart(ReadOnlySpan<byte> key, in LargeValueSnapshotPart part, IRecreateValueCommandSink output)
    {
        Span<byte> score = stackalloc byte[ScoreLengthMax];
        Utf8Formatter.TryFormat(ScoreOf(part.Element), score, out var length);
        output.AddToBatch(score[..length], part.Element.Key);
    }

    public StoredValueHandle CreateEmpty(Database database, ReadOnlySpan<byte> key) => database.Create(key, Type, ValueLayout.Packed, Listpack.Empty);

    public void Reserve(StoredValueHandle location, long count, long room, EncodingLimits limits) => new SortedSetEditor(location).Grow(room);

    public void Undo(Database database, KeyValueEntry entry, UndoRecord record) => SortedSetUndo.Apply(database, entry, record);

    internal override bool IsExpanded(KeyValueEntry entry) => !entry.IsCompact;

    internal override void Expand(Database database, KeyValueEntry entry)
    {
        if (entry.IsCompact)
        {
            database.EditSortedSet(entry).Expand();
        }
    }

    internal override void Digest(KeyValueEntry entry, ref ValueDigest digest) => Digest(entry, ref digest, WriteForDigest);

    /// <summary>
    /// Adds a sorted set's members and scores to the digest. <paramref name="writeScore"/> formats the scores, because Redis versions format them differently.
    /// </summary>
    internal static void Digest(KeyValueEntry entry, ref ValueDigest digest, Func<double, Span<byte>, int> writeScore)
    {
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        Span<byte> score = stackalloc byte[ScoreLengthMax];
        foreach (var element in ViewOf(entry))
        {
            var pair = default(ValueDigest);
            pair.Mix(element.Member.AsBytes(scratch));
            pair.Mix(score[..writeScore(element.Score, score)]);
            digest.Xor(pair);
        }
    }

    internal override byte RdbTypeOf(KeyValueEntry entry) => IsSavedPacked(entry) ? RdbValueType.SortedSetListpack : RdbValueType.SortedSet2;

    internal override void Save(KeyValueEntry entry, IRdbValueOutput output)
    {
        if (IsSavedPacked(entry))
        {
            // Save only the listpack's own bytes; the buffer that holds it may be longer.
            output.String(entry.Block.Value[..Listpack.TotalBytes(entry.Block.Value)]);
            return;
        }

        // Save the members in descending score order, as Redis does, so that the loader can insert each at the front without searching.
        var set = ViewOf(entry);
        output.Number((ulong)set.Count);
        for (var walk = set.Walk(set.Count - 1, long.MaxValue, downwards: true); walk.MoveNext();)
        {
            output.String(walk.Member);
            output.Double(walk.Score);
        }
    }

    /// <summary>A listpack that some servers would misread is saved member by member.</summary>
    private static bool IsSavedPacked(KeyValueEntry entry) => entry.IsCompact && !BackLengths.HasBoundary(entry.Block.Value);

    private static LargeSortedSetHeader* RootOf(KeyValueMemoryBlock entry) => (LargeSortedSetHeader*)entry.ValueAddress;

    /// <summary>Creates a sorted set view that is only enumerated, and so needs neither hash function nor heap.</summary>
    private static SortedSetView ViewOf(KeyValueEntry entry) => new(entry.Block, heap: null, hasher: null);

    private static double ScoreOf(KeyValueEntry element) => BinaryPrimitives.ReadDoubleLittleEndian(element.Block.Value);

    /// <summary>A score as C's "%.17g" writes it.</summary>
    private static int WriteForDigest(double score, Span<byte> target)
    {
        if (double.IsInfinity(score))
        {
            return Encoding.ASCII.GetBytes(score > 0 ? "inf" : "-inf", target);
        }

        score.TryFormat(target, out var length, "g17", CultureInfo.InvariantCulture);
        return length;
    }
}
