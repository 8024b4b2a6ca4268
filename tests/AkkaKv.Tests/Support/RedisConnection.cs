using System.Net.Sockets;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Support;

/// <summary>A test connection to a <see cref="RedisServer"/>. It returns replies in the same form as the test clients for AkkaKv.</summary>
internal sealed class RedisConnection(RedisServer server) : IDisposable
{
    private readonly TcpClient _client = new("127.0.0.1", server.Port) { ReceiveTimeout = 30_000 };
    private readonly byte[] _received = new byte[1024 * 1024];

    /// <summary>Sends one request and reads its one reply; text is Latin-1, so any bytes can be sent.</summary>
    public RespValue Do(params string[] arguments)
    {
        var request = new OutputBuffer();
        RequestWriter.WriteHeader(request, arguments.Length);
        foreach (var argument in arguments)
        {
            RequestWriter.WriteArgument(request, Encoding.Latin1.GetBytes(argument));
        }

        var stream = _client.GetStream();
        stream.Write(request.ToArray());
        for (var length = 0; ;)
        {
            var read = stream.Read(_received, length, _received.Length - length);
            if (read == 0)
            {
                throw new IOException("redis-server has closed the connection");
            }

            length += read;
            var position = 0;
            var status = new ReplyReader().Read(_received.AsSpan(0, length), ref position, out var value);
            if (status == ParseStatus.Ok)
            {
                return value;
            }

            if (status == ParseStatus.Error)
            {
                throw new InvalidDataException(Encoding.Latin1.GetString(_received, 0, length));
            }
        }
    }

    public void Dispose() => _client.Dispose();
}
