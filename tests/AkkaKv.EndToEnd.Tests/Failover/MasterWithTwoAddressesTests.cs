using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>Tests failovers when the sentinels know the master by a different address than the one it reports, as when it is configured by host name.</summary>
public sealed class MasterWithTwoAddressesTests
{
    private const int Failovers = 4;

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task Every_master_takes_writes_though_one_node_has_two_addresses()
    {
        // Configure the master as 127.1, a spelling of the loopback address that no node reports. A host name is avoided because it could resolve to a
        // different address on some machines.
        using LocalCluster cluster = await LocalCluster.StartAsync(arguments: ["--set", "akkakv.sentinel.masters.mymaster.host=127.1"]);
        using RespConnection client = await RespConnection.OpenAsync(cluster.RouterPort);
        for (int round = 1; round <= Failovers; round++)
        {
            int old = await cluster.MasterPortAsync();
            await Eventually.TrueAsync("two replicas", async () => await RespConnection.InfoAsync(old, "replication", "connected_slaves") == "2");
            int successor = await PlannedFailover.RunAsync(cluster.SentinelPorts[0], "mymaster");
            await Eventually.TrueAsync(
                "the old master as a replica", async () => await RespConnection.InfoAsync(successor, "replication", "connected_slaves") == "2");
            await Eventually.TrueAsync("a write", async () => (await client.CallAsync("SET", "round", $"{round}")).Text == "OK");
        }

        await Eventually.TrueAsync("every node listed once", async () =>
            (await RespConnection.OnceAsync(cluster.SentinelPorts[0], "SENTINEL", "REPLICAS", "mymaster")).Items.Count == 2);
    }
}
