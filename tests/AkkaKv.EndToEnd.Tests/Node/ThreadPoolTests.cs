using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Node;

/// <summary>Tests which threads of the pool a node keeps while it is idle.</summary>
public sealed class ThreadPoolTests
{
    /// <summary>What a node with two processors starts in advance.</summary>
    private const int KeptThreads = 8;

    /// <summary>The pool gives work to the threads that ran last. So the two that run an idle node's timers may be added ones, which then stay.</summary>
    private const int IdleThreadsMax = KeptThreads + 2;

    [LinuxFact]
    public async Task The_threads_that_were_started_in_advance_stay()
    {
        using DataNode node = await DataNode.StartAsync(WithShortIdleTime());
        await Task.Delay(TimeSpan.FromSeconds(1));
        await Eventually.TrueAsync($"{KeptThreads} threads", () => Task.FromResult(HasThreadsOfIdleNode(node)));
    }

    [LinuxFact]
    public async Task The_threads_that_a_burst_of_work_has_added_end()
    {
        // A high minimum makes the pool add threads at once, as it otherwise does during a stall.
        Dictionary<string, string> environment = WithShortIdleTime();
        environment["DOTNET_ThreadPool_ForceMinWorkerThreads"] = "0x18";
        int port = FreePorts.One();
        using DataNode node = await DataNode.StartAsync(environment, $"akkakv.http.port={port}");
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await Eventually.TrueAsync("more threads", async () =>
        {
            await Task.WhenAll(Enumerable.Range(0, 40).Select(_ => http.GetStringAsync(new Uri($"http://127.0.0.1:{port}/metrics"))));
            return CountPoolThreads(node) > IdleThreadsMax;
        });

        await Eventually.TrueAsync("the end of the added threads", () => Task.FromResult(HasThreadsOfIdleNode(node)));
    }

    /// <summary>Lets idle threads end after 256 ms instead of 20 s.</summary>
    private static Dictionary<string, string> WithShortIdleTime() =>
        new() { ["DOTNET_PROCESSOR_COUNT"] = "2", ["DOTNET_ThreadPool_ThreadTimeoutMs"] = "0x100" };

    private static bool HasThreadsOfIdleNode(DataNode node) => CountPoolThreads(node) is >= KeptThreads and <= IdleThreadsMax;

    private static int CountPoolThreads(DataNode node) => Directory.GetDirectories($"/proc/{node.Process.Id}/task")
        .Count(thread => File.ReadAllText(Path.Combine(thread, "comm")).StartsWith(".NET TP Worker", StringComparison.Ordinal));
}
