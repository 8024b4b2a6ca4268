using System.Net.Sockets;
using System.Security.Authentication;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Remoting;

/// <summary>
/// A small RESP client for the command-line tools, one request at a time. A node uses <see cref="AkkaKv.Node.Outbound.RespCall"/>, which needs no tasks.
/// </summary>
public sealed class RespClient : IDisposable
{
    private readonly SystemSocket _socket;
    private readonly Stream _stream;
    private readonly ReplyReader _reader = new();
    private byte[] _buffer = new byte[4096];
    private int _start;
    private int _end;

    private RespClient(SystemSocket socket)
    {
        _socket = socket;
        _stream = socket.OpenStream();
    }

    /// <summary>Connects to a RESP server, with TLS unless <paramref name="tls"/> is null.</summary>
    /// <exception cref="SocketException">The connection cannot be established.</exception>
    /// <exception cref="IOException">The server does not speak TLS, or one side does not trust the other's certificate.</exception>
    public static async Task<RespClient> ConnectAsync(HostPort address, TlsContext? tls, CancellationToken cancel)
    {
        try
        {
            Task<SystemSocket> connecting = TcpConnector.ConnectAsync(address.Host, address.Port, tls);
            return new RespClient(await connecting.WaitAsync(cancel).ConfigureAwait(false));
        }
        catch (AuthenticationException e)
        {
            throw new IOException(e.Message, e);
        }
    }

    /// <summary>Sends a request and returns its reply, which may be an error.</summary>
    /// <exception cref="IOException">The connection broke, or the peer does not speak RESP.</exception>
    public async Task<RespValue> CallAsync(CancellationToken cancel, params string[] arguments)
    {
        var request = new System.Buffers.ArrayBufferWriter<byte>(256);
        RequestWriter.Write(request, arguments);
        await _stream.WriteAsync(request.WrittenMemory, cancel).ConfigureAwait(false);
        return await ReceiveAsync(cancel).ConfigureAwait(false);
    }

    /// <summary>Returns the server's next reply or push message.</summary>
    /// <exception cref="IOException">The connection broke, or the peer does not speak RESP.</exception>
    public async Task<RespValue> ReceiveAsync(CancellationToken cancel)
    {
        while (true)
        {
            ParseStatus status = _reader.Read(_buffer.AsSpan(0, _end), ref _start, out RespValue value);
            if (status == ParseStatus.Ok)
            {
                return value;
            }

            if (status == ParseStatus.Error)
            {
                throw new IOException($"no RESP: {_reader.ErrorMessage}");
            }

            _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
            _end -= _start;
            _start = 0;
            if (_end == _buffer.Length)
            {
                Array.Resize(ref _buffer, _buffer.Length * 2);
            }

            int received = await ReadAsync(cancel).ConfigureAwait(false);
            if (received == 0)
            {
                throw new IOException("the connection was closed");
            }

            _end += received;
        }
    }

    private async Task<int> ReadAsync(CancellationToken cancel)
    {
        try
        {
            await using var _ = _socket.CloseOn(cancel).ConfigureAwait(false);
            return await _stream.ReadAsync(_buffer.AsMemory(_end), cancel).ConfigureAwait(false);
        }
        catch (Exception e) when ((e is IOException or ObjectDisposedException) && cancel.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancel);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _socket.Dispose();
}
