using System.Diagnostics;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Sentinel;

/// <summary>Tests a sentinel whose disk writes hang.</summary>
public sealed class StalledDiskTests
{
    [RequiresProgram("mkfifo")]
    public async Task A_stalled_disk_at_a_sentinel_does_not_cost_the_master_its_lease()
    {
        using var cluster = await LocalCluster.StartAsync(replicas: 1, sentinels: 1, "--set", "akkakv.sentinel.master-defaults.down-after=2s");
        var sentinel = cluster.SentinelPorts[0];
        using var client = await RespConnection.OpenAsync(cluster.DataPorts[0]);
        Assert.Equal("OK", (await client.CallAsync("SET", "key", "before")).Text);

        // Simulate a stalled disk by putting a named pipe where the sentinel next writes its state. Opening the pipe blocks because it has no reader.
        var temporary = Path.Combine(cluster.Directory, $"sentinel-{sentinel}", "sentinel.json.new");
        await Eventually.TrueAsync("the pipe", async () => (await TestProcess.RunAsync("mkfifo", temporary)).ExitCode == 0);
        using var administrator = await RespConnection.OpenAsync(sentinel);
        var change = administrator.CallAsync("SENTINEL", "SET", "mymaster", "parallel-syncs", "2");

        // Keep writing for longer than it would take the master to refuse writes without lease renewals: the lease lasts 1.6 s in this test, and writes then
        // wait one more second.
        for (var stalled = Stopwatch.StartNew(); stalled.Elapsed < TimeSpan.FromSeconds(4);)
        {
            Assert.Equal("OK", (await client.CallAsync("SET", "key", "during")).Text);
        }

        Assert.False(change.IsCompleted, "The change was answered before it was written.");
    }
}
