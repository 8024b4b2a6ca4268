using System.Buffers.Binary;
using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace AkkaKv.Actors.Remoting;

/// <summary>
/// A connection between two nodes that have proved themselves. What is written while nothing is on its way leaves at once, on the writer's thread; what is written
/// meanwhile leaves together afterwards.
/// </summary>
internal sealed class NodeAssociation : AssociationHandle
{
    /// <summary>Unsent bytes up to which more is taken; Akka keeps the rest and tries again.</summary>
    private const int UnsentMax = 32 * 1024 * 1024;

    private const int BufferLengthMin = 4 * 1024;

    /// <summary>Buffers that have grown beyond it are not kept.</summary>
    private const int BufferLengthKept = 64 * 1024;

    private readonly Stream _stream;
    private readonly int _frameLengthMax;
    private readonly Lock _gate = new();
    private readonly LinkLiveness _liveness;
    private readonly Action<int> _dropped;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private byte[] _unsent = new byte[BufferLengthMin];
    private byte[] _spare = new byte[BufferLengthMin];
    private int _unsentLength;
    private bool _isSending;
    private bool _isClosing;

    /// <param name="local">This node's address.</param>
    /// <param name="remote">The other node's.</param>
    /// <param name="stream">The connection; it is this object's from now on.</param>
    /// <param name="frameLengthMax">The longest frame that is taken.</param>
    /// <param name="patience">So long the other node may take to show that it has got something.</param>
    /// <param name="dropped">Called with the length of a frame that is too long to be sent.</param>
    public NodeAssociation(Address local, Address remote, Stream stream, int frameLengthMax, TimeSpan patience, Action<int> dropped)
        : base(local, remote)
    {
        _stream = stream;
        _dropped = dropped;
        _liveness = new LinkLiveness(Environment.TickCount64, (long)patience.TotalMilliseconds);
        _frameLengthMax = frameLengthMax;
        _ = ReceiveAsync();
    }

    /// <summary>Completes when the connection is closed.</summary>
    public Task Ended => _ended.Task;

    /// <inheritdoc/>
    public override bool Write(ByteString payload)
    {
        if (payload.Length <= _frameLengthMax)
            return Write(payload.Span);

        // Akka checks the size before it adds its last envelope. False would mean "try again", and block the link for good.
        _dropped(payload.Length);
        return true;
    }

    /// <summary>Closes the connection when what was written has left.</summary>
    [Obsolete("As in the base class: callers give a reason.")]
    public override void Disassociate() => Close();

    /// <inheritdoc cref="Disassociate()"/>
    public void Close()
    {
        lock (_gate)
        {
            if (_isClosing)
                return;
            _isClosing = true;
            if (_isSending)
                return;
        }
        _stream.Dispose();
    }

    /// <summary>Closes it at once.</summary>
    public void Abort()
    {
        lock (_gate)
            _isClosing = true;
        _stream.Dispose();
    }

    private bool Write(ReadOnlySpan<byte> payload)
    {
        bool isAlive;
        lock (_gate)
            isAlive = _liveness.Writes(Environment.TickCount64);
        if (!isAlive)
            Abort();
        lock (_gate)
        {
            if (_isClosing || _unsentLength > UnsentMax)
                return false;
            var length = _unsentLength + Frames.HeaderLength + payload.Length;
            if (length > _unsent.Length)
                Array.Resize(ref _unsent, Math.Max(length, _unsent.Length * 2));
            BinaryPrimitives.WriteInt32LittleEndian(_unsent.AsSpan(_unsentLength), payload.Length);
            payload.CopyTo(_unsent.AsSpan(_unsentLength + Frames.HeaderLength));
            _unsentLength = length;
            if (_isSending)
                return true;
            _isSending = true;
        }
        _ = SendAsync();
        return true;
    }

    /// <summary>Sends a receipt if one is due, for a part of a frame too: a long one may take its time.</summary>
    private void Acknowledge(ReadOnlySpan<byte> unread)
    {
        var isReceipt = unread.Length == Frames.HeaderLength + LinkLiveness.Receipt.Length && unread.EndsWith(LinkLiveness.Receipt);
        bool isDue;
        lock (_gate)
            isDue = _liveness.Hears(isReceipt, Environment.TickCount64);
        if (isDue)
            Write(LinkLiveness.Receipt);
    }

    private async Task SendAsync()
    {
        try
        {
            while (TakeUnsent() is { Length: > 0 } bytes)
                await _stream.WriteAsync(bytes).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // Whoever receives is told of the end.
            await _stream.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>What waits to be sent; nothing: then this sender ends.</summary>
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
                _stream.Dispose();
            return default;
        }
    }

    private async Task ReceiveAsync()
    {
        // Akka.Remote says who is to hear of it.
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
                    buffer = new byte[frameLength];
                else if (kept.Length == 0 && buffer.Length > BufferLengthKept)
                    buffer = new byte[BufferLengthMin];
                kept.CopyTo(buffer);
                end = kept.Length;
            }
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or InvalidDataException)
        {
            // Told below.
        }
        Abort();
        _ended.TrySetResult();
        listener.Notify(new Disassociated(DisassociateInfo.Unknown));
    }

    /// <summary>Hands whole frames on; returns where the first one begins that is not whole.</summary>
    /// <param name="listener">Gets them.</param>
    /// <param name="bytes">What has arrived.</param>
    /// <param name="frameLength">How much room that frame needs, with its header; 0 while that is not known.</param>
    private int Deliver(IHandleEventListener listener, ReadOnlySpan<byte> bytes, out int frameLength)
    {
        var start = 0;
        while (bytes.Length - start >= Frames.HeaderLength)
        {
            frameLength = Frames.HeaderLength + Frames.LengthOf(bytes[start..], _frameLengthMax);
            if (bytes.Length - start < frameLength)
                return start;
            listener.Notify(new InboundPayload(ByteString.CopyFrom(bytes.Slice(start + Frames.HeaderLength, frameLength - Frames.HeaderLength))));
            start += frameLength;
        }
        frameLength = 0;
        return start;
    }
}
