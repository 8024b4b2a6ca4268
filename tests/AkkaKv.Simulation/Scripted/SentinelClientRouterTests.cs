using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>The sentinels of <c>akkakv start</c> give their clients a router. The founder's has served longest.</summary>
[Trait("Suite", "Core")]
public sealed class SentinelClientRouterTests(ITestOutputHelper output) : LiveRouterTestBase(output)
{
    [Fact]
    public void Voters_and_spares_name_one_router_and_the_shard_still_names_its_data_node()
    {
        Form(4);
        Assert.All(Machines, host => Assert.Equal(RouterOf(Node(1)), NamedBy(host)));
        Assert.All(Machines, host => Assert.Equal(3, AskSentinel(host, "SENTINELS", "mymaster").Items.Count));

        var sentinel = ConnectSentinel(Node(2));
        Assert.Equal(
            [$"shard1 {SimulatedClusterTopology.DataPort} master", $"mymaster {SimulatedClusterTopology.RouterPort} master"],
            AskSentinel(Node(2), "MASTERS").Items.Select(master => $"{master.Field("name")} {master.Field("port")} {master.Field("flags")}"));
        Assert.Equal("sentinel shard1", Send(sentinel, "ROLE"));
        Assert.Equal(Node(1).Address, AskSentinel(Node(2), "MASTER", "mymaster").Field("ip"));
        Assert.Equal("", Send(sentinel, "SENTINEL REPLICAS mymaster"));
        Assert.StartsWith("ERR mymaster stands for a router", Ask(sentinel, "SENTINEL", "FAILOVER", "mymaster"));
        Assert.StartsWith("ERR wrong number of arguments", Ask(sentinel, "SENTINEL", "MASTER", "mymaster", "more"));
    }

    [Fact]
    public void A_router_that_has_just_died_is_flagged_by_voters_and_spares()
    {
        Form(4);
        Assert.All(Machines, host => Assert.Equal("master", AskSentinel(host, "MASTER", "mymaster").Field("flags")));

        Kill(Node(1));

        Assert.All(Machines[1..], host => Assert.Equal("master,disconnected", AskSentinel(host, "MASTER", "mymaster").Field("flags")));
    }

    [Theory]
    [InlineData("dies", 4_000)]
    [InlineData("freezes", 4_000)]
    [InlineData("stops", 1_500)]
    public void Clients_are_told_once_and_are_not_called_back_when_their_router(string fault, long withinMs)
    {
        Form(4);
        List<string>[] heard = [.. Machines[1..].Select(ListenAt)];
        Action<SimulatedHost[]> begin = fault == "dies" ? Kill : fault == "stops" ? Terminate : Pause;
        begin([Node(1)]);
        Await("the event", () => heard.All(events => events.Count > 0), withinMs);
        var next = Assert.Single(Machines[1..], host => RouterOf(host) == NamedBy(Node(4)));
        Assert.Equal("OK", Ask(ConnectRouter(next), "SET", "key", "value"));

        if (fault != "freezes")
        {
            World.Run(5_000);
            Restart(Node(1));
            World.Run(15_000);
            Assert.All(Machines, host => Assert.Equal(RouterOf(next), NamedBy(host)));
        }

        Assert.All(heard, events => Assert.Equal([$"{RouterOf(Node(1))} {RouterOf(next)}"], events));
    }

    [Fact]
    public void A_sentinel_that_was_paused_or_briefly_cut_off_moves_no_client()
    {
        Form(3);
        List<string>[] heard = [.. Machines.Select(ListenAt)];
        Pause(Node(2));
        World.Run(5_000);
        Resume(Node(2));
        World.Run(5_000);
        var cut = CutOff(Node(3));
        World.Run(5_000);
        World.Fabric.Remove(cut);
        World.Run(10_000);
        Assert.All(heard, Assert.Empty);
    }

    [Fact]
    public void A_sentinel_that_was_paused_does_not_name_a_dead_router_again()
    {
        Form(3);
        Kill(Node(1));
        World.Run(6_000);
        var (named, heard) = (NamedBy(Node(2)), ListenAt(Node(2)));
        Pause(Node(2));
        World.Run(4_000);
        Resume(Node(2));
        for (var look = 0; look < 20; look++)
        {
            World.Run(250);
            Assert.Equal(named, NamedBy(Node(2)));
        }

        Assert.Empty(heard);
    }

    [Fact]
    public void Sentinels_that_were_started_in_another_way_name_no_router()
    {
        Start(new ClusterOptions { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        World.Run(3_000);
        Assert.True(Call(Sentinel, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster").IsNull);
        Assert.Equal(2, Call(Sentinel, "SENTINEL", "MASTERS").Items.Count);
    }

    private RespValue AskSentinel(SimulatedHost host, params string[] words)
    {
        RespValue? answer = null;
        World.Cli.Ask(host, SimulatedClusterTopology.SentinelPort, ["SENTINEL", .. words], reply => answer = reply);
        Await("the sentinel's reply", () => answer is not null);
        return answer!;
    }
}
