using System.Net;
using System.Net.Sockets;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>A blocking test connection that returns each reply as its raw RESP bytes.</summary>
internal sealed class RawConnection : IDisposable
{
    private const int PipelineMax = 100;
    private const int DeadlineMs = 20_000;

    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private byte[] _buffer = new byte[64 * 1024];
    private int _start;
    private int _end;

    public RawConnection(int port)
    {
        _socket.NoDelay = true;
        _socket.ReceiveTimeout = DeadlineMs;
        _socket.SendTimeout = DeadlineMs;
        _socket.Connect(IPAddress.Loopback, port);
    }

    /// <summary>Sends the requests in pipelined batches, and returns their replies in order.</summary>
    public List<byte[]> Execute(IReadOnlyList<DifferentialTestCommand> requests)
    {
        List<byte[]> replies = new(requests.Count);
        for (int first = 0; first < requests.Count; first += PipelineMax)
        {
            OutputBuffer output = new();
            int count = Math.Min(PipelineMax, requests.Count - first);
            for (int i = 0; i < count; i++)
            {
                requests[first + i].WriteTo(output);
            }

            Send(output.ToArray());
            for (int i = 0; i < count; i++)
            {
                replies.Add(ReadReply());
            }
        }

        return replies;
    }

    /// <summary>Sends one request and reads its reply.</summary>
    public RespValue Ask(params string[] request)
    {
        int position = 0;
        Assert.Equal(ParseStatus.Ok, new ReplyReader().Read(Execute([DifferentialTestCommand.Of(request)])[0], ref position, out RespValue reply));
        return reply;
    }

    public void Send(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            bytes = bytes[_socket.Send(bytes)..];
        }
    }

    /// <summary>Waits for one whole reply (or, on a replication link, one whole propagated command).</summary>
    public byte[] ReadReply() => ReadReplyInPlace().ToArray();

    /// <summary>Reads one reply without copying it. The bytes are valid only until the next read.</summary>
    public ReadOnlySpan<byte> ReadReplyInPlace()
    {
        ReplyScanner scanner = new();
        int position = _start;
        while (true)
        {
            switch (scanner.Scan(_buffer.AsSpan(0, _end), ref position))
            {
                case ParseStatus.Ok:
                    int start = _start;
                    _start = position;
                    return _buffer.AsSpan(start, position - start);
                case ParseStatus.Error:
                    throw new InvalidOperationException("The peer sent what is no reply.");
                default:
                    position -= Receive();
                    break;
            }
        }
    }

    /// <summary>Waits for exactly <paramref name="count"/> bytes.</summary>
    public byte[] ReadBytes(int count)
    {
        while (_end - _start < count)
        {
            Receive();
        }

        return Take(count);
    }

    /// <summary>Waits for a line; returns it without its end.</summary>
    public byte[] ReadLine()
    {
        int length;
        while ((length = _buffer.AsSpan(_start, _end - _start).IndexOf((byte)'\n')) < 0)
        {
            Receive();
        }

        return Take(length + 1).AsSpan().TrimEnd("\r\n"u8).ToArray();
    }

    /// <summary>Whether unread input is available.</summary>
    public bool HasInput => _end > _start || _socket.Available > 0;

    public void Dispose() => _socket.Dispose();

    private byte[] Take(int count)
    {
        byte[] taken = _buffer.AsSpan(_start, count).ToArray();
        _start += count;
        return taken;
    }

    /// <summary>Receives more bytes; returns how far the buffered bytes were shifted to the front.</summary>
    private int Receive()
    {
        int moved = _start;
        _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
        _end -= _start;
        _start = 0;
        if (_end == _buffer.Length)
        {
            Array.Resize(ref _buffer, _buffer.Length * 2);
        }

        int received = _socket.Receive(_buffer, _end, _buffer.Length - _end, SocketFlags.None);
        _end += received > 0 ? received : throw new EndOfStreamException("The peer closed the connection.");
        return moved;
    }
}
