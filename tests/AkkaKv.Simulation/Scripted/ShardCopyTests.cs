using AkkaKv.Node.Health;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Checks;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Operators;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Machines of <c>akkakv start</c> have copies of several shards, so that each machine adds room.</summary>
public sealed class ShardCopyTests(ITestOutputHelper output) : GrowthTestBase(output)
{
    private const long LongPatienceMs = 600_000;

    private readonly ITestOutputHelper _output = output;

    [Theory]
    [InlineData(4, 1.25)]
    [InlineData(5, 1.55)]
    public void A_fourth_and_a_fifth_machine_add_room_to_a_full_cluster(int machines, double factor)
    {
        Grow(megabytes: [16, 16, 16]);
        Assert.StartsWith("OOM", Load(megabytes: 20), StringComparison.Ordinal);
        var onThree = CountKeys();

        Join([.. Enumerable.Repeat(16, machines - 3)]);
        AssertSettled();
        FillUp();

        _output.WriteLine($"{machines} machines hold {(double)CountKeys() / onThree:0.000} times as much as three, in {Status.Shards.Length} shards");
        Assert.InRange((double)CountKeys() / onThree, factor, machines / 3.0 * 1.02);
        AssertWithinLimits(megabytes: 16);
    }

    [Theory]
    [InlineData(EvictionPolicy.NoEviction)]
    [InlineData(EvictionPolicy.AllKeysLru)]
    [Trait("Suite", "Long")]
    internal void A_bulk_load_that_only_four_machines_can_hold_is_neither_refused_nor_evicted(EvictionPolicy eviction)
    {
        Grow(megabytes: [16, 16, 16, 16], eviction);
        var client = new CountingClient(World.Queue, ConnectRouter(Node(2)), "counter") { PauseMs = 100 };

        Assert.Null(Load(megabytes: 16));

        Assert.InRange(client.Count, 20, long.MaxValue);
        AssertLoaded(otherKeys: 1);
        AssertSettled();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    [InlineData(50)]
    [Trait("Suite", "Long")]
    public void A_bulk_load_is_not_refused_when_a_fourth_machine_joins_three_that_are_nearly_full(int keysPerCommand)
    {
        Grow(megabytes: [16, 16, 16]);
        Assert.Null(Load(megabytes: 13.2));
        Join(megabytes: [16]);

        Assert.Null(Load(megabytes: 3, keysPerCommand));

        AssertLoaded();
        AssertSettled();
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_slowed_pipeline_outlasts_the_routers_timeout_and_several_moves()
    {
        Options = Options with { DataTuning = ["router.park-timeout=2s"] };
        Grow(megabytes: [16, 16, 16]);
        Assert.Null(Load(megabytes: 13.2));
        Join(megabytes: [16]);

        Assert.Null(Load(megabytes: 3, keysPerPipeline: 200));

        AssertLoaded();
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public void A_filling_shard_also_slows_the_transactions_that_another_shard_coordinates(string firstKey)
    {
        Grow(megabytes: [10, 10, 10]);
        Join(megabytes: [60, 60, 60]);
        Operator.SetMinShards(2);
        AwaitShards(2, LongPatienceMs);

        Assert.Null(Load(megabytes: 24, keysPerCommand: 10, firstKey));

        AssertLoaded(otherKeys: 1);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_filling_master_that_takes_slots_goes_on_slowing_a_bulk_load()
    {
        Grow(megabytes: [16, 16, 16]);
        Operator.SetMinShards(2);
        AwaitShards(2, LongPatienceMs);
        Assert.Null(Load(megabytes: 11));
        Join(megabytes: [16, 16]);

        Assert.Null(Load(megabytes: 8));

        AssertLoaded();
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_full_cache_grows_with_a_fourth_machine_and_no_machine_exceeds_its_limit()
    {
        Grow(megabytes: [12, 12, 12], EvictionPolicy.AllKeysLru);
        Assert.Null(Load(megabytes: 14));
        var onThree = CountKeys();

        Join(megabytes: [12]);
        LoadSteadily(seconds: 200);
        var settled = Layout();
        LoadSteadily(seconds: 70);
        if (Layout() != settled)
        {
            // The shards refill unevenly, so the last correction can come late.
            settled = Layout();
            LoadSteadily(seconds: 140);
        }

        Assert.Equal(settled, Layout());
        Assert.InRange((double)CountKeys() / onThree, 1.2, 1.4);
        AssertWithinLimits(megabytes: 12);
    }

    [Fact]
    public void A_full_cache_is_not_slowed_while_it_grows()
    {
        Grow(megabytes: [12, 12, 12], EvictionPolicy.AllKeysLru);
        Assert.Null(Load(megabytes: 14));

        Join(megabytes: [12]);
        List<long> durationsMs = [];
        for (var round = 0; round < 60; round++)
        {
            var startedMs = World.Queue.NowMs;
            Assert.Null(Load(megabytes: 0.1));
            durationsMs.Add(World.Queue.NowMs - startedMs);
            World.Run(500);
        }

        Assert.InRange(Status.Shards.Count(shard => shard.Slots.Length > 0), 2, 4);
        Assert.InRange(durationsMs.Max(), 0, 1_000);
        AssertWithinLimits(megabytes: 12);
    }

    [Fact]
    public void A_bulk_load_that_outruns_the_cluster_once_is_slowed_again_and_evicts_no_more()
    {
        Grow(megabytes: [12, 12, 12, 12], EvictionPolicy.AllKeysLru);
        var isLogged = false;
        World.Logged += (_, line) => isLogged |= line.Contains("this master slows writes", StringComparison.Ordinal);
        Assert.Null(Load(megabytes: 6));
        World.Run(2_000);
        var link = ConnectRouter(Node(1));
        Assert.Equal($"{5 * Megabyte}", Ask(link, "SETRANGE", "large", $"{(5 * Megabyte) - 1}", "x"));
        Assert.Null(Load(megabytes: 0.1));
        Assert.Equal("1", Ask(link, "DEL", "large"));
        World.Run(10_000);
        var evicted = Keys - CountKeys();
        Assert.InRange(evicted, 1, Keys / 4);
        isLogged = false;

        Assert.Null(Load(megabytes: 6));

        Assert.Equal(evicted, Keys - CountKeys());
        Assert.True(isLogged);
    }

    [Fact]
    public void With_three_zones_a_fourth_machine_causes_no_split_and_the_status_says_why()
    {
        Grow(megabytes: [12, 12, 12, 12], zones: "abc");
        Assert.StartsWith("OOM", Load(megabytes: 14), StringComparison.Ordinal);
        World.Run(30_000);

        Assert.Single(Status.Shards);
        Assert.Contains("A further shard would add no room. One more machine would add no room: each zone", Room(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Copies_and_masters_spread_over_machines_that_join_and_shards_merge_when_they_leave()
    {
        FormShards(3);
        var client = new CountingClient(World.Queue, ConnectRouter(Node(1)), "counter") { PauseMs = 200 };
        Join(megabytes: [20, 20]);
        AssertSettled();
        Assert.All(Operator.Machines, machine => Assert.InRange(CopiesOn(machine).Count(), 1, 2));
        Assert.All(Operator.Machines, machine => Assert.InRange(CountMasters(machine), 0, 1));

        Operator.SetMinShards(1);
        foreach (var machine in (int[])[5, 2])
        {
            Operator.Remove(Node(machine));
            Assert.Null(Operator.Await(PatienceMs));
        }

        AwaitShards(1, LongPatienceMs);
        Await("the end of the idle copies", () => Operator.Machines.Sum(machine => machine.Copies.Count()) <= 6);
        Assert.InRange(client.Count, 100, long.MaxValue);
        AssertLoaded(otherKeys: 1);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_master_returns_to_a_machine_only_when_its_disk_has_worked_for_half_a_minute()
    {
        FormShards(3);
        Await("a master on each machine", () => Operator.Machines.All(machine => CountMasters(machine) == 1), LongPatienceMs);
        CountingClient[] clients =
            [.. Enumerable.Range(0, 12).Select(key => new CountingClient(World.Queue, ConnectRouter(Node(1)), $"{key}") { PauseMs = 500 })];
        var stalling = Node(2);

        stalling.Hardware.IsDiskStalled = true;
        World.Run(50_000);
        stalling.Hardware.IsDiskStalled = false;
        World.Run(25_000);

        Assert.Equal(0, CountMasters(stalling));
        Await("the master's return", () => CountMasters(stalling) == 1, timeoutMs: 20_000);
        Assert.All(clients, client => Assert.InRange(client.Count, 100, long.MaxValue));
    }

    [Fact]
    public void The_status_stays_healthy_while_a_shard_is_formed_and_merged()
    {
        FormShards(1);
        foreach (var shards in (int[])[2, 1])
        {
            Operator.SetMinShards(shards);
            var endMs = World.Queue.NowMs + LongPatienceMs;
            for (; Status.Shards.Length != shards || Status.Shards.Any(shard => shard.Slots is []); World.Run(200))
            {
                var status = Status;
                Assert.Empty(status.Problems.Where(problem => problem.Severity != ProblemSeverity.Warning).Select(problem => problem.Kind));
                Assert.All(status.Machines, machine => Assert.Equal(ProcessState.Ok, machine.State));
                Assert.InRange(World.Queue.NowMs, 0, endMs);
            }
        }
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Unequal_machines_fill_grow_to_seven_lose_one_and_shrink_to_three_while_clients_work()
    {
        Options = Options with
        {
            Workload = new() { Kinds = [WorkloadKind.Queue, WorkloadKind.Scripts], HasSharedTransactions = true, RequestsPerSecond = 5, DirectShare = 0 },
        };
        Grow(megabytes: [24, 20, 28]);
        World.Workload.Start();
        var client = new CountingClient(World.Queue, ConnectRouter(Node(1)), "counter") { PauseMs = 200 };
        Assert.Null(Load(megabytes: 13));
        foreach (var size in (int[])[16, 32, 20, 24])
        {
            Join([size]);
            Assert.Null(Load(megabytes: 4));
        }

        AssertSettled();
        Assert.All(Operator.Machines, machine => Assert.NotEmpty(CopiesOn(machine)));
        Assert.Equal($"{Keys}", CountLoaded(deletes: false));

        Operator.Destroy(Node(4));
        Operator.Remove(Node(4));
        Assert.Null(Operator.Await(LongPatienceMs));
        Assert.Equal($"{Keys}", CountLoaded(deletes: true));
        foreach (var machine in (int[])[7, 2, 6])
        {
            Operator.Remove(Node(machine));
            Assert.Null(Operator.Await(LongPatienceMs));
        }

        AwaitShards(1, LongPatienceMs);
        Assert.Equal(3, Operator.Machines.Count);
        Assert.InRange(client.Count, 500, long.MaxValue);
        var isVerified = false;
        World.Workload.Verify(() => isVerified = true);
        Await("the check of the history", () => isVerified);
        Assert.InRange(World.Workload.CheckedTransactions, 100, long.MaxValue);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Eight_masters_of_one_machine_fail_over_in_less_than_twice_the_time_of_one()
    {
        Grow(megabytes: [200, 200, 200]);
        var (oneMs, eightMs) = (MeasureFailover(masters: 1), MeasureFailover(masters: 8));

        _output.WriteLine($"A write to all shards waited {oneMs} ms for one master, and {eightMs} ms for eight");
        Assert.InRange(eightMs, 1, 2 * oneMs);
    }

    [Theory]
    [InlineData(12)]
    [InlineData(48)]
    [Trait("Suite", "Long")]
    public void Many_machines_settle_and_each_sends_a_bounded_number_of_messages(int machines)
    {
        const int MeasuredSeconds = 10;
        Options = Options with { RosterHosts = machines };
        Grow(megabytes: [20, 20, 20]);
        World.Queue.ScaleEventLimit(machines / 6);
        Assert.Null(Load(megabytes: 2));
        Operator.SetMinShards(machines / 3);
        var joinedAt = World.Queue.NowMs;

        Join([.. Enumerable.Repeat(20, machines - 3)]);
        AwaitShards(machines / 3, LongPatienceMs);
        var settledAt = AssertSettled();

        var sent = new Dictionary<string, int>();
        World.Membership.Sent += (sender, _) => sent[sender.Host] = sent.GetValueOrDefault(sender.Host) + 1;
        World.Run(MeasuredSeconds * 1_000);
        List<int> rates = [.. sent.Values.Select(count => count / MeasuredSeconds).Order()];
        _output.WriteLine($"{machines} machines settled in {(settledAt - joinedAt) / 1_000} s");
        _output.WriteLine($"Messages of a machine in a second: {rates[machines / 2]} (median), {rates[^1]} (most)");
        Assert.InRange(rates[^1], 1, 50 * machines);
        AssertLoaded();
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_dead_machines_copies_are_replaced_on_machines_that_have_others()
    {
        FormShards(3, machines: 4);
        var victim = Operator.Machines.Skip(1).MaxBy(machine => CopiesOn(machine).Count())!;

        Kill(victim);

        Await("three copies of each shard", () => Status.Shards.All(shard => shard.Nodes.Count(node => node.State == ProcessState.Ok) == 3));
        Assert.Equal(victim.Address, Assert.Single(Status.Machines, machine => machine.State == ProcessState.Down).Address);
        AssertLoaded();
    }

    [Fact]
    [Trait("Suite", "Core")]
    public void All_copies_come_back_after_a_restart_and_after_a_lost_disk()
    {
        FormShards(3);

        Stop([.. Operator.Machines]);
        Restart([.. Operator.Machines]);
        Assert.Null(Operator.Await(PatienceMs));
        AssertLoaded();

        Node(2).Kill();
        Operator.Join(Node(2));
        Assert.Null(Operator.Await(PatienceMs));
        Assert.Equal(3, CopiesOn(Node(2)).Count());
        new ConvergenceChecker(World).CompareReplicas();
        AssertLoaded();
    }

    [Fact]
    public void A_stopping_machine_hands_over_all_its_masters_and_is_ready_only_when_all_its_copies_have_caught_up()
    {
        FormShards(6);
        var clients = Enumerable.Range(0, 12).Select(key => new CountingClient(World.Queue, ConnectRouter(Node(1)), $"counter{key}") { PauseMs = 50 }).ToList();

        foreach (var machine in (SimulatedHost[])[Node(2), Node(3)])
        {
            Stop(machine);
            Restart(machine);
            Await("the machine", () => machine.Process is { IsReady: true });
            Assert.All(machine.Copies, copy => Assert.Contains(
                "master_link_status:up", Ask(World.Cli.Connect(machine, copy.Port), "INFO", "replication"), StringComparison.Ordinal));
        }

        Assert.All(clients, client => Assert.InRange(client.Count, 20, long.MaxValue));
        Assert.All(clients, client => Assert.InRange(client.LongestWaitMs, 0, 1_000));
    }

    [Fact]
    public void One_machines_directory_is_enough_to_recover_all_its_shards()
    {
        FormShards(3);
        World.Run(3_000);
        Kill([.. Operator.Machines]);

        var recovery = new SurvivorRecovery(World);
        var founder = recovery.Recover(recovery.Copy(Node(3)));

        Assert.Empty(recovery.Losses);
        Assert.Equal($"{Keys}", Ask(founder, "DBSIZE"));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_new_maxmemory_holds_for_all_copies_of_a_machine_and_their_masters_keep_to_it()
    {
        FormShards(3);

        Assert.Equal("OK", Ask(Node(3), "CONFIG", "SET", "maxmemory", "8mb"));
        World.Run(1_000);

        Assert.All(Node(3).Copies, copy => Assert.Contains(
            "machine_maxmemory:8388608", Ask(World.Cli.Connect(Node(3), copy.Port), "INFO", "memory"), StringComparison.Ordinal));
        FillUp();
        var link = ConnectRouter(Node(1));
        for (var key = 0; key < 200; key++)
        {
            // The first refusal may have come from the machine's own master.
            Ask(link, "SET", $"further:{key}", new string('x', 20_000));
            World.Run(20);
        }

        Assert.InRange(CountMemory(Node(3)), 7 * Megabyte, 8.5 * Megabyte);
    }

    private static bool IsOn(SimulatedHost machine, NodeSummary copy) => CopyPorts.MachineOf(copy.Address) == machine.Plan.DataAddress;

    private void FormShards(int count, int machines = 3)
    {
        Grow([.. Enumerable.Repeat(20, machines)]);
        Assert.Null(Load(megabytes: 1));
        Operator.SetMinShards(count);
        AwaitShards(count, LongPatienceMs);
        Assert.Null(Operator.Await(PatienceMs));
    }

    /// <summary>Simulated requests take no time, so an unbroken load would outrun the reports with which the copies share the free memory.</summary>
    private void FillUp()
    {
        string? error;
        while ((error = Load(megabytes: 0.1)) is null)
        {
            Assert.InRange(Keys, 0, 20_000);
            World.Run(100);
        }

        Assert.StartsWith("OOM", error, StringComparison.Ordinal);
    }

    private void LoadSteadily(int seconds)
    {
        for (var end = World.Queue.NowMs + (seconds * 1_000); World.Queue.NowMs < end; World.Run(500))
        {
            Assert.Null(Load(megabytes: 0.04));
        }
    }

    /// <summary>Gives one machine all masters and kills it. Returns how long a write to all shards has to wait.</summary>
    private long MeasureFailover(int masters)
    {
        Operator.SetMinShards(masters);
        AwaitShards(masters, LongPatienceMs);
        Assert.Null(Operator.Await(PatienceMs));
        var victim = Node(1);
        Stop(Node(2));
        foreach (var shard in Status.Shards.Where(shard => !shard.Nodes.Any(node => node.Role == "master" && IsOn(victim, node))))
        {
            Assert.Equal("OK", Ask(World.Cli.Connect(Node(3), SimulatedClusterTopology.SentinelPort), "SENTINEL", "FAILOVER", shard.Name));
        }

        Restart(Node(2));
        Await("all masters on one machine", () => CountMasters(victim) == masters && Node(2).Process is { IsReady: true });
        World.Run(2_000);
        Assert.Equal(masters, CountMasters(victim));
        var link = ConnectRouter(Node(3));

        victim.CutPower();
        var killedAt = World.Queue.NowMs;
        Assert.Equal("OK", Ask(link, ["MSET", .. Enumerable.Range(0, 200).SelectMany(key => (string[])[$"key:{key}", "1"])]));
        var waitMs = World.Queue.NowMs - killedAt;

        Restart(victim);
        Assert.Null(Operator.Await(PatienceMs));
        return waitMs;
    }

    private int CountMasters(SimulatedHost machine) => CopiesOn(machine).Count(copy => copy.Role == "master");

    private string CountLoaded(bool deletes) =>
        Ask(ConnectRouter(Node(1)), [deletes ? "DEL" : "EXISTS", .. Enumerable.Range(0, Keys).Select(number => $"key:{number}")]);

    private long CountKeys() => long.Parse(Ask(ConnectRouter(Node(1)), "DBSIZE"), null);

    private IEnumerable<NodeSummary> CopiesOn(SimulatedHost machine) =>
        Status.Shards.SelectMany(shard => shard.Nodes).Where(node => IsOn(machine, node));

    private void AssertWithinLimits(int megabytes)
    {
        World.Run(3_000);
        Assert.All(Operator.Machines, machine => Assert.InRange(CountMemory(machine), 0, 1.05 * megabytes * Megabyte));
    }

    /// <summary>The memory of a machine's copies that counts towards <c>maxmemory</c>.</summary>
    private long CountMemory(SimulatedHost machine) => CopiesOn(machine).Sum(copy =>
    {
        Assert.True(HostPort.TryParse(copy.Address, out var address));
        var fields = Ask(World.Cli.Connect(machine, address.Port), "INFO", "memory").Split("\r\n").Select(line => line.Split(':'))
            .ToLookup(field => field[0], field => field[^1]);
        return long.Parse(fields["used_memory"].Single(), null) - long.Parse(fields["mem_not_counted_for_evict"].Single(), null);
    });
}
