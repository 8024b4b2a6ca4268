using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace AkkaKv.Network.Tls;

/// <summary>Certificates and keys, loaded from the files of the settings.</summary>
/// <param name="Server">The certificate that this process presents to its clients; null if there is none.</param>
/// <param name="Client">The certificate that this process presents as a client; null if there is none.</param>
/// <param name="Authorities">The trusted certificate authorities.</param>
/// <param name="Truncation">Set if a file breaks off inside a certificate. The certificates before it are loaded.</param>
internal sealed record TlsCredentials(
    SslStreamCertificateContext? Server, SslStreamCertificateContext? Client, X509Certificate2Collection Authorities, TlsConfigurationException? Truncation)
{
    /// <summary>The server certificate and the intermediate ones that are sent with it.</summary>
    public X509Certificate2[] ServerChain => ChainOf(Server);

    /// <summary>
    /// The TLS client certificate and its intermediate certificates; empty unless a client certificate is configured separately from the server certificate.
    /// </summary>
    public X509Certificate2[] ClientChain => Client == Server ? [] : ChainOf(Client);

    private static X509Certificate2[] ChainOf(SslStreamCertificateContext? context) =>
        context is null ? [] : [context.TargetCertificate, .. context.IntermediateCertificates];
}
