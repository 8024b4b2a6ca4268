using System.Text;
using AkkaKv.Commands.Search;
using AkkaKv.Engine.Catalog;
using AkkaKv.Persistence.Rdb.Indexes;
using AkkaKv.Protocol;
using AkkaKv.Search;

namespace AkkaKv.Commands.Catalog;

/// <summary>
/// Keeps a master's search indexes and aliases equal to those of the catalog. Like <see cref="CatalogLibraries"/>, they reach the replicas as writes.
/// </summary>
/// <remarks>
/// A flush at one of several shards drops the indexes of that shard alone. It <em>releases</em> their entries: these stay, but each shard keeps what it has
/// until the name is changed again. The master proposes what the catalog has never named. It keeps its own value of a name that has one of the
/// <see cref="PendingCatalogWrites"/>.
/// </remarks>
public sealed class CatalogIndexes(CommandEngine engine)
{
    /// <summary>The first character of a released entry's value. The rest is the RESP request that defines the name, as in any entry.</summary>
    private const char ReleasedMark = '~';

    private const int WarningLevel = 3;

    private readonly SortedDictionary<string, Entry> _entries = new(StringComparer.Ordinal);

    /// <summary>The names that may differ from the catalog's. This set and the next are empty unless <see cref="_isMaster"/> is set.</summary>
    private readonly SortedSet<string> _stale = new(StringComparer.Ordinal);

    /// <summary>The names without an entry: from before the cluster had a catalog, or from a file or master of another server.</summary>
    private readonly SortedSet<string> _unnamed = new(StringComparer.Ordinal);

    private readonly SortedSet<string> _refused = new(StringComparer.Ordinal);

    /// <summary>Whether the node was a master of a cluster with shards and a catalog at the last review.</summary>
    private bool _isMaster;
    private bool _isCatchingUp;

    /// <summary>The definitions that this master could not take.</summary>
    public IEnumerable<CatalogKey> Refused => _isMaster ? _refused.Select(KeyOf) : [];

    /// <inheritdoc cref="CatalogGate.IsOn"/>
    internal bool IsOn => engine.Catalog.IsOn;

    /// <summary>Whether the sentinels may have acknowledged a change without this master.</summary>
    internal bool MayLag => IsOn && engine.Catalog.Host is { IsIsolated: true };

    internal bool AreStale => _stale.Count > 0;

    internal IEnumerable<string> Names => _entries.Keys;

    /// <summary>Whether the running request changes definitions before the sentinels have agreed.</summary>
    internal bool CollectsChanges => _isMaster && (engine.Scripts.Running.Caller is not null || Collector.IsInTransaction) && engine.Cluster!.HasSlots;

    internal PendingWriteCollector Collector => engine.Catalog.Collector;

    /// <summary>What this master has and the catalog lacks. A shard without slots has nothing to add, because it may have missed deletions.</summary>
    public List<CatalogWrite> FindUnagreed()
    {
        if (_unnamed.Count == 0 || engine.Cluster is not { HasSlots: true })
        {
            return [];
        }

        _unnamed.RemoveWhere(name => _entries.ContainsKey(name) || engine.Indexes.Read(name) is null);
        return [.. _unnamed.Where(name => !IsPending(name)).Select(name => WriteOf(name, engine.Indexes.Read(name)) with { IsImported = true })];
    }

    /// <summary>The write for a name that this master has changed by itself; null if the catalog needs none.</summary>
    /// <param name="name">The name.</param>
    /// <param name="isForAll">Whether the change applies to all shards. Otherwise it is a flush, which releases the name.</param>
    internal CatalogWrite? FindOwnChange(string name, bool isForAll)
    {
        Entry? entry = _entries.GetValueOrDefault(name);
        if (!isForAll)
        {
            return entry is { IsReleased: false, Value: { } value } ? ReleaseOf(value) : null;
        }

        IndexOrAlias? own = engine.Indexes.Read(name);
        bool isAgreed = entry is { IsReleased: false } && IndexOrAlias.AreSame(entry.Value, own);
        return isAgreed && !engine.PendingWrites.IsOpen(KeyOf(name)) ? null : WriteOf(name, own);
    }

    internal static CatalogWrite WriteOf(string name, IndexOrAlias? value) =>
        new(KeyOf(name), value is null ? null : Encoding.Latin1.GetString(IndexDefinitionsPayload.Create([value.ToRequest()])));

    internal static CatalogWrite ReleaseOf(IndexOrAlias value) => new(KeyOf(value.Name), ReleasedMark + WriteOf(value.Name, value).Value);

    /// <summary>Records an entry of the catalog.</summary>
    internal void Set(CatalogWrite write)
    {
        string name = write.Key.Name;
        _entries.Remove(name);
        _refused.Remove(name);
        try
        {
            if (!write.IsRemoval)
            {
                _entries[name] = new Entry(write.Value is null ? null : Parse(write.Value), write.Value is [ReleasedMark, ..], write.IsImported);
            }
        }
        catch (SearchException e)
        {
            _entries[name] = new Entry(null, IsReleased: true, IsImported: false);
            Refuse(name, e.Message);
        }

        MarkStale(name);
    }

    /// <summary>Notices a change of the node's role or of the feature level.</summary>
    internal void Review(bool isPromoted)
    {
        bool isMaster = IsOn && engine.Cluster is not null && !engine.Replication.IsReplica;
        if (isPromoted || isMaster != _isMaster)
        {
            _isMaster = isMaster;
            Array.ForEach([_stale, _unnamed], names => names.Clear());
            _stale.UnionWith(isMaster ? Names.Concat(engine.Indexes.Names) : []);
            engine.Catalog.Refresh();
        }
    }

    /// <summary>Called when a command, a load or a slot import has changed an index or alias.</summary>
    internal void OnChanged(string name)
    {
        if (_isCatchingUp)
        {
            return;
        }

        if (CollectsChanges)
        {
            Collector.Note(name);
        }

        MarkStale(name);
    }

    /// <summary>Called when the catalog decides about a key again.</summary>
    internal void OnPendingClosed(CatalogKey key)
    {
        if (key.Kind == CatalogKind.Index)
        {
            MarkStale(key.Name);
        }
    }

    /// <summary>Called when this master drops a temporary index or its alias, inside a group of effects. It proposes the deletion afterwards.</summary>
    internal void OnExpired(string name)
    {
        if (_isMaster)
        {
            Collector.Note(name);
        }
    }

    /// <summary>Called before a transaction across shards drops all indexes and aliases.</summary>
    internal void BeforeFlushOfAllShards()
    {
        foreach (string name in _isMaster ? engine.Indexes.Names : [])
        {
            Collector.Note(name, flushesAllShards: true);
        }
    }

    /// <summary>Whether the catalog says what a name stands for at this shard.</summary>
    internal bool Decides(string name) => _entries.GetValueOrDefault(name) is { IsReleased: false } && !IsPending(name);

    /// <summary>What a name stands for once this master has caught up.</summary>
    internal IndexOrAlias? Find(string name) => Decides(name) ? _entries[name].Value : engine.Indexes.Read(name);

    /// <summary>What a name stood for when a flush released it; null if it is not released.</summary>
    internal IndexOrAlias? FindReleased(string name) => _entries.GetValueOrDefault(name) is { IsReleased: true } entry ? entry.Value : null;

    /// <summary>Whether this master has yet to take a change of the index with the given name or alias, or of any if that is null.</summary>
    internal bool Lags(string? name) =>
        AreStale && (name is null ? _stale.Any(Differs) : Differs(name) || (Find(name) is NamedAlias alias && Differs(alias.Index)));

    /// <summary>Changes the indexes and aliases that differ from the catalog's. The node must be allowed to write.</summary>
    internal void CatchUp(long nowMs)
    {
        var writes = _stale.Where(Differs).ToDictionary(name => name, Find, StringComparer.Ordinal);
        _unnamed.UnionWith(_stale.Where(name => !_entries.ContainsKey(name)));
        _stale.Clear();
        engine.Catalog.Refresh();
        foreach (string name in writes.Keys.Where(name => _entries[name].IsImported && engine.Cluster!.HasSlots))
        {
            engine.Server.Log(
                WarningLevel, $"This shard lacked {KeyOf(name)}, or defined it differently. It takes the definition that the catalog has from another shard");
        }

        _isCatchingUp = true;
        try
        {
            _refused.ExceptWith(writes.Keys);
            engine.Indexes.Apply(writes, nowMs, Refuse).ForEach(request => engine.Catalog.Propagate(0, request));
        }
        finally
        {
            _isCatchingUp = false;
        }
    }

    private static CatalogKey KeyOf(string name) => new(CatalogKind.Index, name);

    private static IndexOrAlias Parse(string value) => IndexDefinitionsPayload.Read(Encoding.Latin1.GetBytes(value.TrimStart(ReleasedMark))) is [var request]
        ? IndexOrAlias.Parse(request)
        : throw new SearchException("It is not a definition");

    private bool IsPending(string name) => engine.PendingWrites.IsOpen(KeyOf(name)) || Collector.HasChanged(name);

    private bool Differs(string name) => Decides(name) && !IndexOrAlias.AreSame(_entries[name].Value, engine.Indexes.Read(name));

    private void MarkStale(string name)
    {
        if (_isMaster)
        {
            _stale.Add(name);
            engine.Catalog.Refresh();
        }
    }

    private void Refuse(string name, string problem)
    {
        _refused.Add(name);
        engine.Server.Log(WarningLevel, $"This shard cannot take {KeyOf(name)} from the cluster's catalog: {problem.ReplaceLineEndings(" ")}");
    }

    /// <param name="Value">Null for a deleted name.</param>
    /// <param name="IsReleased">Whether each shard keeps what it has.</param>
    /// <param name="IsImported">Whether the value comes from a shard that had it outside of the catalog.</param>
    private sealed record Entry(IndexOrAlias? Value, bool IsReleased, bool IsImported);
}
