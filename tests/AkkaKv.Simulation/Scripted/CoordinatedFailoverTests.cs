using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A master hands its role over, while a client behind the router keeps incrementing a counter without an error.</summary>
public sealed class CoordinatedFailoverTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Fact]
    public void A_master_hands_over_on_request_of_a_sentinel_or_a_client_and_before_it_stops()
    {
        Start(new());
        var link = Connect(Router);

        // Run a Lua script first, so that the test also checks that the router is told of the planned failover in advance. Without that notice, the router
        // cannot keep the connection of a client that has run scripts.
        Assert.Equal("1", Ask(link, "EVAL", "return 1", "0"));
        var client = new CountingClient(World.Queue, link, "counter");

        CountThrough(client, _ => Assert.Equal("OK", Ask(Sentinel, "SENTINEL", "FAILOVER", "mymaster", "COORDINATED")));
        AwaitOrder();
        CountThrough(client, master => Assert.Equal("OK", Ask(master, "FAILOVER")));
        AwaitOrder();
        CountThrough(client, master => Terminate(master));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_router_client_sees_no_refusal_from_the_old_master_in_a_forced_failover(bool hasQuorum)
    {
        Start(new() { HasQuorum = hasQuorum });
        List<string> replies = [];
        var link = Connect(Router);
        for (var failover = 0; failover < 3; failover++)
        {
            var old = Master;
            Assert.Equal("OK", Ask(Sentinel, "SENTINEL", "FAILOVER", "mymaster"));
            for (var endMs = World.Queue.NowMs + 300; World.Queue.NowMs < endMs;)
            {
                replies.Add(Ask(link, "INCR", "counter"));
            }

            AwaitOrder();
            Assert.NotEqual(old, Master);
        }

        Assert.DoesNotContain(replies, reply => reply.StartsWith("READONLY", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void With_a_quorum_a_failover_whose_replica_is_late_ends_without_a_new_master_and_can_be_ordered_again()
    {
        Start(new() { DownAfterMs = 5_000 });
        var (master, replicas) = (Master, Replicas);
        var client = new CountingClient(World.Queue, Connect(Router), "counter");

        // Pause the replicas as soon as one is chosen for promotion. The pause outlasts the time for which the master suspends writes to let that replica catch
        // up.
        World.Logged += PauseWhenSelected;
        Assert.Equal("OK", Ask(Sentinel, "SENTINEL", "FAILOVER", "mymaster"));
        World.Run(2_000);
        World.Logged -= PauseWhenSelected;
        Resume(replicas);
        World.Run(30_000);
        Assert.Equal(master, Master);

        CountThrough(client, _ => Assert.Equal("OK", Ask(Sentinel, "SENTINEL", "FAILOVER", "mymaster")));

        void PauseWhenSelected(SimulatedHost host, string line)
        {
            if (host == Sentinel && line.Contains("+selected-slave", StringComparison.Ordinal))
            {
                Pause(replicas);
            }
        }
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_failover_waits_until_the_master_and_its_successor_have_learned_the_id_of_a_new_cluster()
    {
        Launch(new() { HasQuorum = false });
        Await("replicas", () => World.Monitoring.Masters.Any() && Call(Sentinel, "SENTINEL", "REPLICAS", "mymaster").Items.Count == 2);
        var (master, replicas) = (Master, Replicas);
        FirewallRule[] cut = [.. World.SentinelHosts.SelectMany(
            sentinel => replicas.Select(
                replica => new FirewallRule(sentinel.Address, replica.Address, SimulatedClusterTopology.ClusterPort, PacketDeliveryOutcome.Dropped)))];
        World.Fabric.Add(cut);
        AwaitLog(master, "The cluster id is");

        Assert.Equal("OK", Ask(Sentinel, "SENTINEL", "FAILOVER", "mymaster", "COORDINATED"));
        World.Run(500);
        World.Fabric.Remove(cut);

        Await("another master", () => Master != master, timeoutMs: 10_000);
    }

    private void CountThrough(CountingClient client, Action<SimulatedHost> replace)
    {
        var old = Master;
        replace(old);
        Await("another master", () => Master != old);
        var before = client.Count;
        Await("writes at the new master", () => client.Count > before + 20);
    }
}
