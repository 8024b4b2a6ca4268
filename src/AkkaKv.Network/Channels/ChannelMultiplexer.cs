using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Network.Channels;

/// <summary>
/// One end of a connection that carries many channels, each of which works like a socket. The connection is always read, and each channel has a window of its
/// own, so one that is not read delays no other. Thread-safe.
/// </summary>
/// <param name="carrier">The connection.</param>
/// <param name="workers">Tells the channels when the connection has ended.</param>
/// <param name="deliver">Runs the notification of a channel's owner. Until it returns, the connection is not read.</param>
/// <param name="accepted">Gets the channels that the peer opens; null at the end that opens them.</param>
internal sealed class ChannelMultiplexer(TcpConnection carrier, IBackgroundWorkRunner workers, Action<Action> deliver, Action<ConnectedSocket>? accepted)
{
    /// <summary>Large output waits while the connection has this much to send, so that a short request never queues behind more.</summary>
    private const int BacklogBytesMax = 256 * 1024;

    private readonly Dictionary<uint, ChannelIo> _channels = [];
    private readonly Queue<Action> _waitingForRoom = new();
    private uint _lastNumber;
    private bool _hasEnded;

    // The data frame that is arriving. Only the receiving thread uses these.
    private ChannelIo? _receiver;
    private int _bytesLeft;

    public TcpConnection Carrier => carrier;

    public IBackgroundWorkRunner Workers => workers;

    public int SendWindowBytes => accepted is null ? ChannelFrame.RequestWindowBytes : ChannelFrame.ReplyWindowBytes;

    public int ReceiveWindowBytes => accepted is null ? ChannelFrame.ReplyWindowBytes : ChannelFrame.RequestWindowBytes;

    /// <summary>Guards this object and its channels. No owner is called and no socket is used while it is held.</summary>
    public Lock Gate { get; } = new();

    /// <summary>The frames that wait for <see cref="Flush"/>.</summary>
    public OutputBuffer Frames { get; } = new();

    private bool HasRoom => _hasEnded || Frames.Length + carrier.UnsentBytes < BacklogBytesMax;

    /// <summary>Opens a channel. The peer learns of it with its first bytes.</summary>
    public ChannelSocket Open()
    {
        lock (Gate)
        {
            do
            {
                _lastNumber = unchecked(_lastNumber + 1);
            }
            while (_channels.ContainsKey(_lastNumber));

            return Add(_lastNumber, ChannelState.New);
        }
    }

    /// <summary>Passes input to the channels, and returns how much it has consumed. Input that breaks the protocol closes the connection.</summary>
    public int Receive(ReadOnlySpan<byte> input)
    {
        var position = 0;
        while (input.Length - position >= (_bytesLeft > 0 ? 1 : ChannelFrame.HeaderBytes))
        {
            var piece = input.Slice(position, _bytesLeft > 0 ? Math.Min(_bytesLeft, input.Length - position) : ChannelFrame.HeaderBytes);
            position += piece.Length;
            if (!(_bytesLeft > 0 ? TryTakeData(piece) : TryTakeHeader(ChannelFrame.Read(piece))))
            {
                carrier.Close();
                return input.Length;
            }
        }

        return position;
    }

    public void Flush()
    {
        lock (Gate)
        {
            if (Frames.IsEmpty || !carrier.Enqueue(Frames))
            {
                return;
            }
        }

        carrier.SendLoop();
    }

    /// <summary>Whether large output must wait. If so, <paramref name="resume"/> is called at its turn.</summary>
    public bool MustWaitForRoom(Action resume)
    {
        lock (Gate)
        {
            if (HasRoom)
            {
                return false;
            }

            _waitingForRoom.Enqueue(resume);
            return true;
        }
    }

    /// <summary>Called after each send of the connection. The caller may hold its own locks.</summary>
    public void OfferRoom()
    {
        lock (Gate)
        {
            if (_waitingForRoom.Count == 0 || !HasRoom)
            {
                return;
            }
        }

        workers.Run(ResumeSenders);
    }

    /// <summary>Ends all channels after the input that they have got. The caller may hold its own locks.</summary>
    public void End()
    {
        ChannelIo[] channels;
        lock (Gate)
        {
            (channels, _hasEnded) = ([.. _channels.Values], true);
        }

        workers.Run(() => Array.ForEach(channels, channel => channel.OnPeerClosed()));
        OfferRoom();
    }

    public void Deliver(Action notification) => deliver(notification);

    /// <summary>Call it with the <see cref="Gate"/>. Frames that are still on their way to the channel are dropped.</summary>
    public void Remove(uint number) => _channels.Remove(number);

    private void ResumeSenders()
    {
        while (TakeNext() is { } resume)
        {
            resume();
        }

        Action? TakeNext()
        {
            lock (Gate)
            {
                return HasRoom && _waitingForRoom.TryDequeue(out var next) ? next : null;
            }
        }
    }

    private ChannelSocket Add(uint number, ChannelState state) =>
        new(this, _channels[number] = new ChannelIo(this, number, _hasEnded ? ChannelState.ClosedByPeer : state));

    private bool TryTakeData(ReadOnlySpan<byte> piece)
    {
        _bytesLeft -= piece.Length;
        return _receiver?.TryAddInput(piece) != false;
    }

    private bool TryTakeHeader(ChannelFrame frame)
    {
        if (!frame.IsValid)
        {
            return false;
        }

        lock (Gate)
        {
            _receiver = _channels.GetValueOrDefault(frame.Channel);
        }

        switch (frame.Kind)
        {
            case ChannelFrameKind.Open:
                return _receiver is null && TryAccept(frame.Channel);
            case ChannelFrameKind.Data:
                _bytesLeft = frame.Bytes;
                return true;
            case ChannelFrameKind.Credit:
                return _receiver?.TryAddCredit(frame.Bytes) != false;
            default:
                _receiver?.OnPeerClosed();
                return true;
        }
    }

    private bool TryAccept(uint number)
    {
        if (accepted is null)
        {
            return false;
        }

        ChannelSocket socket;
        lock (Gate)
        {
            socket = Add(number, ChannelState.Open);
        }

        accepted(socket);
        return true;
    }
}
