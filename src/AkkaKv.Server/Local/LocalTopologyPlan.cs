using System.Globalization;
using System.Security.Cryptography;
using AkkaKv.Hocon;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;

namespace AkkaKv.Server.Local;

/// <summary>The initial role of a process in the local topology.</summary>
internal enum LocalProcessRole
{
    /// <summary>The data node that starts as master.</summary>
    Master,

    /// <summary>A data node that starts as replica.</summary>
    Replica,

    /// <summary>A sentinel of the local topology.</summary>
    Sentinel,

    /// <summary>The router of the local topology.</summary>
    Router,
}

/// <summary>One process of the local topology.</summary>
/// <param name="Role">The process's initial role.</param>
/// <param name="Name">The process's name in the cluster.</param>
/// <param name="Address">The address of the process's RESP port.</param>
/// <param name="RemotingPort">The process's Akka remoting port.</param>
/// <param name="HttpPort">The process's HTTP port.</param>
/// <param name="Hocon">The text of the process's configuration file.</param>
internal sealed record PlannedProcess(LocalProcessRole Role, string Name, HostPort Address, int RemotingPort, int HttpPort, string Hocon);

/// <summary>The processes of a local topology, with their ports and configurations.</summary>
internal sealed class LocalTopologyPlan
{
    /// <summary>The name under which the sentinels know the master.</summary>
    public const string MasterName = "mymaster";

    private const string Host = "127.0.0.1";

    /// <summary>
    /// The minimum number of replicas for which a local cluster enables quorum replication. With fewer, losing one node would stop the shard.
    /// </summary>
    private const int ReplicasForQuorum = 2;

    /// <summary>The names of the masters: <see cref="MasterName"/>, or one for each shard.</summary>
    public required IReadOnlyList<string> MasterNames { get; init; }

    /// <summary>All processes, in the order in which they are shown.</summary>
    public required IReadOnlyList<PlannedProcess> Processes { get; init; }

    /// <summary>The local topology's certificate files; null without TLS.</summary>
    public LocalCertificates? Certificates { get; private init; }

    /// <summary>The TLS context for connections to the topology's processes; null without TLS.</summary>
    public TlsContext? Tls { get; private init; }

    /// <summary>The password that clients need at each process's address, if one was configured with --set.</summary>
    public Dictionary<HostPort, string> Passwords { get; } = [];

    /// <summary>The router's address: what plain clients use.</summary>
    public HostPort Router => Processes.Single(process => process.Role == LocalProcessRole.Router).Address;

    /// <summary>The sentinels' addresses.</summary>
    public IEnumerable<HostPort> Sentinels => Processes.Where(process => process.Role == LocalProcessRole.Sentinel).Select(process => process.Address);

    /// <summary>The HTTP address of the status page that shows the topology.</summary>
    public HostPort Page => new(Host, Processes.Single(process => process.Role == LocalProcessRole.Router).HttpPort);

    /// <summary>The number of replicas of each master.</summary>
    public required int Replicas { get; init; }

    /// <summary>Whether each master replicates to a quorum.</summary>
    public bool HasQuorum => Replicas >= ReplicasForQuorum;

    /// <summary>Plans a topology whose state and logs live in <paramref name="directory"/>.</summary>
    public static LocalTopologyPlan Create(LocalClusterOptions options, string directory)
    {
        int[] sentinelPorts = [.. Enumerable.Range(options.BasePort + 11, options.Sentinels)];
        int masterPort = options.BasePort + 1;
        LocalCertificates? certificates = options.Tls ? LocalCertificates.In(directory) : null;
        bool hasShards = options.Shards > 1;
        int[] masterPorts = [.. Enumerable.Range(0, options.Shards).Select(shard => masterPort + (shard * LocalClusterOptions.ShardOffset))];
        string shards = hasShards
            ? $"shards = {HoconText.List(
                masterPorts.Select(first => string.Join(' ', Enumerable.Range(first, options.Replicas + 1).Select(port => $"{Host}:{port}"))))}"
            : "";
        string common = $$"""
              data-dir = {{HoconText.Quote(directory)}}
              {{certificates?.Hocon}}
              {{shards}}
              cluster {
                host = "{{Host}}"
                seeds = {{HoconText.List(sentinelPorts.Select(port => $"{Host}:{port + LocalClusterOptions.RemotingOffset}"))}}
                tls = {{(options.Tls ? "on" : "off")}}
                secret = "{{Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(16))}}"
              }
            """;

        PlannedProcess Plan(LocalProcessRole role, string kind, int port, string settings) => new(
            role, $"{kind}-{port}", new HostPort(Host, port), port + LocalClusterOptions.RemotingOffset, port + LocalClusterOptions.HttpOffset, $$"""
            # Written by akkakv local when it started. `akkakv node` with this file starts this process again.
            akkakv {
              name = "{{kind}}-{{port}}"
            {{settings}}
            {{common}}
              cluster.port = {{port + LocalClusterOptions.RemotingOffset}}
              http.port = {{port + LocalClusterOptions.HttpOffset}}
            }
            {{(options.Slowdown > 1 ? SlowPace(role, options.Slowdown) : "")}}
            """);

        var processes = new List<PlannedProcess>
        {
            Plan(LocalProcessRole.Router, "router", options.BasePort, $$"""
                  roles = [gateway]
                  router {
                    host = "{{Host}}"
                    {{Port(options.BasePort, options.Tls, "tls-links = on")}}
                    master-name = "{{MasterName}}"
                    drain-timeout = 2s
                    sentinels = {{HoconText.List(sentinelPorts.Select(port => $"{Host}:{port}"))}}
                  }
                """),
        };
        foreach (int first in masterPorts)
        {
            processes.Add(Plan(LocalProcessRole.Master, "data", first, Data(first, replicaOf: null, options)));
            for (int port = first + 1; port <= first + options.Replicas; port++)
            {
                processes.Add(Plan(LocalProcessRole.Replica, "data", port, Data(port, hasShards ? null : $"{Host}:{first}", options)));
            }
        }
        foreach (int port in sentinelPorts)
        {
            processes.Add(Plan(LocalProcessRole.Sentinel, "sentinel", port, Sentinel(port, hasShards ? null : masterPort, sentinelPorts, options)));
        }

        return new LocalTopologyPlan
        {
            MasterNames = hasShards
                ? [.. Enumerable.Range(1, options.Shards).Select(shard => string.Create(CultureInfo.InvariantCulture, $"shard{shard}"))]
                : [MasterName],
            Processes = processes,
            Replicas = options.Replicas,
            Certificates = certificates,
            Tls = certificates?.ToContext(),
        };
    }

    /// <summary>
    /// The settings that slow heartbeats and timeouts by the factor <see cref="LocalClusterOptions.Slowdown"/>. Sentinels still gossip often; the other nodes
    /// seldom start a gossip round.
    /// </summary>
    private static string SlowPace(LocalProcessRole role, int slowdown) => $$"""
        akkakv { cluster.pulse-interval = {{50 * slowdown}}ms, keyspace.hz = {{Math.Max(2, 10 / slowdown)}} }
        akka.remote.dot-netty.tcp { connection-timeout = {{30 * slowdown}}s, answer-timeout = {{5 * slowdown}}s }
        akka.cluster {
          {{(role == LocalProcessRole.Sentinel ? "gossip-interval = 500ms" : $"gossip-interval = {6 * slowdown}s, seed-node-timeout = 2s")}}
          retry-unsuccessful-join-after = {{slowdown}}s
          split-brain-resolver.stable-after = {{5 * slowdown}}s
          leader-actions-interval = 1s
          unreachable-nodes-reaper-interval = 1s
          failure-detector { heartbeat-interval = {{slowdown}}s, acceptable-heartbeat-pause = {{3 * slowdown}}s }
        }

        """;

    private static string Port(int port, bool isTls, string linkSetting) =>
        isTls ? $"port = 0, tls-port = {port}{(linkSetting.Length > 0 ? ", " : "")}{linkSetting}" : $"port = {port}";

    private static string Data(int port, string? replicaOf, LocalClusterOptions options) => $$"""
          roles = [data]
          gateway {
            host = "{{Host}}"
            {{Port(port, options.Tls, linkSetting: "")}}
          }
          replication { replicaof = "{{replicaOf}}", tls = {{(options.Tls ? "on" : "off")}} }
          {{(options.Replicas >= ReplicasForQuorum ? Quorum(options) : "")}}
        """;

    /// <summary>The quorum and AOF settings, with which no acknowledged write is lost even when all processes are killed.</summary>
    private static string Quorum(LocalClusterOptions options)
    {
        string nodes = options.Shards > 1
            ? "[\"*\"]"
            : HoconText.List(Enumerable.Range(options.BasePort + 1, options.Replicas + 1).Select(port => $"{Host}:{port}"));
        return $"replication.quorum.nodes = {nodes}, persistence.appendonly = on";
    }

    private static string Watched(int masterPort) => $$"""
        masters.{{MasterName}} {
              host = "{{Host}}"
              port = {{masterPort}}
            }
        """;

    private static string Sentinel(int port, int? masterPort, int[] sentinelPorts, LocalClusterOptions options) => $$"""
          roles = [sentinel]
          sentinel {
            host = "{{Host}}"
            {{Port(port, options.Tls, "tls-links = on")}}
            voters = {{HoconText.List(sentinelPorts.Select(voter => $"sentinel-{voter}"))}}
            {{(masterPort is { } watched ? Watched(watched) : "")}}
            master-defaults {
              quorum = {{(sentinelPorts.Length / 2) + 1}}
              down-after = {{500 * options.Slowdown}}ms
              failover-timeout = 5s
            }
          }
        """;
}
