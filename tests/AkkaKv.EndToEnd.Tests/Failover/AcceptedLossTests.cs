using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>What becomes of data that a user has given up.</summary>
public sealed class AcceptedLossTests
{
    [Fact]
    public async Task A_node_that_returns_after_an_accepted_loss_keeps_a_snapshot_of_what_it_had_in_memory()
    {
        string[] inMemory = ["--set", "akkakv.persistence.appendonly=off"];
        using LocalCluster cluster = await LocalCluster.StartAsync(arguments: inMemory);
        int master = await cluster.MasterPortAsync();
        int keeper = cluster.DataPorts.Last(port => port != master);
        int[] forgetful = [.. cluster.DataPorts.Where(port => port != keeper)];
        Assert.Equal("OK", (await RespConnection.OnceAsync(master, "SET", "key", "given-up")).Text);
        await Eventually.TrueAsync("the key at the replica", async () => (await RespConnection.OnceAsync(keeper, "EXISTS", "key")).Integer == 1);

        int paused = await LocalCluster.ProcessIdAsync(keeper);
        List<TestProcess> started = [];
        TestProcess.Signal(paused, "STOP");
        try
        {
            foreach (int port in forgetful)
                await LocalCluster.KillAsync(port);
            started.AddRange(forgetful.Select(port => TestProcess.AkkaKv(["node", cluster.ConfigurationFile(port), .. inMemory])));
            await Eventually.TrueAsync("two empty nodes and an absent one", async () =>
            {
                string[] plan = [.. (await RespConnection.OnceAsync(cluster.SentinelPorts[0], "SENTINEL", "ACCEPT-DATA-LOSS", "mymaster", "DRYRUN")).Items.Select(line => line.Text)];
                return plan.Count(line => line.EndsWith("has no data of this shard", StringComparison.Ordinal)) == 2 && plan.Any(line => line.Contains("unreachable", StringComparison.Ordinal));
            });
            Assert.Equal("OK", (await RespConnection.OnceAsync(cluster.SentinelPorts[0], "SENTINEL", "ACCEPT-DATA-LOSS", "mymaster")).Text);
            await Eventually.TrueAsync("a write", async () => (await RespConnection.OnceAsync(cluster.RouterPort, "SET", "other", "value")).Text == "OK");

            TestProcess.Signal(paused, "CONT");
            await Eventually.TrueAsync("the new data at the replica", async () => (await RespConnection.OnceAsync(keeper, "EXISTS", "other")).Integer == 1);
            string snapshot = Assert.Single(Directory.GetFiles(cluster.Directory, "*.rdb", SearchOption.AllDirectories));
            Assert.Equal("kept", new FileInfo(snapshot).Directory!.Parent!.Name);
            Assert.Contains("given-up", await File.ReadAllTextAsync(snapshot), StringComparison.Ordinal);
        }
        finally
        {
            TestProcess.Signal(paused, "CONT");
            started.ForEach(process => process.Dispose());
        }
    }
}
