using AkkaKv.Keyspace;
using AkkaKv.Network;
using AkkaKv.Replication;

namespace AkkaKv.Node.ReplicaLinks;

/// <summary>
/// A message to the actor of the link to the master. A generation is the period in which one master is followed. Both sides ignore messages from an earlier
/// generation.
/// </summary>
internal abstract record UpstreamMessage
{
    private UpstreamMessage()
    {
    }

    /// <summary>Follow this master from now on.</summary>
    internal sealed record Follow(int Generation, UpstreamSettings Settings) : UpstreamMessage;

    /// <summary>The link's settings have changed.</summary>
    internal sealed record Change(int Generation, UpstreamSettings Settings) : UpstreamMessage;

    /// <summary>A setting that made the link fail may have changed: retry now.</summary>
    internal sealed record TryAgain(int Generation) : UpstreamMessage;

    /// <summary>REPLICAOF has named the same master again.</summary>
    internal sealed record EndBackOff(int Generation) : UpstreamMessage;

    /// <summary>Stop following the master.</summary>
    internal sealed record Unfollow : UpstreamMessage
    {
        public static readonly Unfollow Instance = new();
    }

    /// <summary>All received commands are applied; resync from this position.</summary>
    internal sealed record Position(int Generation, ReplicationId Id, long Offset, QuorumMemberHello? Member) : UpstreamMessage;

    /// <summary>The connection attempt ended: a connection, or why there is none.</summary>
    internal sealed record ConnectEnded(int Attempt, ConnectedSocket? Socket, string Problem) : UpstreamMessage;

    /// <summary>Bytes have been received.</summary>
    internal sealed record Received(MasterConnection Connection) : UpstreamMessage;

    /// <summary>The connection is closed.</summary>
    internal sealed record Closed(MasterConnection Connection) : UpstreamMessage;

    /// <summary>The keyspace has applied the commands that it was given last.</summary>
    internal sealed record Applied(MasterCommandBatch Commands) : UpstreamMessage;

    /// <summary>The offset that the master waits for is persisted: confirm it now, without waiting for the periodic confirmation.</summary>
    internal sealed record Fsynced(int Generation, long Offset) : UpstreamMessage;

    /// <summary>The keyspace has adopted the snapshot. The receiver must free the old data.</summary>
    internal sealed record Adopted(int Generation, DetachedMemory Old) : UpstreamMessage;

    /// <summary>The keyspace cannot go on with this connection.</summary>
    internal sealed record GiveUp(int Generation, string Reason) : UpstreamMessage;

    /// <summary>Time has passed.</summary>
    internal sealed record Tick : UpstreamMessage
    {
        public static readonly Tick Instance = new();
    }
}
