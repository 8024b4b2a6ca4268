using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace;

/// <summary>
/// Like <see cref="KeyPrefetch"/>, but for the elements of one large hash, set or sorted set: loads the elements that the next commands will use into the CPU
/// cache together. Call <c>TryAdd</c> for each element, then <c>Load</c>. Prefetching never affects results.
/// </summary>
public sealed unsafe class ElementPrefetch
{
    /// <summary>
    /// The maximum number of collection elements in one prefetch batch. It is small enough that their cache lines are still in L1 when they are used.
    /// </summary>
    public const int ElementsMax = KeyPrefetch.KeysMax;

    // A value with fewer elements than this is not prefetched, because it is in the CPU caches anyway.
    private const long PrefetchThreshold = 2048;

    private readonly ulong[] _hashes = new ulong[ElementsMax];
    private int _count;

    /// <summary>Whether a key's value is large enough for prefetching to pay off.</summary>
    public static bool IsWorthwhile(KeyValueEntry entry)
    {
        if (!entry.Exists || !entry.Block.IsStructured)
        {
            return false;
        }

        var table = ValueTypeRegistry.StructureOf(entry.Block).TableOf(entry.Block);
        return table != null && table->Count >= PrefetchThreshold;
    }

    /// <summary>
    /// Adds a collection element, which need not exist, to the prefetch batch. Returns false and does nothing if the batch already has
    /// <see cref="ElementsMax"/> elements.
    /// </summary>
    public bool TryAdd(Database database, ReadOnlySpan<byte> element)
    {
        if (_count == _hashes.Length)
        {
            return false;
        }

        _hashes[_count++] = database.Contents.Hasher.Hash(element);
        return true;
    }

    /// <summary>Prefetches the collection elements that were added to this prefetch batch into the CPU cache, and empties the batch.</summary>
    public void Load(Database database, KeyValueEntry entry)
    {
        TableOf(database, entry).PrefetchElements(_hashes.AsSpan(0, _count));
        _count = 0;
    }

    /// <summary>
    /// Prefetches into the CPU cache the elements that a command such as SRANDMEMBER would pick from the collection, given these random numbers and the
    /// collection's current content.
    /// </summary>
    public static void LoadRandom(Database database, KeyValueEntry entry, ReadOnlySpan<ulong> draws)
    {
        var table = TableOf(database, entry);
        foreach (var random in draws)
        {
            TableIteration.PrefetchRandom(table, random);
        }

        foreach (var random in draws)
        {
            HashTable.PrefetchElement(TableIteration.Random(table, random).Entry);
        }
    }

    /// <summary>Prefetches the lowest or highest elements of a sorted set, and what will be touched when they are removed.</summary>
    public static void LoadEnd(Database database, KeyValueEntry entry, int count, bool highest)
    {
        if (entry.Type != DataType.ZSet)
        {
            return;
        }

        var table = TableOf(database, entry);
        var first = new OrderStatisticTree(&((LargeSortedSetHeader*)entry.Block.ValueAddress)->Tree, database.Contents.Heap).At(highest ? table.Count - 1 : 0);
        var cursor = first;
        for (var left = count; left > 0 && cursor.Exists; left--)
        {
            HashTable.PrefetchElement(cursor.Element);
            Move(ref cursor, highest);
        }

        cursor = first;
        for (var left = count; left > 0 && cursor.Exists; left--)
        {
            table.PrefetchBucket(table.Hash(cursor.Element.Key));
            Move(ref cursor, highest);
        }
    }

    private static void Move(ref SortedSetTreeCursor cursor, bool downwards)
    {
        if (downwards)
        {
            cursor.MovePrevious();
        }
        else
        {
            cursor.MoveNext();
        }
    }

    private static HashTable TableOf(Database database, KeyValueEntry entry) =>
        new(ValueTypeRegistry.StructureOf(entry.Block).TableOf(entry.Block), database.Contents.Heap, database.Contents.Hasher);
}
