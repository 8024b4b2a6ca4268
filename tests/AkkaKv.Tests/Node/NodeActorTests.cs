using Akka.Actor;
using AkkaKv.Actors.Node;
using AkkaKv.Cluster;
using AkkaKv.Network;
using AkkaKv.Node.Peers;
using AkkaKv.Slots;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Node;

/// <summary>Two nodes in a real cluster on loopback: messages from one node's actors reach the other's.</summary>
public sealed class NodeActorTests : IAsyncLifetime
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(20);

    private readonly TestNodeActorSystem _data = new(settings: "akka.cluster.roles = [data]");
    private readonly TestNodeActorSystem _sentinel = new(settings: "akka.cluster.roles = [sentinel]");
    private IActorRef _dataNode = null!;
    private IActorRef _sentinelNode = null!;

    public async Task InitializeAsync()
    {
        Akka.Cluster.Cluster.Get(_data.Sys).Join(_data.Address);
        await Akka.Cluster.Cluster.Get(_sentinel.Sys).JoinAsync(_data.Address).WaitAsync(Deadline);
        _dataNode = _data.Sys.ActorOf(
            NodeActor.Props(
                MachineServices.Real, new NodeAnnouncement(["data"], "10.0.0.1", 6379, "", ""), _data.TestActor, ActorRefs.Nobody, ActorRefs.Nobody),
            "node");
        _sentinelNode = _sentinel.Sys.ActorOf(
            NodeActor.Props(
                MachineServices.Real, new NodeAnnouncement(["sentinel"], "10.0.0.2", 26379, new string('a', 40), ""), ActorRefs.Nobody, _sentinel.TestActor,
                ActorRefs.Nobody), "node");
    }

    public Task DisposeAsync()
    {
        _data.Dispose();
        _sentinel.Dispose();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task A_sentinel_learns_the_identity_of_the_other_node() =>
        Assert.Equal(6379, (await _sentinel.FishForMessageAsync<NodeAnnouncement>(m => m.Roles.Contains("data"), Deadline)).Port);

    [Fact]
    public async Task A_router_without_a_slot_map_asks_the_sentinel_in_its_own_process()
    {
        using var process = new TestNodeActorSystem(settings: "akka.cluster.roles = [sentinel, gateway]");
        var self = new NodeAnnouncement(["sentinel", "gateway"], "10.0.0.3", 26379, new string('c', 40), "") { ViewDigest = 0 };

        process.Sys.ActorOf(NodeActor.Props(MachineServices.Real, self, ActorRefs.Nobody, process.TestActor, process.CreateTestProbe().Ref), "node");

        Assert.Equal(ClusterView.Unknown.Digest, (await process.FishForMessageAsync<NodeAnnouncement>(_ => true, Deadline)).ViewDigest);
    }

    [Fact]
    public async Task A_change_of_a_data_nodes_state_reaches_the_sentinel_without_being_asked_for()
    {
        await _sentinel.FishForMessageAsync<NodeAnnouncement>(_ => true, Deadline);
        var status = new DataNodeStatus("10.0.0.1", 6379, new string('b', 40), true, "", 0, false, 42, 100);

        _dataNode.Tell(status, _data.TestActor);

        Assert.Equal(status, await _sentinel.FishForMessageAsync<DataNodeStatus>(_ => true, Deadline));
    }

    [Fact]
    public async Task A_master_notice_reaches_the_keyspace_which_learns_whether_it_is_the_master()
    {
        await _sentinel.FishForMessageAsync<NodeAnnouncement>(_ => true, Deadline);

        _sentinelNode.Tell(new MasterChanged("mymaster", "10.0.0.1", 6379, 7), _sentinel.TestActor);
        _sentinelNode.Tell(new MasterChanged("mymaster", "10.0.0.3", 6380, 8), _sentinel.TestActor);

        Assert.True((await _data.FishForMessageAsync<MasterNamedBySentinel>(m => m.Change.ConfigEpoch == 7, Deadline)).IsSelf);
        Assert.False((await _data.FishForMessageAsync<MasterNamedBySentinel>(m => m.Change.ConfigEpoch == 8, Deadline)).IsSelf);
    }
}
