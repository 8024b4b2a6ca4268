using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Differential.Sessions;

/// <summary>One RESP reply or push message, both as raw bytes and parsed.</summary>
internal sealed record RespFrame(byte[] Bytes, RespValue Value)
{
    private const int ShownBytesMax = 400;

    public string Text => Encoding.Latin1.GetString(Bytes);

    public override string ToString() => Text[..Math.Min(ShownBytesMax, Bytes.Length)].Replace("\r\n", " ", StringComparison.Ordinal);
}

/// <summary>A test client's connection to either the router or the reference server that it is compared with.</summary>
internal sealed class SessionConnection(ISessionTestServer server) : IDisposable
{
    private readonly ISessionSocket _socket = server.Connect();
    private byte[] _unread = [];

    /// <summary>Whether the connection has been closed and every reply or push received on it has been read.</summary>
    public bool IsClosed { get; private set; }

    public static byte[] Encode(IEnumerable<DifferentialTestCommand> requests)
    {
        OutputBuffer output = new();
        foreach (DifferentialTestCommand request in requests)
        {
            request.WriteTo(output);
        }

        return output.ToArray();
    }

    public void Send(DifferentialTestCommand request) => _socket.Send(Encode([request]));

    /// <summary>Sends a pipeline split at random byte offsets, with some of its requests encoded as inline commands.</summary>
    public void SendInPieces(IEnumerable<DifferentialTestCommand> requests, Random random)
    {
        byte[] bytes =
            [.. requests.SelectMany(request => random.Next(10) == 0 && IsPlainText(request) ? Encoding.Latin1.GetBytes($"{request}\r\n") : Encode([request]))];
        int start = 0;
        foreach (int cut in Enumerable.Range(0, random.Next(2) * random.Next(1, 5)).Select(_ => random.Next(bytes.Length + 1)).Order())
        {
            _socket.Send(bytes.AsSpan(start..cut));
            start = cut;
            server.Pause();
        }

        _socket.Send(bytes.AsSpan(start));
    }

    public void SendAtOnce(IEnumerable<DifferentialTestCommand> requests) => _socket.Send(Encode(requests));

    public void End(ConnectionEnding ending)
    {
        switch (ending)
        {
            case ConnectionEnding.HalfClose:
                _socket.ShutDownSending();
                break;
            case ConnectionEnding.Close:
                Dispose();
                break;
            case ConnectionEnding.ProtocolError:
                _socket.Send("*1\r\n$x\r\n"u8);
                break;
        }
    }

    /// <summary>Returns the complete RESP replies and push messages that have arrived since the last call.</summary>
    public List<RespFrame> Take()
    {
        List<RespFrame> frames = [];
        while (!IsClosed && Receive())
        {
            int start = 0;
            for (int end = 0; new ReplyReader().Read(_unread, ref end, out RespValue value) == ParseStatus.Ok; start = end)
            {
                frames.Add(new RespFrame(_unread[start..end], value));
            }

            _unread = _unread[start..];
        }

        return frames;
    }

    /// <summary>Reads the replies to requests that get exactly one reply each. Returns fewer if the connection closes or the wait times out.</summary>
    public List<RespFrame> Ask(IReadOnlyList<DifferentialTestCommand> requests)
    {
        SendAtOnce(requests);
        List<RespFrame> replies = [];
        server.Await(() =>
        {
            replies.AddRange(Take());
            return replies.Count >= requests.Count || IsClosed;
        });
        return replies;
    }

    public void Dispose()
    {
        IsClosed = true;
        _socket.Dispose();
    }

    private static bool IsPlainText(DifferentialTestCommand request) =>
        request.Arguments.All(argument => argument.Length > 0 && argument.All(character => char.IsAsciiLetterOrDigit((char)character)));

    private bool Receive()
    {
        if (_socket.Receive() is not { } bytes)
        {
            Dispose();
            return false;
        }

        _unread = bytes.Length == 0 ? _unread : [.. _unread, .. bytes];
        return bytes.Length > 0;
    }
}
