using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.Engine;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Propagation;
using AkkaKv.Engine.Sessions;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.Gateway;

/// <summary>A client connection of a data node. Executes its batches inside the keyspace actor; <see cref="Open"/> starts it.</summary>
internal sealed class ClientConnection(ConnectedSocket socket, ClientConnectionServices context)
    : ReplyingConnection(socket, context), IKeyspaceWorkItem, IReplicaConnection
{
    /// <summary>How long a batch of thousands of requests runs before it yields to other clients.</summary>
    private static readonly TimeSpan TurnMax = TimeSpan.FromMilliseconds(1);

    /// <summary>While a batch of requests is executed, the clock is read once per this many requests.</summary>
    private const int RequestsPerClockRead = 64;

    /// <summary>The start of the running batch in the receive buffer; -1 if no batch is running.</summary>
    private int _executedFrom = -1;
    private bool _isBeyondLimit;
    private RelayToMaster? _relay;

    /// <summary>The address shown for both ends of a Unix socket connection, <c>path:0</c>; null for TCP.</summary>
    public string? UnixAddress { get; init; }

    /// <summary>Whether this is a channel of a router's link. Only a connection that has proved the cluster's secret becomes a link.</summary>
    public bool IsChannel { get; init; }

    /// <summary>Has admitted this connection, and admits its channels if it becomes a link.</summary>
    public ClientPorts? Ports { get; init; }

    /// <summary>Raised on the sending thread when the send queue becomes empty, so that a stream can queue its next part.</summary>
    public event Action? Drained;

    /// <inheritdoc/>
    public override ConnectionBufferSizes Buffers
    {
        get
        {
            if (IsClosed)
            {
                return default;
            }

            var received = InputEnd - (_executedFrom < 0 ? InputStart : _executedFrom);
            return new(received + DirectBytes, Buffer.Length - received, UnsentBytes + HeldBytes);
        }
    }

    /// <summary>Registers a new client connection with the keyspace actor, which then starts receiving the client's requests.</summary>
    /// <param name="isBeyondLimit">Whether the node already had <c>maxclients</c> connections when this one came.</param>
    public void Open(bool isBeyondLimit)
    {
        _isBeyondLimit = isBeyondLimit;
        Services.Desk.Announce(this);

        // Post to the keyspace later. Otherwise the keyspace could run inline on the thread that accepts connections or reads the link, and a long script would
        // block new connections.
        if (IsChannel)
        {
            DeliverLater(PostOpened);
        }
        else
        {
            Services.Workers.Run(PostOpened);
        }

        void PostOpened() => Services.Keyspace.Post(new ConnectionOpened(this));
    }

    /// <summary>Begins the client's session, unless the session has begun already. Called inside the keyspace actor.</summary>
    public void BeginIfAnnounced(KeyspaceWorkContext turn)
    {
        if (Services.Desk.TakeAnnounced(this))
        {
            Begin(turn);
        }
    }

    /// <summary>Begins the client's session. Called inside the keyspace actor.</summary>
    public void Begin(KeyspaceWorkContext turn)
    {
        BeginSession(turn, UnixAddress ?? RemoteEndPoint.ToString(), UnixAddress ?? LocalEndPoint.ToString());
        Session.IsUnix = UnixAddress is not null;
        Session.IsUnopenedChannel = IsChannel;
        turn.Engine.Admission.Admit(Session, _isBeyondLimit);
        Session.Unblocked += _ => PostBatch();
        StartReceiving();
    }

    /// <summary>Answers the client's waiting request batch, if any, from inside a long-running script. Called inside the keyspace actor.</summary>
    public void AnswerWhileBusy(KeyspaceWorkContext turn)
    {
        Deferred.End();

        // Nothing may be sent while earlier replies wait for the disk.
        if (IsClosed || !MaySendNow || !TryTakeBatch())
        {
            return;
        }

        LogInByCertificate(turn.Engine, Session, turn.NowMs);
        while (NextRequest < Batch.Count)
        {
            if (TrySkipAcknowledgement(Session))
            {
                continue;
            }

            var now = Services.Clock.UnixMs();
            if (turn.Engine.ExecuteWhileBusy(Session, Batch[NextRequest++], now) == ExecutionResult.Close)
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

    void IKeyspaceWorkItem.Execute(KeyspaceWorkContext turn)
    {
        if (IsClosed || HasDroppedReplies || !TryTakeBatch())
        {
            return;
        }

        LogInByCertificate(turn.Engine, Session, turn.NowMs);
        _executedFrom = NextRequest == 0 ? BatchStart : -1;
        turn.Engine.Store.AdoptableBuffer = Large;
        ChangesBefore = turn.Engine.Propagation.Changes;
        ExecuteBatch(turn);
        turn.Engine.Store.AdoptableBuffer = null;
        _executedFrom = -1;
    }

    /// <summary>Ends the session, and takes each channel that the peer opens. The confirmation reveals no data.</summary>
    private void BecomeLink(KeyspaceWorkContext turn, Action<ConnectedSocket> accepted)
    {
        if (!MaySendNow || Session.HasTouchedData)
        {
            Close();
            return;
        }

        SendNow();
        End(turn);
        CarryChannels(DeliverLater, accepted);
        EndBatch(isAfterWrite: false, isAboutData: false);

        // The thread that has posted this batch may run a long script next.
        TakeOverReading();
    }

    /// <summary>A shard without a quorum relays nothing, because a change of the route would leave the outcome of its requests unknown.</summary>
    private void BecomeRelay(KeyspaceWorkContext turn)
    {
        if (turn.Peers?.OwnMaster is not { } master)
        {
            Close();
            return;
        }

        _relay = new RelayToMaster(this, Services.Traffic);
        BecomeLink(turn, _relay.OnChannelOpened);
        Services.Round.Network.Connect(master, _relay.OnConnected);
    }

    /// <summary>A channel's request may run a long script on this thread. The link must be read meanwhile, because SCRIPT KILL comes on it too.</summary>
    private void DeliverLater(Action channelEvent)
    {
        if (!Services.Round.Network.TryAddEvent(channelEvent))
        {
            Services.Workers.Run(channelEvent);
        }
    }

    private void ExecuteBatch(KeyspaceWorkContext turn)
    {
        var session = Session;
        var (first, lookAheadAt) = (NextRequest, NextRequest);
        var before = turn.Commits.WriteOffset;
        var since = Batch.Count - first > RequestsPerClockRead ? Services.Clock.Nanoseconds : 0;
        (session.HasTouchedData, session.HasRunDataCommand) = (false, false);
        if (first == 0)
        {
            (session.Effects, RequestBytes) = (RequestRetrySafety.None, (long)InputStart - BatchStart + DirectBytes);
        }

        NoteReply(session);
        turn.Engine.Recorder.BeginBatch(session);
        var follows = false;
        while (NextRequest < Batch.Count)
        {
            if (NextRequest - first >= RequestsPerClockRead && (NextRequest - first) % RequestsPerClockRead == 0 && Services.Clock.Since(since) >= TurnMax)
            {
                if (TryAnswerSoFar(turn, before))
                {
                    PostBatch();
                }

                return;
            }

            if (TrySkipAcknowledgement(session))
            {
                continue;
            }

            if (NextRequest >= lookAheadAt)
            {
                lookAheadAt = turn.Engine.LookAhead(session, Batch, NextRequest);
            }

            if (follows)
            {
                turn.RefreshTime();
            }

            var result = turn.Engine.Execute(session, Batch[NextRequest++], turn.NowMs, follows);
            follows = true;
            if (result != ExecutionResult.Continue)
            {
                turn.Engine.Recorder.EndBatch();
            }

            NoteReply(session);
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

        turn.Engine.Recorder.EndBatch();
        SendMessagesFirst(session);
        if (session.Router is { BecomesLink: true })
        {
            BecomeLink(turn, Ports!.Admit);
        }
        else if (session.BecomesRelay)
        {
            BecomeRelay(turn);
        }
        else if (MayAnswer(turn))
        {
            EndBatch(turn.Commits.HasWrittenSince(before), session.HasTouchedData);
        }
        else
        {
            Close();
        }
    }

    /// <summary>Counts the next request if it comes from a router, and skips it if it only acknowledges replies.</summary>
    private bool TrySkipAcknowledgement(ClientSession session)
    {
        var skips = session.Link is { } link && ResultRecorder.TryTakeAcknowledgement(link, Batch[NextRequest]);
        NextRequest += skips ? 1 : 0;
        return skips;
    }

    /// <summary>
    /// Sends the replies produced so far by a request batch that is not finished yet. If the master's lease has expired, it closes the connection instead and
    /// returns false.
    /// </summary>
    private bool TryAnswerSoFar(KeyspaceWorkContext turn, long before)
    {
        turn.Engine.Recorder.EndBatch();
        if (!MayAnswer(turn))
        {
            Close();
            return false;
        }

        SendOutput(turn.Commits.HasWrittenSince(before), Session.HasTouchedData);
        return true;
    }

    /// <inheritdoc/>
    protected override bool OnInput() => ReadBatch(Turn!.Engine, Session);

    /// <inheritdoc/>
    protected override IMailbox? ReservedMailbox => Session.IsImportingSlots ? Turn!.Reserved : null;

    /// <inheritdoc/>
    protected override void JoinRound(bool mayWait) => Services.Round.Add(this, Batch.Count, mayWait);

    /// <inheritdoc/>
    protected override void OnUnreadBeforeLogin() => Services.Keyspace.Post(new OutputUnreadBeforeLogin(this));

    /// <summary>Unblock the client, so that an element it waits for is not popped for a closed connection.</summary>
    protected override void OnPeerEnded() => Services.Keyspace.Post(new ClientHungUp(this));

    /// <inheritdoc/>
    protected override void OnClosed()
    {
        _relay?.EndIfCallerHasGone();
        Services.Keyspace.Post(new ConnectionClosed(this));
        if (IsChannel)
        {
            Ports!.Forget(this);
        }
        else
        {
            Services.Gateway.Post(new SocketClosed(this));
        }
    }

    /// <inheritdoc/>
    protected override void OnDrained() => Drained?.Invoke();
}
