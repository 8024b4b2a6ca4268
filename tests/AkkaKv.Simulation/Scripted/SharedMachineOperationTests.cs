using AkkaKv.Node.Health;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>What an operator sees of machines that have copies of several shards.</summary>
public sealed class SharedMachineOperationTests(ITestOutputHelper output) : GrowthTestBase(output)
{
    private const long LongPatienceMs = 600_000;

    private HealthProblem? FullMemory => Status.Problems.SingleOrDefault(problem => problem.Kind is "memory_full" or "memory_low");

    [Fact]
    [Trait("Suite", "Long")]
    public void The_status_names_the_full_machine_and_not_those_of_the_masters()
    {
        FormShards(2);
        AssertSettled();
        var status = Status;
        Assert.All(status.Machines, machine => Assert.Equal(
            status.Shards.Where(shard => shard.Nodes[0].Address.StartsWith($"{machine.Address}:", StringComparison.Ordinal)).Select(shard => shard.Name),
            machine.Leads));
        var small = Operator.Machines.Single(host => host.Address == status.Machines.First(machine => machine.Leads.Length == 0).Address);

        Assert.Equal("OK", Ask(small, "CONFIG", "SET", "maxmemory", "4mb"));
        while (Load(megabytes: 0.1) is null)
        {
            Assert.InRange(Keys, 0, 2_000);
            World.Run(300);
        }

        World.Run(3_000);
        var problems = Status.Problems.Where(problem => problem.Kind is "memory_full" or "memory_low").ToList();
        Assert.NotEmpty(problems);
        Assert.All(problems, problem =>
        {
            Assert.EndsWith($": {small.Address}.", problem.Text, StringComparison.Ordinal);
            Assert.Contains("join more machines", problem.Advice, StringComparison.Ordinal);
            Assert.Matches($@"^akkakv cli -h {small.Address} .* maxmemory [56]mb$", problem.Command);
        });
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void The_status_says_that_room_is_being_made_once_a_machine_has_joined()
    {
        Grow(megabytes: [12, 12, 12]);
        Assert.StartsWith("OOM", Load(megabytes: 14), StringComparison.Ordinal);
        Assert.Contains("join more machines", FullMemory!.Advice, StringComparison.Ordinal);
        Assert.All(Operator.Machines, machine => Assert.Contains(machine.Address, FullMemory.Text, StringComparison.Ordinal));

        Node(4).Tuning = [$"keyspace.max-memory={12 * Megabyte}"];
        Operator.Join(Node(4));

        Await("other advice", () => FullMemory?.Advice.StartsWith("The cluster is making room", StringComparison.Ordinal) == true);
        for (var endMs = World.Queue.NowMs + LongPatienceMs; FindAdvice() is [_, ..] advice; World.Run(1_000))
        {
            Assert.InRange(World.Queue.NowMs, 0, endMs);
            Assert.All(advice, text => Assert.StartsWith("The cluster is making room", text, StringComparison.Ordinal));
        }

        string[] FindAdvice() => [.. Status.Problems.Where(problem => problem.Kind is "memory_full" or "memory_low").Select(problem => problem.Advice)];
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_copy_that_has_moved_leaves_no_files_but_those_of_earlier_times_stay()
    {
        FormShards(3);
        Operator.Machines.ToList().ForEach(KeepInFormer);

        Join(megabytes: [20, 20]);
        AssertSettled();

        Assert.InRange(Status.Machines.Take(3).Sum(machine => machine.Shard!.Split(',').Length), 3, 6);
        Assert.Equal(Operator.Machines.Take(3).Select(machine => PathOf(machine, "former/dump.rdb")), Operator.Machines.SelectMany(FormerFiles));
        Assert.All(Operator.Machines, machine => Assert.Equal(CountFiles(machine, "place.json"), CountFiles(machine, "appendonly.aof.manifest")));
        AssertLoaded();

        static void KeepInFormer(SimulatedHost machine)
        {
            machine.Disk.Mount().CreateDirectory(PathOf(machine, "former"));
            WriteFile(machine, PathOf(machine, "former/dump.rdb"), "earlier");
        }

        static int CountFiles(SimulatedHost machine, string name) => machine.Disk.Files.Count(file => Path.GetFileName(file.Path) == name);
    }

    [Fact]
    public void Without_split_on_need_a_replaced_machine_keeps_its_files()
    {
        Grow(megabytes: [20, 20, 20, 20], splitsOnNeed: false);
        Assert.Null(Load(megabytes: 1));
        Kill(Node(3));
        Await("the spare's copy", () => Status.Shards[0].Nodes.Any(node => node.Address == Node(4).Plan.DataAddress && node.State == ProcessState.Ok));
        World.Run(10_000);

        Restart(Node(3));

        Await("the files in former", () => FormerFiles(Node(3)).Any(path => path.Contains("appendonly", StringComparison.Ordinal)));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Machines_go_on_sharing_their_shards_when_split_on_need_is_turned_off()
    {
        FormShards(3, machines: 4);
        foreach (var machine in Operator.Machines.ToList())
        {
            Stop(machine);
            machine.Tuning = [.. machine.Tuning, "sentinel.split-on-need=off"];
            Restart(machine);
            Assert.Null(Operator.Await(PatienceMs));
        }

        AwaitLog(Node(1), "sentinel.split-on-need is off, but machines have copies of several shards");
        AssertSettled();
        Kill(Node(4));

        Await("three copies of each shard", () => Status.Shards.All(shard => shard.Nodes.Count(node => node.State == ProcessState.Ok) == 3));
        Assert.Equal(3, Status.Shards.Length);
        Assert.All(Status.Shards, shard => Assert.Distinct(shard.Nodes.Select(node => CopyPorts.MachineOf(node.Address))));
        AssertLoaded();
    }

    private static IEnumerable<string> FormerFiles(SimulatedHost machine) =>
        machine.Disk.Files.Select(file => file.Path).Where(path => path.Contains("/former", StringComparison.Ordinal));

    private void FormShards(int count, int machines = 3)
    {
        Grow([.. Enumerable.Repeat(20, machines)]);
        Assert.Null(Load(megabytes: 1));
        Operator.SetMinShards(count);
        AwaitShards(count, LongPatienceMs);
        Assert.Null(Operator.Await(PatienceMs));
    }
}
