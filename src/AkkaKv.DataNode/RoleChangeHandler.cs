using AkkaKv.Cluster;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.DataNode.Saving;
using AkkaKv.Engine.Host;
using AkkaKv.Node.Peers;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode;

/// <summary>
/// Applies the role that the sentinels give this node (<see cref="StaleMasterPolicy"/> decides), and refuses clients until the node has both its data and its
/// role.
/// </summary>
internal sealed class RoleChangeHandler(DataNodeContext context, ReplicationController replication, StartupDataLoader startup, DataNodeServerControl server)
{
    private readonly long _createdAtMs = context.Machine.Clock.UnixMs();
    private readonly StaleMasterPolicy _staleMasterPolicy = new(
        context.ShardName,
        startsAsMaster: context.Settings.Cluster.Enabled && context.Settings.Replication.ReplicaOf is null
            && context.Settings.Replication.RoleWait > TimeSpan.Zero,
        context.MonotonicMs + (long)context.Settings.Replication.RoleWait.TotalMilliseconds);

    /// <inheritdoc cref="StaleMasterPolicy.Promoted"/>
    public void Promoted(string host, int port) => _staleMasterPolicy.Promoted(host, port);

    /// <summary>Clients are answered LOADING while the data are loaded, after that has failed, and while the master is not known.</summary>
    public void ShowLoading() =>
        server.Loading = startup.Facts ?? (_staleMasterPolicy.IsPending || startup.HasFailed ? new LoadingProgressInfo(_createdAtMs, 0, 0) : null);

    /// <summary>Called when the startup load has ended.</summary>
    public void OnLoaded()
    {
        if (!_staleMasterPolicy.IsPending)
        {
            replication.ConfirmMaster();
        }

        ShowLoading();
    }

    /// <summary>Lets this node serve as master, as configured, if no sentinel has named a master in time. Called several times a second.</summary>
    public void Cron()
    {
        if (_staleMasterPolicy.GiveUpWaiting(context.MonotonicMs))
        {
            context.Log.Warning("No sentinel has named a master in time: this node serves as master, as configured");
            replication.ConfirmMaster();
        }

        ShowLoading();
    }

    /// <summary>Handles a sentinel's notice that names the master.</summary>
    public void OnMasterNamed(MasterNamedBySentinel heard)
    {
        // While this replica is still loading its data, ignore a sentinel's notice that it is the master. The sentinels repeat the notice.
        if (heard.IsSelf && replication.IsReplica && startup.Facts is not null)
        {
            return;
        }

        var change = heard.Change;
        var verdict = _staleMasterPolicy.OnMasterNotice(change, heard.IsSelf, replication.IsReplica);
        if (verdict != MasterNoticeReaction.Stay)
        {
            ShowLoading();
        }

        switch (verdict)
        {
            case MasterNoticeReaction.ServeAsMaster:
                replication.ConfirmMaster();
                context.Log.Info("The sentinels confirm this node as the master, epoch {0}", change.ConfigEpoch);
                break;
            case MasterNoticeReaction.TakeRole:
                context.Log.Info(
                    "The sentinels name this node as the master, epoch {0}: it was promoted after its configuration was written", change.ConfigEpoch);
                replication.ReplicaOf(null, 0);
                break;
            case MasterNoticeReaction.Follow:
                context.Log.Info(
                    "The sentinels name {0} as the master, epoch {1}: this node becomes its replica", new HostPort(change.Host, change.Port),
                    change.ConfigEpoch);
                replication.ReplicaOf(change.Host, change.Port);
                break;
        }
    }

    /// <summary>Applies the sentinels' new list of a shard's quorum members. Ignored unless this node is that shard's master.</summary>
    public void OnQuorumNodes(QuorumNodesUpdate told)
    {
        if (!replication.IsReplica && told.ShardName == context.ShardName && replication.Quorum.DeclareBySentinel(told.Nodes) is { } problem)
        {
            context.Log.Warning("Cannot change the quorum members to {0} as the sentinels request: {1}", told.Nodes, problem);
        }
    }
}
