namespace AkkaKv.Server;

/// <summary>
/// Starts threads in advance. .NET ends the process if it cannot start a thread that it needs, for lack of two free descriptors or because of a process limit.
/// So a node starts the threads that it is likely to need before it has data to lose.
/// </summary>
internal static class ThreadPoolWarmUp
{
    /// <summary>
    /// How many thread pool threads to start beyond the processor count. The pool needs extra threads when it probes for higher throughput, and when it takes
    /// over work for which <see cref="Platform.SystemBackgroundWorkRunner.RunLong"/> could not start a thread.
    /// </summary>
    private const int ExtraThreads = 6;

    private const int CountMax = 32;

    private static int Count => Math.Min(CountMax, Environment.ProcessorCount + ExtraThreads);

    /// <summary>
    /// Keeps the threads of <see cref="FillPool"/> alive, and lets those end that the pool adds during a stall. By default all end after 20 s without work, and
    /// the next command that frees memory waits up to 10 ms for a new one. The runtime reads the setting when the pool starts its first thread.
    /// </summary>
    public static void KeepPoolThreadsAlive() => AppContext.SetData("System.Threading.ThreadPool.ThreadsToKeepAlive", $"{Count}");

    /// <summary>
    /// Sets an environment variable that keeps a child node's background JIT thread from exiting after 4 s without work. The runtime reads that setting only
    /// from the environment.
    /// </summary>
    public static void KeepJitThreadAlive(IDictionary<string, string?> environment) => environment.TryAdd("DOTNET_TC_BackgroundWorkerTimeoutMs", "FFFFFFFF");

    /// <summary>Makes the thread pool start its threads, in the background.</summary>
    public static void FillPool()
    {
        int count = Count;
        ThreadPool.GetMinThreads(out int min, out int minOfPorts);
        ThreadPool.GetMaxThreads(out int max, out int maxOfPorts);
        if (!ThreadPool.SetMinThreads(Math.Max(min, count), minOfPorts))
        {
            return;
        }

        // Each work item blocks until all the others have started, which forces the thread pool to start a thread for each.
        var together = new CountdownEvent(count);
        for (int i = 0; i < count; i++)
        {
            ThreadPool.UnsafeQueueUserWorkItem(_ => Meet(), null);
        }

        void Meet()
        {
            if (!together.Signal())
            {
                together.Wait();
                return;
            }

            // Briefly lower the thread pool's maximum, which is the only way to make it reduce its number of active threads again.
            ThreadPool.SetMinThreads(min, minOfPorts);
            ThreadPool.SetMaxThreads(min, maxOfPorts);
            ThreadPool.SetMaxThreads(max, maxOfPorts);
        }
    }
}
