using AkkaKv.Node.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Node.Peers;

/// <summary>Looks up the hosts of the nodes that may become masters, so that routers and replicas can follow a failover while DNS is silent.</summary>
/// <param name="self">This node.</param>
/// <param name="local">Its roles.</param>
/// <param name="members">The other nodes.</param>
/// <param name="rejoin">Holds the node's view of the shards.</param>
/// <param name="machine">Its machine.</param>
internal sealed class AddressPrefetch(NodeAnnouncement self, LocalRoles local, ClusterNodes members, RejoinMemory rejoin, Machine machine)
{
    private const long IntervalMs = 30_000;

    /// <summary>While nodes come and go; a large cluster would otherwise flood the name server at its start.</summary>
    private const long IntervalAfterChangeMs = 2_000;

    private (ClusterView? View, int DataNodes) _fetched;
    private long _fetchedAtMs = long.MinValue / 2;

    /// <summary>To be called about once a second.</summary>
    public void Tick()
    {
        var current = (rejoin.Shards, members.With(RoleNames.Data).Count());
        var now = machine.Clock.MonotonicMs;
        if ((local.Router ?? local.Keyspace) is null || now - _fetchedAtMs < (current == _fetched ? IntervalMs : IntervalAfterChangeMs))
            return;
        (_fetched, _fetchedAtMs) = (current, now);
        machine.Network.PrefetchAddresses([.. Candidates(rejoin.Shards).Select(node => node.Host).Distinct()]);
    }

    /// <summary>Without shards nothing lists the replicas, but a node usually announces the same host to the cluster as to clients.</summary>
    private IEnumerable<HostPort> Candidates(ClusterView view) => view.Shards.Any()
        ? view.Shards.Where(shard => local.Router is not null || shard.Name == self.MasterName).SelectMany(shard => shard.Nodes).Select(node => node.Address)
        : members.With(RoleNames.Data);
}
