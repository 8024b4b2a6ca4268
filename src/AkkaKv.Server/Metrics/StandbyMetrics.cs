using AkkaKv.Node.Health;

namespace AkkaKv.Server.Metrics;

/// <summary>The metrics of a cluster that is a primary or a standby.</summary>
internal static class StandbyMetrics
{
    public static void Write(StandbyStatus? standby, PrometheusText text)
    {
        if (standby is null)
        {
            return;
        }

        text.Gauge("akkakv_cluster_standby", "Whether this cluster of a pair is the standby, and refuses writes", standby.IsPrimary ? 0 : 1);
        text.Gauge("akkakv_cluster_standby_generation", "Grows when the pair gets another primary", standby.Generation);
        if (!standby.IsPrimary)
        {
            text.Gauge("akkakv_cluster_standby_lag_seconds", "Age of the last point that the standby has applied; +Inf without a whole copy",
                standby.LagMs / 1000.0 ?? double.PositiveInfinity);
        }
    }
}
