using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.Node.ReplicaLinks;

/// <summary>A message to the actor that feeds a replica.</summary>
internal abstract record ReplicaMessage
{
    private ReplicaMessage()
    {
    }

    /// <summary>
    /// Tells the actor that feeds a replica how the replica's PSYNC was decided and where to start reading the replication stream. Sent immediately for a
    /// partial resynchronisation, otherwise when the snapshot begins.
    /// </summary>
    internal sealed record BeginReplicaSync(ReplicaInput.PsyncDecided Decided, ReplicationCursor Cursor) : ReplicaMessage;

    /// <summary>Refuses the replica's PSYNC with the given error.</summary>
    internal sealed record RefuseReplicaSync(string Error) : ReplicaMessage;

    /// <summary>Notifies the replica's actor that the replication stream has new bytes.</summary>
    internal sealed record StreamAppended : ReplicaMessage
    {
        public static readonly StreamAppended Instance = new();
    }

    /// <summary>Delivers the next chunk of the snapshot to the actor that feeds a replica, which has asked for it.</summary>
    internal sealed record SnapshotChunk(OutputBuffer Bytes, bool IsLast) : ReplicaMessage;

    /// <summary>Notifies the replica's actor that the replica has confirmed the replication stream up to an offset.</summary>
    internal sealed record OffsetAcknowledged(long Offset) : ReplicaMessage;

    /// <summary>Notifies the replica's actor that all queued bytes have been sent.</summary>
    internal sealed record SendQueueDrained : ReplicaMessage
    {
        public static readonly SendQueueDrained Instance = new();
    }

    /// <summary>The periodic timer message of the replica's actor.</summary>
    internal sealed record ReplicaTimerTick : ReplicaMessage
    {
        public static readonly ReplicaTimerTick Instance = new();
    }
}
