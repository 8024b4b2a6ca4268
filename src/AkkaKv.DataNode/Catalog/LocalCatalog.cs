using AkkaKv.Cluster.Catalog;
using AkkaKv.Commands;
using AkkaKv.DataNode.Saving;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine;
using AkkaKv.Engine.Catalog;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.DataNode.Catalog;

/// <summary>
/// A data node's copy of the catalog: stores each version, and applies its entries to the engine by the rules of <see cref="CatalogPrecedence"/>.
/// </summary>
internal sealed class LocalCatalog
{
    private static readonly CatalogKey AppendOnly = new(CatalogKind.Setting, Setting.AppendOnly.Name);

    private readonly DataNodeContext _context;
    private readonly CommandEngine _engine;
    private readonly DiskQueue _queue;
    private readonly Action _stored;
    private readonly CatalogPrecedence _precedence;

    /// <summary>Null at a node without a shard, whose settings differ from those that it will have in one.</summary>
    private readonly CatalogFile? _file;

    /// <summary>The values that the engine is yet to get, including those that it has refused.</summary>
    private readonly SortedDictionary<CatalogKey, CatalogWrite> _pending = [];
    private readonly HashSet<CatalogKey> _refused = [];

    /// <summary>The results of <see cref="FindShared"/> before the entries that are yet to be applied. Each holds while the node has its own value.</summary>
    private readonly Dictionary<CatalogKey, (string? Own, CatalogWrite Shared)> _sharedBefore = [];

    /// <summary>What the next queued write stores; null if none is queued. The file's thread takes it.</summary>
    private Tuple<ClusterCatalog, CatalogFileRecord>? _toStore;
    private bool _mustStoreAgain;

    /// <summary>Reads the stored catalog. The engine must still have the values of the node's own files.</summary>
    /// <param name="context">The node's settings and services.</param>
    /// <param name="engine">The node's engine.</param>
    /// <param name="queue">Writes the node's files in order, so that no saved value reaches the disk before its note.</param>
    /// <param name="clusterId">The id of the node's cluster, as far as it is known.</param>
    /// <param name="stored">Called when <see cref="StoredVersion"/> has changed.</param>
    public LocalCatalog(DataNodeContext context, CommandEngine engine, DiskQueue queue, string clusterId, Action stored)
    {
        (_context, _engine, _queue, _stored) = (context, engine, queue, stored);
        var hasShard = Settings is { IsSpare: false, AwaitedCluster: null };
        _file = hasShard ? new CatalogFile(context.Machine.Disk, Settings.StateDirectory, CatalogFile.DataNodeName) : null;
        var (catalog, record) = _file?.Read(context.Log) ?? (null, new CatalogFileRecord());
        Current = catalog is null || Slots.ClusterIds.Conflict(catalog.ClusterId, clusterId) ? null : catalog;
        _precedence = new CatalogPrecedence(engine.Catalog.Values, Current is null ? [] : record.Notes);
        foreach (var write in FindInForce(_ => true).Where(write => write.Key != AppendOnly || write.Value != _precedence.Loaded(AppendOnly)))
        {
            _pending[write.Key] = write;
        }

        Store();
    }

    /// <summary>The newest catalog that the node has; null if none.</summary>
    public ClusterCatalog? Current { get; private set; }

    /// <summary>The version that is on the node's disk.</summary>
    public long StoredVersion { get; private set; }

    /// <summary>The highest version among the entries that the engine has refused; 0 if there is none.</summary>
    public long RefusedVersion =>
        _refused.Where(_pending.ContainsKey).Concat(_engine.Catalog.Libraries.Refused).Concat(_engine.Catalog.Indexes.Refused)
            .Select(key => Find(key)?.Version ?? 0).DefaultIfEmpty().Max();

    /// <summary>Whether the node has loaded its data files.</summary>
    public bool IsLoaded { get; set; }

    /// <summary>The name under which this node's entries stand.</summary>
    public string Group => Settings.HasShards ? "" : _context.ShardName;

    private NodeSettings Settings => _context.Settings;

    private IEnumerable<(CatalogKey Key, CatalogEntry Entry)> Entries =>
        Current?.Entries.Where(entry => IsForThisNode(entry.Key, entry.Value)).Select(entry => (entry.Key.Key, entry.Value)) ?? [];

    /// <summary>The entry for a key; null if the catalog has none.</summary>
    public CatalogEntry? Find(CatalogKey key) => Current?.Entries.GetValueOrDefault(new GroupKey(Group, key));

    /// <summary>Whether other nodes need a write. They need no implied passwords if the catalog or the node's files already give the user some.</summary>
    public bool IsNeeded(CatalogWrite write) =>
        !write.IsImplied || (Find(write.Key) is null && _precedence.Loaded(write.Key) != write.Value && FindShared(write.Key, Current) is null);

    /// <inheritdoc cref="ICatalogHost.FindShared"/>
    public CatalogWrite? FindShared(CatalogKey key) =>
        _sharedBefore.TryGetValue(key, out var before) && before.Own == _engine.Catalog.Values.Read(key) ? before.Shared : FindShared(key, Current);

    /// <inheritdoc cref="CatalogValues.IsPortable"/>
    public bool IsPortable(CatalogWrite write) => _engine.Catalog.Values.IsPortable(write);

    /// <summary>The entry that this master writes for a change. A deletion is marked if it hides a user of the node's files.</summary>
    public CatalogEntry EntryFor(CatalogWrite write, CatalogOrigin origin) => new(write.Value)
    {
        Origin = origin,
        Writer = write.Writer,
        ConfiguredMark = write.Value is null && _precedence.Loaded(write.Key) is not null ? "loaded" : ConfiguredMarkOf(write.Key),
    };

    /// <summary>
    /// The fingerprint of what this node's configuration declares for a key; empty if nothing. Files that the server rewrites have none, because they differ
    /// between nodes without any edit.
    /// </summary>
    private string ConfiguredMarkOf(CatalogKey key) => _engine.Definitions.Passwords.MarkOf(key)
        ?? (key.Kind != CatalogKind.Setting || Settings.ConfigFile is not null || ConfigTable.Find(key.Name) is not { } parameter
            ? ""
            : string.Concat(RedisParameters.ToSettings(parameter, parameter.Show(_engine.Settings))
                .Select(setting => Settings.FingerprintOfDeclared(setting.Path))));

    /// <summary>Takes a chosen catalog and begins to store it. <see cref="Apply"/> gives its changes to the engine.</summary>
    public void Receive(ClusterCatalog catalog, CatalogImport import)
    {
        var before = Current;
        Current = catalog;
        foreach (var ((_, key), entry) in catalog.ChangesSince(before).Where(change => IsForThisNode(change.Key, change.Entry)))
        {
            _refused.Remove(key);
            if (CatalogPrecedence.IsUser(key) && FindShared(key, before) is { } shared)
            {
                _sharedBefore.TryAdd(key, (_engine.Catalog.Values.Read(key), shared));
            }

            if (key.IsOnlyInCatalog)
            {
                _pending[key] = new CatalogWrite(key, entry?.Value) { IsRemoval = entry is null, IsImported = entry?.Origin == CatalogOrigin.Imported };
            }
            else if (entry is null && key.Kind == CatalogKind.User && before!.Entries[new GroupKey(Group, key)].Value is null)
            {
                _precedence.ForgetDeletion(key);
            }
            else if (entry is null)
            {
                _precedence.Forget(key);
                _pending.Remove(key);
            }
            else if (!import.Admits(key, entry, isFirstCatalog: before is null) || (before is null && IsConfiguredDifferently(key, entry)))
            {
                _precedence.KeepOwnValue(key);
            }
            else
            {
                _precedence.Supersede(key);
                Schedule(key, entry);
            }
        }

        Store();
    }

    /// <summary>Forgets the catalog of a cluster that the node has left.</summary>
    public void Discard()
    {
        foreach (var (key, _) in Entries)
        {
            _precedence.Forget(key);
            _pending.Remove(key);
            if (key.IsOnlyInCatalog)
            {
                _engine.Catalog.Set(new CatalogWrite(key, null) { IsRemoval = true });
            }
        }

        _context.Log.Warning("This node's catalog is that of another cluster. Restart the node to be rid of that cluster's users and settings");
        (Current, StoredVersion) = (null, 0);
    }

    /// <summary>Gives the engine the values that it lacks.</summary>
    /// <param name="retries">Whether to try those again that it has refused.</param>
    public void Apply(bool retries = false)
    {
        _sharedBefore.Clear();
        if (_pending.Count == 0)
        {
            return;
        }

        var writes = FindDue(retries);
        var hasWrites = writes.Count > 0;

        // Revoking a user may schedule more.
        for (; writes.Count > 0; writes = FindDue(retries: false))
        {
            foreach (var write in writes)
            {
                if (ApplyOne(write) is not { } problem)
                {
                    _pending.Remove(write.Key);
                }
                else if (_refused.Add(write.Key))
                {
                    _context.Log.Warning("This node cannot take {0} from the cluster's catalog, and keeps trying: {1}", write.Key, problem);
                }
            }
        }

        if (hasWrites && _engine.Server.EndSettings() is { } conflict)
        {
            _context.Log.Warning("This node cannot use the settings of the cluster's catalog: {0}", conflict);
        }
    }

    /// <summary>Repeats a write of the file that has failed.</summary>
    public void StoreAgain()
    {
        if (_mustStoreAgain)
        {
            Store();
        }
    }

    /// <inheritdoc cref="ICatalogHost.ChangedLocally"/>
    public void ChangedLocally(CatalogKey key)
    {
        if (Find(key) is not null)
        {
            _pending.Remove(key);
            _precedence.OnChangedLocally(key);
        }
    }

    /// <inheritdoc cref="ICatalogHost.Undo"/>
    public void Undo(CatalogKey key, string author)
    {
        _context.Log.Warning("This node takes back a change of {0}, because the user {1} may have made it with a revoked right or password", key, author);
        var entry = Find(key);
        _pending[key] = (entry is null ? null : _precedence.FindReplaced(key, entry))
            ?? new CatalogWrite(key, entry is null || _precedence.KeepsOwnValue(key) ? _precedence.Loaded(key) : entry.Value);
        _precedence.OnUndone(key);
    }

    /// <summary>Schedules an entry to be applied again, unless the node has a value of its own.</summary>
    public void Reapply(CatalogKey key)
    {
        if (Find(key) is { } entry && !_precedence.KeepsOwnValue(key))
        {
            Schedule(key, entry);
        }
    }

    /// <summary>Called before the node's settings or users are written to its own files.</summary>
    public void OnSaving(bool areUsers)
    {
        var values = _engine.Catalog.Values;
        var hasChanged = _precedence.OnSaving(areUsers ? values.ReadUsers() : values.ReadSettings(), areUsers);

        // What is saved in place of a value that is yet to be applied is older than that value.
        var outdated = _pending.Keys.Where(key => !key.IsOnlyInCatalog).ToList();
        outdated.ForEach(_precedence.Supersede);
        if (hasChanged || outdated.Count > 0)
        {
            Store();
        }
    }

    /// <inheritdoc cref="ICatalogHost.OverrideUsers"/>
    public List<CatalogWrite> OverrideUsers(IReadOnlyDictionary<CatalogKey, string> loaded)
    {
        _precedence.OnUsersLoaded(loaded);
        var inForce = FindInForce(CatalogPrecedence.IsUser);
        Store();
        return inForce;
    }

    /// <summary>A user of the catalog whose passwords it lacks has those of the configuration.</summary>
    private CatalogWrite? FindShared(CatalogKey key, ClusterCatalog? catalog)
    {
        if (catalog?.Entries.GetValueOrDefault(new GroupKey(Group, key with { Kind = CatalogKind.User })) is not { } rules)
        {
            return null;
        }

        return catalog.Entries.GetValueOrDefault(new GroupKey(Group, key)) is not { } entry
            ? rules.Value is not null && _precedence.Loaded(key) is { } configured ? new CatalogWrite(key, configured) : null
            : _precedence.FindReplaced(key, entry) ?? (_engine.Catalog.Values.Read(key) is null && key.Kind == CatalogKind.Passwords
                ? new CatalogWrite(key, entry.Value)
                : null);
    }

    /// <summary>The entries that take precedence over the values that the node's files have just given.</summary>
    private List<CatalogWrite> FindInForce(Func<CatalogKey, bool> isConcerned)
    {
        List<CatalogWrite> inForce = [.. _precedence.FindDeletedUsers().Where(isConcerned).Select(key => new CatalogWrite(key, null))];
        foreach (var (key, entry) in Entries)
        {
            if (!isConcerned(key))
            {
                continue;
            }

            if (_precedence.KeepsOwnValue(key))
            {
                _precedence.NoteEdit(key);
            }
            else if (_precedence.IsEditedSince(key, entry.Value))
            {
                _precedence.KeepOwnValue(key);
                _context.Log.Info("This node's files have a newer value for {0} than the cluster's catalog, so the node keeps its own", key);
            }
            else
            {
                inForce.Add(new CatalogWrite(key, entry.Value));
            }
        }

        return inForce;
    }

    /// <summary>A new node cannot know what its files had before. It takes a configuration that differs from that of the entry's master for an edit.</summary>
    private bool IsConfiguredDifferently(CatalogKey key, CatalogEntry entry)
    {
        var differs = entry.Value is not null && ConfiguredMarkOf(key) is { Length: > 0 } own && own != entry.ConfiguredMark;
        if (differs)
        {
            _context.Log.Info("This node keeps its configured value for {0}, because the cluster's catalog has one that replaced another configuration", key);
        }

        return differs;
    }

    private void Schedule(CatalogKey key, CatalogEntry entry)
    {
        _pending[key] = new CatalogWrite(key, entry.Value);

        // A user that was deleted on this node alone comes back with the cluster's passwords.
        var passwords = key with { Kind = CatalogKind.Passwords };
        if (key.Kind == CatalogKind.User && entry.Value is not null && _engine.Catalog.Values.Read(key) is null && Find(passwords) is { } known)
        {
            _precedence.Supersede(passwords);
            _pending[passwords] = new CatalogWrite(passwords, known.Value);
        }
    }

    private bool IsForThisNode(GroupKey key, CatalogEntry? entry) =>
        key.Group == Group && (key.Key.Kind != CatalogKind.Library || entry?.Origin != CatalogOrigin.ImportedForNewNodes);

    private List<CatalogWrite> FindDue(bool retries) =>
        [.. _pending.Values.Where(write => (retries || !_refused.Contains(write.Key)) && !MustWait(write.Key))];

    private bool MustWait(CatalogKey key) => key == AppendOnly && (_file is null || !IsLoaded);

    private string? ApplyOne(CatalogWrite write)
    {
        if (write.Key.IsOnlyInCatalog)
        {
            _engine.Catalog.Set(write);
            return null;
        }

        // This setting decides which files the next start loads, before the catalog is read. So it is saved like the node's own.
        if (write.Key == AppendOnly && !_refused.Contains(AppendOnly))
        {
            _context.Later(0, () =>
            {
                if (_engine.Server.RewriteConfiguration() is { } error)
                {
                    _context.Log.Warning("The new value of appendonly cannot be saved, so put it into this node's configuration before a restart. {0}", error);
                }
            });
        }

        return _engine.Catalog.Values.Apply(write.Key, write.Value);
    }

    private void Store()
    {
        if (Current is not { } catalog)
        {
            return;
        }

        if (_file is null)
        {
            StoredVersion = catalog.Version;
            return;
        }

        var wasFailing = _mustStoreAgain;
        _mustStoreAgain = false;
        if (Interlocked.Exchange(ref _toStore, Tuple.Create(catalog, new CatalogFileRecord { Notes = { _precedence.Notes } })) is not null)
        {
            return;
        }

        _queue.Add(Write, error =>
        {
            if (error is not null && !wasFailing)
            {
                _context.Log.Error("Cannot write {0}: {1}. The node fetches the catalog again after a restart", _file.FilePath, error.Message);
            }

            _mustStoreAgain = error is not null;
            StoredVersion = error is null && catalog.ClusterId == Current?.ClusterId ? catalog.Version : StoredVersion;
            _stored();
        });

        void Write()
        {
            (catalog, var record) = Interlocked.Exchange(ref _toStore, null)!;
            _file.Write(catalog, record);
        }
    }
}
