using AkkaKv.Cluster;
using AkkaKv.Network;
using AkkaKv.Protocol;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Node.Peers;

/// <summary>Resolves the host names of possible future masters in advance, so that routers and replicas can follow a failover during a DNS outage.</summary>
/// <param name="self">This node's announcement, with its roles and address.</param>
/// <param name="local">The actors of this node's roles.</param>
/// <param name="members">The other nodes of the cluster.</param>
/// <param name="rejoin">Provides this node's current knowledge of the shards and their nodes.</param>
/// <param name="machine">The node's clock and network.</param>
internal sealed class FailoverDnsPrefetcher(NodeAnnouncement self, LocalRoleMailboxes local, ClusterNodes members, RejoinState rejoin, MachineServices machine)
{
    private const long IntervalMs = 30_000;

    /// <summary>
    /// The minimum interval between DNS prefetches while nodes join or leave. A large cluster would otherwise flood the name server at startup.
    /// </summary>
    private const long IntervalAfterChangeMs = 2_000;

    private (ClusterView? View, int DataNodes) _fetched;
    private long _fetchedAtMs = long.MinValue / 2;

    /// <summary>Resolves the host names of possible future masters again when due. Called about once a second.</summary>
    public void Tick()
    {
        var current = (rejoin.Shards, members.With(RoleNames.Data).Count());
        var now = machine.Clock.MonotonicMs;
        if ((local.Router ?? local.Keyspace) is null || now - _fetchedAtMs < (current == _fetched ? IntervalMs : IntervalAfterChangeMs))
        {
            return;
        }

        (_fetched, _fetchedAtMs) = (current, now);
        machine.Network.PrefetchAddresses([.. Candidates(rejoin.Shards).Select(node => node.Host).Distinct()]);
    }

    /// <summary>
    /// In a cluster without shards there is no list of the replicas' client addresses, but a node usually uses the same host name for cluster membership as for
    /// clients.
    /// </summary>
    private IEnumerable<HostPort> Candidates(ClusterView view) => view.Shards.Any()
        ? view.Shards.Where(shard => local.Router is not null || shard.Name == self.MasterName).SelectMany(shard => shard.Nodes).Select(node => node.Address)
        : members.With(RoleNames.Data);
}
