using System.Collections.Concurrent;
using System.Net;
using AkkaKv.EndToEnd.Tests.Harness;
using StackExchange.Redis;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>Tests the StackExchange.Redis client against the sentinels and the router.</summary>
[Collection(FailoverClusterFixture.Collection)]
public sealed class StackExchangeRedisClusterTests(FailoverClusterFixture shared)
{
    [Fact]
    public async Task The_sentinels_report_the_master_and_its_replicas()
    {
        using ConnectionMultiplexer connection = await ConnectToSentinelAsync();
        IServer sentinel = connection.GetServer("127.0.0.1", shared.Cluster.SentinelPorts[0]);
        Assert.Equal(ServerType.Sentinel, sentinel.ServerType);
        int master = await shared.Cluster.MasterPortAsync();
        Assert.Equal(new IPEndPoint(IPAddress.Loopback, master), await sentinel.SentinelGetMasterAddressByNameAsync("mymaster"));
        Assert.Null(await sentinel.SentinelGetMasterAddressByNameAsync("nosuch"));

        Dictionary<string, string> known = (await sentinel.SentinelMastersAsync()).Single().ToDictionary(pair => pair.Key, pair => pair.Value);
        Assert.Equal("mymaster", known["name"]);
        Assert.Equal($"{master}", known["port"]);
        Assert.Equal("2", known["num-slaves"]);
        Assert.Equal("2", known["num-other-sentinels"]);
        Assert.Contains(await sentinel.SentinelMasterAsync("mymaster"), pair => pair.Key == "quorum" && pair.Value == "2");

        IEnumerable<int> replicas = (await sentinel.SentinelReplicasAsync("mymaster"))
            .Select(replica => int.Parse(replica.Single(pair => pair.Key == "port").Value, null));
        Assert.Equal(shared.Cluster.DataPorts.Where(port => port != master), replicas.Order());
    }

    [Fact]
    public async Task A_sentinel_subscriber_receives_every_switch_master_event()
    {
        using ConnectionMultiplexer connection = await ConnectToSentinelAsync();
        var heard = new ConcurrentQueue<string>();
        await connection.GetSubscriber().SubscribeAsync(RedisChannel.Literal("+switch-master"), (_, message) => heard.Enqueue($"{message}"));
        var expected = new List<string>();
        for (int failover = 0; failover < 3; failover++)
        {
            int old = await shared.Cluster.MasterPortAsync();
            expected.Add($"mymaster 127.0.0.1 {old} 127.0.0.1 {await shared.FailOverAsync()}");
        }
        await Eventually.TrueAsync("+switch-master", () => Task.FromResult(heard.Count == expected.Count));
        Assert.Equal(expected, heard);
    }

    [Fact]
    public async Task Writing_through_the_router_goes_on_during_a_failover()
    {
        using ConnectionMultiplexer connection = await ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{shared.Cluster.RouterPort},connectTimeout=10000");
        IDatabase database = connection.GetDatabase();
        await database.KeyDeleteAsync("ser:through");
        Task<int> failover = shared.FailOverAsync();
        long last = 0;
        while (!failover.IsCompleted)
        {
            last = await IncrementAsync(database) ?? last;
        }

        await failover;
        await Eventually.TrueAsync("a write after the failover", async () => await IncrementAsync(database) > last);
    }

    [Fact]
    public async Task In_sentinel_mode_it_goes_on_writing_to_each_new_master()
    {
        string sentinels = string.Join(',', shared.Cluster.SentinelPorts.Select(port => $"127.0.0.1:{port}"));
        using ConnectionMultiplexer connection = await ConnectionMultiplexer.ConnectAsync($"{sentinels},serviceName=mymaster,connectTimeout=10000");
        IDatabase database = connection.GetDatabase();
        await database.KeyDeleteAsync("ser:sentinel");
        for (int failover = 0; failover <= FailoverClusterFixture.Failovers; failover++)
        {
            int master = failover == 0 ? await shared.Cluster.MasterPortAsync() : await shared.FailOverAsync();
            await Eventually.TrueAsync($"a write to {master} after {failover} failovers", async () =>
                await IncrementAsync(database) is { } && database.IdentifyEndpoint("ser:sentinel", CommandFlags.DemandMaster) is IPEndPoint to
                    && to.Port == master);
        }
    }

    /// <summary>Increments the counter and returns its new value; null if the outcome is unknown because the master changed meanwhile.</summary>
    private static async Task<long?> IncrementAsync(IDatabase database)
    {
        try
        {
            return await database.StringIncrementAsync("ser:through");
        }
        catch (RedisException)
        {
            return null;
        }
    }

    private Task<ConnectionMultiplexer> ConnectToSentinelAsync()
    {
        var options = new ConfigurationOptions { CommandMap = CommandMap.Sentinel, TieBreaker = "", AllowAdmin = true, SyncTimeout = 10_000 };
        options.EndPoints.Add("127.0.0.1", shared.Cluster.SentinelPorts[0]);
        return ConnectionMultiplexer.ConnectAsync(options);
    }
}
