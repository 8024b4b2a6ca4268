using System.Net;
using AkkaKv.Network.Tls;

namespace AkkaKv.Network;

/// <summary>Where and how <see cref="INetwork.Connect"/> connects.</summary>
/// <param name="Host">A name or an address; all addresses of a name are tried.</param>
/// <param name="Port">The TCP port to connect to.</param>
/// <param name="Tls">The TLS certificates for the connection; null: no TLS.</param>
public sealed record ConnectRequest(string Host, int Port, TlsContext? Tls = null)
{
    /// <summary>The address to connect from, if this machine has it; null: the system chooses.</summary>
    public IPAddress? Source { get; init; }

    /// <summary>The limit for lookup and connecting together, and again for the TLS handshake; null: the limits of <see cref="TcpConnector"/>.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>
    /// Requests that the threads that serve accepted sockets serve this socket too. That is faster, but blocks a thread while connecting. It applies only to an
    /// IP address, without TLS or other options.
    /// </summary>
    public bool SharesAcceptedThreads { get; init; }

    /// <summary>
    /// Like <see cref="SharesAcceptedThreads"/>, for a rare connection that justifies a dedicated thread while connecting. It also works with names and a
    /// <see cref="Source"/>.
    /// </summary>
    public bool IsLongLived { get; init; }
}
