using AkkaKv.DataNode.Saving;
using AkkaKv.Network;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>
/// Sends one replica a snapshot, if it needs one, and then the replication stream from the replica's offset. It runs outside the keyspace actor, requests the
/// next snapshot chunk only when the socket can take more, and queues more of the stream only when the previous chunk has been sent. A slow or stalled replica
/// therefore delays no other.
/// </summary>
internal sealed class ReplicationStreamSender
{
    /// <summary>The most bytes handed to the replica's connection at a time.</summary>
    private const int PieceMax = 256 * 1024;

    /// <summary>No more snapshot chunks are requested while the replica's connection has at least this many unsent bytes.</summary>
    private const int UnsentMax = 4 * 1024 * 1024;

    /// <summary>The lock that keeps <see cref="TrySendInline"/> from running while the actor that feeds the replica is handling a message.</summary>
    private readonly Lock _gate = new();
    private readonly MachineServices _machine;
    private readonly SharedReplicaLinkState _feed;
    private readonly string _directory;
    private readonly AttachedReplicas _replicas;
    private readonly IMailbox _keyspace;
    private readonly IMailbox _reserved;
    private readonly IReplicationLinkActor _actor;
    private readonly OutputBuffer _output = new();
    private readonly List<ReadOnlyMemory<byte>> _segments = [];
    private ReplicationCursor? _cursor;
    private BacklogRemainder? _fromDisk;
    private ReplicaCommandCompatibilityScanner? _compatibilityScanner;
    private int _awaitsDrain;
    private SnapshotSpool? _spool;
    private DiskQueue? _spoolQueue;
    private bool _sendsSnapshot;
    private bool _awaitsPiece;
    private bool _hasLastPiece;
    private bool _streams;
    private bool _isRefused;
    private long _snapshotBytes;
    private long _lastSentBytes;

    /// <param name="feed">The replica's state, shared with the keyspace.</param>
    /// <param name="replicas">
    /// The master's list of attached replicas. It belongs to the keyspace actor, so it may be accessed only by sending that actor a message.
    /// </param>
    /// <param name="directory">The directory for temporary files.</param>
    /// <param name="context">The data node's services that replication uses.</param>
    /// <param name="actor">The actor that runs the replica's feeder.</param>
    public ReplicationStreamSender(
        SharedReplicaLinkState feed, AttachedReplicas replicas, string directory, ReplicationContext context, IReplicationLinkActor actor) =>
        (_feed, _replicas, _directory, _machine, _keyspace, _reserved, _actor) =
            (feed, replicas, directory, context.Machine, context.Actors.Keyspace, context.Reserved, actor);

    /// <summary>Called when the replica's actor has started.</summary>
    public void Start()
    {
        _feed.Connection.Drained += PostDrained;
        Step(ReplicaSessionInput.WaitingForSnapshot.Instance);
        ArmTimer();
    }

    /// <summary>Called when the replica's actor has stopped.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            _streams = false;
        }

        _feed.Connection.Drained -= PostDrained;
        _feed.Connection.Close();
        _spoolQueue?.Add(() => _spool?.Dispose());
        _spoolQueue?.Close();
        _keyspace.Post(new ReplicaKeyspaceWork.ReplicaActorStopped(_replicas, _feed));
    }

    /// <summary>
    /// Tries to send the unsent part of the replication stream to the replica directly from the calling thread. Returns false if it exceeds
    /// <paramref name="bytesMax"/> bytes, or if the replica's actor must send it for another reason.
    /// </summary>
    public bool TrySendInline(int bytesMax)
    {
        if (!_gate.TryEnter())
        {
            return false;
        }

        try
        {
            if (!_streams || _compatibilityScanner is not null || _cursor is not { IsOverrun: false } cursor || _feed.Connection.UnsentBytes > 0
                || _fromDisk is not null || cursor.CountUnread() > bytesMax)
            {
                return false;
            }

            SendPiece(cursor);
            return true;
        }
        finally
        {
            _gate.Exit();
        }
    }

    /// <summary>Handles a message to the replica's actor.</summary>
    public void Handle(ReplicaActorMessage message)
    {
        using var held = _gate.EnterScope();
        switch (message)
        {
            case ReplicaActorMessage.ReplicationStreamAppended:
                OnWake();
                break;
            case ReplicaActorMessage.OffsetAcknowledged acked:
                Step(new ReplicaSessionInput.ReplicaAckReceived(acked.Offset));
                break;
            case ReplicaActorMessage.BeginReplicaSync begin:
                OnBegin(begin);
                break;
            case ReplicaActorMessage.RefuseReplicaSync refuse:
                _isRefused = true;
                Step(new ReplicaSessionInput.PsyncRefused(refuse.Error));
                break;
            case ReplicaActorMessage.SnapshotChunk piece:
                OnPiece(piece);
                break;
            case ReplicaActorMessage.SpoolOperationEnded ended:
                ended.Next();
                break;
            case ReplicaActorMessage.BacklogPieceRead read:
                OnBacklogPiece(read.Bytes);
                break;
            case ReplicaActorMessage.SendQueueDrained:
                OnDrained();
                break;
            case ReplicaActorMessage.ReplicaTimerTick:
                OnTick();
                break;
        }
    }

    /// <summary>Notifies the replica's actor that the send queue is empty. Runs on the sending thread.</summary>
    private void PostDrained()
    {
        if (Interlocked.Exchange(ref _awaitsDrain, 0) == 1)
        {
            _actor.Mailbox.Post(ReplicaActorMessage.SendQueueDrained.Instance);
        }
    }

    private void OnBegin(ReplicaActorMessage.BeginReplicaSync begin)
    {
        (_cursor, _fromDisk) = (begin.Cursor, begin.FromDisk);
        _compatibilityScanner =
            _feed.Dialect == ReceiverFormatSupport.Current ? null : new ReplicaCommandCompatibilityScanner(_feed.Dialect, _feed.BackLengths);
        Step(begin.Decided);
        if (!begin.Decided.Decision.IsContinue)
        {
            BeginSnapshot();
        }

        ArmTimer();
    }

    private void OnWake()
    {
        _feed.ClearWakeFlag();
        Pump();
    }

    private void OnDrained()
    {
        if (_sendsSnapshot)
        {
            ContinueSnapshot();
        }

        Pump();
    }

    /// <summary>
    /// Starts the snapshot for a replica. A replica that does not support the EOF marker needs the snapshot's length in advance, so its snapshot is written to
    /// a temporary file first.
    /// </summary>
    private void BeginSnapshot()
    {
        if (_feed.Session.Handshake.UnderstandsEndMark)
        {
            Step(new ReplicaSessionInput.SnapshotReady(null, _feed.EndMark));
            return;
        }

        _spoolQueue = new DiskQueue(_machine, next => _actor.Mailbox.Post(new ReplicaActorMessage.SpoolOperationEnded(next)));
        UseSpool(() => _spool = new SnapshotSpool(_machine.Disk, _directory, _feed.Number), AskForPiece);
    }

    private void OnPiece(ReplicaActorMessage.SnapshotChunk piece)
    {
        _awaitsPiece = false;
        _hasLastPiece = piece.IsLast;
        _snapshotBytes += piece.Bytes.Length;
        if (_spool is { } spool)
        {
            UseSpool(
                () => spool.Write(piece.Bytes), piece.IsLast ? () => Step(new ReplicaSessionInput.SnapshotReady(spool.Length, _feed.EndMark)) : AskForPiece);
            return;
        }

        _feed.Send(piece.Bytes);
        ContinueSnapshot();
    }

    private void ContinueSnapshot()
    {
        if (_awaitsPiece)
        {
            return;
        }

        if (!_hasLastPiece)
        {
            if (CanSendMore())
            {
                AskForPiece();
            }

            return;
        }

        if (_spool is { IsAtEnd: false } spool)
        {
            if (CanSendMore())
            {
                var piece = new OutputBuffer();
                UseSpool(() => spool.ReadTo(piece), () =>
                {
                    _feed.Send(piece);
                    ContinueSnapshot();
                });
            }

            return;
        }

        if (WaitsForNetwork())
        {
            return;
        }

        _sendsSnapshot = false;
        Step(ReplicaSessionInput.SnapshotSent.Instance);
    }

    /// <summary>Whether the connection can take more of the snapshot. If not, <see cref="ReplicaActorMessage.SendQueueDrained"/> follows when it can.</summary>
    private bool CanSendMore() => _feed.Connection.UnsentBytes < UnsentMax || !WaitsForNetwork();

    /// <summary>
    /// Runs an operation on the snapshot's temporary file on another thread, and then continues inside the actor. A disk error closes the connection instead.
    /// </summary>
    private void UseSpool(Action act, Action next)
    {
        _awaitsPiece = true;
        _spoolQueue!.Add(act, e =>
        {
            _awaitsPiece = false;
            if (e is null)
            {
                next();
                return;
            }

            _actor.Log.Error("No snapshot for replica {0}: it needs the length in advance, and the temporary file for that failed: {1}. "
                + "Free some space, or repair the disk", _feed.Connection.PeerName, e.Message);
            _sendsSnapshot = false;
            _feed.Connection.Close();
        });
    }

    private void AskForPiece()
    {
        // Yield the CPU now, while no client waits for this thread. Otherwise the OS would preempt the thread while it serialises a snapshot chunk inside the
        // keyspace actor, stalling every client for milliseconds.
        _actor.YieldProcessor();
        _awaitsPiece = true;
        _reserved.Post(new ReplicaKeyspaceWork.SnapshotChunkRequest(_replicas, _feed));
    }

    private void OnTick()
    {
        if (_feed.TakeAck() is { } ackedAtMs)
        {
            _feed.Session.Step(ackedAtMs, ReplicaSessionInput.KeepAliveReceived.Instance, []);
        }

        var taken = _snapshotBytes - _feed.Connection.UnsentBytes;
        if (_sendsSnapshot && taken > _lastSentBytes)
        {
            Step(ReplicaSessionInput.SnapshotProgressed.Instance);
        }

        _lastSentBytes = taken;
        Step(new ReplicaSessionInput.ReplicaSessionTick(_cursor?.CountUnread() ?? 0, _cursor is { IsOverrun: true }));
        Pump();
        ArmTimer();
    }

    private void ArmTimer()
    {
        var delayMs = Math.Max(1, _feed.Session.NextDeadline - _machine.Clock.MonotonicMs);
        if (_feed.Session.State != ReplicaState.Closed)
        {
            _actor.StartTimer(ReplicaActorMessage.ReplicaTimerTick.Instance, TimeSpan.FromMilliseconds(delayMs));
        }
    }

    private void Step(ReplicaSessionInput input)
    {
        List<ReplicaSessionEffect> outbox = [];
        _feed.Session.Step(_machine.Clock.MonotonicMs, input, outbox);
        foreach (var effect in outbox)
        {
            Perform(effect);
        }
    }

    private void Perform(ReplicaSessionEffect effect)
    {
        switch (effect)
        {
            case ReplicaSessionEffect.SendBytesToReplica send:
                _output.Write(send.Bytes.Span);
                _feed.Send(_output);
                break;
            case ReplicaSessionEffect.SendSnapshot:
                _sendsSnapshot = true;
                ContinueSnapshot();
                break;
            case ReplicaSessionEffect.StartReplicationStream:
                _streams = true;
                _feed.Streamer = this;
                Pump();
                break;
            case ReplicaSessionEffect.ReplicaStateChanged changed:
                _keyspace.Post(new ReplicaKeyspaceWork.ReplicaStateUpdate(_replicas, _feed, changed.State));
                break;
            case ReplicaSessionEffect.ReplicaOffsetAcknowledged:
                // Nothing to do: the keyspace has already recorded the replica's offset when it received the REPLCONF ACK.
                break;
            case ReplicaSessionEffect.CloseReplicaLink close:
                Close(close);
                break;
        }
    }

    private void Close(ReplicaSessionEffect.CloseReplicaLink close)
    {
        // Do not log the disconnect of a refused replica: it reconnects every second, and the keyspace has already logged why it was refused.
        if (!_isRefused)
        {
            _actor.Log.Info("Connection with {0} closed: {1}", _feed.LogName, close.Reason);
        }

        _streams = false;
        if (close.AfterSending)
        {
            _feed.Connection.CloseWhenSent();
        }
        else
        {
            _feed.Connection.Close();
        }
    }

    private void ReadBacklogPiece(BacklogRemainder remainder)
    {
        var piece = remainder.Pieces.Dequeue();
        var skipped = (int)Math.Max(0, remainder.Offset - piece.Start);
        _awaitsPiece = true;
        remainder.File.Read(piece, bytes => _actor.Mailbox.Post(new ReplicaActorMessage.BacklogPieceRead(bytes?.AsMemory(skipped))));
    }

    private void OnBacklogPiece(ReadOnlyMemory<byte>? bytes)
    {
        _awaitsPiece = false;
        if (bytes is not { } read)
        {
            Close(new ReplicaSessionEffect.CloseReplicaLink("the backlog on disk is lost", AfterSending: false));
            return;
        }

        _output.Write(read.Span);
        _feed.Send(_output);
        _fromDisk = _fromDisk!.Pieces.Count > 0 ? _fromDisk : null;
        Pump();
    }

    private void Pump()
    {
        if (_fromDisk is { } remainder)
        {
            if (_streams && !_awaitsPiece && CanSendMore())
            {
                ReadBacklogPiece(remainder);
            }

            return;
        }

        while (_streams && _cursor is { } cursor && !WaitsForNetwork())
        {
            if (cursor.IsOverrun)
            {
                Step(new ReplicaSessionInput.ReplicaSessionTick(0, true));
                return;
            }

            if (!SendPiece(cursor))
            {
                return;
            }

            if (_compatibilityScanner?.Incompatibility is { } obstacle)
            {
                _keyspace.Post(new ReplicaKeyspaceWork.UnsupportedCommandFound(_replicas, _feed, obstacle, cursor.Offset));
                Step(ReplicaSessionInput.UnsupportedCommandReached.Instance);
                return;
            }
        }
    }

    /// <summary>Sends the replica the next piece of the replication stream. Returns false at the end of the stream.</summary>
    private bool SendPiece(ReplicationCursor cursor)
    {
        _segments.Clear();
        if (cursor.Peek(_segments, PieceMax) == 0)
        {
            return false;
        }

        foreach (var segment in _segments)
        {
            _output.Write(segment.Span[..(_compatibilityScanner?.Scan(segment.Span) ?? segment.Length)]);
        }

        cursor.Advance((int)_output.Length);
        if (!_output.IsEmpty)
        {
            _feed.Send(_output);
        }

        return true;
    }

    /// <summary>
    /// Whether some bytes for the replica are still unsent. If so, a <see cref="ReplicaActorMessage.SendQueueDrained"/> message arrives once they are sent.
    /// </summary>
    private bool WaitsForNetwork()
    {
        if (_feed.Connection.UnsentBytes == 0)
        {
            return false;
        }

        Volatile.Write(ref _awaitsDrain, 1);

        // The connection's send queue may have emptied before the flag that requests a notification was set.
        return _feed.Connection.UnsentBytes > 0 || Interlocked.Exchange(ref _awaitsDrain, 0) == 0;
    }
}
