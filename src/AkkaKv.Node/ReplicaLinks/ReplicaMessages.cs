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

    /// <summary>The replica's PSYNC is refused with this error.</summary>
    internal sealed record Refuse(string Error) : ReplicaMessage;

    /// <summary>There is more in the stream.</summary>
    internal sealed record Wake : ReplicaMessage
    {
        public static readonly Wake Instance = new();
    }

    /// <summary>The next piece of the snapshot, as the actor has requested.</summary>
    internal sealed record Piece(OutputBuffer Bytes, bool IsLast) : ReplicaMessage;

    /// <summary>The replica has confirmed the stream up to this offset.</summary>
    internal sealed record Acked(long Offset) : ReplicaMessage;

    /// <summary>All queued bytes have been sent.</summary>
    internal sealed record Drained : ReplicaMessage
    {
        public static readonly Drained Instance = new();
    }

    /// <summary>Time has passed.</summary>
    internal sealed record Tick : ReplicaMessage
    {
        public static readonly Tick Instance = new();
    }
}
