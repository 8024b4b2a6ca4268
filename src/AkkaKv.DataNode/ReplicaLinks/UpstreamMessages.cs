using AkkaKv.Keyspace;
using AkkaKv.Network;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>
/// A message to the actor that runs a replica's link to its master. The generation number identifies one period of following a master; the link and the
/// keyspace both ignore messages from an earlier generation.
/// </summary>
internal abstract record UpstreamMessage
{
    private UpstreamMessage()
    {
    }

    /// <summary>Makes the replication link follow the given master from now on.</summary>
    internal sealed record StartFollowingMaster(int Generation, UpstreamSettings Settings) : UpstreamMessage;

    /// <summary>Passes updated settings to a replica's link to its master.</summary>
    internal sealed record ChangeMasterLinkSettings(int Generation, UpstreamSettings Settings) : UpstreamMessage;

    /// <summary>Makes the link to the master retry now, because a setting that made it fail may have changed.</summary>
    internal sealed record RetryConnectNow(int Generation) : UpstreamMessage;

    /// <summary>Tells the replication link to reconnect without waiting out its backoff delay, because REPLICAOF has named the same master again.</summary>
    internal sealed record EndReconnectBackoff(int Generation) : UpstreamMessage;

    /// <summary>Makes the replication link stop following the master.</summary>
    internal sealed record StopFollowingMaster : UpstreamMessage
    {
        public static readonly StopFollowingMaster Instance = new();
    }

    /// <summary>
    /// Tells a replica's link to its master which replication id and offset to resync from. It is sent after the keyspace has applied all commands received so
    /// far.
    /// </summary>
    internal sealed record ResyncPosition(int Generation, ReplicationId Id, long Offset, QuorumMemberHello? Member) : UpstreamMessage;

    /// <summary>The result of an attempt to connect to the master: a socket, or the reason for the failure.</summary>
    internal sealed record MasterConnectResult(int Attempt, ConnectedSocket? Socket, string Problem) : UpstreamMessage;

    /// <summary>Reports that bytes from the master have been received.</summary>
    internal sealed record MasterBytesReceived(MasterConnection Connection) : UpstreamMessage;

    /// <summary>Reports that the connection to the master is closed.</summary>
    internal sealed record MasterConnectionClosed(MasterConnection Connection) : UpstreamMessage;

    /// <summary>Reports that the keyspace has applied the last batch of the master's commands.</summary>
    internal sealed record MasterCommandsApplied(MasterCommandBatch Commands) : UpstreamMessage;

    /// <summary>
    /// Reports that the replica has fsynced up to the offset that its master is waiting for. The replica then confirms the offset at once, instead of at the
    /// next periodic confirmation.
    /// </summary>
    internal sealed record OffsetFsynced(int Generation, long Offset) : UpstreamMessage;

    /// <summary>
    /// Reports that the replica's keyspace has replaced its data with the master's snapshot. The receiver of this message must free the old data.
    /// </summary>
    internal sealed record SnapshotInstalled(int Generation, MemoryPendingFree Old) : UpstreamMessage;

    /// <summary>Tells the replication link to close its connection to the master, because the keyspace can no longer use that connection.</summary>
    internal sealed record DropMasterConnection(int Generation, string Reason) : UpstreamMessage;

    /// <summary>The timer tick for the actor that runs a replica's link to its master.</summary>
    internal sealed record MasterLinkTimerTick : UpstreamMessage
    {
        public static readonly MasterLinkTimerTick Instance = new();
    }
}
