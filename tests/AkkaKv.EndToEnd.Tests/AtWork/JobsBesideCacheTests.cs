using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.AtWork;

/// <summary>Sidekiq shares a cluster with a cache that is always full.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class JobsBesideCacheTests
{
    private const int Jobs = 1_000;
    private const int MaxMemory = 16 << 20;
    private const int PageBytes = 20_000;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    [RequiresProgram("ruby", "sidekiq")]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task Sidekiq_loses_no_job_beside_a_cache_that_writes_ten_times_maxmemory()
    {
        string[] settings =
            [$"akkakv.keyspace.max-memory={MaxMemory}", "akkakv.keyspace.eviction.policy=allkeys-lru", "akkakv.replication.backlog-size=1mb"];
        using StartedCluster cluster = await StartedCluster.StartAsync(options: new() { Settings = settings });
        using (TestProcess protect = TestProcess.AkkaKv("protect", "add", "--db", "1", "--data-dir", cluster.Members[0].Directory))
        {
            Assert.True(await protect.EndAsync(Patience) == 0, protect.Output);
        }

        using var directory = new TestDirectory();
        JobFramework sidekiq = JobFramework.All.Single(framework => framework.Name == "Sidekiq");
        (string url, string log) = ($"redis://:{cluster.Password}@{cluster.Members[1].Host}:{ClusterMember.ClientPort}/1", directory.Write("executions", ""));
        string[] jobs = [.. Enumerable.Range(0, Jobs).Select(number => $"{number:D8}")];
        using TestProcess producer = JobFramework.Start(sidekiq.Producer, url, log);
        Array.ForEach(jobs, producer.Input.WriteLine);
        producer.Input.Close();
        await producer.LineAsync($"unfinished: {Jobs}", Patience);

        // While no worker runs, the queue is the least recently used key.
        await WriteCacheAsync(cluster, "first");
        using TestProcess worker = JobFramework.Start(sidekiq.Workers[0], url, log);
        await WriteCacheAsync(cluster, "second");

        await Eventually.TrueAsync("all jobs", () => Task.FromResult(File.ReadLines(log).Count() >= Jobs), Patience);
        Assert.Equal(jobs, File.ReadLines(log).Order(StringComparer.Ordinal));
        Assert.InRange(long.Parse((await (await cluster.MasterAsync()).InfoAsync("stats", "evicted_keys"))!, null), 9L * MaxMemory / PageBytes, long.MaxValue);
        Assert.Equal("db 1", (await cluster.StatusAsync()).Protected);
    }

    /// <summary>Writes five times <c>maxmemory</c>.</summary>
    private static async Task WriteCacheAsync(StartedCluster cluster, string name)
    {
        using RespConnection cache = await cluster.ConnectAsync();
        string page = new('p', PageBytes);
        for (int number = 0; number <= 5 * MaxMemory / PageBytes; number++)
        {
            Assert.Equal("OK", (await cache.CallAsync("SET", $"{name}:{number}", page)).Text);
        }
    }
}
