using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Node.Peers;

/// <summary>The other nodes of the cluster, with their roles and shards.</summary>
/// <remarks>
/// A restarted node has the address of its former process, and the cluster may report the new process before it removes the old one. The uid tells the two
/// apart.
/// </remarks>
internal sealed class ClusterNodes
{
    private readonly Dictionary<HostPort, (long Uid, string[] Roles)> _nodes = [];
    private readonly Dictionary<HostPort, string> _shards = [];

    /// <summary>The nodes that have the given role.</summary>
    public IEnumerable<HostPort> With(string role) => _nodes.Where(node => node.Value.Roles.Contains(role)).Select(node => node.Key);

    /// <summary>Whether a node is a member of the cluster.</summary>
    public bool Has(HostPort node) => _nodes.ContainsKey(node);

    /// <summary>The name of the shard that a node has announced it belongs to; null if it has announced none.</summary>
    public string? ShardOf(HostPort node) => _shards.GetValueOrDefault(node);

    /// <summary>The data nodes that have a copy of a shard, or have not said which they have.</summary>
    public IEnumerable<HostPort> MayHave(string shardName)
    {
        var holders = _shards.Where(node => node.Value == shardName).Select(node => node.Key.WithCopy(0)).ToHashSet();
        return With(RoleNames.Data).Where(node => holders.Contains(node) || !_shards.ContainsKey(node));
    }

    /// <summary>Records the shard that a node has announced.</summary>
    public void SetShard(HostPort node, string shardName) => _shards[node] = shardName;

    /// <summary>Records a cluster member. Returns false if the member was already known.</summary>
    public bool Add(HostPort node, long uid, IEnumerable<string> roles)
    {
        if (_nodes.TryGetValue(node, out var known) && known.Uid == uid)
        {
            return false;
        }

        _nodes[node] = (uid, [.. roles]);

        // Forget the shard recorded for this address, because the previous process at the address may have belonged to a different shard.
        _shards.Remove(node);
        return true;
    }

    /// <summary>Removes a member. Returns false if it was not known, or a new process already has its address.</summary>
    public bool Remove(HostPort node, long uid)
    {
        if (_nodes.TryGetValue(node, out var known) && known.Uid != uid)
        {
            return false;
        }

        _shards.Remove(node);
        return _nodes.Remove(node);
    }
}
