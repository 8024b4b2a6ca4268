using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>When the feature level rises. Older programs cannot be simulated; <c>RollingUpgradeTests</c> run them.</summary>
public sealed class FeatureLevelTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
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
    public void While_the_level_is_held_a_master_needs_its_lease()
    {
        Start(Held);
        var master = Master;
        AssertLevelStays();

        Kill([.. World.SentinelHosts]);
        World.Run(3_000);
        Assert.StartsWith("READONLY", Ask(master, "SET", "key", "value"));
    }

    private static bool HasRisen(SimulatedHost host) => ReadFile(host, PathOf(host, "cluster.json")).Contains("\"format\": 2", StringComparison.Ordinal);

    private static void Release(SimulatedHost[] sentinels)
    {
        Kill(sentinels);
        Array.ForEach(sentinels, sentinel => sentinel.Tuning = ["sentinel.hold-feature-level=off"]);
        Restart(sentinels);
    }

    private void AssertLevelStays()
    {
        World.Run(15_000);
        Assert.DoesNotContain(World.Hosts, HasRisen);
    }
}
