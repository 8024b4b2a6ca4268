using System.Buffers;
using System.Net;
using AkkaKv.Network.Io;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Network;

/// <summary>
/// One connection, over TCP or a Unix socket. Input goes into a buffer that grows only as bytes arrive; output leaves from a queue, one send at a time. Nothing
/// is allocated per receive or send. <see cref="SocketIo"/> does the socket calls.
/// </summary>
/// <remarks>
/// One thread at a time receives: <see cref="OnInput"/> is called with the new bytes and returns whether to go on. If it returns false, the thread that
/// finishes the work calls <see cref="ContinueReceiving"/>. Any thread may send.
/// </remarks>
public abstract class TcpConnection : IThreadPoolWorkItem, ISocketIoOwner
{
    /// <summary>After this many consecutive receives that complete at once, the connection yields its thread to other sockets.</summary>
    private const int ReceivesBeforeYield = 16;

    /// <summary>
    /// A connection yields its thread after a number of consecutive receives, and this many input bytes count as one extra receive. The reason is that
    /// executing a long pipeline takes more time than receiving it.
    /// </summary>
    private const int BytesPerReceive = 16 * 1024;

    /// <summary>
    /// The most bytes that one receive may read directly into memory supplied by the subclass. A connection yields its thread after a number of consecutive
    /// receives, and one receive of this kind uses up a quarter of that allowance.
    /// </summary>
    private const int DirectReceiveBytesMax = 256 * 1024;

    private readonly ConnectedSocket _socket;
    private readonly SocketIo _io;
    private readonly EpollInbox? _inbox;
    private readonly Lock _sendLock = new();
    private readonly OutputBuffer _queued = new();
    private readonly OutputBuffer _sending = new();
    private TrafficCounters _traffic;
    private bool _sendInProgress;
    private bool _closeWhenSent;
    private int _closed;

    /// <summary>One while the connection is open, and one for each send that its socket thread has yet to make. The socket is closed at 0.</summary>
    private int _socketUses = 1;
    private Action? _postedSend;
    private Action? _postedReceive;
    private int _receivesInARow;
    private ConnectionBufferUsage _held;
    private ConnectionInput _input = new();
    private Memory<byte> _directBuffer;
    private MemoryHandle _directBufferPin;
    private int _directBytes;

    /// <summary>Takes over a connected socket; nothing is received before <see cref="StartReceiving"/>.</summary>
    /// <param name="socket">The connected socket that the connection takes over.</param>
    /// <param name="traffic">Counts the connection's bytes.</param>
    protected TcpConnection(ConnectedSocket socket, TrafficCounters traffic)
    {
        _socket = socket;
        _traffic = traffic;
        _held = new ConnectionBufferUsage(traffic);
        SocketNumber = socket.Number;
        RemoteEndPoint = socket.RemoteEndPoint;
        LocalEndPoint = socket.LocalEndPoint;
        _io = socket.CreateIo(this);
        _inbox = _io.Inbox;
    }

    /// <summary>Whether the connection uses a Unix socket, which has no addresses.</summary>
    public bool IsUnix => _socket.IsUnix;

    /// <summary>Whether the connection is encrypted with TLS.</summary>
    public bool IsTls => _io is Tls.TlsIo;

    /// <inheritdoc cref="SocketIo.CertifiedNames"/>
    public IReadOnlyList<string> CertifiedNames => _io.CertifiedNames;

    /// <summary>The peer's address.</summary>
    public IPEndPoint RemoteEndPoint { get; }

    /// <summary>The socket's descriptor, or on Windows its handle. For display only: the number may be reused once the socket is closed.</summary>
    public long SocketNumber { get; }

    /// <summary>The connection's local address.</summary>
    public IPEndPoint LocalEndPoint { get; }

    /// <summary>True once the connection is closed; it never opens again.</summary>
    public bool IsClosed => Volatile.Read(ref _closed) != 0;

    /// <summary>Bytes waiting to be sent. Approximate when read from another thread.</summary>
    public long UnsentBytes
    {
        get
        {
            if (!Volatile.Read(ref _sendInProgress))
            {
                return 0;
            }

            lock (_sendLock)
            {
                return _queued.Length + _sending.Length;
            }
        }
    }

    /// <summary>Whether the peer has acknowledged all output, as far as the system reports. It costs a system call.</summary>
    public bool IsAllDelivered => UnsentBytes == 0 && !_socket.HasUndeliveredOutput;

    /// <inheritdoc cref="ConnectedSocket.IsRetransmitting"/>
    public bool IsRetransmitting => _socket.IsRetransmitting;

    /// <summary>The receive buffer; the unread input is in [<see cref="InputStart"/>, <see cref="InputEnd"/>).</summary>
    protected byte[] Buffer => _input.Bytes;

    /// <summary>The index in the receive buffer at which unread input begins. The subclass advances it as it reads.</summary>
    protected int InputStart
    {
        get => _input.Start;
        set => _input.Start = value;
    }

    /// <summary>The index in the receive buffer at which the received bytes end.</summary>
    protected int InputEnd => _input.End;

    /// <summary>
    /// Set by the subclass when it has left complete requests in the receive buffer, so that <see cref="OnInput"/> is called for them before more is received.
    /// </summary>
    protected bool HasInputLeft { get; set; }

    /// <inheritdoc cref="SocketIo.HasPeerEnded"/>
    protected bool HasPeerEnded => _io.HasPeerEnded;

    private protected IBackgroundWorkRunner Workers => _socket.Workers;

    /// <summary>New input has arrived. Returns true to receive more at once, false if <see cref="ContinueReceiving"/> will be called later.</summary>
    protected abstract bool OnInput();

    /// <summary>
    /// Called when input has filled the memory that was passed to <c>ReceiveDirect</c>. Returns whether to keep receiving, like <see cref="OnInput"/>.
    /// </summary>
    protected virtual bool OnReceivedDirect() => true;

    /// <summary>Called when all of the peer's input has been received. The peer may still be reading.</summary>
    protected virtual void OnEndOfInput() => Close();

    /// <summary>Called once when the connection has been closed, by either side.</summary>
    protected abstract void OnClosed();

    /// <summary>
    /// Called when the peer closes its side of the connection while receiving is paused; see <see cref="HasPeerEnded"/>. Called at most once, on the socket's
    /// thread.
    /// </summary>
    protected virtual void OnPeerEnded()
    {
    }

    /// <summary>Called when all queued output has been sent. Runs on the sending thread, outside any lock.</summary>
    protected virtual void OnDrained()
    {
    }

    /// <summary>Passes on the bytes that have just been received. Returns whether to keep receiving.</summary>
    private protected virtual bool TakeInput() => OnInput();

    /// <summary>Called each time that the socket has taken output. The caller may hold its own locks.</summary>
    private protected virtual void OnSendFinished()
    {
    }

    /// <summary>Called after <see cref="OnClosed"/>.</summary>
    private protected virtual void OnSocketReleased()
    {
    }

    /// <summary>Leaves the connection's further bytes out of the traffic counters.</summary>
    private protected void StopCountingTraffic() => _traffic = new TrafficCounters();

    /// <summary>
    /// Ensures on every operating system that <see cref="OnPeerEnded"/> is called even while receiving is paused. Call it before a long pause.
    /// </summary>
    protected void WatchPeer() => _io.WatchPeer();

    /// <summary>Starts receiving on the connection. Called once.</summary>
    public void StartReceiving()
    {
        if (_io.Start())
        {
            ReceiveLoop();
        }
    }

    /// <summary>As <see cref="StartReceiving"/>, but takes the input that has already arrived on the calling thread, without waiting for an event.</summary>
    public void StartReceivingNow()
    {
        if (_io is EpollIo)
        {
            _io.StartAsReceiver();
            ReceiveLoop();
        }
        else
        {
            StartReceiving();
        }
    }

    /// <summary>Goes on receiving after <see cref="OnInput"/> had returned false.</summary>
    protected void ContinueReceiving() => ReceiveLoop();

    /// <summary>Like <see cref="ContinueReceiving"/>, but resumes receiving on a worker thread. Use it when the caller holds a lock.</summary>
    protected void ContinueReceivingLater() => _socket.Workers.Run(this);

    /// <summary>Like <see cref="ContinueReceiving"/>, but leaves it to the socket's own thread if that is one of several, and need not be woken.</summary>
    protected void ContinueReceivingOnSocketThread()
    {
        if (_inbox is { IsAsleep: false })
        {
            _inbox.Post(_postedReceive ??= ReceiveLoop);
        }
        else
        {
            ReceiveLoop();
        }
    }

    void IThreadPoolWorkItem.Execute() => ReceiveLoop();

    void ISocketIoOwner.OnReadable()
    {
        _receivesInARow = 0;
        ReceiveLoop();
    }

    void ISocketIoOwner.OnReceived(int result)
    {
        _directBufferPin.Dispose();
        _receivesInARow = 0;
        if (TakeReceived(result))
        {
            ReceiveLoop();
        }
    }

    void ISocketIoOwner.OnPeerEnded() => OnPeerEnded();

    void ISocketIoOwner.OnWritable() => SendLoop();

    void ISocketIoOwner.OnSent(int result)
    {
        if (FinishSend(result))
        {
            SendLoop();
        }
    }

    /// <summary>Moves everything in <paramref name="output"/> to the send queue, in O(1), and starts sending if nothing is under way.</summary>
    public virtual void Send(OutputBuffer output)
    {
        if (output.Length > 0 && Enqueue(output))
        {
            SendLoop();
        }
    }

    /// <summary>Queues output without sending it. If it returns true, the caller must call <see cref="SendLoop"/>; nothing is sent until then.</summary>
    protected internal bool Enqueue(OutputBuffer output)
    {
        lock (_sendLock)
        {
            if (IsClosed)
            {
                output.Clear();
                return false;
            }
            if (_sendInProgress)
            {
                output.PackInto(_queued);
                _held.Queued = _queued.Capacity;
                _held.Report();
                return false;
            }
            output.MoveTo(_sending);
            _held.Sending = _sending.Capacity;
            _sendInProgress = true;
        }
        return true;
    }

    /// <summary>
    /// The output buffer that is about to be sent after <see cref="Enqueue"/> has returned true. The caller of that method may still modify it until it calls
    /// <see cref="SendLoop"/>.
    /// </summary>
    protected OutputBuffer Enqueued => _sending;

    /// <summary>Switches the traffic counters to which this connection's buffer memory is reported.</summary>
    public void CountMemoryIn(TrafficCounters other)
    {
        lock (_sendLock)
        {
            _held.Move(other);
        }
    }

    /// <summary>Closes the connection once all queued output has been sent.</summary>
    public void CloseWhenSent()
    {
        lock (_sendLock)
        {
            _closeWhenSent = true;
            if (_sendInProgress)
            {
                return;
            }
        }
        Close();
    }

    /// <summary>
    /// Delays further output until the connection closes, so that the client receives the output and the close together. A client that checks for a close then
    /// sees it before sending another request, which would be lost.
    /// </summary>
    protected void HoldOutputUntilClose() => _socket.HoldOutputUntilClosed();

    /// <summary>Whether input has arrived that <see cref="OnInput"/> has not consumed. Call it only while no receive is running.</summary>
    protected bool HasUnreadInput => InputEnd > InputStart || _socket.HasInput;

    /// <inheritdoc cref="ConnectedSocket.DiscardOutputOnClose"/>
    public void DiscardOutputOnClose() => _socket.DiscardOutputOnClose();

    /// <summary>
    /// Closes the connection and drops the output that the socket has not taken. Output of <see cref="SendOnSocketThread"/> is offered to the socket first.
    /// Safe from any thread, any number of times.
    /// </summary>
    public void Close()
    {
        if (Interlocked.Exchange(ref _closed, 1) == 0)
        {
            ReleaseSocket();
        }
    }

    private void ReleaseSocket()
    {
        if (Interlocked.Decrement(ref _socketUses) > 0)
        {
            return;
        }

        bool maySend;
        lock (_sendLock)
        {
            maySend = !_sendInProgress;
            _sendInProgress = true;
        }
        if (maySend)
        {
            _io.SendCloseNotify();
        }

        _socket.Shutdown();
        _io.Stop();
        _socket.Dispose();
        lock (_sendLock)
        {
            _queued.Clear();
            _held.End();
        }
        OnClosed();
        OnSocketReleased();
    }

    /// <summary>
    /// Redirects input into <paramref name="memory"/> until it is full, starting with the bytes already in the receive buffer from index
    /// <paramref name="from"/> on. Call it from <see cref="OnInput"/>. The memory is pinned while it is written; if pinning fails, the connection ends.
    /// </summary>
    protected void ReceiveDirect(Memory<byte> memory, int from)
    {
        _directBytes = InputEnd - from;
        using (memory.Pin())
        {
            Buffer.AsSpan(from, _directBytes).CopyTo(memory.Span);
        }

        _input.End = from;
        _directBuffer = memory[_directBytes..];
    }

    /// <summary>
    /// Excludes from this connection's buffer memory statistics the bytes that were received directly into memory supplied by the subclass. Call it only while
    /// no receive is running.
    /// </summary>
    protected void ReleaseDirectBuffer()
    {
        _directBytes = 0;
        HoldInput(_input.Unread);
    }

    /// <summary>
    /// The number of bytes that were received directly into memory supplied by the subclass, and are still counted in this connection's buffer memory.
    /// </summary>
    protected int DirectBytes => _directBytes;

    /// <summary>Returns the receive buffer to the pool. Call it when all input has been read and receiving will pause for a long time.</summary>
    protected void ReleaseInput()
    {
        _input.Release();
        HoldInput(Buffer.Length == 0 ? 0 : _input.Unread);
    }

    /// <summary>Updates the connection's memory statistics with the number of input bytes that belong to incomplete or unexecuted requests.</summary>
    private void HoldInput(int bytes)
    {
        bytes += _directBytes;
        if (bytes == _held.Input)
        {
            return;
        }

        lock (_sendLock)
        {
            _held.Input = bytes;
            _held.Report();
        }
    }

    private void ReceiveLoop()
    {
        while (!IsClosed)
        {
            if (HasInputLeft)
            {
                HasInputLeft = false;
                if (!OnInput())
                {
                    return;
                }

                continue;
            }
            if (_io.IsDrained)
            {
                ReleaseInput();
                if (_io.TryWait())
                {
                    return;
                }
            }
            _receivesInARow += _directBuffer.IsEmpty ? 1 : ReceivesBeforeYield / 4;
            var received = _directBuffer.IsEmpty ? ReceiveBuffered() : ReceiveDirect();
            if (received == SocketIo.NoData)
            {
                continue;
            }

            if (received == SocketIo.Pending || !TakeReceived(received))
            {
                return;
            }

            if (_receivesInARow >= ReceivesBeforeYield)
            {
                _receivesInARow = 0;
                ContinueReceivingLater();
                return;
            }
        }
    }

    private int ReceiveBuffered() => _input.TryMakeRoom(_io.WaitingBytes) ? _io.Receive(Buffer.AsMemory(InputEnd)) : SocketIo.Failed;

    private int ReceiveDirect()
    {
        try
        {
            _directBufferPin = _directBuffer.Pin();
        }
        catch (ObjectDisposedException)
        {
            return SocketIo.Failed;
        }

        var received = _io.Receive(_directBuffer[..Math.Min(_directBuffer.Length, DirectReceiveBytesMax)]);
        if (received != SocketIo.Pending)
        {
            _directBufferPin.Dispose();
        }

        return received;
    }

    private bool TakeReceived(int received)
    {
        if (received == 0)
        {
            // Return the receive buffer to the pool; otherwise each closed connection would leave one to the garbage collector.
            ReleaseInput();
            OnEndOfInput();
            return false;
        }
        if (received < 0)
        {
            Close();
            return false;
        }
        _traffic.AddReceived(received);
        if (!_directBuffer.IsEmpty)
        {
            _directBuffer = _directBuffer[received..];
            _directBytes += received;
            HoldInput(_input.Unread);
            return !_directBuffer.IsEmpty || OnReceivedDirect();
        }

        _input.Append(received);
        _receivesInARow += received / BytesPerReceive;
        if (_input.IsLarge)
        {
            HoldInput(_input.Unread);
        }

        return TakeInput();
    }

    /// <summary>
    /// Sends until the send queue is empty or the socket's buffer is full. Only one thread may send at a time; see <see cref="Enqueue"/> for which.
    /// </summary>
    protected internal void SendLoop()
    {
        int sent;
        do
        {
            sent = _io.Send(_sending);
            if (sent == SocketIo.Pending)
            {
                lock (_sendLock)
                {
                    _held.Report();
                }

                return;
            }
        }
        while (FinishSend(sent));
    }

    /// <summary>
    /// Like <see cref="SendLoop"/>, but leaves the encryption and the system call to the socket's own thread if that is one of several. Output of other
    /// connections may then overtake it.
    /// </summary>
    protected void SendOnSocketThread()
    {
        if (_inbox is null)
        {
            SendLoop();
            return;
        }

        for (var uses = Volatile.Read(ref _socketUses); uses > 0; uses = Volatile.Read(ref _socketUses))
        {
            if (Interlocked.CompareExchange(ref _socketUses, uses + 1, uses) == uses)
            {
                _inbox.Post(_postedSend ??= SendPosted);
                return;
            }
        }
    }

    private void SendPosted()
    {
        SendLoop();
        ReleaseSocket();
    }

    /// <summary>Handles the completion of a socket send. Returns true if output remains, which the caller must send next.</summary>
    private bool FinishSend(int sent)
    {
        if (sent == SocketIo.Failed)
        {
            _sending.Clear();
            Close();
            return false;
        }
        _traffic.AddSent(sent);
        _sending.Consume(sent);
        bool close, hasMore;
        lock (_sendLock)
        {
            _queued.MoveTo(_sending);
            _held.Sending = _sending.Capacity;
            _held.Queued = 0;
            _held.ReportIfCounted();
            _sendInProgress = hasMore = _sending.Length > 0;
            close = _closeWhenSent;
        }

        OnSendFinished();
        if (hasMore)
        {
            return true;
        }

        if (close)
        {
            Close();
        }
        else
        {
            OnDrained();
        }

        return false;
    }
}
