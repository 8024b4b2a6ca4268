using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaKv.Platform;
using AkkaKv.Slots;

namespace AkkaKv.Settings;

/// <summary>
/// A data node's membership in a cluster created by <c>redis-cli --cluster create</c>. As in Redis, it is stored in the <c>cluster-config-file</c>.
/// </summary>
/// <param name="Self">This node's address, as the other cluster nodes know it.</param>
/// <param name="BusPort">The node's cluster bus port.</param>
/// <param name="Cluster">The cluster that the node belongs to.</param>
/// <param name="InitialShard">
/// The node's shard assignment for its first start in the cluster; null: it was already applied, or the sentinels will assign one.
/// </param>
public sealed record ManualClusterMembership(ShardNode Self, int BusPort, BootstrappedCluster Cluster, BootstrappedShard? InitialShard)
{
    private const string Format = "1";

    /// <summary>The path of the file that the membership was read from.</summary>
    public string Path { get; init; } = "";

    /// <summary>Whether this process is one of the cluster's sentinels.</summary>
    public bool IsVoter => Cluster.Voters.Any(voter => voter.Node.Id == Self.Id);

    /// <summary>Reads the membership file; null: the node belongs to no cluster yet.</summary>
    /// <exception cref="FormatException">The file is damaged, or was written by Redis.</exception>
    /// <exception cref="IOException">The membership file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not read the membership file.</exception>
    public static ManualClusterMembership? Read(IDisk disk, string path)
    {
        if (!disk.FileExists(path) || disk.ReadAllText(path) is not { Length: > 0 } text)
        {
            return null;
        }

        if (text[0] != '{')
        {
            throw new FormatException($"{path} belongs to a node of a Redis Cluster, which AkkaKv cannot join: name another file, and copy the keys");
        }

        var isOther = false;
        try
        {
            using var document = JsonDocument.Parse(text);
            var json = document.RootElement;
            isOther = json.GetProperty("format").GetString() != Format;
            if (isOther)
            {
                throw new FormatException();
            }

            var cluster = BootstrappedCluster.Parse(json.GetProperty("cluster"));
            var initialShard = json.GetProperty("first-place").GetString();
            var self = new ShardNode(json.GetProperty("host").GetString()!, json.GetProperty("port").GetInt32());
            return new ManualClusterMembership(self, json.GetProperty("bus-port").GetInt32(), cluster,
                cluster.Shards.FirstOrDefault(shard => shard.Name == initialShard))
            { Path = path };
        }
        catch (Exception problem) when (problem is JsonException or InvalidOperationException or KeyNotFoundException or FormatException)
        {
            throw new FormatException(isOther ? $"{path} was written by another version" : $"{path} is damaged: {StateFile.JoinAgainRemedy}", problem);
        }
    }

    /// <summary>Writes the membership file.</summary>
    /// <exception cref="IOException">The membership file cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not write the membership file.</exception>
    public void Write(IDisk disk, string path)
    {
        // Add the node's own shard to the stored list of shards if it is missing. A node that joins later may be assigned to a shard that did not exist when
        // the cluster was created.
        var cluster = InitialShard is null || Cluster.Shards.Any(shard => shard.Name == InitialShard.Name)
            ? Cluster
            : Cluster with { Shards = [.. Cluster.Shards, InitialShard] };
        var json = new JsonObject
        {
            ["format"] = Format,
            ["host"] = Self.Host,
            ["port"] = Self.Port,
            ["bus-port"] = BusPort,
            ["first-place"] = InitialShard?.Name,
            ["cluster"] = cluster.ToJson(),
        };
        DurableFiles.Write(disk, path, JsonSerializer.SerializeToUtf8Bytes(json));
    }
}

/// <summary>The state of a data node that is waiting for an operator to add it to a cluster.</summary>
/// <param name="File">The file in which the node's <see cref="ManualClusterMembership"/> will be stored.</param>
/// <param name="BusPort">The node's future cluster bus port.</param>
public sealed record PendingManualClusterMembership(string File, int BusPort);
