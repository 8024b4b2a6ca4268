using AkkaKv.Keyspace;
using AkkaKv.Network;
using AkkaKv.Replication;

namespace AkkaKv.Node.ReplicaLinks;

/// <summary>
/// What the actor of the link to the master is told. A generation is the time during which one master is followed: whatever belongs to
/// an earlier one is stale and ignored, on both sides.
/// </summary>
internal abstract record UpstreamMessage
{
    private UpstreamMessage()
    {
    }

    /// <summary>Follow this master from now on.</summary>
    internal sealed record Follow(int Generation, UpstreamSettings Settings) : UpstreamMessage;

    /// <summary>Other rules hold for the link from now on.</summary>
    internal sealed record Change(int Generation, UpstreamSettings Settings) : UpstreamMessage;

    /// <summary>What keeps the link from being made may have changed.</summary>
    internal sealed record TryAgain(int Generation) : UpstreamMessage;

    /// <summary>REPLICAOF has named the same master again.</summary>
    internal sealed record EndBackOff(int Generation) : UpstreamMessage;

    /// <summary>Follow nobody.</summary>
    internal sealed record Unfollow : UpstreamMessage
    {
        public static readonly Unfollow Instance = new();
    }

    /// <summary>Everything received is applied; continue after this.</summary>
    internal sealed record Position(int Generation, ReplicationId Id, long Offset, QuorumStatement? Member) : UpstreamMessage;

    /// <summary>The connection attempt ended: a connection, or why there is none.</summary>
    internal sealed record ConnectEnded(int Attempt, ConnectedSocket? Socket, string Problem) : UpstreamMessage;

    /// <summary>Bytes have come.</summary>
    internal sealed record Received(MasterConnection Connection) : UpstreamMessage;

    /// <summary>The connection is closed.</summary>
    internal sealed record Closed(MasterConnection Connection) : UpstreamMessage;

    /// <summary>The keyspace has applied the commands that it was given last.</summary>
    internal sealed record Applied(AppliedCommands Commands) : UpstreamMessage;

    /// <summary>The disk has what the master asked about: it is told without waiting for the next confirmation.</summary>
    internal sealed record Fsynced(int Generation, long Offset) : UpstreamMessage;

    /// <summary>The keyspace has taken over the snapshot; the old data are the receiver's to free.</summary>
    internal sealed record Adopted(int Generation, DetachedMemory Old) : UpstreamMessage;

    /// <summary>The keyspace cannot go on with this connection.</summary>
    internal sealed record GiveUp(int Generation, string Reason) : UpstreamMessage;

    /// <summary>Time has passed.</summary>
    internal sealed record Tick : UpstreamMessage
    {
        public static readonly Tick Instance = new();
    }
}
