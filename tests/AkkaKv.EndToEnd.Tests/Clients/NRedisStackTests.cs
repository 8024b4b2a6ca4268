using AkkaKv.EndToEnd.Tests.Harness;
using NRedisStack;
using NRedisStack.Core.DataTypes;
using StackExchange.Redis;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>
/// Tests the core Redis commands that the NRedisStack client adds, and the error that it gets for a missing module. <see cref="ModuleClientTests"/> covers the
/// built-in modules.
/// </summary>
public abstract class NRedisStackTests(ISingleEndpointFixture server) : IDisposable
{
    public void Dispose() => server.AssertQuiet();

    [Fact]
    public async Task Blocking_commands_work()
    {
        using ConnectionMultiplexer connection = await ConnectAsync();
        IDatabase database = connection.GetDatabase();
        await database.KeyDeleteAsync(["{nrs}:list", "{nrs}:other", "nrs:set"]);

        Task<Tuple<RedisKey, RedisValue>?> first = database.BLPopAsync("{nrs}:list", 20);
        await Eventually.TrueAsync("a waiting client", async () => (await RespConnection.InfoAsync(server.Port, "clients", "blocked_clients")) == "1");
        using (ConnectionMultiplexer other = await ConnectAsync())
        {
            await other.GetDatabase().ListRightPushAsync("{nrs}:list", ["a", "b", "c"]);
        }

        Assert.Equal(Tuple.Create<RedisKey, RedisValue>("{nrs}:list", "a"), await first);
        Assert.Equal("c", await database.BLMoveAsync("{nrs}:list", "{nrs}:other", ListSide.Right, ListSide.Left, 1));
        Tuple<RedisKey, List<RedisValue>>? popped = await database.BLMPopAsync(1, ["{nrs}:none", "{nrs}:list"], ListSide.Left, count: 5);
        Assert.Equal("{nrs}:list", popped!.Item1);
        Assert.Equal(["b"], popped.Item2);
        Assert.Null(await database.BRPopAsync("{nrs}:list", 0.01));

        await database.SortedSetAddAsync("nrs:set", [new("low", 1), new("high", 2.5)]);
        Tuple<RedisKey, RedisValueWithScore>? lowest = await database.BZPopMinAsync("nrs:set", 1);
        Assert.Equal(("low", 1), ((string)lowest!.Item2.Value!, lowest.Item2.Score));
        Assert.Equal(2.5, (await database.BZMPopAsync(1, "nrs:set", MinMaxModifier.Max))!.Item2.Single().Score);
    }

    [Fact]
    public async Task Streams_are_read_with_and_without_consumer_groups()
    {
        using ConnectionMultiplexer connection = await ConnectAsync();
        IDatabase database = connection.GetDatabase();
        await database.KeyDeleteAsync("nrs:stream");
        RedisValue id = await database.StreamAddAsync("nrs:stream", "field", "value");
        Assert.True(await database.StreamCreateConsumerGroupAsync("nrs:stream", "group", "0"));
        StreamEntry alone = Assert.Single((await database.XReadAsync("nrs:stream", "0", count: 10, timeoutMilliseconds: 10))!);
        StreamEntry grouped = Assert.Single((await database.XReadGroupAsync("group", "me", "nrs:stream", ">", count: 10))!);
        Assert.Equal((id, id), (alone.Id, grouped.Id));
        Assert.Equal("value", grouped["field"]);
        Assert.Equal(1, await database.StreamAcknowledgeAsync("nrs:stream", "group", id));
    }

    [Fact]
    public async Task A_command_of_a_module_that_is_not_built_in_is_reported_as_unknown()
    {
        using ConnectionMultiplexer connection = await ConnectAsync();
        IDatabase database = connection.GetDatabase();
        RedisServerException graph = await Assert.ThrowsAsync<RedisServerException>(() => database.ExecuteAsync("GRAPH.DELETE", "graph"));
        Assert.StartsWith("ERR unknown command 'GRAPH.DELETE', with args beginning with: 'graph'", graph.Message);
        Assert.True(await database.StringSetAsync("nrs:after", 1));
    }

    private Task<ConnectionMultiplexer> ConnectAsync() =>
        ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{server.Port},syncTimeout=10000,connectTimeout=10000");

    [Collection(SharedDataNodeFixture.Collection)]
    public sealed class SingleNodeNRedisStackTests(SharedDataNodeFixture node) : NRedisStackTests(node);

    [Collection(SixMembersCollection.Name)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
    public sealed class ShardedNRedisStackTests(SixMembersFixture shards) : NRedisStackTests(shards);
}
