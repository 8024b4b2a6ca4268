using AkkaKv.Cluster.Machines;
using AkkaKv.Simulation.Checks;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Operators;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Clusters of <c>akkakv start</c>, whose machines and voters change.</summary>
[Trait("Suite", "Core")]
public sealed class RosterTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private MachineOperator Operator => field ??= new MachineOperator(World);

    [Fact]
    public void A_cluster_grows_to_six_replaces_its_founders_shrinks_to_three_and_restarts()
    {
        Found();
        Assert.Equal("OK", Route(Node(1), "ACL", "SETUSER", "app", "on", ">secret", "+ping"));
        Write(Node(1), "one");
        Join(2, 3);
        Write(Node(3), "three");
        Join(4, 5, 6);
        Await("slots at the second shard", () => World.Monitoring.Masters.Count(master => Ask(master, "DBSIZE") != "0") == 2);
        Await("five voters", () => MachineOperator.RosterOf(Node(6))!.Voters.Count == 5);
        Write(Node(6), "six");
        foreach (var founder in (int[])[1, 2, 3])
        {
            Operator.Remove(Node(founder));
            AwaitMachines();
            Write(Node(5), $"without {founder}");
        }

        Kill(Node(4), Node(5), Node(6));
        Restart(Node(5), Node(6));
        Await("a master", () => Route(Node(5), "SET", "probe", "1") == "OK");
        Restart(Node(4));
        AwaitMachines();
        Assert.All((string[])["one", "three", "six", "without 1", "without 2", "without 3"], name => AssertWritten(Node(4), name));
        Assert.Contains("app", Call(Node(4), "ACL", "USERS").Items.Select(user => user.Text));
    }

    [Fact]
    public void A_master_is_removed_with_a_short_pause_while_a_voter_restarts()
    {
        Found();
        Join(2, 3);
        Join(4);
        var client = new CountingClient(World.Queue, ConnectRouter(Node(3)), "counter");

        Operator.Remove(Node(1));
        AwaitLog(Node(3), "(leaving)");
        Kill(Node(2));
        World.Run(3_000);
        Restart(Node(2));
        AwaitMachines();

        Assert.InRange(client.LongestWaitMs, 0, 5_000);
    }

    [Fact]
    public void A_client_of_the_founder_notices_nothing_while_two_machines_join()
    {
        Found();
        var client = new CountingClient(World.Queue, ConnectRouter(Node(1)), "counter");
        Join(2, 3);
        World.Run(6_000);
        Assert.InRange(client.Count, 100, long.MaxValue);
        Assert.InRange(client.LongestWaitMs, 0, 1_000);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(SimulatedClusterTopology.DataPort)]
    public void A_founder_that_cannot_reach_itself_at_first_serves_once_it_can(int? port)
    {
        Launch(RosterWorld.Plain);
        FirewallRule[] rules = [new(Node(1).Address, Node(1).Address, port, PacketDeliveryOutcome.Rejected)];
        World.Fabric.Add(rules);
        World.Run(60_000);

        World.Fabric.Remove(rules);
        AwaitOrder();
        Write(Node(1), "late");
    }

    [Fact]
    public void The_founder_does_not_depend_on_a_second_machine()
    {
        Found();
        Join(2);
        World.Run(10_000);
        Kill(Node(2));
        Write(Node(1), "alone");
        Restart(Node(2));
        AwaitMachines();
        Stop(Node(1));
        Restart(Node(1));
        AwaitMachines();
        AssertWritten(Node(2), "alone");
        Assert.Contains("Join another machine first", AskToRemove(Node(1), at: Node(1)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_restarted_founder_keeps_the_other_members_in_its_quorum()
    {
        Found();
        Join(2, 3);
        Kill(Node(1), Node(2), Node(3));
        var fewest = int.MaxValue;
        World.Logged += (_, line) => fewest = line.Contains("of the 1 data nodes", StringComparison.Ordinal) ? 1 : fewest;
        World.Membership.Sent += (_, message) => fewest = message is Cluster.DataNodeStatus { IsMaster: true } status
            && Cluster.QuorumReport.TryRead(status.Quorum) is { IsLoading: false, Epoch: > 0 } quorum ? Math.Min(fewest, quorum.Members.Count) : fewest;
        Restart(Node(1), Node(2), Node(3));
        AwaitMachines();
        Assert.Equal(Node(1), World.Monitoring.Masters.Single());
        Assert.Equal(3, fewest);
    }

    [Fact]
    public void A_dead_founder_is_forgotten_before_its_replacement_joins_and_cannot_return()
    {
        Found();
        Join(2, 3);
        Write(Node(1), "before");
        Operator.Destroy(Node(1));
        Operator.Remove(Node(1));
        AwaitMachines();
        Write(Node(2), "between");
        Join(4);
        Node(1).IsWanted = true;
        Node(1).Start();
        AwaitLog(Node(1), "was removed from its cluster");
        AssertWritten(Node(4), "before");
        AssertWritten(Node(4), "between");
    }

    [Fact]
    public void A_machine_that_has_lost_its_disk_joins_again_as_another_voter()
    {
        Found();
        Join(2, 3);
        Write(Node(2), "before");
        var lost = MachineOperator.RosterOf(Node(2))!.Machines.Single(machine => machine.Name == Node(1).Name).Id;
        Node(1).Kill();
        Join(1);
        Assert.False(MachineOperator.RosterOf(Node(2))!.HasVoter(lost));
        Kill(Node(3));
        Await("a master", () => Route(Node(1), "SET", "probe", "1") == "OK");
        AssertWritten(Node(1), "before");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_spare_takes_over_the_vote_and_the_data_of_a_machine_that_stays_down(int lost)
    {
        Found();
        Join(2, 3);
        Join(4);
        Write(Node(4), "before");
        var killedAt = World.Queue.NowMs;
        Kill(Node(lost));
        Await("the vote", () => MachineOperator.RosterOf(Node(4))!.Voters.Any(voter => voter.Name == Node(4).Name));
        Await("the data", () => World.Monitoring.InfoOf(Node(4))?.Quorum is { IsWhole: true, Members: { Count: 3 } members }
            && !members.Contains(Node(lost).Plan.DataAddress));
        Assert.InRange(World.Queue.NowMs - killedAt, 29_000, 38_000);
        Kill(Node(2));
        Await("a master", () => Route(Node(4), "SET", "probe", "1") == "OK");
        AssertWritten(Node(4), "before");
    }

    [Fact]
    public void Three_machines_that_join_a_restarted_founder_complete_its_shard_instead_of_forming_another()
    {
        Found();
        Join(2);
        Kill(Node(1));
        Restart(Node(1));
        Join(3, 4, 5);

        Await("a quorum of three", () => World.Monitoring.InfoOf(Node(1))?.Quorum?.Members is { Count: 3 });
        Assert.Single(World.Monitoring.Masters);
    }

    [Fact]
    public void A_master_without_its_quorum_file_does_not_wait_for_a_machine_that_has_left()
    {
        Found();
        Join(2);
        Await("the assignment", () => World.Monitoring.InfoOf(Node(2))?.Quorum is { IsWhole: true });
        Join(3);
        Join(4);
        Assert.Equal("OK", Ask(Node(2), "CONFIG", "SET", "replica-priority", "1"));
        Operator.Remove(Node(1));
        AwaitMachines();
        Assert.Equal(Node(2), World.Monitoring.Masters.Single());
        Write(Node(2), "before");

        SimulatedHost[] all = [Node(2), Node(3), Node(4)];
        Kill(all);
        Array.ForEach(all, host => host.Disk.Restore(new([], []), path => path.EndsWith("/quorum.json", StringComparison.Ordinal)));
        Restart(all);
        World.Run(15_000);
        Assert.Empty(World.Monitoring.Masters);

        Assert.Equal("OK", AskSentinel(Node(2), "ACCEPT-DATA-LOSS", "shard1").Text);
        AwaitMachines();
        AssertWritten(Node(4), "before");
    }

    [Fact]
    public void A_dead_machine_is_not_removed_while_its_shard_lacks_a_majority()
    {
        Found();
        Join(2, 3);
        Join(4, 5, 6);
        Await("slots at the second shard", () => World.Monitoring.UnservedShards.Count() == 0 && Ask(Node(4), "CLUSTER", "INFO").Contains("cluster_size:2"));
        Kill(Node(4), Node(5));
        World.Run(4_000);
        Assert.Contains("Acknowledged writes of shard2 could be lost", AskToRemove(Node(4), at: Node(1)), StringComparison.Ordinal);
    }

    [Fact]
    public void New_voters_wait_for_a_majority_of_the_former_ones()
    {
        Found();
        Join(2, 3);
        Join(4);
        var generation = MachineOperator.RosterOf(Node(1))!.Generation;
        var isCut = false;
        World.Logged += (host, line) =>
        {
            // The first voter that learns of its successors is the only one to survive.
            if (!isCut && line.Contains($"{Node(4).Name} vote", StringComparison.Ordinal))
            {
                isCut = true;
                World.Queue.After(0, () => Kill([.. new[] { Node(1), Node(2), Node(3) }.Except([host])]));
            }
        };
        Operator.Remove(Node(3));
        Await("the next generation", () => MachineOperator.RosterOf(Node(4))!.Generation > generation);
        World.Run(10_000);
        Assert.DoesNotContain(AskSentinel(Node(4), "MASTERS").Items, master => master.Field("name") == "shard1");
        Restart([.. World.Hosts.Where(host => host.IsHeldDown)]);
        AwaitMachines();
        Assert.Contains(AskSentinel(Node(4), "MASTERS").Items, master => master.Field("name") == "shard1");
    }

    [Fact]
    public void A_machine_that_the_voters_cannot_connect_to_is_refused()
    {
        Found();
        Node(2).Tuning = ["gateway.announce-port=6399"];
        Operator.Join(Node(2));
        AwaitLog(Node(2), "cannot connect to this machine");
        Assert.Single(MachineOperator.RosterOf(Node(1))!.Machines);
    }

    [Theory]
    [Trait("Suite", "Long")]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(44)]
    [InlineData(207)]
    [InlineData(21_000_088)]
    public void Machines_change_under_random_faults(ulong number)
    {
        var outcome = ClusterSimulationRun.Run(RosterWorld.FirstSeed + number, TraceLevel.None);
        Assert.True(outcome.Violation is null, outcome.Describe());
        Assert.True(outcome.Counts["acknowledged writes"] > 0);
    }

    private void Found()
    {
        Start(RosterWorld.Plain);
        SentinelProtocolChecker.Watch(World);
        OverlappingLeaseChecker.Watch(World);
    }

    private void Join(params int[] numbers)
    {
        Array.ForEach(numbers, number => Operator.Join(Node(number)));
        AwaitMachines();
    }

    private void AwaitMachines() => Assert.Null(Operator.Await(PatienceMs));

    private SimulatedRespClient ConnectRouter(SimulatedHost host) => World.Cli.Connect(host, SimulatedClusterTopology.RouterPort);

    private string Route(SimulatedHost host, params string[] command)
    {
        var link = ConnectRouter(host);
        var reply = Ask(link, command);
        link.Close();
        return reply;
    }

    private Protocol.RespValue AskSentinel(SimulatedHost host, params string[] command)
    {
        Protocol.RespValue? answer = null;
        World.Cli.Ask(host, SimulatedClusterTopology.SentinelPort, ["SENTINEL", .. command], reply => answer = reply);
        Await("the sentinel's reply", () => answer is not null);
        return answer!;
    }

    private string AskToRemove(SimulatedHost host, SimulatedHost at)
    {
        var reply = "";
        Await("a decision", () => !(reply = AskSentinel(at, "REMOVE-MACHINE", host.Address).Text).StartsWith("TRYAGAIN", StringComparison.Ordinal));
        return reply;
    }

    private void Write(SimulatedHost host, string name) =>
        Assert.All(Enumerable.Range(0, 10), number => Assert.Equal("OK", Route(host, "SET", $"{name} {number}", name)));

    private void AssertWritten(SimulatedHost host, string name) =>
        Assert.All(Enumerable.Range(0, 10), number => Assert.Equal(name, Route(host, "GET", $"{name} {number}")));
}
