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

    /// <summary>
    /// The timeout for the DNS lookup and the connect together, applied again to the TLS handshake. If null, the timeouts of <see cref="TcpConnector"/> apply.
    /// </summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>
    /// Asks for this outgoing socket to be served by the same I/O threads as incoming connections. That is faster, but blocks a thread while connecting. The
    /// option applies only when connecting to an IP address, without a source or a timeout.
    /// </summary>
    public bool SharesAcceptedThreads { get; init; }

    /// <summary>
    /// Marks a long-lived connection, which is opened rarely enough that connecting may occupy a thread. As with <see cref="SharesAcceptedThreads"/>, the
    /// socket is then served by the same I/O threads as incoming connections, but host names and a <see cref="Source"/> address are supported too.
    /// </summary>
    public bool IsLongLived { get; init; }

    /// <summary>With <see cref="SharesAcceptedThreads"/>, the name that the server's certificate must have; null: <see cref="Host"/>.</summary>
    public string? CertifiedHost { get; init; }

    /// <summary>The socket's <see cref="ConnectedSocket.PreferredThread"/>. A TLS handshake already needs that thread.</summary>
    public int? PreferredThread { get; init; }

    /// <summary>The socket's <see cref="ConnectedSocket.ServesKeyspace"/>.</summary>
    public bool ServesKeyspace { get; init; }
}
