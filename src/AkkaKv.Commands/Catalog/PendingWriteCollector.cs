using AkkaKv.Commands.Search.Shards;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Catalog;

/// <summary>
/// Collects what the running transaction, script or expiry changes in the catalog, and adds it to the <see cref="PendingCatalogWrites"/> before the group of
/// its effects ends.
/// </summary>
internal sealed class PendingWriteCollector(CommandEngine engine)
{
    private const string CannotRecord = "TRYAGAIN This master may not write now; nothing was executed";
    private const string Unchecked = "ERR A script cannot change indexes before this master has reached a majority of the sentinels";

    /// <summary>The indexes, aliases and dictionaries that have changed. They are read at the end, because a script may change one many times.</summary>
    private readonly SortedSet<string> _names = new(StringComparer.Ordinal);

    /// <summary>The writes of the running transaction; null if none runs that has any.</summary>
    private List<CatalogWrite>? _planned;
    private bool _flushesAllShards;

    /// <summary>Whether a transaction runs whose changes the sentinels get afterwards.</summary>
    public bool IsInTransaction => _planned is not null;

    private IPendingWriteHost Host => engine.Catalog.Host!.PendingWrites;

    private PendingCatalogWrites Pending => engine.PendingWrites;

    /// <summary>Whether the running request has changed an index, alias or dictionary.</summary>
    public bool HasChanged(string name) => _names.Contains(name);

    /// <summary>Whether a waiting request is a transaction that runs before the sentinels get its changes. One without writes has no need to.</summary>
    /// <remarks>A tool sends the same definitions to each of several shards, and only the sentinels can put those in an order.</remarks>
    public bool RunsFirst(BlockedOnCatalog wait) => Pending.AreRecorded && wait.Session.LastCommand == KnownCommands.Exec
        && (wait.Session.Transaction?.AnyFlags & (CommandFlags.Write | CommandFlags.RunsScript)) > 0
        && !(engine.Indexes.IsPartial && ShardedIndexDefinitionCommands.IsInternal(wait.Session))
        && engine.Catalog.Plan(wait) is [_, ..] planned && planned.All(MayBeRecorded);

    /// <summary>Called directly before such a transaction runs. Returns the error that it gets instead, or null.</summary>
    public string? BeginTransaction(List<CatalogWrite> planned)
    {
        if ((engine.Results.MayRecord(engine.Server.UnixMs) ? Host.FindRefusal(planned) : CannotRecord) is { } refusal)
        {
            return refusal;
        }

        _planned = Host.BeforeTransaction(planned);
        engine.Effects.BeforeGroupEnds = AddCollected;
        return null;
    }

    /// <summary>Called after the request of such a transaction, which may not have run.</summary>
    public void EndTransaction() => (_planned, engine.Effects.BeforeGroupEnds) = (null, null);

    /// <summary>The error for a script's command that changes definitions, if the catalog could not take its change; otherwise null.</summary>
    public string? FindRefusal(ClientSession session, CommandRow row, in RequestArguments request)
    {
        // A change that this master has missed would take precedence over the script's.
        if (engine.Catalog.IsUnchecked)
        {
            return Unchecked;
        }

        List<CatalogWrite> next = CatalogChangePlanner.Plan(engine, session, row, request);
        return next.Exists(write => write.Value is not null) ? Host.FindRefusal([.. Collect(), .. next]) : null;
    }

    /// <summary>Notes a change of an index, alias or dictionary. A group of effects must be open.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="flushesAllShards">Whether every shard makes the same change now.</param>
    public void Note(string name, bool flushesAllShards = false)
    {
        _names.Add(name);
        _flushesAllShards |= flushesAllShards;
        engine.Effects.BeforeGroupEnds = AddCollected;
    }

    /// <summary>
    /// Called after an agreed request has run. If a script has changed the same index meanwhile, this master now has both changes. The script's write would
    /// count as overtaken, so it is replaced by one with both.
    /// </summary>
    public void Merge(IEnumerable<CatalogKey> agreed)
    {
        List<CatalogWrite> merged =
        [
            .. agreed.Where(key => key.Kind == CatalogKind.Index && Pending.IsOpen(key) && !engine.Indexes.IsPartial)
                .Select(key => CatalogIndexes.WriteOf(key.Name, engine.Indexes.Read(key.Name))),
        ];
        if (merged.Count > 0)
        {
            Pending.Add(merged, Host.ClusterId, Pending.AreRecorded ? Host.AppliedVersion + 1 : long.MaxValue);
            engine.Effects.Flush();
        }
    }

    /// <summary>
    /// Records reach the append-only file and backups, which must not have a password in plain text. Placement rules and the role of a standby are changed
    /// by the catalog alone, and not by their commands.
    /// </summary>
    private static bool MayBeRecorded(CatalogWrite write) => write.Key.Kind switch
    {
        CatalogKind.Setting => ConfigTable.Find(write.Key.Name) is { IsBackedUp: true },
        CatalogKind.Placement or CatalogKind.StandbyRole => false,
        _ => true,
    };

    private List<CatalogWrite> Collect()
    {
        SortedDictionary<CatalogKey, CatalogWrite> writes = new((_planned ?? []).ToDictionary(write => write.Key));
        foreach (string name in _names)
        {
            var key = new CatalogKey(CatalogKind.Index, name);
            bool isForAll = _flushesAllShards || !engine.Indexes.IsPartial;

            // A script of the transaction may have made the plan wrong. At one of several shards a script can only flush, and the plan takes precedence.
            if (isForAll)
            {
                writes.Remove(key);
            }

            if (engine.Catalog.Indexes.FindOwnChange(name, isForAll) is { } write)
            {
                writes.TryAdd(key, write);
            }
        }

        return [.. writes.Values];
    }

    private void AddCollected()
    {
        // A transaction is undone only before its first command that changes the catalog.
        List<CatalogWrite> writes = IsInTransaction && engine.Attempt.IsDiscarded ? [] : Collect();

        // Without records, an entry does not tell which write has made it. A script's write is then proposed until the entry has its value.
        long baseVersion = Pending.AreRecorded || _flushesAllShards ? Host.AppliedVersion : long.MaxValue;
        if (writes.Count > 0)
        {
            Pending.Add(writes, Host.ClusterId, baseVersion);

            // A round's part must not wait, because it holds the locks of all keys.
            Host.OnAdded(IsInTransaction, _flushesAllShards ? null : engine.DiskReplies.DelayForCatalog());
        }

        _names.Clear();
        (_planned, _flushesAllShards) = (null, false);
    }
}
