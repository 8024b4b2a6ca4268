using System.Diagnostics.CodeAnalysis;

namespace AkkaKv.Network;

/// <summary>The outcome of <see cref="INetwork.Connect"/>: a socket or an error.</summary>
public sealed class ConnectResult
{
    /// <summary>Creates the result of a successful connection attempt.</summary>
    public ConnectResult(ConnectedSocket socket) => Socket = socket;

    /// <summary>Creates the result of a failed connection attempt.</summary>
    public ConnectResult(Exception error) => Error = error;

    /// <summary>Whether the connection attempt succeeded.</summary>
    [MemberNotNullWhen(true, nameof(Socket))]
    [MemberNotNullWhen(false, nameof(Error))]
    public bool IsConnected => Socket is not null;

    /// <summary>The connection; null after a failure.</summary>
    public ConnectedSocket? Socket { get; }

    /// <summary>
    /// Why there is no connection: a <see cref="ConnectException"/> (refused, timed out, unknown name), an
    /// <see cref="System.Security.Authentication.AuthenticationException"/> or <see cref="IOException"/> of the TLS handshake, or an
    /// <see cref="ArgumentException"/> for an impossible port.
    /// </summary>
    public Exception? Error { get; }
}
