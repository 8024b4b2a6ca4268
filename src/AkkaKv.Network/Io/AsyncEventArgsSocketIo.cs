using System.Net.Sockets;
using AkkaKv.Protocol;

namespace AkkaKv.Network.Io;

/// <summary>Socket I/O through <see cref="SocketAsyncEventArgs"/>, on every system. A pending receive holds its buffer.</summary>
internal sealed class AsyncEventArgsSocketIo : SocketIo
{
    /// <summary>The maximum number of buffer segments in one send; the kernel accepts no more than 1,024 at a time.</summary>
    private const int SegmentsMax = 64;

    private readonly Socket _socket;
    private readonly SocketAsyncEventArgs _receive = new(true);
    private readonly SocketAsyncEventArgs _send = new(true);
    private readonly List<ArraySegment<byte>> _segments = [];
    private readonly ISocketIoOwner _owner;
    private PausedConnectionDisconnectDetector? _disconnectDetector;

    public AsyncEventArgsSocketIo(Socket socket, ISocketIoOwner owner)
    {
        _socket = socket;
        _owner = owner;
        _receive.Completed += (_, _) => owner.OnReceived(Result(_receive));
        _send.Completed += (_, _) => owner.OnSent(Result(_send));
    }

    public override bool IsDrained => false;

    public override bool WaitsWithoutBuffer => false;

    public override bool HasPeerEnded => _disconnectDetector is { HasEnded: true };

    public override bool Start() => true;

    public override void WatchPeer() => (_disconnectDetector ??= new PausedConnectionDisconnectDetector(_socket, _owner)).Begin();

    public override bool TryWait() => false;

    public override int Receive(Memory<byte> target)
    {
        if (_disconnectDetector is not null && _disconnectDetector.TryReceive(target, out var result))
        {
            return result;
        }

        try
        {
            _receive.SetBuffer(target);
            return _socket.ReceiveAsync(_receive) ? Pending : Result(_receive);
        }
        catch (ObjectDisposedException)
        {
            return Failed;
        }
    }

    public override int Send(OutputBuffer output)
    {
        _segments.Clear();
        output.AddSegmentsTo(_segments, SegmentsMax);
        if (_segments.Count == 1)
        {
            if (_send.BufferList is not null)
            {
                _send.BufferList = null;
            }

            _send.SetBuffer(_segments[0].Array, _segments[0].Offset, _segments[0].Count);
        }
        else
        {
            _send.SetBuffer(null, 0, 0);
            _send.BufferList = _segments;
        }

        try
        {
            return _socket.SendAsync(_send) ? Pending : Result(_send);
        }
        catch (ObjectDisposedException)
        {
            return Failed;
        }
    }

    public override void Stop()
    {
        // Closing the socket ends the pending operations.
    }

    /// <summary>Returns the number of bytes that a completed socket operation sent or received, or <see cref="SocketIo.Failed"/>.</summary>
    public static int Result(SocketAsyncEventArgs done) => done.SocketError == SocketError.Success ? done.BytesTransferred : Failed;
}
