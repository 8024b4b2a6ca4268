using System.Diagnostics;
using System.Net.Sockets;
using AkkaKv.Actors.Remoting;
using AkkaKv.Client;
using AkkaKv.Definitions;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;

namespace AkkaKv.Server.Health;

/// <summary>Fetches the cluster's status from a single address. It connects to no other host, so it also works through one forwarded port.</summary>
/// <param name="tls">The certificates for the port; null: without TLS, or the system's authorities for HTTPS.</param>
/// <param name="login">The words of the login command; empty: no login.</param>
internal sealed class StatusClient(TlsContext? tls, string[] login)
{
    private const int DocumentBytesMax = 64 * 1024 * 1024;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Fetches the status document from <paramref name="url"/>, or, if that is null, from a RESP or HTTP port.</summary>
    /// <exception cref="AdminException">The status cannot be fetched.</exception>
    public async Task<string> FetchAsync(HostPort port, Uri? url)
    {
        var address = url?.OriginalString ?? port.ToString();
        using var deadline = new CancellationTokenSource(RequestTimeout);
        try
        {
            return (url is null ? await TryRespAsync(port, deadline.Token).ConfigureAwait(false) : null)
                ?? await GetAsync(url ?? new Uri($"http://{port}/"), deadline.Token).ConfigureAwait(false);
        }
        catch (ConnectException e) when (url is null && e.SocketErrorCode == SocketError.ConnectionRefused)
        {
            return await new MachineStatusFallback(tls, login).FetchAsync(port, e.Message).ConfigureAwait(false);
        }
        catch (Exception e) when (e is HttpRequestException || TcpConnector.IsFailure(e))
        {
            throw new AdminException(e switch
            {
                ConnectException => e.Message,
                _ when deadline.IsCancellationRequested => $"{address}: no answer within {RequestTimeout.TotalSeconds:0} s",
                HttpRequestException { StatusCode: null } when url is null => $"{address} answers neither RESP nor HTTP. A port with TLS needs --ca-file",
                _ => $"{address}: {e.Message}",
            });
        }
    }

    /// <summary>Asks a RESP port until it has collected the status, and returns the document.</summary>
    /// <exception cref="AdminException">It gives none.</exception>
    public static async Task<string> PollAsync(HostPort address, Func<Task<RespValue>> ask, RespValue? first = null)
    {
        var waited = Stopwatch.StartNew();
        for (var reply = first ?? await ask().ConfigureAwait(false); waited.Elapsed < RequestTimeout; reply = await ask().ConfigureAwait(false))
        {
            var value = reply.IsError ? throw new AdminException($"{address}: {reply.Text}") : new ParsedInfoReply(reply.Text)[IClusterStatusSource.Section];
            if (value != IClusterStatusSource.Pending)
            {
                return value.Length > 0
                    ? value
                    : throw new AdminException($"{address} reports no status: it runs an earlier release, or is not AkkaKv. Ask an upgraded process");
            }

            await Task.Delay(PollInterval).ConfigureAwait(false);
        }

        throw AdminException.OfConnection(address, new OperationCanceledException(), RequestTimeout);
    }

    private async Task<string> GetAsync(Uri url, CancellationToken cancel)
    {
        var handler = OfflineTlsHttpHandler.Create(usesProxy: false);
        if (tls is not null)
        {
            // Without the callback, the certificate must name the host, as is usual with HTTPS.
            handler.SslOptions = tls.ClientOptions(url.IdnHost);
            handler.SslOptions.RemoteCertificateValidationCallback = null;
        }

        using var http = new HttpClient(handler)
        {
            MaxResponseContentBufferSize = DocumentBytesMax,
        };
        var path = url.GetLeftPart(UriPartial.Path).TrimEnd('/');
        return await http.GetStringAsync(url.Segments[^1].TrimEnd('/') == "status" ? path : $"{path}/status", cancel).ConfigureAwait(false);
    }

    private static bool NeedsLogin(RespValue reply) => reply.IsError && reply.Text.Split(' ')[0] is "NOAUTH" or "NOPERM";

    /// <summary>Fetches the status over RESP; null if the port does not speak it.</summary>
    private async Task<string?> TryRespAsync(HostPort address, CancellationToken cancel)
    {
        using var client = await RespClient.ConnectAsync(address, tls, cancel).ConfigureAwait(false);
        RespValue reply;
        try
        {
            reply = await AskAsync().ConfigureAwait(false);
        }
        catch (IOException) when (tls is null)
        {
            return null;
        }

        // Log in only when the server demands it, because a router without masters cannot answer AUTH.
        if (NeedsLogin(reply) && login.Length > 0)
        {
            reply = await client.CallAsync(cancel, login).ConfigureAwait(false);
            reply = reply.IsError ? reply : await AskAsync().ConfigureAwait(false);
        }

        if (NeedsLogin(reply) && login.Length == 0)
        {
            throw new AdminException($"{address}: {reply.Text} Give the password by --password-file or REDISCLI_AUTH, or a machine's --data-dir.");
        }

        return await PollAsync(address, AskAsync, first: reply).ConfigureAwait(false);

        Task<RespValue> AskAsync() => client.CallAsync(cancel, "INFO", IClusterStatusSource.Section);
    }
}
