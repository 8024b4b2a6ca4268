using System.Buffers.Binary;
using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace AkkaKv.Actors.Remoting;

/// <summary>
/// An authenticated connection between two nodes. A write is sent at once on the writer's thread if no send is in progress; otherwise it is batched into the
/// next send.
/// </summary>
internal sealed class NodeAssociation : AssociationHandle
{
    /// <summary>The limit on a connection's unsent bytes. Above it, writes are refused, and Akka.Remote keeps the messages and retries.</summary>
    private const int UnsentMax = 32 * 1024 * 1024;

    /// <summary>Delay before Akka.Remote is notified that the other node has closed the connection.</summary>
    private const int LossNoticeDelayMs = 60;

    private const int BufferLengthMin = 4 * 1024;

    /// <summary>Buffers that have grown beyond this size are not reused.</summary>
    private const int BufferLengthKept = 64 * 1024;

    /// <summary>The first byte of Akka.Remote's frames that have a message, an acknowledgement, or both.</summary>
    private const byte PayloadTag = 0x0A;

    /// <summary>The first byte of the acknowledgement field in an Akka.Remote frame.</summary>
    private const byte AcknowledgementTag = 0x0A;

    private readonly Stream _stream;
    private readonly DirectLink? _link;
    private readonly DirectFrames? _directFrames;
    private readonly int _frameLengthMax;
    private readonly Lock _gate = new();
    private readonly ConnectionFailureDetector _liveness;
    private readonly Action<int> _dropped;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private byte[] _unsent = new byte[BufferLengthMin];
    private byte[] _spare = new byte[BufferLengthMin];
    private int _unsentLength;
    private bool _isSending;
    private bool _isClosing;
    private bool _hasOffered;
    private volatile bool _takesDirectFrames;
    private volatile bool _hasSentMessage;
    private volatile bool _isUnread;

    /// <param name="local">This node's address.</param>
    /// <param name="remote">The other node's address.</param>
    /// <param name="stream">The stream to the other node; the association takes ownership of it.</param>
    /// <param name="frameLengthMax">The maximum frame length.</param>
    /// <param name="patience">How long the other node may take to acknowledge data.</param>
    /// <param name="dropped">Called with the length of a frame that is too long to be sent.</param>
    /// <param name="link">Sends direct frames to the other node; null if this connection carries none.</param>
    public NodeAssociation(Address local, Address remote, Stream stream, int frameLengthMax, TimeSpan patience, Action<int> dropped, DirectLink? link = null)
        : base(local, remote)
    {
        _stream = stream;
        (_link, _directFrames) = (link, link?.OnOpened());
        _dropped = dropped;
        ReceiptTimeout = patience;
        _liveness = new ConnectionFailureDetector(Environment.TickCount64, (long)patience.TotalMilliseconds);
        _frameLengthMax = frameLengthMax;
        _ = ReceiveAsync();
    }

    /// <summary>Completes when the connection is closed.</summary>
    public Task Ended => _ended.Task;

    /// <summary>How long the other node may take to acknowledge the data sent on this connection.</summary>
    public TimeSpan ReceiptTimeout { get; }

    /// <summary>Whether this node opened the connection.</summary>
    public bool IsOutbound { get; init; }

    /// <summary>Whether the other node has announced that it accepts <see cref="DirectFrames"/>.</summary>
    public bool TakesDirectFrames => _takesDirectFrames;

    /// <inheritdoc/>
    public override bool Write(ByteString payload)
    {
        if (payload.Length <= _frameLengthMax)
        {
            return WriteForRemoting(payload.Span);
        }

        // Drop an oversized frame. One can get here because Akka checks a message's size before it adds the outermost envelope. Returning false would make Akka
        // retry forever and block the connection.
        _dropped(payload.Length);
        return true;
    }

    /// <summary>
    /// Buffers a message as a direct frame, to be sent with the current thread's <see cref="DirectFrameBatch"/>. Returns false if the message could not be
    /// encoded or buffered.
    /// </summary>
    public bool TryWriteDirect(string receiver, long uid, object message, IActorRef? sender)
    {
        if (_directFrames?.Encode(receiver, uid, message, sender) is not { } frame || frame.Length > _frameLengthMax || !Append(frame))
        {
            return false;
        }

        DirectFrameBatch.Flush(this);
        return true;
    }

    /// <summary>
    /// Called when Akka.Remote has accepted a second connection from the same node but has not used it yet. From then on, Akka.Remote still writes on the first
    /// connection, but drops everything that arrives on it.
    /// </summary>
    /// <remarks>
    /// Akka.Remote expects the other node to write on the second connection. But that node may have abandoned it, after a timeout or on learning that this node
    /// has restarted, and keep writing on the first. So if a message still arrives on the first connection, that connection is closed and both nodes reconnect.
    /// </remarks>
    public void OnInboundAccepted()
    {
        if (IsOutbound || _hasSentMessage)
        {
            _isUnread = true;
        }
    }

    /// <summary>Starts sending the buffered frames.</summary>
    public void Flush()
    {
        lock (_gate)
        {
            if (_isSending || _unsentLength == 0)
            {
                return;
            }

            _isSending = true;
        }
        _ = SendAsync();
    }

    /// <summary>Closes the connection once the buffered frames are sent.</summary>
    [Obsolete("As in the base class: callers give a reason.")]
    public override void Disassociate() => Close();

    /// <inheritdoc cref="Disassociate()"/>
    public void Close()
    {
        lock (_gate)
        {
            if (_isClosing)
            {
                return;
            }

            _isClosing = true;
            if (_isSending || _unsentLength > 0)
            {
                return;
            }
        }
        _stream.Dispose();
    }

    /// <summary>Closes the connection to the other node without sending buffered frames.</summary>
    public void Abort()
    {
        lock (_gate)
        {
            _isClosing = true;
        }

        _stream.Dispose();
    }

    /// <summary>
    /// Whether an Akka.Remote frame carries a message, and not just an acknowledgement. When two nodes have connected to each other simultaneously, each sends
    /// one such bare acknowledgement on the connection that it otherwise only reads.
    /// </summary>
    private static bool HasMessage(ReadOnlySpan<byte> frame) =>
        frame is [PayloadTag, ..] && !(frame is [_, _, AcknowledgementTag, var length, .. var rest] && rest.Length == length);

    private bool WriteForRemoting(ReadOnlySpan<byte> payload)
    {
        // Report a write to a closing connection as successful. Akka.Remote takes false to mean "try again", and would resend its handshake message until it
        // times out, ignoring that the connection has ended.
        if (!Append(payload))
        {
            return Volatile.Read(ref _isClosing);
        }

        // Tell the other node, once, that this node accepts direct frames. This must come after Akka.Remote's handshake message, which has to be the first
        // frame.
        if (_link is not null && !Interlocked.Exchange(ref _hasOffered, true))
        {
            Append(DirectFrames.Offer);
        }

        if (HasMessage(payload))
        {
            _hasSentMessage = true;
            _link?.OnUsed(this);
        }
        Flush();
        return true;
    }

    private bool Append(ReadOnlySpan<byte> payload)
    {
        bool isAlive;
        lock (_gate)
        {
            isAlive = _liveness.OnWrite(Environment.TickCount64);
        }

        if (!isAlive)
        {
            Abort();
        }

        lock (_gate)
        {
            if (_isClosing || _unsentLength > UnsentMax)
            {
                return false;
            }

            var length = _unsentLength + LengthPrefixedFrames.HeaderLength + payload.Length;
            if (length > _unsent.Length)
            {
                Array.Resize(ref _unsent, Math.Max(length, _unsent.Length * 2));
            }

            BinaryPrimitives.WriteInt32LittleEndian(_unsent.AsSpan(_unsentLength), payload.Length);
            payload.CopyTo(_unsent.AsSpan(_unsentLength + LengthPrefixedFrames.HeaderLength));
            _unsentLength = length;
            return true;
        }
    }

    /// <summary>
    /// Sends the other node an acknowledgement of received data, if one is due. Part of a frame is acknowledged too, because a large frame may take a long time
    /// to arrive.
    /// </summary>
    private void Acknowledge(ReadOnlySpan<byte> unread)
    {
        var isReceipt = unread.Length == LengthPrefixedFrames.HeaderLength + ConnectionFailureDetector.Receipt.Length
            && unread.EndsWith(ConnectionFailureDetector.Receipt);
        bool isDue;
        lock (_gate)
        {
            isDue = _liveness.OnReceived(isReceipt, Environment.TickCount64);
        }

        if (isDue && Append(ConnectionFailureDetector.Receipt))
        {
            Flush();
        }
    }

    private async Task SendAsync()
    {
        try
        {
            while (TakeUnsent() is { Length: > 0 } bytes)
            {
                await _stream.WriteAsync(bytes).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // No need to report the error: the receive loop will notice and report the closed connection.
            await _stream.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Removes and returns the connection's buffered output for sending. An empty result ends the send loop.</summary>
    private ReadOnlyMemory<byte> TakeUnsent()
    {
        lock (_gate)
        {
            if (_unsentLength > 0)
            {
                var bytes = _unsent.AsMemory(0, _unsentLength);
                (_unsent, _spare) = (_spare.Length > BufferLengthKept ? new byte[BufferLengthMin] : _spare, _unsent);
                _unsentLength = 0;
                return bytes;
            }
            _isSending = false;
            if (_isClosing)
            {
                _stream.Dispose();
            }

            return default;
        }
    }

    private async Task ReceiveAsync()
    {
        // Wait until Akka.Remote has registered its listener.
        var listener = await ReadHandlerSource.Task.ConfigureAwait(false);
        var buffer = new byte[BufferLengthMin];
        var end = 0;
        try
        {
            while (await _stream.ReadAsync(buffer.AsMemory(end)).ConfigureAwait(false) is > 0 and var count)
            {
                end += count;
                Acknowledge(buffer.AsSpan(0, end));
                var start = Deliver(listener, buffer.AsSpan(0, end), out var frameLength);
                var kept = buffer.AsSpan(start, end - start);
                if (frameLength > buffer.Length)
                {
                    buffer = new byte[frameLength];
                }
                else if (kept.Length == 0 && buffer.Length > BufferLengthKept)
                {
                    buffer = new byte[BufferLengthMin];
                }

                kept.CopyTo(buffer);
                end = kept.Length;
            }
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or InvalidDataException)
        {
            // Ignore the error: the code below closes the connection and reports the disconnect.
        }
        var isLost = !Volatile.Read(ref _isClosing);
        Abort();
        _link?.OnClosed(this);
        _ended.TrySetResult();

        // After losing the connection, wait briefly before telling Akka.Remote. Stopping its actors costs milliseconds of CPU in every process at once, and if
        // a master has died, the failover needs that CPU first.
        await Task.Delay(isLost ? LossNoticeDelayMs : 0).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        listener.Notify(new Disassociated(DisassociateInfo.Unknown));
    }

    /// <summary>Delivers the complete frames, and returns the position of the first incomplete one.</summary>
    /// <param name="listener">Akka.Remote's listener, which receives the complete frames.</param>
    /// <param name="bytes">The bytes received from the other node.</param>
    /// <param name="frameLength">The length of the incomplete frame with its header; 0 if not known yet.</param>
    private int Deliver(IHandleEventListener listener, ReadOnlySpan<byte> bytes, out int frameLength)
    {
        using var batch = DirectFrameBatch.Open();
        var start = 0;
        while (bytes.Length - start >= LengthPrefixedFrames.HeaderLength)
        {
            frameLength = LengthPrefixedFrames.HeaderLength + LengthPrefixedFrames.LengthOf(bytes[start..], _frameLengthMax);
            if (bytes.Length - start < frameLength)
            {
                return start;
            }

            var frame = bytes.Slice(start + LengthPrefixedFrames.HeaderLength, frameLength - LengthPrefixedFrames.HeaderLength);
            if (_directFrames is not null && DirectFrames.IsDirect(frame))
            {
                _directFrames.Deliver(frame);
            }
            else if (frame.SequenceEqual(DirectFrames.Offer))
            {
                _takesDirectFrames = true;
            }
            else if (_isUnread && HasMessage(frame))
            {
                throw new IOException("Akka.Remote no longer reads this connection.");
            }
            else
            {
                listener.Notify(new InboundPayload(ByteString.CopyFrom(frame)));
            }

            start += frameLength;
        }
        frameLength = 0;
        return start;
    }
}
