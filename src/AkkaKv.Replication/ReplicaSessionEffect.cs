namespace AkkaKv.Replication;

/// <summary>
/// An action that a <see cref="ReplicaSession"/> asks the data node to perform on its connection to a replica. Actions must be performed in the order given.
/// </summary>
public abstract record ReplicaSessionEffect
{
    private ReplicaSessionEffect()
    {
    }

    /// <summary>Send these bytes to the replica.</summary>
    public sealed record SendBytesToReplica(ReadOnlyMemory<byte> Bytes) : ReplicaSessionEffect;

    /// <summary>Send the snapshot, and report <see cref="ReplicaSessionInput.SnapshotSent"/> after its last byte.</summary>
    public sealed record SendSnapshot : ReplicaSessionEffect
    {
        public static readonly SendSnapshot Instance = new();
    }

    /// <summary>Start sending the replication stream from the replica's cursor.</summary>
    public sealed record StartReplicationStream : ReplicaSessionEffect
    {
        public static readonly StartReplicationStream Instance = new();
    }

    /// <summary>Tells the host that the replica's synchronisation state, as shown by INFO and ROLE, has changed.</summary>
    public sealed record ReplicaStateChanged(ReplicaState State) : ReplicaSessionEffect;

    /// <summary>
    /// Tells the host that the replica has confirmed the replication stream up to the given offset. The same offset may be reported repeatedly.
    /// </summary>
    public sealed record ReplicaOffsetAcknowledged(long Offset) : ReplicaSessionEffect;

    /// <summary>Close the connection to the replica.</summary>
    /// <param name="Reason">Why the replica's connection is closed, for the log.</param>
    /// <param name="AfterSending">Whether the queued bytes must be sent before closing.</param>
    public sealed record CloseReplicaLink(string Reason, bool AfterSending) : ReplicaSessionEffect;
}
