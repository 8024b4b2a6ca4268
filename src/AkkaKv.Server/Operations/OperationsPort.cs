using System.Net.Sockets;
using System.Text;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Operations;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Health;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;
using AkkaKv.Server.Http;
using AkkaKv.Server.Metrics;
using AkkaKv.Server.Page;
using AkkaKv.Settings;

namespace AkkaKv.Server.Operations;

/// <summary>A node's HTTP and HTTPS ports for operators: health checks, metrics, and the page with its data.</summary>
internal sealed class OperationsPort : IDisposable
{
    /// <summary>The address of <see cref="HttpSettings.LoopbackPort"/>.</summary>
    public const string LoopbackHost = "127.0.0.1";

    private readonly List<HttpPort> _ports = [];
    private readonly PageRoutes _page;

    private OperationsPort(PageRoutes page) => _page = page;

    /// <summary>Whether this process, and not another one, listens on <see cref="HttpSettings.LoopbackPort"/>.</summary>
    public bool HasLoopbackPort { get; private set; }

    /// <summary>Opens a node's HTTP ports, possibly before the node has started. Returns null if none is configured.</summary>
    /// <exception cref="NodeStartException">A port cannot be opened.</exception>
    public static OperationsPort? Open(NodeSettings settings, RunningNode node)
    {
        HttpSettings http = settings.Http;
        if (http is { Port: 0, TlsPort: 0, LoopbackPort: 0 })
        {
            return null;
        }

        var queries = new NodeStatusQueries(node);
        var opened = new OperationsPort(new PageRoutes(settings, queries, () => ClientPort.Of(settings, node.EndPoint)));
        Listen("port", http.Port, null);
        Listen("tls-port", http.TlsPort, () => queries.ApplicationTls);
        opened.TryListenOnLoopback(settings, AnswerOnLoopback);
        return opened;

        void Listen(string setting, int port, Func<TlsContext?>? certificates)
        {
            try
            {
                if (port != 0)
                {
                    opened._ports.Add(new HttpPort(http.Host, port, Answer, certificates));
                }
            }
            catch (SocketException e)
            {
                opened.Dispose();
                throw new NodeStartException($"akkakv.http.{setting}: cannot listen on {new HostPort(http.Host, port)}: {e.Message}", e);
            }
        }

        Task<HttpResponse> Answer(HttpCall call) => Route(call, isLoopbackPort: false);

        // Nobody has chosen to publish this port, so a web site that points its name at 127.0.0.1 must not read even the status.
        Task<HttpResponse> AnswerOnLoopback(HttpCall call) =>
            opened._page.RefuseOtherSite(call) is { } refusal ? Task.FromResult(refusal) : Route(call, isLoopbackPort: true);

        Task<HttpResponse> Route(HttpCall call, bool isLoopbackPort) => PageRoutes.Has(call.Request.Path) ? opened._page.AnswerAsync(call, isLoopbackPort)
            : call.RefuseUnlessRead() is { } refusal ? Task.FromResult(refusal)
            : AnswerAsync(call.Request.Path, settings, queries);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _ports.ForEach(port => port.Dispose());
        _page.Dispose();
    }

    private void TryListenOnLoopback(NodeSettings settings, Func<HttpCall, Task<HttpResponse>> answer)
    {
        // The node opens its own ports after this one, and needs them more.
        int[] reserved =
        [
            0, settings.Router.Port, settings.Router.TlsPort, settings.Gateway.Port, settings.Gateway.TlsPort, settings.Sentinel.Port,
            settings.Sentinel.TlsPort, settings.Cluster.Port,
        ];
        if (reserved.Contains(settings.Http.LoopbackPort))
        {
            return;
        }

        try
        {
            _ports.Add(new HttpPort(LoopbackHost, settings.Http.LoopbackPort, answer));
            HasLoopbackPort = true;
        }
        catch (SocketException)
        {
            // Several members may share a host, and then the first has the port. The greeting of akkakv start says so.
        }
    }

    private static async Task<HttpResponse> AnswerAsync(string path, NodeSettings settings, NodeStatusQueries node)
    {
        switch (path)
        {
            case "/status":
                return HttpResponse.Json(Encoding.UTF8.GetBytes(StatusJson.Write(await node.DiagnoseAsync().ConfigureAwait(false))));
            case "/topology":
                Task<IReadOnlyList<string>> sentinels = node.AskSentinelsAsync();
                return HttpResponse.Json(
                    TopologyDocument.Write(settings, await node.InspectAsync().ConfigureAwait(false), await sentinels.ConfigureAwait(false)));
            case "/metrics":
                NodeReport report = await node.InspectWithCopiesAsync().ConfigureAwait(false);
                string cluster = report.Sentinel is null ? "" : ClusterMetrics.Write(await node.DiagnoseAsync().ConfigureAwait(false));
                return new HttpResponse(
                    200, PrometheusText.ContentType, Encoding.UTF8.GetBytes(NodeMetrics.Write(report, settings.Get(Setting.Databases)) + cluster));
            case "/health/live":
                return HttpResponse.Text(200, "alive");
            case "/health/ready":
                string? problem = NodeHealth.Problem(await node.InspectAsync().ConfigureAwait(false));
                return problem is null ? HttpResponse.Text(200, "ready") : HttpResponse.Text(503, $"not ready: {settings.Name} {problem}");
            default:
                return StatusPageFiles.Find(path) ?? HttpResponse.Text(404, "there are /, /status, /topology, /metrics, /health/live and /health/ready");
        }
    }
}
