using AkkaKv.EndToEnd.Tests.Harness;
using Redis.OM;
using StackExchange.Redis;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>
/// Tests search through real client libraries and frameworks, used as applications use them. Each test drops its indexes afterwards and expects the same
/// answers from every kind of server.
/// </summary>
public abstract class SearchClientTests(ISingleEndpointFixture server) : IDisposable
{
    public void Dispose() => server.AssertQuiet();

    [Theory]
    [InlineData(RedisProtocol.Resp2)]
    [InlineData(RedisProtocol.Resp3)]
    public async Task NRedisStack_creates_changes_and_searches_an_index(RedisProtocol protocol)
    {
        await using ConnectionMultiplexer connection = await ConnectAsync(protocol);
        await new NRedisStackSearchScenario(connection.GetDatabase(), $"nrs-search-{protocol}:").UseAllAsync();
    }

    [Fact]
    public async Task Redis_OM_finds_and_aggregates_hashes()
    {
        await using ConnectionMultiplexer connection = await ConnectAsync(RedisProtocol.Resp2);
        await new RedisOmHashScenario(new RedisConnectionProvider(connection)).UseAllAsync();
    }

    [Fact]
    public async Task Redis_OM_finds_and_changes_nested_documents()
    {
        await using ConnectionMultiplexer connection = await ConnectAsync(RedisProtocol.Resp2);
        await new RedisOmJsonScenario(new RedisConnectionProvider(connection)).UseAllAsync();
    }

    [NodeTheory]
    [InlineData(2)]
    [InlineData(3)]
    public Task Node_redis_creates_changes_and_searches_an_index(int resp) => NodeJsScripts.RunAsync("node-redis-search.mjs", server.Port, resp);

    [RequiresNodeJsFact]
    public Task Redis_OM_for_Node_finds_hashes_and_documents() => NodeJsScripts.RunAsync("redis-om.mjs", server.Port);

    [RequiresNodeJsFact]
    public Task LangChain_finds_the_nearest_documents_behind_filters() => NodeJsScripts.RunAsync("langchain-redis.mjs", server.Port);

    [RequiresNodeJsFact]
    public Task LangGraph_keeps_checkpoints_and_memories() => NodeJsScripts.RunAsync("langgraph-redis.mjs", server.Port);

    [RequiresProgramTheory(PythonScripts.RedisPy)]
    [InlineData(2)]
    [InlineData(3)]
    public Task Redis_py_creates_changes_and_searches_an_index(int resp) =>
        PythonScripts.RunAsync(PythonScripts.RedisPy, "redis_py_search.py", server.Port, resp);

    [RequiresProgram(PythonScripts.RedisVl)]
    public Task RedisVL_searches_caches_and_routes() => PythonScripts.RunAsync(PythonScripts.RedisVl, "redisvl_search.py", server.Port);

    private async Task<ConnectionMultiplexer> ConnectAsync(RedisProtocol protocol)
    {
        ConnectionMultiplexer connection = await ConnectionMultiplexer.ConnectAsync(
            $"127.0.0.1:{server.Port},syncTimeout=10000,connectTimeout=10000,protocol={protocol}");
        Assert.Equal(protocol, connection.GetServers()[0].Protocol);
        return connection;
    }

    [Collection(SharedDataNodeFixture.Collection)]
    public sealed class SingleNodeSearchClientTests(SharedDataNodeFixture node) : SearchClientTests(node);

    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public sealed class EmbeddedNodeSearchClientTests(EmbeddedNode node) : SearchClientTests(node), IClassFixture<EmbeddedNode>;

    [Collection(SixMembersCollection.Name)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
    public sealed class ShardedSearchClientTests(SixMembersFixture shards) : SearchClientTests(shards);
}
