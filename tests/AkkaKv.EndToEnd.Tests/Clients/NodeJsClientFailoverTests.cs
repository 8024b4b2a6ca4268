using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>
/// Tests Node.js client libraries, and packages built on them, against a cluster: in sentinel mode and through the router, including during failovers.
/// </summary>
[Collection(FailoverClusterFixture.Collection)]
public sealed class NodeJsClientFailoverTests(FailoverClusterFixture shared)
{
    [NodeTheory]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    [InlineData("ioredis-sentinel.mjs")]
    [InlineData("node-redis-sentinel.mjs")]
    public async Task A_client_in_sentinel_mode_goes_on_writing_to_each_new_master(string script)
    {
        using TestProcess client = NodeJsScripts.Start(script, [FailoverClusterFixture.Failovers, .. shared.Cluster.SentinelPorts.Cast<object>()]);
        await client.LineAsync($"0: writing to {await shared.Cluster.MasterPortAsync()}");
        for (int failover = 1; failover <= FailoverClusterFixture.Failovers; failover++)
        {
            await client.LineAsync($"{failover}: writing to {await shared.FailOverAsync()}");
        }

        Assert.Equal(0, await client.EndAsync());
    }

    [RequiresNodeJsFact]
    public Task Ioredis_works_through_the_router() => NodeJsScripts.RunAsync("ioredis.mjs", shared.Cluster.RouterPort, "ioredis");

    [NodeTheory]
    [InlineData("router")]
    [InlineData("sentinel")]
    public async Task BullMQ_goes_on_working_after_each_failover(string way)
    {
        const int Failovers = 3;
        IEnumerable<int> ports = way == "router" ? [shared.Cluster.RouterPort] : shared.Cluster.SentinelPorts;
        using TestProcess client = NodeJsScripts.Start("bullmq-failover.mjs", [Failovers, way, .. ports.Cast<object>()]);
        await client.LineAsync("0: working");
        for (int failover = 1; failover <= Failovers; failover++)
        {
            await shared.FailOverAsync();
            await client.Input.WriteLineAsync();
            await client.Input.FlushAsync();
            await client.LineAsync($"{failover}: working");
        }
        Assert.Equal(0, await client.EndAsync());
    }
}
