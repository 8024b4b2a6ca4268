using System.Net;
using System.Net.Sockets;
using AkkaKv.Network;
using AkkaKv.Network.Tls;

namespace AkkaKv.Server.Http;

/// <summary>
/// A minimal HTTP/1.1 server for operators and their tools. ASP.NET Core's server is not used because it would add 15 MB to every process.
/// </summary>
internal sealed class HttpPort : IDisposable
{
    /// <summary>The maximum number of concurrent connections; operators and scrapers are few.</summary>
    private const int ConnectionsMax = 64;

    private readonly Func<HttpCall, Task<HttpResponse>> _answer;
    private readonly Func<TlsContext?>? _certificates;
    private readonly CancellationTokenSource _stop = new();
    private readonly IReadOnlyList<TcpAcceptor> _acceptors;
    private int _connections;

    /// <summary>Opens the HTTP port.</summary>
    /// <param name="host">The address to listen on, in the syntax of the configuration.</param>
    /// <param name="port">The TCP port to listen on.</param>
    /// <param name="answer">Answers a request.</param>
    /// <param name="certificates">Makes the port use HTTPS. While it returns null, connections are closed.</param>
    /// <exception cref="SocketException">The address is in use, or does not belong to this machine.</exception>
    public HttpPort(string host, int port, Func<HttpCall, Task<HttpResponse>> answer, Func<TlsContext?>? certificates = null)
    {
        _answer = answer;
        _certificates = certificates;
        _acceptors = TcpAcceptors.Open(host, port, ConnectionsMax, socket => _ = ServeAsync(socket));
        foreach (TcpAcceptor acceptor in _acceptors)
        {
            acceptor.Start();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (TcpAcceptor acceptor in _acceptors)
        {
            acceptor.Dispose();
        }

        _stop.Cancel();
    }

    private async Task ServeAsync(Socket socket)
    {
        using (socket)
        {
            try
            {
                // Leave the socket thread, which also serves data clients and must not be delayed.
                await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
                if (Interlocked.Increment(ref _connections) <= ConnectionsMax)
                {
                    await ServeConnectionAsync(socket).ConfigureAwait(false);
                }
            }
            catch (Exception e) when (TcpConnector.IsFailure(e))
            {
                // Ignore the error: the HTTP client has disconnected, is too slow or failed its handshake, or the node is shutting down.
            }
            finally
            {
                Interlocked.Decrement(ref _connections);
            }
        }
    }

    private async Task ServeConnectionAsync(Socket socket)
    {
        using var plain = new NetworkStream(socket);
        var connection = new HttpConnection(((IPEndPoint)socket.RemoteEndPoint!).Address, isEncrypted: _certificates is not null, _answer, _stop.Token);
        if (_certificates is null)
        {
            await connection.ServeAsync(plain).ConfigureAwait(false);
        }
        else if (_certificates() is { } certificates)
        {
            using Stream encrypted = await TlsStreams.AcceptAsync(plain, certificates, _stop.Token).ConfigureAwait(false);
            await connection.ServeAsync(encrypted).ConfigureAwait(false);
        }
    }
}
