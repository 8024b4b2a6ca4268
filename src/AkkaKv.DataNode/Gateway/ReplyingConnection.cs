using System.Text;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Network;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.Gateway;

/// <summary>
/// The output side of a data node's client. Replies are sent at once, deferred to the end of their <see cref="RequestBatchGroup"/>, or held until their writes
/// are durable. Used inside the keyspace actor.
/// </summary>
internal abstract class ReplyingConnection(ConnectedSocket socket, ClientConnectionServices context)
    : BatchingConnection(socket, context.Traffic, context.Keyspace, context.Round), ISessionHost
{
    private readonly ReadReplyRanges _reads = new();
    private ClientSession? _session;
    private OutputBufferLimitEnforcer _output;
    private bool _hasSessionEnded;
    private bool _sendsAtEnd;
    private bool _isDeferred;
    private RepliesAwaitingDurability? _held;

    /// <summary>Whether replies wait in <see cref="_held"/>. The socket's thread reads it.</summary>
    private volatile bool _hasHeldReplies;
    private bool _waitsForWindow;
    private bool _closesAfterReplies;

    /// <summary>Whether the client's pending replies must be turned into errors; see <see cref="MarkOutputInDoubt"/>.</summary>
    private bool _isInDoubt;

    /// <summary>The session of this connection. Available only after the keyspace has registered the connection.</summary>
    public ClientSession Session => _session ?? throw new InvalidOperationException("The connection is not open.");

    /// <summary>Whether the connection's peer is a replica of this node.</summary>
    public bool IsReplica => _session is { Kind: SessionKind.Replica };

    /// <summary>The durability condition that must hold before the replies of the running request batch are sent.</summary>
    public ReplyWaitCondition NextReply { get; set; }

    /// <inheritdoc/>
    public abstract ConnectionBufferSizes Buffers { get; }

    protected ClientConnectionServices Services { get; } = context;

    /// <summary>Null until the session has begun.</summary>
    protected KeyspaceWorkContext? Turn { get; private set; }

    /// <summary>The node's count of changes when the running batch began.</summary>
    protected long ChangesBefore { get; set; }

    /// <summary>The bytes of the running batch that are not yet counted in the window of held replies.</summary>
    protected long RequestBytes { get; set; }

    /// <summary>Whether replies were discarded. Nothing more is executed or answered.</summary>
    protected bool HasDroppedReplies { get; private set; }

    /// <summary>Whether a reply that is sent now would overtake no earlier one.</summary>
    protected bool MaySendNow => _session is not null && !_hasHeldReplies && !HasDroppedReplies && !_isInDoubt;

    protected long HeldBytes => _held?.Bytes ?? 0;

    protected DeferredReplies Deferred => Services.Round.Replies;

    private bool IsWindowFull => _hasHeldReplies && (_held!.IsFull || Turn!.Engine.MustAuthenticate(Session));

    protected void BeginSession(KeyspaceWorkContext turn, string peerAddress, string ownAddress)
    {
        Turn = turn;
        _session = turn.Engine.Connect(this, peerAddress, ownAddress, turn.NowMs);
    }

    /// <summary>Ends the client's session.</summary>
    public void End(KeyspaceWorkContext turn)
    {
        DropLarge();
        _held?.Discard();
        if (_session is not null && !_hasSessionEnded)
        {
            _hasSessionEnded = true;
            turn.Engine.Disconnect(_session);
        }
    }

    /// <inheritdoc cref="ReadReplyRanges.Note"/>
    protected void NoteReply(ClientSession session) => _reads.Note(session);

    /// <summary>
    /// Sends pending pub/sub messages before the reply. Once a router's client has the reply it may publish on another shard, and that new message must not
    /// overtake them.
    /// </summary>
    protected void SendMessagesFirst(ClientSession session)
    {
        if (session.Router is not null && !_sendsAtEnd)
        {
            Turn!.SendOutputs();
        }
    }

    /// <summary>
    /// Sends the replies to a request batch, then resumes receiving from the client unless the socket's thread is going to do that. Receiving is postponed
    /// while too many replies wait for durability.
    /// </summary>
    protected void EndBatch(bool isAfterWrite, bool isAboutData)
    {
        DropLarge();
        if (ProtocolError is not null)
        {
            Session.Reply.Error(Encoding.UTF8.GetBytes(ProtocolError));
            SendAndClose(isAfterWrite, isAboutData);
            return;
        }
        if (PassOutput(isAfterWrite, isAboutData))
        {
            if (TryDefer())
            {
                return;
            }

            SendNow();
        }

        if (IsWindowFull)
        {
            ReleaseInput();
            _waitsForWindow = true;
            return;
        }

        FinishBatch();
    }

    private bool TryDefer()
    {
        var session = Session;
        if (!Deferred.IsEnabled || session.Output.Length > DeferredReplies.BytesMax || Turn!.Limits.Of(session) != default || !Enqueue(session.Output))
        {
            return false;
        }

        _isDeferred = true;
        Deferred.Add(this, needsLease: Turn.Engine.Propagation.Changes != ChangesBefore);
        return true;
    }

    /// <summary>
    /// Sends the replies that were deferred until a whole group of clients' request batches had run. The master's lease is checked again, because it may have
    /// expired during another client's command; see <see cref="KeyspaceWorkContext.MayAnswer"/>.
    /// </summary>
    public void SendDeferred(bool needsLease)
    {
        if (needsLease && !Turn!.MayAnswerLate() && !TryFailWithoutLease(Enqueued))
        {
            Close();
        }

        _isDeferred = false;
        _reads.Clear();
        if (!IsClosed)
        {
            SendEnqueued();
        }
    }

    private void SendReplies(OutputBuffer output)
    {
        if (Enqueue(output))
        {
            SendEnqueued();
        }
    }

    /// <summary>
    /// A send takes longer than most commands, so the socket threads share that work. A router gets its output at once, because it relies on the order across
    /// its connections. Its batches need few sends.
    /// </summary>
    private void SendEnqueued()
    {
        if (Session.Router is null)
        {
            SendOnSocketThread();
        }
        else
        {
            SendLoop();
        }
    }

    protected void SendAndClose(bool isAfterWrite, bool isAboutData)
    {
        SendOutput(isAfterWrite, isAboutData);
        CloseAfterReplies();
    }

    /// <summary>Closes the connection once its waiting replies are sent.</summary>
    public void CloseAfterReplies()
    {
        _closesAfterReplies = true;
        if (!_hasHeldReplies)
        {
            CloseWhenSent();
        }
    }

    /// <summary>
    /// Marks the client's pending replies as having an unknown outcome, because this master was replaced before a majority had all its writes. The
    /// <see cref="ReplyDurabilityGate"/> must then fail them; otherwise this node, now a replica, would send them without waiting for a majority. This covers
    /// replies of the running batch, and replies due after the keyspace's current message.
    /// </summary>
    public void MarkOutputInDoubt() =>
        _isInDoubt |= Session is { Kind: SessionKind.Normal, Output.Length: > 0 } && (Session.HasRunDataCommand || _sendsAtEnd);

    /// <summary>Sends the held replies that need wait no longer, or the errors that replace them.</summary>
    public void SendReleased()
    {
        if (_held is not { HasReleased: true } held)
        {
            return;
        }

        if (IsClosed || IsReplica)
        {
            // A client that has sent PSYNC without waiting for its replies would get them inside the replication stream.
            held.Discard();
            Close();
            return;
        }

        HasDroppedReplies = !held.TryRelease(hasLease: Turn!.MayAnswerLate());
        SendGuarded(held.Released);
        _hasHeldReplies = held.IsWaiting;
        if (HasDroppedReplies || _closesAfterReplies)
        {
            CloseAfterReplies();
        }
        else if (_waitsForWindow && !IsWindowFull)
        {
            _waitsForWindow = false;
            FinishBatch();
        }
    }

    /// <summary>
    /// Whether the session's output may be sent. If the lease has expired since the writes were executed, the replies may be sent only as errors; see
    /// <see cref="UnknownOutcomePolicy"/>.
    /// </summary>
    public bool MayAnswer(KeyspaceWorkContext turn) => turn.MayAnswer() || TryFailWithoutLease(Session.Output);

    private bool TryFailWithoutLease(OutputBuffer replies)
    {
        var hasFailed = !UnknownOutcomePolicy.DisconnectsWithoutLease(Session, _held?.Effects ?? Session.Effects)
            && UnknownOutcomePolicy.TryReplace(Session, replies, UnknownOutcomePolicy.LeaseEnded, _reads, start: 0);
        _reads.Clear(replies.Length);
        return hasFailed;
    }

    /// <summary>
    /// Sends the session's output, unless it must wait for durability. Disconnects a client that exceeds its output buffer limit.
    /// </summary>
    /// <param name="isAfterWrite">Whether the output holds replies to a request batch that included a write.</param>
    /// <param name="isAboutData">Whether the output may reveal data.</param>
    public void SendOutput(bool isAfterWrite, bool isAboutData)
    {
        if (PassOutput(isAfterWrite, isAboutData))
        {
            SendNow();
        }
    }

    /// <summary>Returns whether the session has output that may be sent now. Output that must wait until its writes are durable is set aside.</summary>
    private bool PassOutput(bool isAfterWrite, bool isAboutData)
    {
        var session = Session;

        // Messages and the replies of blocked commands may tell of any change.
        session.RevealedOffset = _sendsAtEnd ? long.MaxValue : session.RevealedOffset;
        _sendsAtEnd = false;
        if (session.Output.Length == 0 || HasDroppedReplies)
        {
            return false;
        }

        if (session.Kind == SessionKind.Replica)
        {
            // Output on a replica's session can only be a pub/sub message from a subscription made before the client became a replica. Drop it and close the
            // connection, so that it cannot enter the replication stream.
            session.Output.Clear();
            Close();
            return false;
        }

        if (_isDeferred)
        {
            // Until they are sent, the ranges of reads describe the deferred replies.
            Deferred.Send();
        }

        var isHeld = session.Kind == SessionKind.Normal && IsHeldByGate(isAfterWrite, isAboutData);
        if (!isHeld && !_hasHeldReplies)
        {
            return true;
        }

        _reads.Note(session);
        var batch = (_held ??= new(session, Turn!.HeldBatches)).Add(this, _reads, Batch.Count, RequestBytes);
        (_hasHeldReplies, RequestBytes) = (true, 0);
        if (!isHeld)
        {
            batch.ReleaseHeld();
        }

        return false;
    }

    private bool IsHeldByGate(bool isAfterWrite, bool isAboutData)
    {
        var (gate, batch, session, wait) = (Turn!.Commits, Turn.HeldBatches.Next, Session, NextReply);
        NextReply = ReplyWaitCondition.ByBatch;
        if (_isInDoubt)
        {
            _isInDoubt = false;
            gate.HoldInDoubt(batch);
            return true;
        }

        var revealedOffset = session.RevealedOffset;
        session.RevealedOffset = isAboutData ? 0 : revealedOffset;
        return wait switch
        {
            ReplyWaitCondition.None when !isAfterWrite && !isAboutData => false,
            ReplyWaitCondition.AsWrite => gate.Holds(batch, isAfterWrite: true, isAboutData: true),
            _ => gate.Holds(batch, isAfterWrite, isAboutData, revealedOffset),
        };
    }

    protected void SendNow()
    {
        SendGuarded(Session.Output);
        _reads.Clear();
    }

    private void SendGuarded(OutputBuffer output)
    {
        if (output.Length == 0)
        {
            return;
        }

        Deferred.Send();
        var session = Session;
        var limit = session.Kind == SessionKind.Normal ? Turn!.Limits.Of(session) : default;
        if (limit == default)
        {
            SendReplies(output);
            return;
        }

        // Check the client's output buffer limit before sending, so that the result does not depend on how many bytes the operating system's socket buffer
        // accepts.
        var unsent = UnsentBytes + output.Length;
        if (OutputBufferLimitEnforcer.IsBeyondHardLimit(limit, unsent))
        {
            output.Clear();
            CloseForOutput(Turn!);
            return;
        }

        SendReplies(output);
        if (OutputBufferLimitEnforcer.IsBeyondSoftLimit(limit, unsent))
        {
            Turn!.Lagging.Add(this);
        }
    }

    /// <summary>
    /// Whether the client's unsent output still exceeds its soft limit. Disconnects the client if that has lasted too long.
    /// </summary>
    public bool IsStillLagging(KeyspaceWorkContext turn)
    {
        if (IsClosed || Session.Kind != SessionKind.Normal)
        {
            return false;
        }

        var (limit, unsent) = (turn.Limits.Of(Session), UnsentBytes);
        if (_output.MustDisconnect(limit, unsent, Services.Clock.MonotonicMs))
        {
            CloseForOutput(turn);
        }

        return !IsClosed && OutputBufferLimitEnforcer.IsBeyondSoftLimit(limit, unsent);
    }

    /// <summary>Disconnects a client that does not read its output.</summary>
    public void CloseForOutput(KeyspaceWorkContext turn, string limit = "client-output-buffer-limit allows")
    {
        turn.Engine.Statistics.OutputLimitDisconnections++;
        turn.Engine.Server.Log(3, $"Client {Session.Id} ({Session.ShownAddress}) is disconnected: it does not read its output, which is more than {limit}");
        turn.Engine.Routers.RecordDeliberateClose(Session);
        Close();
    }

    bool ISessionHost.HasMoreInput => NextRequest < Batch.Count || HasUnreadInput;

    bool ISessionHost.HasHungUp => HasPeerEnded;

    bool ISessionHost.CanAwaitDisk => true;

    bool ISessionHost.TryAnswerEarlierWrite()
    {
        NextReply = ReplyWaitCondition.AsWrite;
        return Turn!.MayAnswerLate();
    }

    void ISessionHost.OutputReady()
    {
        if (_sendsAtEnd || Turn is null)
        {
            return;
        }

        _sendsAtEnd = true;
        Turn.SendAtEnd(this);
    }

    void ISessionHost.Close(string reason)
    {
        Deferred.Send();
        if (_session is null)
        {
            CloseWhenSent();
            return;
        }

        HoldOutputUntilClose();
        _session.RevealedOffset = long.MaxValue;
        SendAndClose(isAfterWrite: true, isAboutData: true);
    }

    void ISessionHost.Refuse()
    {
        Send(Session.Output);
        CloseWhenSent();
    }

    void ISessionHost.Abort(string reason)
    {
        Deferred.Send();
        Close();
    }

    /// <inheritdoc/>
    protected override void OnEndOfInput()
    {
        if (_hasHeldReplies)
        {
            Services.Keyspace.Post(new ClientInputEnded(this));
        }
        else
        {
            CloseWhenSent();
        }
    }
}
