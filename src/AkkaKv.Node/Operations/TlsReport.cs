namespace AkkaKv.Node.Operations;

/// <summary>The certificates that a process has in use.</summary>
/// <param name="Certificates">One certificate for each kind in use: server, client or authority.</param>
/// <param name="ReloadProblem">Why the current certificate files could not be loaded; null if they are in use.</param>
public sealed record TlsReport(IReadOnlyList<CertificateReport> Certificates, string? ReloadProblem);

/// <summary>The certificate of a chain or bundle that expires first.</summary>
/// <param name="Kind">The certificate's kind: server, client or authority.</param>
/// <param name="ExpiresAt">When the certificate expires.</param>
/// <param name="ExpiresSoon">Whether the certificate's renewal is overdue, or it has expired.</param>
public sealed record CertificateReport(string Kind, DateTimeOffset ExpiresAt, bool ExpiresSoon)
{
    /// <summary>The certificate's subject.</summary>
    public string Subject { get; init; } = "";
}
