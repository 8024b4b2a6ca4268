using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;

namespace AkkaKv.Engine.Storage;

/// <summary>At a master, gradually removes the keys of other shards' slots that <see cref="ForeignSlotDeletionTracker"/> allows.</summary>
internal sealed class ForeignKeyRemover(
    KeyValueStore store, ShardScope scope, WriteAuthority authority, ForeignSlotKeys foreignKeys, CommandEffects effects, LazyFree lazyFree,
    SlotMoveWriteTagger moveMarks)
{
    private const int KeysPerRound = 128;
    private const int ScansPerRound = 128;

    private readonly List<byte[]> _found = [];
    private ulong _cursor;
    private int _database;

    /// <summary>Deletes a few obsolete keys in hash slots that belong to other shards. Returns false if there was nothing to do.</summary>
    public bool RemoveSome(long nowMs)
    {
        // Do not delete keys of other shards' slots while this master has no lease, because its slot map may then be stale.
        if (!(foreignKeys.NeedsRecheck || foreignKeys.IsRemoving) || scope.Cluster is not { View.Map: not null, IsMapDurable: true } cluster
            || !authority.ExpiresKeys(nowMs) || store.IsRecounting)
        {
            return false;
        }

        if (foreignKeys.NeedsRecheck)
        {
            foreignKeys.Recheck(cluster);
        }

        if (!foreignKeys.IsRemoving)
        {
            return false;
        }

        Database database = store[_database];
        ForeignKeyRemover keys = this;
        for (int scans = 0; scans < ScansPerRound && _found.Count < KeysPerRound; scans++)
        {
            _cursor = database.Count == 0 ? 0 : database.Scan(_cursor, ref keys, static (ref ForeignKeyRemover it, KeyValueEntry entry) => it.Collect(entry));
            if (_cursor == 0)
            {
                break;
            }
        }

        Remove(database);
        if (_cursor == 0)
        {
            _database = (_database + 1) % store.DatabaseCount;
            if (_database == 0)
            {
                foreignKeys.RequestRecheck();
            }
        }

        return true;
    }

    private void Collect(KeyValueEntry entry)
    {
        if (foreignKeys.DeletionTracker.AllowsRemoval(scope.Rules.SlotOf(entry.Key)))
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

        moveMarks.Send();
        effects.BeginCommand();
        effects.PropagateRemoval(database.Index, 1 + _found.Count);
        effects.PropagateArgument("UNLINK"u8);
        foreach (byte[] key in _found)
        {
            effects.PropagateArgument(key);
            lazyFree.Remove(database, key, inBackground: true);
            effects.KeyChanged(by: null, database, key);
        }

        // Count the deleted keys as unsaved changes. Otherwise they would not trigger a snapshot, and a restart would load the keys again.
        effects.CountChanges(_found.Count);
        effects.Flush();
        _found.Clear();
    }
}
