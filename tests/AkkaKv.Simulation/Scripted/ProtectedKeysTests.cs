using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Jobs that are protected from eviction outlast a cache on the same nodes, whatever happens to the cluster.</summary>
public sealed class ProtectedKeysTests(ITestOutputHelper output) : CatalogTestBase(output)
{
    private const int Jobs = 100;
    private const string Rules = "maxmemory-protected";

    private static readonly string[] SmallCache = ["keyspace.max-memory=4M", "keyspace.eviction.policy=allkeys-lru", "replication.backlog-size=256K"];
    private static readonly string[] JobKeys = [.. Enumerable.Range(0, Jobs).Select(number => $"job:{number}")];

    private int _pages;

    [Theory]
    [InlineData("allkeys-lru")]
    [InlineData("volatile-random")]
    public void Jobs_outlast_a_cache_through_a_failover_a_slot_move_and_a_power_cut(string policy)
    {
        StartWithCatalog(TwoShards with { DataTuning = SmallCache });
        Order(Router, $"CONFIG SET maxmemory-policy {policy}", "EVICTION PROTECT PREFIX job:");
        Assert.All(World.DataHosts, node => Assert.Equal("prefix job:", ValueAt(node, Rules)));
        WriteJobs(Router);
        AssertJobsOutlastCache(Router);

        StartAgain(MasterOf("shard1"));
        AssertJobsOutlastCache(Router);

        var (from, to) = (MasterOf("shard1"), MasterOf("shard2"));
        Order(from, $"CLUSTER MIGRATESLOTS SLOTSRANGE 0 1999 NODE {Ask(to, "CLUSTER", "MYID")}");
        Await("the move", () => Call(from, "CLUSTER", "GETSLOTMIGRATIONS")[0].Field("state") == "success");
        AssertJobsOutlastCache(Router);

        RestartAll();
        AssertJobsOutlastCache(Router);
    }

    [Fact]
    public void A_new_shard_protects_the_jobs_that_it_gets()
    {
        Launch(new() { Layout = DataNodeLayout.FoundShards, Shards = 2, DataTuning = SmallCache });
        SimulatedHost[] late = [.. World.DataHosts.Skip(3)];
        Kill(late);
        AwaitReply("OK", Router, "EVICTION", "PROTECT", "PREFIX", "job:");
        WriteJobs(Router);

        Restart(late);
        Await("jobs at the new shard", () => late.Any(node => Info(node, "keyspace", "db0").Length > 0));
        AwaitOrder();

        AssertJobsOutlastCache(Router);
        Assert.Contains(late, node => Info(node, "stats", "evicted_keys") != "0");
    }

    [Fact]
    public void A_master_that_has_missed_a_rule_refuses_writes_and_evicts_nothing_until_it_has_the_catalog()
    {
        // With leases, the node would not be allowed to write at all before it reaches the sentinels.
        Launch(new() { HasQuorum = false, DataTuning = [.. SmallCache, "replication.fencing=off"] });
        AwaitFeatureLevel();
        WriteJobs(Router);
        Order(Router, "EVICTION PROTECT DB 1");
        World.Run(1_000);
        var (node, others) = (Replicas[0], World.DataHosts.Except([Replicas[0]]).ToArray());
        var cut = Cut(node, World.SentinelHosts, SimulatedClusterTopology.ClusterPort);
        World.Run(3_000);
        Order(Router, "EVICTION PROTECT PREFIX job:");
        Kill(others);
        Order(node, "REPLICAOF NO ONE");
        Assert.Equal("db 1", ValueAt(node, Rules));

        Await("a refusal", () => Ask(node, "SET", $"page:{_pages++}", new string('p', 40_000)).StartsWith("OOM", StringComparison.Ordinal), 20_000);
        Assert.Equal("0", Info(node, "stats", "evicted_keys"));

        World.Fabric.Remove(cut);
        AssertJobsOutlastCache(node);
    }

    [Fact]
    public void Simultaneous_rules_at_two_masters_both_hold()
    {
        StartWithCatalog(TwoShards);
        List<string> replies = [];
        foreach (var shard in (string[])["shard1", "shard2"])
        {
            Connect(MasterOf(shard)).Send([["EVICTION", "PROTECT", "PREFIX", shard]], PatienceMs, (answers, _) => replies.Add(answers[0]!.Text));
        }

        Await("the replies", () => replies.Count == 2);

        Assert.Equal(["OK", "OK"], replies);
        Assert.All(World.DataHosts, node => Assert.Equal("prefix shard1 prefix shard2", ValueAt(node, Rules)));
        Order(Router, "EVICTION UNPROTECT PREFIX shard1");
        Assert.All(World.DataHosts, node => Assert.Equal("prefix shard2", ValueAt(node, Rules)));
    }

    [Fact]
    public void Without_a_catalog_the_master_and_its_replicas_save_the_rules()
    {
        const string Odd = "a\"${b}\\#";
        StartWithoutCatalog(new() { HasQuorum = false });
        SimulatedHost[] nodes = [.. World.DataHosts];
        Assert.StartsWith("READONLY", Ask(Replicas[0], "EVICTION", "PROTECT", "DB", "2"), StringComparison.Ordinal);
        Order(Master, $"EVICTION PROTECT DB 1 PREFIX {Odd}");
        World.Run(2_000);

        Kill(nodes);
        foreach (var node in nodes)
        {
            Restart(node);
            AwaitReply("PONG", node, "PING");
            Assert.Equal($"prefix {Odd} db 1", ValueAt(node, Rules));
            Kill(node);
        }
    }

    [Fact]
    public void A_cluster_that_may_have_nodes_of_the_last_release_refuses_rules()
    {
        Start(TwoShards with { SentinelTuning = ["sentinel.hold-feature-level=on"] });

        AwaitReply("needs feature level 3", Router, "EVICTION", "PROTECT", "DB", "1");
        AwaitReply("needs feature level 3", Router, "CONFIG", "SET", Rules, "db 1");
    }

    [Theory]
    [Trait("Suite", "Long")]
    [InlineData(3)]
    [InlineData(5)]
    public void A_protected_queue_loses_no_job_under_random_faults(ulong number)
    {
        var outcome = ClusterSimulationRun.Run(ProtectedQueueWorlds.FirstSeed + number, TraceLevel.None);
        Assert.True(outcome.Violation is null, outcome.Describe());
    }

    /// <summary>The jobs are the oldest keys, and have an expiry, so every policy would evict them.</summary>
    private void WriteJobs(SimulatedHost entry)
    {
        Assert.All(JobKeys, key => AwaitReply("OK", entry, "SET", key, new string('j', 5_000), "EX", "5000"));
        World.Run(3_000);
    }

    private void AssertJobsOutlastCache(SimulatedHost entry)
    {
        var page = new string('p', 40_000);
        for (var end = _pages + 400; _pages < end; _pages++)
        {
            AwaitReply("OK", entry, "SET", $"page:{_pages}", page, "EX", "9000");
        }

        Assert.Equal(Jobs, Call(entry, ["EXISTS", .. JobKeys]).Integer);
        Assert.InRange(Call(entry, "DBSIZE").Integer, Jobs + 1, Jobs + 250);
    }
}
