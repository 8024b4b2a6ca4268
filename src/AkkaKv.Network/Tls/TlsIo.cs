using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using AkkaKv.Network.Io;
using AkkaKv.Protocol;

namespace AkkaKv.Network.Tls;

/// <summary>
/// TLS over another <see cref="SocketIo"/>. A server's handshake runs on the thread pool with a timeout, before any data is received or sent; output waits for
/// it. After that everything runs on the socket's own threads.
/// </summary>
/// <remarks>
/// TLS uses .NET's <see cref="SslStream"/>. Calling OpenSSL directly would support more of its configuration (DH parameters, HIGH:!aNULL), but we would have to
/// keep that code secure.
/// </remarks>
internal sealed class TlsIo : SocketIo
{
    /// <summary>Output buffer segments shorter than this are concatenated before encryption, because each separate write produces its own TLS record.</summary>
    private const int GatherBelow = 8 * 1024;

    private readonly TlsSession _session;
    private readonly SslStream _stream;
    private readonly ISocketIoOwner _owner;
    private readonly bool _waitsWithoutBuffer;
    private readonly Action _onReceived;
    private readonly Action _onArrived;
    private readonly Action _onSent;
    private ConfiguredValueTaskAwaitable<int>.ConfiguredValueTaskAwaiter _receiving;
    private ConfiguredValueTaskAwaitable.ConfiguredValueTaskAwaiter _sending;
    private byte[]? _gathered;
    private int _sendLength;
    private Timer? _handshakeTimer;
    private int _sendWaits;
    private bool _isDrained;
    private volatile bool _isEstablished;

    public TlsIo(TlsSession session, ISocketIoOwner owner)
    {
        (_session, _stream, _owner) = (session, session.Stream, owner);
        _isEstablished = session.IsEstablished;
        _waitsWithoutBuffer = session.Encrypted.WaitsWithoutBuffer;
        _onReceived = () => _owner.OnReceived(Result(ref _receiving));
        _onArrived = OnArrived;
        _onSent = () => _owner.OnSent(EndSend());

        // A client's handshake is over, and its last read has entered the gate.
        Gate.Leave();
    }

    /// <inheritdoc/>
    public override bool IsDrained => _isDrained;

    /// <inheritdoc/>
    public override bool WaitsWithoutBuffer => _waitsWithoutBuffer;

    /// <inheritdoc/>
    public override bool HasPeerEnded => _session.Encrypted.HasPeerEnded;

    /// <inheritdoc/>
    public override IReadOnlyList<string> CertifiedNames => _session.CertifiedNames;

    /// <inheritdoc/>
    public override EpollInbox? Inbox => _session.Encrypted.Inbox;

    private DecryptionGate Gate => _session.Encrypted.Gate;

    /// <inheritdoc/>
    public override void WatchPeer() => _session.Encrypted.WatchPeer();

    /// <inheritdoc/>
    public override bool Start()
    {
        var encrypted = _session.Encrypted;
        if (_isEstablished)
        {
            return encrypted.Start(_owner, firstArrived: null);
        }

        _handshakeTimer = new Timer(static io => ((TlsIo)io!).OnHandshakeTooLong(), this, _session.HandshakeTimeout, Timeout.InfiniteTimeSpan);
        if (encrypted.Start(_owner, BeginHandshake))
        {
            BeginHandshake();
        }

        return false;
    }

    /// <inheritdoc/>
    public override bool TryWait()
    {
        // A zero-length read completes when input is available.
        var arriving = BeginRead(Memory<byte>.Empty).ConfigureAwait(false).GetAwaiter();
        _isDrained = false;
        if (arriving.IsCompleted)
        {
            Result(ref arriving);
            return false;
        }

        _receiving = arriving;
        _receiving.UnsafeOnCompleted(_onArrived);
        return true;
    }

    /// <inheritdoc/>
    public override int Receive(Memory<byte> target)
    {
        var received = BeginRead(target).ConfigureAwait(false).GetAwaiter();
        if (received.IsCompleted)
        {
            var result = Result(ref received);
            _isDrained = result > 0 && _waitsWithoutBuffer;
            return result;
        }

        _isDrained = false;
        _receiving = received;
        _receiving.UnsafeOnCompleted(_onReceived);
        return Pending;
    }

    /// <inheritdoc/>
    public override int Send(OutputBuffer output)
    {
        if (!_isEstablished && WaitsForHandshake())
        {
            return Pending;
        }

        var piece = output.First;
        if (piece.Length < GatherBelow && !output.IsSingleSegment)
        {
            piece = Gather(output);
        }

        _sendLength = piece.Length;
        _sending = BeginWrite(piece).ConfigureAwait(false).GetAwaiter();
        if (_sending.IsCompleted)
        {
            return EndSend();
        }

        _sending.UnsafeOnCompleted(_onSent);
        return Pending;
    }

    /// <inheritdoc/>
    public override void SendCloseNotify()
    {
        if (!_isEstablished || !Gate.TryClose())
        {
            return;
        }

        _ = SayGoodbyeAsync();

        async Task SayGoodbyeAsync()
        {
            try
            {
                await _stream.ShutdownAsync().ConfigureAwait(false);
            }
            catch (Exception e) when (IsEnd(e))
            {
                // Ignore a failure to send the TLS close notification: the peer has already disconnected.
            }
        }
    }

    /// <inheritdoc/>
    public override void Stop()
    {
        _handshakeTimer?.Dispose();

        // This needs no gate: a decryption holds a reference to the OpenSSL session, which is freed only with the last one.
        _session.Dispose();
    }

    private static bool IsEnd(Exception e) =>
        e is IOException or ObjectDisposedException or InvalidOperationException or AuthenticationException or NotSupportedException;

    private int Result(ref ConfiguredValueTaskAwaitable<int>.ConfiguredValueTaskAwaiter received)
    {
        Gate.Leave();
        try
        {
            return received.GetResult();
        }
        catch (Exception e) when (IsEnd(e))
        {
            return Failed;
        }
    }

    /// <summary>
    /// Starts a read from the TLS stream. If another thread has just closed the stream, it throws synchronously, which would crash the process on a socket
    /// thread; the exception is therefore returned as a failed task.
    /// </summary>
    private ValueTask<int> BeginRead(Memory<byte> target)
    {
        try
        {
            return Gate.TryEnter() ? _stream.ReadAsync(target) : ValueTask.FromException<int>(new IOException("The connection is closed."));
        }
        catch (Exception e) when (IsEnd(e))
        {
            return ValueTask.FromException<int>(e);
        }
    }

    /// <inheritdoc cref="BeginRead"/>
    private ValueTask BeginWrite(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return _stream.WriteAsync(bytes);
        }
        catch (Exception e) when (IsEnd(e))
        {
            return ValueTask.FromException(e);
        }
    }

    private void OnArrived()
    {
        // The result of the zero-length read is ignored: if that read failed, the next receive fails too.
        Result(ref _receiving);
        _owner.OnReadable();
    }

    private int EndSend()
    {
        if (_gathered is { } buffer)
        {
            _gathered = null;
            ReceiveBuffers.Return(buffer);
        }

        try
        {
            _sending.GetResult();
            return _sendLength;
        }
        catch (Exception e) when (IsEnd(e))
        {
            return Failed;
        }
    }

    private ReadOnlyMemory<byte> Gather(OutputBuffer output)
    {
        _gathered = ReceiveBuffers.Take();
        var length = 0;
        foreach (var run in output)
        {
            var part = run.Span[..Math.Min(run.Length, _gathered.Length - length)];
            part.CopyTo(_gathered.AsSpan(length));
            length += part.Length;
            if (length == _gathered.Length)
            {
                break;
            }
        }

        return _gathered.AsMemory(0, length);
    }

    /// <summary>
    /// Whether a send must wait for the TLS handshake; if so, the sender is notified when the handshake is done. The waiting flag is set before the handshake's
    /// state is checked, so that the notification cannot be missed.
    /// </summary>
    private bool WaitsForHandshake()
    {
        Interlocked.Exchange(ref _sendWaits, 1);
        return !_isEstablished || Interlocked.Exchange(ref _sendWaits, 0) == 0;
    }

    /// <summary>
    /// Runs the TLS handshake on the thread pool. Its signature takes about as long to compute as a thousand commands, and would delay the other clients of the
    /// socket's thread.
    /// </summary>
    private void BeginHandshake() => ThreadPool.UnsafeQueueUserWorkItem(static io => _ = io.HandshakeAsync(), this, preferLocal: false);

    private async Task HandshakeAsync()
    {
        try
        {
            await _session.AuthenticateAsServerAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (IsEnd(e))
        {
            _session.ReportFailure(_session.Stream.Refusal ?? e.Message);
            _owner.Close();
            return;
        }

        if (_handshakeTimer is { } timer)
        {
            await timer.DisposeAsync().ConfigureAwait(false);
        }

        Gate.Leave();
        _session.Encrypted.ContinuesInPool = false;
        _isEstablished = true;
        if (Interlocked.Exchange(ref _sendWaits, 0) == 1)
        {
            _owner.OnWritable();
        }

        _owner.OnReadable();
    }

    private void OnHandshakeTooLong()
    {
        if (_isEstablished)
        {
            return;
        }

        _session.ReportFailure("the handshake took too long");
        _owner.Close();
    }
}
