using System.Globalization;
using System.Text;

namespace AkkaKv.Slots;

/// <summary>
/// What a node or a router knows of a cluster: the slots of every shard, and who its nodes are. It never changes; news make another one.
/// </summary>
/// <param name="map">The newest slot map that it has heard of; null: none yet.</param>
/// <param name="shards">The shards that it has heard of, by their names.</param>
public sealed class ClusterView(SlotMap? map, IReadOnlyList<Shard> shards)
{
    /// <summary>Nothing was heard yet.</summary>
    public static readonly ClusterView Unknown = new(null, []);

    private readonly Dictionary<string, Shard> _byName = shards.ToDictionary(shard => shard.Name, StringComparer.Ordinal);
    private long? _digest;

    /// <summary>The newest slot map that it has heard of; null: none yet.</summary>
    public SlotMap? Map => map;

    /// <summary>The shards that it has heard of, by their names.</summary>
    public IReadOnlyList<Shard> Shards => shards;

    /// <summary>Whether the nodes of all shards that have slots are known: clients are told everything or nothing.</summary>
    public bool IsComplete { get; } = map is { } known && !known.Shards.Where((_, index) => known.HasSlots(index)).Except(shards.Select(shard => shard.Name)).Any();

    /// <summary>The same for two nodes that know the same, in 64 bits: so that nobody has to be told what he knows.</summary>
    public long Digest => _digest ??= ComputeDigest();

    /// <summary>A shard by its name; null: nothing was heard of it.</summary>
    public Shard? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>Whether a shard has slots, or some are on their way to it.</summary>
    public bool HasOrAwaitsSlots(string shardName) => map is not null && (map.RangesOf(shardName).Count > 0 || map.Moves.Any(move => move.To == shardName));

    /// <summary>The same with this map, if it is newer.</summary>
    public ClusterView With(SlotMap next) => next.Version <= (map?.Version ?? 0) ? this : new ClusterView(next, shards);

    /// <summary>The same with this shard, unless a newer failover of it is known.</summary>
    public ClusterView With(Shard shard) => With([shard]);

    /// <summary>The same with these shards, but for those of which a newer failover is known.</summary>
    public ClusterView With(IEnumerable<Shard> told)
    {
        var news = told.Where(shard => Find(shard.Name) is not { } known || (known.Epoch <= shard.Epoch && !known.Equals(shard))).ToList();
        return news.Count == 0 ? this : Replace(news);
    }

    /// <summary>The same with these shards, whatever failovers of them are known.</summary>
    public ClusterView Replace(IEnumerable<Shard> told) => new(map, [.. told.UnionBy(shards, shard => shard.Name).OrderBy(shard => shard.Name, StringComparer.Ordinal)]);

    /// <summary>The shards of which this view knows a later failover than <paramref name="told"/> does.</summary>
    public IReadOnlyList<Shard> NewerThan(IEnumerable<Shard> told) => [.. told.Where(shard => Find(shard.Name)?.Epoch > shard.Epoch).Select(shard => Find(shard.Name)!)];

    /// <summary>The same with these shards alone, and others that have slots: who has none and is not named any more is gone.</summary>
    public ClusterView Only(IReadOnlyList<Shard> named)
    {
        var names = named.Select(shard => shard.Name).ToHashSet(StringComparer.Ordinal);
        var left = shards.Where(shard => names.Contains(shard.Name) || map is null || map.RangesOf(shard.Name).Count > 0).ToList();
        return left.Count == shards.Count ? this : new ClusterView(map, left);
    }

    private long ComputeDigest()
    {
        var text = new StringBuilder().Append(CultureInfo.InvariantCulture, $"{map?.Version}");
        foreach (var shard in shards)
        {
            text.Append(CultureInfo.InvariantCulture, $"|{shard.Name} {shard.Epoch}");
            foreach (var node in shard.Nodes)
                text.Append(' ').Append(node).Append(node.IsDown ? "!" : "");
            text.AppendJoin(',', shard.Hostnames);
        }

        // FNV-1a.
        var hash = 14695981039346656037;
        foreach (var chunk in text.GetChunks())
        {
            foreach (var character in chunk.Span)
                hash = (hash ^ character) * 1099511628211;
        }

        return (long)hash;
    }
}
