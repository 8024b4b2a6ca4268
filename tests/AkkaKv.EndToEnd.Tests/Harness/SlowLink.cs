using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;

namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>
/// A proxy to an HTTP server on loopback. All its connections share 10 Mbit/s, and a body arrives later than its headers, as it can over a real network.
/// </summary>
internal sealed class SlowLink : IDisposable
{
    private const int BytesPerMs = 1_250;
    private const int LatencyMs = 20;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _closed = new();
    private readonly SemaphoreSlim _wire = new(1);
    private readonly SslStreamCertificateContext? _certificate;

    /// <param name="serverPort">The HTTP server's port.</param>
    /// <param name="certificate">If given, clients connect with TLS.</param>
    public SlowLink(int serverPort, SslStreamCertificateContext? certificate = null)
    {
        _certificate = certificate;
        _listener.Start();
        _ = Task.Run(() => UntilClosedAsync(AcceptAsync(serverPort)));
    }

    public string Endpoint => $"{(_certificate is null ? "http" : "https")}://{_listener.LocalEndpoint}";

    public void Dispose()
    {
        _closed.Cancel();
        _listener.Dispose();
    }

    private static async Task UntilClosedAsync(Task work)
    {
        try
        {
            await work;
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException or ObjectDisposedException or AuthenticationException)
        {
            // One side has closed or refused the connection.
        }
    }

    private async Task AcceptAsync(int serverPort)
    {
        while (true)
        {
            _ = UntilClosedAsync(ServeAsync(await _listener.AcceptSocketAsync(_closed.Token), serverPort));
        }
    }

    private async Task ServeAsync(Socket socket, int serverPort)
    {
        socket.NoDelay = true;
        Stream plain = new NetworkStream(socket, ownsSocket: true);
        await using var client = _certificate is null ? plain : new SslStream(plain);
        if (client is SslStream tls)
        {
            await tls.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificateContext = _certificate }, _closed.Token);
        }

        using var server = new TcpClient { NoDelay = true };
        await server.ConnectAsync(IPAddress.Loopback, serverPort, _closed.Token);
        await Task.WhenAny(UntilClosedAsync(ForwardAsync(client, server.GetStream())), UntilClosedAsync(ForwardAsync(server.GetStream(), client)));
    }

    private async Task ForwardAsync(Stream from, Stream to)
    {
        var buffer = new byte[64 << 10];
        while (await from.ReadAsync(buffer, _closed.Token) is > 0 and var count)
        {
            await _wire.WaitAsync(_closed.Token);
            await Task.Delay(count / BytesPerMs, _closed.Token);
            _wire.Release();

            var headers = buffer.AsSpan(0, count).IndexOf("\r\n\r\n"u8) is >= 0 and var end ? end + 4 : 0;
            if (headers > 0)
            {
                await Task.Delay(LatencyMs, _closed.Token);
                await to.WriteAsync(buffer.AsMemory(0, headers), _closed.Token);
                await Task.Delay(LatencyMs, _closed.Token);
            }

            await to.WriteAsync(buffer.AsMemory(headers, count - headers), _closed.Token);
        }
    }
}
