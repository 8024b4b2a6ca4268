using AkkaKv.Commands.Execution;
using AkkaKv.Keyspace;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Cluster;

/// <summary>
/// Keys of slots that this shard does not have: those that are on their way here, and those that have gone to another shard and are not removed yet. No client sees them. A master removes what is out of
/// date little by little, and nothing else: what was here before the node belonged to a cluster stays.
/// </summary>
internal sealed class ForeignKeys(CommandEngine engine)
{
    private const int KeysPerRound = 128;
    private const int ScansPerRound = 128;

    private readonly List<byte[]> _found = [];

    /// <summary>Slots whose keys came here by a move that has ended without effect.</summary>
    private readonly HashSet<int> _abandoned = [];

    private ulong _cursor;
    private int _database;
    private bool _isRemoving;
    private bool _isNews = true;

    /// <summary>Whether there may be any; mostly not, and then nobody has to look.</summary>
    public bool Any { get; private set; } = true;

    /// <summary>Whether keys that are out of date still take memory.</summary>
    public bool IsRemoving => Any && _isRemoving;

    /// <summary>The slot map has changed, or keys begin to come.</summary>
    public void LookAgain() => (_isNews, Any) = (true, true);

    /// <summary>What is here of these slots is not wanted.</summary>
    public void Abandon(SlotMove move)
    {
        foreach ((int first, int last) in move.Slots)
        {
            for (int slot = first; slot <= last; slot++)
            {
                _abandoned.Add(slot);
            }
        }

        LookAgain();
    }

    /// <summary>Whether clients may not see a key.</summary>
    public bool Hides(ReadOnlySpan<byte> key) => Any && engine.Cluster is { IsKnown: true } cluster && !cluster.Owns(KeySlot.Of(key));

    /// <summary>How many keys of a database clients do not see.</summary>
    public long CountIn(Database database)
    {
        if (!Any || database.Count == 0 || engine.Cluster is not { IsKnown: true } cluster)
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

    /// <summary>Removes some keys that are out of date; false if there was nothing to do.</summary>
    public bool RemoveSome(long nowMs)
    {
        if (!Any || engine.Cluster is not { IsKnown: true } cluster)
        {
            return false;
        }

        if (_isNews)
        {
            Look(cluster);
        }

        // Whoever may not write does not know either whether he still has the slots.
        if (!_isRemoving || !engine.ExpiresKeys(nowMs))
        {
            return false;
        }

        Database database = engine.Store[_database];
        var search = new Search(this, cluster);
        for (int scans = 0; scans < ScansPerRound && _found.Count < KeysPerRound && database.Count > 0; scans++)
        {
            _cursor = database.Scan(_cursor, ref search, static (ref Search it, Entry entry) => it.See(entry));
            if (_cursor == 0)
            {
                break;
            }
        }

        Remove(database);
        if (_cursor == 0)
        {
            _database = (_database + 1) % engine.Store.DatabaseCount;
            _isNews |= _database == 0;
        }

        return true;
    }

    private void Look(ClusterState cluster)
    {
        (_isNews, _isRemoving, Any) = (false, false, cluster.Import is not null);
        _abandoned.RemoveWhere(cluster.Owns);
        for (int index = 0; index < engine.Store.DatabaseCount; index++)
        {
            Database database = engine.Store[index];
            for (int slot = 0; slot < KeySlot.Count && database.Count > 0 && !_isRemoving; slot++)
            {
                if (!cluster.Owns(slot) && database.CountOfGroup(slot) > 0)
                {
                    Any = true;
                    _isRemoving = IsOutOfDate(cluster, slot);
                }
            }
        }
    }

    private bool IsOutOfDate(ClusterState cluster, int slot) =>
        !cluster.Owns(slot) && (cluster.View.Map!.IsHandedOver(slot) || _abandoned.Contains(slot)) && cluster.Import?.Move.Has(slot) != true;

    private void Remove(Database database)
    {
        if (_found.Count == 0)
        {
            return;
        }

        Propagation propagation = engine.Propagation;
        propagation.BeginCommand();
        propagation.AddRemoval(database.Index, 1 + _found.Count);
        propagation.AddArgument("UNLINK"u8);
        foreach (byte[] key in _found)
        {
            propagation.AddArgument(key);
            engine.LazyFree.Remove(database, key, inBackground: true);
            engine.KeyChanged(by: null, database, key);
        }

        propagation.Flush();
        _found.Clear();
    }

    private readonly ref struct Search(ForeignKeys keys, ClusterState cluster)
    {
        public void See(Entry entry)
        {
            if (keys.IsOutOfDate(cluster, KeySlot.Of(entry.Key)))
            {
                keys._found.Add(entry.Key.ToArray());
            }
        }
    }
}
