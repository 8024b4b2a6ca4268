using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Sentinel;

/// <summary>Learned state and run-time settings survive a restart of the sentinels, even of all at once.</summary>
public sealed class LearnedSettingsTests
{
    [RequiresProgram("redis-server", "redis-sentinel")]
    public async Task Sentinels_that_all_restart_after_a_failover_still_name_the_new_master()
    {
        using var servers = await MonitoredMasterAndReplicas.StartAsync(areOurs: false);
        await using var group = await SentinelGroup.StartAsync(servers.MasterPort, replicas: 2, ours: 3, redis: 0);
        servers.Process(servers.MasterPort).Kill();
        var master = await group.AgreedMasterAsync(servers.MasterPort);
        for (var index = 0; index < 3; index++)
        {
            await group.RestartOursAsync(index);
        }

        group.Introduce();
        Assert.Equal(master, await group.AgreedMasterAsync(servers.MasterPort));

        // Restart the original master from the configuration file as a master. The sentinels must not switch back to it.
        servers.Start(servers.MasterPort, masterPort: null);
        await group.SettledAsync(servers.Ports, old: servers.MasterPort);
    }

    [RequiresProgram("redis-server", "redis-sentinel")]
    public async Task Settings_of_run_time_are_there_after_a_restart_and_a_removed_master_stays_away()
    {
        using var servers = await MonitoredMasterAndReplicas.StartAsync(areOurs: false, count: 2);
        await using var group = await SentinelGroup.StartAsync(servers.MasterPort, replicas: 1, ours: 1, redis: 0, quorum: 1);
        var port = group.OurPorts[0];
        await OkAsync(port, "SENTINEL", "MONITOR", "second", "127.0.0.1", $"{servers.MasterPort}", "3");
        await OkAsync(port, "SENTINEL", "SET", "second", "down-after-milliseconds", "4321", "rename-command", "CONFIG", "hidden");
        await OkAsync(port, "SENTINEL", "CONFIG", "SET", "announce-port", "12345");
        await OkAsync(port, "SENTINEL", "REMOVE", "mymaster");
        await group.RestartOursAsync(0);

        var fields = Assert.Single((await RespConnection.OnceAsync(port, "SENTINEL", "MASTERS")).Items).Items
            .Chunk(2).ToDictionary(pair => pair[0].Text, pair => pair[1].Text);
        Assert.Equal(("second", "4321", "3"), (fields["name"], fields["down-after-milliseconds"], fields["quorum"]));
        Assert.Equal("12345", (await RespConnection.OnceAsync(port, "SENTINEL", "CONFIG", "GET", "announce-port"))[1].Text);
    }

    [RequiresProgram("redis-server", "redis-sentinel")]
    public async Task Servers_whose_commands_are_renamed_are_failed_over_by_those_names()
    {
        using var servers = await MonitoredMasterAndReplicas.StartAsync(
            areOurs: false, count: 2, "--rename-command", "SLAVEOF", "s1", "--rename-command", "CONFIG", "c1");
        await using var group = await SentinelGroup.StartAsync(
            servers.MasterPort, replicas: 1, ours: 1, redis: 0, quorum: 1, masterSettings: "rename-commands = [\"slaveof=s1\", \"CONFIG=c1\"]");
        servers.Process(servers.MasterPort).Kill();
        var master = await group.AgreedMasterAsync(servers.MasterPort);
        Assert.Equal("master", (await RespConnection.OnceAsync(master, "ROLE"))[0].Text);
    }

    private static async Task OkAsync(int port, params string[] request) => Assert.Equal("OK", (await RespConnection.OnceAsync(port, request)).Text);
}
