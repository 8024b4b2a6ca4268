using System.Net;
using AkkaKv.Engine.Cluster;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.DataNode;

/// <summary>Builds a data node's initial cluster state.</summary>
internal static class InitialClusterState
{
    /// <summary>Creates a data node's initial cluster state from its settings.</summary>
    public static ClusterState Of(NodeSettings settings, long nowMs)
    {
        var gateway = settings.Gateway;
        var isAnnounced = gateway.AnnounceHost.Length > 0;

        // A node that waits to be added to a cluster, and has no announced host, starts with the loopback address. It learns its real address from its clients'
        // connections.
        var host = settings.AwaitedCluster is not null && !isAnnounced ? IPAddress.Loopback.ToString() : gateway.ReachableHost;
        var self = new ShardNode(host, gateway.ReachablePort);
        var cluster = new ClusterState(settings.Replication.MasterName, self)
        {
            IsAssignedBySentinels = settings.AutoShards is not null || settings.AwaitedCluster is not null,
            Bootstrap = settings.AwaitedCluster is { } awaited ? new ClusterBootstrap(self, awaited.BusPort, nowMs) { IsAnnounced = isAnnounced } : null,
            AwaitsUsers = settings.AwaitedCluster is null,
            Bootstrapped = settings.Membership?.Cluster,
        };
        if (cluster.Bootstrap is { } gathering)
        {
            cluster.Learn(gathering.View());
        }

        return cluster;
    }
}
