using System.Buffers;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>A plain RESP connection for tests: requests, pipelines, pushed messages, and raw bytes. Every wait has a deadline.</summary>
public sealed class RespConnection : IDisposable
{
    /// <summary>Marks the first byte of a connection as the number of a shard copy.</summary>
    private const int CopyMark = 0x80;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(20);

    private readonly TcpClient _tcp;
    private readonly Stream _stream;
    private readonly ReplyReader _reader = new();
    private byte[] _buffer = new byte[16 * 1024];
    private int _start;
    private int _end;

    private RespConnection(TcpClient tcp, Stream stream) => (_tcp, _stream) = (tcp, stream);

    /// <summary>Whether the peer has closed the connection, and nothing of what it said before is left to read.</summary>
    public bool HasEnded => _tcp.Client.Poll(0, SelectMode.SelectRead) && _tcp.Client.Available == 0;

    /// <summary>Connects to a port of loopback.</summary>
    public static Task<RespConnection> OpenAsync(int port) => OpenAsync(port, null);

    /// <summary>Connects to a port of loopback, with TLS unless <paramref name="tls"/> is null.</summary>
    public static Task<RespConnection> OpenAsync(int port, SslClientAuthenticationOptions? tls) => OpenAsync("127.0.0.1", port, tls);

    /// <summary>Connects to a port of a host or of a further shard copy, with TLS unless <paramref name="tls"/> is null.</summary>
    public static async Task<RespConnection> OpenAsync(string host, int port, SslClientAuthenticationOptions? tls)
    {
        var tcp = new TcpClient { NoDelay = true };
        try
        {
            await tcp.ConnectAsync(host, CopyPorts.MachinePortOf(port)).WaitAsync(Deadline);
            if (CopyPorts.CopyOf(port) is > 0 and var copy)
            {
                tcp.Client.Send([(byte)(CopyMark | copy)]);
            }

            if (tls is null)
            {
                return new RespConnection(tcp, tcp.GetStream());
            }

            var stream = new SslStream(tcp.GetStream());
            await stream.AuthenticateAsClientAsync(tls).WaitAsync(Deadline);
            return new RespConnection(tcp, stream);
        }
        catch
        {
            tcp.Dispose();
            throw;
        }
    }

    /// <summary>Connects, sends one request, returns its reply.</summary>
    public static Task<RespValue> OnceAsync(int port, params string[] request) => OnceAsync(port, null, request);

    /// <summary>Connects, sends one request and returns its reply, with TLS unless <paramref name="tls"/> is null.</summary>
    public static async Task<RespValue> OnceAsync(int port, SslClientAuthenticationOptions? tls, params string[] request)
    {
        using RespConnection connection = await OpenAsync(port, tls);
        return await connection.CallAsync(request);
    }

    /// <summary>
    /// Sets a key and waits until the given number of replicas have it. SET and WAIT use the same connection, because WAIT only covers that connection's
    /// writes.
    /// </summary>
    public static async Task SetOnReplicasAsync(int port, string key, string value, int replicas, SslClientAuthenticationOptions? tls = null)
    {
        using RespConnection connection = await OpenAsync(port, tls);
        Assert.Equal("OK", (await connection.CallAsync("SET", key, value)).Text);
        Assert.Equal(replicas, (await connection.CallAsync("WAIT", $"{replicas}", "5000")).Integer);
    }

    /// <summary>Sends one request and returns its reply, which may be an error.</summary>
    public async Task<RespValue> CallAsync(params string[] request)
    {
        await SendAsync(request);
        return await ReceiveAsync();
    }

    /// <summary>Sends one request without waiting.</summary>
    public async Task SendAsync(params string[] request)
    {
        var bytes = new ArrayBufferWriter<byte>(256);
        RequestWriter.Write(bytes, request);
        await SendRawAsync(bytes.WrittenMemory);
    }

    /// <summary>Sends raw bytes, without RESP encoding.</summary>
    public async Task SendRawAsync(ReadOnlyMemory<byte> bytes)
    {
        using var deadline = new CancellationTokenSource(Deadline);
        await _stream.WriteAsync(bytes, deadline.Token);
    }

    /// <summary>Sends text in Latin-1, without RESP encoding.</summary>
    public Task SendRawAsync(string text) => SendRawAsync(Encoding.Latin1.GetBytes(text));

    /// <summary>The next reply or pushed message.</summary>
    /// <exception cref="EndOfStreamException">The peer closed the connection.</exception>
    public async Task<RespValue> ReceiveAsync()
    {
        using var deadline = new CancellationTokenSource(Deadline);
        while (true)
        {
            ParseStatus status = _reader.Read(_buffer.AsSpan(0, _end), ref _start, out RespValue value);
            if (status == ParseStatus.Ok)
            {
                return value;
            }

            if (status == ParseStatus.Error)
            {
                throw new InvalidDataException(_reader.ErrorMessage);
            }

            _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
            _end -= _start;
            _start = 0;
            if (_end == _buffer.Length)
            {
                Array.Resize(ref _buffer, _buffer.Length * 2);
            }

            int received = await _stream.ReadAsync(_buffer.AsMemory(_end), deadline.Token);
            if (received == 0)
            {
                throw new EndOfStreamException("the connection was closed");
            }

            _end += received;
        }
    }

    /// <summary>Closes our sending side, as a client does that hangs up.</summary>
    public void CloseSending() => _tcp.Client.Shutdown(SocketShutdown.Send);

    /// <summary>The field of an INFO section, or null.</summary>
    public static async Task<string?> InfoAsync(int port, string section, string field) =>
        (await OnceAsync(port, "INFO", section)).Text.Split("\r\n")
            .FirstOrDefault(line => line.StartsWith(field + ":", StringComparison.Ordinal))?[(field.Length + 1)..];

    /// <summary>Whether one reply to INFO has all these lines. Separate replies could show a combination of states that never existed.</summary>
    public static async Task<bool> InfoHasAsync(int port, string section, params string[] lines) =>
        !lines.Except((await OnceAsync(port, "INFO", section)).Text.Split("\r\n")).Any();

    /// <inheritdoc/>
    public void Dispose()
    {
        _stream.Dispose();
        _tcp.Dispose();
    }
}
