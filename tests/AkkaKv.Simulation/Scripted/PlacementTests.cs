using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Slots;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Changes of placement rules. A paused master confirms nothing, which holds a change in the wanted stage.</summary>
public sealed class PlacementTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const string Prefix = "bull:";

    private static readonly ClusterOptions TwoShards = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, AppendFsync = "always" };
    private static readonly int Slot = KeySlot.Of("bull:"u8);

    /// <summary>The shard to which the rule gives the keys, and the other one.</summary>
    private static readonly string Home = Slot < KeySlot.Count / 2 ? "shard1" : "shard2", Away = Home == "shard1" ? "shard2" : "shard1";

    private static readonly string[] Keys = [.. Enumerable.Range(0, 10).Select(number => $"{Prefix}{number}")];

    /// <summary>A key that the rule takes away from its shard, and a hash tag of that shard.</summary>
    private static readonly string Stranger = Keys.First(IsAway), AwayTag = IsAway("a") ? "{a}" : "{b}";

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
    public void A_key_in_any_database_prevents_a_change_unless_it_has_a_tag()
    {
        StartWithPatientRouter(TwoShards);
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
    public void A_cluster_without_a_quorum_takes_no_rule()
    {
        Start(TwoShards with { HasQuorum = false });
        AwaitFeatureLevel();
        Assert.Contains("need shards with a quorum", Ask(Router, "CLUSTER", "PLACEMENT", "ADD", Prefix));
    }

    [Fact]
    public void A_key_that_is_written_after_the_survey_prevents_the_change()
    {
        StartWithPatientRouter(TwoShards);
        BeginUntilAwayHasSurveyed();
        Assert.Equal("OK", Ask(Router, "SET", Stranger, "1"));
        Unpause(Home);
        Assert.Contains($"has the key '{Stranger}'", AwaitOutcome());
        Assert.Equal("1", Ask(Router, "GET", Stranger));
    }

    [Fact]
    public void Requests_for_a_closed_prefix_wait_and_then_run_at_the_new_shard()
    {
        StartWithPatientRouter(TwoShards);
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
    public void A_watch_does_not_outlast_a_change()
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
    public void No_racing_write_is_lost_whenever_it_comes()
    {
        StartWithPatientRouter(TwoShards);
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
        StartWithPatientRouter(TwoShards);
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
        StartWithPatientRouter(TwoShards);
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
        StartWithPatientRouter(TwoShards with { DownAfterMs = 10_000 });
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
        StartWithPatientRouter(TwoShards);
        BeginUntilAwayIsClosed();
        Assert.Contains("is being changed", Ask(MasterOf(Away), "CLUSTER", "PLACEMENT", "ADD", "rq:"));
        Assert.Equal("OK", Ask(MasterOf(Away), "CLUSTER", "PLACEMENT", "CANCEL"));
        AwaitReply("OK", MasterOf(Away), "SET", Stranger, "1");
    }

    [Fact]
    public void A_running_move_prevents_a_change_and_a_later_one_takes_the_keys_along()
    {
        StartWithPatientRouter(TwoShards);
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
        StartWithPatientRouter(TwoShards);
        Assert.Equal("", Change("ADD"));
        Assert.Contains("latest placement rules", Ask(MasterOf(Away), "CLUSTER", "IMPORTSLOTS", "START", "some-move", "4"));
    }

    [Fact]
    public void A_move_that_begins_while_the_prefix_is_closed_waits_for_the_outcome()
    {
        StartWithPatientRouter(TwoShards);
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
        Assert.Equal($"{Keys.Length}", Ask(Router, ["DEL", .. Keys]));
        World.Run(5_000);
        Assert.Equal("", Change("REMOVE"));
    }

    private static bool IsAway(string key) => KeySlot.Of(Encoding.ASCII.GetBytes(key)) < KeySlot.Count / 2 == (Away == "shard1");

    /// <summary>Sends a pipeline through the router. The result gives its replies, or null while it waits.</summary>
    private Func<string?> Begin(string pipeline)
    {
        string? shown = null;
        Connect(Router).Send(Parse(pipeline), PatienceMs, (replies, _) => shown = Show(replies));
        World.Run(50);
        return () => shown;
    }

    /// <summary>Returns the refusal, which is empty if the change was made.</summary>
    private string Change(string verb)
    {
        Assert.Equal("OK", Ask(MasterOf(Home), "CLUSTER", "PLACEMENT", verb, Prefix));
        return AwaitOutcome();
    }

    private string AwaitOutcome()
    {
        AwaitState("settled", "");
        World.Run(200);
        return ReadState(MasterOf(Home)).Field("refusal");
    }

    private RespValue ReadState(SimulatedHost node) => Call(node, "CLUSTER", "PLACEMENT", "LIST");

    private void AwaitState(string stage, string emptyShards) => Await(
        $"the stage {stage}", () => ReadState(MasterOf(Home)) is var state && (state.Field("stage"), state.Field("empty_shards")) == (stage, emptyShards));

    private void Unpause(string shard) => Assert.Equal("OK", Ask(MasterOf(shard), "CLIENT", "UNPAUSE"));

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

    private void BeginMove(string from, string to, int? slot = null) => Assert.Equal(
        "OK", Ask(MasterOf(from), "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", $"{slot ?? Slot}", $"{slot ?? Slot}", "NODE", Ask(MasterOf(to), "CLUSTER", "MYID")));

    private void AwaitMove(string from)
    {
        Await("the move", () => Call(MasterOf(from), "CLUSTER", "GETSLOTMIGRATIONS")[0].Field("state") == "success");
        World.Run(1_000);
    }

    /// <summary>Checks that every node has the rule, that the nodes of one shard count so many keys in its slot, and that no key is hidden.</summary>
    private void AssertAllAt(string shard, int count) => Assert.All(World.DataHosts, node =>
    {
        var master = MasterOf(shard);
        var expected = node == master || Info(node, "replication", "master_host") == master.Address ? count : 0;
        Await($"the keys at {node}", () => Ask(node, "CLUSTER", "COUNTKEYSINSLOT", $"{Slot}") == $"{expected}", 5_000);
        Assert.Equal(($"{Slot}", "0"), (Ask(node, "CLUSTER", "KEYSLOT", Stranger), Info(node, "cluster", "cluster_foreign_keys")));
    });
}
