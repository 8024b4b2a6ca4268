using AkkaKv.Simulation.Clusters;
using AkkaKv.Slots;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A router of <c>akkakv start</c> is a cluster of one node to Cluster clients, and a standalone server to clients that detect the mode.</summary>
[Trait("Suite", "Core")]
public sealed class ClusterClientRouterTests(ITestOutputHelper output) : LiveRouterTestBase(output)
{
    [Fact]
    public void A_router_of_two_shards_names_itself_for_all_slots()
    {
        Form(6);
        var (host, port) = (Node(5).Address, SimulatedClusterTopology.RouterPort);
        var (client, id) = (ConnectRouter(Node(5)), new ShardNode(host, port).Id);

        Assert.Equal($"OK 0 16383 {host} {port} {id}  value", Send(client, "SET key value | CLUSTER SLOTS | GET key"));
        Assert.Equal($"{id} {host}:{port}@0 myself,master - 0 0 1 connected 0-16383\n", Ask(client, "CLUSTER", "NODES"));
        Assert.Equal(
            $"slots 0 16383 nodes id {id} port {port} ip {host} endpoint {host} role master replication-offset 0 health online",
            Send(client, "CLUSTER SHARDS"));
        Assert.Contains("cluster_enabled:0", Ask(client, "INFO"));
        Assert.StartsWith("cluster_state:ok\r\n", Ask(client, "CLUSTER", "INFO"));
        Assert.Contains("mode standalone", Send(client, "HELLO 3"));
        Assert.StartsWith($"0 16383 {host}", Send(client, "CLUSTER SLOTS"));
    }

    [Fact]
    public void Libraries_that_detect_the_mode_are_told_that_there_is_no_cluster()
    {
        Form(1);
        string[] handshakes =
        [
            "INFO | CLUSTER NODES", "INFO server | CLUSTER NODES", "SENTINEL MASTERS | CLUSTER SLOTS",
            "CLIENT SETINFO lib-name SE.Redis-aspnet | CLUSTER SLOTS", "CLIENT SETINFO LIB-NAME rueidis | CLUSTER SHARDS",
            "CLIENT SETINFO LIB-NAME valkey | CLUSTER SLOTS",
        ];
        Assert.All(handshakes, handshake => Assert.EndsWith(" ERR", Send(ConnectRouter(Node(1)), handshake)));
        Assert.StartsWith("OK 0 16383", Send(ConnectRouter(Node(1)), "CLIENT SETINFO LIB-NAME valkey-py | CLUSTER SLOTS"));
    }

    [Fact]
    public void The_reply_needs_a_login_and_the_right_to_the_command()
    {
        Form(1);
        var admin = ConnectRouter(Node(1));
        Assert.Equal("OK", Send(admin, "ACL SETUSER app on >secret ~* +@all -cluster|slots"));
        Assert.Equal("OK", Send(admin, "ACL SETUSER default resetpass >other"));

        var client = ConnectRouter(Node(1));
        Assert.StartsWith("NOAUTH", Send(client, "CLUSTER SLOTS"));
        Assert.StartsWith("OK NOPERM", Send(client, "AUTH app secret | CLUSTER SLOTS"));
        Assert.StartsWith("OK 0 16383", Send(ConnectRouter(Node(1)), "AUTH other | CLUSTER SLOTS"));
    }

    [Fact]
    public void A_router_that_was_started_in_another_way_shows_no_cluster()
    {
        Start(new ClusterOptions { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        Assert.Equal("ERR This instance has cluster support disabled", Ask(Router, "CLUSTER", "SLOTS"));
    }
}
