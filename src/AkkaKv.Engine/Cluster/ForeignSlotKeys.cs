using AkkaKv.Engine.Host;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Cluster;

/// <summary>
/// Manages the keys in hash slots that this shard does not own. They are being imported, were left by a slot move, or are stray (loaded from a file, or of
/// unknown origin). Clients cannot see them, and they neither expire nor are evicted. A master gradually removes those that
/// <see cref="ForeignSlotDeletionTracker"/> allows, and warns of stray keys.
/// </summary>
internal sealed class ForeignSlotKeys(KeyValueStore store, IServerControl server, IReplicationControl replication, ShardScope scope)
{
    private bool _hasAny;
    private bool _isRemoving;
    private bool _needsRecheck = true;
    private long _strayKeysReported;
    private bool _hadAnyAtRulesChange;

    /// <summary>Tracks which keys of other shards' slots may be deleted.</summary>
    public ForeignSlotDeletionTracker DeletionTracker { get; } = new();

    /// <summary>Whether obsolete keys of other shards' slots are still being removed.</summary>
    public bool IsRemoving => _isRemoving;

    /// <inheritdoc cref="KeyValueStore.IsRecounting"/>
    public bool IsRecounting => store.IsRecounting;

    /// <summary>Whether <see cref="Recheck"/> is due.</summary>
    public bool NeedsRecheck => _needsRecheck;

    /// <summary>
    /// The hash slots that other shards own but for which this node has stray keys: keys that are not being imported, and that the slot's owner is not known to
    /// have.
    /// </summary>
    public IEnumerable<int> StraySlots => MayHaveAny && scope.Cluster is { View.Map: { } map } cluster
        ? Enumerable.Range(0, KeySlot.Count)
            .Where(slot => !cluster.Owns(slot) && !DeletionTracker.AllowsRemoval(slot) && CountOf(slot) > 0 && map.MoveOf(slot)?.To != cluster.ShardName)
        : [];

    /// <summary>
    /// Whether the node may hold keys of other shards' slots. False on most masters, which can then skip counting them; a replica can receive them at any time.
    /// </summary>
    private bool MayHaveAny => _hasAny || _needsRecheck || replication.IsReplica;

    /// <summary>
    /// Schedules a new check for keys of other shards' slots, after a change to the slot map, the role, the data set or the set of slots whose keys may be
    /// deleted.
    /// </summary>
    public void RequestRecheck() => _needsRecheck = true;

    /// <summary>Called before keys get other slots. A stray key could get one whose keys may be deleted.</summary>
    public void BeforeRulesChange()
    {
        _hadAnyAtRulesChange = CountAll() > 0 || (_hadAnyAtRulesChange && IsRecounting);
        if (_hadAnyAtRulesChange)
        {
            DeletionTracker.Forget();
        }
    }

    /// <summary>Whether another shard's slot certainly has no keys here. New rules give it none of this shard's own.</summary>
    public bool IsEmpty(int slot) => CountOf(slot) == 0 && !(_hadAnyAtRulesChange && IsRecounting);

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
        int slot = scope.Rules.SlotOf(key);
        if (DeletionTracker.AllowsRemoval(slot) && database.Find(key).Exists)
        {
            DeletionTracker.Revoke(slot);
        }
    }

    /// <summary>Whether a key is hidden from clients because another shard owns its slot.</summary>
    public bool Hides(ReadOnlySpan<byte> key) => MayHaveAny && scope.Cluster is { View.Map: not null } cluster && !cluster.Owns(cluster.SlotOf(key));

    /// <summary>The number of keys in a database that are hidden because other shards own their slots.</summary>
    public long CountIn(Database database)
    {
        if (!MayHaveAny || database.Count == 0 || scope.Cluster is not { View.Map: not null } cluster)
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
    public long CountAll() => Enumerable.Range(0, store.DatabaseCount).Sum(index => CountIn(store[index]));

    /// <summary>Counts the stray keys: keys in other shards' slots that are not being imported, and that the slot's owner is not known to have.</summary>
    public long CountStray() => CountAll() == 0 ? 0 : StraySlots.Sum(CountOf);

    /// <summary>How many keys of a slot there are in all databases.</summary>
    public long CountOf(int slot)
    {
        long count = 0;
        for (int i = 0; i < store.DatabaseCount; i++)
        {
            count += store[i].CountOfGroup(slot);
        }

        return count;
    }

    public void Recheck(ClusterState cluster)
    {
        (_needsRecheck, _isRemoving, _hasAny) = (false, false, cluster.Import is not null);
        for (int index = 0; index < store.DatabaseCount; index++)
        {
            Database database = store[index];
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
            server.Log(
                3,
                $"This node holds {Plural.Of(count, "key")} of slots that its shard does not own. Such keys are kept and take memory, "
                    + $"but are not served or counted. "
                    + $"If they come from a backup, load that file "
                + "into a standalone node and copy the keys through a router. If the other shards have them, as after a restart during a slot move, "
                + "remove them with CLUSTER DELSTRAYKEYS");
        }

        _strayKeysReported = count;
    }
}
