using AkkaKv.Simulation.Checks;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Operators;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>What the clients of a healthy machine of <c>akkakv start</c> notice when other machines join, restart or die.</summary>
[Trait("Suite", "Core")]
public sealed class MachineContinuityTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private MachineOperator Operator => field ??= new MachineOperator(World);

    [Fact]
    public void A_cluster_forms_and_grows_without_a_warning()
    {
        Form(6);
        AwaitFiveVoters();
        World.Run(5_000);
        Assert.All(Operator.Machines, host => Assert.True(host.Process!.Warnings.Count == 0, string.Join('\n', host.Process.Warnings)));
        Assert.All(Operator.Machines, host => Assert.True(host.Process!.IsReady));
    }

    [Fact]
    public void The_founder_keeps_its_lease_while_it_shares_its_vote()
    {
        Start(RosterWorld.Plain);
        var hasLapsed = false;
        World.Logged += (_, line) => hasLapsed |= line.Contains("without a lease", StringComparison.Ordinal);
        Operator.Join(Node(2));
        Operator.Join(Node(3));
        Await("three voters", () => MachineOperator.RosterOf(Node(1))!.Voters.Count == 3);
        World.Run(200);
        Assert.All([Node(2), Node(3)], host => Assert.Contains("master0:", Ask(ConnectSentinel(host), "INFO", "sentinel"), StringComparison.Ordinal));
        World.Run(2_000);
        Assert.False(hasLapsed);
    }

    [Fact]
    public void Clients_stay_connected_while_a_spare_replaces_a_machine_which_then_returns_as_the_spare()
    {
        Form(4);
        var client = CountAt(Node(4));
        SimulatedRespClient[] sentinels = [ConnectSentinel(Node(2)), ConnectSentinel(Node(4))];
        Assert.All(sentinels, link => Assert.Equal("OK", Ask(link, "CLIENT", "SETNAME", "kept")));
        Kill(Node(3));
        Await("the data", () => World.Monitoring.InfoOf(Node(4))?.Quorum is { IsWhole: true, Members: { Count: 3 } members }
            && !members.Contains(Node(3).Plan.DataAddress));
        Assert.Contains(MachineOperator.RosterOf(Node(4))!.Voters, voter => voter.Name == Node(4).Name);

        Restart(Node(3));
        Await("the start", () => Node(3).IsServing);
        var returned = CountAt(Node(3));
        AwaitLog(Node(3), "belongs to no shard");
        AwaitReady(Node(3));
        AssertServed(client, waitMaxMs: 500);
        AssertServed(returned, waitMaxMs: 3_000);
        Assert.All(sentinels, link => Assert.Equal("kept", Ask(link, "CLIENT", "GETNAME")));
    }

    [Fact]
    public void A_voter_names_its_masters_throughout_a_change_of_the_voters()
    {
        Form(4);
        var (link, counts) = (ConnectSentinel(Node(2)), new HashSet<int?>());
        Poll();
        Operator.Remove(Node(3));
        AwaitLog(Node(2), $"{Node(4).Name} vote");
        World.Run(500);
        Assert.Equal([1], counts);

        void Poll() => link.Call(["SENTINEL", "MASTERS"], 400, reply =>
        {
            counts.Add(reply?.Items.Count(master => master.Field("name") == "shard1"));
            World.Queue.AfterMs(1, Poll);
        });
    }

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public void A_master_that_dies_as_the_voters_change_is_replaced_in_the_usual_time(long afterMs)
    {
        Form(5);
        var client = CountAt(Node(2));
        World.Logged += (host, line) =>
        {
            if (host == Node(2) && line.EndsWith(" vote", StringComparison.Ordinal))
            {
                World.Queue.AfterMs(afterMs, () => Operator.Destroy(Node(1)));
            }
        };
        Await("the loss", () => Node(1).Process is null);
        AssertServed(client, waitMaxMs: 2_500);
    }

    [Fact]
    public void One_broken_link_does_not_change_the_voters()
    {
        Form(5);
        AwaitFiveVoters();
        var generation = MachineOperator.RosterOf(Node(1))!.Generation;
        World.Fabric.Add([Drop(Node(4), Node(5), port: null), Drop(Node(5), Node(4), port: null)]);
        World.Run(60_000);
        Assert.Equal(generation, MachineOperator.RosterOf(Node(1))!.Generation);
    }

    [Fact]
    public void The_router_outlasts_sentinels_that_have_learned_to_wait_longest()
    {
        Form(3);
        var client = CountAt(Node(3));
        foreach (var stallMs in (long[])[2_500, 2_500, 2_500, 4_000, 4_000, 4_000])
        {
            Pause(Node(2));
            World.Run(stallMs);
            Resume(Node(2));
            World.Run(2_500);
        }

        Operator.Destroy(Node(1));
        AssertServed(client, waitMaxMs: 12_000);
        Assert.InRange(client.LongestWaitMs, 9_000, long.MaxValue);
    }

    [Fact]
    public void The_router_outlasts_a_master_that_is_cut_off_only_from_its_replicas()
    {
        Form(5);
        AwaitFiveVoters();
        var client = CountAt(Node(4));
        World.Run(3_000);
        World.Fabric.Add([Drop(Node(2), Node(1), SimulatedClusterTopology.DataPort), Drop(Node(3), Node(1), SimulatedClusterTopology.DataPort)]);
        AssertServed(client, waitMaxMs: 12_000);

        // The master has answered the sentinels to the end, and still no step of its failover has a negative duration.
        string[] failovers = [.. World.Trace.Lines.Where(line => line.Contains("; ms: detected ", StringComparison.Ordinal))];
        Assert.NotEmpty(failovers);
        Assert.All(failovers, line => Assert.DoesNotContain("detected -", line));
    }

    [Fact]
    public void A_router_without_a_master_keeps_a_configured_park_timeout()
    {
        Form(3);
        Kill(Node(1), Node(2), Node(3));
        Node(3).Tuning = ["router.park-timeout=5s"];
        Restart(Node(3));
        Await("the start", () => Node(3).IsServing);
        var sentMs = World.Queue.NowMs;
        Assert.StartsWith("TRYAGAIN", Ask(World.Cli.Connect(Node(3), SimulatedClusterTopology.RouterPort), "GET", "key"));
        Assert.InRange(World.Queue.NowMs - sentMs, 4_500, 6_000);
    }

    [Fact]
    public void Clients_hardly_wait_if_each_machine_is_stopped_as_soon_as_the_previous_one_is_ready()
    {
        Form(4);
        var client = CountAt(Node(4));
        foreach (var host in ((int[])[1, 2, 3, 2, 1, 3]).Select(Node))
        {
            Stop(host);
            World.Run(2_000);
            Restart(host);
            Await("READY=1", () => host.Process!.IsReady, timeoutMs: 10_000);
        }

        AssertServed(client, waitMaxMs: 1_000);
    }

    [Fact]
    public void A_machine_is_not_ready_while_it_cannot_catch_up_with_a_shard_that_serves()
    {
        Form(3);
        Stop(Node(3));
        FirewallRule[] cut = [Drop(Node(3), Node(1), SimulatedClusterTopology.DataPort)];
        World.Fabric.Add(cut);
        Restart(Node(3));
        World.Run(40_000);
        Assert.False(Node(3).Process!.IsReady);
        World.Fabric.Remove(cut);
        AwaitReady(Node(3));
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(3, true)]
    [InlineData(6, false)]
    public void A_cold_start_finishes_although_each_machine_waits_for_the_previous_one(int machines, bool isPowerCut)
    {
        Form(machines);
        Kill([.. Operator.Machines]);
        foreach (var host in Enumerable.Reverse(Operator.Machines))
        {
            if (isPowerCut)
            {
                host.CutPower();
            }

            Restart(host);
            AwaitReady(host);
        }
    }

    private static FirewallRule Drop(SimulatedHost from, SimulatedHost to, int? port) => new(from.Address, to.Address, port, PacketDeliveryOutcome.Dropped);

    private void Form(int machines)
    {
        Start(RosterWorld.Plain);
        SentinelProtocolChecker.Watch(World);
        OverlappingLeaseChecker.Watch(World);
        foreach (var together in Enumerable.Range(2, machines - 1).GroupBy(number => number > 3))
        {
            together.Select(Node).ToList().ForEach(Operator.Join);
            Assert.Null(Operator.Await(PatienceMs));
        }

        AwaitFeatureLevel();
    }

    private void AwaitFiveVoters() => Await("five voters", () => MachineOperator.RosterOf(Node(1))!.Voters.Count == 5);

    private void AwaitReady(SimulatedHost host) => Await($"READY=1 of {host}", () => host.Process is { IsReady: true }, timeoutMs: 30_000);

    private SimulatedRespClient ConnectSentinel(SimulatedHost host) => World.Cli.Connect(host, SimulatedClusterTopology.SentinelPort);

    private CountingClient CountAt(SimulatedHost host) =>
        new(World.Queue, World.Cli.Connect(host, SimulatedClusterTopology.RouterPort), $"counter of {host}") { PauseMs = 50 };

    private void AssertServed(CountingClient client, long waitMaxMs)
    {
        var before = client.Count;
        Await("further writes", () => client.Count > before + 10);
        Assert.InRange(client.LongestWaitMs, 0, waitMaxMs);
    }
}
