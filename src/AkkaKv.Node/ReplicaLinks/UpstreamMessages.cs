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

    /// <summary>Makes the replication link follow the given master from now on.</summary>
    internal sealed record Follow(int Generation, UpstreamSettings Settings) : UpstreamMessage;

    /// <summary>Gives the link to the master its changed settings.</summary>
    internal sealed record Change(int Generation, UpstreamSettings Settings) : UpstreamMessage;

    /// <summary>Makes the link to the master retry now, because a setting that made it fail may have changed.</summary>
    internal sealed record TryAgain(int Generation) : UpstreamMessage;

    /// <summary>Ends the link's delay before it reconnects, because REPLICAOF has named the same master again.</summary>
    internal sealed record EndBackOff(int Generation) : UpstreamMessage;

    /// <summary>Makes the replication link stop following the master.</summary>
    internal sealed record Unfollow : UpstreamMessage
    {
        public static readonly Unfollow Instance = new();
    }

    /// <summary>Gives the link to the master the position to resync from, after all received commands are applied.</summary>
    internal sealed record Position(int Generation, ReplicationId Id, long Offset, QuorumMemberHello? Member) : UpstreamMessage;

    /// <summary>The result of an attempt to connect to the master: a socket, or the reason for the failure.</summary>
    internal sealed record ConnectEnded(int Attempt, ConnectedSocket? Socket, string Problem) : UpstreamMessage;

    /// <summary>Reports that bytes from the master have been received.</summary>
    internal sealed record Received(MasterConnection Connection) : UpstreamMessage;

    /// <summary>Reports that the connection to the master is closed.</summary>
    internal sealed record Closed(MasterConnection Connection) : UpstreamMessage;

    /// <summary>Reports that the keyspace has applied the last batch of the master's commands.</summary>
    internal sealed record Applied(MasterCommandBatch Commands) : UpstreamMessage;

    /// <summary>The offset that the master waits for is persisted: confirm it now, without waiting for the periodic confirmation.</summary>
    internal sealed record Fsynced(int Generation, long Offset) : UpstreamMessage;

    /// <summary>The keyspace has adopted the snapshot. The receiver must free the old data.</summary>
    internal sealed record Adopted(int Generation, DetachedMemory Old) : UpstreamMessage;

    /// <summary>Makes the link drop its connection to the master, because the keyspace cannot continue with that connection.</summary>
    internal sealed record GiveUp(int Generation, string Reason) : UpstreamMessage;

    /// <summary>The timer message of the actor of the link to the master.</summary>
    internal sealed record Tick : UpstreamMessage
    {
        public static readonly Tick Instance = new();
    }
}
