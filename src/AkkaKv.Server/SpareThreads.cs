namespace AkkaKv.Server;

/// <summary>
/// .NET ends a process when it wants another thread for itself and gets none: for lack of two free descriptors, or by a limit on processes. So a node has those that it is likely to want
/// before it has data to lose.
/// </summary>
internal static class SpareThreads
{
    /// <summary>Beside one for each processor: the pool tries out whether more get more done, and stands in for a thread that <see cref="Platform.SystemWorkers.RunLong"/> cannot start.</summary>
    private const int Spare = 6;

    /// <summary>As many as the project file has kept alive.</summary>
    private const int CountMax = 32;

    /// <summary>For a node that is about to be started: its compiler's thread does not end after 4 s without work. The runtime takes this from the environment only.</summary>
    public static void KeepCompiler(IDictionary<string, string?> environment) => environment.TryAdd("DOTNET_TC_BackgroundWorkerTimeoutMs", "FFFFFFFF");

    /// <summary>Has the thread pool start its threads, beside whatever the caller does next.</summary>
    public static void FillPool()
    {
        int count = Math.Min(CountMax, Environment.ProcessorCount + Spare);
        ThreadPool.GetMinThreads(out int min, out int minOfPorts);
        ThreadPool.GetMaxThreads(out int max, out int maxOfPorts);
        if (!ThreadPool.SetMinThreads(Math.Max(min, count), minOfPorts))
            return;

        // Each waits for all others, so each has a thread of its own.
        var together = new CountdownEvent(count);
        for (int i = 0; i < count; i++)
            ThreadPool.UnsafeQueueUserWorkItem(_ => Meet(), null);

        void Meet()
        {
            if (!together.Signal())
            {
                together.Wait();
                return;
            }

            // Only a maximum makes the pool lower how many it has at work at once.
            ThreadPool.SetMinThreads(min, minOfPorts);
            ThreadPool.SetMaxThreads(min, maxOfPorts);
            ThreadPool.SetMaxThreads(max, maxOfPorts);
        }
    }
}
