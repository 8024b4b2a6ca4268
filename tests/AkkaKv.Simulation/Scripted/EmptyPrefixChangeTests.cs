using System.Text;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Slots;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Until an upgrade from the last release is finished, a placement rule changes only while no key matches it.</summary>
public sealed class EmptyPrefixChangeTests(ITestOutputHelper output) : PlacementTestBase(output)
{
    [Fact]
    public void A_key_in_any_database_prevents_a_change_unless_it_has_a_tag()
    {
        StartAtLevel2(TwoShards);
        var client = Connect(Router);
        Assert.Equal("OK OK OK", Send(client, $"SET bull:{{a}} 1 | SELECT 7 | SET {Stranger} 1"));
        Assert.Contains($"the shard {Away} has the key '{Stranger}' in database 7", Change("ADD"));
        Assert.Equal("1", Ask(client, "DEL", Stranger));
        Assert.Equal("", Change("ADD"));
        Assert.Equal("OK", Ask(client, "SET", Stranger, "2"));
        Assert.Contains($"the shard {Home} has the key", Change("REMOVE"));
        Assert.Equal("2", Ask(client, "GETDEL", Stranger));
        Assert.Equal("", Change("REMOVE"));
        Assert.Equal("OK 3", Send(client, $"SET {Stranger} 3 | GET {Stranger}"));
        Assert.Equal("OK 3", Send(Connect(MasterOf(Away)), $"SELECT 7 | GET {Stranger}"));
    }

    [Fact]
    public void A_key_that_is_written_after_the_survey_prevents_the_change()
    {
        StartAtLevel2(TwoShards);
        BeginUntilAwayHasSurveyed();
        Assert.Equal("OK", Ask(Router, "SET", Stranger, "1"));
        Unpause(Home);
        Assert.Contains($"has the key '{Stranger}'", AwaitOutcome());
        Assert.Equal("1", Ask(Router, "GET", Stranger));
    }

    [Fact]
    public void Requests_for_a_closed_prefix_wait_and_then_run_at_the_new_shard()
    {
        StartAtLevel2(TwoShards);
        var (mover, popper) = (Begin($"BLMOVE {AwayTag}from {Stranger} LEFT LEFT 0"), Begin($"BLPOP {Keys.Last(IsAway)} 0"));
        BeginUntilAwayIsClosed();

        Assert.StartsWith("TRYAGAIN", Ask(MasterOf(Away), "SET", Stranger, "1"));
        Assert.Equal("1", Ask(Router, "RPUSH", $"{AwayTag}from", "moved"));
        string[] names = [.. Enumerable.Range(10, 90).Select(number => $"{Prefix}{number}").Where(IsAway)];
        Func<string?>[] writers =
        [
            Begin($"INCR {names[0]} | INCR {names[0]}"), Begin($"MULTI | INCR {names[1]} | INCR {names[2]} | EXEC"),
            Begin($"MSET {names[3]} 1 {AwayTag}x 1"), Begin($"MSET {{a}}y 1 {{b}}y 1 {names[4]} 1"),
            Begin($"EVAL return(redis.call('INCR',KEYS[1])+redis.call('INCR','{names[5]}')) 1 {AwayTag}n"),
        ];
        Unpause(Home);
        Assert.Equal("", AwaitOutcome());

        Assert.Equal("1", Ask(Router, "RPUSH", Keys.Last(IsAway), "popped"));
        Await("the replies", () => writers.Append(mover).Append(popper).All(reply => reply() is not null));
        Assert.Equal(["1 2", "OK QUEUED QUEUED 1 1", "OK", "OK", "2"], writers.Select(reply => reply()));
        Assert.Equal(("moved", $"{Keys.Last(IsAway)} popped"), (mover(), popper()));
        AssertAllAt(Home, 7);
    }

    [Fact]
    public void No_racing_write_is_lost_whenever_it_comes()
    {
        StartAtLevel2(TwoShards);
        HashSet<bool> outcomes = [];
        for (var (delayMs, hasRule) = (0, false); delayMs < 1_500; delayMs += 60)
        {
            Assert.Equal("OK", Ask(Router, "CLUSTER", "PLACEMENT", hasRule ? "REMOVE" : "ADD", Prefix));
            World.Run(delayMs);
            Assert.Equal("OK", Ask(Router, ["MSET", .. Keys.SelectMany(key => (string[])[key, "1"])]));
            var isMade = AwaitOutcome().Length == 0;
            outcomes.Add(isMade);
            hasRule ^= isMade;
            Assert.Equal($"{Keys.Length}", Ask(Router, ["DEL", .. Keys]));
            Assert.All(World.DataHosts, node => Await("no keys", () => Ask(node, "CLUSTER", "COUNTKEYSINSLOT", $"{Slot}") == "0"));
        }

        Assert.Equal(2, outcomes.Count);
    }

    [Fact]
    public void A_script_on_copies_strands_no_undeclared_key_of_a_closed_prefix()
    {
        StartAtLevel2(TwoShards);
        BeginUntilAwayIsClosed();

        // The next master of the paused shard grants the script's locks before it has confirmed the closed prefix.
        var home = MasterOf(Home);
        var other = AwayTag == "{a}" ? "{b}z" : "{a}z";
        var writer = Begin($"EVAL return(redis.call('SET','{Stranger}',1)) 2 {AwayTag}z {other}");
        Kill(home);
        Await("the reply", () => writer() is not null);
        Assert.Equal(("OK", ""), (writer(), AwaitOutcome()));
        Assert.Equal("1", Ask(Router, "GET", Stranger));
    }

    [Fact]
    public void A_successor_keeps_the_prefix_closed_and_finishes_the_change()
    {
        StartAtLevel2(TwoShards);
        BeginUntilAwayIsClosed();
        var (away, home) = (MasterOf(Away), MasterOf(Home));
        Kill(away);
        Assert.Equal("1", Ask(Router, "INCR", $"{AwayTag}n"));
        Assert.StartsWith("TRYAGAIN A placement rule", Ask(MasterOf(Away), "SET", Stranger, "1"));

        Kill(home);
        Assert.Equal("1", Ask(Router, "INCR", Stranger));
        Rejoin(away, home);
        AssertAllAt(Home, 1);
    }

    [Fact]
    public void A_shard_confirms_only_what_its_majority_has()
    {
        StartAtLevel2(TwoShards with { DownAfterMs = 10_000 });
        BeginUntilAwayHasSurveyed();
        var master = MasterOf(Away);
        var replicas = World.DataHosts.Where(node => Info(node, "replication", "master_host") == master.Address).ToArray();
        Pause(replicas);
        Unpause(Home);
        AwaitState("closed", Home);
        World.Run(500);
        Assert.Equal("closed", ReadState(MasterOf(Home)).Field("stage"));
        Resume(replicas);
        Assert.Equal("", AwaitOutcome());
    }

    [Fact]
    public void A_cancelled_change_opens_the_prefix_again()
    {
        StartAtLevel2(TwoShards);
        BeginUntilAwayIsClosed();
        Assert.Contains("is being changed", Ask(MasterOf(Away), "CLUSTER", "PLACEMENT", "ADD", "rq:"));
        Assert.Equal("OK", Ask(MasterOf(Away), "CLUSTER", "PLACEMENT", "CANCEL"));
        AwaitReply("OK", MasterOf(Away), "SET", Stranger, "1");
    }

    [Fact]
    public void A_running_move_prevents_a_change_and_a_later_one_takes_the_keys_along()
    {
        StartAtLevel2(TwoShards);
        Assert.Equal("OK", Ask(MasterOf(Away), "CLIENT", "PAUSE", "60000", "WRITE"));
        BeginMove(Home, Away);
        World.Run(500);
        Assert.Contains("slots are moving", Change("ADD"));
        Unpause(Away);
        AwaitMove(Home);

        Assert.Equal("", Change("ADD"));
        var counters = Array.ConvertAll(Keys, key => new CountingClient(World.Queue, Connect(Router), key));
        World.Run(200);
        BeginMove(Away, Home);
        AwaitMove(Away);
        World.Run(1_000);
        Assert.All(counters, counter => Assert.True(counter.Count > 20));
        AssertAllAt(Home, Keys.Length);
    }

    [Fact]
    public void A_shard_imports_no_slots_before_it_has_the_rules()
    {
        StartAtLevel2(TwoShards);
        Assert.Equal("", Change("ADD"));
        Assert.Contains("latest placement rules", Ask(MasterOf(Away), "CLUSTER", "IMPORTSLOTS", "START", "some-move", "4"));
    }

    [Fact]
    public void A_move_that_begins_while_the_prefix_is_closed_waits_for_the_outcome()
    {
        StartAtLevel2(TwoShards);
        BeginUntilAwayIsClosed();
        var slot = KeySlot.Of(Encoding.ASCII.GetBytes(Stranger));
        BeginMove(Away, Home, slot);
        Assert.Contains("slots are moving", AwaitOutcome());
        Assert.Equal("OK", Ask(Router, "SET", Stranger, "1"));
        Unpause(Home);
        AwaitMove(Away);
        AwaitReply("1", MasterOf(Home), "EXISTS", Stranger);
    }

    [Fact]
    public void A_rule_from_before_the_upgrade_is_removed_with_its_keys_in_place()
    {
        StartAtLevel2(TwoShards);
        Assert.Equal("", Change("ADD"));
        Assert.Equal("OK", Ask(Router, ["MSET", .. Keys.SelectMany(key => (string[])[key, "1"])]));
        foreach (var sentinel in World.SentinelHosts)
        {
            sentinel.Tuning = ["sentinel.hold-feature-level=off"];
            Stop(sentinel);
            Restart(sentinel);
            AwaitOrder();
        }

        AwaitFeatureLevel();
        Assert.Equal("", Change("REMOVE"));
        Assert.Equal("1", Ask(MasterOf(Away), "GET", Stranger));
    }

    private void StartAtLevel2(ClusterOptions options)
    {
        Launch(options with { SentinelTuning = ["sentinel.hold-feature-level=on"] });
        Router.Tuning = ["router.park-timeout=2m"];
        AwaitOrder();
        Await("feature level 2", () => World.DataHosts.All(node => Info(node, "replication", "feature_level") == "2"));
        AwaitReply("OK", Router, "MSET", "probe", "1", "other probe", "1");
        World.Run(1_000);
    }

    private void BeginUntilAwayHasSurveyed()
    {
        Assert.Equal("OK", Ask(MasterOf(Home), "CLIENT", "PAUSE", "600000", "WRITE"));
        Assert.Equal("OK", Ask(MasterOf(Away), "CLUSTER", "PLACEMENT", "ADD", Prefix));
        AwaitState("surveying", Away);
    }

    /// <summary>Leaves the other shard's master paused.</summary>
    private void BeginUntilAwayIsClosed()
    {
        Assert.Equal("OK", Ask(MasterOf(Away), "CLIENT", "PAUSE", "600000", "WRITE"));
        Assert.Equal("OK", Ask(MasterOf(Home), "CLUSTER", "PLACEMENT", "ADD", Prefix));
        AwaitState("surveying", Home);
        Assert.Equal("OK", Ask(MasterOf(Home), "CLIENT", "PAUSE", "600000", "WRITE"));
        Unpause(Away);
        AwaitState("closed", Away);
    }
}
