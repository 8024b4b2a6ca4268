using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace AkkaKv.Network.Tls;

/// <summary>Certificates and keys, loaded from the files of the settings.</summary>
/// <param name="Server">What this process shows to its clients; null without a certificate.</param>
/// <param name="Client">What this process shows where it is a client; null without a certificate.</param>
/// <param name="Authorities">Who is trusted.</param>
/// <param name="Truncation">Set if a file breaks off inside a certificate. The certificates before it are loaded.</param>
internal sealed record TlsCredentials(SslStreamCertificateContext? Server, SslStreamCertificateContext? Client, X509Certificate2Collection Authorities, TlsFailure? Truncation)
{
    /// <summary>The server certificate and the intermediate ones that are sent with it.</summary>
    public X509Certificate2[] ServerChain => ChainOf(Server);

    /// <summary>The same for a separate client certificate; empty without one.</summary>
    public X509Certificate2[] ClientChain => Client == Server ? [] : ChainOf(Client);

    private static X509Certificate2[] ChainOf(SslStreamCertificateContext? context) => context is null ? [] : [context.TargetCertificate, .. context.IntermediateCertificates];
}
