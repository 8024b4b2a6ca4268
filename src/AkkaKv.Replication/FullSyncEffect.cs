namespace AkkaKv.Replication;

/// <summary>An action that a <see cref="FullSyncQueue"/> asks its host to perform, in order.</summary>
public abstract record FullSyncEffect
{
    private FullSyncEffect()
    {
    }

    /// <summary>Begin a snapshot for these replicas. If none can be taken now, call <see cref="FullSyncQueue.BeginFailed"/>.</summary>
    public sealed record BeginFullSyncSnapshot(IReadOnlyList<long> Replicas) : FullSyncEffect;

    /// <summary>Write the snapshot's next piece, send it to the listed replicas, and call <see cref="FullSyncQueue.Written"/>.</summary>
    public sealed record WriteSnapshotPiece(IReadOnlyList<long> Replicas) : FullSyncEffect;

    /// <summary>Close the link of a replica; <see cref="FullSyncQueue.Leave"/> was done already.</summary>
    public sealed record DisconnectReplica(long Replica, string Reason) : FullSyncEffect;

    /// <summary>Abandon the snapshot, because no replica is left to receive it.</summary>
    public sealed record AbandonSnapshot : FullSyncEffect
    {
        public static readonly AbandonSnapshot Instance = new();
    }
}
