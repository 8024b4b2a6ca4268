using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Node.Routes;

/// <summary>
/// The network of a machine, or of one of its shard copies. The members are reached at the addresses that the <see cref="AddressBook"/> has for them, and the
/// copies share the data port.
/// </summary>
public sealed class MachineNetwork(INetwork network, NodeSettings settings, IBackgroundWorkRunner workers) : INetwork
{
    private readonly AddressBook _book = settings.Cluster.Addresses;
    private readonly GatewaySettings _gateway = settings.Gateway;

    /// <inheritdoc/>
    public long GetLongestStallMs(int copy) => network.GetLongestStallMs(copy);

    /// <inheritdoc/>
    public int SocketThreads => network.SocketThreads;

    /// <inheritdoc/>
    public bool HasEventsLeft => network.HasEventsLeft;

    /// <inheritdoc/>
    /// <remarks>Another port, such as that of a MIGRATE, belongs to whatever has the address now.</remarks>
    public void Connect(ConnectRequest request, Action<ConnectResult> done)
    {
        var isDataPort = CopyPorts.MachinePortOf(request.Port) == CopyPorts.MachinePortOf(_gateway.ReachablePort);
        var host = isDataPort || request.Port == settings.Sentinel.ReachablePort ? _book.Resolve(request.Host) : request.Host;
        network.Connect(request with { Host = host, Copy = _gateway.Copy }, done);
    }

    /// <inheritdoc/>
    public IListener Listen(string hosts, int port, int tlsPort, int backlog, TlsContext tls, Action<ConnectedSocket> accepted) =>
        (port, tlsPort) == (_gateway.Port, _gateway.TlsPort) && (port, tlsPort) != (0, 0)
            ? network.ListenAsCopy(hosts, port, tlsPort, backlog, tls, accepted)
            : network.Listen(hosts, port, tlsPort, backlog, tls, accepted);

    /// <inheritdoc/>
    public IListener ListenUnix(string path, UnixFileMode permissions, string group, int backlog, Action<ConnectedSocket> accepted) =>
        network.ListenUnix(path, permissions, group, backlog, accepted);

    /// <inheritdoc/>
    /// <remarks>A machine may have taken the address of another, so after a move only equal names are the same machine.</remarks>
    public void AreSameHost(string a, string b, TimeSpan retryFor, Action<bool> done)
    {
        if (_book.IsEmpty)
        {
            network.AreSameHost(a, b, retryFor, done);
        }
        else
        {
            workers.Run(() => done(a == b));
        }
    }

    /// <inheritdoc/>
    public void IsOwnHost(string host, Action<bool> done) => network.IsOwnHost(_book.Resolve(host), done);

    /// <inheritdoc/>
    public bool TryAtEndOfRound(Action action) => network.TryAtEndOfRound(action);

    /// <inheritdoc/>
    public bool TryAddEvent(Action action) => network.TryAddEvent(action);

    /// <inheritdoc/>
    public void RunBlocking(Action work, Action done) => network.RunBlocking(work, done);

    /// <inheritdoc/>
    public void PrefetchAddresses(IReadOnlyList<string> hosts) => network.PrefetchAddresses([.. hosts.Select(_book.Resolve)]);

    /// <inheritdoc/>
    public bool CanResolve(string host) => network.CanResolve(_book.Resolve(host));
}
