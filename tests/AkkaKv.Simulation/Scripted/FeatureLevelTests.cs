using AkkaKv.Cluster.Catalog;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>When the feature level rises. Older programs cannot be simulated; <c>RollingUpgradeTests</c> run them.</summary>
public sealed class FeatureLevelTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private static readonly string Risen = $"\"format\": {FeatureLevels.Supported}";
    private static readonly ClusterOptions Held = new() { SentinelTuning = ["sentinel.hold-feature-level=on"] };

    [Fact]
    public void The_level_rises_by_itself_and_wiped_sentinels_learn_it_from_the_data_nodes()
    {
        Start(new() { Layout = DataNodeLayout.FoundShards });
        AwaitFeatureLevel();

        SimulatedHost[] sentinels = [.. World.SentinelHosts];
        Kill(sentinels);
        foreach (var sentinel in sentinels)
        {
            sentinel.Wipe();
            sentinel.Tuning = Held.SentinelTuning;
        }

        Restart(sentinels);
        Await("the level on the sentinels' disks", () => sentinels.All(HasRisen));
    }

    [Fact]
    public void The_level_is_recovered_from_the_data_nodes_catalogs_alone()
    {
        var all = StartAndKillAll();
        foreach (var sentinel in World.SentinelHosts)
        {
            sentinel.Wipe();
            sentinel.Tuning = Held.SentinelTuning;
        }

        foreach (var node in World.DataHosts)
        {
            var path = PathOf(node, "cluster.json");
            WriteFile(node, path, ReadFile(node, path).Replace(Risen, "\"format\": 1", StringComparison.Ordinal));
        }

        Assert.DoesNotContain(all, HasRisen);
        Restart(all);
        Await("the level on all disks", () => all.All(HasRisen));
    }

    [Fact]
    public void A_catalog_below_the_agreed_level_gets_a_new_version()
    {
        var all = StartAndKillAll();
        foreach (var host in all)
        {
            var encoded = ReadCatalog(host, out var record);
            encoded.FeatureLevel = FeatureLevels.Initial;
            CatalogFileOf(host).Write(CatalogEncoding.Decode(encoded), record);
        }

        Restart(all);
        World.Run(10_000);
        Kill(all);
        Assert.All(
            all.Select(host => ReadCatalog(host, out _)), catalog => Assert.Equal((3, FeatureLevels.Supported), (catalog.Version, catalog.FeatureLevel)));
    }

    [Fact]
    public void A_cluster_that_is_held_at_level_2_keeps_its_features_and_rises_while_idle()
    {
        var all = StartAtLevel2(new());

        Assert.Equal("OK", Ask(Router, "ACL", "SETUSER", "other"));
        Assert.Equal("OK", Ask(Router, "TS.CREATE", "series"));
        AssertLevelStays();

        Release([Sentinel]);
        Await("the level on all disks", () => all.All(HasRisen), timeoutMs: 15_000);
    }

    [Fact]
    public void At_level_2_scripts_across_shards_run_on_copies()
    {
        StartAtLevel2(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 });
        const string Script = "redis.call('INCR', KEYS[1]) return redis.call('INCR', '{a}n' .. redis.call('INCR', '{a}next'))";

        AwaitReply("1", Router, "EVAL", Script, "1", "{b}n");

        Assert.All(["{b}n", "{a}next", "{a}n1"], key => Assert.Equal("1", Ask(Router, "GET", key)));
        Assert.Contains("cmdstat_restore", Ask(Router, "INFO", "commandstats"));
        Assert.EndsWith(". Nothing was executed", Ask(Router, "EVAL", "return redis.call('KEYS', '*')", "0"), StringComparison.Ordinal);
    }

    [Fact]
    public void One_sentinel_holds_the_level_also_while_it_is_stopped()
    {
        Start(Held);
        Release([.. World.SentinelHosts.Skip(1)]);
        AssertLevelStays();
        Kill(Sentinel);
        AssertLevelStays();

        Sentinel.Tuning = ["sentinel.hold-feature-level=off"];
        Restart(Sentinel);
        AwaitFeatureLevel();
    }

    [Fact]
    public void The_level_waits_for_a_data_node_that_was_stopped_before_the_sentinels_started()
    {
        Start(Held);
        var replica = Replicas[0];
        Kill(replica);
        Release([.. World.SentinelHosts]);
        AssertLevelStays();

        Restart(replica);
        AwaitFeatureLevel();
    }

    [Fact]
    public void Without_a_level_a_master_needs_its_lease()
    {
        StartWithoutCatalog(new());
        var master = Master;
        Assert.Equal("OK", Ask(master, "SET", "key", "value"));

        Kill([.. World.SentinelHosts.SkipLast(1)]);
        World.Run(3_000);
        Assert.StartsWith("READONLY", Ask(master, "SET", "key", "value"));
    }

    private static bool HasRisen(SimulatedHost host) => ReadFile(host, PathOf(host, "cluster.json")).Contains(Risen, StringComparison.Ordinal);

    private static void Release(SimulatedHost[] sentinels)
    {
        Kill(sentinels);
        Array.ForEach(sentinels, sentinel => sentinel.Tuning = ["sentinel.hold-feature-level=off"]);
        Restart(sentinels);
    }

    private static CatalogFile CatalogFileOf(SimulatedHost host) =>
        new(host.Disk.Mount(), $"/data/{host.Name}", host.HasData ? CatalogFile.DataNodeName : CatalogFile.SentinelName);

    private static EncodedCatalog ReadCatalog(SimulatedHost host, out CatalogFileRecord record)
    {
        // Only a damaged file is logged.
        (var catalog, record) = CatalogFileOf(host).Read(log: null!);
        return CatalogEncoding.Encode(catalog!);
    }

    /// <summary>Returns the data nodes and sentinels.</summary>
    private SimulatedHost[] StartAtLevel2(ClusterOptions options)
    {
        var all = StartAndKillAll(options);
        foreach (var host in all)
        {
            var (encoded, path) = (ReadCatalog(host, out var record), PathOf(host, "cluster.json"));
            encoded.FeatureLevel = FeatureLevels.Catalog;
            CatalogFileOf(host).Write(CatalogEncoding.Decode(encoded), record);
            WriteFile(host, path, ReadFile(host, path).Replace(Risen, "\"format\": 2", StringComparison.Ordinal));
        }

        Kill(Router);
        Sentinel.Tuning = Held.SentinelTuning;
        Restart([.. all, Router]);
        AwaitOrder();
        return all;
    }

    /// <summary>Leaves the second version of the catalog on the disks of the data nodes and sentinels, and returns those.</summary>
    private SimulatedHost[] StartAndKillAll(ClusterOptions? options = null)
    {
        Start((options ?? new()) with { AppendFsync = "always" });
        Assert.Equal("OK", Ask(Router, "ACL", "SETUSER", "app"));
        World.Run(1_000);
        SimulatedHost[] all = [.. World.DataHosts, .. World.SentinelHosts];
        Kill(all);
        return all;
    }

    private void AssertLevelStays()
    {
        World.Run(15_000);
        Assert.All(World.DataHosts.Union(World.SentinelHosts), host => Assert.Contains("\"format\": 2", ReadFile(host, PathOf(host, "cluster.json"))));
    }
}
