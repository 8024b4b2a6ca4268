using AkkaKv.Node.Operations;

namespace AkkaKv.Server.Metrics;

/// <summary>The metrics of a continuous backup or a copy.</summary>
internal static class JobMetrics
{
    /// <summary>Formats a job's metrics as Prometheus text.</summary>
    /// <param name="prefix">The beginning of the metrics' names, which tells the kind of job.</param>
    /// <param name="lagMs">How far the job is behind its source.</param>
    /// <param name="completeUntilMs">The Unix time of the newest complete point; null before the first one.</param>
    /// <param name="certificates">The job's certificates, for each side.</param>
    public static string Write(string prefix, long lagMs, long? completeUntilMs, IReadOnlyList<TlsReport?> certificates)
    {
        var text = new PrometheusText();
        text.Gauge($"{prefix}_lag_seconds", "Age of the newest complete point, or of this process before the first one.", lagMs / 1000.0);
        text.Gauge(
            $"{prefix}_last_point_timestamp_seconds", "Unix time of the newest complete point; 0 before the first one.", (completeUntilMs ?? 0) / 1000.0);
        TlsMetrics.Write(certificates, text);
        return text.ToString();
    }
}
