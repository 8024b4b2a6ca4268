using AkkaKv.Cluster.Catalog;
using AkkaKv.Commands;
using AkkaKv.Engine;
using AkkaKv.Engine.Catalog;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.Catalog;

/// <summary>
/// Moves the users and settings that a node got before the cluster had a catalog into it. Each master adds what the catalog lacks. Where masters disagree,
/// the first value stays, except that a deletion wins, and the nodes log the difference.
/// </summary>
internal sealed class CatalogImport(DataNodeContext context, CommandEngine engine, LocalCatalog local) : ICatalogChangeSource
{
    /// <summary>The time within which the masters have imported their values.</summary>
    private const long ImportedWithinMs = 5_000;

    private readonly SortedDictionary<CatalogKey, (CatalogWrite Write, CatalogOrigin Origin)> _values = [];

    /// <summary>What a node saves once it has a catalog may come from that catalog, and is not imported.</summary>
    private readonly bool _hadCatalog = local.Current is not null;
    private long? _catalogSince;
    private bool _hasTakenLibraries;

    /// <inheritdoc/>
    public bool IsWanted => !engine.Replication.IsReplica && !context.Settings.IsSpare;

    /// <summary>Takes over the values that the engine has recorded. Returns whether this node has something to import now.</summary>
    public bool Take()
    {
        foreach (var (write, isSaved) in engine.BeforeCatalog.TakeForCatalog(engine.Catalog.Values).Where(value => !value.IsSaved || !_hadCatalog))
        {
            _values[write.Key] = (write, isSaved ? CatalogOrigin.ImportedForNewNodes : CatalogOrigin.Imported);
        }

        if (!_hasTakenLibraries && local.IsLoaded)
        {
            _hasTakenLibraries = true;
            foreach (var write in IsWanted && !_hadCatalog && engine.Cluster is not null ? engine.Catalog.Libraries.ReadFingerprints() : [])
            {
                _values[write.Key] = (write, CatalogOrigin.ImportedForNewNodes);
            }
        }

        if (_values.Count == 0 || local.Current is null)
        {
            return false;
        }

        var isMaster = IsWanted && engine.Server.Loading is null && !engine.Replication.IsFenced;
        var isOverdue = context.MonotonicMs - (_catalogSince ??= context.MonotonicMs) >= ImportedWithinMs;
        foreach (var (write, origin) in _values.Values.ToList())
        {
            // A replica keeps what was changed through a router, in case it is promoted before the import. What it has saved may be outdated.
            var isStray = !IsWanted && isOverdue && origin == CatalogOrigin.ImportedForNewNodes;
            if (isStray && IsMissing(write) && write is { Key.Kind: CatalogKind.User, Value: not null })
            {
                context.Log.Warning("This replica has saved {0}, but its master has not. If that user was deleted, repeat ACL DELUSER at a router", write.Key);
            }

            if (write.Key.Kind == CatalogKind.Library && local.Find(write.Key) is { Origin: not CatalogOrigin.Command } other && other.Value != write.Value)
            {
                context.Log.Warning("The nodes disagreed about {0} before the cluster had a catalog. This shard keeps its own. Load it at a router", write.Key);
            }

            if (isStray || !IsMissing(write))
            {
                _values.Remove(write.Key);
            }
        }

        return isMaster && _values.Count > 0;
    }

    /// <summary>Whether this node takes a new entry of the catalog. Logs an imported one that differs from the node's value.</summary>
    public bool Admits(CatalogKey key, CatalogEntry entry, bool isFirstCatalog)
    {
        var isNewNode = isFirstCatalog && context.Settings is { Rewritten.Count: 0, ConfigFile: null };
        if (entry.Origin == CatalogOrigin.Command || isNewNode || WithoutResetFlag(engine.Catalog.Values.Read(key)) == WithoutResetFlag(entry.Value))
        {
            return true;
        }

        var wasDeleted = _values.GetValueOrDefault(key with { Kind = CatalogKind.User }).Write is { Value: null } && CatalogPrecedence.IsUser(key);
        var takes = entry.Value is null || (entry.Origin == CatalogOrigin.Imported && !wasDeleted);
        context.Log.Warning(
            "The nodes disagreed about {0} before the cluster had a catalog. This node {1}. Set the right value at a router", key,
            takes ? "takes that of another node" : "keeps its own");
        return takes;
    }

    /// <inheritdoc/>
    public List<(CatalogWrite Write, CatalogOrigin Origin)> Plan() => [.. _values.Values.Where(value => IsMissing(value.Write))];

    /// <inheritdoc/>
    public bool Finish(bool isAgreed, string? error) => false;

    /// <summary>Replicas got a user as rules after "reset", which adds this flag. It has no effect.</summary>
    private static string? WithoutResetFlag(string? rules) => rules?.Replace(" sanitize-payload", "", StringComparison.Ordinal);

    private bool IsMissing(CatalogWrite write) => local.Find(write.Key) is { } entry
        ? write.Value is null && entry is { Value: not null, Origin: not CatalogOrigin.Command }
        : write.Key.Kind != CatalogKind.Passwords || local.Find(write.Key with { Kind = CatalogKind.User }) is not { Value: null };
}
