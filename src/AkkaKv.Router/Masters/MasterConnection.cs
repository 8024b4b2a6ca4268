using AkkaKv.Definitions.Access;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Router.Requests;
using AkkaKv.Router.Results;

namespace AkkaKv.Router.Masters;

/// <summary>The state of a connection to a master.</summary>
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
/// A router's connection to a master. It begins with a handshake, and then matches each reply to its request, which came from a client or from the router
/// itself.
/// </summary>
internal abstract class MasterConnection(RoutedShard shard, MasterAddress address) : RouterEndpoint
{
    private readonly AwaitedReplies _awaited = new();
    private readonly ReplyScanner _scanner = new();
    private readonly ByteBuffer _frame = new();
    private ConnectionWatchdog _watchdog;

    /// <summary>The link of which this connection is a channel, and whose watchdog serves for it; null if it has a socket of its own.</summary>
    private ShardLink? _carrier;
    private bool _isScheduled;
    private bool _collectsFrame;
    private bool _isMember;
    private int _ownCount;
    private int _ownFramesSeen;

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

    /// <summary>Whether the router waits for replies to requests of its own.</summary>
    public bool HasOwnRequests => _ownCount > 0;

    public bool IsIdle => _awaited.Count == 0;

    public long SilentMs => _watchdog.SilentMs;

    public virtual bool HasTimedOut => _watchdog.UnacknowledgedMs >= Loop.Limits.LinkTimeoutMs;

    /// <summary>The client request that the master's next reply answers; null if that reply is for the router itself, or no reply is due.</summary>
    public RoutedRequest? NextAwaited => _awaited.TryPeek(out var next) ? next.Request : null;

    /// <summary>The bytes to send with the next flush.</summary>
    public OutputBuffer Output { get; } = new();

    public override bool WantsInput => true;

    protected RouterLoop Loop => shard.Loop;

    /// <summary>Whether the connection could be closed without losing a reply.</summary>
    protected virtual bool IsUnused => IsIdle;

    /// <summary>The client id that the master is to give this connection.</summary>
    protected abstract long Id { get; }

    /// <summary>
    /// The arguments that describe the client to the master: the client's address, the router's address, and the age of the client's connection in ms. Empty
    /// addresses mean that many clients share this connection.
    /// </summary>
    protected virtual string[] Origin => ["", "", "0"];

    /// <summary>Whether clients' requests may use this connection. If not, it has the members' identity, and the limits for clients do not apply.</summary>
    protected virtual bool CarriesClients => true;

    protected virtual bool OffersProof => !shard.RejectsProof;

    /// <summary>Begins to connect to the master.</summary>
    public void Open()
    {
        shard.Add(this);
        _carrier = CarriesClients ? shard.FindLink() : null;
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
        Loop.Host.Connect(address, this, isBusy: this is ShardLink or SharedConnection);
    }

    /// <summary>Registers a client request that has been written to <see cref="Output"/>, so that the master's reply can be matched to it.</summary>
    public void Await(RoutedRequest request)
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
        _awaited.Enqueue(new AwaitedReply(null, onReply, frames));
        _ownCount++;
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

    public void Watch()
    {
        if (Socket is { } socket && _carrier is null)
        {
            _watchdog.Cron(socket);
        }

        Link?.Cron();
    }

    /// <summary>Closes a connection whose link is broken. Its writes must not arrive when the link is back, after later writes have run.</summary>
    public virtual void Abandon()
    {
        Socket?.DiscardOutputOnClose();
        Lose($"it has been silent for {SilentMs} ms");
    }

    public void Close()
    {
        if (State == ConnectionState.Closed)
        {
            return;
        }

        State = ConnectionState.Closed;
        CloseSocket();
        Output.Clear();
        _frame.Clear();
        _ownCount = 0;
        shard.Remove(this);
        _carrier?.Remove(this);
        LoseRequests();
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

        (Socket, State) = (socket, ConnectionState.Greeting);
        var offersProof = Loop.Common.Secret.IsSet && OffersProof;

        // A master that has reached maxclients listens only to a router that begins with its proof.
        if (offersProof)
        {
            Prove(Loop.Common.Secret);
        }

        Ask(RouterRequestBuilder.Routed(RouterRequestBuilder.Number(Id)).View, reply => OnClientIdAnswered(reply, offersProof));
    }

    public override int OnInput(byte[] buffer, int start, int end)
    {
        (_carrier ?? this)._watchdog.OnInput();
        var bytes = buffer.AsSpan(0, end);
        var position = start;
        while (position < end && State != ConnectionState.Closed)
        {
            if (NextAwaited is { Count: > 1 } group && !_scanner.InReply)
            {
                if (TryAnswerGroup(group, bytes, ref position))
                {
                    continue;
                }

                _scanner.Reset();
                _awaited.SplitFirst();
            }

            var from = position;
            if (!_scanner.InReply)
            {
                _collectsFrame = NextAwaited is null || MayBePush(bytes[from]);
            }

            var status = _scanner.Scan(bytes, ref position);
            if (status == ParseStatus.Error)
            {
                Lose("its reply is malformed");
                break;
            }

            Take(bytes[from..position], isLast: status == ParseStatus.Ok);
            if (status != ParseStatus.Ok)
            {
                break;
            }
        }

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

    /// <summary>Whether a value that begins with this byte may be a push message rather than a reply.</summary>
    protected virtual bool MayBePush(byte type) => false;

    /// <summary>Handles a complete RESP frame if it is a push message. Returns whether it was one.</summary>
    protected virtual bool TryTakePush(ReadOnlySpan<byte> frame) => false;

    /// <summary>
    /// Passes the master's replies for a group of pipelined requests to the client in one piece. Returns false and consumes no bytes unless the group is first
    /// in the client's queue and all its replies have arrived without an error or a push message.
    /// </summary>
    private bool TryAnswerGroup(RoutedRequest group, ReadOnlySpan<byte> bytes, ref int position)
    {
        var client = group.ShardRoute!.Client;
        if (client.Queue.Head != group)
        {
            return false;
        }

        var (end, longest) = (position, 0);
        for (var i = 0; i < group.Count; i++)
        {
            var start = end;
            if (ShortFrameScanner.FindReplyEnd(bytes, start) is var found and not ShortFrameScanner.Unknown)
            {
                end = found;
            }
            else if (_scanner.Scan(bytes, ref end) != ParseStatus.Ok || bytes[start] is (byte)'-' or (byte)'>')
            {
                return false;
            }

            longest = Math.Max(longest, end - start);
        }

        _awaited.Dequeue();
        client.Replies.OnGroupReplies(this, group, bytes[position..end], longest);
        position = end;
        return true;
    }

    /// <summary>Closes a connection that has failed. One client's own connection is not reported, because masters close those for ordinary reasons.</summary>
    private void Lose(string cause)
    {
        if (IsUsable && (!CarriesClients || this is SharedConnection))
        {
            Loop.Statistics.LostLinks++;
            var purpose = this is ShardLink or SharedConnection ? "clients' requests" : "the router";
            Loop.Host.Warn($"Lost the link to the master {address.Host}:{address.Port} for {purpose}: {cause}");
        }

        Close();
    }

    private void LoseRequests()
    {
        var lostLink = Link is { AwaitsWrite: true } ? new LostLink(this, Link) : null;
        shard.Registration.HasEndedLinks |= Link is { Registration: not 0 };
        while (!IsIdle)
        {
            _awaited.SplitFirst();
            if (_awaited.Dequeue().Request is not { } lost)
            {
                continue;
            }

            if (_awaited.AnsweredCount == Link?.StuckRequest)
            {
                lost.EnsureDetails().HasBlockedMaster = true;
            }

            if (lostLink is null)
            {
                lost.ShardRoute!.Client.Replies.OnLost(lost);
            }
            else
            {
                lostLink.Add(_awaited.AnsweredCount, lost);
            }
        }

        if (lostLink is { IsEmpty: false })
        {
            shard.LostLinks.Add(lostLink);
        }
    }

    /// <summary>
    /// Whether an error takes the place of a reply that the next master may have. After <c>park-timeout</c> at a master without a successor, the error stands.
    /// </summary>
    private bool HidesResult(RoutedRequest request, ReadOnlySpan<byte> lastPiece) =>
        Link is { AwaitsWrite: true } && RouterErrors.IsWithheldByQuorum(request.Reply.Length == 0 ? lastPiece : [.. request.Reply.Span, .. lastPiece])
        && (!IsUsable || request.Blocks || Loop.NowMs - (request.Root.ArrivedAtNanoseconds / 1_000_000) < Loop.Limits.RetryTimeoutMs);

    private void Take(ReadOnlySpan<byte> piece, bool isLast)
    {
        if (!_collectsFrame)
        {
            Answer(piece, isLast);
            return;
        }

        _frame.Write(piece);
        if (!isLast)
        {
            return;
        }

        if (!TryTakePush(_frame.Span))
        {
            if (NextAwaited is not null)
            {
                Answer(_frame.Span, isLast: true);
            }
            else
            {
                AnswerOwn(_frame.Span);
            }
        }

        _frame.Clear();
    }

    private void Answer(ReadOnlySpan<byte> piece, bool isLast)
    {
        var request = NextAwaited!;
        if (isLast && _scanner.Type == (byte)'-' && HidesResult(request, piece))
        {
            Close();
            return;
        }

        var isComplete = isLast && (--request.FramesLeft == 0 || _scanner.Type == (byte)'-');
        if (isComplete)
        {
            _awaited.Dequeue();
        }

        request.ShardRoute!.Client.Replies.OnReply(this, request, piece, isComplete);
    }

    private void AnswerOwn(ReadOnlySpan<byte> frame)
    {
        var position = 0;
        if (!_awaited.TryPeek(out var own) || new ReplyReader().Read(frame, ref position, out var reply) != ParseStatus.Ok)
        {
            Lose("it has sent an unexpected reply");
            return;
        }

        if (WasReady && !CarriesClients && reply.IsError && reply.Text.StartsWith("ERR Protocol error", StringComparison.Ordinal))
        {
            Lose($"it answers {reply.Text}");
            return;
        }

        if (!WasReady && reply.IsError
            && (reply.Text.StartsWith("ERR max number of clients", StringComparison.Ordinal) || reply.Text.StartsWith("DENIED", StringComparison.Ordinal)))
        {
            Refusal = reply.Text;
            Close();
            return;
        }

        if (++_ownFramesSeen < own.Frames && !reply.IsError)
        {
            return;
        }

        _awaited.Dequeue();
        (_ownFramesSeen, _ownCount) = (0, _ownCount - 1);
        own.OnReply?.Invoke(reply);
        BecomeReadyIfAnswered();
    }

    private void BecomeReadyIfAnswered()
    {
        if (State != ConnectionState.Introducing || HasOwnRequests)
        {
            return;
        }

        (State, WasReady) = (ConnectionState.Ready, true);
        OnReady();
    }

    private void OnClientIdAnswered(RespValue reply, bool offersProof)
    {
        HasItsId = !reply.IsError;
        if (!offersProof)
        {
            BeginSetup();
        }
    }

    private void Prove(CurrentAndPreviousSecret secret) => Ask(RouterRequestBuilder.Routed("CHALLENGE").View, challenge => OnChallenge(challenge, secret));

    private void OnChallenge(RespValue challenge, CurrentAndPreviousSecret secret)
    {
        RunId = challenge.IsError ? null : "";
        if (!challenge.IsError)
        {
            _isMember = !CarriesClients && MemberProof.IsInvitedBy(challenge.Text);
            var trust = RouterRequestBuilder.Routed(
                ["TRUST", RouterChallengeResponse.Of(secret.Current, challenge.Text), RouterRequestBuilder.Number(_isMember ? 0 : Id), .. Origin]);
            if (secret.Previous.Length > 0)
            {
                Ask(trust.View, reply => OnFirstProofAnswered(reply, secret.Previous));
                return;
            }

            // Send the commands that set up the connection without waiting for the reply to the router's authentication. If authentication fails, those
            // commands fail too, and the connection is closed.
            Ask(trust.View, OnProofAnswered);
        }

        BeginSetup();
    }

    /// <summary>
    /// Handles the master's reply to the router's first authentication attempt during a rotation of the cluster secret. The commands that set up the connection
    /// are sent only after this reply, so that the same connection can first retry with the previous secret.
    /// </summary>
    private void OnFirstProofAnswered(RespValue reply, string previous)
    {
        if (reply.IsError && reply.Text.StartsWith("WRONGPASS", StringComparison.Ordinal))
        {
            Prove(new CurrentAndPreviousSecret(previous));
            return;
        }

        OnProofAnswered(reply);
        if (State != ConnectionState.Closed)
        {
            BeginSetup();
        }
    }

    private void OnProofAnswered(RespValue reply)
    {
        if (reply.IsError || reply.Items is not [var runId, var dismissed, var replica, ..])
        {
            if (!RouterErrors.IsTransient(reply.Text))
            {
                shard.OnProofRejected();
            }

            Close();
            return;
        }

        (RunId, HasItsId) = (runId.Text, true);
        Link = reply.Items is [_, _, _, var link, var coversUnknown, ..] ? new RecordedLink(link.Integer, coversUnknown.Integer != 0, this, _awaited) : null;
        shard.HasQuorum = Link is not null;
        OnTrusted(dismissed.Integer != 0, replica.Integer != 0);
    }

    private void BeginSetup()
    {
        State = ConnectionState.Introducing;
        if (IsTrusted && !CarriesClients && !_isMember)
        {
            // An earlier release refuses long requests without a login. This one needs no password or permission, and works for a disabled user too.
            Ask(RouterRequestBuilder.LogIn("default", hasPassword: true, ageMs: 0).View);
        }

        SendSetup();
    }
}
