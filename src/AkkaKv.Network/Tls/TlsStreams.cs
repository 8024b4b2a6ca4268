using System.Net.Security;
using System.Security.Authentication;

namespace AkkaKv.Network.Tls;

/// <summary>TLS over a <see cref="Stream"/>, for the few connections that are not on the data path. Disposing a TLS stream leaves the inner one open.</summary>
public static class TlsStreams
{
    /// <summary>The handshake with a client, by the same rules as at the process's other TLS ports.</summary>
    /// <exception cref="AuthenticationException">The client is not trusted, or does not use TLS.</exception>
    /// <exception cref="IOException">The connection broke.</exception>
    public static Task<Stream> AcceptAsync(Stream connection, TlsContext context, CancellationToken cancellation) =>
        ShakeHandsAsync(connection, context, (tls, deadline) => tls.AuthenticateAsServerAsync(context.ServerOptions(), deadline), cancellation);

    /// <summary>The handshake with a TLS port of this process. It needs no authority, because the port must show the process's own certificate.</summary>
    /// <exception cref="AuthenticationException">The port has shown another certificate.</exception>
    /// <exception cref="IOException">The connection broke.</exception>
    public static Task<Stream> ConnectToSelfAsync(Stream connection, TlsContext context, CancellationToken cancellation)
    {
        var options = context.ClientOptions("");
        options.AllowTlsResume = false;
        options.RemoteCertificateValidationCallback = (_, shown, _, _) =>
            shown is not null && context.Certificates.Server is { } own && own.RawDataMemory.Span.SequenceEqual(shown.GetRawCertData());
        return ShakeHandsAsync(connection, context, (tls, deadline) => tls.AuthenticateAsClientAsync(options, deadline), cancellation);
    }

    private static async Task<Stream> ShakeHandsAsync(
        Stream connection, TlsContext context, Func<SslStream, CancellationToken, Task> authenticate, CancellationToken cancellation)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        deadline.CancelAfter(context.Settings.HandshakeTimeout);
        var tls = new TlsStream(connection);
        try
        {
            await authenticate(tls, deadline.Token).ConfigureAwait(false);
            return tls;
        }
        catch
        {
            await tls.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}
