using System.Text;
using AkkaKv.Commands.Execution;
using AkkaKv.Commands.Host;
using AkkaKv.Commands.Sessions;
using AkkaKv.Network;
using AkkaKv.Node.DataNode;
using AkkaKv.Node.ReplicaLinks;
using AkkaKv.Node.Saving.Aof;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Gateway;

/// <summary>
/// A client connection of a data node. Executes its batches inside the keyspace actor, and sends the replies or holds them until their writes are durable.
/// </summary>
internal sealed class ClientConnection : BatchingConnection, IKeyspaceWorkItem, ISessionHost, IReplicaConnection
{
    /// <summary>How long a batch of thousands of requests runs before it yields to other clients.</summary>
    private static readonly TimeSpan TurnMax = TimeSpan.FromMilliseconds(1);

    /// <summary>While a batch of requests is executed, the clock is read once per this many requests.</summary>
    private const int RequestsPerClockRead = 64;

    private readonly ClientConnectionServices _context;
    private readonly ReadReplyRanges _reads = new();
    private KeyspaceWorkContext? _turn;
    private ClientSession? _session;
    private OutputBufferLimitEnforcer _output;
    private bool _sendsAtEnd;
    private bool _isDeferred;
    private RepliesAwaitingDurability? _held;
    private long _changesBefore;

    /// <summary>The bytes of the running batch that are not yet counted in the window of <see cref="_held"/>.</summary>
    private long _requestBytes;

    /// <summary>Whether replies wait in <see cref="_held"/>. The socket's thread reads it.</summary>
    private volatile bool _hasHeldReplies;
    private bool _waitsForWindow;
    private bool _closesAfterReplies;

    /// <summary>Whether replies were discarded. Nothing more is executed or answered.</summary>
    private bool _hasDroppedReplies;

    /// <summary>
    /// Whether the client's pending replies must be turned into errors, because this master was replaced before a majority had all its writes; see
    /// <see cref="MarkOutputInDoubt"/>.
    /// </summary>
    private bool _isInDoubt;

    /// <summary>The start of the running batch in the receive buffer; -1 if no batch is running.</summary>
    private int _executedFrom = -1;

    /// <summary>Creates a client connection on an accepted socket; <see cref="Open"/> starts the connection.</summary>
    public ClientConnection(ConnectedSocket socket, ClientConnectionServices context)
        : base(socket, context.Traffic, context.Keyspace, context.Round) => _context = context;

    /// <summary>The session of this connection. Available only after the keyspace has registered the connection.</summary>
    public ClientSession Session => _session ?? throw new InvalidOperationException("The connection is not open.");

    /// <summary>Whether the connection's peer is a replica of this node.</summary>
    public bool IsReplica => _session is { Kind: SessionKind.Replica };

    /// <summary>The address shown for both ends of a Unix socket connection, <c>path:0</c>; null for TCP.</summary>
    public string? UnixAddress { get; init; }

    /// <summary>Whether the node already had <c>maxclients</c> connections when this one came.</summary>
    public bool IsBeyondLimit { get; init; }

    /// <summary>The durability condition that must hold before the replies of the running request batch are sent.</summary>
    public ReplyWaitCondition NextReply { get; set; }

    /// <summary>Raised on the sending thread when the send queue becomes empty, so that a stream can queue its next part.</summary>
    public event Action? Drained;

    /// <inheritdoc/>
    public ConnectionBufferSizes Buffers
    {
        get
        {
            if (IsClosed)
            {
                return default;
            }

            var received = InputEnd - (_executedFrom < 0 ? InputStart : _executedFrom);
            return new(received + DirectBytes, Buffer.Length - received, UnsentBytes + (_held?.Bytes ?? 0));
        }
    }

    private DeferredReplies Deferred => _context.Round.Replies;

    private bool IsWindowFull => _hasHeldReplies && (_held!.IsFull || _turn!.Engine.MustAuthenticate(Session));

    /// <summary>Registers a new client connection with the keyspace actor, which then starts receiving the client's requests.</summary>
    public void Open()
    {
        _context.Desk.Announce(this);

        // Post to the keyspace from a worker thread. Otherwise the keyspace could run inline on the thread that accepts connections, and a long script would
        // block new connections.
        _context.Workers.Run(() => _context.Keyspace.Post(new ConnectionOpened(this)));
    }

    /// <summary>Begins the client's session, unless the session has begun already. Called inside the keyspace actor.</summary>
    public void BeginIfAnnounced(KeyspaceWorkContext turn)
    {
        if (_context.Desk.TakeAnnounced(this))
        {
            Begin(turn);
        }
    }

    /// <summary>Begins the client's session. Called inside the keyspace actor.</summary>
    public void Begin(KeyspaceWorkContext turn)
    {
        _turn = turn;
        _session = turn.Engine.Connect(this, UnixAddress ?? RemoteEndPoint.ToString(), UnixAddress ?? LocalEndPoint.ToString(), turn.NowMs);
        _session.IsUnix = UnixAddress is not null;
        turn.Engine.Admission.Admit(_session, IsBeyondLimit);
        _session.Unblocked += _ => PostBatch();
        StartReceiving();
    }

    /// <summary>Answers the client's waiting request batch, if any, from inside a long-running script. Called inside the keyspace actor.</summary>
    public void AnswerWhileBusy(KeyspaceWorkContext turn)
    {
        Deferred.End();

        // Nothing may be sent while earlier replies wait for the disk.
        if (IsClosed || _session is not { } session || _hasHeldReplies || _hasDroppedReplies || _isInDoubt || !TryTakeBatch())
        {
            return;
        }

        LogInByCertificate(turn.Engine, session, turn.NowMs);
        while (NextRequest < Batch.Count)
        {
            var now = _context.Clock.UnixMs();
            if (turn.Engine.ExecuteWhileBusy(session, Batch[NextRequest++], now) == ExecutionResult.Close)
            {
                SendNow();
                CloseWhenSent();
                return;
            }
        }

        // While a long script runs, send other clients' replies immediately, without waiting for durability. These replies expose no data, and if they were
        // held back, only the thread that is busy with the script could send them.
        SendNow();
        EndBatch(isAfterWrite: false, isAboutData: false);
    }

    /// <summary>
    /// Sends the replies to a request batch, then resumes receiving from the client unless the socket's thread is going to do that. Receiving is postponed
    /// while too many replies wait for durability.
    /// </summary>
    private void EndBatch(bool isAfterWrite, bool isAboutData)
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
        if (!Deferred.IsEnabled || session.Output.Length > DeferredReplies.BytesMax || _turn!.Limits.Of(session) != default || !Enqueue(session.Output))
        {
            return false;
        }

        _isDeferred = true;
        Deferred.Add(this, needsLease: _turn.Engine.Propagation.Changes != _changesBefore);
        return true;
    }

    /// <summary>
    /// Sends the replies that were deferred until a whole group of clients' request batches had run. The master's lease is checked again, because it may have
    /// expired during another client's command; see <see cref="KeyspaceWorkContext.MayAnswer"/>.
    /// </summary>
    public void SendDeferred(bool needsLease)
    {
        if (needsLease && !_turn!.MayAnswerLate() && !TryFailWithoutLease(Enqueued))
        {
            Close();
        }

        _isDeferred = false;
        _reads.Clear();
        if (!IsClosed)
        {
            SendLoop();
        }
    }

    private void SendAndClose(bool isAfterWrite, bool isAboutData)
    {
        SendOutput(isAfterWrite, isAboutData);
        CloseAfterReplies();
    }

    /// <summary>Closes the connection once its waiting replies are sent. Called inside the keyspace actor.</summary>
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
    /// replies of the running batch, and replies due after the keyspace's current message. Called inside the keyspace actor.
    /// </summary>
    public void MarkOutputInDoubt() =>
        _isInDoubt |= Session is { Kind: SessionKind.Normal, Output.Length: > 0 } && (Session.HasRunDataCommand || _sendsAtEnd);

    /// <summary>Sends the held replies that need wait no longer, or the errors that replace them. Called inside the keyspace actor.</summary>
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

        _hasDroppedReplies = !held.TryRelease(hasLease: _turn!.MayAnswerLate());
        SendGuarded(held.Released);
        _hasHeldReplies = held.IsWaiting;
        if (_hasDroppedReplies || _closesAfterReplies)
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
            && UnknownOutcomePolicy.TryReplace(replies, UnknownOutcomePolicy.LeaseEnded, _reads, start: 0);
        _reads.Clear(replies.Length);
        return hasFailed;
    }

    /// <summary>Ends the client's session. Called inside the keyspace actor.</summary>
    public void End(KeyspaceWorkContext turn)
    {
        DropLarge();
        _held?.Discard();
        if (_session is not null)
        {
            turn.Engine.Disconnect(_session);
        }
    }

    /// <summary>
    /// Sends the session's output, unless it must wait for durability. Disconnects a client that exceeds its output buffer limit. Called inside the keyspace
    /// actor.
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
        if (session.Output.Length == 0 || _hasDroppedReplies)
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
        var batch = (_held ??= new(session, _turn!.HeldBatches)).Add(this, _reads, Batch.Count, _requestBytes);
        (_hasHeldReplies, _requestBytes) = (true, 0);
        if (!isHeld)
        {
            batch.ReleaseHeld();
        }

        return false;
    }

    private bool IsHeldByGate(bool isAfterWrite, bool isAboutData)
    {
        var (gate, batch, session, wait) = (_turn!.Commits, _turn.HeldBatches.Next, Session, NextReply);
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

    private void SendNow()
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
        var limit = session.Kind == SessionKind.Normal ? _turn!.Limits.Of(session) : default;
        if (limit == default)
        {
            Send(output);
            return;
        }

        // Check the client's output buffer limit before sending, so that the result does not depend on how many bytes the operating system's socket buffer
        // accepts.
        var unsent = UnsentBytes + output.Length;
        if (OutputBufferLimitEnforcer.IsBeyondHardLimit(limit, unsent))
        {
            output.Clear();
            CloseForOutput(_turn!);
            return;
        }

        Send(output);
        if (OutputBufferLimitEnforcer.IsBeyondSoftLimit(limit, unsent))
        {
            _turn!.Lagging.Add(this);
        }
    }

    /// <summary>
    /// Whether the client's unsent output still exceeds its soft limit. Disconnects the client if that has lasted too long. Called inside the keyspace actor.
    /// </summary>
    public bool IsStillLagging(KeyspaceWorkContext turn)
    {
        if (IsClosed || Session.Kind != SessionKind.Normal)
        {
            return false;
        }

        var (limit, unsent) = (turn.Limits.Of(Session), UnsentBytes);
        if (_output.MustDisconnect(limit, unsent, _context.Clock.MonotonicMs))
        {
            CloseForOutput(turn);
        }

        return !IsClosed && OutputBufferLimitEnforcer.IsBeyondSoftLimit(limit, unsent);
    }

    /// <summary>Disconnects a client that does not read its output. Called inside the keyspace actor.</summary>
    public void CloseForOutput(KeyspaceWorkContext turn, string limit = "client-output-buffer-limit allows")
    {
        turn.Engine.Statistics.OutputLimitDisconnections++;
        turn.Engine.Server.Log(3, $"Client {Session.Id} ({Session.ShownAddress}) is disconnected: it does not read its output, which is more than {limit}");
        turn.Engine.Routers.RecordDeliberateClose(Session);
        Close();
    }

    bool ISessionHost.HasMoreInput => NextRequest < Batch.Count || HasUnreadInput;

    bool ISessionHost.HasHungUp => HasPeerEnded;

    void ISessionHost.OutputReady()
    {
        if (_sendsAtEnd || _turn is null)
        {
            return;
        }

        _sendsAtEnd = true;
        _turn.SendAtEnd(this);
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

    void IKeyspaceWorkItem.Execute(KeyspaceWorkContext turn)
    {
        if (IsClosed || _hasDroppedReplies || !TryTakeBatch())
        {
            return;
        }

        LogInByCertificate(turn.Engine, Session, turn.NowMs);
        _executedFrom = NextRequest == 0 ? BatchStart : -1;
        turn.Engine.Store.AdoptableBuffer = Large;
        _changesBefore = turn.Engine.Propagation.Changes;
        ExecuteBatch(turn);
        turn.Engine.Store.AdoptableBuffer = null;
        _executedFrom = -1;
    }

    private void ExecuteBatch(KeyspaceWorkContext turn)
    {
        var session = Session;
        var (first, lookAheadAt) = (NextRequest, NextRequest);
        var before = turn.Commits.WriteOffset;
        var since = Batch.Count - first > RequestsPerClockRead ? _context.Clock.Nanoseconds : 0;
        (session.HasTouchedData, session.HasRunDataCommand) = (false, false);
        if (first == 0)
        {
            (session.Effects, _requestBytes) = (RequestRetrySafety.None, (long)InputStart - BatchStart + DirectBytes);
        }

        _reads.Note(session);
        while (NextRequest < Batch.Count)
        {
            if (NextRequest - first >= RequestsPerClockRead && (NextRequest - first) % RequestsPerClockRead == 0 && _context.Clock.Since(since) >= TurnMax)
            {
                if (TryAnswerSoFar(turn, before))
                {
                    PostBatch();
                }

                return;
            }

            if (NextRequest == lookAheadAt)
            {
                lookAheadAt = turn.Engine.LookAhead(session, Batch, NextRequest);
            }

            var follows = NextRequest > first;
            if (follows)
            {
                turn.RefreshTime();
            }

            var result = turn.Engine.Execute(session, Batch[NextRequest++], turn.NowMs, follows);
            _reads.Note(session);
            if (Large is { IsTaken: true })
            {
                DropLarge();
            }

            switch (result)
            {
                case ExecutionResult.Blocked:
                    if (NextRequest == Batch.Count)
                    {
                        DropLarge();
                        ReleaseInput();
                    }

                    TryAnswerSoFar(turn, before);
                    WatchPeer();
                    if (HasPeerEnded)
                    {
                        turn.Engine.Closing.HandleHalfClose(session);
                    }

                    return;
                case ExecutionResult.Close when MayAnswer(turn):
                    SendAndClose(turn.Commits.HasWrittenSince(before), session.HasTouchedData);
                    return;
                case ExecutionResult.Close:
                    Close();
                    return;
            }
        }

        // Send pending pub/sub messages before the reply. Once a router's client has the reply it may publish on another shard, and that new message must not
        // overtake them.
        if (session.Router is not null && !_sendsAtEnd)
        {
            turn.SendOutputs();
        }

        if (MayAnswer(turn))
        {
            EndBatch(turn.Commits.HasWrittenSince(before), session.HasTouchedData);
        }
        else
        {
            Close();
        }
    }

    /// <summary>
    /// Sends the replies produced so far by a request batch that is not finished yet. If the master's lease has expired, it closes the connection instead and
    /// returns false.
    /// </summary>
    private bool TryAnswerSoFar(KeyspaceWorkContext turn, long before)
    {
        if (!MayAnswer(turn))
        {
            Close();
            return false;
        }

        SendOutput(turn.Commits.HasWrittenSince(before), Session.HasTouchedData);
        return true;
    }

    /// <inheritdoc/>
    protected override bool OnInput() => ReadBatch(_turn!.Engine, Session);

    /// <inheritdoc/>
    protected override void OnEndOfInput()
    {
        if (_hasHeldReplies)
        {
            _context.Keyspace.Post(new ClientInputEnded(this));
        }
        else
        {
            Close();
        }
    }

    /// <inheritdoc/>
    protected override IMailbox? ReservedMailbox => Session.IsImportingSlots ? _turn!.Reserved : null;

    /// <inheritdoc/>
    protected override void JoinRound(bool mayWait) => _context.Round.Add(this, Batch.Count, mayWait);

    /// <inheritdoc/>
    protected override void OnUnreadBeforeLogin() => _context.Keyspace.Post(new OutputUnreadBeforeLogin(this));

    /// <summary>Unblock the client, so that an element it waits for is not popped for a closed connection.</summary>
    protected override void OnPeerEnded() => _context.Keyspace.Post(new ClientHungUp(this));

    /// <inheritdoc/>
    protected override void OnClosed()
    {
        _context.Keyspace.Post(new ConnectionClosed(this));
        _context.Gateway.Post(new SocketClosed(this));
    }

    /// <inheritdoc/>
    protected override void OnDrained() => Drained?.Invoke();
}
