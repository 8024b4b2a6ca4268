using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace;

/// <summary>
/// What <see cref="KeyPrefetch"/> is for the keys of a database, for the elements of one large hash, set or sorted set: those of the next commands are loaded
/// together. Name elements, then load; results depend on it in no way.
/// </summary>
public sealed unsafe class ElementPrefetch
{
    /// <summary>How many elements are worth loading together.</summary>
    public const int ElementsMax = KeyPrefetch.KeysMax;

    // Below this a value is in the caches anyway.
    private const long ElementsWorthLoading = 2048;

    private readonly ulong[] _hashes = new ulong[ElementsMax];
    private int _count;

    /// <summary>Whether the value of a key is so large that looking ahead is worth its cost.</summary>
    public static bool IsWorthwhile(Entry entry)
    {
        if (!entry.Exists || !entry.Block.IsStructured)
            return false;
        var table = ValueTypes.StructureOf(entry.Block).TableOf(entry.Block);
        return table != null && table->Count >= ElementsWorthLoading;
    }

    /// <summary>Begins to load the bucket of an element, which need not be there. False, and nothing done, when there are <see cref="ElementsMax"/> already.</summary>
    public bool TryAdd(Database database, Entry entry, ReadOnlySpan<byte> element)
    {
        if (_count == _hashes.Length)
            return false;
        var table = TableOf(database, entry);
        var hash = table.Hash(element);
        _hashes[_count++] = hash;
        table.PrefetchBucket(hash);
        return true;
    }

    /// <summary>Begins to load the elements that were added, and forgets them.</summary>
    public void Load(Database database, Entry entry)
    {
        TableOf(database, entry).PrefetchElements(_hashes.AsSpan(0, _count));
        _count = 0;
    }

    /// <summary>Begins to load the elements that will be drawn at random with these bits, each from what there is now.</summary>
    public static void LoadRandom(Database database, Entry entry, ReadOnlySpan<ulong> draws)
    {
        var table = TableOf(database, entry);
        foreach (var random in draws)
            TableIteration.PrefetchRandom(table, random);
        foreach (var random in draws)
            HashTable.PrefetchElement(TableIteration.Random(table, random).Entry);
    }

    /// <summary>Begins to load the lowest or highest elements of a sorted set, and what will be touched when they are removed.</summary>
    public static void LoadEnd(Database database, Entry entry, int count, bool highest)
    {
        if (entry.Type != DataType.ZSet)
            return;
        var table = TableOf(database, entry);
        var first = new CountedTree(&((SortedSetRoot*)entry.Block.ValueAddress)->Tree, database.Contents.Heap).At(highest ? table.Count - 1 : 0);
        var place = first;
        for (var left = count; left > 0 && place.Exists; left--)
        {
            HashTable.PrefetchElement(place.Element);
            Move(ref place, highest);
        }

        place = first;
        for (var left = count; left > 0 && place.Exists; left--)
        {
            table.PrefetchBucket(table.Hash(place.Element.Key));
            Move(ref place, highest);
        }
    }

    private static void Move(ref TreePlace place, bool downwards)
    {
        if (downwards)
            place.MovePrevious();
        else
            place.MoveNext();
    }

    private static HashTable TableOf(Database database, Entry entry) =>
        new(ValueTypes.StructureOf(entry.Block).TableOf(entry.Block), database.Contents.Heap, database.Contents.Hasher);
}
