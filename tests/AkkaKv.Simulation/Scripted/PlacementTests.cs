using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>An operator changes placement rules while their keys are in use.</summary>
public sealed class PlacementTests(ITestOutputHelper output) : PlacementTestBase(output)
{
    [Fact]
    public void Keys_with_the_prefix_share_a_slot_for_all_that_computes_one()
    {
        StartWithPatientRouter(TwoShards);
        Assert.Equal("", Change("ADD"));
        Assert.Equal("OK", Ask(Router, "FT.CREATE", "jobs", "PREFIX", "1", Prefix, "SCHEMA", "f", "TAG"));
        var script = "for i = 0, 9 do redis.call('HSET', 'bull:' .. i, 'f', 'x') end return 1";
        Assert.Equal("1", Ask(Router, "EVAL", script, "1", Stranger));

        AssertAllAt(Home, Keys.Length);
        Assert.Equal(Keys.Length, Call(Router, "FT.SEARCH", "jobs", "*", "NOCONTENT")[0].Integer);
        Assert.Equal(Keys, Call(MasterOf(Home), "CLUSTER", "GETKEYSINSLOT", $"{Slot}", "99").Items.Select(key => key.Text).Order());
        Assert.StartsWith($"MOVED {Slot} ", Ask(MasterOf(Away), "EXISTS", Stranger));
        Assert.Equal("OK OK x", Send(Connect(Router), $"RENAME {Stranger} {AwayTag}x | RENAME {AwayTag}x {Stranger} | HGET {Stranger} f"));
    }

    [Fact]
    public void A_cluster_without_a_quorum_takes_no_rule()
    {
        Start(TwoShards with { HasQuorum = false });
        AwaitFeatureLevel();
        Assert.Contains("need shards with a quorum", Ask(Router, "CLUSTER", "PLACEMENT", "ADD", Prefix));
    }

    [Fact]
    public void A_watch_ends_when_a_rule_takes_its_key_to_another_shard()
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Assert.Equal("OK OK QUEUED", Send(client, $"WATCH {Stranger} | MULTI | SET {Stranger} late"));
        Assert.Equal("", Change("ADD"));
        Assert.Equal("OK", Ask(Router, "SET", Stranger, "first"));
        Assert.True(Send(client, "EXEC").Length == 0);
        Assert.Equal("first", Ask(client, "GET", Stranger));
    }

    [Fact]
    public void A_shard_that_joins_later_gets_the_rules_and_then_the_keys()
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.FoundShards, Shards = 1 });
        Assert.Equal("OK", Ask(Router, "CLUSTER", "PLACEMENT", "ADD", Prefix));
        AwaitReply($"{Slot}", Node(1), "CLUSTER", "KEYSLOT", Stranger);
        Assert.Equal("OK", Ask(Router, ["MSET", .. Keys.SelectMany(key => (string[])[key, "1"])]));
        foreach (var spare in (SimulatedHost[])[Node(4), Node(5), Node(6)])
        {
            spare.IsWanted = true;
            spare.Start();
        }

        AwaitReply("cluster_size:2", Node(1), "CLUSTER", "INFO");
        AwaitOrder();
        World.Run(5_000);
        var owner = Call(MasterOf("shard1"), "GET", Stranger).IsError ? "shard2" : "shard1";
        var other = owner == "shard1" ? "shard2" : "shard1";
        AssertAllAt(owner, Keys.Length);
        BeginMove(owner, other);
        AwaitMove(owner);
        AssertAllAt(other, Keys.Length);
    }

    [Theory]
    [InlineData("always")]
    [InlineData(null)]
    public void Rules_survive_restarts_and_lost_disks(string? appendFsync)
    {
        StartWithPatientRouter(TwoShards with { AppendFsync = appendFsync });
        Assert.Equal("", Change("ADD"));
        Assert.Equal("OK", Ask(Router, ["MSET", .. Keys.SelectMany(key => (string[])[key, "1"])]));

        var wiped = MasterOf(Home);
        Kill(wiped);
        wiped.Wipe();
        Rejoin(wiped);
        AssertAllAt(Home, Keys.Length);

        SimulatedHost[] all = [.. World.Hosts];
        Stop(all);
        Array.ForEach([.. World.SentinelHosts], sentinel => sentinel.Wipe());
        Restart(all);
        AwaitOrder();
        AssertAllAt(Home, Keys.Length);
        World.Run(5_000);
        Assert.Equal("", Change("REMOVE"));
        AssertSpread();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Clients_notice_nothing_while_a_rule_gathers_and_spreads_their_keys(int shards)
    {
        StartWithPatientRouter(TwoShards with { Shards = shards });
        var (other, popper) = (Connect(Router), Begin($"BLPOP {Prefix}list 0"));
        Assert.Equal("OK OK", Send(other, $"SELECT 7 | SET {Stranger} kept"));
        string[] both = ["EVAL", $"redis.call('INCR', '{Prefix}undeclared') return redis.call('INCR', KEYS[1])", "1", $"{Prefix}declared"];
        CountingClient[] counters =
            [.. Keys.Select(key => new CountingClient(World.Queue, Connect(Router), key)), new(World.Queue, Connect(Router), "a script's keys", both)];

        foreach (var (verb, inSlot) in ((string, int)[])[("ADD", Keys.Length + 2), ("REMOVE", 0)])
        {
            World.Run(200);
            Assert.Equal("OK", Ask(Router, "CLUSTER", "PLACEMENT", verb, Prefix));
            Await("the change", () => Call(Router, "CLUSTER", "PLACEMENT", "LIST").Field("stage") == "settled");
            World.Run(1_000);
            Assert.Equal(inSlot, World.Monitoring.Masters.Sum(master => Call(master, "CLUSTER", "COUNTKEYSINSLOT", $"{Slot}").Integer));
            Assert.Equal(("kept", $"{Keys.Length + 4}"), (Ask(other, "GET", Stranger), Ask(Router, "DBSIZE")));
            AssertNoKeyIsHidden();
        }

        Assert.All(counters, counter => Assert.InRange(counter.Count, 20, long.MaxValue));
        Assert.All(counters, counter => Assert.InRange(counter.LongestWaitMs, 0, 1_000));
        Assert.Equal("1", Ask(Router, "RPUSH", $"{Prefix}list", "job"));
        Await("the pop", () => popper() is not null);
        Assert.Equal($"{Prefix}list job", popper());
    }

    [Theory]
    [InlineData("surveying", true)]
    [InlineData("fenced", true)]
    [InlineData("fenced", false)]
    [InlineData("moving", true)]
    [InlineData("moving", false)]
    public void A_change_goes_on_when_a_master_dies(string stage, bool isSource)
    {
        StartWithKeys();
        var victim = MasterOf(isSource ? Away : Home);
        Assert.Equal("OK", Ask(victim, "CLUSTER", "PLACEMENT", "ADD", Prefix));
        while (ReadState(victim).Field("stage") != stage || (stage == "moving" && Call(MasterOf(Away), "CLUSTER", "GETSLOTMIGRATIONS").Items.Count == 0))
        {
            Assert.NotEqual("settled", ReadState(victim).Field("stage"));
        }

        Kill(victim);
        Await("a successor", () => MasterOf(isSource ? Away : Home) != victim);
        Assert.Equal("", AwaitOutcome());
        Rejoin(victim);
        AssertAllAt(Home, Keys.Length);
    }

    [Theory]
    [InlineData(false, "OK")]
    [InlineData(true, "")]
    public void A_watch_goes_on_if_its_key_stays_at_its_shard(bool isChanged, string reply)
    {
        StartWithKeys();
        var (key, early, late) = (Keys.First(one => !IsAway(one)), Connect(Router), Connect(Router));
        Assert.Equal(("OK OK QUEUED", "OK"), (Send(early, $"WATCH {key} | MULTI | SET {AwayTag}early 1"), Ask(late, "WATCH", key)));
        Assert.Equal("", Change("ADD"));
        World.Run(2_000);
        Assert.Equal("1", isChanged ? Ask(Router, "DEL", key) : Ask(Router, "EXISTS", key));

        Assert.Equal(reply, Send(early, "EXEC"));
        Assert.Equal($"OK QUEUED {reply}", Send(late, $"MULTI | SET {key} 2 | EXEC"));
    }

    [Fact]
    public void A_cancelled_change_takes_the_keys_back()
    {
        StartWithKeys();
        Assert.Equal("OK", Ask(MasterOf(Home), "CLUSTER", "PLACEMENT", "ADD", Prefix));
        Await("the carrier's move", () => Call(MasterOf(Away), "CLUSTER", "GETSLOTMIGRATIONS").Items.Count > 0);
        Assert.Contains("is being changed", Ask(MasterOf(Home), "CLUSTER", "PLACEMENT", "ADD", "rq:"));
        Assert.Equal("OK", Ask(MasterOf(Home), "CLUSTER", "PLACEMENT", "CANCEL"));

        Assert.Equal("the change was cancelled", AwaitOutcome());
        AssertSpread();
    }

    [Fact]
    public void A_shard_that_has_confirmed_moves_no_slot_until_the_other_has_taken_too_long()
    {
        StartWithKeys(downAfterMs: 60_000);
        var replicas = FenceWhileAwayLacksItsMajority();
        BeginMove(Home, Away);
        World.Run(3_000);
        Assert.Equal(("fenced", Home), (ReadState(MasterOf(Home)).Field("stage"), ReadState(MasterOf(Home)).Field("empty_shards")));
        Assert.DoesNotContain(World.Trace.Lines, line => line.Contains("begin to move", StringComparison.Ordinal));

        AwaitState("moving", "");
        Resume(replicas);
        Assert.Equal("", AwaitOutcome());
        AssertAllAt(Away, Keys.Length);
    }

    [Fact]
    public void A_rule_does_not_separate_or_join_linked_time_series()
    {
        StartWithPatientRouter(TwoShards);
        Assert.Equal("", Change("ADD"));
        Assert.Equal("OK OK OK", Send(Connect(Router), "TS.CREATE bull:raw | TS.CREATE bull:sum | TS.CREATERULE bull:raw bull:sum AGGREGATION sum 10"));
        Assert.Contains("has a compaction rule", Change("REMOVE"));
        Assert.Equal("OK", Ask(Router, "TS.DELETERULE", "bull:raw", "bull:sum"));
        Assert.Equal("", Change("REMOVE"));
    }

    private void StartWithKeys(int? downAfterMs = null)
    {
        StartWithPatientRouter(TwoShards with { DownAfterMs = downAfterMs ?? TwoShards.DownAfterMs });
        Assert.Equal("OK", Ask(Router, ["MSET", .. Keys.SelectMany(key => (string[])[key, "1"])]));
    }

    /// <summary>Returns the paused replicas.</summary>
    private SimulatedHost[] FenceWhileAwayLacksItsMajority()
    {
        var master = MasterOf(Away);
        var replicas = World.DataHosts.Where(node => Info(node, "replication", "master_host") == master.Address).ToArray();
        Assert.Equal("OK", Ask(MasterOf(Home), "CLIENT", "PAUSE", "600000", "WRITE"));
        Assert.Equal("OK", Ask(master, "CLUSTER", "PLACEMENT", "ADD", Prefix));
        AwaitState("surveying", Away);
        Pause(replicas);
        Unpause(Home);
        AwaitState("fenced", Home);
        return replicas;
    }

    /// <summary>Checks that each key is where its hash puts it.</summary>
    private void AssertSpread()
    {
        Assert.All(Keys, key => Assert.Equal("1", Ask(MasterOf(IsAway(key) ? Away : Home), "GET", key)));
        AssertNoKeyIsHidden();
    }

    private void AssertNoKeyIsHidden() =>
        Assert.All(World.DataHosts, node => Await($"no hidden key at {node}", () => Info(node, "cluster", "cluster_foreign_keys") == "0", 5_000));
}
