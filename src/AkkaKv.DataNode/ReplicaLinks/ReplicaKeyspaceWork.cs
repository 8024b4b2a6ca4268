using AkkaKv.Persistence.Files;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>A work item that a replica's actor posts to the keyspace actor.</summary>
internal abstract class ReplicaKeyspaceWork(AttachedReplicas replicas) : IKeyspaceWorkItem
{
    protected AttachedReplicas Replicas { get; } = replicas;

    public abstract void Execute(KeyspaceWorkContext turn);

    /// <summary>The replica's state, as INFO shows it, has changed.</summary>
    internal sealed class ReplicaStateUpdate(AttachedReplicas replicas, SharedReplicaLinkState feed, ReplicaState state) : ReplicaKeyspaceWork(replicas)
    {
        public override void Execute(KeyspaceWorkContext turn) => Replicas.ChangeState(feed, state);
    }

    /// <summary>Asks the keyspace actor for the next chunk of the snapshot being sent to a replica, because the connection has room for more data.</summary>
    internal sealed class SnapshotChunkRequest(AttachedReplicas replicas, SharedReplicaLinkState feed) : ReplicaKeyspaceWork(replicas)
    {
        public override void Execute(KeyspaceWorkContext turn) => Replicas.SyncsOf(feed).Ready(feed, turn.EarnedNanoseconds);
    }

    /// <summary>Reports the result of probing which commands and data types a Redis replica supports.</summary>
    internal sealed class ReplicaCapabilitiesDetected(
        AttachedReplicas replicas, SharedReplicaLinkState feed, ReceiverFormatSupport? dialect, PendingPsync request)
        : ReplicaKeyspaceWork(replicas)
    {
        public override void Execute(KeyspaceWorkContext turn) => Replicas.BeginInDialect(feed, dialect, request);
    }

    /// <summary>Reports the offset at which sending to a replica stopped because the replica would not understand the next command.</summary>
    internal sealed class UnsupportedCommandFound(AttachedReplicas replicas, SharedReplicaLinkState feed, IncompatibleKey obstacle, long offset)
        : ReplicaKeyspaceWork(replicas)
    {
        public override void Execute(KeyspaceWorkContext turn) => Replicas.Refusals.Disconnected(feed, obstacle, offset);
    }

    /// <summary>Continues the cleanup of an abandoned snapshot.</summary>
    internal sealed class CleanUpAbandonedSnapshot(AttachedReplicas replicas, ChunkedRdbSnapshotWriter snapshot) : ReplicaKeyspaceWork(replicas)
    {
        public override void Execute(KeyspaceWorkContext turn) => Replicas.FullSyncs.Clear(snapshot, turn.EarnedNanoseconds);
    }

    /// <summary>Reports that a replica's actor has ended and no longer uses the state that it shares with the keyspace.</summary>
    internal sealed class ReplicaActorStopped(AttachedReplicas replicas, SharedReplicaLinkState feed) : ReplicaKeyspaceWork(replicas)
    {
        public override void Execute(KeyspaceWorkContext turn) => Replicas.Release(feed);
    }
}
