using AkkaKv.Engine.Cluster;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Tests the commands with which redis-cli --cluster create forms a cluster from new nodes.</summary>
public sealed class ClusterBootstrapCommandTests : IDisposable
{
    private static readonly ShardNode Self = new("10.0.0.1", 7001);

    private readonly TestNode _node = new();

    public ClusterBootstrapCommandTests()
    {
        var gathering = new ClusterBootstrap(Self, 17001, _node.NowMs) { IsAnnounced = true };
        var cluster = new ClusterState("", Self) { IsAssignedBySentinels = true, Bootstrap = gathering };
        cluster.Learn(gathering.View());
        _node.Engine.Cluster = cluster;
    }

    public void Dispose() => _node.Dispose();

    [Fact]
    public void A_new_node_is_empty_and_has_no_keys()
    {
        Assert.Contains("cluster_state:fail", _node.Line("CLUSTER INFO"));
        Assert.Contains("cluster_known_nodes:1", _node.Line("CLUSTER INFO"));
        Assert.Equal("(error) CLUSTERDOWN Hash slot not served", _node.Line("GET key"));
        Assert.Equal("OK", _node.Line("CLUSTER ADDSLOTSRANGE 0 16383"));
        Assert.Equal("(error) CLUSTERDOWN The cluster is down", _node.Line("GET key"));
        Assert.Contains("cluster_state:fail", _node.Line("CLUSTER INFO"));
        Assert.Contains("myself,master - 0 0 1 connected 0-16383", _node.Line("CLUSTER NODES"));
    }

    [Theory]
    [InlineData("ADDSLOTS 16384", "(error) ERR Invalid or out of range slot")]
    [InlineData("ADDSLOTS x", "(error) ERR Invalid or out of range slot")]
    [InlineData("ADDSLOTS 9 9", "(error) ERR Slot 9 specified multiple times")]
    [InlineData("ADDSLOTS 9 3", "(error) ERR Slot 3 is already busy")]
    [InlineData("ADDSLOTSRANGE 9 8", "(error) ERR start slot number 9 is greater than end slot number 8")]
    [InlineData("ADDSLOTSRANGE 9 10 11", "(error) ERR wrong number of arguments for 'cluster|addslotsrange' command")]
    [InlineData("DELSLOTS 3 4", "(error) ERR Slot 4 is already unassigned")]
    [InlineData("DELSLOTSRANGE 3 3", "OK")]
    [InlineData("FLUSHSLOTS", "OK")]
    [InlineData("SET-CONFIG-EPOCH 3", "OK")]
    [InlineData("SET-CONFIG-EPOCH -3", "(error) ERR Invalid config epoch specified: -3")]
    [InlineData("REPLICATE nobody", "(error) ERR Unknown node nobody")]
    [InlineData("GATHER nonsense", "(error) ERR syntax error")]
    public void Commands_answer_as_in_Redis(string command, string expected)
    {
        Assert.Equal("OK", _node.Line("CLUSTER ADDSLOTS 3"));
        Assert.Equal(expected, _node.Line($"CLUSTER {command}"));
    }

    [Fact]
    public void Nodes_exchange_their_lists_of_known_nodes()
    {
        var other = new NodeBootstrapState(new ShardNode("10.0.0.2", 7001), 17001, 5, [new SlotRange(0, 16383)], "");
        Assert.Contains("10.0.0.1 7001 17001", _node.Ask("CLUSTER", "GATHER", other.ToString()));
        Assert.Contains("10.0.0.2:7001@0 master - 0 0 1 connected 0-16383", _node.Line("CLUSTER NODES"));
        Assert.Equal("OK", _node.Line($"CLUSTER REPLICATE {other.Node.Id}"));
        Assert.Contains($"myself,slave {other.Node.Id}", _node.Line("CLUSTER NODES"));
        Assert.Equal("OK", _node.Line("CLUSTER REPLICATE NO ONE"));
        Assert.Contains("myself,master", _node.Line("CLUSTER NODES"));
        Assert.Contains("cluster_known_nodes:2", _node.Line("CLUSTER INFO"));
        Assert.Equal("OK", _node.Line($"CLUSTER REPLICATE {other.Node.Id}"));
        Assert.Equal("OK", _node.Line("CLUSTER RESET"));
        Assert.Contains("cluster_known_nodes:1", _node.Line("CLUSTER INFO"));
    }
}
