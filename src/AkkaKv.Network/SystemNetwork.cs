using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using AkkaKv.Network.Io;
using AkkaKv.Network.Tls;

namespace AkkaKv.Network;

/// <summary>The sockets and the name service of the operating system.</summary>
public sealed class SystemNetwork : INetwork
{
    private SystemNetwork()
    {
    }

    /// <summary>The only instance of the operating system's network.</summary>
    public static SystemNetwork Instance { get; } = new();

    /// <inheritdoc/>
    public long GetLongestStallMs(int copy) => EpollLoop.GetLongestRoundMs(copy);

    /// <inheritdoc/>
    public void Connect(ConnectRequest request, Action<ConnectResult> done) => Report(() => ConnectAsync(request), done);

    /// <inheritdoc/>
    public IListener Listen(string hosts, int port, int tlsPort, int backlog, TlsContext tls, Action<ConnectedSocket> accepted) =>
        PlainAndTlsListeners.Open(hosts, port, tlsPort, backlog, tls, accepted);

    /// <inheritdoc/>
    public IListener ListenAsCopy(string hosts, int port, int tlsPort, int backlog, TlsContext tls, Action<ConnectedSocket> accepted) =>
        CopyListener.Open(hosts, port, tlsPort, backlog, tls, accepted);

    /// <inheritdoc/>
    public IListener ListenUnix(string path, UnixFileMode permissions, string group, int backlog, Action<ConnectedSocket> accepted) =>
        new UnixAcceptor(path, permissions, group, backlog, socket => accepted(SystemSocket.Accepted(socket, null)));

    /// <inheritdoc/>
    public void AreSameHost(string a, string b, TimeSpan retryFor, Action<bool> done) => Report(() => HostComparison.AreSameHost(a, b, retryFor), done);

    /// <inheritdoc/>
    public void IsOwnHost(string host, Action<bool> done) => Report(() => IsOwnHostAsync(host), done);

    /// <inheritdoc/>
    public void PrefetchAddresses(IReadOnlyList<string> hosts) => _ = DnsFallbackCache.Shared.PrefetchAsync(hosts);

    /// <inheritdoc/>
    public int SocketThreads => Io.EpollLoop.Count;

    /// <inheritdoc/>
    public bool HasEventsLeft => EpollLoop.HasEventsLeft;

    /// <inheritdoc/>
    public bool TryAtEndOfRound(Action action) => Io.EpollLoop.TryAtEndOfRound(action);

    /// <inheritdoc/>
    public bool TryAddEvent(Action action) => EpollLoop.TryAddEvent(action);

    /// <inheritdoc/>
    public void RunBlocking(Action work, Action done)
    {
        EpollLoop.RunBlocking(work);
        done();
    }

    /// <inheritdoc/>
    public bool CanResolve(string host)
    {
        try
        {
            return Dns.GetHostAddresses(host).Length > 0;
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            return false;
        }
    }

    /// <summary>
    /// Runs the work on the thread pool and passes its result to the callback, so the callback never runs while the caller still holds its locks.
    /// </summary>
    private static void Report<T>(Func<Task<T>> work, Action<T> done) => _ = Task.Run(async () => done(await work().ConfigureAwait(false)));

    private static async Task<ConnectResult> ConnectAsync(ConnectRequest request)
    {
        try
        {
            if (request.MayStayInProcess && await InProcessPorts.TryConnectAsync(request).ConfigureAwait(false) is { } paired)
            {
                return new ConnectResult(paired);
            }

            return new ConnectResult(request switch
            {
                { Timeout: { } timeout } =>
                    await TcpConnector.ConnectAsync(request.Host, request.Port, request.Tls, request.Source, timeout).ConfigureAwait(false),
                { IsLongLived: true } => await OnOwnThreadsAsync(
                    await TcpConnector.ConnectAsync(request.Host, request.Port, CancellationToken.None, request.Source, isUnwatched: true)
                        .ConfigureAwait(false),
                    request).ConfigureAwait(false),
                _ => await TcpConnector.ConnectAsync(request.Host, request.Port, request.Tls, request.Source).ConfigureAwait(false),
            });
        }
        catch (Exception e) when (TcpConnector.IsFailure(e) || e is ArgumentException or ObjectDisposedException)
        {
            return new ConnectResult(e);
        }
    }

    private static Task<SystemSocket> OnOwnThreadsAsync(Socket socket, ConnectRequest request) => TcpConnector.SecureAsync(
        socket, request.Host, request.Port, request.Tls, TcpConnector.HandshakeTimeout,
        new LoopChoice(request.ServesKeyspace, request.PreferredThread, request.Copy));

    private static async Task<bool> IsOwnHostAsync(string host)
    {
        try
        {
            var own = NetworkInterface.GetAllNetworkInterfaces().SelectMany(card => card.GetIPProperties().UnicastAddresses)
                .Select(address => address.Address).ToHashSet();
            var found = await SystemDnsResolver.AskAsync(host).ConfigureAwait(false);
            return found.Length > 0 && found.All(own.Contains);
        }
        catch (Exception e) when (e is SocketException or NetworkInformationException or ArgumentException)
        {
            return false;
        }
    }
}
