using System.Net.Sockets;
using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>One sentinel and shards of one node each, which take their places and are told to stop.</summary>
public sealed class LeavingNodeTests : IDisposable
{
    private const int Sentinel = 0;
    private const int NodeCount = 3;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly TestDirectory _directory = new();
    private readonly int _ports = FreePorts.Block(2 * NodeCount);
    private readonly List<TestProcess> _processes = [];

    public void Dispose()
    {
        _processes.ForEach(process => process.Dispose());
        _directory.Dispose();
    }

    [Fact]
    public async Task A_leaving_node_waits_for_sentinels_that_restart_and_then_gives_its_slots_away()
    {
        (TestProcess sentinel, _, TestProcess leaving) = await StartTwoShardsAsync();

        sentinel.Kill();
        await sentinel.EndAsync();
        leaving.Signal("TERM");
        await leaving.LineAsync("No sentinel answers", Patience);
        Start(Sentinel);

        Assert.Equal(0, await leaving.EndAsync(Patience));
        await Eventually.TrueAsync("all slots at the node that stays", async () => (await OwnLineAsync(1)).EndsWith(" 0-16383", StringComparison.Ordinal), Patience);
    }

    [Fact]
    public async Task Nodes_that_all_stop_do_not_wait_for_the_sentinels()
    {
        (TestProcess sentinel, TestProcess first, TestProcess second) = await StartTwoShardsAsync();

        sentinel.Kill();
        first.Signal("TERM");
        second.Signal("TERM");

        Assert.Equal(0, await first.EndAsync());
        Assert.Equal(0, await second.EndAsync());
    }

    [Fact]
    public async Task Systemd_is_not_told_of_a_stop_when_a_node_takes_its_place()
    {
        if (!OperatingSystem.IsLinux())
            return;
        string path = Path.Combine(_directory.FullName, "notify");
        using var manager = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        manager.Bind(new UnixDomainSocketEndPoint(path));
        using var deadline = new CancellationTokenSource(Patience);
        var message = new byte[200];

        Start(Sentinel);
        Start(1, new() { ["NOTIFY_SOCKET"] = path });

        // Once without a place, and once with it.
        for (int start = 0; start < 2; start++)
            Assert.Contains("READY=1\n", Encoding.UTF8.GetString(message, 0, await manager.ReceiveAsync(message, deadline.Token)));
    }

    private async Task<(TestProcess Sentinel, TestProcess First, TestProcess Second)> StartTwoShardsAsync()
    {
        var started = (Start(Sentinel), Start(1), Start(2));
        foreach (int node in (int[])[1, 2])
            await Eventually.TrueAsync($"slots at node {node}", async () => (await OwnLineAsync(node)).Split(' ').Length > 8, Patience);
        return started;
    }

    /// <summary>What CLUSTER NODES says of the node itself; its slots begin with the ninth word.</summary>
    private async Task<string> OwnLineAsync(int node) =>
        (await RespConnection.OnceAsync(_ports + node, "CLUSTER", "NODES")).Text.Split('\n').FirstOrDefault(line => line.Contains("myself", StringComparison.Ordinal), "").TrimEnd();

    private TestProcess Start(int node, Dictionary<string, string>? environment = null)
    {
        string[] settings =
        [
            node == Sentinel ? "roles=sentinel" : "roles=data", $"{(node == Sentinel ? "sentinel" : "gateway")}.port={_ports + node}", $"name=n{node}", $"data-dir={_directory.FullName}",
            "shards=*", "nodes-per-shard=1", "sentinel.voters=n0", "sentinel.master-defaults.quorum=1",
            $"cluster.port={_ports + NodeCount + node}", $"cluster.seeds=127.0.0.1:{_ports + NodeCount}", "cluster.secret=known to all of them",
        ];
        _processes.Add(TestProcess.AkkaKv(environment ?? [], ["node", .. settings.SelectMany(setting => (string[])["--set", $"akkakv.{setting}"])]));
        return _processes[^1];
    }
}
