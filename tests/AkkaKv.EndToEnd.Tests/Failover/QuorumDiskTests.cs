using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>Members of a quorum whose real disk fails.</summary>
public sealed class QuorumDiskTests
{
    [FailingDiskFact]
    public async Task A_replica_that_cannot_write_quorum_json_or_its_increment_confirms_nothing_until_it_can()
    {
        using var disk = await FailingDisk.CreateAsync();
        using var cluster = await LocalCluster.StartAsync();
        var master = await cluster.MasterPortAsync();
        int[] replicas = [.. cluster.DataPorts.Where(port => port != master)];
        await Task.WhenAll(cluster.DataPorts.Select(WholeAsync));
        var record = Path.Combine(await HomeAsync(replicas[0]), "quorum.json");
        await KillAsync(replicas[0]);
        using var replica = TestProcess.AkkaKv(disk.Environment, "node", cluster.ConfigurationFile(replicas[0]));
        await WholeAsync(replicas[0]);

        // From here on nothing is acknowledged without the failing replica.
        await KillAsync(replicas[1]);
        foreach (var operation in FailingDisk.Operations)
        {
            await AlwaysAsync(replicas[0], master, record);
            disk.Fail(operation, "*/quorum.json*");

            // The file promises an fsync before every confirmation, which ends here.
            await RespConnection.OnceAsync(replicas[0], "CONFIG", "SET", "appendfsync", "everysec");
            await disk.FailedAsync();
            await AssertUnacknowledgedUntilRepairAsync(disk, master, () => Assert.Contains("\"kept-by\": \"Disk\"", File.ReadAllText(record)));
        }

        await AlwaysAsync(replicas[0], master, record);
        foreach (var operation in (string[])["write", "fsync"])
        {
            disk.Fail(operation, "*.incr.aof");
            await AssertUnacknowledgedUntilRepairAsync(disk, master, () => { });
        }
    }

    [FailingDiskFact]
    public async Task A_shard_serves_while_a_sentinel_cannot_write_its_members_or_a_data_node_its_cluster_json_and_both_are_written_later()
    {
        using var disk = await FailingDisk.CreateAsync();
        using var cluster = await LocalCluster.StartAsync();
        var master = await cluster.MasterPortAsync();
        var replica = cluster.DataPorts.First(port => port != master);
        var sentinel = cluster.SentinelPorts[^1];
        foreach (var (port, name) in new[] { (replica, "cluster.json"), (sentinel, "members") })
        {
            var path = await Eventually.ResultAsync(name, () => Task.FromResult(
                Directory.GetFiles(cluster.Directory, name, SearchOption.AllDirectories).SingleOrDefault(file => file.Contains($"-{port}/", StringComparison.Ordinal))));
            await KillAsync(port);
            File.Delete(path);
            disk.Fail("write", $"*/{name}*");
            using var process = TestProcess.AkkaKv(disk.Environment, "node", cluster.ConfigurationFile(port));
            await process.LineAsync("No space left on device", TimeSpan.FromSeconds(60));
            foreach (var operation in (string[])["fsync", "rename"])
            {
                disk.Fail(operation, $"*/{name}*");
                await disk.FailedAsync();
                await Eventually.TrueAsync("a write", async () => !(await RespConnection.OnceAsync(cluster.RouterPort, "INCR", "counter")).IsError);
                Assert.False(File.Exists(path));
            }

            disk.Repair();
            await Eventually.TrueAsync($"{name} again", () => Task.FromResult(File.Exists(path)));
        }
    }

    private static async Task AlwaysAsync(int replica, int master, string record)
    {
        await RespConnection.OnceAsync(replica, "CONFIG", "SET", "appendfsync", "always");
        await Eventually.TrueAsync("the promise in quorum.json", async () =>
            !(await RespConnection.OnceAsync(master, "INCR", "counter")).IsError && File.ReadAllText(record).Contains("\"kept-by\": \"Disk\"", StringComparison.Ordinal));
    }

    private static async Task AssertUnacknowledgedUntilRepairAsync(FailingDisk disk, int master, Action whileFailing)
    {
        await RespConnection.OnceAsync(master, "CONFIG", "SET", "quorum-reply-timeout", "500");
        Assert.True((await RespConnection.OnceAsync(master, "INCR", "counter")).IsError);
        await disk.FailedAsync();
        whileFailing();
        disk.Repair();
        await Eventually.TrueAsync("an acknowledged write", async () => !(await RespConnection.OnceAsync(master, "INCR", "counter")).IsError);
    }

    private static async Task KillAsync(int port)
    {
        await LocalCluster.KillAsync(port);
        await Eventually.TrueAsync($"the end of {port}", async () => await Record.ExceptionAsync(() => RespConnection.OnceAsync(port, "PING")) is not null);
    }

    private static async Task<string> HomeAsync(int port) => (await RespConnection.OnceAsync(port, "CONFIG", "GET", "dir"))[1].Text;

    private static Task WholeAsync(int port) => Eventually.TrueAsync(
        $"{port} to count in the quorum",
        async () => (await RespConnection.InfoAsync(port, "replication", "quorum_standing"))?.Contains("whole=1", StringComparison.Ordinal) == true
            && await RespConnection.InfoAsync(port, "persistence", "aof_rewrite_in_progress") == "0",
        TimeSpan.FromSeconds(60));
}
