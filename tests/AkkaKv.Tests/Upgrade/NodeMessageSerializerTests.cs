using Akka.Actor;
using AkkaKv.Actors.Messages;
using AkkaKv.Actors.Upgrade;
using AkkaKv.Cluster;
using AkkaKv.Cluster.Upgrade;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Upgrade;

/// <summary>Messages between nodes survive serialisation, and unknown or damaged input is refused.</summary>
public sealed class NodeMessageSerializerTests : IDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("serializer");
    private readonly NodeMessageSerializer _serializer;

    public NodeMessageSerializerTests() => _serializer = new NodeMessageSerializer((ExtendedActorSystem)_system);

    public static TheoryData<NodeMessage> Messages { get; } =
    [
        new DataNodeStatus("10.0.0.1", 6379, new string('a', 40), false, "10.0.0.2", 6380, true, long.MaxValue, 100),
        new DataNodeStatus("::1", 1, "", true, "", 0, false, 0, 0),
        new DataNodeStatus("10.0.0.1", 6379, new string('a', 40), true, "", 0, false, 5,
            100) { MayDiffer = true, Quorum = "epoch=3,whole=1,name=10.0.0.1:6379,members=10.0.0.1:6379 10.0.0.2:6379" },
        new DataNodeStatus("10.0.0.1", 6379, "", true, "", 0, false, 5, 100) { Hostname = "db-1.example", NodeTimeoutMs = 5_000 },
        new DataNodeStatus("10.0.0.1", 6379, "", true, "", 0, false, 5, 100) { Zone = "north" },
        new DataNodeStatus("10.0.0.1", 6379, "", true, "", 0, false, 5, 100) { Zone = "" },
        new ShardLoadReport(new ShardLoad("shard1", 1L << 40, 30_000) { IsIndivisible = true }),
        new RebalanceRequest(new RebalanceMove("shard1", "shard2", 0.25), 7),
        new RebalanceRequest(new RebalanceMove("shard1", "shard2", 0.25) { Weights = new ShardLoadWeights(0.125, 0.375, 0.5) }, 7),
        new MasterChanged("mymaster", "db-1.example", 65535, 42),
        new MasterChanged("mymaster", "db-1.example", 65535, 42) { ClusterId = new string('c', 32) },
        new UpcomingHandoverAnnouncement("mymaster"),
        new SlotMapRequest(),
        new SlotMapResponse(SlotMap.Even(["shard1", "shard2"])),
        new SentinelViewRequest(),
        new SentinelViewRequest { OutlookVersion = 1 },
        new SentinelViewResponse("{\"masters\":[],\"events\":[\"\u00e4\"]}"),
        new SentinelViewResponse(new string(' ', 300_000)),
        new MembershipRequest(-5) { IsStranger = true },
        new NotInThisClusterReply(new ClusterMergePriority(2, 7, "10.0.0.1:7000"), -5),
        new QuorumNodesUpdate("shard1", "10.0.0.1:6379 10.0.0.2:6379"),
        new ShutdownPermissionRequest("10.0.0.1", 6379, "shard1", 1_200),
        new ShutdownPermissionResponse(NodeStopDecision.GoAndRelease),
    ];

    [Theory]
    [MemberData(nameof(Messages))]
    [Trait("Suite", "Slow")]
    public void A_message_comes_back_as_it_was(NodeMessage message) =>
        Assert.Equal(message, _serializer.FromBinary(_serializer.ToBinary(message), _serializer.Manifest(message)));

    [Fact]
    public void An_announcement_comes_back_with_its_roles()
    {
        var announcement = new NodeAnnouncement(["data", "sentinel"], "10.0.0.1", 6379, new string('b', 40), "mymaster") { Zone = "a" };

        var back = Assert.IsType<NodeAnnouncement>(_serializer.FromBinary(_serializer.ToBinary(announcement), _serializer.Manifest(announcement)));

        Assert.Equal(announcement.Roles.AsEnumerable(), back.Roles.AsEnumerable());
        Assert.Equal(announcement with { Roles = back.Roles }, back);
    }

    [Fact]
    public void Remembered_cluster_state_follows_the_announcement_layout_of_earlier_versions()
    {
        var earlier = new NodeAnnouncement(["data"], "10.0.0.1", 6379, "", "shard1") { ViewDigest = 5 };
        var announcement = earlier with
        {
            ClusterId = ClusterIds.Pending,
            Witness = new NodeBootstrapReport("shard1", 3, HasQuorum: true, 7),
            AsksForSettings = true,
            SupportedLevel = 4,
            ReadyLevel = 3,
            KeepsLevelBack = true,
            FeatureLevel = 2,
            Zone = "a",
        };

        var back = Assert.IsType<NodeAnnouncement>(_serializer.FromBinary(_serializer.ToBinary(announcement), _serializer.Manifest(earlier)));

        Assert.Equal(announcement with { Roles = back.Roles }, back);

        // The previous release stops reading before the copy in the new form.
        var known = _serializer.ToBinary(announcement)[..^MessageSerializer.Write(announcement).Length];
        back = Assert.IsType<NodeAnnouncement>(_serializer.FromBinary(known, _serializer.Manifest(earlier)));
        Assert.Equal(announcement with { Roles = back.Roles, SupportedLevel = 1, ReadyLevel = 1, FeatureLevel = 1, KeepsLevelBack = false }, back);
    }

    [Fact]
    public void Settings_survive_a_round_trip_argument_by_argument()
    {
        var told = new ClusterSettingsReply(
            [["CONFIG"u8.ToArray(), "SET"u8.ToArray(), "save"u8.ToArray(), []], ["ACL"u8.ToArray(), "DELUSER"u8.ToArray(), [0xff]]]);
        Assert.Equal(
            told.Requests, Assert.IsType<ClusterSettingsReply>(_serializer.FromBinary(_serializer.ToBinary(told), _serializer.Manifest(told))).Requests);
    }

    [Fact]
    public void A_report_of_reachable_members_survives_a_round_trip()
    {
        var reached = new ReachableMembersReport([7, -5]);

        Assert.Equal(
            reached.Uids, Assert.IsType<ReachableMembersReport>(_serializer.FromBinary(_serializer.ToBinary(reached), _serializer.Manifest(reached))).Uids);
    }

    [Fact]
    public void A_shards_update_survives_a_round_trip()
    {
        var shard = new Shard("shard1", 7, new ShardNode("10.0.0.1", 6379), [new ShardNode("::1", 6380) { IsDown = true }]);
        var told = new ShardLayoutUpdate(
            SlotMap.Even(["shard1", "shard2"]), [shard with { Name = "shard2", Replicas = [] }, shard with { Hostnames = ["db-1.example", ""] }]);
        var back = Assert.IsType<ShardLayoutUpdate>(_serializer.FromBinary(_serializer.ToBinary(told), _serializer.Manifest(told)));
        Assert.Equal(told.Map, back.Map);
        Assert.Equal(told.Shards, back.Shards);
        Assert.False(back.IsWhole);
        Assert.Equal("pending", Assert.IsType<ShardLayoutUpdate>(
            _serializer.FromBinary(_serializer.ToBinary(told with { ClusterId = "pending" }), _serializer.Manifest(told))).ClusterId);
        Assert.True(
            Assert.IsType<ShardLayoutUpdate>(_serializer.FromBinary(_serializer.ToBinary(told with { IsWhole = true }), _serializer.Manifest(told))).IsWhole);
        var plain = new ShardLayoutUpdate(told.Map, [shard]) { IsWhole = true };
        var ofEarlierVersion = Assert.IsType<ShardLayoutUpdate>(_serializer.FromBinary(_serializer.ToBinary(plain)[..^2], _serializer.Manifest(told)));
        Assert.Equal((false, shard), (ofEarlierVersion.IsWhole, ofEarlierVersion.Shards.Single()));
        var assignment = new ShardAssignmentNotice("shard3", [shard.Master, new ShardNode("::1", 6380)]);
        var decoded = Assert.IsType<ShardAssignmentNotice>(_serializer.FromBinary(_serializer.ToBinary(assignment), _serializer.Manifest(assignment)));
        Assert.Equal("shard3", decoded.ShardName);
        Assert.Equal(assignment.Nodes, decoded.Nodes);
        Assert.Equal("pending", Assert.IsType<ShardAssignmentNotice>(
            _serializer.FromBinary(_serializer.ToBinary(assignment with { ClusterId = "pending" }), _serializer.Manifest(assignment))).ClusterId);
        Assert.Null(Assert.IsType<ShardLayoutUpdate>(_serializer.FromBinary(_serializer.ToBinary(told with { Map = null }), _serializer.Manifest(told))).Map);

        var announcement = new NodeAnnouncement(["data"], "10.0.0.1", 6379, "", "shard1") { ViewDigest = -3 };
        Assert.Equal(
            -3, Assert.IsType<NodeAnnouncement>(_serializer.FromBinary(_serializer.ToBinary(announcement), _serializer.Manifest(announcement))).ViewDigest);

        var message = new MessagePublished([1, 2], [], "shard1", AtReplica: true);
        var heard = Assert.IsType<MessagePublished>(_serializer.FromBinary(_serializer.ToBinary(message), _serializer.Manifest(message)));
        Assert.Equal([1, 2], heard.Channel);
        Assert.Equal((0, "shard1"), (heard.Payload.Length, heard.ShardName));
    }

    [Fact]
    public void An_unknown_manifest_is_refused() =>
        Assert.Throws<ArgumentException>(() => _serializer.FromBinary([], "System.Diagnostics.Process"));

    [Fact]
    public void A_truncated_message_is_refused()
    {
        var message = new MasterChanged("mymaster", "10.0.0.1", 6379, 1);
        var bytes = _serializer.ToBinary(message);

        for (var length = 0; length < bytes.Length; length++)
        {
            Assert.Throws<EndOfStreamException>(() => _serializer.FromBinary(bytes[..length], _serializer.Manifest(message)));
        }
    }

    [Fact]
    public void More_roles_than_there_can_be_are_refused_before_any_is_read() =>
        Assert.Throws<InvalidDataException>(() => _serializer.FromBinary([255], "node-announcement/1"));

    public void Dispose() => _system.Terminate().Wait();
}
