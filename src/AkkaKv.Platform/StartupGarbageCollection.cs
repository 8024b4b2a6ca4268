namespace AkkaKv.Platform;

/// <summary>
/// Collects garbage once when a process has started. Left alone, the collector moves the start's 2 MB of long-lived objects to the oldest generation under the
/// first load, in a pause several times as long as the usual ones.
/// </summary>
public static class StartupGarbageCollection
{
    /// <summary>Moves all live objects to the oldest generation and gives the free memory back. It stops all threads for some milliseconds.</summary>
    public static void Collect()
    {
        // A collection promotes an object by one generation.
        GC.Collect(0);
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
    }
}
