using System.Net;
using System.Net.Sockets;
using AkkaKv.Network;
using AkkaKv.Network.Tls;

namespace AkkaKv.Tests.Node;

/// <summary>A pair of sockets has no source port, which tells it from a TCP connection.</summary>
public sealed class InProcessPortsTests : IDisposable
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    private readonly TaskCompletionSource<ConnectedSocket> _accepted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly IListener _listener;

    public InProcessPortsTests()
    {
        _listener = SystemNetwork.Instance.Listen("127.0.0.1", port: 0, tlsPort: 0, backlog: 10, new TlsContext(new TlsSettings()), _accepted.SetResult);
        _listener.Start();
    }

    private IPEndPoint Port => _listener.EndPoints[0];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_a_request_that_allows_it_stays_in_the_process(bool mayStay)
    {
        var result = await ConnectAsync(new ConnectRequest("127.0.0.1", Port.Port) { MayStayInProcess = mayStay });

        Assert.True(result.IsConnected, result.Error?.Message);
        using var outgoing = result.Socket;
        using var incoming = await _accepted.Task.WaitAsync(Deadline);
        Assert.Equal(mayStay && OperatingSystem.IsLinux(), incoming.RemoteEndPoint.Port == 0);
        Assert.Equal(Port, outgoing.RemoteEndPoint);
        Assert.Equal(Port, incoming.LocalEndPoint);
        Assert.False(incoming.IsUnix);
    }

    [Fact]
    public async Task The_same_port_at_another_address_is_reached_over_TCP()
    {
        // Every machine of a cluster has the same ports. Only Linux has a second loopback address without any setup.
        var address = OperatingSystem.IsLinux() ? IPAddress.Parse("127.0.0.2") : IPAddress.IPv6Loopback;
        using var other = new TcpListener(address, Port.Port);
        other.Start();

        var result = await ConnectAsync(new ConnectRequest($"{address}", Port.Port) { MayStayInProcess = true });

        Assert.True(result.IsConnected, result.Error?.Message);
        using var outgoing = result.Socket;
        using var incoming = await other.AcceptSocketAsync().WaitAsync(Deadline);
        Assert.Equal(outgoing.LocalEndPoint, incoming.RemoteEndPoint);
        Assert.False(_accepted.Task.IsCompleted);
    }

    [Fact]
    public async Task A_closed_port_is_no_longer_offered()
    {
        var request = new ConnectRequest("127.0.0.1", Port.Port) { MayStayInProcess = true };
        _listener.Dispose();

        Assert.Null(await InProcessPorts.TryConnectAsync(request));
    }

    public void Dispose() => _listener.Dispose();

    private static Task<ConnectResult> ConnectAsync(ConnectRequest request)
    {
        var answer = new TaskCompletionSource<ConnectResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        SystemNetwork.Instance.Connect(request, answer.SetResult);
        return answer.Task.WaitAsync(Deadline);
    }
}
