using AkkaKv.Engine.Execution;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Cluster;

/// <summary>
/// Manages the keys in hash slots that this shard does not own. They are being imported, were left by a slot move, or are stray (loaded from a file, or of
/// unknown origin). Clients cannot see them, and they neither expire nor are evicted. A master gradually removes those that
/// <see cref="ForeignSlotDeletionTracker"/> allows, and warns of stray keys.
/// </summary>
internal sealed class ForeignSlotKeys(CommandEngine engine)
{
    private const int KeysPerRound = 128;
    private const int ScansPerRound = 128;

    private readonly List<byte[]> _found = [];
    private ulong _cursor;
    private int _database;
    private bool _hasAny;
    private bool _isRemoving;
    private bool _needsRecheck = true;
    private long _strayKeysReported;

    /// <summary>Tracks which keys of other shards' slots may be deleted.</summary>
    public ForeignSlotDeletionTracker DeletionTracker { get; } = new();

    /// <summary>Whether obsolete keys of other shards' slots are still being removed.</summary>
    public bool IsRemoving => _isRemoving;

    /// <summary>
    /// The hash slots that other shards own but for which this node has stray keys: keys that are not being imported, and that the slot's owner is not known to
    /// have.
    /// </summary>
    public IEnumerable<int> StraySlots => MayHaveAny && engine.Cluster is { View.Map: { } map } cluster
        ? Enumerable.Range(0, KeySlot.Count)
            .Where(slot => !cluster.Owns(slot) && !DeletionTracker.AllowsRemoval(slot) && CountOf(slot) > 0 && map.MoveOf(slot)?.To != cluster.ShardName)
        : [];

    /// <summary>
    /// Whether the node may hold keys of other shards' slots. False on most masters, which can then skip counting them; a replica can receive them at any time.
    /// </summary>
    private bool MayHaveAny => _hasAny || _needsRecheck || engine.Replication.IsReplica;

    /// <summary>
    /// Schedules a new check for keys of other shards' slots, after a change to the slot map, the role, the data set or the set of slots whose keys may be
    /// deleted.
    /// </summary>
    public void RequestRecheck() => _needsRecheck = true;

    /// <summary>Schedules the removal of the keys of the given slots.</summary>
    public void Discard(IEnumerable<int> slots)
    {
        DeletionTracker.Allow(slots);
        RequestRecheck();
    }

    /// <summary>
    /// Called on a replica when the master has changed a key. If the key exists, revokes any permission to delete the keys of its hash slot, because the slot
    /// may be returning to this shard in a slot move that this node does not know of yet.
    /// </summary>
    public void ChangedByMaster(Database database, ReadOnlySpan<byte> key)
    {
        int slot = engine.Placement.Rules.SlotOf(key);
        if (DeletionTracker.AllowsRemoval(slot) && database.Find(key).Exists)
        {
            DeletionTracker.Revoke(slot);
        }
    }

    /// <summary>Whether a key is hidden from clients because another shard owns its slot.</summary>
    public bool Hides(ReadOnlySpan<byte> key) => MayHaveAny && engine.Cluster is { View.Map: not null } cluster && !cluster.Owns(cluster.SlotOf(key));

    /// <summary>The number of keys in a database that are hidden because other shards own their slots.</summary>
    public long CountIn(Database database)
    {
        if (!MayHaveAny || database.Count == 0 || engine.Cluster is not { View.Map: not null } cluster)
        {
            return 0;
        }

        long count = 0;
        for (int slot = 0; slot < KeySlot.Count; slot++)
        {
            count += cluster.Owns(slot) ? 0 : database.CountOfGroup(slot);
        }

        return count;
    }

    /// <summary>The number of keys in all databases that are hidden because other shards own their slots.</summary>
    public long CountAll() => Enumerable.Range(0, engine.Store.DatabaseCount).Sum(index => CountIn(engine.Store[index]));

    /// <summary>Counts the stray keys: keys in other shards' slots that are not being imported, and that the slot's owner is not known to have.</summary>
    public long CountStray() => CountAll() == 0 ? 0 : StraySlots.Sum(CountOf);

    /// <summary>How many keys of a slot there are in all databases.</summary>
    public long CountOf(int slot)
    {
        long count = 0;
        for (int i = 0; i < engine.Store.DatabaseCount; i++)
        {
            count += engine.Store[i].CountOfGroup(slot);
        }

        return count;
    }

    /// <summary>Deletes a few obsolete keys in hash slots that belong to other shards. Returns false if there was nothing to do.</summary>
    public bool RemoveSome(long nowMs)
    {
        // Do not delete keys of other shards' slots while this master has no lease, because its slot map may then be stale.
        if (!(_needsRecheck || _isRemoving) || engine.Cluster is not { View.Map: not null, IsMapDurable: true } cluster || !engine.ExpiresKeys(nowMs))
        {
            return false;
        }

        if (_needsRecheck)
        {
            Recheck(cluster);
        }

        if (!_isRemoving)
        {
            return false;
        }

        Database database = engine.Store[_database];
        ForeignSlotKeys keys = this;
        for (int scans = 0; scans < ScansPerRound && _found.Count < KeysPerRound; scans++)
        {
            _cursor = database.Count == 0 ? 0 : database.Scan(_cursor, ref keys, static (ref ForeignSlotKeys it, KeyValueEntry entry) => it.Collect(entry));
            if (_cursor == 0)
            {
                break;
            }
        }

        Remove(database);
        if (_cursor == 0)
        {
            _database = (_database + 1) % engine.Store.DatabaseCount;
            _needsRecheck |= _database == 0;
        }

        return true;
    }

    private void Recheck(ClusterState cluster)
    {
        (_needsRecheck, _isRemoving, _hasAny) = (false, false, cluster.Import is not null);
        for (int index = 0; index < engine.Store.DatabaseCount; index++)
        {
            Database database = engine.Store[index];
            for (int slot = 0; slot < KeySlot.Count && database.Count > 0 && !_isRemoving; slot++)
            {
                if (!cluster.Owns(slot) && database.CountOfGroup(slot) > 0)
                {
                    _hasAny = true;
                    _isRemoving = DeletionTracker.AllowsRemoval(slot);
                }
            }
        }

        ReportStrayKeys();
    }

    private void ReportStrayKeys()
    {
        long count = CountStray();
        if (count > _strayKeysReported)
        {
            engine.Server.Log(
                3,
                $"This node holds {Plural.Of(count, "key")} of slots that its shard does not own. Such keys are kept and take memory, "
                    + $"but are not served or counted. "
                    + $"If they come from a backup, load that file "
                + "into a standalone node and copy the keys through a router. If the other shards have them, as after a restart during a slot move, "
                + "remove them with CLUSTER DELSTRAYKEYS");
        }

        _strayKeysReported = count;
    }

    private void Collect(KeyValueEntry entry)
    {
        if (DeletionTracker.AllowsRemoval(engine.Placement.Rules.SlotOf(entry.Key)))
        {
            _found.Add(entry.Key.ToArray());
        }
    }

    private void Remove(Database database)
    {
        if (_found.Count == 0)
        {
            return;
        }

        engine.MoveMarks.Send();
        WriteCommandPropagator propagation = engine.Propagation;
        propagation.BeginCommand();
        propagation.AddRemoval(database.Index, 1 + _found.Count);
        propagation.AddArgument("UNLINK"u8);
        foreach (byte[] key in _found)
        {
            propagation.AddArgument(key);
            engine.LazyFree.Remove(database, key, inBackground: true);
            engine.KeyChanges.KeyChanged(by: null, database, key);
        }

        // Count the deleted keys as unsaved changes. Otherwise they would not trigger a snapshot, and a restart would load the keys again.
        propagation.Changes += _found.Count;
        propagation.Flush();
        _found.Clear();
    }
}
