using System.Globalization;
using System.Text;

namespace AkkaKv.Slots;

/// <summary>A node's or router's view of a cluster: the slots and nodes of every shard. Immutable; an update creates a new view.</summary>
/// <param name="map">The newest known slot map; null if there is none yet.</param>
/// <param name="shards">The known shards, ordered by name.</param>
public sealed class ClusterView(SlotMap? map, IReadOnlyList<Shard> shards)
{
    /// <summary>The empty cluster view, before any update.</summary>
    public static readonly ClusterView Unknown = new(null, []);

    private readonly Dictionary<string, Shard> _byName = shards.ToDictionary(shard => shard.Name, StringComparer.Ordinal);
    private long? _digest;

    /// <summary>The newest known slot map; null if there is none yet.</summary>
    public SlotMap? Map => map;

    /// <summary>The known shards, ordered by name.</summary>
    public IReadOnlyList<Shard> Shards => shards;

    /// <summary>Whether the nodes of all shards with slots are known. Clients get either the whole topology or none of it.</summary>
    public bool IsComplete { get; } = map is { } known && !known.Shards.Where((_, index) => known.HasSlots(index))
        .Except(shards.Select(shard => shard.Name)).Any();

    /// <summary>A 64-bit hash of the slot map and the shards' nodes, used to skip updating a node that already has the same topology.</summary>
    public long Digest => _digest ??= ComputeDigest();

    /// <summary>Finds a shard by name; null if it is unknown.</summary>
    public Shard? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>Whether a shard has slots, or is the target of a move.</summary>
    public bool HasOrAwaitsSlots(string shardName) => map is not null && (map.RangesOf(shardName).Count > 0 || map.Moves.Any(move => move.To == shardName));

    /// <summary>
    /// Whether a shard no longer exists: the slot map lists it, but it has no slots left and the sentinels no longer watch its master. If one of its nodes
    /// comes back, that node's shard assignment is removed.
    /// </summary>
    public bool IsDissolved(string shardName) => Map is { } map && map.Shards.Contains(shardName) && Find(shardName) is null && !HasOrAwaitsSlots(shardName);

    /// <summary>Returns a copy of this cluster view with the given slot map, or the view unchanged if that map is not newer.</summary>
    public ClusterView With(SlotMap next) => next.Version <= (map?.Version ?? 0) ? this : new ClusterView(next, shards);

    /// <summary>Returns a cluster view with the given shard, unless a later epoch of that shard is known.</summary>
    public ClusterView With(Shard shard) => With([shard]);

    /// <summary>
    /// Returns a copy of this cluster view in which the given shards are added or updated. A shard is skipped if the view already has it with a later epoch.
    /// </summary>
    public ClusterView With(IEnumerable<Shard> told)
    {
        var news = told.Where(shard => Find(shard.Name) is not { } known || (known.Epoch <= shard.Epoch && !known.Equals(shard))).ToList();
        return news.Count == 0 ? this : Replace(news);
    }

    /// <summary>Returns a copy of this cluster view in which the given shards are added or replaced, even if the view has them with later epochs.</summary>
    public ClusterView Replace(IEnumerable<Shard> told) =>
        new(map, [.. told.UnionBy(shards, shard => shard.Name).OrderBy(shard => shard.Name, StringComparer.Ordinal)]);

    /// <summary>
    /// Finds the shards in <paramref name="told"/> that are outdated, and returns this node's or router's version of each, which has a later epoch.
    /// </summary>
    public IReadOnlyList<Shard> NewerThan(IEnumerable<Shard> told) =>
        [.. told.Where(shard => Find(shard.Name)?.Epoch > shard.Epoch).Select(shard => Find(shard.Name)!)];

    /// <summary>Returns a cluster view that keeps only the given shards and the shards that own slots.</summary>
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
            {
                text.Append(' ').Append(node).Append(node.IsDown ? "!" : "");
            }

            text.AppendJoin(',', shard.Hostnames);
        }

        // The view's digest is a 64-bit FNV-1a hash.
        var hash = 14695981039346656037;
        foreach (var chunk in text.GetChunks())
        {
            foreach (var character in chunk.Span)
            {
                hash = (hash ^ character) * 1099511628211;
            }
        }

        return (long)hash;
    }
}
