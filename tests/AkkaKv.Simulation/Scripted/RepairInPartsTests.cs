using AkkaKv.Node.Health;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A shard that lacks a copy, and that no machine has room for, gets it on several machines.</summary>
public sealed class RepairInPartsTests(ITestOutputHelper output) : GrowthTestBase(output)
{
    private const long LongPatienceMs = 600_000;

    public enum Departure
    {
        Dies,
        DiesAndIsRemoved,
        IsRemoved,
    }

    [Theory]
    [InlineData(Departure.Dies)]
    [InlineData(Departure.DiesAndIsRemoved)]
    [InlineData(Departure.IsRemoved)]
    [Trait("Suite", "Long")]
    public void Five_machines_take_over_from_a_sixth_although_none_has_room_for_its_shard(Departure departure)
    {
        FormTwoShards(megabytes: 13);
        var client = new CountingClient(World.Queue, ConnectRouter(Node(1)), "counter") { PauseMs = 200 };

        if (departure != Departure.IsRemoved)
        {
            Operator.Destroy(Node(6));
        }

        if (departure != Departure.Dies)
        {
            Operator.Remove(Node(6));
            Assert.Null(Operator.Await(LongPatienceMs));
        }

        Await("further shards", () => Status.Shards.Length > 2, LongPatienceMs);
        AwaitAllCopies();
        AssertSettled();
        Assert.InRange(Status.Shards.Length, 3, 8);
        Assert.InRange(client.Count, 100, long.MaxValue);
        Assert.Null(Load(megabytes: 1));
        AssertLoaded(otherKeys: 1);
    }

    [Theory]
    [InlineData(6)]
    [InlineData(1)]
    [InlineData(4)]
    [InlineData(1, 2, 3, 4, 5)]
    [Trait("Suite", "Long")]
    public void A_repair_ends_well_if_machines_restart_while_a_part_moves(params int[] restarted)
    {
        Options = Options with { Workload = new() { Kinds = [WorkloadKind.Queue, WorkloadKind.Scripts], RequestsPerSecond = 5, DirectShare = 0 } };
        FormTwoShards(megabytes: 13);
        World.Workload.Start();
        Kill(Node(6));
        while (Status.Moves is [])
        {
            Assert.InRange(World.Queue.NowMs, 0, LongPatienceMs);
            World.Run(20);
        }

        Kill([.. restarted.Except([6]).Select(Node)]);
        Restart([.. restarted.Select(Node)]);
        World.Run(30_000);

        AwaitAllCopies();
        AssertSettled();
        Assert.Equal($"{Keys}", Ask(ConnectRouter(Node(1)), ["EXISTS", .. Enumerable.Range(0, Keys).Select(number => $"key:{number}")]));
        var isVerified = false;
        World.Workload.Verify(() => isVerified = true);
        Await("the check of the history", () => isVerified);
    }

    [Fact]
    public void Two_small_spares_share_a_copy_that_would_overfill_either()
    {
        Grow(megabytes: [16, 16, 16, 8, 8]);
        Assert.Null(Load(megabytes: 8.5));
        var client = new CountingClient(World.Queue, ConnectRouter(Node(1)), "counter") { PauseMs = 50 };

        Operator.Destroy(Node(3));

        Await("a further shard", () => Status.Shards.Length > 1, LongPatienceMs);
        AwaitAllCopies();
        AssertSettled();
        Assert.InRange(client.Count, 100, long.MaxValue);
        AssertLoaded(otherKeys: 1);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_shard_that_the_other_machines_cannot_hold_stays_as_it_is_and_takes_no_keys_that_have_all_copies()
    {
        FormTwoShards(megabytes: 18);
        Operator.Destroy(Node(6));
        Operator.Remove(Node(6));
        World.Run(60_000);
        var before = Layout();
        Assert.Contains("the other machines have no room for it. Join a machine or delete keys.", Room(), StringComparison.Ordinal);

        var lacking = Status.Shards.Single(shard => shard.Nodes.Length == 2).Slots;
        var emptied = Enumerable.Range(0, Keys).Select(number => $"key:{number}")
            .Where(key => int.Parse(Ask(Node(1), "CLUSTER", "KEYSLOT", key), null) is var slot && lacking.Any(range => range[0] <= slot && slot <= range[^1]))
            .Take(Keys / 10).ToList();
        Assert.Equal($"{emptied.Count}", Ask(ConnectRouter(Node(1)), ["DEL", .. emptied]));
        World.Run(120_000);

        Assert.Equal(before, Layout());
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void The_status_says_when_a_removal_would_allow_a_repair_and_promises_no_room_once_nothing_moves()
    {
        FormTwoShards(megabytes: 14.4);
        Operator.Destroy(Node(6));
        World.Run(60_000);
        Assert.Contains("or remove the one that is down", Room(), StringComparison.Ordinal);

        Operator.Remove(Node(6));
        Await("further shards", () => Status.Shards.Length > 2, LongPatienceMs);
        AwaitAllCopies();
        AssertSettled();
        Assert.Null(Load(megabytes: 1));
        AssertSettled();

        Assert.StartsWith("Delete keys", Assert.Single(Status.Problems, problem => problem.Kind == "memory_low").Advice, StringComparison.Ordinal);
    }

    private void FormTwoShards(double megabytes)
    {
        Grow(megabytes: [12, 12, 12, 12, 12, 12]);
        Operator.SetMinShards(2);
        AwaitShards(2, LongPatienceMs);
        Assert.Null(Load(megabytes));
        World.Run(10_000);
        Assert.Equal(2, Status.Shards.Length);
    }

    private void AwaitAllCopies() => Await(
        "three copies of each shard", () => Status.Shards.All(shard => shard.Nodes.Count(node => node.State == ProcessState.Ok) == 3), LongPatienceMs);
}
