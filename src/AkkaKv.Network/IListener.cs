using System.Net;

namespace AkkaKv.Network;

/// <summary>Open ports or an open Unix socket. Disposing closes them, but not the connections that were accepted.</summary>
public interface IListener : IDisposable
{
    /// <summary>The addresses and actual ports being listened on, with the non-TLS port first. The list is empty for a Unix socket.</summary>
    IReadOnlyList<IPEndPoint> EndPoints { get; }

    /// <summary>Starts accepting connections.</summary>
    void Start();

    /// <summary>As <see cref="Start"/>, but accepts on one of the <see cref="INetwork.SocketThreads"/> where the system allows it.</summary>
    void StartOnSocketThread() => Start();
}
