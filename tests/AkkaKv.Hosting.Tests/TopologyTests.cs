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

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, true)]
    [InlineData(2, false)]
    public async Task A_cluster_keeps_its_keys_when_the_master_of_its_last_shard_stops(int shards, bool quorum)
    {
        await using var topology = await AkkaKvTopology.StartAsync(new AkkaKvTopologyOptions { Shards = shards, Quorum = quorum });
        await using var client = await ConnectionMultiplexer.ConnectAsync(topology.ConnectionString + ",asyncTimeout=30000");
        RedisKey[] keys = ["a", "b"];
        await client.GetDatabase().StringSetAsync([new(keys[0], 1), new(keys[1], 2)]);

        await topology.StopMasterAsync(shards - 1);

        Assert.Equal([1, 2], await client.GetDatabase().StringGetAsync(keys));
        Assert.Equal(2, await client.GetDatabase().StringIncrementAsync(keys[0]));
        await using var replica = await ConnectionMultiplexer.ConnectAsync(topology.DataNodes[^1].ConnectionString + ",allowAdmin=true");
        var info = (string)(await replica.GetServers().First(server => server.IsConnected).ExecuteAsync("INFO"))!;
        Assert.Equal((shards > 1, quorum), (info.Contains("cluster_enabled:1"), info.Contains("quorum_standing:")));
    }

    [Fact]
    public async Task A_wrong_setting_is_reported_at_once()
    {
        var options = new AkkaKvTopologyOptions { Quorum = true, Settings = { ["akkakv.keyspace.hz"] = "often" } };

        Assert.Contains("akkakv.keyspace.hz", (await Assert.ThrowsAsync<AkkaKvException>(() => AkkaKvTopology.StartAsync(options))).Message);
    }
}
