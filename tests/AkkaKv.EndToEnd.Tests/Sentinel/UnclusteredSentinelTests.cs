using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Sentinel;

/// <summary>Tests sentinels that join no cluster and have no configured list of voters, watching AkkaKv data nodes that join no cluster either.</summary>
public sealed class UnclusteredSentinelTests
{
    [Fact]
    public async Task Three_sentinels_that_know_only_the_master_find_each_other_replace_it_and_remember_their_peers()
    {
        using var servers = await MonitoredMasterAndReplicas.StartAsync(areOurs: true);
        using var sentinels = new StandaloneSentinelProcesses(servers.MasterPort, ours: 3, redis: 0);
        await sentinels.MetAsync(replicas: 2);
        await RespConnection.SetOnReplicasAsync(servers.MasterPort, "k", "v", replicas: 2);

        servers.Process(servers.MasterPort).Kill();
        var master = await SentinelGroup.SettledAsync(sentinels.Ports, [.. servers.Ports.Skip(1)], old: servers.MasterPort);
        Assert.Equal("v", (await RespConnection.OnceAsync(master, "GET", "k")).Text);

        servers.Start(servers.MasterPort, masterPort: null);
        Assert.Equal(master, await SentinelGroup.SettledAsync(sentinels.Ports, servers.Ports, old: servers.MasterPort));

        // Stop all sentinels and restart only one. It cannot rediscover the others, so it must remember them, or it could fail over a master on its own.
        foreach (var port in sentinels.Ports)
        {
            sentinels.Kill(port);
        }

        sentinels.Start(sentinels.Ports[0]);
        await Eventually.TrueAsync("the sentinel that came back remembers the others", async () =>
            (await RespConnection.OnceAsync(sentinels.Ports[0], "SENTINEL", "sentinels", "mymaster")).Items.Count == 2);
        Assert.Equal(master, await SentinelGroup.MasterPortAsync(sentinels.Ports[0]));
        await Eventually.TrueAsync("it has no majority", async () =>
            (await RespConnection.OnceAsync(sentinels.Ports[0], "SENTINEL", "ckquorum", "mymaster")).Text.StartsWith("NOQUORUM 1 usable",
                StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_state_in_a_sentinel_conf_is_used_only_at_the_first_start()
    {
        using var master = await MonitoredMasterAndReplicas.StartAsync(areOurs: true, count: 1);
        var (id, second, third) = (new string('a', 40), new string('b', 40), new string('c', 40));
        var away = FreePorts.Block(3);
        using var sentinels = new StandaloneSentinelProcesses(
            master.MasterPort, ours: 1, redis: 0, $"id={id}", "current-epoch=7", "masters.mymaster.config-epoch=6", "masters.mymaster.leader-epoch=7",
            $"masters.mymaster.known-sentinels={second} 127.0.0.1 {away},{third} 127.0.0.1 {away + 1}",
            $"masters.mymaster.known-replicas=127.0.0.1 {away + 2}");
        var port = sentinels.Ports[0];
        await Eventually.TrueAsync("the sentinel", async () => (await RespConnection.OnceAsync(port, "SENTINEL", "myid")).Text == id);
        Assert.Equal(("6", "1", "2"), await KnownAsync(port));
        Assert.Equal([second, third], (await RespConnection.OnceAsync(port, "SENTINEL", "sentinels", "mymaster")).Items.Select(sentinel => sentinel[1].Text));

        Assert.Equal(1, (await RespConnection.OnceAsync(port, "SENTINEL", "reset", "mymaster")).Integer);
        await Eventually.TrueAsync("everybody is forgotten", async () => await KnownAsync(port) == ("6", "0", "0"));
        sentinels.Kill(port);
        sentinels.Start(port);
        await Eventually.TrueAsync("the sentinel again", async () => (await RespConnection.OnceAsync(port, "SENTINEL", "myid")).Text == id);
        Assert.Equal(("6", "0", "0"), await KnownAsync(port));
    }

    [RequiresProgramTheory("redis-server", "redis-sentinel")]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    [InlineData(2, 1)]
    [InlineData(1, 2)]
    public async Task AkkaKv_and_Redis_sentinels_discover_each_other_and_either_can_run_a_failover(int ours, int redis)
    {
        using var servers = await MonitoredMasterAndReplicas.StartAsync(areOurs: true);
        using var sentinels = new StandaloneSentinelProcesses(servers.MasterPort, ours, redis);
        await sentinels.MetAsync(replicas: 2);

        var master = servers.MasterPort;
        foreach (var leader in new[] { sentinels.Ports[0], sentinels.Ports[^1] })
        {
            await Eventually.TrueAsync(
                $"sentinel {leader} leads", async () => (await RespConnection.OnceAsync(leader, "SENTINEL", "failover", "mymaster")).Text == "OK");
            master = await SentinelGroup.SettledAsync(sentinels.Ports, servers.Ports, old: master);
            // Wait for the leader to finish its failover, because a redis-sentinel that learns of another failover before then can keep reporting the wrong
            // master.
            await Eventually.TrueAsync($"sentinel {leader} has ended", async () =>
                !(await MasterAsync(leader))["flags"].Contains("failover_in_progress", StringComparison.Ordinal));
        }

        servers.Process(master).Kill();
        await SentinelGroup.SettledAsync(sentinels.Ports, [.. servers.Ports.Where(port => port != master)], old: master);
    }

    private static async Task<(string ConfigEpoch, string Replicas, string OtherSentinels)> KnownAsync(int port)
    {
        var fields = await MasterAsync(port);
        return (fields["config-epoch"], fields["num-slaves"], fields["num-other-sentinels"]);
    }

    private static async Task<Dictionary<string, string>> MasterAsync(int port) =>
        (await RespConnection.OnceAsync(port, "SENTINEL", "master", "mymaster")).Items.Chunk(2).ToDictionary(pair => pair[0].Text, pair => pair[1].Text);
}
