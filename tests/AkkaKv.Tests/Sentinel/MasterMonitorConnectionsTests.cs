using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Host;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Sentinel;

/// <summary>Tests that a sentinel's master monitor leaves no socket open when it stops.</summary>
public sealed class MasterMonitorConnectionsTests
{
    private readonly FakeMonitorNetworkAndMailbox _outside = new();
    private readonly MemorySocket _socket = new();
    private readonly MasterMonitorConnections _links;

    public MasterMonitorConnectionsTests()
    {
        _links = new MasterMonitorConnections(_outside, _outside, tls: null, new TrafficCounters());
        _links.Open(new OpenLink(1, new HostPort("10.0.0.1", 6379)));
    }

    [Fact]
    public void A_socket_that_connects_after_the_monitor_has_stopped_is_closed()
    {
        _links.CloseAll();
        Assert.Single(_outside.Connects)(new ConnectResult(_socket));
        Assert.True(_socket.IsClosed);
    }

    [Fact]
    public void A_socket_in_the_mailbox_of_a_monitor_that_stops_is_closed()
    {
        Assert.Single(_outside.Connects)(new ConnectResult(_socket));
        Assert.Single(_outside.Messages);
        Assert.False(_socket.IsClosed);
        _links.CloseAll();
        Assert.True(_socket.IsClosed);
    }

    private sealed class FakeMonitorNetworkAndMailbox : INetwork, IMailbox
    {
        public List<Action<ConnectResult>> Connects { get; } = [];

        public List<object> Messages { get; } = [];

        public void Post(object message) => Messages.Add(message);

        public void Connect(ConnectRequest request, Action<ConnectResult> done) => Connects.Add(done);

        public IListener Listen(string hosts, int port, int tlsPort, int backlog, TlsContext tls, Action<ConnectedSocket> accepted) =>
            throw new NotSupportedException();

        public IListener ListenUnix(string path, UnixFileMode permissions, string group, int backlog, Action<ConnectedSocket> accepted) =>
            throw new NotSupportedException();

        public void AreSameHost(string a, string b, TimeSpan retryFor, Action<bool> done) => throw new NotSupportedException();

        public void IsOwnHost(string host, Action<bool> done) => throw new NotSupportedException();

        public bool TryAtEndOfRound(Action action) => false;

        public bool CanResolve(string host) => false;
    }
}
