using System.Diagnostics;
using System.Text;
using Akka.Actor;
using AkkaKv.Actors.DataNode;
using AkkaKv.Actors.ReplicaLinks;
using AkkaKv.Actors.Saving.Aof;
using AkkaKv.Commands;
using AkkaKv.Commands.Execution;
using AkkaKv.Commands.Host;
using AkkaKv.Commands.Sessions;
using AkkaKv.Commands.Table;
using AkkaKv.Keyspace;
using AkkaKv.Network;
using AkkaKv.Protocol;

namespace AkkaKv.Actors.Gateway;

/// <summary>
/// A client of a data node. What it sends is parsed on the socket's thread and told to the keyspace actor as one batch; the
/// connection is that message itself. The next bytes are read when the batch is done.
/// </summary>
/// <remarks>
/// The batch passes from thread to thread by <see cref="_baton"/>: the socket's thread puts it down and tells the actor. If the actor ran
/// inline, the batch is done when Tell returns and the socket's thread goes on reading; else the thread that finishes it does.
/// </remarks>
internal sealed class ClientConnection : TcpConnection, IKeyspaceWork, ISessionHost, IReplicaConnection
{
    private const int Told = 0;
    private const int DoneDuringTell = 1;
    private const int LeftToActor = 2;

    /// <summary>So many bytes of a request have arrived before one of its arguments is received elsewhere.</summary>
    private const int SentBeforeLarge = 16 * 1024;

    /// <summary>A client that sends thousands of requests at once lets others in after so long.</summary>
    private static readonly TimeSpan TurnMax = TimeSpan.FromMilliseconds(1);

    /// <summary>Requests between two looks at the clock.</summary>
    private const int RequestsBetweenLooks = 64;

    private readonly RequestParser _parser = new();
    private readonly RequestBatch _batch = new();
    private readonly IActorRef _keyspace;
    private readonly BusyDesk _desk;
    private readonly Action<ClientConnection> _closed;
    private KeyspaceTurn? _turn;
    private ClientSession? _session;
    private string? _protocolError;
    private OutputGuard _output;
    private bool _sendsAtEnd;
    private HeldReplies? _held;

    /// <summary>Where an argument of the next batch is received, or of the one that is executed: it may become the value.</summary>
    private LargeValue? _large;
    private int _next;
    private int _baton;

    /// <summary>Where the requests of the batch begin that is being executed; -1: none is.</summary>
    private int _executedFrom = -1;
    private int _batchStart;

    /// <summary>1 while a batch waits to be executed: whoever sets it to 0 executes it.</summary>
    private int _hasBatch;

    /// <summary>Takes over an accepted socket; see <see cref="Open"/>.</summary>
    public ClientConnection(
        ConnectedSocket socket,
        IActorRef keyspace,
        TrafficCounters traffic,
        BusyDesk desk,
        Action<ClientConnection> closed)
        : base(socket, traffic)
    {
        _desk = desk;
        _keyspace = keyspace;
        _closed = closed;
    }

    /// <summary>The session of this connection. Only there once the keyspace has taken note of the connection.</summary>
    public ClientSession Session => _session ?? throw new InvalidOperationException("The connection is not open.");

    /// <summary>Whether a replica of this node is at the other end.</summary>
    public bool IsReplica => _session is { Kind: SessionKind.Replica };

    /// <summary>What is shown as both addresses of a client of the Unix socket, <c>path:0</c>; null: it has come by TCP.</summary>
    public string? UnixAddress { get; init; }

    /// <summary>Called on the sending thread whenever everything queued has been sent: for a stream that feeds itself.</summary>
    public Action? Drained { get; set; }

    /// <inheritdoc/>
    public ConnectionBuffers Buffers
    {
        get
        {
            if (IsClosed)
                return default;
            var received = InputEnd - (_executedFrom < 0 ? InputStart : _executedFrom);
            return new(received + ElsewhereBytes, Buffer.Length - received, UnsentBytes + (_held?.Output.Length ?? 0));
        }
    }

    /// <summary>Announces the connection to the keyspace, which begins to receive.</summary>
    public void Open()
    {
        _desk.Announce(this);

        // Not on the gateway's thread: it would run the keyspace, with everything that is told to it meanwhile, and a long script would keep the gateway from opening others.
        ThreadPool.UnsafeQueueUserWorkItem(
            static connection => connection._keyspace.Tell(new ConnectionOpened(connection), ActorRefs.NoSender), this, preferLocal: false);
    }

    /// <summary>On the keyspace's turn: the session begins, unless it has already.</summary>
    public void BeginIfAnnounced(KeyspaceTurn turn)
    {
        if (_desk.TakeAnnounced(this))
            Begin(turn);
    }

    /// <summary>On the keyspace's turn: the session begins.</summary>
    public void Begin(KeyspaceTurn turn)
    {
        _turn = turn;
        _session = turn.Engine.Connect(this, UnixAddress ?? RemoteEndPoint.ToString(), UnixAddress ?? LocalEndPoint.ToString(), turn.NowMs);
        _session.IsUnix = UnixAddress is not null;
        _session.Unblocked += _ => TellBatch();
        StartReceiving();
    }

    /// <summary>On the keyspace's turn, inside a script that has run for long: answers the batch that waits for the script's end, if there is one.</summary>
    public void AnswerWhileBusy(KeyspaceTurn turn)
    {
        // Behind replies that wait for the disk nothing may be sent.
        if (IsClosed || _session is not { } session || _held is { IsWaiting: true } || Interlocked.Exchange(ref _hasBatch, 0) == 0)
            return;
        while (_next < _batch.Count)
        {
            var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            if (turn.Engine.ExecuteWhileBusy(session, _batch[_next++], now) == ExecutionResult.Close)
            {
                SendNow();
                CloseWhenSent();
                return;
            }
        }

        // Nothing of it is about data, and the script's thread is the one that could release it.
        SendNow();
        EndBatch(isAfterWrite: false, isAboutData: false);
    }

    private void TellBatch()
    {
        Volatile.Write(ref _hasBatch, 1);
        _keyspace.Tell(this, ActorRefs.NoSender);
    }

    /// <summary>Sends what the batch was answered, and receives on if that is left to this thread; both when the disk has it, if the answers must wait for that.</summary>
    private void EndBatch(bool isAfterWrite, bool isAboutData)
    {
        DropLarge();
        if (_protocolError is not null)
        {
            Session.Reply.Error(Encoding.UTF8.GetBytes(_protocolError));
            SendAndClose(isAfterWrite, isAboutData);
            return;
        }
        SendOutput(isAfterWrite, isAboutData);
        if (_held is { IsWaiting: true } held)
            held.Then = HeldReplies.Next.Receive;
        else
            EndTurnOfBatch();
    }

    private void EndTurnOfBatch()
    {
        if (Interlocked.CompareExchange(ref _baton, DoneDuringTell, Told) != Told)
            ContinueReceiving();
    }

    private void SendAndClose(bool isAfterWrite, bool isAboutData)
    {
        SendOutput(isAfterWrite, isAboutData);
        if (_held is { IsWaiting: true } held)
            held.Then = HeldReplies.Next.Close;
        else
            CloseWhenSent();
    }

    /// <summary>On the keyspace's turn: the replies that wait are answered by errors instead. A connection whose messages cannot be told from replies is closed.</summary>
    public void FailHeld(string error)
    {
        if (IsClosed || _held is not { IsWaiting: true } held)
            return;
        if (Session.IsSubscribed || !held.TryReplaceBy(error))
            held.Drop();
    }

    /// <summary>
    /// On the keyspace's turn: nobody knows whether a majority has what the waiting replies are about. Libraries send their requests again after a disconnect, so the client is told, unless all of them may be
    /// repeated. Then it is disconnected behind EXEC and where it waits for work (BLPOP), because workers end at such an error; and also when the connection ends anyway.
    /// </summary>
    /// <param name="endsAnyway">Whether the connection is about to end.</param>
    public void FailHeldUnknown(bool endsAnyway)
    {
        if (Session is { LastCommand: { } last, Effects: not RequestEffects.Unrepeatable }
            && (last.Has(CommandFlags.Blocking) || last.Name == "exec" || (endsAnyway && !Session.IsRouted && _batch.Count == 1 && last.IsAboutData)))
            _held?.Drop();
        else
            FailHeld(CommitGate.UnknownOutcome);
    }

    /// <summary>On the keyspace's turn: what the replies are about that were held back is safe.</summary>
    public void ReleaseHeld()
    {
        if (_held is not { IsWaiting: true } held)
            return;
        if (!IsClosed && !_turn!.MayAnswerLate())
            Close();
        var then = held.End();
        if (IsClosed)
        {
            held.Output.Clear();
            return;
        }

        SendGuarded(held.Output);

        // What came meanwhile may have to wait itself.
        if (then == HeldReplies.Next.Close)
        {
            SendAndClose(isAfterWrite: true, isAboutData: true);
            return;
        }

        SendOutput(isAfterWrite: true, isAboutData: true);
        if (then != HeldReplies.Next.Receive)
            return;
        if (held.IsWaiting)
            held.Then = then;
        else
            EndTurnOfBatch();
    }

    /// <summary>On the keyspace's turn: the session ends.</summary>
    public void End(KeyspaceTurn turn)
    {
        DropLarge();
        if (_session is not null)
            turn.Engine.Disconnect(_session);
    }

    /// <summary>
    /// On the keyspace's turn: sends what the session's output holds, unless that has to wait for the disk; a client that lets too much of it pile up is disconnected.
    /// </summary>
    /// <param name="isAfterWrite">Whether it was caused by a batch that wrote.</param>
    /// <param name="isAboutData">Whether it may tell of data.</param>
    public void SendOutput(bool isAfterWrite, bool isAboutData)
    {
        _sendsAtEnd = false;
        var session = Session;
        if (session.Output.Length == 0 || _held is { IsWaiting: true })
            return;
        if (session.Kind == SessionKind.Replica)
        {
            // A message that it subscribed to before it became a replica: it has no place in the stream.
            session.Output.Clear();
            Close();
            return;
        }

        if (session.Kind == SessionKind.Normal && _turn!.Commits.Holds(this, isAfterWrite, isAboutData))
        {
            (_held ??= new HeldReplies()).Begin(session.Output);
            return;
        }

        SendGuarded(session.Output);
    }

    private void SendNow() => SendGuarded(Session.Output);

    private void SendGuarded(OutputBuffer output)
    {
        if (output.Length == 0)
            return;
        var session = Session;
        var limit = session.Kind == SessionKind.Normal ? _turn!.Limits.Of(session) : default;
        if (limit == default)
        {
            Send(output);
            return;
        }

        // What a limit is about is the output before the network has taken its part: how much that is depends on the system.
        var unsent = UnsentBytes + output.Length;
        if (OutputGuard.IsBeyondHardLimit(limit, unsent))
        {
            output.Clear();
            CloseForOutput(_turn!);
            return;
        }

        Send(output);
        if (OutputGuard.IsBeyondSoftLimit(limit, unsent))
            _turn!.Lagging.Add(this);
    }

    /// <summary>On the keyspace's turn: whether it has more unsent output than its soft limit allows for long. Disconnects it when that has lasted too long.</summary>
    public bool IsStillLagging(KeyspaceTurn turn)
    {
        if (IsClosed || Session.Kind != SessionKind.Normal)
            return false;
        var (limit, unsent) = (turn.Limits.Of(Session), UnsentBytes);
        if (_output.IsTooMuch(limit, unsent, Environment.TickCount64))
            CloseForOutput(turn);
        return !IsClosed && OutputGuard.IsBeyondSoftLimit(limit, unsent);
    }

    private void CloseForOutput(KeyspaceTurn turn)
    {
        turn.Engine.Server.Log(3, $"Client {Session.Id} ({Session.Address}) is disconnected: it does not read its output, which is more than client-output-buffer-limit allows");
        Close();
    }

    bool ISessionHost.HasMoreInput => _next < _batch.Count || HasUnreadInput;

    void ISessionHost.OutputReady()
    {
        if (_sendsAtEnd || _turn is null)
            return;
        _sendsAtEnd = true;
        _turn.SendAtEnd(this);
    }

    void ISessionHost.Close(string reason)
    {
        if (_held is { IsWaiting: true } held)
        {
            held.Then = HeldReplies.Next.Close;
            return;
        }

        if (_session is null)
        {
            CloseWhenSent();
            return;
        }

        HoldForEnd();
        SendAndClose(isAfterWrite: true, isAboutData: true);
    }

    void ISessionHost.Abort(string reason) => Close();

    void IKeyspaceWork.Execute(KeyspaceTurn turn)
    {
        if (IsClosed || Interlocked.Exchange(ref _hasBatch, 0) == 0)
            return;
        _executedFrom = _next == 0 ? _batchStart : -1;
        turn.Engine.Store.Offered = _large;
        ExecuteBatch(turn);
        turn.Engine.Store.Offered = null;
        _executedFrom = -1;
    }

    /// <summary>The argument that was received elsewhere is needed no longer, or is the store's: no memory is counted twice.</summary>
    private void DropLarge()
    {
        if (_large is null)
            return;
        ForgetElsewhere();
        Interlocked.Exchange(ref _large, null)?.Release();
    }

    private void ExecuteBatch(KeyspaceTurn turn)
    {
        var session = Session;
        var (first, lookAheadAt) = (_next, _next);
        var before = turn.Commits.Place;
        var since = _batch.Count - first > RequestsBetweenLooks ? Stopwatch.GetTimestamp() : 0;
        session.HasTouchedData = false;
        if (first == 0)
            session.Effects = RequestEffects.None;
        while (_next < _batch.Count)
        {
            if (_next - first >= RequestsBetweenLooks && (_next - first) % RequestsBetweenLooks == 0 && Stopwatch.GetElapsedTime(since) >= TurnMax)
            {
                if (TryAnswerSoFar(turn, before))
                    TellBatch();
                return;
            }

            if (_next == lookAheadAt)
                lookAheadAt = turn.Engine.LookAhead(session, _batch, _next);
            var follows = _next > first;
            var result = turn.Engine.Execute(session, _batch[_next++], turn.NowMs, follows);
            if (_large is { IsTaken: true })
                DropLarge();
            switch (result)
            {
                case ExecutionResult.Blocked:
                    if (_next == _batch.Count)
                    {
                        DropLarge();
                        ReleaseInput();
                    }

                    TryAnswerSoFar(turn, before);
                    WatchPeer();
                    if (HasPeerEnded)
                        turn.Engine.HangUp(session);
                    return;
                case ExecutionResult.Close when turn.MayAnswer():
                    SendAndClose(turn.Commits.HasWrittenSince(before), session.HasTouchedData);
                    return;
                case ExecutionResult.Close:
                    Close();
                    return;
            }
        }
        if (turn.MayAnswer())
            EndBatch(turn.Commits.HasWrittenSince(before), session.HasTouchedData);
        else
            Close();
    }

    /// <summary>The batch goes on later: its replies leave now. False if the lease has ended: nobody knows what became of the requests, and the lost connection says so, as in Redis.</summary>
    private bool TryAnswerSoFar(KeyspaceTurn turn, long before)
    {
        if (!turn.MayAnswer())
        {
            Close();
            return false;
        }

        SendOutput(turn.Commits.HasWrittenSince(before), Session.HasTouchedData);
        return true;
    }

    /// <inheritdoc/>
    protected override bool OnInput()
    {
        var engine = _turn!.Engine;
        _parser.Unauthenticated = engine.MustAuthenticate(Session);
        _parser.BulkLengthMax = engine.Settings.ProtoMaxBulkLength;
        _parser.MultibulkMax = engine.Settings.QueryBufferLimit / RequestLimits.ItemBytesMin;
        _batch.Clear();
        _next = 0;
        _batchStart = InputStart;
        var status = _parser.Parse(Buffer, InputStart, InputEnd, _batch, out var consumed);
        InputStart = consumed;
        HasInputLeft = status == ParseStatus.Error && _parser.IsErrorOfUnauthenticated && _batch.Count > 0;
        _protocolError = status == ParseStatus.Error && !HasInputLeft ? _parser.ErrorMessage : null;
        if (_batch.Count == 0 && _protocolError is null)
        {
            if (InputEnd - InputStart <= engine.Settings.QueryBufferLimit && TakeLarge(engine))
                return true;
            Close();
            return false;
        }
        Volatile.Write(ref _baton, Told);
        TellBatch();
        return Interlocked.CompareExchange(ref _baton, LeftToActor, Told) == DoneDuringTell;
    }

    /// <summary>
    /// A large argument is received where it can stay, once the client has sent a part of it: no memory is taken for a length that was merely announced. False if it is longer than a client may send.
    /// </summary>
    private bool TakeLarge(CommandEngine engine)
    {
        var length = _parser.AwaitedLength;
        if (length < LargeValue.LengthMin || InputEnd - InputStart < SentBeforeLarge || !_parser.MayReceiveElsewhere)
            return true;
        if (_parser.AwaitedOffset + (long)length > engine.Settings.QueryBufferLimit)
            return false;
        try
        {
            var large = engine.Store.CreateLargeValue(length);
            Interlocked.Exchange(ref _large, large);
            ReceiveElsewhere(large.Memory, InputStart + _parser.AwaitedOffset);
        }
        catch (Exception e) when (e is OutOfMemoryException or ObjectDisposedException)
        {
            return false;
        }

        // Whoever closes the connection drops the value, but may have looked a moment too early.
        if (!IsClosed)
            return true;
        Interlocked.Exchange(ref _large, null)?.Release();
        return false;
    }

    /// <inheritdoc/>
    protected override bool OnReceivedElsewhere()
    {
        if (_large is not { } large)
            return false;
        _parser.ReceivedElsewhere(large.Address);
        return OnInput();
    }

    /// <summary>What it waits for must not be given to nobody.</summary>
    protected override void OnPeerEnded() => _keyspace.Tell(new ClientHungUp(this), ActorRefs.NoSender);

    /// <inheritdoc/>
    protected override void OnClosed()
    {
        _keyspace.Tell(new ConnectionClosed(this), ActorRefs.NoSender);
        _closed(this);
    }

    /// <inheritdoc/>
    protected override void OnDrained() => Drained?.Invoke();
}

/// <summary>A client has connected.</summary>
internal sealed record ConnectionOpened(ClientConnection Connection) : IKeyspaceWork
{
    public void Execute(KeyspaceTurn turn) => Connection.BeginIfAnnounced(turn);
}

/// <summary>A client will send no more, and is noticed although nothing is received from it.</summary>
internal sealed record ClientHungUp(ClientConnection Connection) : IKeyspaceWork
{
    public void Execute(KeyspaceTurn turn) => turn.Engine.HangUp(Connection.Session);
}

/// <summary>A client has gone.</summary>
internal sealed record ConnectionClosed(ClientConnection Connection) : IKeyspaceWork
{
    public void Execute(KeyspaceTurn turn) => Connection.End(turn);
}
