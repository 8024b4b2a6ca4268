using System.Diagnostics;
using System.Net.Sockets;
using System.Threading.Tasks.Sources;
using AkkaKv.Network.Io;
using AkkaKv.Protocol;

namespace AkkaKv.Network.Tls;

/// <summary>
/// The encrypted side of a TLS connection: a <see cref="SocketIo"/> as a stream, so that TLS runs on the normal socket threads and waits without holding a
/// buffer. One read and one write at a time; continuations run on the thread that got the socket event.
/// </summary>
/// <remarks>
/// Any thread may close the connection at any moment. That ends a read that waits for data, but not one that is filling the caller's buffer.
/// Written bytes are copied first, so a write can always be ended. The thread that sets the state back to idle completes the operation.
/// A read is outside the <see cref="Gate"/> whenever it is not idle here.
/// <code>
/// idle ──ReadAsync──► receiving ◄──► waiting ──End──► idle
///   ▲──────────────────────┘
/// </code>
/// </remarks>
internal sealed class SocketIoStream : Stream, ISocketIoOwner, IValueTaskSource<int>, IValueTaskSource
{
    private const int Idle = 0;
    private const int Waiting = 1;
    private const int Receiving = 2;

    private readonly SocketIo _io;
    private readonly OutputBuffer _unsent = new();
    private ManualResetValueTaskSourceCore<int> _read;
    private ManualResetValueTaskSourceCore<bool> _written;
    private Memory<byte> _target;
    private ISocketIoOwner? _connection;
    private Action? _firstArrived;
    private int _readState;
    private int _writing;
    private volatile bool _ended;

    /// <summary>Takes over a connected socket.</summary>
    /// <param name="socket">The connected socket that the stream takes over.</param>
    /// <param name="loop">See <see cref="SocketIo.Over"/>.</param>
    public SocketIoStream(Socket socket, LoopChoice? loop) => _io = SocketIo.Over(socket, this, loop);

    /// <summary>A read leaves this gate while it is in this stream, and fails if it cannot enter again.</summary>
    public DecryptionGate Gate { get; } = new();

    /// <inheritdoc cref="SocketIo.HasPeerEnded"/>
    public bool HasPeerEnded => _io.HasPeerEnded;

    /// <inheritdoc cref="SocketIo.Inbox"/>
    public EpollInbox? Inbox => _io.Inbox;

    /// <inheritdoc cref="SocketIo.WatchPeer"/>
    public void WatchPeer() => _io.WatchPeer();

    /// <summary>Whether a read can wait for data without holding on to the caller's buffer.</summary>
    public bool WaitsWithoutBuffer => _io.WaitsWithoutBuffer;

    /// <summary>Whether continuations run on the thread pool, because they may take long, instead of on the socket's thread.</summary>
    public bool ContinuesInPool
    {
        set => _read.RunContinuationsAsynchronously = _written.RunContinuationsAsynchronously = value;
    }

    /// <inheritdoc/>
    public bool IsClosed => _ended;

    /// <inheritdoc/>
    public override bool CanRead => true;

    /// <inheritdoc/>
    public override bool CanSeek => false;

    /// <inheritdoc/>
    public override bool CanWrite => true;

    /// <inheritdoc/>
    public override long Length => throw new NotSupportedException();

    /// <inheritdoc/>
    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Starts I/O on the underlying socket. Returns true if the caller should read now, false if it must wait for the first bytes to arrive.</summary>
    /// <param name="connection">
    /// The connection to notify when the socket becomes unusable, or the peer ends its stream while no read is pending. It is passed at the start because an
    /// outgoing stream is created before its connection.
    /// </param>
    /// <param name="firstArrived">
    /// A callback invoked once when the first bytes of the TLS handshake arrive, instead of waking a reader. It is null if the handshake is already over.
    /// </param>
    public bool Start(ISocketIoOwner connection, Action? firstArrived)
    {
        (_connection, _firstArrived) = (connection, firstArrived);
        return firstArrived is null || _io.Start();
    }

    /// <summary>Starts I/O for the handshake of a client, which comes before <see cref="Start"/>.</summary>
    public void StartAsClient() => _io.StartAsReceiver();

    /// <summary>Fails the pending read and write, because the socket is about to be closed.</summary>
    public void End()
    {
        _ended = true;
        _io.Stop();
        if (Interlocked.CompareExchange(ref _readState, Idle, Waiting) == Waiting)
        {
            _read.SetException(Closed());
        }

        FinishWrite(isDone: false);
    }

    /// <inheritdoc/>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Debug.Assert(_readState == Idle);
        Gate.Leave();
        _read.Reset();
        _target = buffer;
        Volatile.Write(ref _readState, Receiving);
        var received = Receive();
        if (received == SocketIo.Pending)
        {
            return new ValueTask<int>(this, _read.Version);
        }

        Volatile.Write(ref _readState, Idle);
        return received == SocketIo.Failed || !Gate.TryEnter() ? ValueTask.FromException<int>(Closed()) : ValueTask.FromResult(received);
    }

    /// <inheritdoc/>
    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (Interlocked.CompareExchange(ref _writing, 1, 0) != 0)
        {
            return ValueTask.FromException(new IOException("Two writes at a time."));
        }

        _written.Reset();
        if (!_ended)
        {
            _unsent.Write(buffer.Span);
            var sent = SendAll();
            if (sent == SocketIo.Pending)
            {
                return new ValueTask(this, _written.Version);
            }

            if (sent != SocketIo.Failed && Interlocked.Exchange(ref _writing, 0) == 1)
            {
                return ValueTask.CompletedTask;
            }
        }

        FinishWrite(isDone: false);
        return new ValueTask(this, _written.Version);
    }

    /// <inheritdoc/>
    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public override void Flush()
    {
    }

    /// <inheritdoc/>
    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <inheritdoc/>
    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <inheritdoc/>
    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override void SetLength(long value) => throw new NotSupportedException();

    void ISocketIoOwner.OnReadable()
    {
        if (_firstArrived is { } first)
        {
            _firstArrived = null;
            first();
        }
        else if (Interlocked.CompareExchange(ref _readState, Receiving, Waiting) == Waiting && Receive() is not SocketIo.Pending and var received)
        {
            FinishRead(received);
        }
    }

    void ISocketIoOwner.OnReceived(int result) => FinishRead(result);

    void ISocketIoOwner.OnWritable()
    {
        if (SendAll() is not SocketIo.Pending and var sent)
        {
            FinishWrite(sent != SocketIo.Failed);
        }
    }

    void ISocketIoOwner.OnSent(int result)
    {
        if (result == SocketIo.Failed)
        {
            _unsent.Clear();
        }
        else
        {
            _unsent.Consume(result);
            result = SendAll();
        }

        if (result != SocketIo.Pending)
        {
            FinishWrite(result != SocketIo.Failed);
        }
    }

    void ISocketIoOwner.OnPeerEnded() => _connection?.OnPeerEnded();

    void ISocketIoOwner.Close() => _connection?.Close();

    int IValueTaskSource<int>.GetResult(short token) => _read.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<int>.GetStatus(short token) => _read.GetStatus(token);

    void IValueTaskSource<int>.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _read.OnCompleted(continuation, state, token, flags);

    void IValueTaskSource.GetResult(short token) => _written.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _written.GetStatus(token);

    void IValueTaskSource.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _written.OnCompleted(continuation, state, token, flags);

    /// <summary>
    /// Receives from the socket into the buffer of the current read. Returns the number of bytes, <see cref="SocketIo.Failed"/>, or
    /// <see cref="SocketIo.Pending"/> if a callback or another thread completes the read.
    /// </summary>
    private int Receive()
    {
        while (!_ended)
        {
            if (_io.IsDrained)
            {
                // Mark the read as waiting before calling TryWait, because from then on another thread may be notified of input and complete the read.
                Volatile.Write(ref _readState, Waiting);
                var waits = _io.TryWait();
                if (waits && !_ended)
                {
                    return SocketIo.Pending;
                }

                if (Interlocked.CompareExchange(ref _readState, Receiving, Waiting) != Waiting)
                {
                    return SocketIo.Pending;
                }

                continue;
            }

            // A zero-length read only waits until input is available.
            if (_target.IsEmpty)
            {
                return 0;
            }

            var received = _io.Receive(_target);
            if (received != SocketIo.NoData)
            {
                return received;
            }
        }

        return SocketIo.Failed;
    }

    /// <summary>
    /// Sends the buffered output. Returns 0 when everything is sent, or else <see cref="SocketIo.Pending"/> or <see cref="SocketIo.Failed"/>.
    /// </summary>
    private int SendAll()
    {
        while (_unsent.Length > 0)
        {
            var sent = _io.Send(_unsent);
            if (sent == SocketIo.Pending)
            {
                return sent;
            }

            if (sent == SocketIo.Failed)
            {
                _unsent.Clear();
                return sent;
            }

            _unsent.Consume(sent);
        }

        return 0;
    }

    private void FinishRead(int received)
    {
        Volatile.Write(ref _readState, Idle);
        if (received == SocketIo.Failed || !Gate.TryEnter())
        {
            _read.SetException(Closed());
        }
        else
        {
            _read.SetResult(received);
        }
    }

    private void FinishWrite(bool isDone)
    {
        if (Interlocked.Exchange(ref _writing, 0) == 0)
        {
            return;
        }

        if (isDone)
        {
            _written.SetResult(true);
        }
        else
        {
            _written.SetException(Closed());
        }
    }

    private static IOException Closed() => new("The connection is closed.");
}
