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
    /// Marks a long-lived connection, which is opened rarely enough that connecting may occupy a thread. The socket is then served by the same I/O threads as
    /// incoming connections, which is faster.
    /// </summary>
    public bool IsLongLived { get; init; }

    /// <summary>The socket's <see cref="ConnectedSocket.PreferredThread"/>. A TLS handshake already needs that thread.</summary>
    public int? PreferredThread { get; init; }

    /// <summary>The socket's <see cref="ConnectedSocket.ServesKeyspace"/>.</summary>
    public bool ServesKeyspace { get; init; }

    /// <summary>The socket's <see cref="ConnectedSocket.Copy"/>.</summary>
    public int Copy { get; init; }

    /// <summary>Whether a port of the same process may be reached without TCP and TLS. The listener then sees no certificate.</summary>
    public bool MayStayInProcess { get; init; }
}
