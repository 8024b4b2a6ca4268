using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Routing;

namespace AkkaKv.Node.Router;

/// <summary>What all connections of one router share. Safe from any thread.</summary>
/// <param name="machine">The router's machine.</param>
/// <param name="router">The router's actor.</param>
/// <param name="limits">Bounds on parked requests.</param>
/// <param name="upstreamTls">The certificates for connections to masters; null: without TLS.</param>
internal sealed class RouterContext(Machine machine, IMailbox router, RouterLimits limits, TlsContext? upstreamTls)
{
    /// <summary>The router's machine.</summary>
    public Machine Machine { get; } = machine;

    /// <summary>Bounds on parked requests.</summary>
    public RouterLimits Limits { get; } = limits;

    /// <summary>The certificates for connections to masters; null: without TLS.</summary>
    public TlsContext? UpstreamTls { get; } = upstreamTls;

    /// <summary>Counts the bytes of clients and masters.</summary>
    public TrafficCounters Traffic { get; } = new();

    /// <summary>The connected clients.</summary>
    public RoutedClients Clients { get; } = new(router);

    /// <summary>Numbers for new clients.</summary>
    public ClientIds Ids { get; } = new(machine.Random);

    /// <summary>Where requests go.</summary>
    public KnownMasters Masters { get; } = new();

    /// <summary>Connects to a master for one client. The result is null after a failure; the next tick, or news of another master, tries again.</summary>
    public void Connect(MasterAddress master, IUpstreamOwner owner, Action<MasterAddress, UpstreamConnection?> done) =>
        Machine.Network.Connect(
            new ConnectRequest(master.Host, master.Port, UpstreamTls),
            result => done(master, result.IsConnected ? new UpstreamConnection(result.Socket, Traffic, owner) : null));
}
