using AkkaKv.Definitions.Table;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;
using AkkaKv.Router.Masters;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Clients;

/// <summary>A client's connection to the router: reads its requests into the queue, sends its output, and decides when the connection ends.</summary>
internal abstract class ClientEndpoint : RouterEndpoint, IWaitingClient
{
    /// <summary>How long a client that is being disconnected waits for outstanding replies, such as the reply to its own CLIENT KILL.</summary>
    private const long DismissalMs = 250;

    /// <summary>The most output of a finished client that is left to its socket, where no limit applies any more.</summary>
    private const int LastOutputBytesMax = 32 * 1024;

    private readonly RequestParser _parser = new();
    private readonly RequestBatch _batch = new();
    private IRouterSocket? _socket;
    private RoutedCommand? _unreportedCommand;
    private long _dismissedUntilMs;
    private long _socketBytes;
    private int _unparsedBytes;
    private bool _isScheduled;
    private bool _needsReview;
    private bool _isPaused;
    private bool _waitsForLogin;
    private ClientPhase _phase;
    private bool _isInTransaction;

    protected ClientEndpoint(ClientLoopContext loop, long id, string address, string localAddress)
    {
        (Loop, Id, Address, LocalAddress) = (loop, id, address, localAddress);
        ConnectedAtMs = ActiveAtMs = loop.NowMs;
        Queue = new RequestQueue(loop.Requests);
        Routes = new ClientShardRoutes(this);
        Limits = new ClientLimits(this);
        Notices = new ClientFailoverNotifier(this);
    }

    public ClientLoopContext Loop { get; }

    public long Id { get; }

    public string Address { get; }

    public string LocalAddress { get; }

    public long ConnectedAtMs { get; }

    public long ActiveAtMs { get; set; }

    public ClientState State { get; } = new();

    public RequestQueue Queue { get; }

    public ClientShardRoutes Routes { get; }

    public ClientLimits Limits { get; }

    public ClientFailoverNotifier Notices { get; }

    public abstract IReplyReceiver Receiver { get; }

    /// <summary>Whether the client needs all its replies to go on, because they belong to a bundle, or a request was refused or lost.</summary>
    public abstract bool AwaitsAllReplies { get; }

    /// <summary>Whether the client has asked for the cluster's status, which does not count it as an application.</summary>
    public bool HasAskedForStatus { get; set; }

    public OutputBuffer Output { get; } = new();

    /// <summary>Whether the requests most recently read from the client include a write. If so, the master keeps the replies to all of them.</summary>
    public bool HasWritesInInput { get; private set; }

    /// <summary>Whether the client has ended its input, or the router is stopping. A blocking command is then cancelled.</summary>
    public bool IsLeaving { get; private set; }

    public bool IsDismissed => _phase >= ClientPhase.Dismissed;

    public bool IsRemoved => _phase == ClientPhase.Removed;

    public long UnsentBytes => _socketBytes + Output.Length;

    public long HeldBytes => _unparsedBytes + Queue.RequestBytes + Queue.ReplyBytes + UnsentBytes + State.Bytes + TransactionBytes;

    public override bool WantsInput => !_isPaused;

    /// <summary>
    /// Whether the limits before the login apply. If no master answers for a new client in time, they are lifted only where the masters are known to need no
    /// login.
    /// </summary>
    public bool IsUnauthenticated => State.MustLogIn || (!Routes.WasAdmitted && (IsLoginPending || !Loop.Shards.AllowsUnauthenticated));

    protected abstract long TransactionBytes { get; }

    /// <summary>Whether a request that exceeds the limits before the login must wait, because the client may yet be logged in.</summary>
    private bool MayYetLogIn => IsUnauthenticated && (Routes.WasAdmitted ? Queue.Head is not null : IsLoginPending);

    /// <summary>Whether the router is still waiting to learn from a master if a new client must log in.</summary>
    private bool IsLoginPending => !Routes.WasAdmitted && !Loop.HasWaitedTooLong(ConnectedAtMs);

    public override void OnConnected(IRouterSocket socket)
    {
        _socket = socket;
        Review();
    }

    public override int OnInput(byte[] buffer, int start, int end)
    {
        if (_phase > ClientPhase.Open)
        {
            return end;
        }

        _parser.Unauthenticated = IsUnauthenticated;
        _parser.BulkLengthMax = Loop.Settings.BulkLengthMax;
        _parser.MultibulkMax = Loop.Settings.InputBytesMax / RequestLimits.ItemBytesMin;
        (ActiveAtMs, HasWritesInInput) = (Loop.NowMs, false);
        if (!_parser.Unauthenticated && !_isInTransaction && Loop.Shards.SendsAllToOne)
        {
            start += TakeGroups(buffer.AsSpan(start..end));
        }

        var status = _parser.Parse(buffer, start, end, _batch, out var consumed);
        for (var i = 0; i < _batch.Count && _phase == ClientPhase.Open; i++)
        {
            Take(_batch[i]);
        }

        _batch.Clear();
        _unparsedBytes = end - consumed;
        if (status == ParseStatus.Error && _phase == ClientPhase.Open)
        {
            OnProtocolError();
        }
        else if (_unparsedBytes > Loop.Settings.InputBytesMax)
        {
            Reach(ClientPhase.Finishing);
        }

        _needsReview |= Routes.IsPostponed;
        _isPaused = _waitsForLogin || !Limits.WantsRequests;
        Schedule();
        return consumed;
    }

    /// <summary>As in Redis, requests received before the end of input are still executed and answered.</summary>
    public override void OnEndOfInput()
    {
        Leave();
        Review();
    }

    public override void OnClosed()
    {
        (_socket, _socketBytes) = (null, 0);
        OnEndOfInput();
    }

    public override void OnDrained() => Schedule();

    /// <inheritdoc/>
    public void Schedule()
    {
        if (_isScheduled)
        {
            return;
        }

        _isScheduled = true;
        Loop.Schedule(this);
    }

    /// <inheritdoc/>
    public void Review()
    {
        _needsReview = true;
        Schedule();
    }

    /// <summary>
    /// Makes progress for one client of the router: forwards its requests that need not wait, and writes the replies that are ready, in request order.
    /// </summary>
    public void Advance()
    {
        if (IsRemoved)
        {
            return;
        }

        _socketBytes = _socket?.UnsentBytes ?? 0;
        do
        {
            if (_needsReview)
            {
                ReviewNow();
            }

            Forward();
        }
        while (_needsReview && !IsRemoved);
    }

    public void Flush()
    {
        _isScheduled = false;
        Limits.Check();
        if (IsRemoved)
        {
            return;
        }

        if (_needsReview)
        {
            Schedule();
        }

        // A finished client with much unsent output is not removed yet, so that its output limits still apply until the output is sent.
        var isAnswered = _phase > ClientPhase.Open && Queue.Head is null;
        if (IsDismissed ? Routes.InFlight == 0 || Loop.NowMs >= _dismissedUntilMs : isAnswered && UnsentBytes <= LastOutputBytesMax)
        {
            End();
            return;
        }

        if (_socket is null)
        {
            Output.Clear();
        }

        _socket?.Send(Output);
        _socketBytes = _socket?.UnsentBytes ?? 0;
        if (isAnswered && _socketBytes == 0)
        {
            Schedule();
        }

        if (IsDismissed)
        {
            Loop.ReviewAtTick(this);
        }

        Resume();
    }

    /// <summary>Whether a change of the masters needs no <see cref="Review"/> of this client.</summary>
    public bool MaySleep(bool isAnyShardUp) => Routes.AreSettled(isAnyShardUp) && !State.WantsMaintenanceNotifications && TransactionBytes == 0;

    public void Cron()
    {
        // The home shard sees all requests of a client that uses no other.
        if (_unreportedCommand is { } command && Routes.All.Count > 1)
        {
            Routes.Home?.Shard.Control?.NoteActivity(Id, command.Name);
        }

        _unreportedCommand = null;
        _socketBytes = _socket?.UnsentBytes ?? 0;
        Limits.Cron();
    }

    /// <summary>
    /// Drops the given request and everything that the client sends after it. The connection closes once the earlier requests have been answered.
    /// </summary>
    public void EndAt(RoutedRequest? request)
    {
        Queue.RemoveFrom(request);
        Reach(ClientPhase.Finishing);
        Schedule();
    }

    /// <summary>Stops forwarding requests, and closes the connection after the outstanding replies.</summary>
    /// <param name="reason">The error kind for the statistics; null if the client is not at fault.</param>
    public void Dismiss(RouterErrorKind? reason)
    {
        if (IsDismissed)
        {
            return;
        }

        if (reason is { } kind)
        {
            Loop.Statistics.Count(kind);
        }

        Reach(ClientPhase.Dismissed);
        _dismissedUntilMs = Loop.NowMs + DismissalMs;
        Review();
    }

    /// <summary>Closes the client's connection without sending pending replies.</summary>
    public void Abort()
    {
        _socket?.Close();
        Forget();
    }

    /// <summary>Queues a push message behind the replies that have come on its connection.</summary>
    public abstract void OnPush(DedicatedConnection? connection, ReadOnlySpan<byte> message);

    /// <summary>Queues a push message behind all replies received so far.</summary>
    public abstract void PushLast(ReadOnlySpan<byte> message);

    /// <summary>Sends the requests that need not wait, and writes the replies that are ready.</summary>
    protected abstract void Forward();

    protected abstract void ReviewTransactions();

    private void Reach(ClientPhase phase) => _phase = phase > _phase ? phase : _phase;

    private void Leave()
    {
        Reach(ClientPhase.Finishing);
        IsLeaving = true;
    }

    /// <summary>
    /// Splits the pipelined requests at the start of the client's input into groups, and queues each group to be routed like a single request. Returns the
    /// number of input bytes consumed.
    /// </summary>
    private int TakeGroups(ReadOnlySpan<byte> input)
    {
        var taken = 0;
        for (; PipelinedRequestGroup.TryFind(input[taken..], out var group); taken += group.Length)
        {
            _parser.SkipPending();
            Add(Loop.Requests.Take(group, input[taken..], Loop.Shards.HasSlots));
            _unreportedCommand = group.Last;
        }

        return taken;
    }

    private void Add(RoutedRequest request)
    {
        request.ArrivedAtNanoseconds = Loop.NowNanoseconds;
        Queue.Add(request);
        HasWritesInInput |= request.Command.MayWrite;
    }

    private void Take(in RequestArguments arguments)
    {
        // Detect HTTP requests, so that a web page that posts to the router's port cannot execute commands.
        if (HttpRequestDetector.IsHttpLine(arguments[0]))
        {
            Reach(ClientPhase.Finishing);
            return;
        }

        var request = Loop.Requests.Take(arguments, Loop.Shards.HasSlots);
        Add(request);
        var command = _unreportedCommand = request.Command;
        if (command.Rule.To != RoutingTarget.Router)
        {
            return;
        }

        if (command.Action == RouterAction.Internal && Queue.Head == request && UnsentBytes == 0 && Loop.Host.TryTakeOver(_socket!, arguments))
        {
            _socket = null;
            Forget();
            return;
        }

        if (command.Name is "subscribe" or "psubscribe" or "ssubscribe" && !IsUnauthenticated)
        {
            Loop.Common.Subscriptions.Add(request, arguments, arePatterns: command.Name == "psubscribe", Loop.NowNanoseconds);
        }

        _isInTransaction = command.Action is RouterAction.Multi or RouterAction.Watch
            || (_isInTransaction && command.Action is not (RouterAction.Exec or RouterAction.Discard or RouterAction.Reset or RouterAction.Unwatch));
        if (command.Action == RouterAction.Quit || (Loop.IsDraining && !_isInTransaction))
        {
            Reach(ClientPhase.Finishing);
        }
    }

    private void OnProtocolError()
    {
        _waitsForLogin = _parser.IsErrorOfUnauthenticated && MayYetLogIn;
        if (_waitsForLogin)
        {
            return;
        }

        var error = Loop.Requests.TakeEmpty();
        (error.State, error.ArrivedAtNanoseconds) = (RequestState.Answered, Loop.NowNanoseconds);
        Queue.Add(error);
        var cause = _parser.IsErrorOfUnauthenticated && !Routes.WasAdmitted
            ? RouterErrors.NoMaster
            : new RouterError(RouterErrorKind.Protocol, _parser.ErrorMessage);
        Queue.AddReply(error, cause.Reply);
        Loop.Statistics.Count(cause.Kind);
        Reach(ClientPhase.Finishing);
    }

    private void ReviewNow()
    {
        _needsReview = false;
        if (Loop.IsDraining && !_isInTransaction)
        {
            Leave();
        }

        if (IsDismissed)
        {
            return;
        }

        Routes.Maintain();
        Notices.Review();
        ReviewTransactions();
    }

    private void Resume()
    {
        foreach (var lane in Routes.All)
        {
            lane.Own?.ResumeIfPossible();
        }

        _waitsForLogin &= MayYetLogIn;
        if (_waitsForLogin && IsLoginPending)
        {
            Loop.ReviewAtTick(this);
        }

        if (!_isPaused || _waitsForLogin || !Limits.WantsRequests)
        {
            return;
        }

        _isPaused = false;
        _socket?.ResumeInput();
    }

    private void End()
    {
        if (IsDismissed && _socketBytes > 0)
        {
            _socket?.Close();
        }
        else
        {
            _socket?.SendAndClose(Output);
        }

        Forget();
    }

    private void Forget()
    {
        if (IsRemoved)
        {
            return;
        }

        Reach(ClientPhase.Removed);
        Output.Clear();
        Routes.Disconnect();
        Limits.Release();
        Loop.Remove(this);
    }
}
