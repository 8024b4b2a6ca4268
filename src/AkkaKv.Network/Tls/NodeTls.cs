using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace AkkaKv.Network.Tls;

/// <summary>
/// TLS between the nodes of one cluster. Both sides present their server certificate, which must come from a trusted authority and be valid for server
/// authentication; a certificate restricted to clients is refused. Host names are not verified, because nodes know each other by address.
/// </summary>
public static class NodeTls
{
    /// <summary>The connecting side's handshake. It verifies the peer before it sends any data.</summary>
    /// <exception cref="AuthenticationException">The peer is not a node of this cluster; the message says why.</exception>
    /// <exception cref="IOException">The connection broke, or the peer does not use TLS.</exception>
    public static async Task<Stream> ConnectAsync(Stream connection, TlsContext context, CancellationToken cancellation)
    {
        string? refusal = null;
        var link = Track(connection, context);
        var tls = new SslStream(connection, leaveInnerStreamOpen: false);
        try
        {
            await tls.AuthenticateAsClientAsync(
                context.NodeClientOptions((certificate, chain) => (refusal = FindNodeCertificateProblem(context, certificate, chain)) is null),
                cancellation).ConfigureAwait(false);
            link?.OnEstablished(tls);
            return tls;
        }
        catch (AuthenticationException e) when (refusal is not null)
        {
            throw new AuthenticationException(refusal, e);
        }
    }

    /// <summary>
    /// The accepting side's handshake. It completes even for an untrusted peer, so that the caller can send the reason for the refusal; the caller must then
    /// close the connection.
    /// </summary>
    /// <returns>The TLS stream and the reason for refusing the peer. The reason is null if the peer is trusted.</returns>
    /// <inheritdoc cref="ConnectAsync"/>
    public static async Task<(Stream Stream, string? Refusal)> AcceptAsync(Stream connection, TlsContext context, CancellationToken cancellation)
    {
        string? refusal = null;
        var link = Track(connection, context);
        var tls = new SslStream(connection, leaveInnerStreamOpen: false);
        await tls.AuthenticateAsServerAsync(
            context.NodeServerOptions((certificate, chain) =>
            {
                refusal = FindNodeCertificateProblem(context, certificate, chain);
                return true;
            }),
            cancellation).ConfigureAwait(false);
        link?.OnEstablished(tls);
        return (tls, refusal);
    }

    private static TlsLink? Track(Stream connection, TlsContext context) => connection is NetworkStream stream ? context.Links?.Add(stream.Socket) : null;

    private static string? FindNodeCertificateProblem(TlsContext context, X509Certificate? certificate, X509Chain? chain) =>
        certificate is X509Certificate2 shown ? context.FindNodeCertificateProblem(shown, chain) : "it has shown no certificate";
}
