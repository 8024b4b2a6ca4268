using System.Net.Sockets;
using AkkaKv.Network;

namespace AkkaKv.Server.Http;

/// <summary>
/// A minimal HTTP/1.1 server that answers GET and HEAD for operators and their tools. ASP.NET Core's server is not used because it would add 15 MB to every
/// process.
/// </summary>
internal sealed class HttpPort : IDisposable
{
    /// <summary>The maximum number of concurrent connections; operators and scrapers are few.</summary>
    private const int ConnectionsMax = 64;

    /// <summary>How long a client may take to send a request and read the response.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    private readonly Func<string, Task<HttpResponse>> _answer;
    private readonly CancellationTokenSource _stop = new();
    private readonly IReadOnlyList<TcpAcceptor> _acceptors;
    private int _connections;

    /// <summary>Opens the HTTP port.</summary>
    /// <param name="host">The address to listen on, in the syntax of the configuration.</param>
    /// <param name="port">The TCP port to listen on.</param>
    /// <param name="answer">Answers the request for a path.</param>
    /// <exception cref="SocketException">The address is in use, or does not belong to this machine.</exception>
    public HttpPort(string host, int port, Func<string, Task<HttpResponse>> answer)
    {
        _answer = answer;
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
                    await ServeRequestsAsync(socket).ConfigureAwait(false);
                }
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException)
            {
                // Ignore the error: the HTTP client has disconnected or is too slow, or the node is shutting down.
            }
            finally
            {
                Interlocked.Decrement(ref _connections);
            }
        }
    }

    private async Task ServeRequestsAsync(Socket socket)
    {
        byte[] buffer = new byte[HttpRequest.LengthMax];
        int filled = 0;
        while (true)
        {
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
            deadline.CancelAfter(RequestTimeout);
            HttpReadStatus status;
            HttpRequest request;
            int length;
            while ((status = HttpRequest.TryRead(buffer.AsSpan(0, filled), out request, out length)) == HttpReadStatus.Incomplete)
            {
                int received = await socket.ReceiveAsync(buffer.AsMemory(filled), deadline.Token).ConfigureAwait(false);
                if (received == 0)
                {
                    return;
                }

                filled += received;
            }
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            HttpResponse response = status == HttpReadStatus.Refused ? HttpResponse.Text(400, "not a valid HTTP request")
                : request.Method is not ("GET" or "HEAD") ? HttpResponse.Text(405, "only GET and HEAD")
                : await _answer(request.Path).ConfigureAwait(false);
            ReadOnlyMemory<byte> bytes = response.ToBytes(withBody: request.Method != "HEAD", request.KeepsAlive);
            while (bytes.Length > 0)
            {
                bytes = bytes[await socket.SendAsync(bytes, deadline.Token).ConfigureAwait(false)..];
            }

            if (!request.KeepsAlive)
            {
                return;
            }

            buffer.AsSpan(length, filled - length).CopyTo(buffer);
            filled -= length;
        }
    }
}
