using System.Net;
using System.Net.Sockets;
using System.Text;
using Akka.Actor;
using Akka.Remote.Transport;
using AkkaKv.Actors.Remoting;
using AkkaKv.Cluster;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Remoting;

/// <summary>Tests heartbeats that bypass Akka.Remote but share one connection with its messages.</summary>
public sealed class HeartbeatLinkTests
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
        var link = HeartbeatLinks.Of(a.Sys).To(b.Address);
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
    public async Task A_frame_that_is_malformed_or_meant_for_a_former_actor_is_dropped_without_affecting_others()
    {
        using var node = new TestNodeActorSystem();
        node.Forward("target");
        var actor = await node.Sys.ActorSelection("/user/target").ResolveOne(Deadline);
        var frames = new HeartbeatFrames((ExtendedActorSystem)node.Sys, node.Address);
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
        var link = HeartbeatLinks.Of(node.Sys).To(node.Address);
        var connection = new NodeAssociation(node.Address, node.Address, sent, frameLengthMax: 1000, Deadline, _ => { }, link);
        link.OnUsed(connection);

        link.At("source").Tell(Beat(1), source);
        using (HeartbeatBatch.Open())
        {
            Assert.True(connection.TryWriteHeartbeat("target", 0, Beat(2), source));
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
        var link = HeartbeatLinks.Of(node.Sys).To(address);
        var connection = new NodeAssociation(node.Address, address, near.GetStream(), frameLengthMax: 1000, TimeSpan.FromMilliseconds(10), _ => { }, link);
        connection.ReadHandlerSource.SetResult(new ActorHandleEventListener(node.TestActor));
        link.OnUsed(connection);
        await LengthPrefixedFrames.WriteAsync(far.GetStream(), HeartbeatFrames.Offer, CancellationToken.None);
        await node.AwaitConditionAsync(() => Task.FromResult(connection.TakesHeartbeats), Deadline, TimeSpan.FromMilliseconds(10));

        link.At("target").Tell(Beat(1), ActorRefs.NoSender);

        await connection.Ended.WaitAsync(Deadline);
    }

    private static LeaseReturned Beat(int number) => new("mymaster", "run", number);
}
