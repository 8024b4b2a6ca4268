using AkkaKv.Commands.Host;
using AkkaKv.Node.Moves;
using AkkaKv.Node.ReplicaLinks;
using AkkaKv.Node.Saving.Aof;

namespace AkkaKv.Node.DataNode;

/// <summary>
/// What is propagated goes to the replicas and to the append-only file. A replica passes its master's stream on by itself; what it executes goes to its file alone.
/// </summary>
internal sealed class WriteStreams(ReplicationController replication, NodeAof aof) : IReplicationStream
{
    /// <summary>The time of the turn, Unix milliseconds.</summary>
    public long NowMs { get; set; }

    /// <summary>Slots that are moved to another shard, which gets what concerns them; null: none.</summary>
    public TransferAttempt? Moving { get; set; }

    /// <inheritdoc/>
    public bool IsTaken(bool isReplica) => aof.Stream is not null || Moving is not null || (!isReplica && replication.IsStreamKept);

    /// <inheritdoc/>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        if (!replication.IsReplica)
            replication.Append(bytes);
        aof.Stream?.Append(bytes, NowMs);
        Moving?.Append(bytes);
    }

    /// <inheritdoc/>
    public void AppendForReplicas(ReadOnlySpan<byte> bytes)
    {
        if (!replication.IsReplica)
            replication.Append(bytes);
    }

    /// <inheritdoc/>
    public void EndOfCommand()
    {
        aof.Stream?.EndOfCommand();
        Moving?.EndOfCommand();
    }
}
