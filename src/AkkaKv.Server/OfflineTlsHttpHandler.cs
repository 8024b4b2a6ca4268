using System.Security.Cryptography.X509Certificates;

namespace AkkaKv.Server;

/// <summary>Creates the handlers of the program's HTTP clients.</summary>
internal static class OfflineTlsHttpHandler
{
    /// <summary>
    /// Creates a handler that trusts the system's authorities and follows no redirects. By default .NET would fetch the URLs in a server's certificate before
    /// it trusts that server, which stalls the handshake behind a firewall.
    /// </summary>
    public static SocketsHttpHandler Create(bool usesProxy) => new()
    {
        AllowAutoRedirect = false,
        UseProxy = usesProxy,
        SslOptions = { CertificateChainPolicy = new X509ChainPolicy { RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true } },
    };
}
