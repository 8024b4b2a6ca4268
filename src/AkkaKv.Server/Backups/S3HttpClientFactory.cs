using Amazon.Runtime;

namespace AkkaKv.Server.Backups;

/// <summary>Gives the AWS SDK HTTP clients whose handshakes download nothing, and whose calls can always be cancelled.</summary>
internal sealed class S3HttpClientFactory : HttpClientFactory
{
    private const int DocumentBytesMax = 16 << 20;

    public override HttpClient CreateHttpClient(IClientConfig clientConfig)
    {
        var client = new HttpClient(new DocumentBufferingHandler());
        client.Timeout = clientConfig.Timeout ?? client.Timeout;
        return client;
    }

    /// <summary>
    /// Receives listings and other XML documents completely before the SDK sees them. The SDK parses them with blocking reads that ignore the call's deadline.
    /// </summary>
    private sealed class DocumentBufferingHandler() : DelegatingHandler(OfflineTlsHttpHandler.Create(usesProxy: true))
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
