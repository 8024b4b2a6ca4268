using System.Text;
using AkkaKv.EndToEnd.Tests.Differential;
using AkkaKv.EndToEnd.Tests.Failover;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Shards;
using AkkaKv.Slots;
using Xunit.Abstractions;

namespace AkkaKv.EndToEnd.Tests.AtWork;

/// <summary>
/// Celery, RQ, Sidekiq, BullMQ and Django's cache work at once through a router while masters are killed and slots move. MASTER_KILLS says how many,
/// and FRAMEWORK_JOBS how many jobs each framework runs at least.
/// </summary>
public sealed class JobFrameworkTests(ITestOutputHelper output)
{
    /// <summary>So many jobs show that a framework is at work.</summary>
    private const int Progress = 10;

    private static readonly int Jobs = DifferentialTestHelpers.Setting("FRAMEWORK_JOBS", 300);

    /// <summary>The frameworks' queues and registries.</summary>
    private static readonly string[] HotKeys = ["bull:", "celery", "unacked", "queue:default", "rq:queue:default", "rq:wip:default"];

    /// <summary>Each move delays the requests for its queue, so the jobs need time in between.</summary>
    private static readonly TimeSpan MovePause = TimeSpan.FromSeconds(2);

    /// <summary>More than a dozen interpreters start at once, which takes long on a busy machine.</summary>
    private static readonly TimeSpan StartDeadline = TimeSpan.FromSeconds(90);

    [JobFrameworkTheory]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    [InlineData(1)]
    public Task No_framework_notices_a_kill_with_one_shard_either(int shards) => No_framework_notices_a_kill_and_each_job_runs_once(shards);

    [JobFrameworkTheory]
    [InlineData(3)]
    public async Task No_framework_notices_a_kill_and_each_job_runs_once(int shards)
    {
        using LocalCluster cluster = await LocalCluster.StartShardsAsync(shards, replicas: 2, MasterKiller.PatientCluster);
        using var killer = new MasterKiller(cluster);
        if (shards > 1)
        {
            // BullMQ's scripts use undeclared keys.
            await PlacementRuleTests.AwaitCatalogAsync(cluster);
            await PlacementRuleTests.SaysAsync(0, "is added", "add", cluster, "bull:");
        }

        JobFrameworkRun[] runs = [.. JobFramework.All.Select(framework => new JobFrameworkRun(framework, cluster.RouterPort))];
        using SlotRotation? rotation = shards > 1 ? new(cluster, [.. HotKeys.Select(key => KeySlot.Of(Encoding.ASCII.GetBytes(key)))], MovePause) : null;
        try
        {
            for (int kill = 0; kill < MasterKiller.Kills; kill++)
            {
                // Each kill is in the middle of its share of the jobs. The fast frameworks wait for the slow ones before it.
                await RunUntilAsync(runs, Jobs * ((2 * kill) + 1) / (2 * MasterKiller.Kills));
                await (kill == 0 ? MasterKiller.AwaitRecordingAsync(cluster) : Task.CompletedTask);
                MasterKiller.Victim master = await killer.AwaitVictimAsync(kill % shards);

                // From here to the end of the failover no framework runs out of jobs.
                await RunAllAsync(runs);
                string state = string.Join(", ", runs.Select(run => $"{run.Name} {run.Executed} of {run.Ordered}"));
                await killer.KillAsync(master);
                output.WriteLine($"Kill {kill + 1}, with these jobs done: {state}");
                await RunAllAsync(runs);
            }

            await RunUntilAsync(runs, Jobs);
            await (rotation?.StopAsync() ?? Task.CompletedTask);
            await Task.WhenAll(runs.Select(run => run.FinishAsync()));
            output.WriteLine($"Ran once, through {rotation?.Finished ?? 0} moves: {string.Join(", ", runs.Select(run => $"{run.Name} {run.Executed}"))}");
        }
        finally
        {
            Array.ForEach(runs, run => run.Dispose());
        }
    }

    /// <summary>Feeds all frameworks until each has made progress, and leaves each with a full backlog.</summary>
    private static Task RunAllAsync(JobFrameworkRun[] runs)
    {
        int[] before = [.. runs.Select(run => run.Executed)];
        return Eventually.TrueAsync("progress of each framework", () =>
        {
            Array.ForEach(runs, run => run.Feed());
            return Task.FromResult(runs.Zip(before).All(pair => pair.First.Executed >= pair.Second + Progress));
        });
    }

    /// <summary>Runs the jobs that have been ordered, and more up to a total of <paramref name="jobs"/> for each framework.</summary>
    private static Task RunUntilAsync(JobFrameworkRun[] runs, int jobs) => Task.WhenAll(runs.Select(async run =>
    {
        while (run.Executed is var before && before < Math.Max(jobs, run.Ordered))
        {
            await Eventually.TrueAsync($"{run.Name}'s next execution after {before}", () =>
            {
                run.Feed(jobs);
                return Task.FromResult(run.Executed > before);
            }, before == 0 ? StartDeadline : null);
        }
    }));
}
