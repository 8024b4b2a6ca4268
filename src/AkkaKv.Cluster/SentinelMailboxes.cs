using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Cluster;

/// <summary>The sentinels that a data node sends messages to: every cluster member with the sentinel role, plus the seed nodes.</summary>
/// <remarks>
/// Seed nodes are included so that a restarted data node can reach the sentinels before it rejoins the cluster. After a kill, it rejoins only when the others
/// agree that its former process is gone. That can take ten seconds, and the node may be master long before then. A seed node that is not a sentinel drops the
/// messages.
/// </remarks>
internal sealed class SentinelMailboxes(IClusterLinks links)
{
    private readonly Dictionary<HostPort, IMailbox> _sentinels = links.Seeds.Distinct().ToDictionary(seed => seed, seed => links.At(seed, ActorNames.Sentinel));

    /// <summary>The mailboxes of all sentinels.</summary>
    public IEnumerable<IMailbox> All => _sentinels.Values;

    /// <summary>Records a cluster member's new status. Returns true if the member is a sentinel that was not known before.</summary>
    public bool Observe(HostPort node, IReadOnlyList<string> roles, ClusterMemberStatus status)
    {
        if (status is ClusterMemberStatus.Removed or ClusterMemberStatus.Exiting or ClusterMemberStatus.Leaving)
        {
            if (!links.Seeds.Contains(node))
            {
                _sentinels.Remove(node);
            }

            return false;
        }
        return roles.Contains(RoleNames.Sentinel) && _sentinels.TryAdd(node, links.At(node, ActorNames.Sentinel));
    }

    /// <summary>Sends a message to every sentinel.</summary>
    public void TellAll(object message)
    {
        foreach (var sentinel in _sentinels.Values)
        {
            sentinel.Post(message);
        }
    }
}
