using System.Net;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Sentinel.Host;

/// <summary>The sentinel's RESP port. Accepted connections go to the <see cref="SentinelClients"/>.</summary>
internal sealed class SentinelPort(
    SentinelSettings settings, SentinelClients clients, IMailbox sentinel, TlsContext tls, TrafficCounters traffic, INetwork network)
{
    /// <summary>Redis's default tcp-backlog.</summary>
    private const int Backlog = 511;

    private IListener? _listener;

    /// <summary>Opens the sentinel's port, but does not accept connections yet.</summary>
    /// <exception cref="PortOpenFailedException">The port cannot be opened.</exception>
    public IPEndPoint Open()
    {
        _listener = network.Listen(settings.Host, settings.Port, settings.TlsPort, Backlog, tls, socket => sentinel.Post(new ClientAccepted(socket)));
        return _listener.EndPoints[0];
    }

    /// <summary>Starts accepting connections.</summary>
    public void Start() => _listener?.Start();

    /// <summary>Handles a client that has connected to the sentinel's port.</summary>
    public void OnAccepted(ClientAccepted accepted) => clients.Add(new SentinelClientConnection(accepted.Socket, traffic, sentinel));

    /// <summary>Closes the sentinel's port and all its client connections.</summary>
    public void Close()
    {
        _listener?.Dispose();
        clients.Close();
    }
}
