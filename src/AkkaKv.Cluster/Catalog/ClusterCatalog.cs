using System.Collections.Immutable;
using AkkaKv.Protocol;

namespace AkkaKv.Cluster.Catalog;

/// <summary>Where an entry of the catalog comes from. The numbers are stored.</summary>
public enum CatalogOrigin
{
    /// <summary>A client has made the change.</summary>
    Command = 0,

    /// <summary>The change was made through a router before the cluster had a catalog.</summary>
    Imported = 1,

    /// <summary>A master had saved the value before the cluster had a catalog. It may have been meant for that node alone, so only new nodes take it.</summary>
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

    /// <summary>Leaves out the value, which may be a secret.</summary>
    public override string ToString() => $"entry of version {Version}";
}

/// <summary>One version of the state of a cluster that is not a key: users, settings and function libraries. Immutable.</summary>
/// <param name="ClusterId">The cluster to which the catalog belongs.</param>
/// <param name="Version">Counts the changes, from 1.</param>
/// <param name="ChangeIds">The random ids of the latest changes, newest first. They tell a master the outcome of its change.</param>
/// <param name="Entries">The entries.</param>
public sealed record ClusterCatalog(string ClusterId, long Version, ImmutableArray<ulong> ChangeIds, ImmutableSortedDictionary<GroupKey, CatalogEntry> Entries)
{
    /// <summary>The limit of the size. A whole catalog must fit into one message between nodes, which has 8 MB.</summary>
    public const int BytesMax = 6 * 1024 * 1024;

    /// <summary>The room beyond the limit that only deletions may take, so that a full catalog does not prevent a revocation.</summary>
    private const int DeletionReserveBytes = 1024 * 1024;

    private const int ChangeIdsMax = 32;
    private const int EntryOverheadBytes = 48;

    /// <summary>How many deletions are kept. Applications that create temporary users would otherwise fill the catalog.</summary>
    private const int DeletionsMax = 10_000;

    /// <summary>Identifies this version with its content; never 0.</summary>
    public ulong Id => ChangeIds[0];

    /// <summary>The first version of a cluster's catalog, which is empty.</summary>
    public static ClusterCatalog First(string clusterId, ulong id) => new(clusterId, 1, [id], ImmutableSortedDictionary<GroupKey, CatalogEntry>.Empty);

    /// <summary>The version that a change makes of this one.</summary>
    public ClusterCatalog After(CatalogChange change)
    {
        var entries = Entries.RemoveRange(change.Removals.Select(CatalogEncoding.Decode))
            .SetItems(change.Entries.Select(CatalogEncoding.Decode)
                .Select(entry => KeyValuePair.Create(entry.Key, entry.Value with { Version = Version + 1 })));
        if (entries.Count > DeletionsMax && entries.Where(entry => entry.Value.Value is null).ToList() is { Count: > DeletionsMax } deletions)
        {
            // A deletion with a fingerprint hides a user of the configuration, and must stay.
            entries = entries.RemoveRange(deletions.Where(entry => entry.Value.ConfiguredMark.Length == 0).OrderBy(entry => entry.Value.Version)
                .Take(deletions.Count - DeletionsMax).Select(entry => entry.Key));
        }

        return new ClusterCatalog(ClusterId, Version + 1, [change.Id, .. ChangeIds.Take(ChangeIdsMax - 1)], entries);
    }

    /// <summary>Whether the catalog stays within its size with a change.</summary>
    public bool HasRoomFor(CatalogChange change) =>
        After(change).Entries.Sum(entry => EntryOverheadBytes + Length(entry.Key.Group) + Length(entry.Key.Key.Name) + Length(entry.Value.Value ?? ""))
        <= BytesMax + (change.Entries.Any(entry => entry.HasValue) ? 0 : DeletionReserveBytes);

    /// <summary>The entries that are new or differ since another version, in their order, with null for one that was removed.</summary>
    public IEnumerable<(GroupKey Key, CatalogEntry? Entry)> ChangesSince(ClusterCatalog? before)
    {
        using var old = (before?.Entries ?? ImmutableSortedDictionary<GroupKey, CatalogEntry>.Empty).AsEnumerable().GetEnumerator();
        var hasOld = old.MoveNext();
        foreach (var (key, entry) in Entries)
        {
            for (; hasOld && old.Current.Key.CompareTo(key) < 0; hasOld = old.MoveNext())
            {
                yield return (old.Current.Key, null);
            }

            var isKnown = hasOld && old.Current.Key == key;
            if (!isKnown || old.Current.Value != entry)
            {
                yield return (key, entry);
            }

            hasOld = isKnown ? old.MoveNext() : hasOld;
        }

        for (; hasOld; hasOld = old.MoveNext())
        {
            yield return (old.Current.Key, null);
        }
    }

    /// <summary>Leaves out the entries, which may hold secrets.</summary>
    public override string ToString() => $"catalog version {Version}";

    private static long Length(string text) => System.Text.Encoding.UTF8.GetByteCount(text);
}
