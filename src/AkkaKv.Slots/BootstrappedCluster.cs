using System.Text.Json;
using System.Text.Json.Nodes;

namespace AkkaKv.Slots;

/// <summary>A shard as it was when its cluster was bootstrapped.</summary>
/// <param name="Name">The shard's name.</param>
/// <param name="Slots">The shard's slots.</param>
/// <param name="Nodes">The shard's nodes, the master first.</param>
public sealed record BootstrappedShard(string Name, IReadOnlyList<SlotRange> Slots, IReadOnlyList<ShardNode> Nodes);

/// <summary>A data node that also runs a voting sentinel in the same process.</summary>
/// <param name="Node">The data node that also runs a sentinel.</param>
/// <param name="BusPort">The cluster port, on which the processes talk to each other.</param>
public sealed record BootstrappedSentinelNode(ShardNode Node, int BusPort)
{
    /// <summary>The process name of this voting sentinel, built from its host and port.</summary>
    public string Name => $"{Node.Host.Replace(':', '_')}-{Node.Port}";
}

/// <summary>A manually created cluster: everything that a node needs to join it.</summary>
/// <param name="Secret">The secret that a process must know to join.</param>
/// <param name="NodesPerShard">The number of nodes per shard.</param>
/// <param name="Voters">The nodes that elect the masters.</param>
/// <param name="Shards">The initial shards.</param>
public sealed record BootstrappedCluster(
    string Secret, int NodesPerShard, IReadOnlyList<BootstrappedSentinelNode> Voters, IReadOnlyList<BootstrappedShard> Shards)
{
    /// <summary>
    /// The maximum number of voters. Masters vote, as in Redis Cluster, and replicas too if there are few masters. More voters would only add traffic.
    /// </summary>
    private const int VotersMax = 5;

    /// <summary>Builds the cluster from its masters and replicas, and picks the voters.</summary>
    /// <param name="shards">The masters in the order of their slots, with their replicas.</param>
    /// <param name="secret">The cluster's secret.</param>
    public static BootstrappedCluster Of(IReadOnlyList<(NodeBootstrapState Master, List<NodeBootstrapState> Replicas)> shards, string secret)
    {
        List<NodeBootstrapState> nodes = [.. shards.Select(shard => shard.Master), .. shards.SelectMany(shard => shard.Replicas)];

        // Use an odd number of voters: one more voter would also need one more vote for a majority.
        var voters = Math.Min(VotersMax, nodes.Count - (nodes.Count % 2 == 0 ? 1 : 0));
        return new BootstrappedCluster(
            secret,
            shards.Max(shard => 1 + shard.Replicas.Count),
            [.. nodes.Take(voters).Select(node => new BootstrappedSentinelNode(node.Node, node.BusPort))],
            [.. shards.Select((shard, index) =>
                new BootstrappedShard($"shard{index + 1}", shard.Master.Slots, [shard.Master.Node, .. shard.Replicas.Select(replica => replica.Node)]))]);
    }

    /// <summary>Parses a bootstrapped cluster from the JSON that <see cref="ToJson"/> wrote.</summary>
    /// <exception cref="FormatException">The JSON does not describe a cluster.</exception>
    public static BootstrappedCluster Parse(JsonElement json)
    {
        try
        {
            return new BootstrappedCluster(
                json.GetProperty("secret").GetString()!,
                json.GetProperty("nodes-per-shard").GetInt32(),
                [.. json.GetProperty("voters").EnumerateArray()
                    .Select(voter => new BootstrappedSentinelNode(ParseNode(voter), voter.GetProperty("bus-port").GetInt32()))],
                [.. json.GetProperty("shards").EnumerateArray().Select(shard => new BootstrappedShard(
                    shard.GetProperty("name").GetString()!,
                    [.. (shard.GetProperty("slots").GetString() ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries).Select(SlotRange.Parse)],
                    [.. shard.GetProperty("nodes").EnumerateArray().Select(ParseNode)]))]);
        }
        catch (Exception problem) when (problem is KeyNotFoundException or InvalidOperationException or OverflowException)
        {
            throw new FormatException("The JSON does not describe a cluster.", problem);
        }
    }

    /// <summary>The cluster as JSON, for files and for other nodes.</summary>
    public JsonObject ToJson() => new()
    {
        ["secret"] = Secret,
        ["nodes-per-shard"] = NodesPerShard,
        ["voters"] = new JsonArray([.. Voters.Select(voter => ToJson(voter.Node, ("bus-port", voter.BusPort)))]),
        ["shards"] = new JsonArray([.. Shards.Select(shard => new JsonObject
        {
            ["name"] = shard.Name,
            ["slots"] = string.Join(',', shard.Slots),
            ["nodes"] = new JsonArray([.. shard.Nodes.Select(node => ToJson(node))]),
        })]),
    };

    private static ShardNode ParseNode(JsonElement json) => new(json.GetProperty("host").GetString()!, json.GetProperty("port").GetInt32());

    private static JsonObject ToJson(ShardNode node, params (string Name, int Value)[] more)
    {
        var json = new JsonObject { ["host"] = node.Host, ["port"] = node.Port };
        foreach (var (name, value) in more)
        {
            json[name] = value;
        }

        return json;
    }
}
