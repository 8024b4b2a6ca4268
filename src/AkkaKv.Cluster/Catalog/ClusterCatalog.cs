using System.Collections.Immutable;
using System.Text;
using AkkaKv.Cluster.Machines;
using AkkaKv.Protocol;

namespace AkkaKv.Cluster.Catalog;

/// <summary>Where an entry of the catalog comes from. The numbers are stored.</summary>
public enum CatalogOrigin
{
    /// <summary>A client has made the change.</summary>
    Command = 0,

    /// <summary>The change was made through a router before the cluster had a catalog.</summary>
    Imported = 1,

    /// <summary>
    /// A master had saved the value before the cluster had a catalog. It may have been meant for that node alone, so only new nodes take it. Of a function
    /// library there is only a fingerprint, with which the other masters compare theirs.
    /// </summary>
    ImportedForNewNodes = 2,
}

/// <summary>A key within the data nodes to which it applies.</summary>
/// <param name="Group">Empty in a cluster with shards. Otherwise the master's name, because the same sentinels may watch unrelated masters.</param>
/// <param name="Key">What the entry describes.</param>
public readonly record struct GroupKey(string Group, CatalogKey Key) : IComparable<GroupKey>
{
    /// <inheritdoc/>
    public int CompareTo(GroupKey other) => string.CompareOrdinal(Group, other.Group) is not 0 and var order ? order : Key.CompareTo(other.Key);
}

/// <summary>One entry of the catalog.</summary>
/// <param name="Value">The value; null for a deletion, which is kept because a node's own files may still have what was deleted.</param>
public sealed record CatalogEntry(string? Value)
{
    /// <summary>The version of the catalog that last wrote the entry.</summary>
    public long Version { get; init; }

    /// <summary>The fingerprint of what the configuration of the master that made the change declared for the key; empty if nothing.</summary>
    public string ConfiguredMark { get; init; } = "";

    /// <summary>Where the entry comes from.</summary>
    public CatalogOrigin Origin { get; init; }

    /// <summary>Identifies the write of a transaction or script that has made the entry (<c>PendingCatalogWrites</c>); otherwise 0.</summary>
    public long Writer { get; init; }

    /// <summary>Leaves out the value, which may be a secret.</summary>
    public override string ToString() => $"entry of version {Version}";
}

/// <summary>One version of the state of a cluster that is not a key: users, settings, libraries, search indexes and feature level. Immutable.</summary>
public sealed class ClusterCatalog
{
    /// <summary>The limit of the size. A whole catalog must fit into one message between nodes, which has 8 MB.</summary>
    public const int BytesMax = 7 * 1024 * 1024;

    /// <summary>The size up to which functions, indexes and dictionaries may fill the catalog. The rest is for what only administrators change.</summary>
    public const int ApplicationBytesMax = 6 * 1024 * 1024;

    /// <summary>How many deletions are kept at least. Applications that create temporary users would fill the catalog if all were.</summary>
    public const int DeletionsKept = 10_000;

    /// <summary>The room beyond the limit that only deletions may take, so that a full catalog does not prevent a revocation.</summary>
    private const int DeletionReserveBytes = 512 * 1024;

    private const int ChangeIdsMax = 32;
    private const int EntryOverheadBytes = 48;
    private const int WriterBytes = 9;

    private readonly long _bytes;

    /// <summary>The number of deletions that may be forgotten.</summary>
    private readonly int _deletions;

    /// <summary>The id of the catalog from which this one was made, and the keys that were written or removed; 0 and none for a whole one.</summary>
    private readonly (ulong Id, GroupKey[] Keys) _base = (0, []);

    /// <summary>Makes a catalog from another one, or from nothing. The cost depends on the difference alone.</summary>
    /// <param name="clusterId">The cluster to which the catalog belongs.</param>
    /// <param name="version">Counts the changes, from 1.</param>
    /// <param name="changeIds">The ids of the latest changes, newest first.</param>
    /// <param name="before">The catalog to start from.</param>
    /// <param name="changes">The entries to write, with null for one to remove.</param>
    internal ClusterCatalog(
        string clusterId, long version, ImmutableArray<ulong> changeIds, ClusterCatalog? before, IReadOnlyList<(GroupKey Key, CatalogEntry? Entry)> changes)
    {
        (ClusterId, Version, ChangeIds, _bytes, _deletions) = (clusterId, version, changeIds, before?._bytes ?? 0, before?._deletions ?? 0);
        var entries = before?.Entries.ToBuilder() ?? ImmutableSortedDictionary.CreateBuilder<GroupKey, CatalogEntry>();
        foreach (var (key, entry) in changes)
        {
            var old = entries.GetValueOrDefault(key);
            _bytes += SizeOf(key, entry) - SizeOf(key, old);
            _deletions += (MayBeForgotten(entry) ? 1 : 0) - (MayBeForgotten(old) ? 1 : 0);
            if (entry is null)
            {
                entries.Remove(key);
            }
            else
            {
                entries[key] = entry;
            }
        }

        Entries = entries.ToImmutable();
        _base = before is null ? _base : (before.Id, [.. changes.Select(change => change.Key).Distinct().Order()]);
    }

    /// <summary>The cluster to which the catalog belongs.</summary>
    public string ClusterId { get; }

    /// <summary>Counts the changes, from 1.</summary>
    public long Version { get; }

    /// <summary>The cluster's feature level, which no later version lowers.</summary>
    public int FeatureLevel { get; internal init; } = FeatureLevels.Catalog;

    /// <summary>The cluster's machines and voters; null if they are declared, or the founder is still alone.</summary>
    public Roster? Roster { get; internal init; }

    /// <summary>The random ids of the latest changes, newest first. They tell a master the outcome of its change.</summary>
    public ImmutableArray<ulong> ChangeIds { get; }

    /// <summary>The entries.</summary>
    public ImmutableSortedDictionary<GroupKey, CatalogEntry> Entries { get; }

    /// <summary>Identifies this version with its content; never 0.</summary>
    public ulong Id => ChangeIds[0];

    /// <summary>The first version of a cluster's catalog, which is empty.</summary>
    public static ClusterCatalog First(string clusterId, ulong id, int featureLevel = FeatureLevels.Catalog) =>
        new(clusterId, 1, [id], null, []) { FeatureLevel = featureLevel };

    /// <summary>The version that a change makes of this one.</summary>
    public ClusterCatalog After(CatalogChange change)
    {
        // The oldest deletions are forgotten many at a time, because finding them takes a pass over all entries.
        var forgotten = _deletions < DeletionsKept * 1.1 ? [] : Entries.Where(entry => MayBeForgotten(entry.Value)).OrderBy(entry => entry.Value.Version)
            .Take(_deletions - DeletionsKept).Select(entry => (entry.Key, (CatalogEntry?)null));
        var written = CatalogEncoding.Decode(change.Removals, change.Entries)
            .Select(one => (one.Key, one.Entry is { } entry ? entry with { Version = Version + 1 } : null));
        return new ClusterCatalog(ClusterId, Version + 1, [change.Id, .. ChangeIds.Take(ChangeIdsMax - 1)], this, [.. forgotten, .. written])
        {
            FeatureLevel = Math.Max(FeatureLevel, change.FeatureLevel),
            Roster = change.Roster ?? Roster,
        };
    }

    /// <summary>Whether the catalog stays within its size with a change. One that does not enlarge it always fits.</summary>
    public bool HasRoomFor(CatalogChange change)
    {
        var isOfApplication = CatalogEncoding.Decode(change.Removals, change.Entries).All(one => one.Key.Key.Kind is CatalogKind.Library or CatalogKind.Index);
        var limit = isOfApplication ? ApplicationBytesMax : BytesMax;
        return After(change)._bytes <= Math.Max(_bytes, limit + (change.Entries.Any(entry => entry.HasValue) ? 0 : DeletionReserveBytes));
    }

    /// <summary>The entries that are new or differ since another version, in their order, with null for one that was removed.</summary>
    public IEnumerable<(GroupKey Key, CatalogEntry? Entry)> ChangesSince(ClusterCatalog? before) =>
        (before?.Id == Id ? [] : before?.Id == _base.Id ? _base.Keys : Entries.Keys.Union(before?.Entries.Keys ?? []).Order().AsEnumerable())
        .Select(key => (Key: key, Entry: Entries.GetValueOrDefault(key))).Where(one => one.Entry != before?.Entries.GetValueOrDefault(one.Key));

    /// <summary>Leaves out the entries, which may hold secrets.</summary>
    public override string ToString() => $"catalog version {Version}";

    /// <summary>A deletion with a mark hides a user of a node's files, and must stay.</summary>
    private static bool MayBeForgotten(CatalogEntry? entry) => entry is { Value: null, ConfiguredMark.Length: 0 };

    /// <summary>An upper bound of an entry's encoded size.</summary>
    private static long SizeOf(GroupKey key, CatalogEntry? entry) => entry is null ? 0
        : EntryOverheadBytes + entry.ConfiguredMark.Length + Encoding.UTF8.GetByteCount(key.Group + key.Key.Name)
            + Encoding.UTF8.GetByteCount(entry.Value ?? "") + (entry.Writer == 0 ? 0 : WriterBytes);
}
