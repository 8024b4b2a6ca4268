using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Proof.Soak.Topology;
using AkkaKv.Protocol;
using AkkaKv.Server.Local;
using AkkaKv.Settings;

namespace AkkaKv.Proof.Soak.Scaling;

/// <summary>The processes of the scaling test: three sentinels, a router, and data nodes whose configuration does not assign them to shards.</summary>
internal sealed class ScalingTopology : IDisposable
{
    private const int SentinelCount = 3;
    private const int RemotingOffset = 30;

    private readonly string _directory;
    private readonly string _common;
    private readonly int _basePort = FreePorts.Block(2 * RemotingOffset);

    /// <summary>Writes the configuration into <paramref name="directory"/>; nothing runs yet.</summary>
    public ScalingTopology(string directory, int dataNodes)
    {
        _directory = directory;
        _common = Write("common", $$"""
            akkakv {
              shards = ["*"]
              replication.quorum.nodes = ["*"]
              persistence.appendonly = on
              data-dir = "{{directory}}"
              sentinel {
                voters = [{{string.Join(", ", Sentinel("s{0}"))}}]
                replace-after = 5s
                master-defaults { quorum = 2, down-after = 1s }
              }
              router.sentinels = [{{string.Join(", ", Sentinel("\"127.0.0.1:{1}\""))}}]
              cluster.seeds = [{{string.Join(", ", Sentinel("\"127.0.0.1:{2}\""))}}]
              cluster.secret = "known to all of them"
            }

            """);
        Sentinels = [.. Enumerable.Range(1, SentinelCount).Select(number =>
            Create(
                LocalProcessRole.Sentinel, $"s{number}", number, $"akkakv {{ roles = [sentinel], name = s{number}, sentinel.port = {_basePort + number} }}"))];
        Router = Create(LocalProcessRole.Router, "router", 0, $"akkakv {{ roles = [gateway], name = router, router.port = {_basePort} }}");
        DataNodes = [.. Enumerable.Range(SentinelCount + 1, dataNodes).Select(number =>
            Create(LocalProcessRole.Replica, $"d{number - SentinelCount}", number, $"akkakv {{ roles = [data], gateway.port = {_basePort + number} }}"))];
    }

    public IReadOnlyList<NodeProcess> Sentinels { get; }

    public NodeProcess Router { get; }

    /// <summary>All data nodes, running or not.</summary>
    public IReadOnlyList<NodeProcess> DataNodes { get; }

    /// <summary>All processes of the topology: sentinels, router and data nodes.</summary>
    public IEnumerable<NodeProcess> Nodes => [.. Sentinels, Router, .. DataNodes];

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (NodeProcess node in Nodes)
        {
            node.Dispose();
        }
    }

    private IEnumerable<string> Sentinel(string form) =>
        Enumerable.Range(1, SentinelCount).Select(number => string.Format(null, form, number, _basePort + number, _basePort + number + RemotingOffset));

    private NodeProcess Create(LocalProcessRole role, string name, int number, string hocon)
    {
        int remoting = _basePort + number + RemotingOffset;
        string own = Write(name, $"{hocon}\nakkakv.cluster.port = {remoting}\n");
        return new NodeProcess(new PlannedProcess(role, name, new HostPort("127.0.0.1", _basePort + number), remoting, 0, ""), [_common, own],
            Path.Combine(_directory, $"{name}.log"), null, null);
    }

    private string Write(string name, string text)
    {
        string file = Path.Combine(_directory, $"{name}.conf");
        File.WriteAllText(file, text);
        return file;
    }
}
