using System.Net.Sockets;

namespace AkkaKv.Network;

/// <summary>A connection attempt has failed; the message names the host and the cause.</summary>
/// <param name="code">The socket error code.</param>
/// <param name="message">Why the connection attempt failed, as a sentence without a full stop.</param>
public sealed class ConnectException(SocketError code, string message) : SocketException((int)code)
{
    /// <inheritdoc/>
    public override string Message => message;
}
