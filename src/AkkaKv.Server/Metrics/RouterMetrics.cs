using System.Text.Json;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;

namespace AkkaKv.Server.Metrics;

/// <summary>The metrics of a router. redis_exporter has no names for them.</summary>
internal static class RouterMetrics
{
    private const double NanosecondsPerSecond = 1e9;

    /// <summary>Adds the router's metrics to the text.</summary>
    public static void Write(RouterReport router, bool isStopping, PrometheusText text)
    {
        text.Gauge("akkakv_router_ready", "Whether the router can serve new clients", NodeHealth.RouterProblem(router, isStopping) is null ? 1 : 0);
        foreach ((string name, HostPort? master) in router.Masters)
        {
            text.Gauge("akkakv_router_master_known", "Whether the router knows the master's address", master is null ? 0 : 1, ("master_name", name));
        }

        text.Gauge("akkakv_router_connected_clients", "Clients connected to the router", router.Clients);
        text.Gauge("akkakv_router_max_clients", "Maximum number of clients of the router", router.MaxClients);
        text.Counter("akkakv_router_received_bytes_total", "Bytes received from clients and masters", router.BytesReceived);
        text.Counter("akkakv_router_sent_bytes_total", "Bytes sent to clients and masters", router.BytesSent);
        Write(router.Statistics, text);
    }

    private static void Write(RouterStatistics statistics, PrometheusText text)
    {
        foreach (RouterErrorKind kind in Enum.GetValues<RouterErrorKind>())
        {
            text.Counter(
                "akkakv_router_errors_total", "Errors that the router answered itself, and connections that it closed", statistics.Errors(kind),
                ("kind", JsonNamingPolicy.SnakeCaseLower.ConvertName(kind.ToString())));
        }

        text.Counter("akkakv_router_oversized_splits_total", "Requests that were too large to be atomic across shards", statistics.OversizedSplits);
        text.Counter("akkakv_router_lost_links_total", "Links and control connections to masters that have failed", statistics.LostLinks);
        text.Gauge("akkakv_router_waiting_requests", "Requests that are not sent to a master yet", statistics.WaitingRequests);
        text.Gauge("akkakv_router_requests_in_flight", "Requests that masters have not answered yet", statistics.RequestsInFlight);
        text.Gauge("akkakv_router_buffered_bytes", "Bytes of requests and replies that the router holds", statistics.BufferedBytes);
        text.Histogram(
            "akkakv_router_request_duration_seconds", "Time from the arrival of a request to its reply, excluding blocking commands", statistics.Latencies,
            bucket => RouterStatistics.BoundNanoseconds(bucket) / NanosecondsPerSecond, statistics.LatencySumNanoseconds / NanosecondsPerSecond);
    }
}
