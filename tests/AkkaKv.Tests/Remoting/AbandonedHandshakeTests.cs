using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Remote;
using Akka.Remote.Transport;
using AkkaKv.Actors.Remoting;
using AkkaKv.Tests.Support;
using Google.Protobuf;

namespace AkkaKv.Tests.Remoting;

/// <summary>Tests connections between two nodes that one side abandons during the handshake.</summary>
public sealed class AbandonedHandshakeTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [Trait("Suite", "Slow")]
    public async Task A_peer_reaches_a_node_again_after_abandoning_a_second_connection(bool calledFirst, bool isClosed)
    {
        using var node = new TestNodeActorSystem();
        using var peer = new TestNodeActorSystem();
        node.Echo("echo");
        peer.Echo("echo");
        await (calledFirst ? node.At(peer, "echo") : peer.At(node, "echo")).Ask<string>("first", Deadline);

        using var abandoned = await CallAsync(node, inTheNameOf: peer);
        if (isClosed)
        {
            abandoned.Close();
        }

        await peer.AwaitAssertAsync(() => peer.At(node, "echo").Ask<string>("again", TimeSpan.FromSeconds(1)), Deadline);
    }

    [Fact]
    public async Task A_node_reaches_a_peer_again_after_abandoning_a_connection_that_the_peer_accepted()
    {
        using var node = new TestNodeActorSystem();
        using var peer = new TestNodeActorSystem();
        peer.Echo("echo");
        peer.Sys.EventStream.Subscribe(peer.TestActor, typeof(AssociatedEvent));

        // Simulates the cluster membership removing the peer's former process while a connection to it is being opened.
        node.At(peer, "echo").Tell("first", ActorRefs.NoSender);
        ((IRemoteActorRefProvider)((ExtendedActorSystem)node.Sys).Provider).Quarantine(peer.Address, uid: null);
        await peer.ExpectMsgAsync<AssociatedEvent>(Deadline);

        await node.AwaitAssertAsync(() => node.At(peer, "echo").Ask<string>("again", TimeSpan.FromSeconds(1)), Deadline);
    }

    [Fact]
    public async Task A_second_connection_to_a_node_closes_the_first()
    {
        using var node = new TestNodeActorSystem();
        using var peer = new TestNodeActorSystem(settings: "akka.remote.dot-netty.tcp.connection-timeout = 10m");
        var transport = new NodeTransport(node.Sys, node.Sys.Settings.Config.GetConfig("akka.remote.dot-netty.tcp"));
        await transport.Listen();
        try
        {
            var first = (NodeAssociation)await transport.Associate(peer.Address.WithProtocol("tcp"));
            var second = (NodeAssociation)await transport.Associate(peer.Address.WithProtocol("tcp"));

            first.ReadHandlerSource.SetResult(new ActorHandleEventListener(node.TestActor));
            second.ReadHandlerSource.SetResult(new ActorHandleEventListener(node.TestActor));
            await first.Ended.WaitAsync(Deadline);
            Assert.False(second.Ended.IsCompleted);
        }
        finally
        {
            await transport.Shutdown();
        }
    }

    [Fact]
    public async Task A_bare_acknowledgement_does_not_close_a_connection_that_is_no_longer_read()
    {
        using var node = new TestNodeActorSystem(settings: "akka.remote.system-message-ack-piggyback-timeout = 100ms");
        using var peer = new TestNodeActorSystem();
        peer.Echo("echo");
        await node.At(peer, "echo").Ask<string>("first", Deadline);
        using var second = await CallAsync(node, inTheNameOf: peer);
        using var deadline = new CancellationTokenSource(Deadline);
        byte[] acknowledgement;
        do
        {
            acknowledgement = await LengthPrefixedFrames.ReadAsync(second, lengthMax: 1000, deadline.Token);
        }
        while (acknowledgement[0] != 0x0A);

        using var received = new MemoryStream();
        await LengthPrefixedFrames.WriteAsync(received, acknowledgement, deadline.Token);
        received.Position = 0;
        var connection = new NodeAssociation(peer.Address, node.Address, received, frameLengthMax: 1000, Deadline, _ => { }) { IsOutbound = true };
        connection.OnInboundAccepted();
        connection.ReadHandlerSource.SetResult(new ActorHandleEventListener(peer.TestActor));

        await peer.ExpectMsgAsync<InboundPayload>(Deadline);
    }

    [Fact]
    public async Task A_connection_that_closes_right_after_the_handshake_fails_at_once()
    {
        using var node = new TestNodeActorSystem(settings: "akka.remote.dot-netty.tcp.connection-timeout = 10m");
        node.Sys.EventStream.Subscribe(node.TestActor, typeof(AssociationErrorEvent));
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var address = node.Address.WithPort(((IPEndPoint)listener.LocalEndpoint).Port);

        node.Sys.ActorSelection(new RootActorPath(address) / "user" / "echo").Tell("first");
        using var stream = new CloseAfterHandshakeStream(await listener.AcceptSocketAsync());
        await new NodeHandshake(TestNodeActorSystem.Secret, address.WithProtocol("tcp").ToString())
            .RespondAsync(stream, objection: null, CancellationToken.None);

        await node.ExpectMsgAsync<AssociationErrorEvent>(Deadline);
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task A_busy_peer_gets_longer_for_its_handshake_than_for_other_answers()
    {
        using var node = new TestNodeActorSystem();
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var address = node.Address.WithPort(((IPEndPoint)listener.LocalEndpoint).Port);
        using var deadline = new CancellationTokenSource(Deadline);

        node.Sys.ActorSelection(new RootActorPath(address) / "user" / "echo").Tell("first");
        using var stream = new NetworkStream(await listener.AcceptSocketAsync(), ownsSocket: true);
        node.Sys.EventStream.Subscribe(node.TestActor, typeof(AssociationErrorEvent));
        await node.ExpectNoMsgAsync(node.Sys.Settings.Config.GetTimeSpan("akka.remote.dot-netty.tcp.answer-timeout") + TimeSpan.FromSeconds(1));
        await new NodeHandshake(TestNodeActorSystem.Secret, address.WithProtocol("tcp").ToString()).RespondAsync(stream, objection: null, deadline.Token);

        Assert.NotEmpty(await LengthPrefixedFrames.ReadAsync(stream, lengthMax: 1000, deadline.Token));
    }

    /// <summary>Opens a connection as the peer's Akka.Remote would, and waits until the node has taken it.</summary>
    private static async Task<NetworkStream> CallAsync(TestNodeActorSystem node, TestNodeActorSystem inTheNameOf)
    {
        var events = node.CreateTestProbe();
        node.Sys.EventStream.Subscribe(events, typeof(AssociatedEvent));
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, node.Address.Port!.Value);
        var stream = new NetworkStream(socket, ownsSocket: true);
        await new NodeHandshake(TestNodeActorSystem.Secret, inTheNameOf.Address.WithProtocol("tcp").ToString())
            .InitiateAsync(stream, node.Address.WithProtocol("tcp").ToString(), CancellationToken.None);
        await LengthPrefixedFrames.WriteAsync(stream, Greeting(inTheNameOf), CancellationToken.None);
        await events.FishForMessageAsync<AssociatedEvent>(associated => associated.IsInbound, Deadline);
        return stream;
    }

    /// <summary>Akka.Remote's ASSOCIATE, with the sender's address and uid.</summary>
    private static byte[] Greeting(TestNodeActorSystem sender)
    {
        using var origin = new MemoryStream();
        using (var fields = new CodedOutputStream(origin))
        {
            fields.WriteRawTag(0x0A);
            fields.WriteString(sender.Address.System);
            fields.WriteRawTag(0x12);
            fields.WriteString(sender.Address.Host);
            fields.WriteRawTag(0x18);
            fields.WriteInt32(sender.Address.Port!.Value);
            fields.WriteRawTag(0x22);
            fields.WriteString("tcp");
        }

        return Field(
            0x12, [0x08, 0x01, .. Field(0x12, [.. Field(0x0A, origin.ToArray()), 0x11, .. BitConverter.GetBytes((long)AddressUidExtension.Uid(sender.Sys))])]);

        static byte[] Field(byte tag, byte[] value) => [tag, (byte)value.Length, .. value];
    }

    /// <summary>An empty frame ends a connection just like a disconnect, and can arrive in the same packet as the handshake's last frame.</summary>
    private sealed class CloseAfterHandshakeStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
    {
        private int _frameCount;

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            base.WriteAsync(++_frameCount == 2 ? (byte[])[.. buffer.Span, .. new byte[LengthPrefixedFrames.HeaderLength]] : buffer, cancellationToken);
    }
}
