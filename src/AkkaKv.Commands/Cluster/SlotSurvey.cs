using AkkaKv.Keyspace;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Cluster;

/// <summary>
/// Finds out how much memory and how many commands each slot has, when a master is asked to give a part of its load away: keeping count all the time would cost every command. All keys are
/// looked at, between requests, because a sample would miss the few large ones that matter most.
/// </summary>
/// <param name="store">The keys.</param>
internal sealed class SlotSurvey(Store store)
{
    private const int ScansPerRound = 128;

    private ulong _cursor;
    private int _database;

    /// <summary>The memory of each slot's keys.</summary>
    public long[] Bytes { get; } = new long[KeySlot.Count];

    /// <summary>The commands for each slot since the beginning.</summary>
    public long[] Commands { get; } = new long[KeySlot.Count];

    /// <summary>Whether all keys were looked at.</summary>
    public bool IsComplete => _database == store.DatabaseCount;

    /// <summary>Looks at some more keys; false if none were left.</summary>
    public bool LookAtSome()
    {
        long[] bytes = Bytes;
        int scans = 0;
        for (; scans < ScansPerRound && !IsComplete; scans++)
        {
            _cursor = store[_database].Scan(_cursor, ref bytes, static (ref long[] sums, Entry entry) => sums[KeySlot.Of(entry.Key)] += entry.MemoryUsage);
            _database += _cursor == 0 ? 1 : 0;
        }

        return scans > 0;
    }
}
