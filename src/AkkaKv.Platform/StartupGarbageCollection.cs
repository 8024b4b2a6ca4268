namespace AkkaKv.Platform;

/// <summary>
/// Collects garbage once after the process has started. Otherwise the collector would promote the 2 MB of long-lived startup objects to the oldest generation
/// while serving the first requests, in a pause several times as long as usual.
/// </summary>
public static class StartupGarbageCollection
{
    /// <summary>Moves all live objects to the oldest generation and gives the free memory back. It stops all threads for some milliseconds.</summary>
    public static void Collect()
    {
        // Collect twice, because each garbage collection promotes a surviving object by only one generation.
        GC.Collect(0);
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
    }
}
