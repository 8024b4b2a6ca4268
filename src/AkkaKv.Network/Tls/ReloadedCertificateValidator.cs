using System.Security.Cryptography.X509Certificates;

namespace AkkaKv.Network.Tls;

/// <summary>
/// Decides whether reloaded TLS certificates may replace those in use. Only the ones that changed are validated, so an expired server certificate does not
/// block an update of the CA certificates.
/// </summary>
internal static class ReloadedCertificateValidator
{
    /// <summary>Validates the reloaded TLS certificates, and returns whether any of them differs from those in use.</summary>
    /// <exception cref="TlsConfigurationException">A changed certificate is not valid now, or its file is incomplete.</exception>
    public static bool Check(TlsCredentials inUse, TlsCredentials next, TlsSettings settings, DateTimeOffset now)
    {
        var differs = CheckChain("cert-file", settings.CertFile, inUse.ServerChain, next.ServerChain, now);
        differs |= CheckChain("client-cert-file", settings.ClientCertFile, inUse.ClientChain, next.ClientChain, now);
        if (!AreSame(inUse.Authorities, next.Authorities))
        {
            // Refuse the CA bundle only if none of its certificates is valid. During a rotation it may contain one that has expired or is not valid yet.
            if (next.Authorities.Count > 0 && next.Authorities.All(authority => WhyInvalid(authority, now) is not null))
            {
                throw new TlsConfigurationException("ca-file", $"no authority is valid: {WhyInvalid(next.Authorities[0], now)}");
            }

            differs = true;
        }

        return differs && next.Truncation is { } failure ? throw failure : differs;
    }

    private static bool CheckChain(string setting, string file, X509Certificate2[] inUse, X509Certificate2[] next, DateTimeOffset now)
    {
        if (AreSame(inUse, next))
        {
            return false;
        }

        foreach (var certificate in next)
        {
            if (WhyInvalid(certificate, now) is { } reason)
            {
                throw new TlsConfigurationException(setting, $"{file} cannot be used: {reason}");
            }
        }

        return true;
    }

    private static bool AreSame(IEnumerable<X509Certificate2> a, IEnumerable<X509Certificate2> b) =>
        a.Select(certificate => certificate.Thumbprint).ToHashSet().SetEquals(b.Select(certificate => certificate.Thumbprint));

    private static string? WhyInvalid(X509Certificate2 certificate, DateTimeOffset now)
    {
        var (from, until) = (certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());
        return now < from ? $"the certificate '{certificate.Subject}' is not valid before {from:u}"
            : now >= until ? $"the certificate '{certificate.Subject}' expired at {until:u}"
            : null;
    }
}
