using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using AkkaKv.Network.Io;

namespace AkkaKv.Network.Tls;

/// <summary>
/// TLS over one socket. A client session is created with its handshake done; for a server session <see cref="TlsIo"/> runs it when the client's first bytes
/// arrive.
/// </summary>
public sealed class TlsSession : IDisposable
{
    private readonly TlsContext _context;
    private readonly Socket _socket;

    private TlsSession(Socket socket, TlsContext context, bool isOutgoing, LoopChoice? loop)
    {
        (_context, _socket) = (context, socket);
        IsEstablished = isOutgoing;
        Encrypted = new SocketIoStream(socket, loop) { ContinuesInPool = true };
        Stream = new TlsStream(Encrypted);
    }

    /// <summary>Whether the handshake is done before a connection takes this session over. That holds only for outgoing sessions.</summary>
    internal bool IsEstablished { get; }

    /// <summary>The socket stream below the TLS layer, which carries the encrypted bytes.</summary>
    internal SocketIoStream Encrypted { get; }

    /// <summary>The plaintext stream, on the application's side.</summary>
    internal TlsStream Stream { get; }

    /// <summary>How long a client may take for the handshake.</summary>
    internal TimeSpan HandshakeTimeout => _context.Settings.HandshakeTimeout;

    /// <inheritdoc cref="Io.SocketIo.CertifiedNames"/>
    internal IReadOnlyList<string> CertifiedNames { get; private set; } = [];

    /// <summary>Creates the server side of a TLS session over an accepted socket.</summary>
    internal static TlsSession Accept(Socket socket, TlsContext context, LoopChoice? loop) => new(socket, context, isOutgoing: false, loop);

    /// <summary>Creates the client side of a TLS session, and completes the handshake.</summary>
    /// <param name="socket">A connected socket; it is the caller's to dispose, also after an error.</param>
    /// <param name="host">The host name of the server being connected to.</param>
    /// <param name="context">Our certificate and the trusted authorities.</param>
    /// <param name="cancellation">Cancels the handshake and closes the socket.</param>
    /// <param name="loop">See <see cref="SocketIo.Over"/>.</param>
    /// <exception cref="AuthenticationException">The server is not trusted, or there is no common protocol.</exception>
    /// <exception cref="IOException">The connection broke, or the server has refused our certificate.</exception>
    /// <exception cref="OperationCanceledException">The TLS handshake was cancelled.</exception>
    internal static async Task<TlsSession> ConnectAsync(Socket socket, string host, TlsContext context, CancellationToken cancellation, LoopChoice? loop = null)
    {
        var session = new TlsSession(socket, context, isOutgoing: true, loop);
        try
        {
            var link = context.Links?.Add(socket);
            session.Encrypted.StartAsClient();
            await using (cancellation.Register(Abort).ConfigureAwait(false))
            {
                await session.Stream.AuthenticateAsClientAsync(context.ClientOptions(host), CancellationToken.None).ConfigureAwait(false);
            }

            // Check for cancellation again. The certificate is validated after the last socket read, so the handshake can succeed even though cancellation has
            // closed the socket.
            cancellation.ThrowIfCancellationRequested();
            link?.OnEstablished(session.Stream);
            session.Encrypted.ContinuesInPool = false;
            return session;
        }
        catch (Exception e)
        {
            session.Dispose();
            cancellation.ThrowIfCancellationRequested();
            if (session.Stream.Refusal is { } refusal)
            {
                throw new AuthenticationException(refusal, e);
            }

            // .NET has no type or code for an answer that is no TLS record.
            if (e is AuthenticationException && e.Message.Contains("frame size", StringComparison.Ordinal))
            {
                throw new AuthenticationException("the server does not speak TLS on this port. Use its TLS port, or connect without TLS", e);
            }

            throw;
        }

        // Closing a socket raises no epoll event, so a waiting read is ended separately.
        void Abort()
        {
            session.Encrypted.End();
            socket.Dispose();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Encrypted.End();
        Stream.Dispose();
    }

    /// <summary>Performs the server side of the TLS handshake.</summary>
    internal async Task AuthenticateAsServerAsync()
    {
        var link = _context.Links?.Add(_socket);
        var (options, field) = (_context.ServerOptions(), _context.Settings.AuthClientsUser);
        await Stream.AuthenticateAsServerAsync(options, CancellationToken.None).ConfigureAwait(false);
        link?.OnEstablished(Stream);

        // A client's certificate is verified only if the server requested it.
        if (field == CertificateUserNameField.Off || !options.ClientCertificateRequired)
        {
            return;
        }

        if (Stream.RemoteCertificate is X509Certificate2 certificate)
        {
            CertifiedNames = CertificateNames.Of(certificate, field);
        }
    }

    /// <summary>Reports that a TLS handshake with a client has failed.</summary>
    internal void ReportFailure(string reason) => _context.ReportFailure(reason);
}
