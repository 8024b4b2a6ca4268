using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A change feed whose keys are on two shards. The tag {b} and the stream are at the first, and the tag {a} is at the second.</summary>
public sealed class ChangeFeedTests(ITestOutputHelper output) : CatalogTestBase(output)
{
    private const string Stream = "{b}feed";

    private SimulatedHost[] FirstShard => [.. World.DataHosts.Take(3)];

    [Theory]
    [InlineData("RENAME {b}list {a}new", "rename_from {b}list", "rename_to {a}new")]
    [InlineData("RENAME {a}set {b}new", "rename_from {a}set", "rename_to {b}new")]
    [InlineData("LMOVE {b}list {a}list LEFT RIGHT", "lpop {b}list", "rpush {a}list")]
    [InlineData("SUNIONSTORE {b}union {a}set", "sunionstore {b}union")]
    [InlineData("COPY {b}list {a}copy", "copy_to {a}copy")]
    [InlineData("MSET {a}one 1 {b}two 2", "set {a}one", "set {b}two")]
    [InlineData("SINTER {a}set {b}none")]
    public void A_command_across_shards_has_the_events_of_one_server(string command, params string[] events)
    {
        StartWithCatalog(TwoShards);
        Order(Router, "RPUSH {b}list x y", "SADD {a}set x", $"FEED ADD {Stream}", command);

        Assert.Equal(events.Order(), Events().Order());
    }

    [Fact]
    public void A_script_that_is_undone_and_runs_again_has_the_entries_of_its_last_run()
    {
        StartWithCatalog(TwoShards);
        Order(Router, $"FEED ADD {Stream}");

        Call(Router, "EVAL", "redis.call('INCR', KEYS[1]) redis.call('INCR', '{a}far') return redis.call('INCR', '{a}far')", "1", "{b}near");

        Assert.Equal(["incrby {b}near", "incrby {a}far", "incrby {a}far"], Events());
    }

    [Fact]
    public void Each_shard_reports_a_flush()
    {
        StartWithCatalog(TwoShards);
        Order(Router, $"FEED ADD {Stream}", "SET {a}old 1");
        Assert.Equal(["set {a}old"], Events());

        Order(Router, "FLUSHALL", "SET {a}new 1");

        Assert.Equal(["flushall shard1", "flushall shard2", "set {a}new"], Events());
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Entries_outlast_a_restart_of_their_shard_while_that_of_the_stream_is_down()
    {
        StartWithCatalog(TwoShards);
        Order(Router, $"FEED ADD {Stream}");
        SimulatedHost[] second = [.. World.DataHosts.Except(FirstShard)];
        Stop(FirstShard);
        Order(Router, "SET {a}first 1");
        Array.ForEach(second, node => Order(node, "BGREWRITEAOF"));
        World.Run(1_000);
        Order(Router, "SET {a}second 2");

        Stop(second);
        Restart([.. World.DataHosts]);
        AwaitOrder();

        Assert.Equal(["set {a}first", "set {a}second"], Events());
    }

    [Fact]
    public void A_write_that_a_failover_undoes_never_appears()
    {
        StartWithCatalog(TwoShards);
        Order(Router, $"FEED ADD {Stream}", "SET {a}kept 1");
        Assert.Equal(["set {a}kept"], Events());
        var master = MasterOf("shard2");
        Cut(master, World.DataHosts.Except([master, .. FirstShard]));
        Connect(master).Call(["SET", "{a}undone", "1"], PatienceMs, Assert.Null);
        World.Run(200);
        Assert.Equal("1", Info(master, "feeds", "feed_waiting_entries"));

        Kill(master);
        AwaitReply("OK", Router, "SET", "{a}later", "1");

        Assert.Equal(["set {a}kept", "set {a}later"], Events());
    }

    [Fact]
    public void Slots_move_only_when_their_entries_have_arrived()
    {
        StartWithCatalog(TwoShards);
        Order(Router, $"FEED ADD {Stream}", $"SET {Stream} blocks", "SET {a}key 1");
        var (from, to) = (MasterOf("shard2"), MasterOf("shard1"));
        Order(from, $"CLUSTER MIGRATESLOTS SLOTSRANGE 15495 15495 NODE {Ask(to, "CLUSTER", "MYID")}");
        World.Run(3_000);
        Assert.NotEqual("success", Call(from, "CLUSTER", "GETSLOTMIGRATIONS")[0].Field("state"));

        Order(Router, $"DEL {Stream}", "INCR {a}key");
        Await("the move", () => Call(from, "CLUSTER", "GETSLOTMIGRATIONS")[0].Field("state") == "success");
        Order(Router, "DEL {a}key");

        Assert.Equal(["set {a}key", "incrby {a}key", "del {a}key"], Events());
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_shard_delivers_a_large_outbox_while_it_takes_slots_from_that_of_the_stream()
    {
        const int Writes = 40;
        StartWithCatalog(TwoShards);

        // The second feed keeps the move from ending. The tag {f} is in the slot that moves.
        Order(Router, $"FEED ADD {Stream} PREFIX {{a}} VALUES 300000", $"SET {Stream} blocks");
        Order(Router, "FEED ADD {b}stuck PREFIX {f}", "SET {b}stuck blocks", "SET {f}key 1");
        Order(Router, [.. Enumerable.Repeat($"SET {{a}}key {new string('v', 100_000)}", Writes)]);
        var (from, to) = (MasterOf("shard1"), MasterOf("shard2"));
        Order(from, $"CLUSTER MIGRATESLOTS SLOTSRANGE 3168 3168 NODE {Ask(to, "CLUSTER", "MYID")}");
        World.Run(1_000);

        Order(Router, $"DEL {Stream}");

        Await("the entries", () => Call(Router, "XLEN", Stream).Integer == Writes, timeoutMs: 3_000);
        Assert.NotEqual("success", Call(from, "CLUSTER", "GETSLOTMIGRATIONS")[0].Field("state"));
    }

    [Fact]
    public void A_stream_that_has_gone_back_in_time_gets_a_gap()
    {
        StartWithCatalog(TwoShards);
        Order(Router, $"FEED ADD {Stream} PREFIX {{a}}", "SET {a}kept 1");
        World.Run(1_000);
        Order(Router, $"COPY {Stream} {{b}}older", "SET {a}lost 1");
        World.Run(1_000);

        Order(Router, $"RENAME {{b}}older {Stream}", "SET {a}later 1");

        Assert.Equal(["set {a}kept", "gap shard2", "set {a}later"], Events());
    }

    [Fact]
    public void A_cluster_that_may_have_nodes_of_the_last_release_refuses_feeds()
    {
        Start(TwoShards with { SentinelTuning = ["sentinel.hold-feature-level=on"] });

        AwaitReply("needs feature level 3", Router, "FEED", "ADD", Stream);
    }

    private string[] Events()
    {
        World.Run(1_000);
        var entries = Call(Router, "XRANGE", Stream, "-", "+").Items.Select(entry => entry[1]);
        return [.. entries.Select(fields => $"{fields.Field("event")} {fields.Field("key")}{fields.Field("shard")}")];
    }
}
