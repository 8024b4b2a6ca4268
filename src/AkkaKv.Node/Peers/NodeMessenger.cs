using AkkaKv.Cluster;
using AkkaKv.Node.Identity;
using AkkaKv.Protocol;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Node.Peers;

/// <summary>
/// Sends messages to other nodes, selected by role or by shard. A node that belongs to another cluster is sent only the messages in which this node announces
/// itself.
/// </summary>
internal sealed class NodeMessenger(IClusterLinks links, ClusterNodes members, PersistedClusterState? memory)
{
    /// <summary>Whether the given node has announced a cluster id that differs from this node's.</summary>
    public bool IsForeign(HostPort node) => memory?.Foreign.Has(node) == true;

    /// <summary>Whether a message comes from another cluster.</summary>
    public bool IsForeign(NodeMessage message, HostPort sender) =>
        IsForeign(sender) || (message is SentinelPushMessage news && memory is not null && ClusterIds.Conflict(memory.Record.ClusterId, news.ClusterId));

    /// <summary>Sends a message to one node.</summary>
    public void Tell(HostPort node, NodeMessage message)
    {
        if (message is NodeAnnouncement || !IsForeign(node))
        {
            links.At(node, ActorNames.Node)
                .Post(message is SentinelPushMessage news && memory is not null ? news with { ClusterId = memory.Record.ClusterId } : message);
        }
    }

    /// <summary>Sends a message to the members that have the given role.</summary>
    public void TellRole(string role, NodeMessage message)
    {
        foreach (var node in members.With(role))
        {
            Tell(node, message);
        }
    }

    /// <summary>Sends a message to the data nodes, except those known to belong to another shard.</summary>
    public void TellShard(string shardName, NodeMessage message)
    {
        foreach (var node in members.MayHave(shardName))
        {
            Tell(node, message);
        }
    }

    /// <summary>
    /// Returns the other sentinels among the cluster members or, if there are none, the seed nodes, which may be sentinels. A restarted master needs this
    /// fallback: it gets its lease before it has rejoined the cluster, but cannot serve the slots of an interrupted slot move until a sentinel has cancelled
    /// the move.
    /// </summary>
    public List<HostPort> FindSentinels() => members.With(RoleNames.Sentinel).Any()
        ? [.. members.With(RoleNames.Sentinel)]
        : [.. links.Seeds.Where(seed => seed != links.Self && !members.Has(seed))];

    /// <summary>Sends a message to the seed nodes, whether they are members or not.</summary>
    public void TellSeeds(NodeMessage message)
    {
        foreach (var seed in links.Seeds.Where(seed => seed != links.Self))
        {
            Tell(seed, message);
        }
    }
}
