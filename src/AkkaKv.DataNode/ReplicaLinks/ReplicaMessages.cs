using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>A message to the actor that feeds a replica.</summary>
internal abstract record ReplicaActorMessage
{
    private ReplicaActorMessage()
    {
    }

    /// <summary>
    /// Tells the actor that feeds a replica how the replica's PSYNC was decided and where to start reading the replication stream. Sent immediately for a
    /// partial resynchronisation, otherwise when the snapshot begins.
    /// </summary>
    internal sealed record BeginReplicaSync(ReplicaSessionInput.PsyncDecided Decided, ReplicationCursor Cursor, BacklogRemainder? FromDisk)
        : ReplicaActorMessage;

    /// <summary>Refuses the replica's PSYNC with the given error.</summary>
    internal sealed record RefuseReplicaSync(string Error) : ReplicaActorMessage;

    /// <summary>Notifies the replica's actor that the replication stream has new bytes.</summary>
    internal sealed record ReplicationStreamAppended : ReplicaActorMessage
    {
        public static readonly ReplicationStreamAppended Instance = new();
    }

    /// <summary>Delivers the next chunk of the snapshot to the actor that feeds a replica, which has asked for it.</summary>
    internal sealed record SnapshotChunk(OutputBuffer Bytes, bool IsLast) : ReplicaActorMessage;

    /// <summary>Notifies the replica's actor that the replica has confirmed the replication stream up to an offset.</summary>
    internal sealed record OffsetAcknowledged(long Offset) : ReplicaActorMessage;

    /// <summary>Notifies the replica's actor that all queued bytes have been sent.</summary>
    internal sealed record SendQueueDrained : ReplicaActorMessage
    {
        public static readonly SendQueueDrained Instance = new();
    }

    /// <summary>An operation on the snapshot's temporary file has ended.</summary>
    internal sealed record SpoolOperationEnded(Action Next) : ReplicaActorMessage;

    /// <summary>The next piece of a <see cref="BacklogRemainder"/> was read; null if it could not be.</summary>
    internal sealed record BacklogPieceRead(ReadOnlyMemory<byte>? Bytes) : ReplicaActorMessage;

    /// <summary>The periodic timer message of the replica's actor.</summary>
    internal sealed record ReplicaTimerTick : ReplicaActorMessage
    {
        public static readonly ReplicaTimerTick Instance = new();
    }
}
