using System.Globalization;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>An assignment of spare data nodes to a shard.</summary>
/// <param name="ShardName">The shard that the nodes join.</param>
/// <param name="Nodes">All nodes of the shard that the spares join. The first is its current master, or the initial master of a new shard.</param>
/// <param name="Newcomers">The nodes that were spares until now.</param>
public sealed record SpareNodePlacement(string ShardName, IReadOnlyList<ShardNode> Nodes, IReadOnlyList<ShardNode> Newcomers);

/// <summary>Decides where spare data nodes go: first into shards that lack replicas, then into new shards once there are enough spares.</summary>
public static class NodePlacement
{
    private const string NamePrefix = "shard";

    /// <summary>Plans the next assignment of spare nodes to a shard; null if all spares must wait.</summary>
    /// <param name="incomplete">The shards that have been short of nodes for long enough to be given a spare. Each lists only its live nodes.</param>
    /// <param name="spares">The nodes without a shard.</param>
    /// <param name="nodesPerShard">The number of nodes per shard.</param>
    /// <param name="names">The names of all current and former shards.</param>
    /// <param name="zoneOf">Gives the zone of a node.</param>
    /// <param name="memoryOf">Gives the memory of a node. Within the best zone, the largest spare is taken.</param>
    public static SpareNodePlacement? Plan(
        IReadOnlyList<Shard> incomplete, IReadOnlyList<ShardNode> spares, int nodesPerShard, IEnumerable<string> names, Func<ShardNode, string> zoneOf,
        Func<ShardNode, long>? memoryOf = null)
    {
        // Sort the spares, so that all sentinels use the same order.
        var waiting = spares.OrderByDescending(memoryOf ?? (_ => 0)).ThenBy(node => node.Host, StringComparer.Ordinal).ThenBy(node => node.Port).ToList();
        if (waiting.Count > 0 && incomplete.OrderBy(shard => shard.Nodes.Count()).ThenBy(shard => shard.Name, StringComparer.Ordinal)
            .FirstOrDefault() is { } neediest)
        {
            var newcomer = Choose(waiting, neediest.Nodes, zoneOf);
            return new SpareNodePlacement(neediest.Name, [.. neediest.Nodes, newcomer], [newcomer]);
        }

        if (waiting.Count < nodesPerShard)
        {
            return null;
        }

        var founders = new List<ShardNode>();
        while (founders.Count < nodesPerShard)
        {
            founders.Add(Choose(waiting.Except(founders), founders, zoneOf));
        }

        return new SpareNodePlacement(NextName(names), founders, founders);
    }

    /// <summary>
    /// The next member list of a shard's quorum: a new node replaces a lost member or fills a vacancy. Only one node changes at a time. Null if nothing needs
    /// to change.
    /// </summary>
    /// <param name="counting">The current members of the shard's quorum.</param>
    /// <param name="alive">The shard's nodes that are alive and not stopping.</param>
    /// <param name="gone">The members that have been down long enough to be replaced.</param>
    /// <param name="nodesPerShard">The number of nodes per shard.</param>
    public static IReadOnlyList<string>? NextMembers(IReadOnlyList<string> counting, IReadOnlyList<string> alive, IReadOnlySet<string> gone, int nodesPerShard)
    {
        // During a replacement the master adds the new quorum member before it drops the lost one. If there are too many members, only drop the lost one:
        // adding another node now would leave the quorum permanently too large.
        if (counting.Count > nodesPerShard && counting.FirstOrDefault(gone.Contains) is { } replaced)
        {
            return [.. counting.Where(node => node != replaced)];
        }

        if (alive.FirstOrDefault(node => !counting.Contains(node)) is not { } newcomer)
        {
            return null;
        }

        // A vacancy is filled first. The lost member may come back, and would then be missed.
        if (counting.Count < nodesPerShard)
        {
            return [.. counting, newcomer];
        }

        return counting.FirstOrDefault(gone.Contains) is { } lost ? [.. counting.Where(node => node != lost), newcomer] : null;
    }

    /// <summary>Generates the next shard name. Names are never reused, so that an old shard's state cannot be mistaken for a new shard's.</summary>
    public static string NextName(IEnumerable<string> names) => string.Create(CultureInfo.InvariantCulture, $"{NamePrefix}{(names.Max(NumberOf) ?? 0) + 1}");

    /// <summary>Whether a name has the form of a generated shard name.</summary>
    public static bool IsGeneratedName(string name) => NumberOf(name) is not null;

    /// <summary>
    /// Picks a spare from the zone in which the shard has the fewest nodes. Ties go to the zone with the most spares, which leaves a choice for the next shard.
    /// </summary>
    private static ShardNode Choose(IEnumerable<ShardNode> spares, IEnumerable<ShardNode> members, Func<ShardNode, string> zoneOf) =>
        spares.GroupBy(zoneOf).MinBy(zone => (members.Count(member => zoneOf(member) == zone.Key), -zone.Count()))!.First();

    private static int? NumberOf(string name) =>
        name.StartsWith(NamePrefix, StringComparison.Ordinal)
            && int.TryParse(name.AsSpan(NamePrefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
