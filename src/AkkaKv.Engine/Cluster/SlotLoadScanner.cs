using AkkaKv.Keyspace;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Cluster;

/// <summary>
/// Measures the memory and command count of each slot when a master is asked to shed load; counting all the time would slow every command. It scans all keys
/// between requests, because a sample would miss the few large keys that matter most.
/// </summary>
/// <param name="store">The store whose keys are measured.</param>
/// <param name="placement">Gives each key's slot.</param>
internal sealed class SlotLoadScanner(KeyValueStore store, KeyPlacement placement)
{
    private const int ScansPerRound = 128;

    private ulong _cursor;
    private int _database;

    /// <summary>The bytes of memory that the keys of each hash slot use.</summary>
    public long[] Bytes { get; } = new long[KeySlot.Count];

    /// <summary>The number of commands run on each hash slot since the load measurement began.</summary>
    public long[] Commands { get; } = new long[KeySlot.Count];

    /// <summary>Whether the memory of all keys has been measured.</summary>
    public bool IsComplete => _database == store.DatabaseCount;

    /// <summary>Measures the memory of a few more keys; false if no keys were left.</summary>
    public bool MeasureSome()
    {
        (long[] Bytes, KeyPlacement Placement) sums = (Bytes, placement);
        int scans = 0;
        for (; scans < ScansPerRound && !IsComplete; scans++)
        {
            _cursor = store[_database].Scan(
                _cursor,
                ref sums,
                static (ref (long[] Bytes, KeyPlacement Placement) it, KeyValueEntry entry) => it.Bytes[it.Placement.SlotOf(entry.Key)] += entry.MemoryUsage);
            _database += _cursor == 0 ? 1 : 0;
        }

        return scans > 0;
    }
}
