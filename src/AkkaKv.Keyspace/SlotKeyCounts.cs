using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace;

/// <summary>Counts a database's keys per key group (hash slot).</summary>
internal sealed class SlotKeyCounts(KeySlotGrouping grouping)
{
    // The key count of each hash slot. Allocated when the first key is added, because most databases stay empty.
    private int[] _counts = [];

    // The counts by the next grouping, of the keys that a scan of the table has passed.
    private SlotKeyCounts? _next;
    private ulong _cursor;

    /// <summary>The mapping of keys to groups (hash slots).</summary>
    public KeySlotGrouping Grouping { get; set; } = grouping;

    /// <summary>The grouping that will hold after a running recount.</summary>
    public KeySlotGrouping FinalGrouping => (_next ?? this).Grouping;

    public bool IsRecounting => _next is not null;

    public int this[int group] => _counts.Length == 0 ? 0 : _counts[group];

    /// <summary>Counts an added key, which has the given hash in the table.</summary>
    public void Add(ReadOnlySpan<byte> key, ulong hash)
    {
        Add(key);
        if (_next is not null && TableIteration.HasPassed(_cursor, hash))
        {
            _next.Add(key);
        }
    }

    /// <summary>Counts a key while no recount runs.</summary>
    public void Add(ReadOnlySpan<byte> key)
    {
        if (_counts.Length == 0)
        {
            _counts = new int[Grouping.Count];
        }

        _counts[Grouping.GroupOf(key)]++;
    }

    /// <summary>Decrements the key count of the hash slot that a removed key belongs to.</summary>
    public void Remove(ReadOnlySpan<byte> key, ulong hash)
    {
        _counts[Grouping.GroupOf(key)]--;
        if (_next is not null && TableIteration.HasPassed(_cursor, hash))
        {
            _next.Remove(key, hash);
        }
    }

    public void BeginRecount(KeySlotGrouping next) => (_next, _cursor) = (new SlotKeyCounts(next), 0);

    /// <summary>Counts the keys of one more bucket, and switches to the new counts after the last.</summary>
    public void RecountBucket(HashTable table)
    {
        // A table that has shrunk shows some keys a second time.
        (SlotKeyCounts Next, HashTable Table, ulong Cursor) scan = (_next!, table, _cursor);
        _cursor = TableIteration.Scan(table, _cursor, ref scan, static (ref (SlotKeyCounts Next, HashTable Table, ulong Cursor) it, KeyValueEntry entry) =>
        {
            if (!TableIteration.HasPassed(it.Cursor, it.Table.Hash(entry.Key)))
            {
                it.Next.Add(entry.Key);
            }
        });
        if (_cursor == 0)
        {
            (_counts, Grouping, _next) = (scan.Next._counts, scan.Next.Grouping, null);
        }
    }
}
