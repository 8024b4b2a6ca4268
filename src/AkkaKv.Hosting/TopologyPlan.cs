using System.Security.Cryptography;

namespace AkkaKv.Hosting;

/// <summary>The options of each node of an <see cref="AkkaKvTopology"/>, on ports that were free when the plan was made.</summary>
internal sealed class TopologyPlan
{
    private const string Host = "127.0.0.1";

    private readonly Queue<int> _ports;
    private readonly string _secret = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(16));
    private readonly int _seedPort;
    private readonly string _declaredShards;

    public TopologyPlan(AkkaKvTopologyOptions options)
    {
        int nodesOfShard = options.Replicas + 1;
        IsCluster = options.Quorum || options.Shards > 1;
        MasterName = options.Shards > 1 ? "shard1" : "mymaster";
        _ports = new(FreePort.Choose(2 * ((options.Shards * nodesOfShard) + 2)));
        _seedPort = _ports.Dequeue();
        int[][] shards = [.. Enumerable.Range(0, options.Shards * nodesOfShard).Select(_ => _ports.Dequeue()).Chunk(nodesOfShard)];
        _declaredShards = options.Shards > 1 ? string.Join(',', shards.Select(ports => AddressesOf(ports, ' '))) : "";

        DataNodes = [.. shards.SelectMany(ports => ports).Select((port, index) => PlanDataNode(options, $"data-{index + 1}", port, shards[0]))];

        int sentinelPort = _ports.Dequeue();
        Sentinel = Plan("sentinel", _seedPort, ("roles", "sentinel"), ("sentinel.host", Host), ("sentinel.port", $"{sentinelPort}"),
            ("sentinel.master-defaults.quorum", "1"));
        if (options.Shards == 1)
        {
            Set(Sentinel, ($"sentinel.masters.{MasterName}.host", Host), ($"sentinel.masters.{MasterName}.port", $"{shards[0][0]}"));
        }

        if (IsCluster)
        {
            Set(Sentinel, ("sentinel.voters", "sentinel"));
        }

        Router = Plan("router", _ports.Dequeue(), ("roles", "gateway"), ("router.host", Host), ("router.port", $"{_ports.Dequeue()}"),
            ("router.master-name", "mymaster"), ("router.sentinels", $"{Host}:{sentinelPort}"));
    }

    /// <summary>Whether the nodes join a cluster. Otherwise they are like Redis servers with a Redis Sentinel.</summary>
    public bool IsCluster { get; }

    /// <summary>The name by which the sentinel knows the first shard's master.</summary>
    public string MasterName { get; }

    /// <summary>The data nodes, shard by shard. The first of a shard starts as its master.</summary>
    public AkkaKvOptions[] DataNodes { get; }

    public AkkaKvOptions Sentinel { get; }

    public AkkaKvOptions Router { get; }

    private static string AddressesOf(int[] ports, char separator) => string.Join(separator, ports.Select(port => $"{Host}:{port}"));

    private static void Set(AkkaKvOptions node, params (string Path, string Text)[] settings)
    {
        foreach ((string path, string text) in settings)
        {
            node.Settings["akkakv." + path] = text;
        }
    }

    private AkkaKvOptions PlanDataNode(AkkaKvTopologyOptions options, string name, int port, int[] firstShard)
    {
        AkkaKvOptions node = Plan(name, _ports.Dequeue());
        node.Port = port;
        if (options.Shards == 1 && port != firstShard[0])
        {
            Set(node, ("replication.replicaof", $"{Host}:{firstShard[0]}"));
        }

        if (options.Quorum)
        {
            Set(node, ("replication.quorum.nodes", options.Shards > 1 ? "*" : AddressesOf(firstShard, ',')));
        }

        foreach ((string path, string text) in options.Settings)
        {
            node.Settings[path] = text;
        }

        return node;
    }

    private AkkaKvOptions Plan(string name, int clusterPort, params (string Path, string Text)[] settings)
    {
        var node = new AkkaKvOptions();
        Set(node, [("name", name), .. settings]);
        if (IsCluster)
        {
            Set(node, ("cluster.host", Host), ("cluster.port", $"{clusterPort}"), ("cluster.seeds", $"{Host}:{_seedPort}"), ("cluster.secret", _secret),
                ("shards", _declaredShards));
        }

        return node;
    }
}
