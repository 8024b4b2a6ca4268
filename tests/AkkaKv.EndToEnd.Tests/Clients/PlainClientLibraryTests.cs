using AkkaKv.EndToEnd.Tests.Harness;
using StackExchange.Redis;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>Client libraries without cluster support take a cluster for a single server, although their connections reach different members.</summary>
public abstract class PlainClientLibraryTests(MembersFixture members) : IDisposable
{
    public void Dispose() => members.AssertQuiet();

    [RequiresNodeJsFact]
    public Task Ioredis_works() => NodeJsScripts.RunAsync("ioredis.mjs", members.Port, "ioredis");

    [NodeTheory]
    [InlineData(2)]
    [InlineData(3)]
    public Task Node_redis_works(int resp) => NodeJsScripts.RunAsync("node-redis.mjs", members.Port, $"node-redis-{resp}", resp);

    [RequiresNodeJsFact]
    public Task The_client_side_cache_of_node_redis_gets_invalidations_from_every_shard() =>
        NodeJsScripts.RunAsync("node-redis-cache.mjs", members.Port, "cached");

    [RequiresNodeJsFact]
    public Task Commands_that_ioredis_defines_run_in_pipelines_and_transactions_of_every_shard() =>
        NodeJsScripts.RunAsync("ioredis-scripts.mjs", members.Port, "defined");

    [RequiresNodeJsFact]
    public Task The_sharded_adapter_of_socket_io_reaches_the_sockets_of_all_servers() =>
        NodeJsScripts.RunAsync("socket-io.mjs", members.Port, "sockets");

    [RequiresNodeJsFact]
    public Task BullMQ_works() => NodeJsScripts.RunAsync("bullmq.mjs", members.Port, "bull");

    [RequiresProgram("redis-cli")]
    public async Task Redis_cli_gets_a_snapshot_only_if_that_has_all_keys()
    {
        using var directory = new TestDirectory();
        string file = Path.Combine(directory.FullName, "copy.rdb");

        // The value is larger than the socket buffers, so the router still holds the end of it when the master closes the connection.
        await RespConnection.OnceAsync(members.Port, "SET", "in the snapshot", new Random(1).GetHexString(24_000_000));

        (int code, string output) = await TestProcess.RunAsync("redis-cli", "-p", $"{members.Port}", "--rdb", file);
        await RespConnection.OnceAsync(members.Port, "DEL", "in the snapshot");

        Assert.True((code == 0) == (members is ThreeMembersFixture), output);
        Assert.Contains(code == 0 ? "in the snapshot" : "SYNC with master failed", code == 0 ? await File.ReadAllTextAsync(file) : output);
    }

    [Fact]
    public Task The_distributed_cache_of_ASP_NET_Core_works() => DistributedCacheTests.UseAsync(members.Port);

    [Fact]
    public async Task StackExchange_Redis_sees_one_server()
    {
        using ConnectionMultiplexer connection = await ConnectionMultiplexer.ConnectAsync(
            $"127.0.0.1:{members.Port},connectTimeout=10000,allowAdmin=true");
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

    [Collection(WholeMachineCollection.Name)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
    public sealed class OneShardLibraryTests(ThreeMembersFixture members) : PlainClientLibraryTests(members), IClassFixture<ThreeMembersFixture>;

    [Collection(SixMembersCollection.Name)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
    public sealed class ShardedLibraryTests(SixMembersFixture members) : PlainClientLibraryTests(members);
}
