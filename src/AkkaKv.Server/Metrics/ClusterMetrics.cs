using AkkaKv.Node.Health;

namespace AkkaKv.Server.Metrics;

/// <summary>The health of the cluster, which each sentinel exports.</summary>
internal static class ClusterMetrics
{
    /// <summary>Formats the cluster's health as Prometheus metrics.</summary>
    public static string Write(ClusterStatus status)
    {
        var text = new PrometheusText();
        var atRisk = status.Zones.SelectMany(zone => zone.StopsShards).ToHashSet();
        text.Gauge("akkakv_cluster_health", "0 healthy, 1 degraded, 2 down", (int)status.Health);
        text.Gauge("akkakv_catalog_version", "The version of the cluster's users, settings and functions", status.CatalogVersion ?? 0);
        text.Gauge("akkakv_catalog_lagging_nodes", "Reachable data nodes that have not applied or stored the newest catalog", status.CatalogLaggingNodes);
        BackupMetrics.Write(status.Backup, text);
        StandbyMetrics.Write(status.Standby, text);
        foreach (var shard in status.Shards)
        {
            text.Gauge("akkakv_shard_health", "0 healthy, 1 degraded, 2 down", (int)shard.Health, ("shard", shard.Name));
            text.Gauge(
                "akkakv_shard_zone_risk", "Whether the loss of one zone would stop the shard", atRisk.Contains(shard.Name) ? 1 : 0, ("shard", shard.Name));
        }

        foreach (var machine in status.Machines)
        {
            var isUp = machine.State != ProcessState.Down;
            text.Gauge("akkakv_machine_up", "Whether a machine of akkakv start answers", isUp ? 1 : 0, ("machine", machine.Address));
        }

        return text.ToString();
    }
}
