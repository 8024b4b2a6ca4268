using System.Net;
using AkkaKv.Commands.Cluster;
using AkkaKv.Sentinel;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Node.DataNode;

/// <summary>What a data node knows of its cluster when it starts.</summary>
internal static class StartingCluster
{
    /// <summary>Begins with what the settings say.</summary>
    public static ClusterState Of(NodeSettings settings, long nowMs)
    {
        var gateway = settings.Gateway;
        var isAnnounced = gateway.AnnounceHost.Length > 0;

        // One that waits to be put into a cluster learns from its clients where it is reached.
        var host = settings.AwaitedCluster is not null && !isAnnounced ? IPAddress.Loopback.ToString() : gateway.ReachableHost;
        var self = new ShardNode(host, gateway.ReachablePort);
        var cluster = new ClusterState(settings.Replication.MasterName, self, new SentinelTimings().LeaseMaxMs)
        {
            IsArranged = settings.FoundShards is not null || settings.AwaitedCluster is not null,
            Gathering = settings.AwaitedCluster is { } awaited ? new Gathering(self, awaited.BusPort, nowMs) { IsAnnounced = isAnnounced } : null,
            SettingsWait = settings.AwaitedCluster is null ? new SettingsWait() : null,
            Founded = settings.Membership?.Cluster,
        };
        if (cluster.Gathering is { } gathering)
            cluster.Learn(gathering.View());
        return cluster;
    }
}
