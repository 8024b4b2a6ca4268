using AkkaKv.Proof.Soak.Reporting;
using AkkaKv.Proof.Soak.Watching;

namespace AkkaKv.Proof.Tests;

/// <summary>Tests that each soak test check detects the problem it looks for. The checks of operation histories are tested elsewhere.</summary>
public sealed class SoakChecksTests
{
    private static readonly FinalNodeKeyValues State = new(
        new Dictionary<string, string[]> { ["list:1"] = ["a", "b"], ["set:1"] = ["a", "b"] },
        new Dictionary<string, long> { ["counter:1"] = 5 },
        new Dictionary<string, string> { ["register:1"] = "x" },
        new HashSet<string> { "gone:1" });

    [Fact]
    public void A_replica_with_a_list_in_another_order_a_lost_element_or_another_value_is_seen()
    {
        Assert.Empty(Differences(State with { Collections = new Dictionary<string, string[]> { ["list:1"] = ["a", "b"], ["set:1"] = ["b", "a"] } }));
        Assert.Single(Differences(State with { Collections = new Dictionary<string, string[]> { ["list:1"] = ["b", "a"], ["set:1"] = ["a", "b"] } }));
        Assert.Single(Differences(State with { Collections = new Dictionary<string, string[]> { ["list:1"] = ["a", "b"], ["set:1"] = ["a"] } }));
        Assert.Single(Differences(State with { Counters = new Dictionary<string, long> { ["counter:1"] = 6 } }));
        Assert.Single(Differences(State with { Registers = new Dictionary<string, string> { ["register:1"] = "y" } }));
        Assert.Single(Differences(State with { NotDeleted = new HashSet<string>() }));
    }

    [Fact]
    public void Memory_and_handles_that_only_grow_are_seen_and_peaks_are_not()
    {
        Assert.Empty(Violations(second => (100_000, second == 50 ? 900 : 50)));
        Assert.Equal("handles", Assert.Single(Violations(second => (100_000, 50 + (3 * second)))).Check);
        Assert.Equal("memory", Assert.Single(Violations(second => (100_000 + (5_000 * second), 50))).Check);
    }

    [Fact]
    public void The_longest_time_without_a_write_counts_also_when_it_lasts_to_the_end()
    {
        Assert.Equal(new WriteOutagePeriod(3_000_000, 9_000_000),
            WriteOutageFinder.Longest([1_000_000, 2_000_000, 3_000_000], endUs: 9_000_000, standstills: [], count: 2)[0]);
        Assert.Empty(WriteOutageFinder.Longest([], endUs: 9_000_000, standstills: [], count: 2));
    }

    [Fact]
    public void A_machine_stall_does_not_count_towards_a_gap()
    {
        var gaps = WriteOutageFinder.Longest(
            [1_000_000, 9_000_000, 12_000_000], endUs: 12_000_000, [new MachineStall(500_000, 3_000_000), new MachineStall(4_000_000, 8_000_000)], count: 2);

        Assert.Equal([3_000, 2_000], gaps.Select(gap => gap.Ms));
    }

    [Fact]
    public void The_topology_is_stable_only_with_one_master_and_all_replicas_caught_up()
    {
        var log = new ObservedMasterTermLog(nodes: 2);
        Assert.False(log.Add(Sample(1, (true, "id", 10), (false, "id", 10))));
        Assert.True(log.Add(Sample(2, (true, "id", 20), (false, "id", 10))));
        Assert.False(log.Add(Sample(3, (true, "id", 30), (false, "id", 19))));
        Assert.False(log.Add(Sample(4, (true, "id", 30), (true, "id", 30))));
        Assert.False(log.Add(Sample(5, (false, "id", 30), (true, "new", 30))));
        Assert.True(log.Add(Sample(6, (false, "new", 30), (true, "new", 30))));
        Assert.Single(log.Disturbances());
    }

    [Fact]
    public void A_lagging_replica_proves_only_the_time_that_it_has_reached()
    {
        var log = new ObservedMasterTermLog(nodes: 2);
        Assert.False(log.Add(Sample(1, (true, "id", 30), (false, "id", 0))));
        Assert.False(log.Add(Sample(2, (true, "id", 40), (false, "id", 10))));
        Assert.True(log.Add(Sample(4, (true, "id", 60), (false, "id", 30))));
        Assert.False(log.Add(Sample(5, (true, "id", 70), (false, "id", 30))));
        Assert.Equal((2, 2), (log.CalmAtUs, log.Terms[0].ToUs));
    }

    private static IEnumerable<AkkaKv.Proof.Checkers.ConsistencyViolation> Differences(FinalNodeKeyValues replica) =>
        FinalNodeKeyValues.Differences(new Dictionary<string, FinalNodeKeyValues> { ["master"] = State, ["replica"] = replica }, "master");

    private static IEnumerable<AkkaKv.Proof.Checkers.ConsistencyViolation> Violations(Func<int, (long ResidentKb, int Handles)> of) =>
        ResourceGrowthCheck.Violations(ResourceGrowthCheck.Of(
            Enumerable.Range(0, 100).Select(second => new ResourceSample(second * 1_000_000L, "node", 1, of(second).ResidentKb, of(second).Handles))));

    private static TopologySample Sample(long atUs, params (bool IsMaster, string Id, long Offset)[] nodes) =>
        new(atUs, [.. nodes.Select((node, index) => new NodeInfoSample($"node-{index}", node.IsMaster, true, 1, node.Id, $"run-{index}", node.Offset))]);
}
