using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Network;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>
/// The master's state for one attached replica, shared by the keyspace actor and the actor that serves the replica. Only the replica's actor uses the session,
/// and the keyspace releases the replication stream cursor. Both actors use the other members.
/// </summary>
internal sealed class SharedReplicaLinkState(long number, IReplicaConnection connection, ReplicaSession session, string endMark, TrafficCounters traffic)
{
    private int _isAwake;
    private long _ackedAtMs = long.MinValue;
    private volatile ReplicationStreamSender? _streamer;

    /// <summary>The number of the replica's client session.</summary>
    public long Number { get; } = number;

    public IReplicaConnection Connection { get; } = connection;

    public ReplicaSession Session { get; } = session;

    /// <summary>
    /// The replica's read position in the replication stream; null until it has one. Only the keyspace uses this property; the replica's actor receives the
    /// cursor in <see cref="ReplicaActorMessage.BeginReplicaSync"/>.
    /// </summary>
    public ReplicationCursor? Cursor { get; set; }

    /// <summary>The replica's address and port, which serve as its name.</summary>
    public required string Name { get; init; }

    /// <summary>How log lines name the other end of the connection. Backups and copies use the replication protocol, but are not replicas.</summary>
    public string LogName => $"{(Session.Handshake.IsObserver ? "a backup or copy at" : "replica")} {Connection.PeerName}";

    /// <summary>
    /// The set of commands and data types that the replica understands. The keyspace sets it before <see cref="ReplicaActorMessage.BeginReplicaSync"/>.
    /// </summary>
    public ReceiverFormatSupport Dialect { get; set; }

    /// <inheritdoc cref="ReplicaCapabilityProbe.BackLengthsOf"/>
    public BackLengthForms BackLengths => ReplicaCapabilityProbe.BackLengthsOf(Session.Handshake, Dialect);

    /// <summary>The delimiter, forty random characters, that marks the end of the snapshot sent to the replica.</summary>
    public string EndMark { get; } = endMark;

    /// <summary>The sender of the replica's replication stream, once it has begun to send; null before.</summary>
    public ReplicationStreamSender? Streamer
    {
        get => _streamer;
        set => _streamer = value;
    }

    /// <summary>
    /// Records the time of a replica's latest REPLCONF ACK. During normal streaming, the actor that serves the replica needs it only as a sign of life, so that
    /// actor is not woken and reads the time at its next timer tick.
    /// </summary>
    public void NoteAck(long nowMs) => Volatile.Write(ref _ackedAtMs, nowMs);

    /// <summary>
    /// Returns and clears the time of the replica's last confirmation, as recorded by <see cref="NoteAck"/>; null if there was none since the previous call.
    /// </summary>
    public long? TakeAck() => Interlocked.Exchange(ref _ackedAtMs, long.MinValue) is var atMs and not long.MinValue ? atMs : null;

    /// <summary>Applies new settings to the replica's link.</summary>
    public void Change(ReplicaSettings settings)
    {
        Session.Settings = settings;
        if (Cursor is { } cursor)
        {
            cursor.LagMax = settings.LagHardMax;
        }
    }

    /// <summary>
    /// Called when the replication stream has grown. Returns whether the replica's actor must be woken; after returning true, it returns false until the actor
    /// calls <see cref="ClearWakeFlag"/>.
    /// </summary>
    public bool TryWake() => Interlocked.Exchange(ref _isAwake, 1) == 0;

    /// <summary>Queues everything in <paramref name="output"/> for the replica, and empties that buffer.</summary>
    public void Send(OutputBuffer output)
    {
        for (var left = output.Length; left > 0; left -= int.MaxValue)
        {
            traffic.AddSent((int)Math.Min(left, int.MaxValue));
        }

        Connection.Send(output);
    }

    /// <summary>
    /// Clears the flag that says the replica's actor has been woken; the actor does so before it reads the replication stream. This needs a full memory fence:
    /// with a plain write, the actor could miss newly appended data while <see cref="TryWake"/> still sees the flag set and does not wake it.
    /// </summary>
    public void ClearWakeFlag() => Interlocked.Exchange(ref _isAwake, 0);
}

/// <summary>A PSYNC that waits until it is known which commands and data types the replica supports.</summary>
/// <param name="Asked">The replica's replication id; none if it has no history.</param>
/// <param name="Offset">The replication offset from which the replica asks to continue.</param>
/// <param name="IsTakeover">
/// Whether the replica is a former master that is handing its role over to this node, and would become master again if its PSYNC got an error.
/// </param>
internal sealed record PendingPsync(ReplicationId Asked, long Offset, bool IsTakeover);
