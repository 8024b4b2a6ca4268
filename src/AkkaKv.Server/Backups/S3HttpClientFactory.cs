using System.Net.Sockets;
using Amazon.Runtime;

namespace AkkaKv.Server.Backups;

/// <summary>Gives the AWS SDK HTTP clients whose handshakes download nothing, and whose uploads report their real progress.</summary>
internal sealed class S3HttpClientFactory : HttpClientFactory
{
    private const int UnsentBytesMax = 256 << 10;

    /// <summary>Linux's TCP_NOTSENT_LOWAT.</summary>
    private const int NotSentLowWaterMark = 25;

    public override HttpClient CreateHttpClient(IClientConfig clientConfig)
    {
        var handler = OfflineTlsHttpHandler.Create(usesProxy: true);
        handler.ConnectCallback = OperatingSystem.IsLinux() ? ConnectAsync : null;
        var client = new HttpClient(handler);
        client.Timeout = clientConfig.Timeout ?? client.Timeout;
        return client;
    }

    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken stop)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            // Connect first, because .NET tries a host's further addresses only on a socket without raw options.
            await socket.ConnectAsync(context.DnsEndPoint, stop);
            LimitUnsentBytes(socket);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Linux accepts megabytes at once, and an upload would seem to hang while a slow link drains them. Unlike a small send buffer, this limit leaves the bytes
    /// in flight, and so the rate of a fast link, alone.
    /// </summary>
    private static void LimitUnsentBytes(Socket socket)
    {
        try
        {
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, NotSentLowWaterMark, BitConverter.GetBytes(UnsentBytesMax));
        }
        catch (SocketException)
        {
            // A sandbox may lack the option. Progress is then only reported in larger steps.
        }
    }
}
