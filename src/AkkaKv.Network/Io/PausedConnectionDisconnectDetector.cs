using System.Net.Sockets;

namespace AkkaKv.Network.Io;

/// <summary>
/// Reads ahead from a paused connection's socket, to detect a client that disconnects while its command is blocked. This is needed on operating systems that
/// report a disconnect only to a receive call. Any data read is buffered for the connection.
/// </summary>
internal sealed class PausedConnectionDisconnectDetector
{
    private const int LengthMin = 256;

    /// <summary>
    /// The most bytes read ahead from a blocked client. If it sends more, its disconnect is not detected until the buffered bytes are consumed.
    /// </summary>
    private const int LengthMax = 64 * 1024;

    private readonly Lock _lock = new();
    private readonly SocketAsyncEventArgs _receive = new(true);
    private readonly Socket _socket;
    private readonly ISocketIoOwner _owner;
    private byte[] _bytes = [];
    private int _start;
    private int _end;
    private bool _isReceiving;
    private int? _last;
    private Memory<byte> _reader;

    /// <param name="socket">The paused connection's socket.</param>
    /// <param name="owner">
    /// The connection, which is notified of the end of the stream, and gets the result of a receive that it requested while the read-ahead was pending.
    /// </param>
    public PausedConnectionDisconnectDetector(Socket socket, ISocketIoOwner owner)
    {
        _socket = socket;
        _owner = owner;
        _receive.Completed += (_, _) =>
        {
            if (RecordReceive(AsyncEventArgsSocketIo.Result(_receive)))
            {
                ContinueReceiving();
            }
        };
    }

    /// <summary>Whether the peer has ended its stream.</summary>
    public bool HasEnded
    {
        get
        {
            lock (_lock)
            {
                return _last is not null;
            }
        }
    }

    /// <summary>Starts reading ahead from the socket, unless a receive is already running.</summary>
    public void Begin()
    {
        lock (_lock)
        {
            if (_isReceiving || !MayReceive())
            {
                return;
            }

            _isReceiving = true;
        }

        ContinueReceiving();
    }

    /// <summary>
    /// Serves a connection's receive from the read-ahead buffer or the pending read-ahead. Returns false if there is neither, and the connection must read from
    /// the socket itself.
    /// </summary>
    /// <param name="target">The destination buffer.</param>
    /// <param name="result">Receives the outcome of the read, with the same meaning as the return value of <see cref="SocketIo.Receive"/>.</param>
    public bool TryReceive(Memory<byte> target, out int result)
    {
        lock (_lock)
        {
            result = ReadBuffered(target);
            if (result != SocketIo.Pending)
            {
                return true;
            }

            if (_isReceiving)
            {
                _reader = target;
            }

            return _isReceiving;
        }
    }

    private void ContinueReceiving()
    {
        do
        {
            try
            {
                _receive.SetBuffer(_bytes, _end, _bytes.Length - _end);
                if (_socket.ReceiveAsync(_receive))
                {
                    return;
                }
            }
            catch (ObjectDisposedException)
            {
                RecordReceive(SocketIo.Failed);
                return;
            }
        }
        while (RecordReceive(AsyncEventArgsSocketIo.Result(_receive)));
    }

    /// <summary>Records the result of a read-ahead receive on the socket. Returns true if the caller should start another receive.</summary>
    private bool RecordReceive(int received)
    {
        int? given = null;
        lock (_lock)
        {
            if (received > 0)
            {
                _end += received;
            }
            else
            {
                _last = received;
            }

            if (!_reader.IsEmpty)
            {
                given = ReadBuffered(_reader);
                _reader = default;
            }

            _isReceiving = given is null && MayReceive();
            if (_isReceiving)
            {
                return true;
            }
        }

        if (given is { } result)
        {
            _owner.OnReceived(result);
        }
        else if (received <= 0 && !_owner.IsClosed)
        {
            _owner.OnPeerEnded();
        }

        return false;
    }

    /// <summary>
    /// Copies read-ahead bytes to the caller and returns their count. If none are buffered, returns the receive result that ended the stream, or
    /// <see cref="SocketIo.Pending"/> if the stream is still open.
    /// </summary>
    private int ReadBuffered(Memory<byte> target)
    {
        var count = Math.Min(_end - _start, target.Length);
        if (count == 0)
        {
            return _last ?? SocketIo.Pending;
        }

        _bytes.AsSpan(_start, count).CopyTo(target.Span);
        _start += count;
        return count;
    }

    /// <summary>
    /// Whether another socket receive may start: the peer has not disconnected, and the buffer has room. Must not be called while a receive is pending.
    /// </summary>
    private bool MayReceive()
    {
        if (_last is not null)
        {
            return false;
        }

        if (_start == _end)
        {
            _start = _end = 0;
        }

        if (_end == _bytes.Length && _end < LengthMax)
        {
            Array.Resize(ref _bytes, Math.Max(LengthMin, _end * 2));
        }

        return _end < _bytes.Length;
    }
}
