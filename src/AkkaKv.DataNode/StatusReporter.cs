using AkkaKv.Cluster;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine;
using AkkaKv.Node.Peers;

namespace AkkaKv.DataNode;

/// <summary>
/// Reports the node's status to the sentinels on every change, including the offset, so that they choose a master by current offsets. The report is also
/// repeated periodically, because messages may be lost.
/// </summary>
internal sealed class StatusReporter(DataNodeContext context, CommandEngine engine, ReplicationController replication, CopyMemoryLimit memory)
{
    private DataNodeStatus? _reported;
    private long _reportedAt;
    private (QuorumReport? Report, string Text) _quorum = (null, "");
    private bool _wasFailingOver;

    /// <summary><c>cluster-node-timeout</c>, if an operator has set it; else 0.</summary>
    public long NodeTimeoutMs { get; set; }

    /// <summary>Sends a status report to the sentinels if a report is due.</summary>
    public void Report()
    {
        if (!context.Settings.Cluster.Enabled)
        {
            return;
        }

        // When a planned failover begins, tell the routers to hold new requests until there is a new master. If a sentinel requested the failover, it has
        // already told them.
        if (replication.IsFailingOver && !_wasFailingOver)
        {
            context.Shell.Announcer.Post(new UpcomingHandoverAnnouncement(context.ShardName));
        }

        _wasFailingOver = replication.IsFailingOver;

        var (status, now) = (ReadStatus(), context.MonotonicMs);
        if (status == _reported && now - _reportedAt < NodeAnnouncer.RepeatInterval.TotalMilliseconds)
        {
            return;
        }

        (_reported, _reportedAt) = (status, now);
        context.Shell.Announcer.Post(status);
    }

    /// <summary>
    /// Reads the node's status for the sentinels. This method runs at every tick of the server's periodic timer, so it gathers much less than INFO does.
    /// </summary>
    private DataNodeStatus ReadStatus()
    {
        var master = replication.Upstream;
        if (replication.Quorum.Report is var quorum && quorum != _quorum.Report)
        {
            _quorum = (quorum, quorum?.ToString() ?? "");
        }

        return new DataNodeStatus(
            context.Settings.Gateway.ReachableHost,
            context.Settings.Gateway.ReachablePort,
            engine.Server.Facts.RunId,
            IsMaster: master is null,
            master?.Host ?? "",
            master?.Port ?? 0,
            LinkUp: replication.IsMasterLinkUp,
            replication.Offset,
            engine.Settings.PromotionPriority(engine.Cluster is not null))
        {
            MayDiffer = replication.MayDiffer,
            Quorum = _quorum.Text,
            CannotWrite = engine.Server.CannotWrite,
            HasLostLease = replication.HasLostLease,
            Hostname = engine.Settings.Get(Setting.ClusterAnnounceHostname),
            NodeTimeoutMs = NodeTimeoutMs,
            Zone = engine.Settings.Get(Setting.AvailabilityZone),
            MaxMemory = engine.Settings.MaxMemory,
            Allowance = replication.IsMasterLinkUp ? memory.Allowance : null,
            SocketThreads = context.Machine.Network.SocketThreads,
        };
    }
}
