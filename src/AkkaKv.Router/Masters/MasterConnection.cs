using AkkaKv.Definitions;
using AkkaKv.Protocol;
using AkkaKv.Router.Results;

namespace AkkaKv.Router.Masters;

/// <summary>A link, a channel or a socket to a master passes these states in their order, and may be closed in any.</summary>
internal enum ConnectionState
{
    Connecting,

    /// <summary>The router is identifying itself to the master, and finding out whether the master trusts it.</summary>
    Greeting,

    /// <summary>The router has sent the commands that set up the connection's state, and is waiting for their replies.</summary>
    Introducing,
    Ready,
    Closed,
}

/// <summary>
/// A router's connection to a master, over a socket or a channel. It begins with a <see cref="MasterHandshake"/>, and a <see cref="MasterReplyReader"/> takes
/// its input.
/// </summary>
internal abstract class MasterConnection(RoutedShard shard, MasterAddress address) : RouterEndpoint, IHandshakeConnection
{
    private readonly AwaitedReplies _awaited = new();
    private ConnectionWatchdog _watchdog;

    /// <summary>The link of which this connection is a channel, and whose watchdog serves for it; null if it has a socket of its own.</summary>
    private ShardLink? _carrier;
    private bool _isScheduled;

    public RoutedShard Shard => shard;

    public MasterAddress Address => address;

    public ConnectionState State { get; private set; }

    public IRouterSocket? Socket { get; private set; }

    /// <summary>
    /// The master's run id if the master trusts this router. Null if the master is Redis or an earlier release, or if this router lacks the cluster's secret.
    /// </summary>
    public string? RunId { get; private set; }

    public bool IsTrusted => RunId is not null;

    /// <summary>Whether the master uses the client id that the router chose for this connection.</summary>
    public bool HasItsId { get; private set; }

    /// <summary>Null unless the master can record the results of this connection's writes.</summary>
    public RecordedLink? Link { get; private set; }

    /// <summary>The error with which the master refused the connection.</summary>
    public string? Refusal { get; private set; }

    public bool WasReady { get; private set; }

    /// <summary>The deadline for closing the connection after its node has stopped being the master; null while it is the master.</summary>
    public long? RetiredUntilMs { get; set; }

    public bool IsUsable => State == ConnectionState.Ready && RetiredUntilMs is null && _carrier is not { State: ConnectionState.Closed };

    /// <inheritdoc cref="MasterReplyReader.HasOwnRequests"/>
    public bool HasOwnRequests => Replies.HasOwnRequests;

    public bool IsIdle => _awaited.Count == 0;

    public long SilentMs => (_carrier ?? this)._watchdog.SilentMs;

    public virtual bool HasTimedOut => (_carrier ?? this)._watchdog.UnacknowledgedMs >= Loop.Limits.LinkTimeoutMs;

    /// <inheritdoc cref="AwaitedReplies.NextRequest"/>
    public AwaitedRequest? NextInFlight => _awaited.NextRequest;

    /// <summary>The bytes to send with the next flush.</summary>
    public OutputBuffer Output { get; } = new();

    public override bool WantsInput => true;

    /// <inheritdoc/>
    public abstract long Id { get; }

    /// <inheritdoc/>
    public virtual string[] Origin => ["", "", "0"];

    /// <inheritdoc/>
    public virtual bool CarriesClients => true;

    public IErrorClassifier Errors => IsChannel ? ErrorMarks.Classifier : ErrorSentences.Classifier;

    protected LoopContext Loop => shard.Loop;

    /// <summary>Whether the connection could be closed without losing a reply.</summary>
    protected virtual bool IsUnused => IsIdle;

    protected bool IsChannel => _carrier is not null;

    /// <summary>Whether the connection cannot be a channel.</summary>
    protected virtual bool NeedsSocket => false;

    protected virtual bool OffersProof => !shard.RejectsProof;

    private MasterReplyReader Replies => field ??= new MasterReplyReader(this, _awaited);

    /// <summary>Begins to connect to the master.</summary>
    public void Open()
    {
        shard.Add(this);
        _carrier = NeedsSocket ? null : shard.FindLink();
        if (_carrier is null)
        {
            OpenSocket();
        }
        else
        {
            _carrier.Add(this);
        }
    }

    /// <summary>Connects without a link.</summary>
    public void OpenSocket()
    {
        _carrier = null;
        Loop.Host.Connect(address, this, isBusy: this is ShardLink);
    }

    /// <summary>Registers a client request that has been written to <see cref="Output"/>, so that the master's reply can be matched to it.</summary>
    public void Await(AwaitedRequest request)
    {
        _awaited.Enqueue(new AwaitedReply(request, null, 0));
        Link?.OnSent(request);
        Schedule();
    }

    /// <summary>Sends the master a request that the router itself has generated.</summary>
    /// <param name="request">The command and arguments to send to the master.</param>
    /// <param name="onReply">Gets the reply, or the last of its frames; it is not called if the connection ends first.</param>
    /// <param name="frames">The number of RESP values in the reply, unless the first is an error.</param>
    public void Ask(in RequestArguments request, Action<RespValue>? onReply = null, int frames = 1)
    {
        RequestWriter.Write(Output, request);
        Replies.AwaitOwn(onReply, frames);
        Schedule();
    }

    /// <summary>Stops accepting requests on this connection to a master, and closes it once the in-flight requests are answered.</summary>
    public void Retire(long untilMs)
    {
        RetiredUntilMs = Math.Min(RetiredUntilMs ?? untilMs, untilMs);
        if (State != ConnectionState.Ready || IsUnused)
        {
            Close();
        }
    }

    public virtual void Watch()
    {
        if (Socket is { } socket && _carrier is null)
        {
            _watchdog.Cron(socket);
            if (_watchdog.UnacknowledgedMs > 0)
            {
                Loop.Host.SuspectRoute(address);
            }
        }

        Link?.Cron();
    }

    /// <summary>Closes a connection whose link is broken. Its writes must not arrive when the link is back, after later writes have run.</summary>
    public virtual void Abandon()
    {
        if (_carrier is { State: not ConnectionState.Closed })
        {
            _carrier.Abandon();
            return;
        }

        Socket?.DiscardOutputOnClose();
        Lose($"it has been silent for {SilentMs} ms");
    }

    public void Close()
    {
        if (State == ConnectionState.Closed)
        {
            return;
        }

        Enter(ConnectionState.Closed);
        CloseSocket();
        Output.Clear();
        shard.Remove(this);
        _carrier?.Remove(this);
        Replies.LoseRequests();
        OnEnded();
    }

    public void Flush()
    {
        _isScheduled = false;
        (_carrier ?? this)._watchdog.OnSent();
        Socket?.Send(Output);
    }

    public void Schedule()
    {
        if (_isScheduled)
        {
            return;
        }

        _isScheduled = true;
        Loop.Schedule(this);
    }

    public override void OnConnected(IRouterSocket socket)
    {
        if (State == ConnectionState.Closed)
        {
            socket.Close();
            return;
        }

        Socket = socket;
        Enter(ConnectionState.Greeting);
        var handshake = new MasterHandshake(this);
        if (IsChannel)
        {
            handshake.BeginOnChannel();
        }
        else if (Loop.Common.Secret.IsSet && OffersProof)
        {
            handshake.BeginWithProof(Loop.Common.Secret);
        }
        else
        {
            handshake.BeginWithoutProof();
        }
    }

    public override int OnInput(byte[] buffer, int start, int end)
    {
        (_carrier ?? this)._watchdog.OnInput();
        var position = Replies.Read(buffer.AsSpan(0, end), start);
        if (RetiredUntilMs is not null && IsIdle)
        {
            Close();
        }

        return State == ConnectionState.Closed ? end : position;
    }

    public override void OnEndOfInput() => Lose("it has closed the connection");

    public override void OnClosed() => Lose("the connection has broken");

    public override void OnDrained()
    {
    }

    /// <summary>Whether a value that begins with this byte may be a push message rather than a reply.</summary>
    public virtual bool MayBePush(byte type) => false;

    /// <summary>Handles a complete RESP frame if it is a push message. Returns whether it was one.</summary>
    public virtual bool TryTakePush(ReadOnlySpan<byte> frame) => false;

    /// <summary>Closes a connection that has failed. One client's own connection is not reported, because masters close those for ordinary reasons.</summary>
    public void Lose(string cause)
    {
        if (IsUsable && !CarriesClients)
        {
            Loop.Statistics.LostLinks++;
            Loop.Host.Warn($"Lost the link to the master {address.Host}:{address.Port}: {cause}");
        }

        Close();
    }

    /// <summary>Closes a connection that the master has turned away with an error.</summary>
    public void OnRefused(string error)
    {
        Refusal = error;
        Close();
    }

    /// <summary>Called after each reply to a request of the router's own. The setup ends where a client's first request begins.</summary>
    public void BecomeReadyIfAnswered()
    {
        if (State != ConnectionState.Introducing || (HasOwnRequests && NextInFlight is null))
        {
            return;
        }

        Enter(ConnectionState.Ready);
        WasReady = true;
        OnReady();
    }

    /// <inheritdoc/>
    public virtual List<string> DescribeSession() => [];

    /// <inheritdoc/>
    public virtual void OnSessionOpened(RespValue userOrError)
    {
    }

    void IHandshakeConnection.OnIdAnswered(bool isAccepted) => HasItsId = isAccepted;

    void IHandshakeConnection.ExpectTrust(bool isExpected) => RunId = isExpected ? "" : null;

    void IHandshakeConnection.OnTrusted(MasterTrust trust)
    {
        (RunId, HasItsId) = (trust.RunId, true);
        Link = trust.LinkId is { } link ? new RecordedLink(link, trust.CoversUnknownCommands, this, _awaited) : null;
        shard.HasQuorum = Link is not null;
        OnTrusted(trust.WasDismissed, trust.IsReplica);
    }

    void IHandshakeConnection.OnFailed(bool isProofRejected)
    {
        if (isProofRejected)
        {
            shard.OnProofRejected();
        }

        Close();
    }

    void IHandshakeConnection.BeginSetup()
    {
        Enter(ConnectionState.Introducing);
        SendSetup();
    }

    /// <summary>
    /// Sends the master the commands that set up the connection's state for later requests. The connection is ready once all of these commands have been
    /// answered.
    /// </summary>
    protected abstract void SendSetup();

    protected virtual void OnTrusted(bool wasDismissed, bool isReplica)
    {
    }

    protected virtual void CloseSocket() => Socket?.Close();

    protected abstract void OnReady();

    protected abstract void OnEnded();

    private void Enter(ConnectionState next)
    {
        RouterInvariant.Check(next == State + 1 || next == ConnectionState.Closed, "A connection to a master passes its states in order");
        State = next;
    }
}
