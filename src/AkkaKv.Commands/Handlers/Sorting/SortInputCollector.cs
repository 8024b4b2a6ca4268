using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Lists;
using AkkaKv.Keyspace.Values.Sets;
using AkkaKv.Keyspace.Values.SortedSets;

namespace AkkaKv.Commands.Handlers.Sorting;

/// <summary>
/// Copies the elements to sort out of a list, set or sorted set. They cannot be read in place, because weight lookups may remove expired keys.
/// </summary>
internal ref struct SortInputCollector
{
    private readonly SortBuffer _buffer;
    private readonly SortItem[] _items;
    private int _count;

    private SortInputCollector(SortBuffer buffer, int capacity)
    {
        _buffer = buffer;
        _items = new SortItem[capacity];
    }

    /// <summary>Whether values of a type can be sorted.</summary>
    public static bool IsSortable(DataType type) => type is DataType.List or DataType.Set or DataType.ZSet;

    /// <summary>
    /// Returns the elements for SORT, and in <paramref name="window"/> the range of that array which LIMIT selects. For a list or sorted set that needs no
    /// sorting, only the selected elements are returned, already in the requested direction.
    /// </summary>
    public static SortItem[] Read(CommandContext context, KeyValueEntry entry, SortRequest request, SortBuffer buffer, out (int First, int Count) window)
    {
        if (!entry.Exists)
        {
            window = default;
            return [];
        }

        long length = CountOf(context, entry);
        window = request.Window(length);
        if (!request.IsUnsorted || entry.Type == DataType.Set)
        {
            var all = new SortInputCollector(buffer, (int)length);
            all.AddAll(context, entry);
            return all._items;
        }

        var some = new SortInputCollector(buffer, window.Count);
        some.AddRange(context, entry, length, window, request.IsDescending);
        window = (0, window.Count);
        return some._items;
    }

    private static long CountOf(CommandContext context, KeyValueEntry entry) => entry.Type switch
    {
        DataType.List => context.Database.ReadList(entry).Count,
        DataType.Set => context.Database.ReadSet(entry).Count,
        _ => context.Database.ReadSortedSet(entry).Count,
    };

    private void AddAll(CommandContext context, KeyValueEntry entry)
    {
        if (entry.Type == DataType.Set)
        {
            foreach (CollectionElement member in context.Database.ReadSet(entry))
            {
                Add(member);
            }

            return;
        }

        AddRange(context, entry, _items.Length, (0, _items.Length), isDescending: false);
    }

    private void AddRange(CommandContext context, KeyValueEntry entry, long length, (int First, int Count) window, bool isDescending)
    {
        if (window.Count == 0)
        {
            return;
        }

        if (entry.Type == DataType.ZSet)
        {
            long rank = isDescending ? length - 1 - window.First : window.First;
            SortedSetEnumerator walk = context.Database.ReadSortedSet(entry).Walk(rank, window.Count, isDescending);
            while (walk.MoveNext())
            {
                Add(walk.Member);
            }
        }
        else if (isDescending)
        {
            foreach (CollectionElement element in context.Database.ReadList(entry).Reverse(length - 1 - window.First, window.Count))
            {
                Add(element);
            }
        }
        else
        {
            foreach (CollectionElement element in context.Database.ReadList(entry).Range(window.First, window.Count))
            {
                Add(element);
            }
        }
    }

    private void Add(CollectionElement element)
    {
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        _items[_count] = new SortItem(_buffer.Add(element.AsBytes(scratch)), 0, default);
        _count++;
    }
}
