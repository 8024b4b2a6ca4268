using AkkaKv.Network;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.Node.ReplicaLinks;

/// <summary>
/// The state of one attached replica, shared by the keyspace and the replica's actor. Only the actor uses the session, and the keyspace releases the
/// replication stream cursor; both use the other members.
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
    /// The replica's cursor on the stream, once it has one. The actor receives it in <see cref="ReplicaMessage.BeginReplicaSync"/>. This property belongs to
    /// the keyspace.
    /// </summary>
    public ReplicationCursor? Cursor { get; set; }

    /// <summary>The address and port under which the replica is known.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// The set of commands and data types that the replica understands. The keyspace sets it before <see cref="ReplicaMessage.BeginReplicaSync"/>.
    /// </summary>
    public Dialect Dialect { get; set; }

    /// <summary>Forty random characters that end the snapshot.</summary>
    public string EndMark { get; } = endMark;

    /// <summary>The sender of the replica's replication stream, once it has begun to send; null before.</summary>
    public ReplicationStreamSender? Streamer
    {
        get => _streamer;
        set => _streamer = value;
    }

    /// <summary>
    /// Records the time of a replica's confirmation. While the stream flows, a confirmation only shows that the replica is alive, which can wait for the
    /// actor's next tick.
    /// </summary>
    public void NoteAck(long nowMs) => Volatile.Write(ref _ackedAtMs, nowMs);

    /// <summary>The time of the last <see cref="NoteAck"/>; null if there was none since the last call.</summary>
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
    /// Called when the stream has grown. Returns whether the actor must be woken, which is true only once until it calls <see cref="ClearWakeFlag"/>.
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
    /// Clears the wake flag before the actor reads the stream. This needs a full fence: after a plain write the actor could read the stream's old end while
    /// <see cref="TryWake"/> still sees the flag.
    /// </summary>
    public void ClearWakeFlag() => Interlocked.Exchange(ref _isAwake, 0);
}

/// <summary>A PSYNC that waits until it is known which commands and data types the replica supports.</summary>
/// <param name="Asked">The replica's replication id; none if it has no history.</param>
/// <param name="Offset">The replica's offset.</param>
/// <param name="IsTakeover">Whether the replica has handed its master role to this node, and would take the role back after an error.</param>
internal sealed record PendingPsync(ReplicationId Asked, long Offset, bool IsTakeover);
