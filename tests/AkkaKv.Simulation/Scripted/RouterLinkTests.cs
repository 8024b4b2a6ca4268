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

    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(2, true)]
    public void A_read_does_not_wait_behind_another_clients_read_of_an_unconfirmed_key(int shards, bool isPipelined)
    {
        Start(new() { Layout = shards == 1 ? DataNodeLayout.OneMaster : DataNodeLayout.DeclaredShards, Shards = shards, DownAfterMs = 10_000 });
        var (writer, waiting, reader, seen) = (Connect(Router), Connect(Router), Connect(Router), (string?)null);
        Assert.Equal("OK", Ask(writer, "MSET", "b", "old", "bar", "same"));
        Assert.All([waiting, reader], client => Assert.Equal("same", Ask(client, "GET", "bar")));
        Pause(Node(2), Node(3));
        writer.Call(["SET", "b", "new"], PatienceMs, _ => { });
        World.Run(20);
        waiting.Send(isPipelined ? [["GET", "b"], ["EXISTS", "b", "foo"], ["GET", "bar"]] : [["GET", "b"]], PatienceMs,
            (replies, _) => seen = string.Join(' ', replies.Select(reply => reply?.Text)));
        World.Run(20);

        var askedAtMs = World.Queue.NowMs;
        Assert.Equal("same", Ask(reader, "GET", "bar"));
        Assert.InRange(World.Queue.NowMs - askedAtMs, 0, 10);
        Assert.Null(seen);

        Resume(Node(2), Node(3));
        Await("the replies", () => seen is not null);
        Assert.Equal(isPipelined ? "new 1 same" : "new", seen);
    }
}
