using Akka.Actor;
using AkkaKv.Actors.Node;
using AkkaKv.Cluster;
using AkkaKv.DataNode.Peers;
using AkkaKv.Network;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Node;

/// <summary>Tests that the memory used by pub/sub messages in transit to another node is bounded.</summary>
public sealed class PublishRelayMemoryLimitTests
{
    private const int Megabyte = 1024 * 1024;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);

    [Fact]
    public void Messages_for_a_node_that_confirms_nothing_are_dropped_beyond_the_bound_until_it_does()
    {
        var window = new PublishFlowControl();
        Assert.Equal(PublishFlowControl.BytesMax / Megabyte, Enumerable.Range(0, 100).Count(_ => window.TrySend(Megabyte)));
        Assert.Equal(100 - (PublishFlowControl.BytesMax / Megabyte), window.TakeDropped());

        // Simulate the loss of the first probe, which asks the receiver to confirm the messages so far, by never answering it.
        Assert.NotNull(window.TakeProbe(again: false));
        Assert.Null(window.TakeProbe(again: false));
        window.Confirm(window.TakeProbe(again: true)!.Value);
        Assert.True(window.TrySend(Megabyte));
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task A_node_that_keeps_up_gets_more_than_the_bound()
    {
        using var sender = new TestNodeActorSystem(settings: "akka.cluster.roles = [sentinel]");
        using var receiver = new TestNodeActorSystem(settings: "akka.cluster.roles = [data]");
        Akka.Cluster.Cluster.Get(sender.Sys).Join(sender.Address);
        await Akka.Cluster.Cluster.Get(receiver.Sys).JoinAsync(sender.Address).WaitAsync(Deadline);
        var node = sender.Sys.ActorOf(NodeActor.Props(MachineServices.Real, new NodeAnnouncement(["sentinel"], "10.0.0.1", 1, "", ""), ActorRefs.Nobody,
            sender.TestActor, ActorRefs.Nobody), "node");
        receiver.Sys.ActorOf(NodeActor.Props(MachineServices.Real, new NodeAnnouncement(["data"], "10.0.0.2", 1, "", "b"), receiver.TestActor, ActorRefs.Nobody,
            ActorRefs.Nobody), "node");
        await sender.FishForMessageAsync<NodeAnnouncement>(_ => true, Deadline);

        // Retry until a published message gets through. The receiver's announcement can arrive before the cluster membership event, and no message is relayed
        // before that event.
        await receiver.AwaitAssertAsync(
            async () =>
            {
                node.Tell(new MessagePublished([1], [], "a", AtReplica: false), sender.TestActor);
                await receiver.FishForMessageAsync<MessagePublished>(_ => true, TimeSpan.FromSeconds(1));
            },
            Deadline);

        var message = new MessagePublished([1], new byte[Megabyte], "a", AtReplica: false);
        for (long sent = 0; sent < PublishFlowControl.BytesMax + (8 * Megabyte); sent += Megabyte)
        {
            node.Tell(message, sender.TestActor);
            Assert.Equal(Megabyte, (await receiver.FishForMessageAsync<MessagePublished>(received => received.Payload.Length > 0, Deadline)).Payload.Length);
        }
    }
}
