using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A router whose links to a healthy master are broken or slow.</summary>
public sealed class RouterLinkTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Fact]
    public void Requests_on_a_broken_link_end_in_time_and_do_not_run_when_it_is_back()
    {
        Start(new());
        var (writer, reader, worker) = (Connect(Router), Connect(Router), Connect(Router));
        Assert.Equal(("OK", "before"), (Ask(writer, "SET", "k", "before"), Ask(reader, "GET", "k")));
        worker.Call(["BLPOP", "jobs", "0"], PatienceMs, _ => { });
        World.Run(7_000);
        Assert.True(worker.IsOpen);

        FirewallRule[] cut = [new(Router.Address, Master.Address, SimulatedClusterTopology.DataPort, PacketDeliveryOutcome.Dropped)];
        World.Fabric.Add(cut);
        var errors = new string?[2];
        writer.Call(["SET", "k", "lost"], PatienceMs, reply => errors[0] = reply?.Text.Split(' ')[0]);
        reader.Call(["GET", "k"], PatienceMs, reply => errors[1] = reply?.Text.Split(' ')[0]);
        World.Run(6_500);
        Assert.Equal(("UNKNOWNOUTCOME", "TRYAGAIN", true), (errors[0], errors[1], worker.WasClosedByServer));

        World.Fabric.Remove(cut);
        World.Run(3_000);
        Assert.Equal("before", Ask(writer, "GET", "k"));
    }

    [Fact]
    public void A_slow_master_whose_machine_is_reachable_may_take_its_time()
    {
        Start(new() { DownAfterMs = 60_000 });
        var (master, client, answer) = (Master, Connect(Router), (string?)null);
        Assert.Equal("1", Ask(client, "INCR", "k"));

        Pause(master);
        client.Call(["INCR", "k"], PatienceMs, reply => answer = reply?.Text);
        World.Run(12_000);
        Resume(master);

        Await("the reply", () => answer is not null);
        Assert.Equal("2", answer);
    }

    [Fact]
    public void One_sentinel_alone_does_not_mark_a_master_as_failed()
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        World.Fabric.Add([new FirewallRule(Sentinel.Address, Node(1).Address, null, PacketDeliveryOutcome.Dropped),
            new FirewallRule(Node(1).Address, Sentinel.Address, null, PacketDeliveryOutcome.Dropped)]);
        AwaitLog(Sentinel, "+sdown master");

        for (var i = 0; i < 20; i++)
        {
            Assert.DoesNotContain("master,fail", Ask(Node(4), "CLUSTER", "NODES"), StringComparison.Ordinal);
            World.Run(100);
        }
    }
}
