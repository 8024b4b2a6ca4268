using System.Diagnostics;
using AkkaKv.EndToEnd.Tests.Harness;
using Xunit.Abstractions;

namespace AkkaKv.EndToEnd.Tests.AtWork;

/// <summary>
/// What the product is for: job queues on a hardened cluster, through the ordinary faults of machines. The test runs on loopback, unless
/// <c>tests/try-main-job</c> has made network namespaces and named their network in MEMBER_NETWORK.
/// </summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class MainJobTests(ITestOutputHelper output)
{
    private static readonly string? Network = Environment.GetEnvironmentVariable("MEMBER_NETWORK");

    private readonly Stopwatch _clock = Stopwatch.StartNew();

    [JobFrameworkTheory]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    [InlineData(4)]
    public async Task Job_queues_outlast_a_lost_master_and_a_rolling_restart_and_a_power_cut_needs_no_operator(int members)
    {
        using StartedCluster cluster = await StartedCluster.StartAsync(members, new() { Network = Network, UsesNamespaces = Network is not null });
        Assert.Equal("OK", (await cluster.Members[0].CallAsync("ACL", "SETUSER", "shop", "on", ">sesame", "~*", "&*", "+@all")).Text);
        cluster.User = ("shop", "sesame");
        Assert.Equal("OK", (await cluster.Members[0].CallAsync("ACL", "SETUSER", "default", "off")).Text);
        Report("The cluster has formed, and the default user is off");

        ClusterMember master = await cluster.MasterAsync();
        string spare = Assert.Single((await cluster.StatusAsync()).Spares).Address;
        await WorkThroughAsync(cluster, master, "was killed as master, and replaced by the spare", async () =>
        {
            await master.KillAsync();
            await cluster.AwaitStatusAsync("the spare in the place of the master", status =>
                status.Shards[0].Nodes.Any(node => node.Address == spare));
            await cluster.AwaitHealthyAsync();
            await master.RestartAsync();
        });
        foreach (ClusterMember member in cluster.Members)
        {
            await WorkThroughAsync(cluster, member, "was restarted", () => member.RestartAsync());
        }

        long completed = (await master.CallAsync("ZCARD", "bull:jobs:completed")).Integer;
        Assert.InRange(completed, JobFrameworkGroup.Jobs, long.MaxValue);
        await CutPowerAsync(cluster);
        await Task.WhenAll(cluster.Members.Select(member => member.RestartAsync()));
        await cluster.AwaitHealthyAsync();
        foreach (ClusterMember member in cluster.Members)
        {
            Assert.Equal("OK", (await member.CallAsync("SET", "after", "the power cut")).Text);
            Assert.Equal(completed, (await member.CallAsync("ZCARD", "bull:jobs:completed")).Integer);
            Assert.StartsWith("WRONGPASS", (await member.CallAsync("AUTH", "default", cluster.Password)).Text, StringComparison.Ordinal);
        }

        Report($"All members serve after a power cut, with the {completed} completed jobs of BullMQ");
    }

    /// <summary>Kills all members, and makes their files look as if written before a reboot. No bytes are lost; the simulator covers that.</summary>
    private static async Task CutPowerAsync(StartedCluster cluster)
    {
        await Task.WhenAll(cluster.Members.Select(member => member.KillAsync()));
        string boot = File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();
        string[] files =
        [
            .. cluster.Members.Select(member => Path.Combine(member.DataFolder, "quorum.json"))
                .Where(file => File.Exists(file) && File.ReadAllText(file).Contains(boot, StringComparison.Ordinal)),
        ];
        Assert.True(files.Length >= 3, "Each member of the shard should have recorded the boot id.");
        foreach (string file in files)
        {
            File.WriteAllText(file, File.ReadAllText(file).Replace(boot, $"{Guid.NewGuid()}", StringComparison.Ordinal));
        }
    }

    /// <summary>Runs a share of the jobs through the fault of one member. New producers and workers connect to all the others.</summary>
    private async Task WorkThroughAsync(StartedCluster cluster, ClusterMember victim, string what, Func<Task> fault)
    {
        int faults = cluster.Members.Count + 1;
        int jobs = (JobFrameworkGroup.Jobs + faults - 1) / faults;
        using var frameworks = new JobFrameworkGroup(
            JobFramework.All.Where(framework => framework.Name is "Celery" or "BullMQ"), cluster, [.. cluster.Members.Except([victim])]);
        await frameworks.RunUntilAsync(jobs / 2);
        await frameworks.RunThroughAsync(async () =>
        {
            await fault();
            await cluster.AwaitHealthyAsync();
        });
        await frameworks.RunUntilAsync(jobs);
        await frameworks.FinishAsync();
        Report($"{victim} {what}. Jobs that ran once, without an error or a disconnect: {frameworks}");
    }

    private void Report(string step) => output.WriteLine($"{_clock.Elapsed.TotalSeconds,4:0} s  {step}");
}
