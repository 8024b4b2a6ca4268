using System.Globalization;
using System.Text.RegularExpressions;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using StackExchange.Redis;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>
/// Tests that three client libraries can run every JSON, Bloom filter, cuckoo filter, sketch and time series command, in RESP2 and RESP3. A library's test
/// fails if it leaves out any of these commands.
/// </summary>
public abstract class ModuleClientTests(ISingleEndpointFixture server) : IDisposable
{
    private static readonly string[] Families = ["json.", "bf.", "cf.", "cms.", "topk.", "tdigest.", "ts."];

    public void Dispose() => server.AssertQuiet();

    [Theory]
    [InlineData(RedisProtocol.Resp2)]
    [InlineData(RedisProtocol.Resp3)]
    public Task NRedisStack_uses_every_command(RedisProtocol protocol) => AssertUsesEveryCommandAsync(async () =>
    {
        await using ConnectionMultiplexer connection = await ConnectionMultiplexer.ConnectAsync(
            $"127.0.0.1:{server.Port},syncTimeout=10000,connectTimeout=10000,protocol={protocol}");
        Assert.Equal(protocol, connection.GetServers()[0].Protocol);
        await new NRedisStackModules(connection.GetDatabase(), protocol).UseAllAsync();
    });

    [NodeTheory]
    [InlineData(2)]
    [InlineData(3)]
    public Task Node_redis_uses_every_command(int resp) =>
        AssertUsesEveryCommandAsync(() => NodeJsScripts.RunAsync("node-redis-modules.mjs", server.Port, $"node-redis-{resp}", resp));

    [RequiresProgramTheory(PythonScripts.RedisPy)]
    [InlineData(2)]
    [InlineData(3)]
    public Task Redis_py_uses_every_command(int resp) =>
        AssertUsesEveryCommandAsync(() => PythonScripts.RunAsync(PythonScripts.RedisPy, "redis_py_modules.py", server.Port, $"redis-py-{resp}", resp));

    /// <summary>Sends a request to each of the masters, which are the nodes that execute the clients' commands.</summary>
    protected abstract Task<RespValue[]> CallMastersAsync(params string[] request);

    private async Task AssertUsesEveryCommandAsync(Func<Task> use)
    {
        string[] listed = [.. (await server.CallAsync("COMMAND", "LIST")).Items.Select(name => name.Text.ToLowerInvariant())];
        string[] commands =
            [.. listed.Where(name => Families.Any(name.StartsWith) && !listed.Any(other => other.StartsWith($"{name}|", StringComparison.Ordinal)))];
        Assert.All(Families, family => Assert.Contains(commands, name => name.StartsWith(family, StringComparison.Ordinal)));

        Dictionary<string, long> before = await CountSuccessfulCallsAsync();
        await use();
        Dictionary<string, long> after = await CountSuccessfulCallsAsync();

        string[] unused = [.. commands.Where(name => after.GetValueOrDefault(name) == before.GetValueOrDefault(name))];
        Assert.True(unused.Length == 0, $"no successful call of {string.Join(", ", unused)}");
    }

    private async Task<Dictionary<string, long>> CountSuccessfulCallsAsync()
    {
        Dictionary<string, long> counts = new(StringComparer.OrdinalIgnoreCase);
        foreach (RespValue statistics in await CallMastersAsync("INFO", "commandstats"))
        {
            foreach (Match line in Regex.Matches(statistics.Text, @"cmdstat_(?<name>[^:]+):calls=(?<calls>\d+),.*failed_calls=(?<failed>\d+)"))
            {
                long Number(string group) => long.Parse(line.Groups[group].Value, CultureInfo.InvariantCulture);
                string name = line.Groups["name"].Value;
                counts[name] = counts.GetValueOrDefault(name) + Number("calls") - Number("failed");
            }
        }
        return counts;
    }

    [Collection(SharedDataNodeFixture.Collection)]
    public sealed class SingleNodeModuleClientTests(SharedDataNodeFixture node) : ModuleClientTests(node)
    {
        protected override Task<RespValue[]> CallMastersAsync(params string[] request) => Task.WhenAll(node.CallAsync(request));
    }

    [Collection(SixMembersCollection.Name)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
    public sealed class ShardedModuleClientTests(SixMembersFixture shards) : ModuleClientTests(shards)
    {
        protected override Task<RespValue[]> CallMastersAsync(params string[] request) =>
            Task.WhenAll(Enumerable.Range(0, 2)
                .Select(async shard => await (await shards.Cluster.MasterAsync(shard)).CallAsync(ClusterMember.DataPort, request)));
    }
}
