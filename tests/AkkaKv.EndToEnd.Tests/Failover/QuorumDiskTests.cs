using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>Tests a cluster with quorum writes when operations on its nodes' real disks fail.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
public sealed class QuorumDiskTests
{
    [FailingDiskFact]
    public async Task A_shard_serves_while_the_members_file_or_cluster_json_is_unwritable_and_both_are_written_later()
    {
        using var disk = await FailingDisk.CreateAsync();
        using var cluster = await LocalCluster.StartAsync();
        var master = await cluster.MasterPortAsync();
        var replica = cluster.DataPorts.First(port => port != master);
        var sentinel = cluster.SentinelPorts[^1];
        foreach (var (port, name) in new[] { (replica, "cluster.json"), (sentinel, "members") })
        {
            var path = await Eventually.ResultAsync(name, () => Task.FromResult(
                Directory.GetFiles(cluster.Directory, name, SearchOption.AllDirectories)
                    .SingleOrDefault(file => file.Contains($"-{port}/", StringComparison.Ordinal))));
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

    private static async Task KillAsync(int port)
    {
        await LocalCluster.KillAsync(port);
        await Eventually.TrueAsync($"the end of {port}", async () => await Record.ExceptionAsync(() => RespConnection.OnceAsync(port, "PING")) is not null);
    }
}
