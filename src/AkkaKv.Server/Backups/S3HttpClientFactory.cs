using System.Net.Sockets;
using Amazon.Runtime;

namespace AkkaKv.Server.Backups;

/// <summary>Gives the AWS SDK HTTP clients whose handshakes download nothing, and whose calls can always be cancelled.</summary>
internal sealed class S3HttpClientFactory : HttpClientFactory
{
    private const int DocumentBytesMax = 16 << 20;
    private const int UnsentBytesMax = 256 << 10;

    /// <summary>Linux's TCP_NOTSENT_LOWAT.</summary>
    private const int NotSentLowWaterMark = 25;

    public override HttpClient CreateHttpClient(IClientConfig clientConfig)
    {
        var handler = OfflineTlsHttpHandler.Create(usesProxy: true);
        handler.ConnectCallback = OperatingSystem.IsLinux() ? ConnectAsync : null;
        var client = new HttpClient(new DocumentBufferingHandler(handler));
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

    /// <summary>
    /// Receives listings and other XML documents completely before the SDK sees them. The SDK parses them with blocking reads that ignore the call's deadline.
    /// </summary>
    private sealed class DocumentBufferingHandler(HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            var isListing = request.RequestUri!.Query.Contains("list-type=", StringComparison.Ordinal);
            if (request.Method == HttpMethod.Head || (request.Method == HttpMethod.Get && response.IsSuccessStatusCode && !isListing))
            {
                return response;
            }

            try
            {
                await response.Content.LoadIntoBufferAsync(DocumentBytesMax, cancellationToken);
                return response;
            }
            catch
            {
                response.Dispose();
                throw;
            }
        }
    }
}
