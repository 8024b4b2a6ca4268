namespace AkkaKv.Node.Operations;

/// <summary>The certificates that a process has in use.</summary>
/// <param name="Certificates">One certificate for each chain or bundle in use.</param>
/// <param name="ReloadProblem">Why the current certificate files could not be loaded; null if they are in use.</param>
public sealed record TlsReport(IReadOnlyList<CertificateReport> Certificates, string? ReloadProblem)
{
    /// <summary>One report with the certificates of all, and the first problem; null if there is no report.</summary>
    public static TlsReport? Combine(IReadOnlyList<TlsReport> reports) => reports.Count == 0
        ? null
        : new([.. reports.SelectMany(report => report.Certificates)], reports.Select(report => report.ReloadProblem).OfType<string>().FirstOrDefault());
}

/// <summary>The certificate of a chain or bundle that expires first.</summary>
/// <param name="Kind">The certificate's kind: server, client or authority.</param>
/// <param name="ExpiresAt">When the certificate expires.</param>
/// <param name="ExpiresSoon">Whether the certificate's renewal is overdue, or it has expired.</param>
public sealed record CertificateReport(string Kind, DateTimeOffset ExpiresAt, bool ExpiresSoon)
{
    /// <summary>The certificate's subject.</summary>
    public string Subject { get; init; } = "";
}
