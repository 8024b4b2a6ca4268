using System.Security.Cryptography.X509Certificates;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Operations;
using AkkaKv.Platform;

namespace AkkaKv.Node.Certificates;

/// <summary>Warns in the log before a certificate in use expires, more often as the time comes closer.</summary>
internal sealed class CertificateExpiry(TlsContext tls, ILog log)
{
    /// <summary>
    /// Expiry warnings are logged only once the remaining fraction of a certificate's lifetime is this small. cert-manager and ACME clients renew when a third
    /// is left, so a working renewal never causes a warning.
    /// </summary>
    private const double WarningShare = 0.2;

    private static readonly TimeSpan WarningMax = TimeSpan.FromDays(30);

    private readonly Dictionary<string, (DateTimeOffset ExpiresAt, DateTimeOffset RepeatAt)> _warned = [];

    /// <summary>Reports, for each kind of certificate, the certificate that expires first. Safe from any thread.</summary>
    public IReadOnlyList<CertificateReport> Describe(DateTimeOffset now)
    {
        var (server, client, authority) = tls.FirstToExpire;
        CertificateReport?[] reports = [Describe("server", server, now), Describe("client", client, now), Describe("authority", authority, now)];
        return [.. reports.OfType<CertificateReport>()];
    }

    /// <summary>Logs the certificate expiry warnings that are due.</summary>
    public void Warn(DateTimeOffset now)
    {
        foreach (var certificate in Describe(now).Where(certificate => certificate.ExpiresSoon))
        {
            var (kind, expiresAt, _) = certificate;
            if (_warned.TryGetValue(kind, out var warned) && warned.ExpiresAt == expiresAt && now < warned.RepeatAt)
            {
                continue;
            }

            _warned[kind] = (expiresAt, now + WarningInterval(expiresAt - now));
            var advice = kind == "authority"
                ? "Replace it, or remove it from the trusted authorities if nothing uses it"
                : "Replace its files; no restart is needed";
            if (now < expiresAt)
            {
                log.Warning("The {0} certificate '{1}' expires at {2:u}. {3}", kind, certificate.Subject, expiresAt, advice);
            }
            else
            {
                log.Error("The {0} certificate '{1}' expired at {2:u}, and new connections that depend on it fail. {3}", kind, certificate.Subject,
                    expiresAt, advice);
            }
        }
    }

    private static TimeSpan WarningInterval(TimeSpan left) => left.TotalHours switch
    {
        <= 0 or >= 48 => TimeSpan.FromDays(1),
        <= 1 => left,
        _ => left / 2,
    };

    private static CertificateReport? Describe(string kind, X509Certificate2? certificate, DateTimeOffset now)
    {
        if (certificate is null)
        {
            return null;
        }

        var expiresAt = new DateTimeOffset(certificate.NotAfter.ToUniversalTime());
        var (left, lifetime) = (expiresAt - now, expiresAt - certificate.NotBefore.ToUniversalTime());
        return new CertificateReport(kind, expiresAt, left <= lifetime * WarningShare && left <= WarningMax) { Subject = certificate.Subject };
    }
}
