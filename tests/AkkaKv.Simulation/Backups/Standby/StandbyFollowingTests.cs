using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups.Standby;

/// <summary>A standby refuses clients' writes, follows its primary, and resumes where it is.</summary>
public sealed class StandbyFollowingTests(ITestOutputHelper output) : StandbyTestBase(output)
{
    [Fact]
    [Trait("Suite", "Long")]
    public void A_standby_serves_reads_and_refuses_every_kind_of_write()
    {
        StartBoth();
        Do(East, "SET a 1", "SET b 2");
        Pair();

        Assert.Equal(["1", "2"], Call(EntryOf(West), "MGET", "a", "b").Items.Select(value => value.Text));
        Assert.Equal("1", Ask(EntryOf(West), "EVAL", "return redis.call('GET', KEYS[1])", "1", "a"));
        Assert.Equal("2", Ask(EntryOf(West), "EVAL_RO", "return redis.call('EXISTS', KEYS[1], KEYS[2])", "2", "a", "b"));
        string[][] writes =
        [
            ["SET", "a", "3"], ["MSET", "a", "3", "b", "4"], ["RENAME", "a", "b"], ["FLUSHALL"], ["BLPOP", "list", "0"],
            ["EVAL", "return redis.call('DEL', KEYS[1])", "1", "a"], ["EVAL", "return redis.call('DEL', KEYS[1], KEYS[2])", "2", "a", "b"],
            ["FUNCTION", "FLUSH"], ["FT.CREATE", "index", "SCHEMA", "field", "TAG"],
        ];
        Assert.All(writes, write => Assert.Contains("STANDBY This cluster is a standby", Ask(EntryOf(West), write), StringComparison.Ordinal));
        AssertSameData(West);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void The_role_and_the_position_outlast_a_failover_and_a_restart_of_the_whole_standby()
    {
        StartBoth(west: Sharded(2) with { AppendFsync = "always" });
        var follower = Pair();
        var (writer, snapshots) = (new CountingWriter(EntryOf(East)), Snapshots);
        var master = West.Monitoring.Masters.First();

        Kill(master);
        World.Run(1_000);
        AwaitLevel(West);
        AssertRefusesWrites();
        follower.Kill();
        Kill([.. West.Hosts.Except([master])]);
        Restart([.. West.Hosts]);
        AwaitOrder(West);
        AssertRefusesWrites();
        StartFollower(West);

        End(writer);
        AssertSameData(West);
        Assert.Equal(snapshots, Snapshots);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_standby_keeps_up_with_a_full_cache_that_has_the_same_limit()
    {
        var cache = Sharded(1) with { MaxMemoryBytes = 8 << 20, Eviction = EvictionPolicy.AllKeysLru, DataTuning = ["replication.backlog-size=1m"] };
        StartBoth(cache, cache);
        Pair();
        var (value, snapshots) = (new string('x', 10_000), Snapshots);

        for (var batch = 0; batch < 100; batch++)
        {
            Do(East, [.. Enumerable.Range(0, 15).Select(number => $"SET key:{batch}:{number} {value}")]);
            World.Run(50);
        }

        Assert.NotEqual("0", Info(East.Monitoring.Masters.Single(), "stats", "evicted_keys"));

        // Reading all keys of a full cache would evict some. The new primary may also evict what it held beyond its limit.
        AwaitEnd(Switch(West));
        Assert.Equal(snapshots, Snapshots);
        Assert.Equal(value, Ask(EntryOf(West), "GET", "key:99:14"));
        Assert.InRange(Call(EntryOf(West), "DBSIZE").Integer - Call(EntryOf(East), "DBSIZE").Integer, -100, 0);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_new_shard_of_the_standby_refuses_writes_and_gets_its_keys()
    {
        Start(Sharded(1));
        West = World.AddSite(new() { Layout = DataNodeLayout.FoundShards, Shards = 2 }, World.Random.Fork());
        West.Start();
        SimulatedHost[] late = [.. West.DataHosts.Skip(3)];
        Kill(late);
        AwaitFeatureLevelAt(East.DataHosts.Concat(West.DataHosts.Except(late)));
        AwaitReply("0", EntryOf(West), "EXISTS", "key");
        Pair();
        var (writer, snapshots) = (new CountingWriter(EntryOf(East)), Snapshots);

        Restart(late);
        Await("keys at the new shard", () => late.Any(node => Info(node, "keyspace", "db0").Length > 0));
        AwaitOrder(West);

        End(writer);
        Assert.Equal(snapshots, Snapshots);
        AssertRefusesWrites();
        AssertSameData(West);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_follower_that_is_killed_at_any_moment_is_succeeded_without_a_snapshot()
    {
        StartBoth(west: Sharded(3));
        Assert.False(Call(EntryOf(East), "FUNCTION", "LOAD", "#!lua name=one\nredis.register_function{function_name='one', callback=function() return 1 end, "
            + "flags={'no-writes'}}").IsError);
        Do(East, "FT.CREATE index PREFIX 1 doc: SCHEMA field TAG");
        var follower = Pair();
        var (writer, snapshots) = (new CountingWriter(EntryOf(East)), Snapshots);
        Do(East, "SELECT 3", "INCR other");
        var (left, interrupted) = (0, 0);
        West.Fabric.Sent += (end, bytes) => left -= BackupToolMachine.HasAddress(end.Host) && bytes.IndexOf("EXEC"u8) >= 0 ? 1 : 0;
        West.Fabric.Sent += (end, _) => end.ExtraDelayUs = BackupToolMachine.HasAddress(end.Host) && left < 0 ? 60_000_000 : end.ExtraDelayUs;

        // Only so many transactions arrive, so most followers end between two shards of a step.
        for (var transactions = 1; transactions <= 14; transactions++)
        {
            left = transactions;
            Await("the transactions", () => left < 0);
            follower.Kill();
            left = int.MaxValue;
            interrupted += Call(EntryOf(West), "GET", "akkakv:copy-in-progress:{3560}").Text.Contains(">>", StringComparison.Ordinal) ? 0 : 1;
            follower = StartFollower(West);
            AwaitLevel(West);
        }

        Do(East, "SELECT 3", "INCR other");
        End(writer);
        AssertSameData(West);
        Assert.Equal(snapshots, Snapshots);
        Assert.NotEqual(0, interrupted);
        Assert.Equal("1", Ask(EntryOf(West), "FCALL_RO", "one", "0"));
        Assert.Equal("index", Call(EntryOf(West), "FT._LIST")[0].Text);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Two_followers_at_once_apply_each_write_once()
    {
        StartBoth();
        Pair();
        var writer = new CountingWriter(EntryOf(East));

        StartFollower(West);
        World.Run(5_000);

        End(writer);
        AssertSameData(West);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_resumed_follower_gets_through_a_failover_and_a_slot_move_of_the_primary()
    {
        StartBoth();
        Pair().Kill();
        StartFollower(West);
        var writer = new CountingWriter(EntryOf(East));
        AwaitLevel(West);

        var master = MasterOf("shard1");
        Kill(master);
        Await("the failover", () => MasterOf("shard1") != master);
        Restart(master);
        AwaitOrder();
        AwaitReply("OK", MasterOf("shard1"), "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "0", "5000", "NODE", Ask(MasterOf("shard2"), "CLUSTER", "MYID"));
        AwaitToolLog("Slots have moved");

        End(writer);
        AssertSameData(West);
        Assert.Single(Tool.Log, line => line.StartsWith("Copying all keys", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_key_expires_at_the_standby_only_when_it_does_at_the_primary()
    {
        StartBoth();
        var follower = Pair();
        Do(East, "SET kept 1 PX 3000", "SET gone 1 PX 3000");
        AwaitLevel(West);
        follower.Kill();

        Do(East, "PERSIST kept");
        World.Run(5_000);
        StartFollower(West);

        AssertSameData(West);
        Assert.Equal("1", Ask(EntryOf(West), "GET", "kept"));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_cluster_with_keys_becomes_a_standby_only_with_replace_and_only_of_a_primary_that_has_named_it()
    {
        StartBoth();
        Do(West, "SET own 1");
        AssertRefused("akkakv standby add", Follow(West, replaces: true));
        AssertRefused("belongs to this cluster", Add(East, East));
        AwaitEnd(Add(East, West));

        AssertRefused("has 1 key. Add --replace", Follow(West));
        Assert.Equal(StandbyRole.None, RoleOf(West));
        Assert.False(AwaitEnd(Follow(West, replaces: true)));
        StartFollower(West);

        AssertSameData(West);
        Assert.Equal(0, Call(EntryOf(West), "EXISTS", "own").Integer);
    }

    private void AssertRefusesWrites() => Assert.All(CountingWriter.Keys, key => AwaitRefusal(key));

    private void AwaitRefusal(string key) => Await("a refusal", () =>
    {
        var reply = Ask(EntryOf(West), "SET", key, "by a client");
        Assert.NotEqual("OK", reply);
        return reply.StartsWith("STANDBY", StringComparison.Ordinal);
    });
}
