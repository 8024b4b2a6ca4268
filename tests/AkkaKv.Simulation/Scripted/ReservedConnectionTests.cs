using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Clients that have filled <c>maxclients</c> do not keep the cluster's own connections out.</summary>
public sealed class ReservedConnectionTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private const string Full = "ERR max number of clients reached";

    [Fact]
    public void Replicas_sentinels_and_routers_return_to_a_full_master()
    {
        Start(new());
        var master = Master;
        var admin = Connect(master);
        Assert.Equal("OK", Ask(admin, "CONFIG", "SET", "maxclients", "1"));
        List<SimulatedTcpEndpoint> silent = [];
        for (var i = 0; i < 40; i++)
        {
            World.Fabric.Connect(Router.Address, master.Address, SimulatedClusterTopology.DataPort, timeoutUs: 1_000_000, (end, _) => silent.Add(end!));
        }

        Ask(admin, "CLIENT", "KILL", "TYPE", "replica");
        Ask(admin, "CLIENT", "KILL", "TYPE", "normal");
        World.Run(3_000);

        Assert.Equal("OK", Ask(admin, "SET", "k", "1"));
        var listed = Ask(admin, "CLIENT", "LIST");
        Assert.All(World.Hosts.Where(host => host.IsServing && host != master),
            member => Assert.Contains($" addr={member.Address}:", listed, StringComparison.Ordinal));
        Assert.All(silent, end => Assert.True(end.HasPeerEnded));
        Assert.Equal(master, Master);
    }

    [Fact]
    public void Slots_move_between_full_masters()
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        AwaitReply("OK", Node(1), "SET", "hello", "moved");
        var (source, target) = (Connect(Node(1)), Connect(Node(4)));
        Assert.All([source, target], master => Assert.Equal("OK", Ask(master, "CONFIG", "SET", "maxclients", "1")));

        Ask(target, "CLUSTER", "MIGRATION", "IMPORT", "866", "866");

        Await("the key at the target", () => Ask(target, "GET", "hello") == "moved", timeoutMs: 5_000);
        Assert.Equal(Full, Ask(Node(4), "CLUSTER", "KEYSLOT", "hello"));
    }

    [Fact]
    public void Exactly_maxclients_clients_are_served()
    {
        Start(new());
        var (master, routed) = (Master, Connect(Router));

        // The simulation's observer is the third client.
        Assert.Equal("OK", Ask(Connect(master), "CONFIG", "SET", "maxclients", "3"));
        Assert.Equal("OK", Ask(routed, "SET", "k", "1"));

        var persistent = Connect(master);
        Assert.Equal((Full, Full), (Ask(persistent, "PING"), Ask(persistent, "GET", "k")));
        Assert.Equal((Full, Full), (Ask(Router, "GET", "k"), Ask(master, "CLIENT", "ROUTED", "7")));
        SimulatedTcpEndpoint? silent = null;
        World.Fabric.Connect(Router.Address, master.Address, SimulatedClusterTopology.DataPort, timeoutUs: 1_000_000, (end, _) => silent = end);
        Await("the refusal", () => silent is { HasPeerEnded: true }, timeoutMs: 3_500);
        Assert.Equal($"-{Full}\r\n".Length, silent!.UnreadBytes);

        routed.Close();
        AwaitReply("1", master, "GET", "k");
    }

    [Fact]
    public void A_routers_client_takes_a_place_only_at_the_shard_that_lists_it()
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        AwaitReply("OK", Router, "MSET", "a", "1", "b", "2");
        var clients = Enumerable.Range(0, 8).Select(_ => Connect(Router)).ToList();
        Assert.All(clients, client => Assert.Equal("PONG", Ask(client, "PING")));

        Assert.All([Node(1), Node(4)], master => Assert.Equal("OK", Ask(master, "CONFIG", "SET", "maxclients", "1")));

        Assert.All(clients, client => Assert.Equal(("1", "2"), (Ask(client, "GET", "a"), Ask(client, "GET", "b"))));
        Assert.Equal(Full, Ask(Router, "GET", "a"));
    }
}
