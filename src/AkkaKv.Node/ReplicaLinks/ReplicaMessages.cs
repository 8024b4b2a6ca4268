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
    /// The decision on the replica's PSYNC, and its cursor on the stream. Sent at once for a partial resynchronisation, otherwise when the snapshot begins.
    /// </summary>
    internal sealed record Begin(ReplicaInput.Decided Decided, ReplicationCursor Cursor) : ReplicaMessage;

    /// <summary>Refuses the replica's PSYNC with the given error.</summary>
    internal sealed record Refuse(string Error) : ReplicaMessage;

    /// <summary>Notifies the replica's actor that the replication stream has new bytes.</summary>
    internal sealed record Wake : ReplicaMessage
    {
        public static readonly Wake Instance = new();
    }

    /// <summary>The next piece of the snapshot, as the actor has requested.</summary>
    internal sealed record Piece(OutputBuffer Bytes, bool IsLast) : ReplicaMessage;

    /// <summary>Notifies the replica's actor that the replica has confirmed the replication stream up to an offset.</summary>
    internal sealed record Acked(long Offset) : ReplicaMessage;

    /// <summary>Notifies the replica's actor that all queued bytes have been sent.</summary>
    internal sealed record Drained : ReplicaMessage
    {
        public static readonly Drained Instance = new();
    }

    /// <summary>The periodic timer message of the replica's actor.</summary>
    internal sealed record Tick : ReplicaMessage
    {
        public static readonly Tick Instance = new();
    }
}
