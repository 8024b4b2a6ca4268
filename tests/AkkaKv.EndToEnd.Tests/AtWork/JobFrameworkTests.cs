using System.Diagnostics;
using System.Text;
using AkkaKv.EndToEnd.Tests.Failover;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Slots;
using Xunit.Abstractions;

namespace AkkaKv.EndToEnd.Tests.AtWork;

/// <summary>
/// Celery, RQ, Sidekiq, BullMQ and Django's cache work at once at several members while masters are killed and slots move. MASTER_KILLS says how many,
/// and FRAMEWORK_JOBS how many jobs each framework runs at least.
/// </summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class JobFrameworkTests(ITestOutputHelper output)
{
    /// <summary>The frameworks' queues and registries, or the prefixes that the cluster learns for them.</summary>
    private static readonly string[] HotKeys = ["bull:jobs:", "celery", "unacked", "queue:default", "rq:"];

    /// <summary>Each move delays the requests for its queue, so the jobs need time in between.</summary>
    private static readonly TimeSpan MovePause = TimeSpan.FromSeconds(2);

    [JobFrameworkTheory]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    [InlineData(1)]
    public Task No_framework_notices_a_kill_with_one_shard_either(int shards) => No_framework_notices_a_kill_and_each_job_runs_once(shards);

    [JobFrameworkTheory]
    [InlineData(2)]
    public async Task No_framework_notices_a_kill_and_each_job_runs_once(int shards)
    {
        using StartedCluster cluster = await StartedCluster.StartAsync(members: 3 * shards);
        MasterKiller killer = await MasterKiller.CreateAsync(cluster);
        using var frameworks = new JobFrameworkGroup(JobFramework.All, cluster, killer.Survivors);
        using SlotRotation? rotation = shards > 1 ? new(cluster, [.. HotKeys.Select(key => KeySlot.Of(Encoding.ASCII.GetBytes(key)))], MovePause) : null;
        for (int kill = 0; kill < MasterKiller.Kills; kill++)
        {
            // Each kill is in the middle of its share of the jobs. The fast frameworks wait for the slow ones before it.
            await frameworks.RunUntilAsync(JobFrameworkGroup.Jobs * ((2 * kill) + 1) / (2 * MasterKiller.Kills));
            await killer.PrepareAsync(kill % shards);

            // From here to the end of the failover no framework runs out of jobs.
            await frameworks.AwaitProgressAsync();
            output.WriteLine($"Kill {kill + 1}, with these jobs done: {frameworks}");
            await killer.KillAsync(kill % shards);
            await frameworks.AwaitProgressAsync();
        }

        await frameworks.RunUntilAsync(JobFrameworkGroup.Jobs);
        await (rotation?.StopAsync() ?? Task.CompletedTask);
        await frameworks.FinishAsync();
        output.WriteLine($"Ran once, through {rotation?.Finished ?? 0} moves: {frameworks}");
    }

    [JobFrameworkTheory]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    [InlineData(1_000)]
    public async Task BullMQ_with_any_prefix_stays_on_one_shard_when_three_machines_become_six(int jobs)
    {
        const string Program = "node-clients/bullmq-jobs.mjs";
        var bullMq = new JobFramework("BullMQ", ["node", Program, "produce", "shop"], ["node", Program, "work", "shop"]);
        using StartedCluster cluster = await StartedCluster.StartAsync();
        using var frameworks = new JobFrameworkGroup([bullMq], cluster, cluster.Running);

        await frameworks.RunUntilAsync(jobs / 4);
        await cluster.JoinAsync();
        await cluster.JoinAsync();
        await cluster.JoinAsync();
        await frameworks.RunThroughAsync(async () =>
        {
            await cluster.AwaitHealthyAsync();
            using var command = TestProcess.Start(TestProcess.Program, ["cluster", "min-shards", "2", "--data-dir", cluster.Members[0].Directory]);
            await cluster.AwaitStatusAsync("slots at two shards", status => status.Shards is [{ Slots.Length: > 0 }, { Slots.Length: > 0 }]);
        });
        await frameworks.AwaitProgressAsync();
        await frameworks.RunUntilAsync(jobs);
        await AssertFewScriptsCrossAsync(cluster, frameworks);
    }

    [JobFrameworkTheory]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    [InlineData("immich_bull")]
    public async Task BullMQ_that_begins_on_two_shards_is_gathered_on_one(string prefix)
    {
        const string Program = "node-clients/bullmq-jobs.mjs";
        var bullMq = new JobFramework("BullMQ", ["node", Program, "produce", prefix], ["node", Program, "work", prefix]);
        using StartedCluster cluster = await StartedCluster.StartAsync(members: 6);
        using var frameworks = new JobFrameworkGroup([bullMq], cluster, cluster.Running);
        await AssertFewScriptsCrossAsync(cluster, frameworks);
    }

    /// <summary>Runs jobs until the cluster has a rule, and counts the scripts of some more.</summary>
    private async Task AssertFewScriptsCrossAsync(StartedCluster cluster, JobFrameworkGroup frameworks)
    {
        const int ScriptsMin = 1_000;
        var watch = Stopwatch.StartNew();
        await frameworks.RunThroughAsync(() => Eventually.TrueAsync(
            "a learned rule", async () => (await cluster.Members[0].CallAsync("CLUSTER", "PLACEMENT", "LIST")).Field("learned").Length > 0,
            TimeSpan.FromMinutes(3)));
        (TimeSpan learning, (long Scripts, long Crossing) before) = (watch.Elapsed, await CountScriptsAsync(cluster));
        (long Scripts, long Crossing) after = before;
        for (; after.Scripts - before.Scripts < ScriptsMin; after = await CountScriptsAsync(cluster))
        {
            await frameworks.AwaitProgressAsync();
        }

        await frameworks.RunUntilAsync(jobs: 0);
        await frameworks.FinishAsync();
        (long scripts, long crossing) = (after.Scripts - before.Scripts, after.Crossing - before.Crossing);
        output.WriteLine($"Ran once: {frameworks}. Until the rule, {before.Crossing} requests crossed shards in {learning.TotalSeconds:0.0} s. "
            + $"Then {crossing} of {scripts} scripts did.");
        Assert.InRange(100 * crossing, 0, scripts - 1);
    }

    private static async Task<(long Scripts, long Crossing)> CountScriptsAsync(StartedCluster cluster)
    {
        (long scripts, long crossing) = (0, 0);
        foreach (ClusterMember member in cluster.Members)
        {
            string calls = await member.InfoAsync("commandstats", "cmdstat_evalsha") ?? "calls=0";
            scripts += long.Parse(calls.Split('=', ',')[1], null);
            crossing += long.Parse(await member.InfoAsync("replication", "cross_shard_requests") ?? "0", null);
        }

        return (scripts, crossing);
    }
}
