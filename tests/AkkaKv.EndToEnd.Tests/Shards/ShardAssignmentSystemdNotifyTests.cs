using System.Net.Sockets;
using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>Tests the systemd notifications that a data node sends when a sentinel assigns it to a shard.</summary>
public sealed class ShardAssignmentSystemdNotifyTests : IDisposable
{
    private const int Sentinel = 0;
    private const int NodeCount = 2;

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
    public async Task Systemd_gets_no_stop_notification_when_a_node_is_assigned_to_a_shard()
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        string path = Path.Combine(_directory.FullName, "notify");
        using var manager = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        manager.Bind(new UnixDomainSocketEndPoint(path));
        using var deadline = new CancellationTokenSource(Patience);
        var message = new byte[200];

        Start(Sentinel);
        Start(1, new() { ["NOTIFY_SOCKET"] = path });

        // The node reports readiness twice: when it starts without a shard, and when it restarts with its shard assignment.
        for (int start = 0; start < 2; start++)
        {
            Assert.Contains("READY=1\n", Encoding.UTF8.GetString(message, 0, await manager.ReceiveAsync(message, deadline.Token)));
        }
    }

    private void Start(int node, Dictionary<string, string>? environment = null)
    {
        string[] settings =
        [
            node == Sentinel ? "roles=sentinel" : "roles=data", $"{(node == Sentinel ? "sentinel" : "gateway")}.port={_ports + node}", $"name=n{node}",
            $"data-dir={_directory.FullName}",
            "shards=*", "nodes-per-shard=1", "sentinel.voters=n0", "sentinel.master-defaults.quorum=1",
            $"cluster.port={_ports + NodeCount + node}", $"cluster.seeds=127.0.0.1:{_ports + NodeCount}", "cluster.secret=known to all of them",
        ];
        _processes.Add(TestProcess.AkkaKv(environment ?? [], ["node", .. settings.SelectMany(setting => (string[])["--set", $"akkakv.{setting}"])]));
    }
}
