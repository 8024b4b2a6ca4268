using AkkaKv.DataNode.Moves;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.State;

namespace AkkaKv.DataNode;

/// <summary>
/// Sends propagated writes to the replicas and the append-only file. A replica forwards its master's stream separately, so the commands that it executes go
/// only to its file.
/// </summary>
internal sealed class WritePropagationTargets(ReplicationController replication, NodeAof aof) : IReplicationStream
{
    /// <summary>The time at which the keyspace handles its current message, in Unix milliseconds.</summary>
    public long NowMs { get; set; }

    /// <summary>The running slot move, which receives the writes to its slots; null if there is none.</summary>
    public SlotTransferAttempt? Moving { get; set; }

    /// <summary>Is charged for each write at once, so that the limit also holds within one keyspace message.</summary>
    public WriteThrottle? Throttle { get; set; }

    /// <inheritdoc/>
    public bool HasConsumers(bool isReplica) => aof.Stream is not null || Moving is not null || (!isReplica && replication.IsStreamKept);

    /// <inheritdoc/>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        if (!replication.IsReplica)
        {
            replication.Append(bytes);
            Throttle?.RoomBytes -= bytes.Length;
        }

        aof.Stream?.Append(bytes, NowMs);
        Moving?.Append(bytes);
    }

    /// <inheritdoc/>
    public void AppendForReplicas(ReadOnlySpan<byte> bytes)
    {
        if (!replication.IsReplica)
        {
            replication.Append(bytes);
            Throttle?.RoomBytes -= bytes.Length;
        }
    }

    /// <inheritdoc/>
    public void EndOfCommand()
    {
        aof.Stream?.EndOfCommand();
        Moving?.EndOfCommand();
    }

    /// <inheritdoc/>
    public void EndOfCommandInTransaction() => Moving?.EndOfCommand();
}
