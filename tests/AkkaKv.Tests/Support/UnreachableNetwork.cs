using AkkaKv.Network;
using AkkaKv.Network.Tls;

namespace AkkaKv.Tests.Support;

/// <summary>A stub network for tests. It has no socket threads and supports only the outgoing connections that a subclass implements.</summary>
internal abstract class UnreachableNetwork : INetwork
{
    public bool HasEventsLeft => false;

    public bool TryAtEndOfRound(Action action) => false;

    public abstract void Connect(ConnectRequest request, Action<ConnectResult> done);

    public IListener Listen(string hosts, int port, int tlsPort, int backlog, TlsContext tls, Action<ConnectedSocket> accepted) =>
        throw new NotSupportedException();

    public IListener ListenUnix(string path, UnixFileMode permissions, string group, int backlog, Action<ConnectedSocket> accepted) =>
        throw new NotSupportedException();

    public void AreSameHost(string a, string b, TimeSpan retryFor, Action<bool> done) => throw new NotSupportedException();

    public void IsOwnHost(string host, Action<bool> done) => throw new NotSupportedException();

    public bool CanResolve(string host) => false;
}
