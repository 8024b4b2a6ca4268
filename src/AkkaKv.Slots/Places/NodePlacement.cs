using System.Globalization;

namespace AkkaKv.Slots;

/// <summary>Data nodes get a place.</summary>
/// <param name="ShardName">The shard that they belong to from now on.</param>
/// <param name="Nodes">All nodes of that shard. The first one is its master now, or, in a new shard, at the beginning.</param>
/// <param name="Newcomers">Those that had no place before.</param>
public sealed record Placement(string ShardName, IReadOnlyList<ShardNode> Nodes, IReadOnlyList<ShardNode> Newcomers);

/// <summary>
/// What to do with data nodes that have no place: first they become the replicas that are missing somewhere, then, as soon as there are enough of them, new shards.
/// </summary>
public static class NodePlacement
{
    private const string NamePrefix = "shard";

    /// <summary>The next placement; null: everybody who is left over has to wait.</summary>
    /// <param name="incomplete">The shards that have had too few nodes for long enough, with those that are alive.</param>
    /// <param name="spares">Nodes without a place.</param>
    /// <param name="nodesPerShard">So many nodes make a shard.</param>
    /// <param name="names">The names of all shards that there are, or have been.</param>
    /// <param name="zoneOf">Gives the zone of a node.</param>
    public static Placement? Plan(IReadOnlyList<Shard> incomplete, IReadOnlyList<ShardNode> spares, int nodesPerShard, IEnumerable<string> names, Func<ShardNode, string> zoneOf)
    {
        // In an order that all sentinels have in common.
        var waiting = spares.OrderBy(node => node.Host, StringComparer.Ordinal).ThenBy(node => node.Port).ToList();
        if (waiting.Count > 0 && incomplete.OrderBy(shard => shard.Nodes.Count()).ThenBy(shard => shard.Name, StringComparer.Ordinal).FirstOrDefault() is { } neediest)
        {
            var newcomer = Choose(waiting, neediest.Nodes, zoneOf);
            return new Placement(neediest.Name, [.. neediest.Nodes, newcomer], [newcomer]);
        }

        if (waiting.Count < nodesPerShard)
            return null;
        var founders = new List<ShardNode>();
        while (founders.Count < nodesPerShard)
            founders.Add(Choose(waiting.Except(founders), founders, zoneOf));
        return new Placement(NextName(names), founders, founders);
    }

    /// <summary>
    /// Who is to count in a shard's quorum, when others are its nodes than those that count: a newcomer takes the place of one that is gone for good, or one that was missing. Null: nothing is to change.
    /// One node at a time changes.
    /// </summary>
    /// <param name="counting">Who counts now.</param>
    /// <param name="alive">The shard's nodes that are alive and not told to stop.</param>
    /// <param name="gone">Those that have been away for so long that they are replaced.</param>
    /// <param name="nodesPerShard">So many nodes make a shard.</param>
    public static IReadOnlyList<string>? NextMembers(IReadOnlyList<string> counting, IReadOnlyList<string> alive, IReadOnlySet<string> gone, int nodesPerShard)
    {
        // A master adds the newcomer before it drops the lost node. Another newcomer at that moment would leave the quorum too large for good.
        if (counting.Count > nodesPerShard && counting.FirstOrDefault(gone.Contains) is { } replaced)
            return [.. counting.Where(node => node != replaced)];
        if (alive.FirstOrDefault(node => !counting.Contains(node)) is not { } newcomer)
            return null;
        if (counting.FirstOrDefault(gone.Contains) is { } lost)
            return [.. counting.Where(node => node != lost), newcomer];
        return counting.Count < nodesPerShard ? [.. counting, newcomer] : null;
    }

    /// <summary>Whether a name has the form of those that new shards get.</summary>
    public static bool IsGeneratedName(string name) => NumberOf(name) is not null;

    /// <summary>A spare from the zone in which the shard has the fewest nodes. Among those the zone with the most spares gives one, which leaves a choice for the next shard.</summary>
    private static ShardNode Choose(IEnumerable<ShardNode> spares, IEnumerable<ShardNode> members, Func<ShardNode, string> zoneOf) =>
        spares.GroupBy(zoneOf).MinBy(zone => (members.Count(member => zoneOf(member) == zone.Key), -zone.Count()))!.First();

    /// <summary>A name is never used twice: what was one shard's must not be taken for another's.</summary>
    private static string NextName(IEnumerable<string> names) => string.Create(CultureInfo.InvariantCulture, $"{NamePrefix}{(names.Max(NumberOf) ?? 0) + 1}");

    private static int? NumberOf(string name) =>
        name.StartsWith(NamePrefix, StringComparison.Ordinal) && int.TryParse(name.AsSpan(NamePrefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
