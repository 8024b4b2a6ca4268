using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Sentinel;

/// <summary>Tests AkkaKv sentinels and real redis-sentinel processes that vote together, monitoring either AkkaKv or Redis servers.</summary>
public sealed class MixedRedisSentinelQuorumTests
{
    [RequiresProgramTheory("redis-server", "redis-sentinel")]
    [InlineData(2, 1, false)]
    [InlineData(1, 2, true)]
    [InlineData(0, 3, true)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_killed_master_is_replaced_and_all_sentinels_and_replicas_agree_on_the_new_one(int ours, int redis, bool overOurNodes) =>
        await AssertReplacedAsync(ours, redis, overOurNodes);

    [RequiresProgramTheory("redis-server", "redis-sentinel")]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    [InlineData(1, 2, false)]
    [InlineData(2, 1, true)]
    public async Task A_killed_master_is_replaced_when_most_sentinels_are_of_its_own_kind(int ours, int redis, bool overOurNodes) =>
        await AssertReplacedAsync(ours, redis, overOurNodes);

    [RequiresProgramTheory("redis-server", "redis-sentinel")]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_manual_failover_at_an_AkkaKv_or_Redis_sentinel_is_adopted_by_the_other_kind(bool askOurs)
    {
        using var servers = await MonitoredMasterAndReplicas.StartAsync(areOurs: true);
        await using var group = await SentinelGroup.StartAsync(servers.MasterPort, replicas: 2, ours: 2, redis: 1);
        var asked = askOurs ? group.OurPorts[0] : group.RedisPorts[0];
        await Eventually.TrueAsync("a replica can be promoted", async () =>
            (await RespConnection.OnceAsync(asked, "SENTINEL", "failover", "mymaster")).Text == "OK");
        await group.SettledAsync(servers.Ports, old: servers.MasterPort);
    }

    [RequiresProgram("redis-server", "redis-sentinel")]
    public async Task Sentinels_that_require_a_password_still_discover_each_other()
    {
        using var servers = await MonitoredMasterAndReplicas.StartAsync(areOurs: false, count: 2);
        await using var group = await SentinelGroup.StartAsync(servers.MasterPort, replicas: 1, ours: 1, redis: 1, password: "sesame");
        foreach (var port in group.Ports)
        {
            Assert.Equal("NOAUTH Authentication required.", (await RespConnection.OnceAsync(port, "SENTINEL", "masters")).Text);
            await Eventually.TrueAsync($"sentinel {port} hears the other", async () =>
            {
                using var client = await RespConnection.OpenAsync(port);
                await client.CallAsync("AUTH", "sesame");
                return (await client.CallAsync("SENTINEL", "sentinels", "mymaster"))[0][9].Text == "sentinel";
            });
        }
    }

    private static async Task AssertReplacedAsync(int ours, int redis, bool overOurNodes)
    {
        using var servers = await MonitoredMasterAndReplicas.StartAsync(overOurNodes);
        await using var group = await SentinelGroup.StartAsync(servers.MasterPort, replicas: 2, ours, redis);
        foreach (var port in group.Ports)
        {
            await Eventually.TrueAsync($"sentinel {port} has a quorum", async () =>
                (await RespConnection.OnceAsync(port, "SENTINEL", "ckquorum", "mymaster")).Text
                == "OK 3 usable Sentinels. Quorum and failover authorization can be reached");
        }
        await RespConnection.SetOnReplicasAsync(servers.MasterPort, "k", "v", replicas: 2);

        servers.Process(servers.MasterPort).Kill();
        var master = await group.SettledAsync([.. servers.Ports.Where(port => port != servers.MasterPort)], old: servers.MasterPort);
        Assert.Equal("v", (await RespConnection.OnceAsync(master, "GET", "k")).Text);

        servers.Start(servers.MasterPort, masterPort: null);
        await group.SettledAsync(servers.Ports, old: 0);
    }
}
