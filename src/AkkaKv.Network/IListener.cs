using System.Net;

namespace AkkaKv.Network;

/// <summary>Open ports or an open Unix socket. Disposing closes them, but not the connections that were accepted.</summary>
public interface IListener : IDisposable
{
    /// <summary>The addresses with their real ports, the plain port first. A Unix socket has none.</summary>
    IReadOnlyList<IPEndPoint> EndPoints { get; }

    /// <summary>Starts accepting connections.</summary>
    void Start();
}
