using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>A node that the cluster removed after a long absence must rejoin when it is reachable again.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
public sealed class DownedNodeTests
{
    [Fact]
    public async Task A_node_that_was_frozen_until_the_cluster_removed_it_serves_again_with_its_data()
    {
        using LocalCluster cluster = await LocalCluster.StartAsync(2, 3, "--set", "akka.cluster.split-brain-resolver.stable-after=1s");
        int master = await cluster.MasterPortAsync();
        int replica = cluster.DataPorts.First(port => port != master);
        await RespConnection.OnceAsync(master, "SET", "key", "value");
        await Eventually.TrueAsync("the write at the replica", async () => (await RespConnection.OnceAsync(replica, "GET", "key")).Text == "value");
        string before = (await RespConnection.InfoAsync(replica, "server", "run_id"))!;
        int process = await LocalCluster.ProcessIdAsync(replica);

        await Eventually.TrueAsync("the router in a sentinel's log", () => Task.FromResult(
            File.ReadAllText(Path.Combine(cluster.Directory, $"sentinel-{cluster.SentinelPorts[0]}.log")).Contains("with roles router is in the cluster")));

        TestProcess.Signal(process, "STOP");
        try
        {
            await Eventually.TrueAsync("the cluster's word that the node has left", () => Task.FromResult(
                cluster.SentinelPorts.All(
                    port => File.ReadAllText(Path.Combine(cluster.Directory, $"sentinel-{port}.log"))
                        .Contains($":{replica + 20} has left the cluster: it has"))));
        }
        finally
        {
            TestProcess.Signal(process, "CONT");
        }

        await Eventually.TrueAsync("the node as a member again", () => Task.FromResult(cluster.SentinelPorts.All(port =>
            File.ReadAllText(Path.Combine(cluster.Directory, $"sentinel-{port}.log"))
                .Split($":{replica + 20} has left the cluster")[^1].Contains($":{replica + 20} with roles"))));
        await Eventually.TrueAsync("its link to a master", async () =>
            await RespConnection.InfoAsync(replica, "replication", "role") == "master"
                || await RespConnection.InfoAsync(replica, "replication", "master_link_status") == "up");
        Assert.Equal(before, await RespConnection.InfoAsync(replica, "server", "run_id"));
        Assert.Equal("value", (await RespConnection.OnceAsync(replica, "GET", "key")).Text);
    }
}
