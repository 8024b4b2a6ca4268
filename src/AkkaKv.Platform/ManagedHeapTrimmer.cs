namespace AkkaKv.Platform;

/// <summary>
/// Collects the garbage that a burst of work has left, and returns its memory. The runtime collects only while the program allocates, which commands hardly do.
/// </summary>
/// <remarks>
/// Shrinking the heap stops all threads, so it is left to the runtime while more than 64 MB of objects are alive, and in an application that embeds a node.
/// </remarks>
public static class ManagedHeapTrimmer
{
    private const long IntervalMs = 1_500;
    private const long SurplusBytesMin = 12 * 1024 * 1024;
    private const long QuietAllocatedBytesMax = 4 * 1024 * 1024;

    // Only a collection that stops all threads returns memory at once. With more live objects that would take too long, and the runtime does it gradually.
    private const long CompactedBytesMax = 64 * 1024 * 1024;

    private static readonly Timer CheckTimer = new(static _ => Check());
    private static long _startBytes;
    private static long _settledBytes;
    private static long _allocatedBytes;
    private static long _quietChecks;
    private static bool _hasCollected;

    /// <summary>The memory that the managed heap holds, in use or not.</summary>
    public static long HeldBytes => Math.Max(GC.GetTotalMemory(forceFullCollection: false), GC.GetGCMemoryInfo().TotalCommittedBytes);

    /// <summary>Starts watching the heap. This affects the whole process, so a library must not call it.</summary>
    public static void Start()
    {
        _startBytes = _settledBytes = HeldBytes;
        CheckTimer.Change(IntervalMs, Timeout.Infinite);
    }

    /// <summary>Reports that many objects have become garbage, so that the next quiet moment is used to collect them.</summary>
    public static void NoteSurplus() => Volatile.Write(ref _quietChecks, 0);

    private static void Check()
    {
        var allocated = GC.GetTotalAllocatedBytes();
        if (allocated - _allocatedBytes <= QuietAllocatedBytesMax)
        {
            TrimIfDue();
        }

        _allocatedBytes = allocated;
        CheckTimer.Change(IntervalMs, Timeout.Infinite);
    }

    private static void TrimIfDue()
    {
        var held = HeldBytes;
        if (_hasCollected)
        {
            var live = GC.GetTotalMemory(forceFullCollection: false);
            if (live <= CompactedBytesMax && held - live >= SurplusBytesMin)
            {
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                MallocTrimmer.Trim();
            }

            (_hasCollected, _settledBytes) = (false, HeldBytes);
            return;
        }

        // Objects that survived may die without a sign, as when idle clients leave. So a large heap is examined again, at doubling intervals.
        _quietChecks = held - _settledBytes >= SurplusBytesMin ? 1 : _quietChecks + 1;
        if (held - _startBytes >= SurplusBytesMin && long.IsPow2(_quietChecks))
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
            _hasCollected = true;
        }
    }
}
