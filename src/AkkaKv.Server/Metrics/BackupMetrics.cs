using AkkaKv.Node.Health;

namespace AkkaKv.Server.Metrics;

/// <summary>The metrics of the backup that a cluster takes itself.</summary>
internal static class BackupMetrics
{
    /// <summary>Adds the metrics, unless the process is no machine of <c>akkakv start</c>.</summary>
    public static void Write(BackupStatus? backup, PrometheusText text)
    {
        if (backup is null)
        {
            return;
        }

        text.Gauge("akkakv_cluster_backup_enabled", "Whether the cluster has a target for its own backup", backup.Target is null ? 0 : 1);

        // With infinity, one alert covers a backup that is late and one that does not exist.
        text.Gauge("akkakv_cluster_backup_age_seconds", "Age of the last restorable point of the cluster's own backup; +Inf if none is known",
            backup.AgeMs / 1000.0 ?? double.PositiveInfinity);
    }
}
