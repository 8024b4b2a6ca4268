using AkkaKv.Cluster;
using AkkaKv.Network;
using AkkaKv.Node.Identity;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Peers;

/// <summary>Passes the sentinels' updates about shards and masters to this node's keyspace and router.</summary>
/// <param name="self">This node's announcement, with its roles and address.</param>
/// <param name="local">The actors of this node.</param>
/// <param name="memory">The node's persisted cluster state, used to reject slot maps that contradict it; null on a router.</param>
/// <param name="rejoin">Stores what this node currently knows about the shards and the slot map.</param>
/// <param name="network">The network, used to compare host names.</param>
/// <param name="forgotten">
/// Decides when this node accepts a master whose epoch is older than the one it knows, because the sentinels have forgotten a failover.
/// </param>
internal sealed class TopologyUpdater(
    NodeAnnouncement self, LocalRoleMailboxes local, PersistedClusterState? memory, RejoinState rejoin,
    INetwork network, ForgottenFailoverDetector forgotten)
{
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Handles a sentinel's update of the slot map or the shards.</summary>
    public void OnShards(ShardLayoutUpdate told, HostPort node, IMailbox sentinel)
    {
        var known = rejoin.Shards;
        var view = (told.Map is { } map && memory?.Accept(map) != false ? known.With(map) : known).With(told.Shards);
        if (told.IsWhole)
        {
            view = view.Only(told.Shards);
        }

        if (told.IsWhole && view.NewerThan(told.Shards).Count > 0 && forgotten.OnOlderEpoch(node))
        {
            view = view.Replace(told.Shards);
        }

        if (view != known)
        {
            rejoin.Shards = view;
            local.Keyspace?.Post(view);
            local.Router?.Post(view);
        }

        // If this node knows newer shard epochs than the sentinel, send those shards back to it. A sentinel that lost its state restarts its epochs at 0, and
        // this node would otherwise ignore all its updates.
        if (told.IsWhole && view.NewerThan(told.Shards) is { Count: > 0 } newer)
        {
            sentinel.Post(new ShardLayoutUpdate(null, newer));
        }
    }

    /// <summary>Notifies the keyspace of its shard's master, and of whether that is this node under any of its names or addresses.</summary>
    public void OnMasterChanged(MasterChanged change)
    {
        if (local.Keyspace is not { } keyspace || (self.ViewDigest is not null && change.MasterName != self.MasterName))
        {
            return;
        }

        if (change.Port != self.Port)
        {
            Tell(isSelf: false);
        }
        else if (change.Host == self.Host)
        {
            Tell(isSelf: true);
        }
        else
        {
            network.AreSameHost(change.Host, self.Host, LookupTimeout, Tell);
        }

        void Tell(bool isSelf)
        {
            rejoin.IsOtherMasterNamed = !isSelf;
            keyspace.Post(new MasterNamedBySentinel(change, isSelf));
        }
    }
}
