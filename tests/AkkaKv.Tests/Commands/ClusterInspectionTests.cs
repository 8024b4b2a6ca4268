using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>
/// Tests SHUTDOWN SAFE, HOTKEYS and Redis 8's flags in cluster mode. The master under test owns hash slots 0 to 8191, which include the keys hello (866) and
/// bar (5061).
/// </summary>
public sealed class ClusterInspectionTests : IDisposable
{
    private readonly TestNode _node = new(new ServerSettings { RedisVersion = RedisVersion.Redis88 });

    public ClusterInspectionTests()
    {
        var self = new ShardNode("10.0.0.1", 7001);
        _node.Engine.Cluster = new ClusterState("a", self);
        _node.Engine.Cluster.Learn(
            ClusterView.Unknown.With(SlotMap.Even(["a", "b"])).With(new Shard("a", 0, self, [])).With(new Shard("b", 0, new ShardNode("10.0.0.2", 7002), [])));
    }

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("SAFE", false, false)]
    [InlineData("SAFE", true, true)]
    [InlineData("SAFE FORCE", false, true)]
    [InlineData("FAILOVER", false, true)]
    public void A_safe_shutdown_does_not_stop_a_master_that_owns_slots(string options, bool isReplica, bool ends)
    {
        _node.Replication.IsReplica = isReplica;
        _node.Client.DoMany($"SHUTDOWN {options}".Split(' '));

        Assert.Equal(ends, _node.Server.ShutdownRequested is not null);
    }

    [Fact]
    public void Hot_keys_are_collected_in_the_selected_slots_only()
    {
        Assert.Equal("(error) ERR slot 9000 not handled by this node", _node.Line("HOTKEYS START METRICS 1 NET SLOTS 1 9000"));
        Assert.Equal("(error) ERR duplicate slot number", _node.Line("HOTKEYS START METRICS 1 NET SLOTS 2 1 1"));
        _node.Line("HOTKEYS START METRICS 1 NET SLOTS 3 866 2 1");
        _node.Line("GET hello");
        _node.Line("GET bar");

        string report = _node.Line("HOTKEYS GET");
        Assert.Contains("[[(integer) 1, (integer) 2], [(integer) 866]]", report, StringComparison.Ordinal);
        Assert.EndsWith("[\"hello\", (integer) 29]]]", report, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("INFO")]
    [InlineData("NODES")]
    [InlineData("SHARDS")]
    [InlineData("SLOTS")]
    public void The_cluster_is_described_while_the_data_are_loaded(string subcommand)
    {
        _node.Server.Loading = new LoadingProgressInfo(0, 0, 0);

        Assert.DoesNotContain("(error)", _node.Line($"CLUSTER {subcommand}"), StringComparison.Ordinal);
    }
}
