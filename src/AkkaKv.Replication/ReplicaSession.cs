using System.Text;

namespace AkkaKv.Replication;

/// <summary>
/// The master's state machine for its link to one replica, starting when the master chooses a full or partial resynchronisation for the replica's PSYNC.
/// <code>
///   WaitsForSnapshot ──SnapshotReady──► ReceivesSnapshot ──SnapshotSent──► Online ──► Closed
///          ▲                                                                 ▲
///          └──Waits, Decided(full)── new ────────Decided(continue)───────────┘        any state may close
/// </code>
/// </summary>
/// <remarks>
/// If a snapshot is terminated by an end marker instead of having a known length, the master starts the replication stream only after the replica has confirmed
/// the snapshot. Some replicas find the marker only if nothing follows it. <c>now</c> is in monotonic milliseconds.
/// </remarks>
public sealed class ReplicaSession(ReplicaHandshake handshake, bool isOldForm, ReplicaSettings settings)
{
    private static readonly ReadOnlyMemory<byte> NewLine = "\n"u8.ToArray();

    private const long WatchEveryMs = 1000;

    private bool _hasStarted;
    private bool _streamWaitsForAck;
    private string? _endMark;
    private long _aliveAt;
    private long _keptAliveAt;
    private long _watchedAt;
    private long? _behindSince;

    /// <summary>The settings of the replica's link, which another thread may replace at any time.</summary>
    public ReplicaSettings Settings { get; set; } = settings;

    /// <summary>The options that the replica sent in its handshake.</summary>
    public ReplicaHandshake Handshake { get; } = handshake;

    public ReplicaState State { get; private set; } = ReplicaState.WaitsForSnapshot;

    /// <summary>The highest offset that the replica has confirmed.</summary>
    public long AckedOffset { get; private set; }

    /// <summary>
    /// The time by which <see cref="Step"/> must next be called with a <see cref="ReplicaSessionInput.ReplicaSessionTick"/>, to send keep-alives and check the
    /// replica's link.
    /// </summary>
    public long NextDeadline => State switch
    {
        ReplicaState.Closed => long.MaxValue,
        ReplicaState.WaitsForSnapshot => _keptAliveAt + Settings.KeepAliveMs,
        _ => _watchedAt + WatchEveryMs,
    };

    public void Step(long now, ReplicaSessionInput input, List<ReplicaSessionEffect> outbox)
    {
        if (State == ReplicaState.Closed)
        {
            return;
        }

        switch (input)
        {
            case ReplicaSessionInput.WaitingForSnapshot when !_hasStarted:
                _keptAliveAt = now;
                Change(ReplicaState.WaitsForSnapshot, outbox);
                break;
            case ReplicaSessionInput.PsyncDecided decided when !_hasStarted:
                Start(now, decided, outbox);
                break;
            case ReplicaSessionInput.PsyncRefused refused when !_hasStarted:
                Send($"-{refused.Error}\r\n", outbox);
                Close("its request was refused", true, outbox);
                break;
            case ReplicaSessionInput.UnsupportedCommandReached:
                Close("it does not support the next command in the replication stream", true, outbox);
                break;
            case ReplicaSessionInput.SnapshotReady ready when _hasStarted && State == ReplicaState.WaitsForSnapshot:
                SendSnapshot(now, ready, outbox);
                break;
            case ReplicaSessionInput.SnapshotSent when State == ReplicaState.ReceivesSnapshot:
                FinishSnapshot(now, outbox);
                break;
            case ReplicaSessionInput.SnapshotProgressed or ReplicaSessionInput.KeepAliveReceived:
                _aliveAt = now;
                break;
            case ReplicaSessionInput.ReplicaAckReceived acked:
                Acknowledge(now, acked.Offset, outbox);
                break;
            case ReplicaSessionInput.ReplicaSessionTick tick:
                Watch(now, tick, outbox);
                break;
            default:
                throw new InvalidOperationException($"{input.GetType().Name} in state {State}");
        }
    }

    private void Start(long now, ReplicaSessionInput.PsyncDecided decided, List<ReplicaSessionEffect> outbox)
    {
        _hasStarted = true;
        _aliveAt = _keptAliveAt = _watchedAt = now;
        if (decided.Decision.IsContinue)
        {
            AckedOffset = decided.Decision.Offset;
            Send(Handshake.UnderstandsPsync2 ? $"+CONTINUE {decided.Id}\r\n" : "+CONTINUE\r\n", outbox);
            Change(ReplicaState.Online, outbox);
            outbox.Add(ReplicaSessionEffect.StartReplicationStream.Instance);
            return;
        }

        if (!isOldForm)
        {
            Send($"+FULLRESYNC {decided.Id} {decided.Offset}\r\n", outbox);
        }

        Change(ReplicaState.WaitsForSnapshot, outbox);
    }

    private void SendSnapshot(long now, ReplicaSessionInput.SnapshotReady ready, List<ReplicaSessionEffect> outbox)
    {
        _aliveAt = now;
        if (ready.Length is { } length && !Handshake.UnderstandsEndMark)
        {
            Send($"${length}\r\n", outbox);
        }
        else if (Handshake.UnderstandsEndMark)
        {
            _endMark = ready.EndMark;
            Send($"$EOF:{_endMark}\r\n", outbox);
        }
        else
        {
            throw new InvalidOperationException("a snapshot of unknown length for a replica that does not understand end marks");
        }

        Change(ReplicaState.ReceivesSnapshot, outbox);
        outbox.Add(ReplicaSessionEffect.SendSnapshot.Instance);
    }

    private void FinishSnapshot(long now, List<ReplicaSessionEffect> outbox)
    {
        _aliveAt = now;
        if (_endMark is not null)
        {
            Send(_endMark, outbox);
        }

        if (Handshake.WantsRdbOnly)
        {
            Close("the RDB it asked for was delivered", true, outbox);
            return;
        }

        Change(ReplicaState.Online, outbox);
        _streamWaitsForAck = _endMark is not null;
        if (!_streamWaitsForAck)
        {
            outbox.Add(ReplicaSessionEffect.StartReplicationStream.Instance);
        }
    }

    private void Acknowledge(long now, long offset, List<ReplicaSessionEffect> outbox)
    {
        _aliveAt = now;
        if (State != ReplicaState.Online)
        {
            return;
        }

        if (_streamWaitsForAck)
        {
            _streamWaitsForAck = false;
            outbox.Add(ReplicaSessionEffect.StartReplicationStream.Instance);
        }

        AckedOffset = Math.Max(AckedOffset, offset);
        outbox.Add(new ReplicaSessionEffect.ReplicaOffsetAcknowledged(AckedOffset));
    }

    private void Watch(long now, ReplicaSessionInput.ReplicaSessionTick tick, List<ReplicaSessionEffect> outbox)
    {
        _watchedAt = now;
        if (tick.IsOverrun)
        {
            Close("the part of the stream that it needs is no longer kept: it fell behind by more than the output buffer limit, or the history was replaced",
                false, outbox);
            return;
        }

        _behindSince = Settings.LagSoftMax > 0 && tick.LagBytes > Settings.LagSoftMax ? _behindSince ?? now : null;
        if (now - _behindSince >= Settings.LagSoftMs)
        {
            Close($"it was behind by more than {Settings.LagSoftMax} bytes for {Settings.LagSoftMs} ms", false, outbox);
            return;
        }

        if (State == ReplicaState.WaitsForSnapshot)
        {
            KeepAlive(now, outbox);
            return;
        }

        // Replicas that use SYNC instead of PSYNC never confirm anything, so their silence means nothing.
        var mayBeSilent = isOldForm && State == ReplicaState.Online;
        if (!mayBeSilent && now - _aliveAt >= Settings.TimeoutMs)
        {
            Close(State == ReplicaState.Online ? "timed out, streaming" : "timed out, full resynchronisation", false, outbox);
        }
    }

    private void KeepAlive(long now, List<ReplicaSessionEffect> outbox)
    {
        if (now - _keptAliveAt < Settings.KeepAliveMs)
        {
            return;
        }

        _keptAliveAt = now;
        outbox.Add(new ReplicaSessionEffect.SendBytesToReplica(NewLine));
    }

    private void Change(ReplicaState state, List<ReplicaSessionEffect> outbox)
    {
        State = state;
        outbox.Add(new ReplicaSessionEffect.ReplicaStateChanged(state));
    }

    private void Close(string reason, bool afterSending, List<ReplicaSessionEffect> outbox)
    {
        Change(ReplicaState.Closed, outbox);
        outbox.Add(new ReplicaSessionEffect.CloseReplicaLink(reason, afterSending));
    }

    private static void Send(string text, List<ReplicaSessionEffect> outbox) =>
        outbox.Add(new ReplicaSessionEffect.SendBytesToReplica(Encoding.ASCII.GetBytes(text)));
}
