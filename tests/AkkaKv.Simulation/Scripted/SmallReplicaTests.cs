using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A shard in which one replica has less memory than the data need.</summary>
public sealed class SmallReplicaTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    [Theory]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [InlineData(0, true)]
    [InlineData(1, true)]
    public void The_replica_with_room_for_the_data_is_promoted(int smallIndex, bool isKilled)
    {
        StartWithPatientRouter(new());
        var (small, large) = (Replicas[smallIndex], Replicas[1 - smallIndex]);
        Assert.Equal("OK", Ask(Router, "CONFIG", "SET", "maxmemory-policy", "allkeys-lru"));
        Assert.Equal("OK", Ask(small, "CONFIG", "SET", "maxmemory", "3mb"));
        Ask(Router, "EVAL", "for n = 1, 300 do redis.call('SETRANGE', n, 20000, 'x') end", "0");
        var keys = Ask(Router, "DBSIZE");
        World.Run(1_500);

        if (isKilled)
        {
            Kill(Master);
        }
        else
        {
            Stop(Master);
        }

        Assert.Equal($"OK {keys}", Send(Connect(Router), "SET probe 2 | DBSIZE"));
        Assert.Equal("master", Info(large, "replication", "role"));
    }

    [Theory]
    [InlineData("allkeys-lru", "0", false)]
    [InlineData("allkeys-lru", "30mb", true)]
    [InlineData("noeviction", "30mb", false)]
    public void A_small_replica_that_alone_has_the_latest_writes_passes_them_on_and_evicts_nothing(string policy, string largeLimit, bool needsFullResync)
    {
        var (small, large) = PromoteSmallReplica(policy, largeLimit, needsFullResync);
        Assert.Equal("OK", Send(Connect(Router), "SET probe 2"));
        var client = new CountingClient(World.Queue, Connect(Router), "counter");

        Await("the handover", () => Master == large, timeoutMs: 5_000);
        World.Run(5_000);

        Assert.Equal("0", Info(small, "stats", "evicted_keys"));
        Assert.Equal("304", Ask(Router, "DBSIZE"));
        Assert.InRange(client.Count, 300, long.MaxValue);
        Assert.InRange(client.LongestWaitMs, 0, 1_000);
    }

    [Fact]
    public void A_small_replica_that_takes_over_in_a_planned_failover_waits_for_the_larger_one()
    {
        StartWithPatientRouter(new());
        var (master, small, large) = (Master, Replicas[0], Replicas[1]);
        Assert.Equal("OK", Ask(Router, "CONFIG", "SET", "maxmemory-policy", "allkeys-lru"));
        Assert.Equal("OK", Ask(small, "CONFIG", "SET", "maxmemory", "3mb"));
        Ask(Router, "EVAL", "for n = 1, 300 do redis.call('SETRANGE', n, 20000, 'x') end", "0");
        World.Run(1_500);
        var cut = Cut(small, large);
        World.Fabric.Add(cut);

        Assert.Equal("OK", Ask(master, "FAILOVER", "TO", small.Address, $"{SimulatedClusterTopology.DataPort}"));
        AwaitLog(small, "leads epoch");
        World.Run(5_000);
        Assert.Equal("OK", Send(Connect(Router), "SET probe 2"));
        World.Fabric.Remove(cut);

        Await("the handover", () => Master == large, timeoutMs: 15_000);
        Assert.Equal("0", Info(small, "stats", "evicted_keys"));
    }

    [Fact]
    public void Without_a_larger_member_the_new_master_keeps_its_role_and_its_limit()
    {
        var (small, _) = PromoteSmallReplica("allkeys-lru", otherLimit: "3mb", needsFullResync: false);
        Await("the eviction", () => Info(small, "stats", "evicted_keys") != "0", timeoutMs: 20_000);
        World.Run(5_000);
        Assert.Equal(small, Master);
    }

    private (SimulatedHost Small, SimulatedHost Other) PromoteSmallReplica(string policy, string otherLimit, bool needsFullResync)
    {
        StartWithPatientRouter(new());
        var (master, small, other) = (Master, Replicas[0], Replicas[1]);
        Assert.Equal("OK", Ask(Router, "CONFIG", "SET", "maxmemory-policy", policy));
        Assert.Equal("OK", Ask(small, "CONFIG", "SET", "repl-backlog-size", "16kb"));
        Assert.Equal("OK", Ask(small, "CONFIG", "SET", "maxmemory", "3mb"));
        Assert.Equal("OK", Ask(other, "CONFIG", "SET", "maxmemory", otherLimit));
        Ask(Router, "EVAL", "for n = 1, 300 do redis.call('SETRANGE', n, 20000, 'x') end", "0");
        World.Run(1_500);

        World.Fabric.Add(Cut(master, other));
        Assert.Equal("OK", Ask(Router, "SET", "latest", new string('x', needsFullResync ? 500_000 : 1)));
        Kill(master);
        AwaitLog(small, "leads epoch");
        return (small, other);
    }
}
