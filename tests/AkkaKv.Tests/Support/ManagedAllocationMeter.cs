namespace AkkaKv.Tests.Support;

/// <summary>Measures allocations on the managed heap.</summary>
internal static class ManagedAllocationMeter
{
    /// <summary>
    /// The fewest bytes that <paramref name="work"/> allocates in ten runs. Its own allocations occur in every run, while the runtime only occasionally
    /// allocates on the same thread. Work that takes segments from the output buffers' pool must be measured while no other test runs.
    /// </summary>
    public static long TakenBy(Action work)
    {
        long least = long.MaxValue;
        for (int time = 0; time < 10 && least > 0; time++)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            work();
            least = Math.Min(least, GC.GetAllocatedBytesForCurrentThread() - before);
        }

        return least;
    }
}
