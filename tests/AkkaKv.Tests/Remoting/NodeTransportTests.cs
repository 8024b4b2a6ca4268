using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Tls;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Remoting;

/// <summary>Tests actor systems that communicate over the node transport, and untrusted connections to its port.</summary>
public sealed class NodeTransportTests : IDisposable
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    private readonly List<TestNodeActorSystem> _systems = [];

    public void Dispose() => _systems.ForEach(system => system.Dispose());

    [Fact]
    public async Task Ten_thousand_messages_arrive_in_their_order()
    {
        var (a, b) = (Start(), Start());
        b.Forward("target");

        for (var i = 0; i < 10_000; i++)
        {
            a.At(b, "target").Tell(i);
        }

        for (var i = 0; i < 10_000; i++)
        {
            Assert.Equal(i, await b.ExpectMsgAsync<int>(Deadline));
        }
    }

    [Fact]
    public async Task A_megabyte_message_arrives_and_an_oversized_one_is_logged_and_dropped_without_affecting_the_next()
    {
        var (a, b) = (Start(), Start("akka.remote.dot-netty.tcp.maximum-frame-size = 2MB"));
        a.Echo("echo");
        b.Echo("echo");
        var large = new string('x', 1_000_000);
        Assert.Equal(large, await b.At(a, "echo").Ask<string>(large, Deadline));

        var errors = b.CreateTestProbe();
        b.Sys.EventStream.Subscribe(errors, typeof(Error));
        b.At(a, "echo").Tell(new string('x', 3_000_000));

        await errors.FishForMessageAsync<Error>(error => error.ToString().Contains("oversized payload", StringComparison.OrdinalIgnoreCase), Deadline);
        Assert.Equal("next", await b.At(a, "echo").Ask<string>("next", Deadline));
    }

    [Fact]
    public async Task A_node_with_the_wrong_secret_is_refused_and_keeps_running()
    {
        var (right, wrong) = (Start(), Start(secret: "another-secret"));
        right.Echo("echo");
        wrong.Echo("echo");
        var refusals = wrong.CreateTestProbe();
        wrong.Sys.EventStream.Subscribe(refusals, typeof(AssociationErrorEvent));

        await Assert.ThrowsAsync<AskTimeoutException>(() => wrong.At(right, "echo").Ask<string>("let me in", TimeSpan.FromMilliseconds(300)));

        var refusal = await refusals.ExpectMsgAsync<AssociationErrorEvent>(Deadline);
        Assert.Contains("the secure cookies differ", refusal.Cause.GetBaseException().Message);
        Assert.Equal("here", await wrong.Sys.ActorSelection("/user/echo").Ask<string>("here", Deadline));
    }

    [Theory]
    [InlineData("old-secret")]
    [InlineData("new-secret")]
    public async Task During_a_rotation_the_first_message_to_and_from_a_node_with_one_secret_arrives(string secret)
    {
        var both = Start(rotating: new RotatingSecret(new CurrentAndPreviousSecret("new-secret", "old-secret")));
        var (called, caller) = (Start(secret: secret), Start(secret: secret));
        both.Echo("echo");
        called.Echo("echo");

        Assert.Equal("out", await both.At(called, "echo").Ask<string>("out", Deadline));
        Assert.Equal("in", await caller.At(both, "echo").Ask<string>("in", Deadline));
    }

    [Fact]
    public async Task After_a_rotation_the_old_secret_opens_no_link_and_open_links_stay()
    {
        var secret = new RotatingSecret(TestNodeActorSystem.Secret);
        var (node, early, late) = (Start(rotating: secret), Start(), Start());
        node.Echo("echo");
        Assert.Equal("before", await early.At(node, "echo").Ask<string>("before", Deadline));

        secret.Change(new CurrentAndPreviousSecret("new-secret"));

        late.Sys.EventStream.Subscribe(late.TestActor, typeof(AssociationErrorEvent));
        late.At(node, "echo").Tell("let me in", ActorRefs.NoSender);
        Assert.Contains("the secure cookies differ", (await late.ExpectMsgAsync<AssociationErrorEvent>(Deadline)).Cause.GetBaseException().Message);
        Assert.Equal("after", await early.At(node, "echo").Ask<string>("after", Deadline));
    }

    /// <summary>
    /// A failed outgoing handshake must not stop the node. With Akka.NET's built-in transport and TLS, it shuts down the node that opened the connection.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_peer_that_closes_every_connection_does_no_harm(bool tls)
    {
        using var authority = new TestCertificateAuthority();
        using var stranger = new TcpListener(IPAddress.Loopback, 0);
        stranger.Start();
        var node = Start(tls: tls ? Tls(authority) : null);
        node.Echo("echo");
        var address = new Address(node.Address.Protocol, "nodes", "127.0.0.1", ((IPEndPoint)stranger.LocalEndpoint).Port);

        for (var call = 0; call < 3; call++)
        {
            var hungUp = Task.Run(async () => (await stranger.AcceptSocketAsync()).Dispose());
            while (!hungUp.IsCompleted)
            {
                node.Sys.ActorSelection(new RootActorPath(address) / "user" / "echo").Tell("are you there?");
                await Task.WhenAny(hungUp, Task.Delay(50));
            }
            await hungUp;
        }

        Assert.False(node.Sys.WhenTerminated.IsCompleted);
        Assert.Equal("here", await node.Sys.ActorSelection("/user/echo").Ask<string>("here", Deadline));
    }

    [Fact]
    public async Task With_TLS_nodes_of_the_same_CA_connect_and_a_node_of_another_CA_is_refused_with_the_reason()
    {
        using var ours = new TestCertificateAuthority();
        using var theirs = new TestCertificateAuthority();
        var (a, b, stranger) = (Start(tls: Tls(ours)), Start(tls: Tls(ours)), Start(tls: Tls(theirs) with { CaFile = ours.CaFile }));
        b.Echo("echo");
        var refusals = stranger.CreateTestProbe();
        stranger.Sys.EventStream.Subscribe(refusals, typeof(AssociationErrorEvent));

        var large = new string('x', 200_000);
        Assert.Equal(large, await a.At(b, "echo").Ask<string>(large, Deadline));
        stranger.At(b, "echo").Tell("let me in");

        var refusal = await refusals.ExpectMsgAsync<AssociationErrorEvent>(Deadline);
        Assert.Contains("the certificate is missing or not trusted", refusal.Cause.GetBaseException().Message);
    }

    [Fact]
    public async Task Idle_unauthenticated_connections_do_not_block_other_nodes()
    {
        var (a, b) = (Start(), Start());
        b.Echo("echo");
        var silent = new List<TcpClient>();
        try
        {
            for (var i = 0; i < 300; i++)
            {
                silent.Add(new TcpClient());
                await silent[^1].ConnectAsync(IPAddress.Loopback, b.Address.Port!.Value);
            }

            Assert.Equal("hello", await a.At(b, "echo").Ask<string>("hello", Deadline));
        }
        finally
        {
            silent.ForEach(client => client.Dispose());
        }
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task A_node_that_has_started_again_is_reached_at_its_old_address()
    {
        var a = Start();
        var old = Start();
        old.Echo("echo");
        Assert.Equal("first", await a.At(old, "echo").Ask<string>("first", Deadline));
        old.Dispose();
        _systems.Remove(old);

        var young = Start(port: old.Address.Port!.Value);
        young.Echo("echo");

        // Retry until the restarted node answers, because a message is lost if it is sent while the node's address is still considered dead.
        var answer = "";
        using var deadline = new CancellationTokenSource(Deadline);
        while (answer.Length == 0)
        {
            deadline.Token.ThrowIfCancellationRequested();
            answer = await a.At(young, "echo").Ask<string>("second", TimeSpan.FromMilliseconds(500))
                .ContinueWith(asked => asked.IsCompletedSuccessfully ? asked.Result : "");
        }
        Assert.Equal("second", answer);
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task A_node_that_expects_heartbeats_keeps_its_idle_connection_to_one_that_sends_none()
    {
        var (older, newer) = (Start("akka.remote.transport-failure-detector { heartbeat-interval = 200ms, acceptable-heartbeat-pause = 4s }"), Start());
        newer.Echo("echo");
        Assert.Equal("hello", await older.At(newer, "echo").Ask<string>("hello", Deadline));
        older.Sys.EventStream.Subscribe(older.TestActor, typeof(DisassociatedEvent));
        await older.ExpectNoMsgAsync(TimeSpan.FromSeconds(6));
    }

    [Fact]
    public void A_port_that_is_taken_is_an_error_that_names_the_reason()
    {
        var first = Start();

        var error = Assert.ThrowsAny<Exception>(() => Start(port: first.Address.Port!.Value));

        Assert.Equal(SocketError.AddressAlreadyInUse, Assert.IsAssignableFrom<SocketException>(error.GetBaseException()).SocketErrorCode);
    }

    private static TlsSettings Tls(TestCertificateAuthority authority) =>
        new() { CertFile = authority.Node.CertFile, KeyFile = authority.Node.KeyFile, CaFile = authority.CaFile };

    private TestNodeActorSystem Start(
        string settings = "", string secret = TestNodeActorSystem.Secret, TlsSettings? tls = null, int port = 0, RotatingSecret? rotating = null)
    {
        var system = new TestNodeActorSystem(secret, settings, tls, port, rotating: rotating);
        _systems.Add(system);
        return system;
    }
}
