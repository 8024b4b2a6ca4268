using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Platform;

namespace AkkaKv.Engine.Maintenance;

/// <summary>
/// Compacts keys and the modules' data after scattered removals (<c>activedefrag</c>). Runs in slices of half a millisecond between commands. The number of
/// slices grows with the waste, and is zero while the waste is small.
/// </summary>
/// <remarks>
/// For example, if 200,000 small keys are deleted at random until a tenth remain, the memory pages in use are 8.6 times the data's size without
/// defragmentation, and 1.3 times with it.
/// <para>An index is skipped while a query reads it. The small records of consumer groups, consumers and producers are never moved.</para>
/// </remarks>
internal sealed class Defragmentation(KeyValueStore store, ServerSettings settings, IServerControl server, EngineModules modules, TurnRequests turns)
{
    private const long NanosecondsPerSecond = 1_000_000_000;
    private const int BlocksPerStep = 64;

    // Beside a small maxmemory, less waste than this is mostly the last page of each block size.
    private const long UrgentWasteMin = 4 * 1024 * 1024;
    private const int RestAfterFruitlessPassSeconds = 60;

    private readonly Queue<Func<bool>> _compactions = new();
    private long _nanosecondsLeft;
    private long _sliceEndedAt;
    private long _cronAt;
    private long _wasteBeforePass;
    private (long Waste, long Until) _rest;
    private int _database;
    private long _startedAt;
    private long _nanosecondsBefore;

    /// <summary>The percentage of time currently spent on defragmentation; 0 if it is not needed.</summary>
    public int RunningPercent { get; private set; }

    /// <summary>The duration of the current defragmentation run, in milliseconds.</summary>
    public long CurrentMs => RunningPercent == 0 ? 0 : (server.TimestampNanoseconds - _startedAt) / 1_000_000;

    /// <summary>The total duration of all defragmentation runs, in milliseconds.</summary>
    public long TotalMs => (_nanosecondsBefore / 1_000_000) + CurrentMs;

    /// <summary>The number of memory blocks that defragmentation has moved.</summary>
    public long Moves => Sum(database => database.CompactionMoves);

    /// <summary>The number of memory blocks that defragmentation has examined but not moved.</summary>
    public long Misses => Sum(database => database.CompactionMisses);

    /// <summary>Measures fragmentation, decides how long defragmentation may run before the next periodic call, and runs one slice.</summary>
    public void Cron()
    {
        int effort = Effort();
        if (effort > 0 != RunningPercent > 0)
        {
            long now = server.TimestampNanoseconds;
            _nanosecondsBefore += RunningPercent > 0 ? now - _startedAt : 0;
            _startedAt = now;
        }

        RunningPercent = effort;
        if (effort == 0)
        {
            _nanosecondsLeft = 0;
            return;
        }

        // On a saturated server the periodic calls come late.
        _sliceEndedAt = server.TimestampNanoseconds;
        long interval = Math.Clamp(_sliceEndedAt - Math.Max(_cronAt, _startedAt), NanosecondsPerSecond / settings.Hz, NanosecondsPerSecond);
        (_nanosecondsLeft, _cronAt) = (interval * effort / 100, _sliceEndedAt);
        Continue();
    }

    /// <summary>Runs one slice of defragmentation, if any is due.</summary>
    public void Continue()
    {
        if (_nanosecondsLeft <= 0)
        {
            return;
        }

        long started = server.TimestampNanoseconds;

        // Only half of the wait counts, which leaves time for clients while snapshots and other background work take their shares.
        long slice = Math.Max(Math.Min(BackgroundShare.EarnedBy((started - _sliceEndedAt) / 2), _nanosecondsLeft), BackgroundShare.SliceNanoseconds);
        do
        {
            if (Step())
            {
                EndPass();
                return;
            }

            _sliceEndedAt = server.TimestampNanoseconds;
        }
        while (_sliceEndedAt - started < slice);

        _nanosecondsLeft -= _sliceEndedAt - started;
        if (_nanosecondsLeft > 0)
        {
            turns.RequestTurn();
        }
    }

    /// <summary>Compacts a few blocks. Returns true when all databases and then all modules have been passed.</summary>
    private bool Step()
    {
        int budget = BlocksPerStep;
        if (_compactions.TryPeek(out Func<bool>? compactSome))
        {
            if (compactSome())
            {
                _compactions.Dequeue();
            }
        }
        else if (store[_database].Compact(ref budget) && ++_database == store.DatabaseCount)
        {
            foreach (Func<bool> compaction in modules.All.SelectMany(module => module.Compactions))
            {
                _compactions.Enqueue(compaction);
            }
        }

        return _database == store.DatabaseCount && _compactions.Count == 0;
    }

    /// <summary>Leaves it to the next periodic call to begin another pass. Waste that cannot be removed must not keep the node busy.</summary>
    private void EndPass()
    {
        StoreMemoryUsage memory = store.DescribeMemory();
        long waste = memory.Active - memory.Used;
        if (Math.Abs(waste - _wasteBeforePass) <= waste / 256)
        {
            _rest = (waste, _sliceEndedAt + (RestAfterFruitlessPassSeconds * NanosecondsPerSecond));
        }

        (_database, _nanosecondsLeft, _wasteBeforePass) = (0, 0, waste);
    }

    /// <summary>
    /// The percentage of time to spend on defragmentation. As in Redis, it grows with the wasted memory between the lower and the upper threshold.
    /// </summary>
    private int Effort()
    {
        if (!settings.ActiveDefrag)
        {
            return 0;
        }

        StoreMemoryUsage memory = store.DescribeMemory();
        long waste = memory.Active - memory.Used;
        if (Math.Abs(waste - _rest.Waste) < waste / 16 && server.TimestampNanoseconds < _rest.Until)
        {
            return 0;
        }

        // A container's limit is derived from maxmemory, so the thresholds do not apply to waste that takes the process beyond it.
        if (settings.MaxMemory > 0 && Math.Min(waste, memory.Active - settings.MaxMemory) > Math.Max(settings.MaxMemory / 16, UrgentWasteMin))
        {
            return settings.ActiveDefragCycleMax;
        }

        double percent = memory.Used == 0 ? 0 : 100.0 * waste / memory.Used;
        if (waste < settings.ActiveDefragIgnoreBytes || percent < settings.ActiveDefragThresholdLower)
        {
            return 0;
        }

        double span = Math.Max(settings.ActiveDefragThresholdUpper - settings.ActiveDefragThresholdLower, 1);
        double share = Math.Clamp((percent - settings.ActiveDefragThresholdLower) / span, 0, 1);
        return (int)(settings.ActiveDefragCycleMin + (share * Math.Max(settings.ActiveDefragCycleMax - settings.ActiveDefragCycleMin, 0)));
    }

    private long Sum(Func<Database, long> figure)
    {
        long sum = 0;
        for (int i = 0; i < store.DatabaseCount; i++)
        {
            sum += figure(store[i]);
        }

        return sum;
    }
}
