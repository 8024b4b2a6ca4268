using System.Buffers;
using System.Net.Sockets;
using System.Text;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;

namespace AkkaKv.Server.Page;

/// <summary>The login of a page's user.</summary>
/// <param name="user">The ACL user's name.</param>
/// <param name="password">The user's password.</param>
internal sealed class PageLogin(string user, string password)
{
    /// <summary>The command that logs the user in.</summary>
    public string[] Command => ["AUTH", user, password];
}

/// <summary>
/// A logged-in connection to the process's own RESP port, whose bytes HTTP requests carry in both directions. The page encodes commands and parses replies,
/// so rights, shards, failovers, transactions, blocking commands and subscriptions work as for any client. Replies are read only as fast as the page fetches
/// them, so the port's output limits apply, too.
/// </summary>
internal sealed class RespTunnel : IDisposable
{
    private const int ChunkBytes = 64 * 1024;

    /// <summary>A response ends with the chunk that takes it to this length.</summary>
    private const int ResponseBytes = 1024 * 1024;

    /// <summary>How long a login or a write may take. It is longer than a router waits for a master by default.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(15);

    /// <summary>How long an exchange waits for replies before it returns none. It frees the HTTP connection of a page that has gone.</summary>
    private static readonly TimeSpan ReplyWait = TimeSpan.FromSeconds(5);

    private readonly Socket _socket;
    private readonly byte[] _chunk = new byte[ChunkBytes];
    private Stream _stream;

    /// <summary>The read in progress, which outlasts an exchange. Its result is 0 when the connection has ended.</summary>
    private Task<int> _reading = Task.FromResult(0);

    /// <summary>The number of the next exchange; -1 during one.</summary>
    private long _nextNumber;

    private RespTunnel(Socket socket) => (_socket, _stream) = (socket, new NetworkStream(socket));

    /// <summary>Connects and logs in.</summary>
    /// <param name="port">The port to connect to.</param>
    /// <param name="tls">The process's certificates.</param>
    /// <param name="login">The user and the password.</param>
    /// <param name="isLocal">Whether the browser runs on this machine.</param>
    /// <exception cref="PageRefusalException">The login is refused, or cannot be checked.</exception>
    public static async Task<RespTunnel> OpenAsync(ClientPort port, TlsContext tls, PageLogin login, bool isLocal)
    {
        using var deadline = new CancellationTokenSource(Deadline);
        RespTunnel? tunnel = null;
        try
        {
            tunnel = new RespTunnel(await TcpConnector.ConnectAsync(port.Local.Host, port.Local.Port, deadline.Token).ConfigureAwait(false));
            if (port.IsEncrypted)
            {
                tunnel._stream = await TlsStreams.ConnectToSelfAsync(tunnel._stream, tls, deadline.Token).ConfigureAwait(false);
            }

            await tunnel.LogInAsync(login, isLocal, deadline.Token).ConfigureAwait(false);
            tunnel._reading = tunnel.ReadAsync();
            (RespTunnel opened, tunnel) = (tunnel, null);
            return opened;
        }
        catch (Exception e) when (TcpConnector.IsFailure(e))
        {
            throw new PageRefusalException(503, $"The node's port for clients does not answer: {e.Message}");
        }
        finally
        {
            tunnel?.Dispose();
        }
    }

    /// <summary>Sends bytes, and returns those that have arrived, after waiting some seconds for the first.</summary>
    /// <param name="number">Counts the exchanges from 0. A browser or proxy may repeat an HTTP request, and its commands must not run twice.</param>
    /// <param name="requests">The bytes to send; empty to wait for more replies.</param>
    /// <exception cref="PageRefusalException">The connection has ended. The status is 410 only if nothing was sent.</exception>
    public async Task<byte[]> ExchangeAsync(long number, byte[] requests)
    {
        if (Interlocked.CompareExchange(ref _nextNumber, -1, number) != number)
        {
            throw new PageRefusalException(502, "A request was repeated or lost on its way. The command may have run.");
        }

        if (_reading is { IsCompleted: true } && await _reading.ConfigureAwait(false) == 0)
        {
            throw new PageRefusalException(410, "The server has closed the connection.");
        }

        try
        {
            using var deadline = new CancellationTokenSource(Deadline);
            await _stream.WriteAsync(requests, deadline.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (HasEnded(e))
        {
            throw new PageRefusalException(502, "The connection to the server broke. The command may have run.");
        }

        await ((Task)_reading.WaitAsync(ReplyWait)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        var replies = new ArrayBufferWriter<byte>();
        while (replies.WrittenCount < ResponseBytes && _reading.IsCompleted && await _reading.ConfigureAwait(false) is > 0 and var length)
        {
            replies.Write(_chunk.AsSpan(0, length));
            _reading = ReadAsync();
        }

        Volatile.Write(ref _nextNumber, number + 1);
        return replies.WrittenSpan.ToArray();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _socket.Dispose();
        _stream.Dispose();
    }

    private static bool HasEnded(Exception e) => e is ObjectDisposedException || TcpConnector.IsFailure(e);

    /// <remarks>
    /// The port sees a client on its own machine, so neither its address nor protected mode keeps remote browsers out. Where connections start out logged
    /// in, any user could also become the default user with RESET. Only local browsers are served then.
    /// </remarks>
    private async Task LogInAsync(PageLogin login, bool isLocal, CancellationToken deadline)
    {
        if (!isLocal && await CallAsync(["PING"], deadline).ConfigureAwait(false) is var pong && !pong.StartsWith("-NOAUTH", StringComparison.Ordinal))
        {
            throw pong.StartsWith('+') || pong.StartsWith("-NOPERM", StringComparison.Ordinal)
                ? new PageRefusalException(403, "This server needs no password, so it shows data only to a browser on its own machine. Set a password.")
                : new PageRefusalException(503, pong[1..]);
        }

        string reply = await CallAsync(login.Command, deadline).ConfigureAwait(false);
        if (reply != "+OK")
        {
            throw reply.StartsWith("-WRONGPASS", StringComparison.Ordinal)
                ? new PageRefusalException(401, "The user or the password is wrong, or the user is disabled.")
                : new PageRefusalException(503, "The login cannot be checked now: the server answers " + reply[1..].Split(' ')[0] + ".");
        }
    }

    /// <summary>Sends a command whose reply is one line, and returns that line.</summary>
    private async Task<string> CallAsync(string[] command, CancellationToken deadline)
    {
        var request = new ArrayBufferWriter<byte>();
        RequestWriter.Write(request, command);
        await _stream.WriteAsync(request.WrittenMemory, deadline).ConfigureAwait(false);
        int filled = 0;
        while (filled < 3 || !_chunk.AsSpan(0, filled).EndsWith("\r\n"u8))
        {
            filled += await _stream.ReadAsync(_chunk.AsMemory(filled), deadline).ConfigureAwait(false) is > 0 and var length
                ? length
                : throw new IOException("it has closed the connection.");
        }

        return Encoding.UTF8.GetString(_chunk, 0, filled - 2);
    }

    private async Task<int> ReadAsync()
    {
        try
        {
            return await _stream.ReadAsync(_chunk).ConfigureAwait(false);
        }
        catch (Exception e) when (HasEnded(e))
        {
            return 0;
        }
    }
}
