using AkkaKv.Engine.Cluster;
using AkkaKv.Search;
using AkkaKv.Search.Execution;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Search.Shards;

/// <summary>The slots that one query searches: all that the shard owns when the request arrives.</summary>
/// <remarks>
/// Like any read, a query may start only if this node is allowed to serve its hash slots, which guarantees that the node has every write acknowledged earlier.
/// Once started, the query needs only that those slots' keys stay on this node. A slot that moves here later is not searched, since the query may already have
/// skipped some of its keys.
/// </remarks>
internal sealed class SearchedSlots
{
    private const string Moving = "TRYAGAIN Slots of this shard are changing their owner; no partial result is given";

    private readonly ClusterState _cluster;
    private readonly IReadOnlyList<SlotSpan> _spans;
    private SlotMap _checkedMap;

    /// <exception cref="SearchException">The ownership of some of the hash slots to search is changing, so another master may still serve them.</exception>
    public SearchedSlots(ClusterState cluster)
    {
        SlotMap map = RequireAny(cluster);
        (_cluster, _checkedMap, _spans) = (cluster, map, map.SpansOf(cluster.ShardName));
        if (cluster.IsHolding || cluster.OrphanedMoves.Any())
        {
            throw new SearchException(Moving);
        }

        int shard = map.IndexOf(cluster.ShardName);
        Filter = cluster.OwnsAll ? null : slot => map.IndexOfOwner(slot) == shard;
    }

    /// <summary>The filter that restricts a query to the searched slots, for <see cref="QueryExecutionContext.Slots"/>.</summary>
    public SlotFilter? Filter { get; }

    public KeyPlacement Placement => _cluster.Placement;

    /// <summary>
    /// Returns the slot map, or throws if the map gives this shard no slots. A router may still query a node that has lost its slots or its disk, and must not
    /// rely on that node's search index definitions.
    /// </summary>
    public static SlotMap RequireAny(ClusterState cluster) =>
        cluster.HasSlots ? cluster.NewestMap! : throw new SearchException("TRYAGAIN A shard's master does not have its slots; no partial result is given");

    /// <summary>
    /// Wraps a search query's steps so that the query fails as soon as a searched hash slot moves to another shard, because that slot's keys are then being
    /// removed.
    /// </summary>
    public IEnumerable<WorkYieldPoint> Guard(IEnumerable<WorkYieldPoint> steps)
    {
        Check();
        foreach (WorkYieldPoint step in steps)
        {
            yield return step;
            Check();
        }
    }

    public override string ToString() => string.Join(' ', SlotRange.Join(_spans.Select(span => span.Range)));

    /// <summary>
    /// Throws if a hash slot that the query searches has moved to another shard. Each slot range records the slot map version that assigned it, so a range that
    /// moved away and back is detected too.
    /// </summary>
    private void Check()
    {
        SlotMap map = _cluster.NewestMap!;
        if (!ReferenceEquals(map, _checkedMap) && !map.SpansOf(_cluster.ShardName).ToHashSet().IsSupersetOf(_spans))
        {
            throw new SearchException(Moving);
        }

        _checkedMap = map;
    }
}
