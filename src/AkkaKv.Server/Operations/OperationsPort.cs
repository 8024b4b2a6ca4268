using System.Net.Sockets;
using System.Text;
using AkkaKv.Actors.Operations;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Node.Health;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;
using AkkaKv.Server.Http;
using AkkaKv.Server.Metrics;
using AkkaKv.Server.Page;
using AkkaKv.Settings;

namespace AkkaKv.Server.Operations;

/// <summary>A node's HTTP port for operators: health checks, metrics, and the status page with its data.</summary>
internal static class OperationsPort
{
    /// <summary>Opens a node's HTTP port, possibly before the node has started. Returns null if no HTTP port is configured.</summary>
    /// <exception cref="NodeStartException">The HTTP port cannot be opened.</exception>
    public static HttpPort? Open(NodeSettings settings, NodeStatusQueries node)
    {
        HttpSettings http = settings.Http;
        if (http.Port == 0)
        {
            return null;
        }

        try
        {
            return new HttpPort(http.Host, http.Port, path => AnswerAsync(path, settings, node));
        }
        catch (SocketException e)
        {
            throw new NodeStartException($"akkakv.http.port: cannot listen on {new HostPort(http.Host, http.Port)}: {e.Message}", e);
        }
    }

    private static async Task<HttpResponse> AnswerAsync(string path, NodeSettings settings, NodeStatusQueries node)
    {
        switch (path)
        {
            case "/status":
                return new HttpResponse(200, "application/json", Encoding.UTF8.GetBytes(StatusJson.Write(await node.DiagnoseAsync().ConfigureAwait(false))));
            case "/topology":
                Task<IReadOnlyList<string>> sentinels = node.AskSentinelsAsync();
                return new HttpResponse(
                    200, "application/json",
                    TopologyDocument.Write(settings, await node.InspectAsync().ConfigureAwait(false), await sentinels.ConfigureAwait(false)));
            case "/metrics":
                NodeReport report = await node.InspectAsync().ConfigureAwait(false);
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
