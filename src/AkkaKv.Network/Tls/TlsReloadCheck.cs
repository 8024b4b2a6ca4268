using System.Security.Cryptography.X509Certificates;

namespace AkkaKv.Network.Tls;

/// <summary>
/// Decides whether loaded credentials may replace those in use. Only what has changed is judged, so an expired certificate does not block a change of the
/// authorities.
/// </summary>
internal static class TlsReloadCheck
{
    /// <summary>Returns whether any certificate differs.</summary>
    /// <exception cref="TlsConfigurationException">A changed certificate is not valid now, or its file is incomplete.</exception>
    public static bool Check(TlsCredentials inUse, TlsCredentials next, TlsSettings settings, DateTimeOffset now)
    {
        var differs = CheckChain("cert-file", settings.CertFile, inUse.ServerChain, next.ServerChain, now);
        differs |= CheckChain("client-cert-file", settings.ClientCertFile, inUse.ClientChain, next.ClientChain, now);
        if (!AreSame(inUse.Authorities, next.Authorities))
        {
            // During a rotation a bundle may contain an authority that has expired, or one that is not valid yet.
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
