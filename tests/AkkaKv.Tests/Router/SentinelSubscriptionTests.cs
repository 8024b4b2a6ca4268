using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Threading.Channels;
using AkkaKv.Cluster;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Router.Host;

namespace AkkaKv.Tests.Router;

public sealed class SentinelSubscriptionTests : IMailbox, IDisposable
{
    private const string Greeting = "*2\r\n$5\r\nHELLO\r\n$1\r\n3\r\n*2\r\n$9\r\nSUBSCRIBE\r\n$14\r\n+switch-master\r\n";
    private const string Question = "*3\r\n$8\r\nSENTINEL\r\n$6\r\nMASTER\r\n$1\r\nm\r\n*3\r\n$8\r\nSENTINEL\r\n$23\r\nGET-MASTER-ADDR-BY-NAME\r\n$1\r\nm\r\n";

    private readonly Channel<object> _posted = Channel.CreateUnbounded<object>();
    private readonly CancellationTokenSource _deadline = new(TimeSpan.FromSeconds(30));
    private readonly NetworkStream _sentinel;
    private readonly SentinelSubscription _subscription;

    public SentinelSubscriptionTests()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Connect(listener.LocalEndpoint);
        _sentinel = new NetworkStream(listener.AcceptSocket(), ownsSocket: true);
        _subscription = new SentinelSubscription(SystemSocket.Outgoing(socket, null), "m", this);
        _subscription.Begin();
    }

    void IMailbox.Post(object message) => _posted.Writer.TryWrite(message);

    public void Dispose()
    {
        _subscription.Close();
        _sentinel.Dispose();
        _deadline.Dispose();
    }

    [Fact]
    public async Task The_master_is_reported_with_its_epoch_and_asked_for_again_after_an_event()
    {
        await ExpectAsync(Greeting + Question);
        await SendAsync(Answer("10.0.0.1", "master", 7, named: "10.0.0.1") + ">3\r\n+message\r\n+");
        Assert.Equal(new MasterChanged("m", "10.0.0.1", 6379, 7), await _posted.Reader.ReadAsync(_deadline.Token));

        await SendAsync("+switch-master\r\n+m 10.0.0.1 6379 10.0.0.2 6379\r\n");
        await ExpectAsync(Question);
    }

    [Theory]
    [InlineData("10.0.0.2", "master")]
    [InlineData("10.0.0.1", "master,failover_in_progress")]
    public async Task The_former_master_is_not_reported_with_the_epoch_of_its_successor(string described, string flags)
    {
        await SendAsync(Answer(described, flags, 8, named: "10.0.0.1") + Answer(described, flags, 8, named: "10.0.0.2"));

        Assert.Equal(new MasterChanged("m", "10.0.0.2", 6379, 8), await _posted.Reader.ReadAsync(_deadline.Token));
    }

    [Fact]
    public async Task A_reply_that_is_too_long_ends_the_connection()
    {
        await SendAsync("$20000\r\n" + new string('x', 17_000));

        Assert.Equal(new SentinelLost("the reply is too long", WasConnected: true), await _posted.Reader.ReadAsync(_deadline.Token));
    }

    private static string Answer(string described, string flags, int epoch, string named) =>
        $"%5\r\n+name\r\n+m\r\n+ip\r\n+{described}\r\n+port\r\n+6379\r\n+flags\r\n+{flags}\r\n+config-epoch\r\n+{epoch}\r\n*2\r\n+{named}\r\n+6379\r\n";

    private ValueTask SendAsync(string text) => _sentinel.WriteAsync(Encoding.ASCII.GetBytes(text), _deadline.Token);

    private async Task ExpectAsync(string text)
    {
        var received = new byte[text.Length];
        await _sentinel.ReadExactlyAsync(received, _deadline.Token);
        Assert.Equal(text, Encoding.ASCII.GetString(received));
    }
}
