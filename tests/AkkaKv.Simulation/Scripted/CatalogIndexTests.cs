using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Sessions;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>An acknowledged change of a search index holds at every shard, and is never undone. The key b is at the first shard, and a at the second.</summary>
public sealed class CatalogIndexTests(ITestOutputHelper output) : CatalogTestBase(output)
{
    private const string Create = "FT.CREATE idx SCHEMA color TAG";
    private const string Temporary = "FT.CREATE idx TEMPORARY 10 SCHEMA color TAG";
    private static readonly string[] Documents = ["HSET a color red size 1", "HSET b color red size 1"];

    [Fact]
    public void An_index_is_changed_while_a_shard_is_down_and_that_shard_never_serves_the_old_one()
    {
        StartWithCatalog(TwoShards);
        Order(Router, [.. Documents, Create, "FT.CREATE dropped SCHEMA f TAG", "FT.ALIASADD current dropped"]);
        var master = MasterOf("shard1");
        SimulatedHost[] down = [.. World.Monitoring.ShardOf(master)];
        Kill(down);
        World.Run(5_000);

        Order(Router, "FT.ALTER idx SCHEMA ADD size NUMERIC", "FT.ALIASUPDATE current idx", "FT.DROPINDEX dropped", "FT.CREATE new SCHEMA f TAG");
        Assert.StartsWith("TRYAGAIN", Ask(Router, "FT.DROPINDEX", "idx", "DD"));

        Restart([.. down.Except([master])]);
        AwaitReply("red", Router, "HGET", "b", "color");
        Assert.Equal(("idx new", "2"), (Names(MasterOf("shard1")), Count("current", "@size:[1 1]")));
        Restart(master);
        AwaitOrder();
        AwaitNames("idx new");
    }

    [Fact]
    public void Synonyms_dictionaries_and_search_settings_reach_a_shard_that_was_down()
    {
        StartWithCatalog(TwoShards);
        Order(Router, "HSET a name automobile", "HSET b name automobile", "FT.CREATE idx SCHEMA name TEXT", "FT.DICTADD words old", "FT.SUGADD b:s tea 1");
        var master = MasterOf("shard1");
        SimulatedHost[] down = [.. World.Monitoring.ShardOf(master)];
        Kill(down);
        World.Run(5_000);

        Order(Router, "FT.SYNUPDATE idx g car automobile", "FT.CONFIG SET MAXSEARCHRESULTS 77");
        Assert.Equal(["2", "1"], [Ask(Router, "FT.DICTADD", "words", "old", "new", "newer"), Ask(Router, "FT.DICTDEL", "words", "old", "none")]);

        Restart([.. down.Except([master])]);
        AwaitReply("automobile", Router, "HGET", "b", "name");
        Assert.Equal(("2", "1"), (Count("idx", "car"), Ask(Router, "FT.SUGLEN", "b:s")));
        Assert.Equal("77", ValueAt(MasterOf("shard1"), "search-max-search-results"));
        Assert.Equal(["new", "newer"], Call(MasterOf("shard1"), "FT.DICTDUMP", "words").Items.Select(word => word.Text));
    }

    [Fact]
    public void Changes_and_flushes_through_two_routers_end_equal_at_all_nodes()
    {
        StartWithCatalog(TwoShards);
        SimulatedHost[] routers = [.. World.Hosts.Where(host => host.HasRouter)];
        for (var round = 0; round < 12; round++)
        {
            List<RespValue?> replies = [];
            for (var client = 0; client < 4; client++)
            {
                string[] removal = (round + client) % 3 == 0 ? ["FLUSHALL"] : ["FT.DROPINDEX", "idx"];
                Connect(routers[client % 2]).Send(
                    [removal, ["FT.CREATE", "idx", "SCHEMA", $"first{client}", "TAG"], ["FT.ALTER", "idx", "SCHEMA", "ADD", $"later{client}", "TAG"]],
                    PatienceMs, (answers, _) => replies.AddRange(answers));
            }

            World.MoveChecker.ExpectsFlushes = true;
            Await("the replies", () => replies.Count == 12);
            Assert.All(replies, reply => Assert.Matches("^(OK|Index already exists|Unknown [Ii]ndex name)$", reply!.Text));
            Assert.Equal(Fields(MasterOf("shard1")), Fields(MasterOf("shard2")));
        }

        Await("equal replicas", () => World.DataHosts.Select(Fields).Distinct().Count() == 1);

        string Fields(SimulatedHost node) => Call(node, "FT.INFO", "idx") is { IsError: false } info ? $"{info[7]}" : "";
    }

    [Fact]
    public void A_shard_that_has_lost_all_its_disks_gets_the_indexes_back()
    {
        StartWithCatalog(TwoShards with { HasQuorum = false, NodesPerShard = 1 });
        Order(Router, [.. Documents, Create, "FT.ALIASADD current idx"]);
        var lost = MasterOf("shard2");

        Kill(lost);
        lost.Wipe();
        Restart(lost);
        AwaitOrder();

        Assert.Equal("1", Count("current"));
    }

    [Fact]
    public void Existing_keys_are_skipped_at_every_shard_until_the_index_is_altered()
    {
        StartWithCatalog(TwoShards);
        Order(Router, [.. Documents, "FT.CREATE idx SKIPINITIALSCAN SCHEMA color TAG"]);
        Assert.Equal("0", Count("idx"));

        Order(Router, "FT.ALTER idx SCHEMA ADD size NUMERIC");

        Assert.Equal("2", Count("idx"));
    }

    [Theory]
    [InlineData("FT.DROPINDEX current DD", "1")]
    [InlineData("FT.DROP idx", "1")]
    [InlineData("FT.DROP idx KEEPDOCS", "3")]
    [InlineData("FT.DROPINDEX idx", "3")]
    public void Documents_are_deleted_at_every_shard_if_the_command_says_so(string command, string keys)
    {
        StartWithCatalog(TwoShards);
        World.MoveChecker.ExpectsFlushes = true;
        Order(Router, [.. Documents, "SET other 1", Create, "FT.ALIASADD current idx", command]);

        Assert.Equal((keys, "Unknown Index name"), (Ask(Router, "DBSIZE"), Ask(Router, command.Split(' '))));
        AwaitNames("");
    }

    [Fact]
    public void Without_a_majority_of_sentinels_no_index_changes_and_no_document_is_deleted()
    {
        StartWithCatalog(TwoShards);
        Order(Router, [.. Documents, Create]);
        Kill([.. World.SentinelHosts.Skip(1)]);
        World.Run(5_000);

        Assert.All(["FT.DROPINDEX idx", "FT.DROPINDEX idx DD", "FLUSHALL"], command => Assert.StartsWith("NOQUORUM", Ask(Router, command.Split(' '))));
        Assert.Equal("2", Count("idx"));
    }

    [Fact]
    public void An_alias_that_changes_during_a_drop_leaves_one_index_with_all_its_documents()
    {
        StartWithCatalog(TwoShards);
        World.MoveChecker.ExpectsFlushes = true;
        var other = World.Hosts.Last(host => host.HasRouter);
        for (var delayMs = 0; delayMs < 60; delayMs += 3)
        {
            Order(Router, "FLUSHALL", "FT.CREATE old PREFIX 1 old SCHEMA f TAG", "FT.CREATE new PREFIX 1 new SCHEMA f TAG", "FT.ALIASADD live old");
            Order(Router, "HSET old{a} f x", "HSET old{b} f x", "HSET new{a} f x", "HSET new{b} f x");
            List<RespValue?> replies = [];
            Connect(Router).Send([["FT.DROPINDEX", "live", "DD"]], PatienceMs, (answers, _) => replies.AddRange(answers));
            World.Run(delayMs);
            Order(other, "FT.ALIASUPDATE live new");
            Await("the reply", () => replies.Count == 1);

            Assert.Equal(("OK", "2", "2"), (replies[0]!.Text, Count(Names(Router)), Ask(Router, "DBSIZE")));
        }
    }

    [Fact]
    public void A_drop_spares_an_index_that_has_taken_the_name_meanwhile()
    {
        StartWithCatalog(TwoShards);
        World.MoveChecker.ExpectsFlushes = true;
        Order(Router, "FT.CREATE idx PREFIX 1 old SCHEMA f TAG", "HSET new{a} f x", "HSET new{b} f x");
        var other = World.Hosts.Last(host => host.HasRouter);
        var link = Connect(Router);
        Assert.Equal("2", Ask(link, "DBSIZE"));

        // The router stops after its check has reached the master.
        string? reply = null;
        link.Call(["FT.DROPINDEX", "idx", "DD"], PatienceMs, answer => reply = answer?.Text);
        World.Run(1);
        Pause(Router);
        Order(other, "FT.DROPINDEX idx", "FT.CREATE idx PREFIX 1 new SCHEMA f TAG");
        Resume(Router);
        Await("the reply", () => reply is not null);

        Assert.Equal(("Unknown Index name", "2"), (reply, Count("idx")));
    }

    [Fact]
    public void Of_two_drops_at_once_only_one_succeeds()
    {
        StartWithCatalog(TwoShards);
        World.MoveChecker.ExpectsFlushes = true;
        Order(Router, [.. Documents, Create]);
        List<string?> replies = [];
        foreach (var router in World.Hosts.Where(host => host.HasRouter))
        {
            Connect(router).Call(["FT.DROPINDEX", "idx", "DD"], PatienceMs, reply => replies.Add(reply?.Text));
        }

        Await("the replies", () => replies.Count == 2);
        Assert.Equal(["OK", "Unknown Index name"], replies.Order(StringComparer.Ordinal));
        Assert.Equal("0", Ask(Router, "DBSIZE"));
    }

    [Fact]
    public void A_flush_of_database_0_drops_the_indexes_for_good_and_other_flushes_and_a_swap_keep_them()
    {
        StartWithCatalog(TwoShards);
        World.MoveChecker.ExpectsFlushes = true;
        Order(Router, [.. Documents, Create]);
        var link = Connect(Router);
        Assert.Equal(("OK", "OK", "ERR syntax error"), (Ask(link, "SELECT", "1"), Ask(link, "FLUSHDB"), Ask(link, "FLUSHALL", "NOW")));
        Order(Router, "SWAPDB 0 1");
        Assert.Equal("0", Count("idx"));

        Order(Router, "FLUSHDB");
        RestartAll();

        AwaitNames("");
    }

    [Theory]
    [InlineData("FLUSHALL", Create, "idx")]
    [InlineData("FLUSHALL", "FT.DROPINDEX idx", "")]
    [InlineData("EVAL redis.call('flushall') 0", Create, "idx")]
    public void A_flush_at_one_master_drops_the_indexes_of_that_shard_until_a_command_is_repeated(string flush, string command, string names)
    {
        StartWithCatalog(TwoShards);
        World.MoveChecker.ExpectsFlushes = true;
        Order(Router, Create);
        foreach (var (shard, other) in ((string, string)[])[("shard1", "shard2"), ("shard2", "shard1")])
        {
            var master = MasterOf(shard);
            Order(master, flush);
            World.Run(500);
            StartAgain(master);
            Assert.Equal(("", "idx"), (Names(MasterOf(shard)), Names(MasterOf(other))));

            Order(Router, command);

            AwaitNames(names);
            Assert.Equal(names == "" ? "OK" : "Index already exists", Ask(Router, Create.Split(' ')));
        }
    }

    [Fact]
    public void A_shard_with_all_slots_takes_changes_directly_in_transactions_and_in_scripts()
    {
        StartWithCatalog(TwoShards with { Shards = 1 });
        var master = MasterOf("shard1");
        Order(Router, Create, "FT.CREATE second SCHEMA f TAG");
        var link = Connect(master);
        Array.ForEach(["MULTI", "FT.DROPINDEX idx", "FT.CREATE queued SCHEMA f TAG", "EXEC"], line => Ask(link, line.Split(' ')));
        Assert.Equal("OK", Ask(master, "EVAL", "redis.call('FT.DROPINDEX', 'second') return redis.call('FT.CREATE', 'idx', 'SCHEMA', 'f', 'TAG')", "0"));
        Assert.Equal("idx queued", Names(master));
        World.Run(500);

        RestartAll();

        AwaitNames("idx queued");
    }

    [Fact]
    public void A_script_whose_change_no_replica_confirms_gets_an_error_in_time_and_leaves_the_catalog_alone()
    {
        StartWithCatalog(TwoShards with { Shards = 1 });
        Order(Router, [.. Documents, Create]);
        var master = MasterOf("shard1");
        Cut(master, World.DataHosts.Except([master]));

        Assert.StartsWith("UNKNOWNOUTCOME", Ask(master, "EVAL", "return redis.call('FT.DROPINDEX', 'idx', 'DD')", "0"));
        Kill(master);

        AwaitReply("red", Router, "HGET", "a", "color");
        Assert.Equal("2", Count("idx"));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Indexes_are_changed_and_searched_without_an_error_while_masters_hand_over()
    {
        StartWithCatalog(TwoShards);
        World.MoveChecker.ExpectsFlushes = true;
        var faults = new SessionFaultInjector(World);
        faults.Repeat(100, faults.HandOver);
        for (var number = 0; number < 150; number++)
        {
            Order(Router, [Create, "FT.INFO idx", .. Documents, "FT.ALTER idx SCHEMA ADD size NUMERIC"]);
            Assert.Equal("2", Count("idx", "@size:[1 1]"));
            Order(Router, number % 2 == 0 ? "FT.DROPINDEX idx DD" : "FLUSHALL");
            Assert.Equal(("", "0"), (Names(Router), Ask(Router, "DBSIZE")));
        }
    }

    [Fact]
    public void A_temporary_index_gets_its_whole_time_after_a_failover_and_then_leaves_the_catalog()
    {
        StartWithCatalog(TwoShards with { Shards = 1 });
        Order(Router, [.. Documents, Temporary, "FT.ALIASADD current idx"]);
        World.Run(8_000);
        var master = MasterOf("shard1");
        Kill(master);
        AwaitReply("red", Router, "HGET", "a", "color");
        World.Run(8_000);
        Assert.Equal("2", Count("current"));

        Restart(master);
        AwaitOrder();
        AwaitNames("");
        World.Run(500);
        RestartAll();

        AwaitReply("0", Router, "DBSIZE");
        Order(Router, Create, "FT.CREATE current SCHEMA f TAG");
        AwaitNames("current idx");
    }

    [Fact]
    public void A_master_that_is_cut_off_from_its_replicas_drops_a_temporary_index_only_for_itself()
    {
        StartWithCatalog(TwoShards with { Shards = 1 });
        Order(Router, [.. Documents, Temporary]);
        var master = MasterOf("shard1");
        World.Run(20_000);
        Cut(master, World.DataHosts.Except([master]));
        AwaitLog(master, "Dropped the TEMPORARY search index");
        World.Run(1_500);
        Kill(master);

        AwaitReply("red", Router, "HGET", "a", "color");
        Assert.Equal("2", Count("idx"));
    }

    [Fact]
    public void A_temporary_index_expires_only_while_one_shard_has_all_slots()
    {
        StartWithCatalog(TwoShards);
        var (first, second) = (MasterOf("shard1"), MasterOf("shard2"));
        Assert.StartsWith("TEMPORARY is not supported with several shards", Ask(Router, Temporary.Split(' ')));
        MoveFirstHalf(first, second);
        Order(Router, [.. Documents, Temporary]);

        MoveFirstHalf(second, first);
        World.Run(30_000);
        AwaitLog(second, "do not expire while the cluster has several shards");
        Assert.Equal("2", Count("idx"));

        MoveFirstHalf(first, second);
        AwaitNames("");
        Assert.Equal("0", Ask(Router, "DBSIZE"));
    }

    [Fact]
    public void An_import_tool_may_send_the_same_definitions_to_each_shard()
    {
        StartWithCatalog(TwoShards);
        Order(Router, "CONFIG SET import-mode yes");
        foreach (var tool in new[] { MasterOf("shard1"), MasterOf("shard2") }.Select(Connect))
        {
            Assert.All(["CLIENT IMPORT-SOURCE ON", Create, "FT.ALIASADD current idx"], command => Assert.Equal("OK", Ask(tool, command.Split(' '))));
            Assert.Equal("Index already exists", Ask(tool, "FT.CREATE", "idx", "SCHEMA", "other", "TAG"));
        }

        AwaitNames("idx");
    }

    [Fact]
    public void A_query_waits_for_a_shard_that_has_served_in_isolation_during_a_change()
    {
        StartWithCatalog(TwoShards);
        Order(Router, Documents);
        List<FirewallRule> rules =
        [
            .. from node in World.Monitoring.ShardOf(MasterOf("shard2"))
               from sentinel in World.SentinelHosts
               select new FirewallRule(node.Address, sentinel.Address, SimulatedClusterTopology.ClusterPort, PacketDeliveryOutcome.Dropped),
            .. from node in World.Monitoring.ShardOf(MasterOf("shard2"))
               from sentinel in World.SentinelHosts
               select new FirewallRule(sentinel.Address, node.Address, SimulatedClusterTopology.ClusterPort, PacketDeliveryOutcome.Dropped),
        ];
        World.Fabric.Add(rules);
        World.Run(5_000);

        Order(Router, Create);

        Assert.StartsWith("TRYAGAIN", Count("idx"));
        World.Fabric.Remove(rules);
        Await("both documents", () => Count("idx") == "2");
    }

    private void MoveFirstHalf(SimulatedHost source, SimulatedHost target)
    {
        AwaitReply("OK", source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "0", "8191", "NODE", Ask(target, "CLUSTER", "MYID"));
        Await("the end of the move", () => Ask(target, "EXISTS", "hello") == "0");
        World.Run(500);
    }

    private string Names(SimulatedHost node) => string.Join(' ', Call(node, "FT._LIST").Items.Select(name => name.Text));

    private string Count(string index, string query = "*") => Call(Router, "FT.SEARCH", index, query, "LIMIT", "0", "0") is var reply && reply.IsError
        ? reply.Text
        : reply[0].Text;

    private void AwaitNames(string names) => Await($"the indexes '{names}' at all nodes", () => World.DataHosts.All(node => Names(node) == names));
}
