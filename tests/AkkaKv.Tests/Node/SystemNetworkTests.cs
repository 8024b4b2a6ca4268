using System.Net;
using System.Net.Sockets;
using AkkaKv.Network;

namespace AkkaKv.Tests.Node;

public sealed class SystemNetworkTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Connecting_reports_the_socket(bool hasTimeout, bool isLongLived)
    {
        using var listener = new TcpAcceptor(new IPEndPoint(IPAddress.Loopback, 0), 10, accepted => accepted.Dispose());
        var request = new ConnectRequest("127.0.0.1", listener.LocalEndPoint.Port)
        {
            Timeout = hasTimeout ? Deadline : null,
            IsLongLived = isLongLived,
        };

        var result = await Answer<ConnectResult>(done => SystemNetwork.Instance.Connect(request, done));

        Assert.True(result.IsConnected, result.Error?.Message);
        using var socket = result.Socket;
        Assert.Equal(listener.LocalEndPoint, socket.RemoteEndPoint);
    }

    [Fact]
    public async Task A_refusal_is_reported_as_such()
    {
        using var bound = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        bound.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var request = new ConnectRequest("127.0.0.1", ((IPEndPoint)bound.LocalEndPoint!).Port) { Timeout = Deadline };

        var result = await Answer<ConnectResult>(done => SystemNetwork.Instance.Connect(request, done));

        Assert.Equal(SocketError.ConnectionRefused, Assert.IsType<ConnectException>(result.Error).SocketErrorCode);
    }

    [Fact]
    public async Task Host_checks_return_false_for_a_name_that_is_too_long_to_resolve()
    {
        var name = new string('a', 300);

        Assert.False(await Answer<bool>(done => SystemNetwork.Instance.AreSameHost(name, "127.0.0.1", Deadline, done)));
        Assert.False(await Answer<bool>(done => SystemNetwork.Instance.IsOwnHost(name, done)));
    }

    private static Task<T> Answer<T>(Action<Action<T>> ask)
    {
        var answer = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        ask(answer.SetResult);
        return answer.Task.WaitAsync(Deadline);
    }

    [Fact]
    public async Task A_socket_thread_accepts_more_waiting_connections_than_one_round_takes()
    {
        const int Clients = 100;
        using var arrived = new SemaphoreSlim(0);
        using var listener = new TcpAcceptor(new IPEndPoint(IPAddress.Loopback, 0), Clients, accepted =>
        {
            accepted.Dispose();
            arrived.Release();
        });
        var clients = Enumerable.Range(0, Clients).Select(_ => new TcpClient("127.0.0.1", listener.LocalEndPoint.Port)).ToList();

        listener.StartOnSocketThread();

        foreach (var _ in clients)
        {
            Assert.True(await arrived.WaitAsync(TimeSpan.FromSeconds(30)));
        }

        clients.ForEach(client => client.Dispose());
    }
}
