using AkkaKv.Network;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.Node.ReplicaLinks;

/// <summary>
/// One attached replica as the keyspace and the replica's actor share it: the session is used by the actor, the place in the stream is released by
/// the keyspace, the rest is for both.
/// </summary>
internal sealed class ReplicaFeed(long number, IReplicaConnection connection, ReplicaSession session, string endMark, TrafficCounters traffic)
{
    private int _isAwake;
    private long _ackedAtMs = long.MinValue;
    private volatile ReplicaFeeder? _streamer;

    /// <summary>The number of the replica's client session.</summary>
    public long Number { get; } = number;

    public IReplicaConnection Connection { get; } = connection;

    public ReplicaSession Session { get; } = session;

    /// <summary>The replica's place in the stream, once it has one; the actor was told of it with <see cref="ReplicaMessage.Begin"/>. Belongs to the keyspace.</summary>
    public ReplicationCursor? Cursor { get; set; }

    /// <summary>The address and port under which the replica is known.</summary>
    public required string Name { get; init; }

    /// <summary>What the replica understands. The keyspace sets it before <see cref="ReplicaMessage.Begin"/>.</summary>
    public Dialect Dialect { get; set; }

    /// <summary>Forty random characters that end the snapshot.</summary>
    public string EndMark { get; } = endMark;

    /// <summary>The feeder, once it has begun to send the stream; null before.</summary>
    public ReplicaFeeder? Streamer
    {
        get => _streamer;
        set => _streamer = value;
    }

    /// <summary>While the stream flows, a confirmation only tells the actor that the replica is alive. That can wait for its next tick.</summary>
    public void NoteAck(long nowMs) => Volatile.Write(ref _ackedAtMs, nowMs);

    /// <summary>The time of the last <see cref="NoteAck"/>; null if there was none since the last call.</summary>
    public long? TakeAck() => Interlocked.Exchange(ref _ackedAtMs, long.MinValue) is var atMs and not long.MinValue ? atMs : null;

    /// <summary>Other rules hold from now on.</summary>
    public void Change(ReplicaSettings settings)
    {
        Session.Settings = settings;
        if (Cursor is { } cursor)
            cursor.LagMax = settings.LagHardMax;
    }

    /// <summary>The stream has grown. Returns whether the actor must be told: only once until it has looked.</summary>
    public bool TryWake() => Interlocked.Exchange(ref _isAwake, 1) == 0;

    /// <summary>Queues everything in <paramref name="output"/> for the network, which is empty afterwards.</summary>
    public void Send(OutputBuffer output)
    {
        for (var left = output.Length; left > 0; left -= int.MaxValue)
            traffic.AddSent((int)Math.Min(left, int.MaxValue));
        Connection.Send(output);
    }

    /// <summary>The actor is about to look. A full fence: after a plain write it could read the stream's old end while <see cref="TryWake"/> still sees the flag.</summary>
    public void Look() => Interlocked.Exchange(ref _isAwake, 0);
}

/// <summary>A PSYNC that waits until the replica's dialect is known.</summary>
/// <param name="Asked">The history that the replica has; none for nothing.</param>
/// <param name="Offset">How much of it the replica has.</param>
/// <param name="IsTakeover">The replica has handed its role to this node, and would take it back after an error.</param>
internal sealed record WaitingSync(ReplicationId Asked, long Offset, bool IsTakeover);
