using StackExchange.Redis;

namespace AkkaKv.Hosting.Tests;

public sealed class TopologyTests
{
    [Fact]
    public async Task Clients_of_the_router_and_of_the_sentinel_find_the_next_master()
    {
        await using var topology = await AkkaKvTopology.StartAsync();
        await using var routed = await ConnectionMultiplexer.ConnectAsync(topology.ConnectionString);
        await routed.GetDatabase().StringSetAsync("key", "value");
        // Wait until all replicas have the write, so that whichever is promoted has it too.
        Assert.Equal(2, (int)await routed.GetDatabase().ExecuteAsync("WAIT", 2, 10_000));

        await topology.StopMasterAsync();

        await routed.GetDatabase().StringAppendAsync("key", " of the next master");
        await using var directed = await ConnectionMultiplexer.ConnectAsync(topology.SentinelConnectionString);
        Assert.Equal("value of the next master", await directed.GetDatabase().StringGetAsync("key"));
        Assert.NotEqual(topology.DataNodes[0].EndPoint, directed.GetDatabase().IdentifyEndpoint());
    }
}
