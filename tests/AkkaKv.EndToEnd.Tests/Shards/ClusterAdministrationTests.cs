using System.Net;
using System.Net.Sockets;
using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>Tests the <c>akkakv cluster</c> command by running it as an operator would.</summary>
public sealed class ClusterAdministrationTests
{
    [Fact]
    public async Task An_operator_gets_a_preview_and_then_pins_pauses_moves_and_drains()
    {
        using LocalCluster cluster = await LocalCluster.StartShardsAsync(shards: 2, replicas: 1, "--set", "akkakv.sentinel.master-defaults.down-after=10s");
        (int first, int second) = (cluster.BasePort + 1, cluster.BasePort + 1 + LocalCluster.ShardOffset);
        string sentinel = At(cluster.SentinelPorts[0]);
        await Eventually.TrueAsync(
            "the router serves", async () => (await RespConnection.OnceAsync(cluster.RouterPort, "MSET", "hello", "1", "foo", "2")).Text == "OK");

        await SaysAsync(0, "Nothing was changed", "pin", sentinel, "shard1", "--dry-run");
        await SaysAsync(1, "There is no shard 'shard9'", "pin", sentinel, "shard9");
        await SaysAsync(0, "Pinned from now on: shard2.", "pin", sentinel, "shard2");
        await SaysAsync(0, "no slots move automatically", "pause", sentinel);
        await SaysAsync(0, "Balancing is paused. Pinned: shard2.", "plan", At(cluster.SentinelPorts[2]));
        await SaysAsync(0, "Pinned from now on: none.", "unpin", sentinel, "shard2");

        await SaysAsync(
            0, $"The slots 800-950 8000-8191 move from {At(first)} to {At(second)}.", "move", At(second + 1), "800-900,850-950", "8000-9000", "--dry-run");
        await SaysAsync(0, "gives its 8192 slots", "drain", At(first), "--shard", "--dry-run");
        await SaysAsync(0, $"hands the master role over to {At(first + 1)}", "drain", At(first), "--dry-run");
        Assert.Equal("1", (await RespConnection.OnceAsync(first, "GET", "hello")).Text);
        await SaysAsync(0, "success, 1 keys sent", "move", At(second), "866");
        Assert.Equal("1", (await RespConnection.OnceAsync(second, "GET", "hello")).Text);

        await SaysAsync(0, "is a replica now", "drain", At(first));
        Assert.Equal("master", await RespConnection.InfoAsync(first + 1, "replication", "role"));

        // Kill the second shard's replica, so that draining its master has to move the slots away instead of failing over.
        await LocalCluster.KillAsync(second + 1);
        await Eventually.TrueAsync(
            "the replica is missed", async () => (await RespConnection.OnceAsync(second, "CLUSTER", "NODES")).Text.Contains("fail", StringComparison.Ordinal));
        await SaysAsync(0, "The shard has no slots any more.", "drain", At(second));
        await LocalCluster.KillAsync(second);
        Assert.Equal(["1", "2"], (await RespConnection.OnceAsync(cluster.RouterPort, "MGET", "hello", "foo")).Items.Select(value => value.Text));
    }

    [Theory]
    [InlineData("9-3")]
    [InlineData("16384")]
    [InlineData("99999999999")]
    [InlineData("all")]
    public Task An_invalid_slot_is_reported(string slots) => SaysAsync(1, $"found '{slots}'", "move", At(FreePorts.Block(1)), slots);

    [Fact]
    public async Task A_node_of_the_wrong_kind_for_the_command_is_reported_after_the_login()
    {
        using DataNode node = await DataNode.StartAsync();
        await SaysAsync(1, "is not a sentinel", "pause", At(node.Port));
        await node.CallAsync("CONFIG", "SET", "requirepass", "open sesame");
        await SaysAsync(1, "NOAUTH", "drain", At(node.Port));
        using TestProcess command = TestProcess.AkkaKv(new Dictionary<string, string> { ["REDISCLI_AUTH"] = "open sesame" }, "cluster", "drain", At(node.Port));
        Assert.Equal(1, await command.EndAsync());
        Assert.StartsWith($"{At(node.Port)}: ERR This instance has cluster support disabled. Give the address", command.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("OK")]
    [InlineData("hello from another program")]
    [InlineData("id 127.0.0.1:port@0 myself,master - 0 0 1 connected")]
    [InlineData("id 127.0.0.1:7000@0 myself,master - 0 0 1 connected 99999999999")]
    public async Task A_reply_that_is_no_list_of_nodes_is_reported(string reply)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        string address = At(((IPEndPoint)listener.LocalEndpoint).Port);
        using TestProcess command = TestProcess.AkkaKv("cluster", "move", address, "1");
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));

        // The first connection asks whether this is a machine's router.
        for (int connection = 0; connection < 2; connection++)
        {
            using Socket peer = await listener.AcceptSocketAsync(deadline.Token);
            await peer.ReceiveAsync(new byte[256], deadline.Token);
            await peer.SendAsync(Encoding.ASCII.GetBytes($"${reply.Length}\r\n{reply}\r\n"), deadline.Token);
        }

        Assert.Equal(1, await command.EndAsync());
        Assert.Equal($"{address}: its reply to CLUSTER NODES is not a list of nodes. Check the address", command.Output);
    }

    private static string At(int port) => $"127.0.0.1:{port}";

    private static async Task SaysAsync(int code, string text, params string[] arguments)
    {
        using TestProcess command = TestProcess.AkkaKv(["cluster", .. arguments]);
        Assert.True(await command.EndAsync(TimeSpan.FromMinutes(2)) == code && command.Output.Contains(text, StringComparison.Ordinal), command.Output);
    }
}
