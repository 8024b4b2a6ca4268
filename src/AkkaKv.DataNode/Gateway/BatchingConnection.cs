using AkkaKv.Engine;
using AkkaKv.Engine.Propagation;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Network;
using AkkaKv.Network.Channels;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.Gateway;

/// <summary>
/// The input side of a data node's client. Requests are parsed on the socket's thread and posted to the keyspace as one batch; the connection itself is that
/// message, unless it joins a <see cref="RequestBatchGroup"/>. The next bytes are read when the batch is done.
/// </summary>
/// <remarks>
/// <see cref="_handoffState"/> decides which thread resumes reading from the socket. If the keyspace executed the request batch inline, during Post, the
/// socket's thread resumes; otherwise the thread that finishes the batch does.
/// </remarks>
internal abstract class BatchingConnection(ConnectedSocket socket, TrafficCounters traffic, IMailbox keyspace, RequestBatchGroup round)
    : ChannelCarrier(socket, traffic)
{
    private const int Posted = 0;
    private const int DoneDuringPost = 1;
    private const int LeftToActor = 2;

    /// <summary>The bits of <see cref="_handoffState"/> that have one of the states above. The others count the batches.</summary>
    private const int StateMask = 3;

    /// <summary>How many bytes of a request must have arrived before a separate buffer is allocated for a large argument in it.</summary>
    private const int LargePrefixBytesMin = 16 * 1024;

    /// <summary>
    /// A client that has sent more bytes than this probably has more in its socket, so its batch runs at once instead of waiting to be grouped with other
    /// clients' batches.
    /// </summary>
    private const int GatheredBytesMax = 15 * 1024;

    private readonly RequestParser _parser = new();
    private LargeValueReceiveBuffer? _large;
    private int _handoffState;
    private bool _isFirstBatch = true;

    /// <summary>1 while a request batch waits to be executed, otherwise 0. The thread that changes it from 1 to 0 executes the batch.</summary>
    private int _hasBatch;

    /// <summary>The batch of requests most recently parsed from the client's input.</summary>
    protected RequestBatch Batch { get; } = new();

    /// <summary>The index of the batch's next request to execute.</summary>
    protected int NextRequest { get; set; }

    /// <summary>The offset in the receive buffer at which the current request batch begins.</summary>
    protected int BatchStart { get; private set; }

    /// <summary>The protocol error in the bytes after the request batch; null if there is none.</summary>
    protected string? ProtocolError { get; private set; }

    /// <summary>
    /// The buffer for a large argument of the client's current or next request batch. The keyspace may keep this memory as the stored value instead of copying
    /// it.
    /// </summary>
    protected LargeValueReceiveBuffer? Large => _large;

    /// <summary>
    /// Parses the client's unread input and posts the complete requests to the keyspace. Returns whether the caller should go on reading from the socket.
    /// </summary>
    protected bool ReadBatch(CommandEngine engine, ClientSession session)
    {
        // A router of an earlier release proves the cluster's secret on its control connection, but never logs in there. A channel's first
        // request has its client's whole state, and comes from a router that has proved the secret on the link.
        _parser.Unauthenticated = engine.MustAuthenticate(session)
            && session is { IsUnopenedChannel: false, Router: not { Role: RouterConnectionRole.Shared } };
        if (_parser.Unauthenticated && UnsentBytes > RequestLimits.UnauthenticatedOutputMax)
        {
            OnUnreadBeforeLogin();
            return false;
        }

        _parser.BulkLengthMax = session.IsMember ? int.MaxValue : engine.Settings.ProtoMaxBulkLength;
        _parser.MultibulkMax = session.IsMember ? int.MaxValue : engine.Settings.QueryBufferLimit / RequestLimits.ItemBytesMin;
        Batch.Clear();
        NextRequest = 0;
        BatchStart = InputStart;
        var status = _parser.Parse(Buffer, InputStart, InputEnd, Batch, out var consumed);
        InputStart = consumed;

        // If a request exceeds the size limit for unauthenticated clients, parse it again after the requests before it have run, because they may log the
        // client in. A client's first request also gets a second try if its TLS certificate may log it in.
        HasInputLeft = status == ParseStatus.Error && _parser.IsErrorOfUnauthenticated && (Batch.Count > 0 || (_isFirstBatch && CertifiedNames.Count > 0));
        ProtocolError = status == ParseStatus.Error && !HasInputLeft ? _parser.ErrorMessage : null;
        if (Batch.Count == 0 && ProtocolError is null && !HasInputLeft)
        {
            if (IsWithinQueryLimit(engine, session, InputEnd - InputStart) && TakeLarge(engine, session))
            {
                return true;
            }

            Close();
            return false;
        }

        var batch = (_handoffState | StateMask) + 1;
        var mayWait = session.Kind == SessionKind.Normal && _large is null && InputEnd <= GatheredBytesMax;
        if (!session.IsImportingSlots && round.ShouldGroup(mayWait))
        {
            // Leave it to the thread that finishes the request batch to resume reading from the socket. The current thread may first have to run another
            // client's long script.
            Volatile.Write(ref _handoffState, batch | LeftToActor);
            Volatile.Write(ref _hasBatch, 1);
            JoinRound(mayWait);
            return false;
        }

        Volatile.Write(ref _handoffState, batch | Posted);
        PostBatch();
        return TryChangeHandoff(batch, DoneDuringPost, LeftToActor)
            || (!TryChangeHandoff(batch, Posted, LeftToActor) && TryChangeHandoff(batch, DoneDuringPost, LeftToActor));
    }

    /// <summary>
    /// Whether the client's input is within the query buffer limit. If it is not, counts a disconnection in the statistics, because the caller then disconnects
    /// the client. A member has no limit, because it would repeat its request for ever.
    /// </summary>
    private static bool IsWithinQueryLimit(CommandEngine engine, ClientSession session, long bytes)
    {
        if (bytes <= engine.Settings.QueryBufferLimit || session.IsMember)
        {
            return true;
        }

        engine.Statistics.RecordQueryLimitDisconnection();
        return false;
    }

    /// <summary>Asks the keyspace to execute the request batch, or its remaining requests.</summary>
    protected void PostBatch()
    {
        Volatile.Write(ref _hasBatch, 1);
        (ReservedMailbox ?? keyspace).Post(this);
    }

    /// <summary>Called instead of parsing more input of a client that has not logged in and does not read its replies.</summary>
    protected abstract void OnUnreadBeforeLogin();

    /// <summary>The mailbox for a connection whose requests have a reserved share of the keyspace's time; null for an ordinary client.</summary>
    protected abstract IMailbox? ReservedMailbox { get; }

    /// <summary>Adds the connection's request batch to the current <see cref="RequestBatchGroup"/>.</summary>
    protected abstract void JoinRound(bool mayWait);

    /// <summary>
    /// Gets the client's pending request if its batch holds exactly one. Called in the keyspace, which is safe because no socket thread touches a submitted
    /// batch until it has been executed.
    /// </summary>
    public bool TryPeekOnlyRequest(out RequestArguments request)
    {
        var hasOne = Volatile.Read(ref _hasBatch) != 0 && !IsClosed && NextRequest == 0
            && (Batch.Count == 1 || (Batch.Count == 2 && ResultRecorder.IsAcknowledgement(Batch[0])));
        request = hasOne ? Batch[Batch.Count - 1] : default;
        return hasOne;
    }

    /// <summary>Claims the client's pending request batch for execution. Returns false if it was already claimed.</summary>
    protected bool TryTakeBatch() => Interlocked.Exchange(ref _hasBatch, 0) != 0;

    /// <summary>
    /// Logs the client in by its TLS certificate just before its first requests run. This cannot be done when the session is created, because that precedes the
    /// TLS handshake. Called inside the keyspace actor.
    /// </summary>
    protected void LogInByCertificate(CommandEngine engine, ClientSession session, long nowMs)
    {
        if (!_isFirstBatch)
        {
            return;
        }

        _isFirstBatch = false;
        engine.LogInByCertificate(session, CertifiedNames, Batch, nowMs);
    }

    /// <summary>
    /// Called when all requests of the client's batch have been executed. Resumes reading from the socket, unless the socket's thread is still posting the
    /// batch and will resume reading itself.
    /// </summary>
    public void FinishBatch()
    {
        if (!TryChangeHandoff(Volatile.Read(ref _handoffState) & ~StateMask, Posted, DoneDuringPost))
        {
            ContinueReceivingOnSocketThread();
        }
    }

    /// <summary>
    /// Resumes reading in place of a thread that has posted a finished batch and has not returned. It may be running another client's long script, which this
    /// client could then never kill.
    /// </summary>
    public void TakeOverReading()
    {
        if (TryChangeHandoff(Volatile.Read(ref _handoffState) & ~StateMask, DoneDuringPost, LeftToActor))
        {
            ContinueReceiving();
        }
    }

    private bool TryChangeHandoff(int batch, int from, int to) =>
        Volatile.Read(ref _handoffState) == (batch | from) && Interlocked.CompareExchange(ref _handoffState, batch | to, batch | from) == (batch | from);

    /// <summary>
    /// Releases the separate buffer of a large request argument once it is no longer needed or the store has taken it over, so that its memory is not counted
    /// twice.
    /// </summary>
    protected void DropLarge()
    {
        if (_large is null)
        {
            return;
        }

        ReleaseDirectBuffer();
        Interlocked.Exchange(ref _large, null)?.Release();
    }

    /// <inheritdoc/>
    protected override bool OnReceivedDirect()
    {
        if (_large is not { } large)
        {
            return false;
        }

        _parser.SetExternalArgument(large.Address);
        return OnInput();
    }

    /// <summary>
    /// Starts receiving a large argument directly into its final memory. The client must have sent part of the argument first, so that a mere length prefix
    /// allocates nothing. Returns false if the argument exceeds the client's limit.
    /// </summary>
    private bool TakeLarge(CommandEngine engine, ClientSession session)
    {
        var length = _parser.AwaitedLength;
        if (length < LargeValueReceiveBuffer.LengthMin || InputEnd - InputStart < LargePrefixBytesMin || !_parser.MayUseExternalBuffer)
        {
            return true;
        }

        if (!IsWithinQueryLimit(engine, session, _parser.AwaitedOffset + (long)length))
        {
            return false;
        }

        try
        {
            var large = engine.Store.CreateLargeValue(length);
            Interlocked.Exchange(ref _large, large);
            ReceiveDirect(large.Memory, InputStart + _parser.AwaitedOffset);
        }
        catch (Exception e) when (e is OutOfMemoryException or ObjectDisposedException)
        {
            return false;
        }

        // If the connection was closed concurrently, free the large argument's buffer here: the closing thread may have run its cleanup before the buffer was
        // assigned.
        if (!IsClosed)
        {
            return true;
        }

        Interlocked.Exchange(ref _large, null)?.Release();
        return false;
    }
}
