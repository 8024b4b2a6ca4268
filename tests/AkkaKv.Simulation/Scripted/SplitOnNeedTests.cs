using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Machines of <c>akkakv start</c> form a further shard only when the cluster needs one, and a bulk load waits for it.</summary>
public sealed class SplitOnNeedTests(ITestOutputHelper output) : GrowthTestBase(output)
{
    [Fact]
    [Trait("Suite", "Core")]
    public void Six_machines_with_few_keys_keep_one_shard_until_an_operator_asks_for_two()
    {
        Grow(megabytes: [20, 20, 20, 20, 20, 20]);
        Assert.Null(Load(megabytes: 1));
        World.Run(30_000);
        Assert.Single(World.Monitoring.Masters);
        Assert.Contains("No further shard is needed below", Room(), StringComparison.Ordinal);
        Assert.Contains("One more machine with a maxmemory of 20.00M would add about", Room(), StringComparison.Ordinal);

        Operator.SetMinShards(2);
        AwaitShards(2);
        AssertLoaded();
    }

    [Theory]
    [InlineData(EvictionPolicy.NoEviction, 1)]
    [InlineData(EvictionPolicy.AllKeysLru, 1)]
    [InlineData(EvictionPolicy.NoEviction, 10)]
    internal void A_bulk_load_larger_than_one_shard_is_neither_refused_nor_evicted(EvictionPolicy eviction, int keysPerCommand)
    {
        Grow(megabytes: [12, 12, 12, 12, 12, 12], eviction);
        var client = new CountingClient(World.Queue, ConnectRouter(Node(2)), "counter");

        Assert.Null(Load(megabytes: 14, keysPerCommand));

        AwaitShards(2);
        Assert.InRange(client.Count, 20, long.MaxValue);
        Assert.InRange(client.LongestWaitMs, 0, 2_000);
        Assert.All(World.Monitoring.Masters, master => Assert.Equal("0", Info(master, "stats", "evicted_keys")));
        Assert.Contains("The cluster split when keys filled", Room(), StringComparison.Ordinal);
        AssertLoaded(otherKeys: 1);
        AssertSettled();
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Waiting_requests_of_many_clients_neither_fill_the_shard_nor_delay_a_small_write()
    {
        Grow(megabytes: [24, 24, 24, 24, 24, 24]);
        Assert.Null(Load(megabytes: 15));
        var client = new CountingClient(World.Queue, ConnectRouter(Node(2)), "counter");
        var (replies, large) = (new List<string?>(), new string('x', 50_000));

        foreach (var number in Enumerable.Range(0, 180))
        {
            ConnectRouter(Node(1)).Call(["SET", $"large:{number}", large], PatienceMs, reply => replies.Add(reply?.Text));
        }

        var begunAt = World.Queue.NowMs;
        Await("the load", () => replies.Count == 180);
        Assert.All(replies, reply => Assert.Equal("OK", reply));
        Assert.InRange(World.Queue.NowMs - begunAt, 2_000, PatienceMs);
        Assert.InRange(client.LongestWaitMs, 0, 1_000);
    }

    [Fact]
    public void Without_a_further_machine_a_load_is_refused_as_quickly_as_ever_and_the_status_says_what_is_missing()
    {
        Grow(megabytes: [12, 12, 12]);
        var begunAt = World.Queue.NowMs;
        Assert.StartsWith("OOM", Load(megabytes: 14), StringComparison.Ordinal);
        Assert.InRange(World.Queue.NowMs - begunAt, 0, 3_000);

        World.Run(5_000);
        Assert.Contains("A further shard would add no room. One more machine with a maxmemory of 12.00M would add about 3.", Room(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Suite", "Long")]
    public void Smaller_machines_take_what_fits_from_a_full_cluster(bool splitsOnNeed)
    {
        Grow(megabytes: [16, 16, 16], splitsOnNeed: splitsOnNeed);
        Assert.StartsWith("OOM", Load(megabytes: 20), StringComparison.Ordinal);

        Join(megabytes: [7, 7, 7]);
        AwaitShards(2);
        AssertSettled();

        Assert.All((string[])["a", "b", "c", "d"], key => Assert.Equal("OK", Ask(ConnectRouter(Node(1)), "SET", key, "v")));
        Assert.DoesNotContain(World.Trace.Lines, line => line.Contains("move fewer slots", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_copy_leaves_a_small_machine_for_a_larger_one_instead_of_a_split()
    {
        Grow(megabytes: [40, 40, 8]);
        Join(megabytes: [40, 40, 40]);
        Assert.Null(Load(megabytes: 6));
        AssertSettled();
        AwaitShards(1);
        AssertLoaded();
        Assert.InRange(long.Parse(Info(Node(3), "memory", "used_memory_dataset"), null), 0, 3 * Megabyte);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_machine_is_removed_only_once_the_others_have_room()
    {
        Grow(megabytes: [12, 12, 12, 12, 12, 12]);
        Assert.Null(Load(megabytes: 18));
        AwaitShards(2);
        AssertSettled();
        var refusal = Ask(ConnectSentinel(Node(1)), "SENTINEL", "REMOVE-MACHINE", Node(6).Address);
        Assert.Contains("Join another machine first, or delete keys", refusal, StringComparison.Ordinal);

        Assert.Equal("OK", Ask(ConnectRouter(Node(1)), "FLUSHALL"));
        Keys = 0;
        Assert.Null(Load(megabytes: 2));
        Operator.Remove(Node(6));
        Assert.Null(Operator.Await(PatienceMs));
        AwaitShards(2);
        AssertLoaded();
    }
}
