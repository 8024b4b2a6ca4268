using AkkaKv.Commands;
using AkkaKv.Engine;
using AkkaKv.Engine.Catalog;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.Catalog;

/// <summary>
/// Gives a master the users and settings of its shard's <see cref="PendingCatalogWrites"/>, and takes them back if the catalog does not get them from this
/// node. Unlike functions and indexes, they neither arrive with the keys nor are replaced by a full resynchronisation.
/// </summary>
internal sealed class PendingValues(DataNodeContext context, CommandEngine engine, LocalCatalog local)
{
    /// <summary>The value that each key had before its pending write, and the version of its entry at that time.</summary>
    private readonly SortedDictionary<CatalogKey, (string? Value, long Version)> _before = [];

    /// <summary>Whether there is nothing to take back.</summary>
    public bool IsEmpty => _before.Count == 0;

    /// <summary>Called before a transaction changes a value.</summary>
    public void Remember(CatalogKey key)
    {
        if (!key.IsOnlyInCatalog)
        {
            _before[key] = (engine.Catalog.Values.Read(key), VersionOf(key));
        }
    }

    /// <summary>Applies the writes of a former master, and takes back those that are no longer this node's to propose.</summary>
    public void Review(bool isMaster)
    {
        List<CatalogWrite> due = [];
        foreach (var (key, before) in _before.Where(one => !isMaster || !engine.PendingWrites.IsOpen(one.Key)).ToList())
        {
            _before.Remove(key);
            due.AddRange(VersionOf(key) == before.Version ? [new CatalogWrite(key, before.Value)] : []);
        }

        foreach (var write in engine.PendingWrites.Open.Select(pending => pending.Write))
        {
            if (isMaster && !write.Key.IsOnlyInCatalog && !_before.ContainsKey(write.Key))
            {
                Remember(write.Key);
                due.Add(write);
            }
        }

        foreach (var write in due)
        {
            if (engine.Catalog.Values.Apply(write.Key, write.Value) is { } problem)
            {
                context.Log.Warning("This node cannot change {0} for a transaction of its shard: {1}", write.Key, problem);
            }
        }

        if (due.Count > 0 && engine.Server.EndSettings() is { } conflict)
        {
            context.Log.Warning("This node cannot use the settings of a transaction of its shard: {0}", conflict);
        }
    }

    private long VersionOf(CatalogKey key) => local.Find(key)?.Version ?? 0;
}
