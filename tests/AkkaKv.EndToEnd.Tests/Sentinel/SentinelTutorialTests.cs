using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Sentinel;

/// <summary>
/// Replays administrators' tutorials on replication and Sentinel at our nodes and sentinels, with the commands of Redis 3.2 (slaveof, slave) and 7.0
/// (replicaof, replica). Outputs are compared except for ports and ids.
/// </summary>
public sealed class SentinelTutorialTests
{
    [Theory]
    [InlineData("slaveof", "slave-priority")]
    [InlineData("replicaof", "replica-priority")]
    public async Task Replication_is_set_up_and_switched_to_a_new_master_manually(string follow, string priority)
    {
        using var one = await DataNode.StartAsync();
        using var two = await DataNode.StartAsync();
        using var three = await DataNode.StartAsync();
        Assert.Equal(
            ["# Replication", "role:master", "connected_slaves:0", "master_failover_state:no-failover", "master_replid", "master_replid2", "master_repl_offset",
                "second_repl_offset:-1"],
            (await ReplicationAsync(one)).Take(8).Select(WithoutNumbers));
        foreach (var node in new[] { two, three })
        {
            Assert.Equal("OK", (await node.CallAsync(follow, "127.0.0.1", $"{one.Port}")).Text);
            await LinkIsAsync(node, "up");
            Assert.Equal(
                ["role:slave", "master_host:127.0.0.1", $"master_port:{one.Port}", "master_link_status:up"], (await ReplicationAsync(node)).Skip(1).Take(4));
        }
        var lines = await ReplicationAsync(one);
        Assert.Equal(["role:master", "connected_slaves:2"], lines.Skip(1).Take(2));
        Assert.Matches($"^slave0:ip=127.0.0.1,port={two.Port},state=online,offset=[0-9]+,lag=[01]$", lines[3]);
        Assert.Matches($"^slave1:ip=127.0.0.1,port={three.Port},state=online,offset=[0-9]+,lag=[01]$", lines[4]);
        Assert.Equal("READONLY You can't write against a read only replica.", (await two.CallAsync("set", "k3", "v3")).Text);
        Assert.Equal([priority, "100"], (await two.CallAsync("config", "get", priority)).Items.Select(item => item.Text));

        // The master is shut down; the first replica becomes the master by hand, the second one follows it.
        await Assert.ThrowsAsync<EndOfStreamException>(() => one.CallAsync("shutdown"));
        await LinkIsAsync(two, "down");
        Assert.Equal("READONLY You can't write against a read only replica.", (await two.CallAsync("set", "a", "10")).Text);
        Assert.Empty((await two.CallAsync("keys", "*")).Items);
        Assert.Equal("OK", (await two.CallAsync(follow, "no", "one")).Text);
        Assert.Equal("OK", (await two.CallAsync("set", "a", "20")).Text);
        Assert.Equal(["a"], (await two.CallAsync("keys", "*")).Items.Select(item => item.Text));
        Assert.Equal("OK", (await three.CallAsync(follow, "no", "one")).Text);
        Assert.Equal("OK", (await three.CallAsync(follow, "127.0.0.1", $"{two.Port}")).Text);
        await LinkIsAsync(three, "up");
        // Poll for the value, because in a partial resynchronisation the replica reports its link as up before the missing writes have arrived.
        await Eventually.TrueAsync("what was written at the new master", async () => (await three.CallAsync("get", "a")).Text == "20");
        Assert.Equal(
            ["role:slave", "master_host:127.0.0.1", $"master_port:{two.Port}", "master_link_status:up"], (await ReplicationAsync(three)).Skip(1).Take(4));
    }

    [Theory]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    [InlineData("slaves")]
    [InlineData("replicas")]
    public async Task One_sentinel_replaces_a_master_that_was_shut_down_and_converts_it_when_it_returns(string list)
    {
        using var servers = await MonitoredMasterAndReplicas.StartAsync(areOurs: true);
        await using var group = await SentinelGroup.StartAsync(
            servers.MasterPort, replicas: 2, ours: 1, redis: 0, quorum: 1, masterSettings: "down-after = 2s");
        var sentinel = group.OurPorts[0];
        using var events = await RespConnection.OpenAsync(sentinel);
        Assert.Equal("psubscribe", (await events.CallAsync("PSUBSCRIBE", "*"))[0].Text);
        await Assert.ThrowsAsync<EndOfStreamException>(() => RespConnection.OnceAsync(servers.MasterPort, "shutdown"));

        var heard = await UntilAsync(events, "+sdown slave");
        var old = servers.MasterPort;
        var now = await SentinelGroup.MasterPortAsync(sentinel);
        var other = servers.Ports.Single(port => port != old && port != now);
        string Master(int port) => $"master mymaster 127.0.0.1 {port}";
        string Slave(int port, int master) => $"slave 127.0.0.1:{port} 127.0.0.1 {port} @ mymaster 127.0.0.1 {master}";
        Assert.Equal(
            [
                $"+sdown {Master(old)}", $"+odown {Master(old)} #quorum 1/1", "+new-epoch 1", $"+try-failover {Master(old)}",
                $"+vote-for-leader {(await RespConnection.OnceAsync(sentinel, "SENTINEL", "myid")).Text} 1",
                $"+elected-leader {Master(old)}", $"+failover-state-select-slave {Master(old)}", $"+selected-slave {Slave(now, old)}",
                $"+failover-state-send-slaveof-noone {Slave(now, old)}", $"+failover-state-wait-promotion {Slave(now, old)}",
                $"-role-change {Slave(now, old)} new reported role is master",
                $"+promoted-slave {Slave(now, old)}", $"+failover-state-reconf-slaves {Master(old)}", $"+slave-reconf-sent {Slave(other, old)}",
                $"+slave-reconf-inprog {Slave(other, old)}", $"+slave-reconf-done {Slave(other, old)}", $"+failover-end {Master(old)}",
                $"+switch-master mymaster 127.0.0.1 {old} 127.0.0.1 {now}", $"+slave {Slave(other, now)}", $"+slave {Slave(old, now)}",
                $"+sdown {Slave(old, now)}",
            ],
            heard);
        Assert.Equal("role:master", (await RespConnection.OnceAsync(now, "info", "replication")).Text.Split("\r\n")[1]);

        servers.Start(old, masterPort: null);
        Assert.Contains($"+convert-to-slave {Slave(old, now)}", await UntilAsync(events, "+convert-to-slave"));
        await Eventually.TrueAsync("the old master follows", async () =>
            (await RespConnection.OnceAsync(old, "info", "replication")).Text
                .Contains($"role:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:{now}\r\nmaster_link_status:up", StringComparison.Ordinal));
        Assert.Equal(2, (await RespConnection.OnceAsync(sentinel, "SENTINEL", list, "mymaster")).Items.Count);
    }

    [Fact]
    public async Task Three_sentinels_over_nodes_with_a_password_show_one_line_in_info()
    {
        using var servers = await MonitoredMasterAndReplicas.StartWithPasswordAsync("123456");
        await using var group = await SentinelGroup.StartAsync(
            servers.MasterPort, replicas: 2, ours: 3, redis: 0, masterSettings: "down-after = 10s, failover-timeout = 5s, password = \"123456\"");
        foreach (var port in group.OurPorts)
        {
            Assert.Equal(
                [
                    "# Sentinel", "sentinel_masters:1", "sentinel_tilt:0", "sentinel_tilt_since_seconds:-1", "sentinel_running_scripts:0",
                    "sentinel_scripts_queue_length:0", "sentinel_simulate_failure_flags:0",
                    $"master0:name=mymaster,status=ok,address=127.0.0.1:{servers.MasterPort},slaves=2,sentinels=3", "",
                ],
                (await RespConnection.OnceAsync(port, "info", "Sentinel")).Text.Split("\r\n"));
        }
    }

    [Fact]
    public async Task A_manual_failover_chooses_a_replica_by_the_configured_priorities()
    {
        using var servers = await MonitoredMasterAndReplicas.StartAsync(areOurs: true);
        await using var group = await SentinelGroup.StartAsync(
            servers.MasterPort, replicas: 2, ours: 3, redis: 0, masterSettings: "down-after = 3s, failover-timeout = 18s");
        var excluded = servers.Ports[1];
        Assert.Equal(["slave-priority", "100"], (await RespConnection.OnceAsync(excluded, "config", "get", "slave-priority")).Items.Select(item => item.Text));
        Assert.Equal("OK", (await RespConnection.OnceAsync(excluded, "config", "set", "slave-priority", "0")).Text);
        await Eventually.TrueAsync("a replica can be promoted", async () =>
            (await RespConnection.OnceAsync(group.OurPorts[0], "sentinel", "failover", "mymaster")).Text == "OK");
        Assert.Equal(servers.Ports[2], await group.AgreedMasterAsync(servers.MasterPort));

        // Retry the request, because a node disconnects its clients when it is pointed at a new master (as with Redis Sentinel), and that may be happening now.
        await Eventually.TrueAsync("the priority is set back", async () =>
            (await RespConnection.OnceAsync(excluded, "config", "set", "slave-priority", "100")).Text == "OK");
    }

    private static async Task<List<string>> ReplicationAsync(DataNode node) =>
        [.. (await node.CallAsync("info", "replication")).Text.Split("\r\n", StringSplitOptions.RemoveEmptyEntries)];

    /// <summary>Removes the value from INFO lines with replication ids and offsets, because those differ from run to run.</summary>
    private static string WithoutNumbers(string line) =>
        line.StartsWith("master_repl", StringComparison.Ordinal) ? line[..line.IndexOf(':', StringComparison.Ordinal)] : line;

    private static Task LinkIsAsync(DataNode node, string status) => Eventually.TrueAsync($"the link of {node.Port} is {status}", async () =>
        await RespConnection.InfoAsync(node.Port, "replication", "master_link_status") == status);

    private static async Task<List<string>> UntilAsync(RespConnection listener, string start)
    {
        var events = new List<string>();
        while (events.Count == 0 || !events[^1].StartsWith(start, StringComparison.Ordinal))
        {
            RespValue message = await listener.ReceiveAsync();
            events.Add($"{message[2].Text} {message[3].Text}");
        }
        return events;
    }
}
