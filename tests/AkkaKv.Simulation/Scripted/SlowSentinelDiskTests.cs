using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Elections and slot map changes among sentinels whose disks take longer to save a vote than the initial timeouts allow.</summary>
public sealed class SlowSentinelDiskTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private const long WaitMaxMs = 25_000;

    /// <summary>The time after which a dead master's lease has ended, and an election begins.</summary>
    private const long LeaseEndMs = 1_000;

    [Theory]
    [InlineData(false, 100)]
    [InlineData(false, 300)]
    [InlineData(false, 700)]
    [InlineData(true, 100)]
    [InlineData(true, 300)]
    [InlineData(true, 700)]
    public void A_dead_master_is_replaced(bool areVotersDiscovered, long saveMs)
    {
        Launch(new() { HasQuorum = !areVotersDiscovered, AreVotersDiscovered = areVotersDiscovered, Routers = 0 });
        World.Run(15_000);
        foreach (var sentinel in World.SentinelHosts)
        {
            AwaitReply("slaves=2,sentinels=3", sentinel, "INFO", "sentinel");
        }

        var master = Master;
        SlowDownSentinelDisks(saveMs);

        Kill(master);

        Await("a new master", () => Master != master, WaitMaxMs);
        AwaitReply("OK", Master, "SET", "key", "value");
    }

    [Theory]
    [InlineData(600, true, true)]
    [InlineData(600, true, false)]
    [InlineData(600, false, true)]
    [InlineData(1_400, true, true)]
    public void With_one_voter_dead_a_failover_takes_the_time_of_three_saves_at_most(long saveMs, bool isSecondSlow, bool isThirdSlow)
    {
        Start(new());
        var master = Master;
        SimulatedHost[] voters = [.. World.SentinelHosts];
        (voters[1].Hardware.PoolWorkMs, voters[2].Hardware.PoolWorkMs) = (isSecondSlow ? saveMs : 0, isThirdSlow ? saveMs : 0);
        var killedAt = World.Queue.NowMs;

        Kill(master, voters[0]);

        Await("a write", () => Ask(Router, "SET", "key", "value") == "OK", WaitMaxMs);
        Assert.InRange(World.Queue.NowMs - killedAt, 0, LeaseEndMs + (3 * saveMs));
    }

    /// <summary>The simulator's own checks fail this test if an epoch gets two leaders or two masters.</summary>
    [Fact]
    public void A_candidate_that_restarts_between_its_request_and_its_save_does_not_prevent_the_failover()
    {
        Start(new());
        var master = Master;
        Assert.Equal("OK", Ask(Router, "SET", "key", "before"));
        SimulatedHost[] voters = [.. World.SentinelHosts];
        var (candidate, voter) = (voters[1], voters[2]);
        var candidateId = Ask(candidate, "SENTINEL", "MYID");
        candidate.Hardware.PoolWorkMs = 10_000;
        Kill(master, voters[0]);
        AwaitLog(voter, $"+vote-for-leader {candidateId}");

        Kill(candidate);
        candidate.Hardware.PoolWorkMs = 0;
        Restart(candidate);

        AwaitReply("before", Router, "GET", "key");
        AwaitReply("OK", Router, "SET", "key", "after");
        Assert.Single(World.Trace.Lines, line => line.Contains("+selected-slave", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void A_sentinel_whose_disk_stalls_leaves_the_failover_to_the_others(int stalled)
    {
        const long StallMs = 10_000;
        Start(new());
        World.SentinelHosts.ElementAt(stalled).Hardware.PoolWorkMs = StallMs;
        var killedAt = World.Queue.NowMs;

        Kill(Master);

        Await("a write", () => Ask(Router, "SET", "key", "value") == "OK", WaitMaxMs);
        Assert.InRange(World.Queue.NowMs - killedAt, 0, 2 * LeaseEndMs);
        SlowDownSentinelDisks(saveMs: 0);
        World.Run(2 * StallMs);
        Assert.Single(World.Trace.Lines, line => line.Contains("+selected-slave", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(300)]
    [InlineData(700)]
    public void Slots_move_and_all_shards_keep_serving(long saveMs)
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        var (source, target) = (Node(1), Node(4));
        AwaitReply("OK", Router, "SET", "hello", "1");
        SlowDownSentinelDisks(saveMs);

        // The key is in slot 866, which the first shard owns.
        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "866", "866", "NODE", Ask(target, "CLUSTER", "MYID")));

        Await("the key at the target", () => Ask(target, "GET", "hello") == "1", WaitMaxMs);
        Await("a write to the source", () => Ask(source, "SET", "b", "1") == "OK", WaitMaxMs);
    }

    [Theory]
    [InlineData(300)]
    [InlineData(700)]
    public void A_new_cluster_forms_its_shards_and_takes_writes(long saveMs)
    {
        Launch(new() { Layout = DataNodeLayout.FoundShards, Shards = 2 });
        SlowDownSentinelDisks(saveMs);
        World.Run(15_000);

        AwaitReply("OK", Router, "SET", "a", "value");
        AwaitReply("OK", Router, "SET", "b", "value");
    }

    [Theory]
    [InlineData(false, 700)]
    [InlineData(true, 700)]
    [InlineData(true, 4_000)]
    public void A_move_delays_no_other_slot_and_costs_no_master_its_lease(bool hasQuorum, long saveMs)
    {
        Start(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 3, HasQuorum = hasQuorum });
        Assert.Equal("OK", Ask(Node(1), "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "866", "866", "NODE", Ask(Node(4), "CLUSTER", "MYID")));

        // Slow down after the move's first change, so that the second one is accepted, and stays half agreed for a long time.
        AwaitLog(Sentinel, "moving 866");
        SlowDownSentinelDisks(saveMs);
        World.Monitoring.Heard += (_, info) => Assert.True(info.IsAtWork, info.ToString());
        CountingClient[] clients = [.. "abc".Select(key => new CountingClient(World.Queue, Connect(Router), $"{key}") { PauseMs = 50 })];
        World.Run(WaitMaxMs);

        Assert.All(clients, client => Assert.True(client is { Count: > 400, LongestWaitMs: < 50 }, $"{client.Count}, {client.LongestWaitMs} ms"));
    }

    [Theory]
    [InlineData(600, 1)]
    [InlineData(0, 2)]
    public void A_planned_failover_succeeds_at_once_or_when_its_leader_has_learned_of_the_slow_disks(long leaderSaveMs, int attemptsMax)
    {
        Start(new());
        var master = Master;
        SlowDownSentinelDisks(saveMs: 600);
        Sentinel.Hardware.PoolWorkMs = leaderSaveMs;

        for (var attempt = 0; attempt < attemptsMax && Master == master; attempt++)
        {
            Assert.Equal("OK", Ask(Sentinel, "SENTINEL", "FAILOVER", SimulatedClusterTopology.SingleMasterName, "COORDINATED"));
            World.Run(5_000);
        }

        Assert.NotSame(master, Master);
    }

    private void SlowDownSentinelDisks(long saveMs)
    {
        foreach (var host in World.SentinelHosts)
        {
            host.Hardware.PoolWorkMs = saveMs;
        }
    }
}
