namespace AkkaKv.Replication;

/// <summary>An action that a <see cref="FullSyncQueue"/> asks its host to perform, in order.</summary>
public abstract record FullSyncEffect
{
    private FullSyncEffect()
    {
    }

    /// <summary>
    /// Tells the host to start a snapshot for the full resynchronisation of these replicas. If it cannot take one now, it must call
    /// <see cref="FullSyncQueue.BeginFailed"/>.
    /// </summary>
    public sealed record BeginFullSyncSnapshot(IReadOnlyList<long> Replicas) : FullSyncEffect;

    /// <summary>
    /// Tells the host to write the next chunk of the snapshot, send it to the listed replicas, and then call <see cref="FullSyncQueue.Written"/>.
    /// </summary>
    public sealed record WriteSnapshotPiece(IReadOnlyList<long> Replicas) : FullSyncEffect;

    /// <summary>
    /// Tells the host to close a replica's connection. The replica has already been removed from the queue, so the host need not call
    /// <see cref="FullSyncQueue.Leave"/>.
    /// </summary>
    public sealed record DisconnectReplica(long Replica, string Reason) : FullSyncEffect;

    /// <summary>Abandon the snapshot, because no replica is left to receive it.</summary>
    public sealed record AbandonSnapshot : FullSyncEffect
    {
        public static readonly AbandonSnapshot Instance = new();
    }
}
