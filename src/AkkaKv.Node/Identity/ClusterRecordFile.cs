using System.Security.Cryptography;
using System.Text;
using AkkaKv.Cluster;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Node.Identity;

/// <summary>The file of a process's <see cref="ClusterRecord"/>, in its own directory.</summary>
/// <param name="disk">The disk that holds cluster.json.</param>
/// <param name="directory">The directory that holds cluster.json.</param>
internal sealed class ClusterRecordFile(IDisk disk, string directory)
{
    /// <summary>The name of the file that stores the cluster id and the slot map.</summary>
    public const string Name = "cluster.json";

    private readonly StateFile _file = new(disk, directory, Name);

    /// <summary>The path of cluster.json, the file that stores the cluster id and the slot map.</summary>
    public string FilePath => _file.FilePath;

    /// <summary>Reads the saved cluster id and slot map from cluster.json.</summary>
    /// <param name="membership">
    /// This node's membership in a cluster created manually with redis-cli; null if it has none. The cluster id is derived from that cluster's random secret,
    /// which never changes. A different id in cluster.json is stale: the operator has since removed the node's cluster-config-file to form a new cluster, as in
    /// Redis.
    /// </param>
    /// <exception cref="NodeStartException">The file cluster.json is damaged or cannot be read.</exception>
    public ClusterRecord Read(ManualClusterMembership? membership)
    {
        try
        {
            var record = _file.Read() is { } bytes ? ClusterRecord.Decode(bytes) : ClusterRecord.Blank;
            if (membership is null)
            {
                return record;
            }

            var id = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"akkakv cluster id\n{membership.Cluster.Secret}")))[..ClusterIds.Length];
            return record.ClusterId == id ? record : new ClusterRecord(id, null);
        }
        catch (NotSupportedException problem)
        {
            throw new NodeStartException($"akkakv.data-dir: {FilePath} cannot be used: {problem.Message}. Start the newer release", problem);
        }
        catch (FormatException problem)
        {
            throw new NodeStartException(
                $"akkakv.data-dir: {FilePath} is damaged: if this node belongs to the cluster that it is configured for, "
                    + "remove the file, and the node learns its content again",
                problem);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new NodeStartException(
                $"akkakv.data-dir: {FilePath} cannot be read: {problem.Message}. If this node belongs to the cluster that it is configured for, "
                    + $"remove the file: the node learns its content again",
                problem);
        }
    }

    /// <summary>Durably replaces the contents of cluster.json. Returns an error message, or null on success.</summary>
    public string? Write(ClusterRecord record)
    {
        try
        {
            _file.Write(record.Encode());
            return null;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return problem.Message;
        }
    }
}
