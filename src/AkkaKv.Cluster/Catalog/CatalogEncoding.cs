using AkkaKv.Cluster.Consensus;
using AkkaKv.Protocol;

namespace AkkaKv.Cluster.Catalog;

/// <summary>A message about the catalog; <c>catalog.proto</c> lists the kinds. Its body must not be changed once it is sent.</summary>
public sealed record CatalogMessage(CatalogEnvelope Body) : NodeMessage
{
    /// <summary>Whether the message goes from a sentinel to a data node.</summary>
    public bool IsForDataNode => Body.ContentCase is CatalogEnvelope.ContentOneofCase.Chosen or CatalogEnvelope.ContentOneofCase.CheckReply
        or CatalogEnvelope.ContentOneofCase.Acknowledged or CatalogEnvelope.ContentOneofCase.Recall;

    /// <summary>Leaves out the body, which may hold secrets.</summary>
    public override string ToString() => $"{nameof(CatalogMessage)} {Body.ContentCase}";
}

/// <summary>Converts catalogs to and from the types of <c>catalog.proto</c>. A difference keeps the cost of a change apart from the catalog's size.</summary>
public static class CatalogEncoding
{
    /// <summary>Encodes a catalog as its difference from one that the reader has, or whole if that is null.</summary>
    public static EncodedCatalog Encode(ClusterCatalog catalog, ClusterCatalog? known = null)
    {
        var encoded = new EncodedCatalog { ClusterId = catalog.ClusterId, Version = catalog.Version, BaseId = known?.Id ?? 0 };
        encoded.FeatureLevel = catalog.FeatureLevel;
        encoded.Roster = Equals(catalog.Roster, known?.Roster) ? null : catalog.Roster;
        encoded.ChangeIds.Add(catalog.ChangeIds);
        foreach (var (key, entry) in catalog.ChangesSince(known))
        {
            if (entry is null)
            {
                encoded.Removals.Add(Encode(key));
            }
            else
            {
                encoded.Entries.Add(Encode(key, entry));
            }
        }

        return encoded;
    }

    /// <summary>Decodes a catalog; null if it is malformed, has a feature level that this program lacks, or builds on none of those given.</summary>
    public static ClusterCatalog? Decode(EncodedCatalog encoded, params ClusterCatalog?[] known)
    {
        if (encoded is not { Version: > 0, FeatureLevel: <= FeatureLevels.Supported, ChangeIds: [not 0 and var id, ..] })
        {
            return null;
        }

        if (Array.Find(known, catalog => catalog?.Id == id) is { } same)
        {
            return same;
        }

        var before = Array.Find(known, catalog => catalog?.Id == encoded.BaseId);
        return before is null && encoded.BaseId != 0
            ? null
            : new ClusterCatalog(encoded.ClusterId, encoded.Version, [.. encoded.ChangeIds], before, Decode(encoded.Removals, encoded.Entries))
            {
                FeatureLevel = encoded.FeatureLevel,
                Roster = encoded.Roster ?? before?.Roster,
            };
    }

    /// <summary>Encodes a key.</summary>
    public static EncodedKey Encode(GroupKey key) => new() { Group = key.Group, Kind = (int)key.Key.Kind, Name = key.Key.Name };

    /// <summary>Encodes an entry.</summary>
    public static EncodedEntry Encode(GroupKey key, CatalogEntry entry)
    {
        var encoded = new EncodedEntry { Key = Encode(key), Version = entry.Version, ConfiguredMark = entry.ConfiguredMark, Origin = (int)entry.Origin };
        encoded.Writer = entry.Writer;
        if (entry.Value is not null)
        {
            encoded.Value = entry.Value;
        }

        return encoded;
    }

    /// <summary>Encodes a ballot.</summary>
    public static EncodedBallot Encode(Ballot ballot) => new() { Number = ballot.Number, Proposer = ballot.Proposer };

    /// <summary>Decodes a ballot.</summary>
    public static Ballot Decode(EncodedBallot? ballot) => ballot is null ? Ballot.None : new(ballot.Number, ballot.Proposer);

    internal static List<(GroupKey Key, CatalogEntry? Entry)> Decode(IEnumerable<EncodedKey> removals, IEnumerable<EncodedEntry> entries) =>
        [.. removals.Select(key => (Decode(key), (CatalogEntry?)null)), .. entries.Select(Decode)];

    private static GroupKey Decode(EncodedKey? key) => new(key?.Group ?? "", new CatalogKey((CatalogKind)(key?.Kind ?? 0), key?.Name ?? ""));

    private static (GroupKey, CatalogEntry?) Decode(EncodedEntry entry) => (
        Decode(entry.Key),
        new CatalogEntry(entry.HasValue ? entry.Value : null)
        {
            Version = entry.Version,
            ConfiguredMark = entry.ConfiguredMark,
            Origin = (CatalogOrigin)entry.Origin,
            Writer = entry.Writer,
        });
}
