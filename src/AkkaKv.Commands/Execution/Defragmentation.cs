using AkkaKv.Commands.Parameters;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Execution;

/// <summary>
/// Compacts key memory when removals have fragmented it (<c>activedefrag</c>). Runs in slices of half a millisecond between commands. The number of slices
/// grows with the waste, and is zero while the waste is small.
/// </summary>
/// <remarks>
/// For example, if 200,000 small keys are deleted at random until a tenth remain, the memory pages in use are 8.6 times the data's size without
/// defragmentation, and 1.3 times with it.
/// </remarks>
internal sealed class Defragmentation(CommandEngine engine)
{
    private const long NanosecondsPerSlice = 500_000;
    private const long NanosecondsPerSecond = 1_000_000_000;
    private const int BlocksPerStep = 64;

    private int _slices;
    private int _database;
    private long _startedAt;
    private long _nanosecondsBefore;

    /// <summary>The percentage of time currently spent on defragmentation; 0 if it is not needed.</summary>
    public int RunningPercent { get; private set; }

    /// <summary>The duration of the current defragmentation run, in milliseconds.</summary>
    public long CurrentMs => RunningPercent == 0 ? 0 : (engine.Server.TimestampNanoseconds - _startedAt) / 1_000_000;

    /// <summary>The total duration of all defragmentation runs, in milliseconds.</summary>
    public long TotalMs => (_nanosecondsBefore / 1_000_000) + CurrentMs;

    /// <summary>The number of memory blocks that defragmentation has moved.</summary>
    public long Moves => Sum(database => database.CompactionMoves);

    /// <summary>The number of memory blocks that defragmentation has examined but not moved.</summary>
    public long Misses => Sum(database => database.CompactionMisses);

    /// <summary>Measures fragmentation, decides how many time slices of defragmentation to run before the next periodic call, and runs the first.</summary>
    public void Cron()
    {
        int effort = Effort();
        if (effort > 0 != RunningPercent > 0)
        {
            long now = engine.Server.TimestampNanoseconds;
            _nanosecondsBefore += RunningPercent > 0 ? now - _startedAt : 0;
            _startedAt = now;
        }

        RunningPercent = effort;
        _slices = (int)((effort * NanosecondsPerSecond / engine.Settings.Hz / 100 / NanosecondsPerSlice) + (effort > 0 ? 1 : 0));
        Continue();
    }

    /// <summary>Runs one slice of defragmentation, if any is due.</summary>
    public void Continue()
    {
        if (_slices == 0)
        {
            return;
        }

        _slices--;
        long started = engine.Server.TimestampNanoseconds;
        do
        {
            int budget = BlocksPerStep;
            if (engine.Store[_database].Compact(ref budget))
            {
                _database = (_database + 1) % engine.Store.DatabaseCount;
                if (_database == 0)
                {
                    // All databases have been defragmented once. The next periodic check decides whether another pass is needed.
                    _slices = 0;
                    return;
                }
            }
        }
        while (engine.Server.TimestampNanoseconds - started < NanosecondsPerSlice);

        if (_slices > 0)
        {
            engine.Housekeeping.RequestTurn();
        }
    }

    /// <summary>
    /// The percentage of time to spend on defragmentation. As in Redis, it grows with the wasted memory between the lower and the upper threshold.
    /// </summary>
    private int Effort()
    {
        ServerSettings settings = engine.Settings;
        if (!settings.ActiveDefrag)
        {
            return 0;
        }

        StoreMemoryUsage memory = engine.Store.DescribeMemory();
        long waste = memory.Active - memory.Used;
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
        for (int i = 0; i < engine.Store.DatabaseCount; i++)
        {
            sum += figure(engine.Store[i]);
        }

        return sum;
    }
}
