using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A router of <c>akkakv start</c> refuses new connections while it is cut off, and only then. The first machine has the master.</summary>
[Trait("Suite", "Core")]
public sealed class CutOffRouterTests(ITestOutputHelper output) : LiveRouterTestBase(output)
{
    [Theory]
    [InlineData(1, null)]
    [InlineData(3, null)]
    [InlineData(4, null)]
    [InlineData(4, SimulatedClusterTopology.DataPort)]
    public void A_router_refuses_new_clients_from_soon_after_a_cut_until_it_reaches_a_shard(int number, int? port)
    {
        Form(4);
        var (host, kept) = (Node(number), ConnectRouter(Node(number)));
        Assert.Equal("OK", Ask(kept, "SET", "key", "value"));
        var heard = ListenAt(host);

        var cut = CutOff(host, port);
        Await("the refusal", () => !Accepts(host), timeoutMs: 13_000);
        var others = Machines.Except([host]).ToArray();
        Assert.Contains(NamedBy(host), others.Select(RouterOf));
        Assert.Equal(number == 1 ? 1 : 0, heard.Count);
        Assert.False(kept.WasClosedByServer);
        AssertFor(60_000, () => !Accepts(host) && others.All(Accepts));
        Assert.True(kept.WasClosedByServer);
        Assert.All(others, other => Assert.Equal("value", Ask(ConnectRouter(other), "GET", "key")));

        World.Fabric.Remove(cut);
        Await("the open port", () => Accepts(host));
        Assert.Equal("value", Ask(ConnectRouter(host), "GET", "key"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_router_that_is_cut_off_closes_waiting_clients_as_soon_as_idle_ones(int number)
    {
        Form(3);
        var host = Node(number);
        var (idle, blocked, writing) = (ConnectRouter(host), ConnectRouter(host), ConnectRouter(host));
        Assert.Equal("PONG", Ask(idle, "PING"));
        blocked.Call(["BLPOP", "queue", "0"], PatienceMs, _ => { });
        World.Run(1_000);

        CutOff(host);
        Await("the end of the idle connection", () =>
        {
            writing.Call(["SET", "key", "value"], PatienceMs, _ => { });
            return idle.WasClosedByServer;
        }, timeoutMs: 20_000);
        Await("the end of the others", () => !blocked.IsOpen && !writing.IsOpen, timeoutMs: 1_000);
    }

    [Fact]
    public void All_routers_stay_open_while_no_shard_serves_but_the_machines_hear_each_other()
    {
        Form(3);
        Array.ForEach(Machines, host => CutOff(host, SimulatedClusterTopology.DataPort));
        AssertFor(40_000, () => Machines.All(Accepts));
        Assert.All(Machines, host => Assert.Matches("^(TRYAGAIN|READONLY) ", Ask(ConnectRouter(host), "SET", "key", "value")));
    }

    [Fact]
    public void A_router_stays_open_while_a_silent_master_is_replaced()
    {
        Form(3);
        Pause(Node(1));
        AssertFor(30_000, () => Machines[1..].All(Accepts));
    }

    [Fact]
    public void The_last_machine_refuses_clients_until_a_second_returns_and_its_sentinel_answers()
    {
        Form(3);
        Kill(Node(1), Node(2));
        Await("the refusal", () => !Accepts(Node(3)), timeoutMs: 13_000);
        Assert.Equal("PONG", Ask(ConnectSentinel(Node(3)), "PING"));
        Restart(Node(2));
        Await("the open port", () => Accepts(Node(3)));
        Assert.Equal("OK", Ask(ConnectRouter(Node(3)), "SET", "key", "value"));
    }

    /// <summary>A plain TCP check.</summary>
    private bool Accepts(SimulatedHost host)
    {
        bool? isAccepted = null;
        World.Fabric.Connect("10.9.9.9", host.Address, SimulatedClusterTopology.RouterPort, 1_000_000, (end, _) =>
        {
            isAccepted = end is not null;
            end?.Close();
        });
        while (isAccepted is null)
        {
            World.Run(1);
        }

        return isAccepted.Value;
    }

    private void AssertFor(long durationMs, Func<bool> holds)
    {
        for (var endMs = World.Queue.NowMs + durationMs; World.Queue.NowMs < endMs; World.Run(250))
        {
            Assert.True(holds(), $"not so {endMs - World.Queue.NowMs} ms before the end");
        }
    }
}
