using System.Net;
using System.Net.Sockets;
using System.Text;
using Akka.Actor;
using Akka.Remote.Transport;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Remoting;
using AkkaKv.Cluster;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Remoting;

/// <summary>Tests messages that bypass Akka.Remote but share one connection with its messages.</summary>
public sealed class DirectLinkTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task Heartbeats_eventually_bypass_remoting_and_never_overtake_its_messages()
    {
        // Run Akka.Remote on the default thread pool, so that its messages are sure to be slower than the heartbeats that bypass it.
        using var a = new TestNodeActorSystem(settings: "akka.remote.use-dispatcher = akka.actor.default-dispatcher");
        using var b = new TestNodeActorSystem();
        a.Forward("source");
        b.Forward("target");
        var source = await a.Sys.ActorSelection("/user/source").ResolveOne(Deadline);
        var link = DirectLinks.Of(a.Sys).To(b.Address);
        var target = link.At("target");
        await a.AwaitConditionAsync(
            async () =>
            {
                var wasDirect = link.IsDirect;
                target.Tell(Beat(0), source);
                await b.ExpectMsgAsync(Beat(0), Deadline);
                return wasDirect;
            },
            Deadline,
            TimeSpan.FromMilliseconds(100));
        Assert.True(link.IsDirect);
        b.LastSender.Tell("answer");
        await a.ExpectMsgAsync("answer", Deadline);

        List<object> messages = [.. Enumerable.Range(1, 200).Select(number => number % 5 == 0 ? (object)number : Beat(number))];
        messages.ForEach(message => target.Tell(message, source));

        foreach (var message in messages)
        {
            await b.ExpectMsgAsync(message, Deadline);
        }
    }

    [Fact]
    public async Task A_link_that_is_never_quiet_for_a_round_trip_bypasses_remoting_too_and_keeps_the_order()
    {
        using var a = new TestNodeActorSystem();
        using var b = new TestNodeActorSystem();
        b.Sys.ActorOf(Props.Create(() => new EchoActor()).WithDispatcher(ActorSystemConfiguration.MonitorDispatcher), "echo");
        var link = DirectLinks.Of(a.Sys).To(b.Address);
        var observer = a.TestActor;

        // Both actors run on the thread that reads the connection, so a new message is always sent before the answer to a probe arrives.
        var source = a.Sys.ActorOf(Props.Create(() => new BusyActor(link, observer)).WithDispatcher(ActorSystemConfiguration.MonitorDispatcher), "source");
        await a.ExpectMsgAsync("direct and in order", Deadline);

        // A message that is no heartbeat must not send the link back to Akka.Remote.
        link.At("nobody").Tell(new SlotMapRequest(), source);
        Assert.True(link.IsDirect);
    }

    [Fact]
    public async Task A_frame_for_a_name_reaches_the_actor_that_has_the_name_now()
    {
        using var node = new TestNodeActorSystem();
        node.Forward("target");
        var first = await node.Sys.ActorSelection("/user/target").ResolveOne(Deadline);
        var frames = new DirectFrames((ExtendedActorSystem)node.Sys, node.Address);
        frames.Deliver(frames.Encode("target", uid: 0, Beat(1), first));
        await node.ExpectMsgAsync(Beat(1), Deadline);

        await first.GracefulStop(Deadline);
        await node.AwaitAssertAsync(() => node.Forward("target"), Deadline);
        frames.Deliver(frames.Encode("target", uid: 0, Beat(2), first));

        await node.ExpectMsgAsync(Beat(2), Deadline);
    }

    [Fact]
    public async Task A_frame_that_is_malformed_or_meant_for_a_former_actor_is_dropped_without_affecting_others()
    {
        using var node = new TestNodeActorSystem();
        node.Forward("target");
        var actor = await node.Sys.ActorSelection("/user/target").ResolveOne(Deadline);
        var frames = new DirectFrames((ExtendedActorSystem)node.Sys, node.Address);
        var whole = frames.Encode("target", actor.Path.Uid, Beat(1), actor)!;

        for (var length = 1; length < whole.Length; length++)
        {
            frames.Deliver(whole.AsSpan(0, length));
        }

        frames.Deliver(Encoding.UTF8.GetBytes("\0target#0 target#0 7002 of-a-later-version/1\n"));
        frames.Deliver(frames.Encode("target", actor.Path.Uid ^ 1, Beat(2), actor));
        frames.Deliver(frames.Encode("target", actor.Path.Uid, Beat(3), actor));

        await node.ExpectMsgAsync(Beat(3), Deadline);
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task Batched_heartbeats_are_sent_when_the_batch_ends_and_bypass_remoting_only_if_the_peer_supports_it()
    {
        using var node = new TestNodeActorSystem();
        node.Forward("source");
        var source = await node.Sys.ActorSelection("/user/source").ResolveOne(Deadline);
        using var sent = new MemoryStream();
        var link = DirectLinks.Of(node.Sys).To(node.Address);
        var connection = new NodeAssociation(node.Address, node.Address, sent, frameLengthMax: 1000, Deadline, _ => { }, link);
        link.OnUsed(connection);

        link.At("source").Tell(Beat(1), source);
        using (DirectFrameBatch.Open())
        {
            Assert.True(connection.TryWriteDirect("target", 0, Beat(2), source));
            Assert.Equal(0, sent.Length);
        }

        Assert.NotEqual(0, sent.Length);
        await node.ExpectMsgAsync(Beat(1), Deadline);
    }

    [Fact]
    public async Task A_connection_that_stays_open_while_remoting_gets_no_answer_is_closed()
    {
        using var node = new TestNodeActorSystem();
        using var deaf = new TcpListener(IPAddress.Loopback, 0);
        deaf.Start();
        using var near = new TcpClient();
        await near.ConnectAsync((IPEndPoint)deaf.LocalEndpoint);
        using var far = await deaf.AcceptTcpClientAsync();
        var address = node.Address.WithPort(((IPEndPoint)deaf.LocalEndpoint).Port);
        var link = DirectLinks.Of(node.Sys).To(address);
        var connection = new NodeAssociation(node.Address, address, near.GetStream(), frameLengthMax: 1000, TimeSpan.FromMilliseconds(10), _ => { }, link);
        connection.ReadHandlerSource.SetResult(new ActorHandleEventListener(node.TestActor));
        link.OnUsed(connection);
        await LengthPrefixedFrames.WriteAsync(far.GetStream(), DirectFrames.Offer, CancellationToken.None);
        await node.AwaitConditionAsync(() => Task.FromResult(connection.TakesDirectFrames), Deadline, TimeSpan.FromMilliseconds(10));

        link.At("target").Tell(Beat(1), ActorRefs.NoSender);

        await connection.Ended.WaitAsync(Deadline);
    }

    private static LeaseReturned Beat(int number) => new("mymaster", "run", number);

    private sealed class EchoActor : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }

    /// <summary>Sends a message for each echo until the link is direct, and then reports whether all came back in order.</summary>
    private sealed class BusyActor(DirectLink link, IActorRef observer) : UntypedActor
    {
        private const int InFlight = 20;

        private readonly ICanTell _echo = link.At("echo");
        private int _sent;
        private int _received;

        protected override void PreStart()
        {
            while (_sent < InFlight)
            {
                _echo.Tell(Beat(_sent++), Self);
            }
        }

        protected override void OnReceive(object message)
        {
            if (!message.Equals(Beat(_received++)))
            {
                observer.Tell($"out of order: {message}");
            }
            else if (!link.IsDirect)
            {
                _echo.Tell(Beat(_sent++), Self);
            }
            else if (_received == _sent)
            {
                observer.Tell("direct and in order");
            }
        }
    }
}
