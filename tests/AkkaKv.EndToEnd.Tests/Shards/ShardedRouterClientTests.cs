using AkkaKv.EndToEnd.Tests.Clients;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using StackExchange.Redis;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>Tests client libraries without cluster support against the router of a three-shard cluster, which they treat as a single server.</summary>
[Collection(ShardedClusterFixture.Collection)]
public sealed class ShardedRouterClientTests(ShardedClusterFixture shared)
{
    [RequiresNodeJsFact]
    public Task Ioredis_works() => NodeJsScripts.RunAsync("ioredis.mjs", shared.Cluster.RouterPort, "ioredis");

    [NodeTheory]
    [InlineData(2)]
    [InlineData(3)]
    public Task Node_redis_works(int resp) => NodeJsScripts.RunAsync("node-redis.mjs", shared.Cluster.RouterPort, $"node-redis-{resp}", resp);

    [RequiresNodeJsFact]
    public Task The_client_side_cache_of_node_redis_gets_invalidations_from_every_shard() =>
        NodeJsScripts.RunAsync("node-redis-cache.mjs", shared.Cluster.RouterPort, "cached");

    [RequiresNodeJsFact]
    public Task Commands_that_ioredis_defines_run_in_pipelines_and_transactions_of_every_shard() =>
        NodeJsScripts.RunAsync("ioredis-scripts.mjs", shared.Cluster.RouterPort, "defined");

    [RequiresNodeJsFact]
    public Task The_sharded_adapter_of_socket_io_reaches_the_sockets_of_all_servers() =>
        NodeJsScripts.RunAsync("socket-io.mjs", shared.Cluster.RouterPort, "sockets");

    [RequiresNodeJsFact]
    public Task BullMQ_works() => NodeJsScripts.RunAsync("bullmq.mjs", shared.Cluster.RouterPort, "{bull}");

    [Fact]
    public Task The_distributed_cache_of_ASP_NET_Core_works() => DistributedCacheTests.UseAsync(shared.Cluster.RouterPort);

    [Fact]
    public async Task StackExchange_Redis_sees_one_server()
    {
        using ConnectionMultiplexer connection = await ConnectionMultiplexer.ConnectAsync(
            $"127.0.0.1:{shared.Cluster.RouterPort},connectTimeout=10000,allowAdmin=true");
        IServer server = connection.GetServers().Single();
        Assert.Equal(ServerType.Standalone, server.ServerType);
        IDatabase database = connection.GetDatabase(5);
        await Task.WhenAll(Enumerable.Range(0, 500).Select(number => database.StringSetAsync($"one:{number}", number)));
        Assert.Equal(500, await server.DatabaseSizeAsync(5));
        Assert.Equal(500, server.Keys(5, "one:*", pageSize: 50).Distinct().Count());
        RedisValue[] values = await database.StringGetAsync([.. Enumerable.Range(0, 500).Select(number => (RedisKey)$"one:{number}")]);
        Assert.Equal(Enumerable.Range(0, 500), values.Select(value => (int)value));
        await server.FlushDatabaseAsync(5);
        Assert.Equal(0, await server.DatabaseSizeAsync(5));
    }

    [Fact]
    public async Task Every_subscriber_gets_a_message_once_wherever_it_is_connected()
    {
        using RespConnection atRouter = await RespConnection.OpenAsync(shared.Cluster.RouterPort);
        using RespConnection atNode = await RespConnection.OpenAsync(shared.SeedPorts.Last());
        await atRouter.CallAsync("SUBSCRIBE", "shards:news");
        await atNode.CallAsync("SUBSCRIBE", "shards:news");
        int[] publishers = [shared.Cluster.RouterPort, .. shared.SeedPorts];
        foreach (int port in publishers)
        {
            Assert.False((await RespConnection.OnceAsync(port, "PUBLISH", "shards:news", $"from {port}")).IsError);
        }

        foreach (RespConnection listener in (RespConnection[])[atRouter, atNode])
        {
            var heard = new List<string>();
            for (int i = 0; i < publishers.Length; i++)
            {
                heard.Add((await listener.ReceiveAsync())[2].Text);
            }

            Assert.Equal(publishers.Select(port => $"from {port}").Order(), heard.Order());
        }
    }

    [Fact]
    public async Task The_failover_of_one_shard_does_not_hold_up_the_others()
    {
        // The key "hello" hashes to slot 866 in the first shard, and "foo" to slot 12182 in the last.
        using RespConnection client = await RespConnection.OpenAsync(shared.Cluster.RouterPort);
        await client.CallAsync("SET", "hello", "1");
        await client.CallAsync("SET", "foo", "1");
        Task failover = shared.FailOverAsync(2);
        TimeSpan longest = TimeSpan.Zero;
        while (!failover.IsCompleted)
        {
            long from = System.Diagnostics.Stopwatch.GetTimestamp();
            RespValue reply = await client.CallAsync("INCR", "hello");
            Assert.False(reply.IsError, reply.Text);
            TimeSpan took = System.Diagnostics.Stopwatch.GetElapsedTime(from);
            longest = took > longest ? took : longest;
        }

        await failover;
        Assert.Equal(2, (await client.CallAsync("INCR", "foo")).Integer);
        Assert.True(longest < TimeSpan.FromSeconds(2), $"a write to another shard took {longest.TotalMilliseconds:0} ms");
    }
}
