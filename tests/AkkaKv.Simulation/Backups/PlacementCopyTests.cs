using AkkaKv.Backup;
using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

/// <summary>Copies between clusters with different placement rules.</summary>
public sealed class PlacementCopyTests(ITestOutputHelper output) : ClusterCopyTestBase(output)
{
    [Fact]
    [Trait("Suite", "Long")]
    public void A_copy_follows_a_source_whose_rules_change_and_repairs_its_target()
    {
        StartBoth(Sharded(2), Sharded(3));
        AddRule(To, "rq:");
        var copy = Follow();
        AddRule(From, "bull:");
        Write([.. PlacementRestoreTests.Writes, "LMOVE rq:1 bull:list LEFT LEFT", "RENAME bull:2 rq:renamed"]);
        AwaitPoint(Progress);
        Assert.Equal(DataOf(World), DataOf(Target).Where(pair => !pair.Key.Contains("akkakv:", StringComparison.Ordinal)));

        Write("FLUSHALL");
        Write(PlacementRestoreTests.Writes);
        AwaitPoint(Progress);
        Assert.Equal("1", Ask(To, "DEL", "bull:3"));
        Assert.Equal("1", Ask(To, "DEL", "rq:3"));
        CutOver(copy, mayRepair: true);
        AwaitToolLog("differ in 2 slots");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Suite", "Long")]
    public void A_copy_stays_equal_while_a_rule_moves_existing_keys(int shards)
    {
        StartBoth(Sharded(2) with { Shards = shards }, Sharded(3));
        var copy = Follow();
        Write(PlacementRestoreTests.Writes);
        AwaitPoint(Progress);
        var flushes = 0;
        Target.Fabric.Sent += (_, bytes) => flushes += bytes.Count("FLUSHALL"u8);
        AddRule(From, "bull:");
        Write(PlacementRestoreTests.Writes);
        AwaitPoint(Progress);

        Assert.Equal(DataOf(World), DataOf(Target).Where(pair => !pair.Key.Contains("akkakv:", StringComparison.Ordinal)));
        Assert.Equal(0, flushes);
        CutOver(copy);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_copy_ends_when_the_rules_of_its_target_change()
    {
        StartBoth(target: Sharded(2));
        var copy = Follow();
        AddRule(To, "rq:");
        Write(PlacementRestoreTests.Writes);
        AssertFails(BackupFailureKind.Other, "placement rules have changed", copy);
    }

    private void Write(params string[] lines) => Assert.All(lines, line => Assert.False(Call(From, line.Split(' ')).IsError));

    private void AddRule(SimulatedHost router, string prefix)
    {
        AwaitReply("OK", router, "CLUSTER", "PLACEMENT", "ADD", prefix);
        Await("the rule", () => PlacementRestoreTests.HasRule(Call(router, "CLUSTER", "PLACEMENT", "LIST"), prefix));
    }
}
