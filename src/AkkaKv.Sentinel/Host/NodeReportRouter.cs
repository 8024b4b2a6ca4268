using AkkaKv.Cluster;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Host;

/// <summary>
/// Translates between cluster messages and the monitors: routes node reports to the monitors concerned, and sends the masters' addresses to the nodes.
/// </summary>
/// <param name="masters">The masters that the sentinel watches.</param>
/// <param name="peers">The other sentinels.</param>
/// <param name="shards">The sentinel's management of the shards; null if the cluster has no shards.</param>
/// <param name="ownNode">This node's actor, which forwards messages to the other nodes.</param>
internal sealed class NodeReportRouter(WatchedMasters masters, SentinelPeers peers, SentinelShardCoordinator? shards, IMailbox ownNode)
{
    /// <summary>
    /// Handles a node's announcement, and replies with the current master addresses in case the node missed a failover. In a sharded cluster the node is only
    /// told the master of its own shard.
    /// </summary>
    public void OnAnnouncement(NodeAnnouncement announcement, HostPort node, IMailbox sender)
    {
        shards?.Handle(announcement, node, sender);
        if (peers.OnAnnouncement(announcement, node) is { } found)
        {
            masters.TellAll(found);
        }

        if (announcement.ViewDigest is null)
        {
            foreach (var master in masters.Announcements)
            {
                sender.Post(Translate(master));
            }
        }
        else if (masters.AnnouncementOf(announcement.MasterName) is { } own)
        {
            sender.Post(Translate(own));
        }

        if (announcement.ViewDigest is { } knows && shards?.Slots.UpdateFor(knows) is { } news)
        {
            sender.Post(news);
        }
    }

    /// <summary>Handles a data node's status report.</summary>
    public void OnStatus(DataNodeStatus status)
    {
        shards?.Handle(status);
        var news = Translate(status);
        masters.TellAbout(news.Address, news.MasterAddress, new NodeStatusArrived(news));
    }

    /// <summary>Handles a report from a data node or router that knows of newer failovers than this sentinel does.</summary>
    public void OnNewerShardLayout(ShardLayoutUpdate told)
    {
        foreach (var shard in told.Shards)
        {
            masters.Find(shard.Name)?.Post(new NewerConfigurationReported(shard.Master.Address, shard.Epoch));
        }
    }

    /// <summary>Handles a notice that a data node is alive, but too busy to answer PING.</summary>
    public void OnBusy(BusyNodeHeartbeat node)
    {
        var address = new HostPort(node.Host, node.Port);
        masters.TellAbout(address, master: null, new NodeBusyReported(address, node.RunId, node.ForMs));
    }

    /// <summary>Handles a master's load report.</summary>
    public void OnLoad(ShardLoadReport told)
    {
        foreach (var message in shards?.Handle(told) ?? [])
        {
            ownNode.Post(message);
        }
    }

    /// <summary>Records the updated status summary that the sentinel's monitor of one master has sent.</summary>
    public void OnSummary(MasterSummaryChanged changed)
    {
        masters.Update(changed.Summary);
        shards?.Handle(changed.Summary);
    }

    /// <summary>Announces the new master that a monitor has reported.</summary>
    public void OnMaster(AnnounceMaster master)
    {
        masters.Update(master);
        ownNode.Post(Translate(master));
    }

    /// <summary>Tells the cluster's nodes that a running master is about to hand its role over to a replica.</summary>
    public void OnHandover(AnnounceHandover handover) => ownNode.Post(new UpcomingHandoverAnnouncement(handover.MasterName));

    private static DataNodeReplicationStatus Translate(DataNodeStatus status) => new(
        new HostPort(status.Host, status.Port),
        status.RunId,
        status.IsMaster ? InstanceRole.Master : InstanceRole.Replica,
        status.MasterHost.Length > 0 ? new HostPort(status.MasterHost, status.MasterPort) : null,
        status.LinkUp,
        0,
        status.Offset,
        status.Priority)
    {
        MayDiffer = status.MayDiffer,
        CannotWrite = status.CannotWrite,
        HasLostLease = status.HasLostLease,
        NodeTimeoutMs = status.NodeTimeoutMs,
        Quorum = QuorumReport.TryRead(status.Quorum),
    };

    private static MasterChanged Translate(AnnounceMaster master) => new(master.MasterName, master.Address.Host, master.Address.Port, master.ConfigEpoch);
}
