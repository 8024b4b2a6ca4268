using System.Runtime.CompilerServices;
using AkkaKv.Cluster.Catalog;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>The changes that a transaction or script makes in the catalog stand or fall with its writes.</summary>
public sealed class PendingCatalogWriteTests(ITestOutputHelper output) : CatalogTestBase(output)
{
    private const int DelayMaxMs = 10;
    private const string Creating = "redis.call('INCR', KEYS[1]) return redis.call('FT.CREATE', ARGV[1], 'SCHEMA', 'f', 'TAG')";
    private const string Adding = "return redis.call('FT.DICTADD', 'words', unpack(ARGV))";

    private static readonly ClusterOptions OneShard = TwoShards with { Shards = 1 };

    private SimulatedHost ShardMaster => MasterOf("shard1");

    private SimulatedHost OtherRouter => World.Hosts.Last(host => host.HasRouter);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Suite", "Long")]
    public void A_transaction_stands_or_falls_whole_when_its_router_dies(bool masterDiesToo)
    {
        StartWithCatalog(OneShard);
        SortedSet<bool> outcomes = [];
        for (var delayMs = 0; delayMs <= DelayMaxMs; delayMs++)
        {
            SimulatedHost[] victims = masterDiesToo ? [Router, ShardMaster] : [Router];
            Execute(Queue(Router, $"n{delayMs}"));
            World.Run(delayMs);
            Kill(victims);
            AwaitReply("OK", OtherRouter, "SET", "probe", "1");
            Restart(victims);
            AwaitOrder();
            World.Run(3_000);

            outcomes.Add(AssertWhole($"n{delayMs}"));
            AwaitReply("OK", Router, "SET", "probe", "1");
        }

        Assert.Equal([false, true], outcomes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Suite", "Long")]
    public void A_transaction_stands_or_falls_whole_when_its_master_loses_the_sentinels(bool diesToo)
    {
        StartWithCatalog(OneShard);
        SortedSet<bool> outcomes = [];
        for (var delayMs = 0; delayMs <= DelayMaxMs; delayMs++)
        {
            var (master, reply) = (ShardMaster, Execute(Queue(Router, $"n{delayMs}")));
            World.Run(delayMs);
            var cut = CutSentinelsFrom(World.DataHosts);
            World.Run(12_000);
            Kill(diesToo ? [master] : []);
            World.Fabric.Remove(cut);
            Restart(diesToo ? [master] : []);
            AwaitOrder();
            World.Run(3_000);

            var stands = AssertWhole($"n{delayMs}");
            outcomes.Add(stands);
            Assert.Matches(stands ? "^(UNKNOWNOUTCOME|executed)" : "NOQUORUM", reply.Value);
        }

        Assert.Equal([false, true], outcomes);
    }

    [Fact]
    public void A_master_that_no_replica_hears_takes_the_changes_of_its_transaction_back()
    {
        StartWithCatalog(OneShard);
        Order(Router, "ACL SETUSER old on >secret");
        var master = ShardMaster;
        var client = Queue(Router, "n", "ACL DELUSER old", $"CONFIG SET {Setting} 7");
        var cut = Cut(master, World.DataHosts.Except([master]));
        var reply = Execute(client);
        World.Run(300);
        Assert.Equal(("7", true), (ValueAt(master), Accepts(master, "n", "secret")));

        Kill(Router);
        cut = [.. cut, .. CutSentinelsFrom([master])];
        AwaitReply("OK", OtherRouter, "SET", "probe", "1");
        World.Fabric.Remove(cut);
        Restart(Router);
        AwaitOrder();
        World.Run(3_000);

        Assert.False(AssertWhole("n"), reply.Value);
        Assert.All(World.DataHosts, node => Assert.Equal(("10", true), (ValueAt(node), Accepts(node, "old", "secret"))));
    }

    [Fact]
    public void A_transaction_whose_watched_key_changes_meanwhile_changes_nothing()
    {
        StartWithCatalog(OneShard);
        var writer = Connect(ShardMaster);
        SortedSet<string> replies = [];
        for (var delayMs = 0; delayMs <= DelayMaxMs; delayMs++)
        {
            var client = Connect(Router);
            Assert.Equal("OK", Ask(client, "WATCH", "watched"));
            var reply = Execute(Queue(client, $"n{delayMs}"));
            World.Run(delayMs);
            Assert.Equal("OK", Ask(writer, "SET", "watched", "1"));
            World.Run(1_000);

            Assert.Equal(AssertWhole($"n{delayMs}") ? "executed" : "aborted", reply.Value);
            replies.Add(reply.Value!);
        }

        Assert.Equal(["aborted", "executed"], replies);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_transaction_that_cannot_be_repeated_stands_or_falls_whole_when_its_master_dies()
    {
        StartWithCatalog(OneShard);
        SortedSet<bool> outcomes = [];
        for (var delayMs = 0; delayMs <= DelayMaxMs; delayMs++)
        {
            var (master, reply) = (ShardMaster, Execute(Queue(Router, $"n{delayMs}", "BGSAVE")));
            World.Run(delayMs);
            FailOver(master);

            var stands = AssertWhole($"n{delayMs}");
            outcomes.Add(stands);
            Assert.True(stands || reply.Value != "executed");
        }

        Assert.Equal([false, true], outcomes);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_transaction_that_the_catalog_has_no_room_for_makes_no_writes_and_a_script_gets_the_error()
    {
        StartWithCatalog(OneShard);
        Assert.Equal("lib", Ask(Router, "FUNCTION", "LOAD", $"{Library("lib", 1)} --{new string('x', 6_000_000)}"));
        string[] words = [.. Enumerable.Range(0, 400).Select(number => $"{number}".PadRight(1_000, 'x'))];
        var client = Connect(Router);
        Assert.Equal(["OK", "QUEUED", "QUEUED"], [Ask(client, "MULTI"), Ask(client, "INCR", "n"), Ask(client, ["FT.DICTADD", "words", .. words])]);

        Assert.Contains("may take at most 6 MB", Ask(client, "EXEC"));
        Assert.Contains("may take at most 6 MB", Ask(client, ["EVAL", Adding, "0", .. words]));
        Assert.Equal(("0", ""), (Ask(client, "EXISTS", "n"), Words(ShardMaster)));
    }

    [Fact]
    public void A_password_of_a_transaction_stays_out_of_the_append_only_file()
    {
        StartWithCatalog(OneShard);
        var master = ShardMaster;
        var reply = Execute(Queue(Router, "n", "CONFIG SET masterauth hidden-word"));
        World.Run(1_000);

        Assert.Equal("executed", reply.Value);
        Assert.Contains("INCR", LogOf(master));
        Assert.DoesNotContain("hidden-word", LogOf(master));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_change_of_a_script_is_at_every_node_when_it_is_answered_and_no_failover_undoes_it()
    {
        StartWithCatalog(OneShard);
        for (var delayMs = 0; delayMs <= DelayMaxMs; delayMs++)
        {
            var (master, name, reply) = (ShardMaster, $"n{delayMs}", (RespValue?)null);
            Order(Router, $"FT.CREATE {name} SCHEMA f TAG", $"FT.DROPINDEX {name}");
            Connect(Router).Call(["EVAL", Creating, "1", name, name], PatienceMs, answer => reply = answer);
            World.Run(delayMs);
            FailOver(master);

            Assert.Equal(("OK", "1"), (reply?.Text, Ask(Router, "GET", name)));
            Assert.All(World.DataHosts, node => Assert.True(HasIndex(node, name)));
        }

        Assert.Equal("OK", Ask(Router, "EVAL", Creating, "1", "last", "last"));
        Assert.All(World.SentinelHosts, sentinel => Assert.Contains("last", CatalogOf(sentinel)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_script_without_sentinels_gets_an_error_in_time_and_its_change_outlasts_a_restart_of_all(bool rewritesLog)
    {
        StartWithCatalog(OneShard);
        Order(Router, "FT.DICTADD words first");
        var master = ShardMaster;
        Kill([.. World.SentinelHosts]);
        var sentAtMs = World.Queue.NowMs;

        Assert.StartsWith("UNKNOWNOUTCOME", Ask(Router, "EVAL", Adding, "0", "second"));
        Assert.InRange(World.Queue.NowMs - sentAtMs, 0, 6_000);

        Array.ForEach(rewritesLog ? [.. World.DataHosts] : Array.Empty<SimulatedHost>(), node => Order(node, "BGREWRITEAOF"));
        World.Run(3_000);
        Assert.Equal("first second", Words(master));
        Kill([.. World.DataHosts]);
        Restart([.. World.DataHosts, .. World.SentinelHosts]);
        AwaitOrder();
        World.Run(3_000);
        Assert.All(World.DataHosts, node => Assert.Equal("first second", Words(node)));
        Assert.Contains("second", CatalogOf(Sentinel));
    }

    [Fact]
    public void A_script_gets_an_error_in_time_when_the_sentinels_cannot_store_its_change()
    {
        StartWithCatalog(OneShard);
        World.SentinelHosts.ToList().ForEach(sentinel => sentinel.Hardware.PoolWorkMs = 20_000);
        var sentAtMs = World.Queue.NowMs;

        Assert.StartsWith("UNKNOWNOUTCOME", Ask(Router, "EVAL", Adding, "0", "word"));
        Assert.InRange(World.Queue.NowMs - sentAtMs, 4_000, 6_000);

        World.SentinelHosts.ToList().ForEach(sentinel => sentinel.Hardware.PoolWorkMs = 0);
        Await("the change", () => CatalogOf(Sentinel).Contains("word", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Scripts_and_commands_that_change_one_dictionary_at_once_lose_no_word(bool holdsLevel)
    {
        Start(OneShard with { SentinelTuning = holdsLevel ? ["sentinel.hold-feature-level=on"] : [] });
        AwaitReply("1", Router, "FT.DICTADD", "words", "first");
        World.Run(5_000);
        Assert.Equal(holdsLevel ? "2" : $"{FeatureLevels.Supported}", Info(ShardMaster, "replication", "feature_level"));
        List<string> words = ["first"];
        for (var round = 0; round < 30; round++)
        {
            List<string?> replies = [];
            for (var client = 0; client < 3; client++)
            {
                words.Add($"w{round}-{client}");
                string[] command = client == round % 4 ? ["FT.DICTADD", "words", words[^1]] : ["EVAL", Adding, "0", words[^1]];
                Connect(Router).Call(command, PatienceMs, reply => replies.Add(reply?.Text));
                World.Run(round / 4);
            }

            Await("the replies", () => replies.Count == 3);
            Assert.Equal(["1", "1", "1"], replies);
        }

        World.Run(1_000);
        Assert.Equal(!holdsLevel, LogOf(ShardMaster).Contains(Info(ShardMaster, "replication", "cluster_id"), StringComparison.Ordinal));
        Assert.All(World.DataHosts, node => Assert.Equal(string.Join(' ', words.Order(StringComparer.Ordinal)), Words(node)));
    }

    [Fact]
    public void A_late_proposal_does_not_undo_a_later_change_at_another_shard()
    {
        StartWithCatalog(TwoShards);
        World.MoveChecker.ExpectsFlushes = true;
        Order(Router, "FT.CREATE idx SCHEMA old TAG");
        var (late, other) = (MasterOf("shard2"), Connect(ShardMaster));
        SimulatedHost[] shard = [.. World.Monitoring.ShardOf(late)];
        Assert.Equal("OK", Ask(other, "CLIENT", "ROUTED", "12345"));
        var cut = CutSentinelsFrom(shard);
        Assert.StartsWith("UNKNOWNOUTCOME", Ask(late, "EVAL", "return redis.call('FLUSHALL')", "0"));
        Kill(shard);
        World.Fabric.Remove(cut);
        World.Run(5_000);

        Assert.Equal("OK", Ask(other, "FT.DROPINDEX", "idx"));
        Assert.Equal("OK", Ask(other, "FT.CREATE", "idx", "SCHEMA", "new", "TAG"));
        Restart(shard);
        AwaitOrder();
        World.Run(3_000);

        Assert.All(World.DataHosts, node => Assert.Contains("new", $"{Call(node, "FT.INFO", "idx")}"));
    }

    [Fact]
    public void A_flush_in_a_transaction_across_shards_drops_the_indexes_for_good_without_the_sentinels()
    {
        StartWithCatalog(TwoShards);
        World.MoveChecker.ExpectsFlushes = true;
        Order(Router, "FT.CREATE idx SCHEMA f TAG", "MSET a 1 b 1");
        var client = Connect(Router);
        Assert.Equal(("OK", "QUEUED", "QUEUED"), (Ask(client, "MULTI"), Ask(client, "FLUSHALL"), Ask(client, "SET", "a", "2")));
        Kill([.. World.SentinelHosts]);
        var reply = Execute(client);
        World.Run(500);
        Assert.Equal("executed", reply.Value);

        Kill([.. World.DataHosts]);
        Restart([.. World.DataHosts, .. World.SentinelHosts]);
        AwaitOrder();
        World.Run(3_000);

        Assert.DoesNotContain(World.DataHosts, node => HasIndex(node, "idx"));
    }

    [Fact]
    public void A_new_master_has_the_user_of_a_transaction_before_the_sentinels_do()
    {
        StartWithCatalog(OneShard);
        var master = ShardMaster;
        var client = Queue(Router, "n");
        var reply = Execute(client);
        var watcher = Connect(master);
        while (Ask(watcher, "ACL", "DRYRUN", "n", "PING") != "OK")
        {
            Assert.Equal("", reply.Value);
        }

        var cut = CutSentinelsFrom([master]);
        World.Run(100);
        Assert.DoesNotContain(World.SentinelHosts, sentinel => CatalogOf(sentinel).Contains("FT.CREATE", StringComparison.Ordinal));
        Kill(master);
        SimulatedHost? next = null;
        for (var endMs = World.Queue.NowMs + PatienceMs; next is null && World.Queue.NowMs < endMs;)
        {
            next = World.DataHosts.Except([master]).FirstOrDefault(node => Info(node, "replication", "role") == "master");
        }

        Assert.True(Accepts(next!, "n", "secret"));
        World.Fabric.Remove(cut);
        Restart(master);
        AwaitOrder();
        World.Run(3_000);
        Assert.True(AssertWhole("n"));
    }

    private SimulatedRespClient Queue(SimulatedHost router, string name, params string[] others) => Queue(Connect(router), name, others);

    /// <summary>Queues a transaction that makes a key, a user, an index and a library of one name.</summary>
    private SimulatedRespClient Queue(SimulatedRespClient client, string name, params string[] others)
    {
        Assert.Equal("OK", Ask(client, "MULTI"));
        string[] commands = [$"INCR {name}", $"ACL SETUSER {name} on >secret +ping", $"FT.CREATE {name} SCHEMA f TAG", .. others];
        Assert.All(commands, command => Assert.Equal("QUEUED", Ask(client, command.Split(' '))));
        Assert.Equal("QUEUED", Ask(client, "FUNCTION", "LOAD", Library(name, 1)));
        return client;
    }

    /// <summary>Sends EXEC. The result becomes "executed", "aborted" or an error.</summary>
    private static StrongBox<string> Execute(SimulatedRespClient client)
    {
        var outcome = new StrongBox<string>("");
        client.Call(["EXEC"], PatienceMs, reply => outcome.Value = reply is null ? NoAnswer : reply.IsError ? reply.Text
            : reply.Items.Count == 0 ? "aborted" : reply.Items.FirstOrDefault(item => item.IsError)?.Text ?? "executed");
        return outcome;
    }

    /// <summary>Asserts that all nodes have all of a transaction or nothing, and returns which.</summary>
    private bool AssertWhole(string name)
    {
        var stands = Ask(OtherRouter, "GET", name) == "1";
        Assert.Equal(stands ? "1" : "0", Ask(OtherRouter, "EXISTS", name));
        Assert.All(World.DataHosts, node => Assert.Equal(
            (stands, stands, stands ? 1 : 0),
            (Accepts(node, name, "secret"), HasIndex(node, name), Call(node, "FUNCTION", "LIST", "LIBRARYNAME", name).Items.Count)));
        return stands;
    }

    private void FailOver(SimulatedHost master)
    {
        Kill(master);
        AwaitReply("OK", OtherRouter, "SET", "probe", "1");
        Restart(master);
        AwaitOrder();
        World.Run(3_000);
    }

    private FirewallRule[] CutSentinelsFrom(IEnumerable<SimulatedHost> nodes) => [.. nodes.SelectMany(node => Cut(node, World.SentinelHosts))];

    private bool HasIndex(SimulatedHost node, string name) => Call(node, "FT._LIST").Items.Any(index => index.Text == name);

    private string Words(SimulatedHost node) =>
        string.Join(' ', Call(node, "FT.DICTDUMP", "words").Items.Select(word => word.Text).Order(StringComparer.Ordinal));

    private static string LogOf(SimulatedHost node) =>
        string.Concat(node.Disk.Files.Where(file => file.Path.EndsWith(".incr.aof", StringComparison.Ordinal)).Select(file => ReadFile(node, file.Path)));

    private static string CatalogOf(SimulatedHost sentinel) => ReadFile(sentinel, PathOf(sentinel, CatalogFile.SentinelName));
}
