using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaKv.Actors.Operations;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Server.Http;
using AkkaKv.Settings;

namespace AkkaKv.Server.Page;

/// <summary>The page's own routes, all of which check <c>Host</c> and <c>Origin</c>: <c>/about</c>, <c>/history</c> and those below <c>/data/</c>.</summary>
internal sealed class PageRoutes : IDisposable
{
    private const string DataOff = "The key browser and the console are off. Start this process with akkakv.http.data = on.";
    private const string NoClientPort = "This process has no TCP port at which a client sees all keys. Open the page of a router.";

    private readonly NodeSettings _settings;
    private readonly NodeStatusQueries _node;
    private readonly Func<ClientPort?> _findClientPort;
    private readonly SiteCheck _site;
    private readonly DataRoutes? _data;
    private readonly LoadSampler? _sampler;

    public PageRoutes(NodeSettings settings, NodeStatusQueries node, Func<ClientPort?> findClientPort)
    {
        (_settings, _node, _findClientPort) = (settings, node, findClientPort);
        string[] names =
        [
            .. settings.Http.Names, .. ListenAddress.ParseAll(settings.Http.Host).Select(address => address.Host), settings.Gateway.ReachableHost,
            settings.Router.ReachableHost,
        ];
        _site = new SiteCheck(names, IsInApplicationCertificate);
        if (settings.Http.ServesData)
        {
            _data = new DataRoutes(ConnectAsync);
            _sampler = new LoadSampler(node);

            // The loopback port is open by default, so it must cost a member nothing until somebody opens the page.
            if (settings.Http is not { Port: 0, TlsPort: 0 })
            {
                _sampler.Start();
            }
        }
    }

    private TlsContext? ClientPortTls => _settings.Has(RoleSet.Gateway) ? _node.ApplicationTls : _node.Tls;

    /// <summary>Whether a path is one of these routes.</summary>
    public static bool Has(string path) => path is "/about" or "/history" || path.StartsWith("/data/", StringComparison.Ordinal);

    /// <summary>The refusal of a request that another web site may have caused; null for any other request.</summary>
    public HttpResponse? RefuseOtherSite(HttpCall call) => _site.FindProblem(call.Request) is { } problem ? HttpResponse.Text(403, problem) : null;

    /// <summary>Answers a request for one of these routes.</summary>
    /// <param name="call">The request.</param>
    /// <param name="isLoopbackPort">Whether it came to the loopback port, whose traffic does not leave the machine and so needs no TLS.</param>
    public async Task<HttpResponse> AnswerAsync(HttpCall call, bool isLoopbackPort)
    {
        if (RefuseOtherSite(call) is { } refusal)
        {
            return refusal;
        }

        _sampler?.Start();
        string? obstacle = FindDataObstacle(isPrivate: call.IsEncrypted || isLoopbackPort);
        try
        {
            return call.Request.Path switch
            {
                "/about" => call.RefuseUnlessRead() ?? HttpResponse.Json(JsonSerializer.SerializeToUtf8Bytes(Describe(obstacle), PageJson.Default.PageFacts)),
                _ when _data is null || _sampler is null => HttpResponse.Text(404, DataOff),
                "/history" => call.RefuseUnlessRead()
                    ?? HttpResponse.Json(JsonSerializer.SerializeToUtf8Bytes(_sampler.History.Read(), PageJson.Default.LoadHistoryDocument)),
                _ => obstacle is not null ? HttpResponse.Text(403, obstacle) : await _data.AnswerAsync(call).ConfigureAwait(false),
            };
        }
        catch (PageRefusalException e)
        {
            return HttpResponse.Text(e.Status, e.Message);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _data?.Dispose();
        _sampler?.Dispose();
    }

    private PageFacts Describe(string? dataObstacle) => new(
        _findClientPort() is { Announced: var address } port ? new ClientAddress(port.Scheme, address.Host, address.Port) : null,
        dataObstacle, HasHistory: _sampler is not null);

    private string? FindDataObstacle(bool isPrivate) =>
        _data is null ? DataOff
        : _findClientPort() is null ? NoClientPort
        : isPrivate ? null
        : _settings.Http.TlsPort != 0 ? $"This node serves data only by HTTPS, at port {_settings.Http.TlsPort}."
        : _settings.Tls.HasApplicationCertificate ? "This node serves data only by HTTPS. Start it with a port in akkakv.http.tls-port."
        : null;

    private bool IsInApplicationCertificate(string host) => _settings.Tls.HasApplicationCertificate && Uri.CheckHostName(host) == UriHostNameType.Dns
        && _node.ApplicationTls?.Certificates.Server is { } certificate && certificate.MatchesHostname(host, allowWildcards: false);

    private Task<RespTunnel> ConnectAsync(PageLogin login, bool isLocal) => _findClientPort() is { } port && ClientPortTls is { } tls
        ? RespTunnel.OpenAsync(port, tls, login, isLocal)
        : throw new PageRefusalException(503, "The node is starting.");
}

/// <summary>What the page needs to know besides the status.</summary>
/// <param name="Clients">The address for applications; null if this process has none.</param>
/// <param name="DataObstacle">Why no login is possible; null if it is.</param>
/// <param name="HasHistory">Whether <c>/history</c> answers.</param>
internal sealed record PageFacts(ClientAddress? Clients, string? DataObstacle, bool HasHistory);

/// <summary>The parts of a URL for applications. An empty host stands for the one in the page's own URL.</summary>
internal sealed record ClientAddress(string Scheme, string Host, int Port);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(PageFacts))]
[JsonSerializable(typeof(LoadHistoryDocument))]
internal sealed partial class PageJson : JsonSerializerContext;
