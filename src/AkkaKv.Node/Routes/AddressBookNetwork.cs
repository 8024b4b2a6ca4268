using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Node.Routes;

/// <summary>A machine's network, on which the members are reached at the addresses that the <see cref="AddressBook"/> has for them.</summary>
public sealed class AddressBookNetwork(INetwork network, NodeSettings settings, IBackgroundWorkRunner workers) : INetwork
{
    private readonly AddressBook _book = settings.Cluster.Addresses;

    /// <inheritdoc/>
    public long LongestStallMs => network.LongestStallMs;

    /// <inheritdoc/>
    public int SocketThreads => network.SocketThreads;

    /// <inheritdoc/>
    public bool HasEventsLeft => network.HasEventsLeft;

    /// <inheritdoc/>
    /// <remarks>Another port, such as that of a MIGRATE, belongs to whatever has the address now.</remarks>
    public void Connect(ConnectRequest request, Action<ConnectResult> done) => network.Connect(
        !_book.IsEmpty && (request.Port == settings.Gateway.ReachablePort || request.Port == settings.Sentinel.ReachablePort)
            ? request with { Host = _book.Resolve(request.Host) }
            : request,
        done);

    /// <inheritdoc/>
    public IListener Listen(string hosts, int port, int tlsPort, int backlog, TlsContext tls, Action<ConnectedSocket> accepted) =>
        network.Listen(hosts, port, tlsPort, backlog, tls, accepted);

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
