using AkkaKv.Network;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>A replica and the actor that sends it the replication stream. Used only inside the keyspace actor.</summary>
internal sealed class AttachedReplica(SharedReplicaLinkState feed, IReplicaMailbox actor)
{
    /// <summary>
    /// The most stream bytes that a socket thread sends to a replica itself, which takes about as long as waking the replica's actor. That is several reads
    /// of a pipeline, as a router's connection delivers in one round. The actor sends larger amounts, so that the socket thread can serve its clients.
    /// </summary>
    private const int InlineSendBytesMax = 64 * 1024;

    private Action? _send;
    private int _isSendPlanned;

    public SharedReplicaLinkState Feed => feed;

    public IReplicaMailbox Actor => actor;

    /// <summary>What the replica said when it connected.</summary>
    public required ReplicaHandshake Handshake { get; init; }

    /// <summary>The host under which the replica is listed.</summary>
    public required string Host { get; init; }

    /// <summary>The record by which the <see cref="DiskBacklog"/> follows a member of the quorum; null for other replicas.</summary>
    public MemberProgress? Progress { get; init; }

    /// <summary>Records the offset that the replica has.</summary>
    public void NoteProgress(long offset, long nowMs)
    {
        // A member that may confirm nothing, as while it stops, sends -1. It still has what it confirmed before.
        if (Progress is { } progress && offset >= 0)
        {
            (progress.Offset, progress.ConfirmedAtMs) = (offset, nowMs);
        }
    }

    /// <summary>Wakes the replica's actor to send the new bytes of the replication stream. Safe from any thread.</summary>
    public void Wake()
    {
        if (feed.TryWake())
        {
            actor.Post(ReplicaActorMessage.ReplicationStreamAppended.Instance);
        }
    }

    /// <summary>
    /// Sends new bytes of the replication stream to a replica whose confirmation clients are waiting for. A small amount is sent directly by the socket thread,
    /// once per event loop iteration; a larger one by the replica's actor.
    /// </summary>
    public void SendSoon(INetwork network, long endOffset)
    {
        if (feed.Cursor is not { } cursor || endOffset - cursor.Offset > InlineSendBytesMax)
        {
            Wake();
        }
        else if (Interlocked.Exchange(ref _isSendPlanned, 1) == 0 && !network.TryAtEndOfRound(_send ??= Send))
        {
            Volatile.Write(ref _isSendPlanned, 0);
            Wake();
        }
    }

    /// <summary>
    /// Sends new replication stream bytes to the replica, outside the keyspace actor. The "send scheduled" flag is cleared first, so that bytes appended too
    /// late for this send schedule another one.
    /// </summary>
    private void Send()
    {
        Interlocked.Exchange(ref _isSendPlanned, 0);
        if (feed.Streamer?.TrySendInline(InlineSendBytesMax) != true)
        {
            Wake();
        }
    }
}
