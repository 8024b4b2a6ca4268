using AkkaKv.Node.Health;
using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted.Advice;

/// <summary>Follows the status's advice for machines that are missing, or have lost their power or their disks.</summary>
public sealed class DownMachineAdviceTests(ITestOutputHelper output) : MachineAdviceTestBase(output)
{
    private const string Recover = "akkakv recover --data-dir DIR";

    [Theory]
    [Trait("Suite", "Core")]
    [InlineData(3, 1)]
    [InlineData(3, 2)]
    [InlineData(6, 4)]
    [InlineData(6, 6)]
    public void A_dead_machine_is_one_problem_whose_command_mends_it(int machines, int dead)
    {
        Form(machines);
        Kill(Node(dead));
        var problem = Expect("machine_down", "Start it again");
        for (var second = 0; second < 10; second++)
        {
            World.Run(1_000);
            AwaitStatus("a status", _ => true);
            problem = Assert.Single(Status.Problems);
        }

        Assert.Equal(($"A machine is down: {Node(dead).Address}.", HealthLevel.Degraded), (problem.Text, Status.Health));
        Assert.Equal(Node(dead).Address, Assert.Single(Status.Machines, machine => machine.State != ProcessState.Ok).Address);
        Assert.Single(Status.Shards, shard => shard.Health == HealthLevel.Degraded && problem.Shards.Contains(shard.Name) && shard.Nodes.Any(IsDead));
        StartNamedMachines(problem);
        AwaitHealthy();

        bool IsDead(NodeSummary node) => node.Address == Node(dead).Plan.DataAddress;
    }

    [Fact]
    public void A_machine_that_is_gone_for_good_is_removed_and_another_joins()
    {
        Form(3);
        Operator.Destroy(Node(1));
        Expect("machine_down", "run akkakv cluster remove with its address, and join a new one");
        Operator.Remove(Node(1));
        Assert.Contains("both are needed", Expect("too_few_machines", "Join machines").Text, StringComparison.Ordinal);
        Join(Node(4));
        AwaitHealthy();
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_dead_spare_is_a_warning_and_is_started_or_removed()
    {
        Form(4);
        Kill(Node(4));
        var problem = Expect("spare_down", "Start it again");
        Assert.Equal((HealthLevel.Healthy, 1), (Status.Health, Status.Problems.Length));
        StartNamedMachines(problem);
        AwaitHealthy();

        Operator.Destroy(Node(4));
        Expect("spare_down", "akkakv cluster remove");
        Operator.Remove(Node(4));
        AwaitHealthy();
    }

    [Fact]
    public void A_single_machine_is_joined_by_two_more()
    {
        Form(1);
        Assert.Contains($"--join {Node(1).Address} ", Expect("too_few_machines", "Join machines until there are three").Command, StringComparison.Ordinal);
        Join(Node(2), Node(3));
        AwaitHealthy();
    }

    [Fact]
    public void The_second_machine_names_the_dead_founder()
    {
        Form(2);
        Kill(Node(1));
        StartNamedMachines(Expect("no_sentinel", Recover));
        Join(Node(3));
        AwaitHealthy();
    }

    [Theory]
    [InlineData(3, 2, 3)]
    [InlineData(3, 1, 2)]
    [InlineData(6, 4, 5)]
    [Trait("Suite", "Long")]
    public void A_lost_majority_is_one_problem_and_no_loss_is_accepted_for_it(int machines, int first, int second)
    {
        Form(machines);
        Kill(Node(first), Node(second));
        World.Run(15_000);
        var problem = Expect("machine_down", Recover);
        Assert.Equal((HealthLevel.Down, 1), (Status.Health, Status.Problems.Length));
        Assert.DoesNotContain("cluster remove", problem.Advice, StringComparison.Ordinal);

        var voter = HostAt(Status.Machines.First(machine => machine is { Voter: true, State: not ProcessState.Down }).Address);
        var shard = Status.Shards.Single(one => one.Health == HealthLevel.Down).Name;
        Assert.Matches($"^NOQUORUM .*{Recover}", Send(voter, SimulatedClusterTopology.SentinelPort, "SENTINEL", "ACCEPT-DATA-LOSS", shard));
        StartNamedMachines(problem);
        AwaitHealthy();
    }

    [Fact]
    public void A_machine_with_an_empty_disk_gets_its_data_back()
    {
        Form(3);
        Node(3).Kill();
        Operator.Join(Node(3));
        Expect("node_empty", "Leave it running");
        AwaitHealthy();
    }

    [Fact]
    public void After_a_loss_of_power_the_last_machine_is_started_and_the_warning_ends()
    {
        Form(3);
        CutPower();
        Restart(Node(1), Node(2));
        Expect("data_loss", "Start them; the shard then goes on by itself");
        StartNamedMachines(Expect("machine_down", "Start it again"));
        Expect("power_loss", "This warning ends after a day");
        Array.ForEach(All, host => host.Hardware.DateErrorMs += (long)TimeSpan.FromDays(1).TotalMilliseconds);
        AwaitHealthy();
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void After_a_loss_of_power_the_loss_is_accepted_without_a_machine_that_is_gone()
    {
        Form(3);
        CutPower();
        Restart(Node(1), Node(2));
        World.Run(10_000);
        AcceptLoss(Expect("data_loss", "If one is gone for good"));
        Operator.Destroy(Node(3));
        Expect("machine_down", "akkakv cluster remove");
        Operator.Remove(Node(3));
        Join(Node(4));
        AwaitHealthy();
    }

    [Fact]
    public void Machines_that_do_not_resume_after_a_loss_of_power_go_on_when_the_loss_is_accepted()
    {
        Form(3);
        CutPower();
        Array.ForEach(All, host => host.Tuning = ["replication.quorum.resume-after-power-loss=off"]);
        Restart(All);
        World.Run(10_000);
        AcceptLoss(Expect("data_loss", "resume-after-power-loss = on"));
        AwaitHealthy();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Suite", "Long")]
    public void A_shard_whose_majority_has_lost_its_disks_goes_on_with_the_last_copy(bool isMasterLeft)
    {
        Form(6);
        var master = World.Monitoring.Masters.Single(host => host != Node(1));
        var shard = World.Monitoring.ShardOf(master);
        SimulatedHost[] lost = [.. shard.Except([shard.First(host => (host == master) == isMasterLeft)])];
        Array.ForEach(lost, Operator.Destroy);
        World.Run(60_000);
        Expect("machine_down", "join empty ones at the same addresses");
        Array.ForEach(lost, Operator.Join);
        World.Run(40_000);
        if (!isMasterLeft)
        {
            AcceptLoss(Expect("data_loss", "First start every machine"));
        }

        AwaitHealthy();
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_shard_that_has_lost_all_its_disks_is_given_up()
    {
        Form(6);
        AwaitStatus("a status", _ => true);
        var name = Status.Machines.Single(machine => !machine.Voter).Shard!;
        SimulatedHost[] lost = [.. Status.Machines.Where(machine => machine.Shard == name).Select(machine => HostAt(machine.Address))];
        Array.ForEach(lost, Operator.Destroy);
        World.Run(30_000);
        Expect("machine_down", "join empty ones at the same addresses");
        Array.ForEach(lost, Operator.Join);
        World.Run(40_000);

        Assert.Contains($"{name} (slots ", Expect("data_loss", "sentinel remove SHARD").Text, StringComparison.Ordinal);
        foreach (var voter in Status.Machines.Where(machine => machine.Voter).Select(machine => HostAt(machine.Address)))
        {
            Assert.Equal("OK", Send(voter, SimulatedClusterTopology.SentinelPort, "SENTINEL", "REMOVE", name));
        }

        AwaitStatus("a healthy cluster", status => status.Health == HealthLevel.Healthy);
        WriteKeys();
        AwaitHealthy();
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_shard_whose_machines_have_lost_a_file_goes_on_when_the_loss_is_accepted()
    {
        Form(3);
        Kill(All);
        Array.ForEach(All, host => host.Disk.Restore(new([], []), path => path.EndsWith("/quorum.json", StringComparison.Ordinal)));
        Restart(All);
        World.Run(15_000);
        AcceptLoss(Expect("data_loss", "First start every machine"));
        AwaitHealthy();
    }

    [Fact]
    public void Machines_without_a_slot_map_get_it_when_the_port_is_open()
    {
        Form(3);
        Kill(All);
        Block(ClusterPort, All);
        Restart(All);
        Expect("no_slot_map", CheckPorts);
        Assert.Equal("OK", Send(Node(2), SimulatedClusterTopology.SentinelPort, "SENTINEL", "REMOVE", "shard1"));
        Expect("no_shard", CheckPorts, at: Node(2));
        OpenPorts();
        AwaitHealthy();
    }

    [Fact]
    public void Machines_with_slow_disks_serve_when_they_have_loaded()
    {
        Form(3, RosterWorld.Plain with { DownAfterMs = 20_000 });
        Kill(All);
        Array.ForEach(All, host => host.Hardware.BackgroundDelayMaxUs = 1_000_000);
        Restart(All);
        Expect("loading", "ends by itself");
        Array.ForEach(All, host => host.Hardware.BackgroundDelayMaxUs = 500);
        AwaitHealthy();
    }

    private void CutPower()
    {
        foreach (var host in All)
        {
            host.HoldDown();
            host.CutPower();
        }
    }
}
