using AkkaKv.Sentinel.Assignments;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

/// <summary>Property tests of the planner that spreads each shard's nodes over availability zones, run on random clusters.</summary>
public sealed class ZonePlannerTests
{
    private const int Clusters = 600;

    public static TheoryData<int, bool> Shapes => new() { { 1, false }, { 2, false }, { 2, true }, { 3, false }, { 3, true }, { 4, true }, { 5, true } };

    [Theory]
    [MemberData(nameof(Shapes))]
    [Trait("Suite", "Slow")]
    public void A_repair_ends_where_no_exchange_of_replicas_helps(int size, bool hasQuorum)
    {
        var random = new Random(size);
        for (var round = 0; round < Clusters; round++)
        {
            var (shards, spares, zones) = (random.Next(1, 5), random.Next(3), random.Next(1, 6));
            var before = Arrange([.. Enumerable.Range(0, (shards * size) + spares).Select(_ => random.Next(zones))], shards, size, hasQuorum);

            var after = Repair(before, size);

            var excess = Excess(after);
            Assert.True(after == before || excess < Excess(before));
            if (excess > 0 && (spares > 0 || size > Shard.LenderMembersMin))
            {
                Assert.Empty(
                    Neighbours(after).Where(other => Excess(other) < excess).Select(other => $"{Show(before)} ends as {Show(after)}, not {Show(other)}"));
            }
        }
    }

    [Theory]
    [InlineData(2, 200)]
    [InlineData(5, 200)]
    [InlineData(100, 1)]
    public void Three_equal_zones_end_with_one_node_of_each_shard_whatever_the_order_of_arrival(int shards, int rounds)
    {
        var random = new Random(shards);
        int[] zones = [.. Enumerable.Range(0, 3 * shards).Select(index => index % 3)];
        for (var round = 0; round < rounds; round++)
        {
            random.Shuffle(zones);

            Assert.Equal(0, Excess(Repair(Arrange(zones, shards, size: 3, hasQuorum: true), size: 3)));
        }
    }

    [Fact]
    public void New_shards_are_spread_whenever_the_spares_allow_that()
    {
        var random = new Random(1);
        for (var round = 0; round < Clusters; round++)
        {
            var spares = Enumerable.Range(0, 12).Select(port => new ShardNode($"host{random.Next(5)}", port)).ToList();
            if (spares.CountBy(node => node.Host).Any(zone => zone.Value > 4))
            {
                continue;
            }

            while (NodePlacement.Plan([], spares, nodesPerShard: 3, [], node => node.Host) is { } placement)
            {
                Assert.Distinct(placement.Nodes.Select(node => node.Host));
                spares.RemoveAll(placement.Nodes.Contains);
            }
        }
    }

    [Fact]
    public void A_replacement_comes_from_the_zone_that_the_shard_lacks()
    {
        var shard = new Shard("shard1", 0, new("a", 1), [new("b", 1)]);

        var placement = NodePlacement.Plan([shard], [new("a", 2), new("a", 3), new("c", 1)], nodesPerShard: 3, [], node => node.Host);

        Assert.Equal("c", Assert.Single(placement!.Newcomers).Host);
    }

    /// <summary>
    /// Applies the zone planner's steps until it has no more, and checks each intermediate layout. In shards without a quorum, a step that replaces a node only
    /// adds the new node, and the planner is then asked again.
    /// </summary>
    private static ZoneLayout Repair(ZoneLayout first, int size)
    {
        var (layout, seen) = (first, new HashSet<string>());
        while (new ZonePlanner(size).Next(layout) is { } step)
        {
            Assert.True(seen.Add(Show(layout)), $"{Show(first)} comes back to {Show(layout)}");
            layout = layout.After(first.Shards[0].HasQuorum || step.Incoming is null ? step : step with { Outgoing = null });
            Assert.InRange(layout.Shards.Sum(shard => Math.Max(0, size - shard.Members.Count)), 0, first.Free.Count > 0 || size < 3 ? 0 : 1);
        }

        Assert.Equal(first.Shards.Select(shard => (shard.Members[0], size)), layout.Shards.Select(shard => (shard.Members[0], shard.Members.Count)));
        return layout;
    }

    private static IEnumerable<ZoneLayout> Neighbours(ZoneLayout layout) =>
        from shard in layout.Shards
        from replica in shard.Replicas
        from other in layout.Free.Concat(
            layout.Shards.Where(one => one != shard).SelectMany(one => one.Replicas.Select(node => new AssignableDataNode(node, one.Name))))
        select layout.After(new ZoneRepairStep(shard.Name, other.Node, replica)).After(new ZoneRepairStep(other.ShardName, replica, other.Node));

    private static ZoneLayout Arrange(int[] zones, int shards, int size, bool hasQuorum)
    {
        var nodes = zones.Select((zone, port) => new NodeWithZone(new ShardNode("host", port), $"{(char)('a' + zone)}")).ToList();
        return new ZoneLayout(
            [.. nodes.Chunk(size).Take(shards).Select((members, index) => new ShardWithZones($"shard{index}", members, hasQuorum))],
            [.. nodes.Skip(shards * size).Select(node => new AssignableDataNode(node, ""))]);
    }

    private static int Excess(ZoneLayout layout) => layout.Shards.Sum(shard =>
        shard.Members.CountBy(node => node.Zone)
            .Sum(zone => Math.Max(0, zone.Value - Math.Max(1, FailureZoneRules.LossMax(shard.Members.Count, shard.HasQuorum)))));

    private static string Show(ZoneLayout layout) =>
        $"{string.Join(' ', layout.Shards.Select(shard => string.Concat(shard.Members.Select(node => node.Zone))))} + "
            + $"{string.Concat(layout.Free.Select(free => free.Node.Zone))}";
}
