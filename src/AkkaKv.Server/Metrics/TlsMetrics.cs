using AkkaKv.Node.Operations;

namespace AkkaKv.Server.Metrics;

/// <summary>The metrics of a process's certificates.</summary>
internal static class TlsMetrics
{
    /// <summary>
    /// Writes the certificate metrics, taking the worst value among the TLS reports. <c>akkakv copy</c> has one report for its source and one for its target. A
    /// null report means no TLS.
    /// </summary>
    public static void Write(IReadOnlyList<TlsReport?> reports, PrometheusText text)
    {
        text.Gauge(
            "akkakv_tls_reload_failed", "Whether changed certificate files cannot be used", reports.Any(report => report?.ReloadProblem is not null) ? 1 : 0);
        foreach (var kind in reports.SelectMany(report => report?.Certificates ?? []).GroupBy(certificate => certificate.Kind))
        {
            var expiresAt = kind.Min(certificate => certificate.ExpiresAt);
            text.Gauge("akkakv_tls_certificate_expiry_timestamp_seconds", "When the first certificate of a chain or bundle in use expires",
                expiresAt.ToUnixTimeSeconds(), ("kind", kind.Key));
        }
    }
}
