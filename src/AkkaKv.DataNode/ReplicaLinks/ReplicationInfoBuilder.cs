using AkkaKv.DataNode.Durability;
using AkkaKv.Engine.Host;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>Builds the replication facts for INFO, ROLE and the metrics.</summary>
internal static class ReplicationInfoBuilder
{
    /// <summary>Collects the node's replication facts; call inside the keyspace actor.</summary>
    /// <param name="history">The node's replication history.</param>
    /// <param name="replicas">The node's attached replicas.</param>
    /// <param name="master">The master that the node follows; null if the node is a master.</param>
    /// <param name="mayDiffer">Whether the node's data may differ from its master's.</param>
    /// <param name="fence">The node's write lease; null for a replica, or where no lease is needed.</param>
    /// <param name="failover">The state of a planned failover.</param>
    /// <param name="now">The current monotonic time in milliseconds.</param>
    public static ReplicationStatusInfo Create(
        ReplicationHistory history, AttachedReplicas replicas, MasterLinkStatus? master, bool mayDiffer, WriteFence? fence,
        PlannedFailoverState failover, long now)
    {
        var view = ReplicationHistoryView.Of(history);
        return new ReplicationStatusInfo
        {
            Master = master is null ? null : CreateMasterLinkInfo(master, view, mayDiffer, now),
            Replicas =
            [
                .. replicas.ListedReplicas.Views(now)
                    .Select(replica => new ConnectedReplicaInfo(replica.Address, replica.Port, replica.State.InfoName(), replica.Offset, replica.LagSeconds)),
            ],
            Observers = replicas.ObserverCount,
            Lease = fence is null ? null : new WriteLeaseInfo(fence.GetWritePermission(), fence.RemainingMs(), fence.Grants),
            FailoverState = failover.InfoName(),
            ReplicationId = view.Id.ToString(),
            ReplicationId2 = view.SecondId.ToString(),
            Offset = view.Offset,
            SecondOffset = view.SecondOffset,
            BacklogActive = view.BacklogActive,
            BacklogSize = view.BacklogSize,
            BacklogFirstByteOffset = view.BacklogFirstOffset,
            BacklogHistoryLength = view.BacklogLength,
            BufferBytes = history.Buffer.MemoryUsage,
            SyncFull = replicas.FullSyncCount,
            SyncPartialOk = replicas.PartialSyncs,
            SyncPartialErr = replicas.RefusedPartialSyncs,
        };
    }

    private static MasterLinkInfo CreateMasterLinkInfo(MasterLinkStatus view, ReplicationHistoryView history, bool mayDiffer, long now) => new()
    {
        Host = view.Host,
        Port = view.Port,
        State = view.State.RoleName(),
        LastIoSecondsAgo = view.LastIoSecondsAgo(now),
        SyncInProgress = view.State.IsSyncing(),
        SyncTotalBytes = view.Sync?.TotalBytes ?? 0,
        SyncReadBytes = view.Sync?.ReadBytes ?? 0,
        SyncLastIoSecondsAgo = view.LastIoSecondsAgo(now),
        DownSinceSeconds = view.DownSeconds(now),
        ReadOffset = history.Offset,
        MayDiffer = mayDiffer,
    };
}
