using System.Runtime.CompilerServices;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Observers;

/// <summary>
/// Expires the keys that clients wrote on a writable replica. The master does not know these keys and never sends their removal, so the replica removes them
/// itself. Once the master writes such a key, the master decides its expiry again.
/// </summary>
internal sealed class WritableReplicaKeyExpiry
{
    private readonly Dictionary<(int Database, byte[] Key), long> _expiries = new(DatabaseKeyComparer.Instance);

    // The tracked keys, ordered by expiry time. Changing a key's expiry leaves its old entry in this queue, to be skipped when it is dequeued.
    private readonly PriorityQueue<(int Database, byte[] Key), long> _next = new();
    private readonly List<(Database Database, byte[] Key)> _changed = [];

    /// <summary>The number of keys whose expiry the writable replica tracks itself.</summary>
    public int Count => _expiries.Count;

    /// <summary>
    /// Records a change to a key on a writable replica. If a client made the change, the replica takes over expiring the key once the command ends. If the
    /// master made it, the replica leaves the key's expiry to the master again.
    /// </summary>
    public void KeyChanged(ClientSession by, Database database, ReadOnlySpan<byte> key)
    {
        if (by.Kind != SessionKind.Master)
        {
            _changed.Add((database, key.ToArray()));
        }
        else if (_expiries.Count > 0)
        {
            _expiries.Remove((database.Index, key.ToArray()));
        }
    }

    /// <summary>Called at the end of a command on a writable replica: starts tracking the expiry times of the keys that the command changed.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void EndCommand()
    {
        if (_changed.Count > 0)
        {
            RememberChanged();
        }
    }

    private void RememberChanged()
    {
        foreach ((Database database, byte[] key) in _changed)
        {
            Remember(database, key);
        }

        _changed.Clear();
    }

    /// <summary>Takes the next key whose expiry, or that of one of its fields, has passed; null if there is none.</summary>
    public (int Database, byte[] Key)? TakeDue(long nowMs)
    {
        while (_next.TryPeek(out (int Database, byte[] Key) databaseAndKey, out long expireAtMs) && nowMs > expireAtMs)
        {
            _next.Dequeue();
            if (_expiries.TryGetValue(databaseAndKey, out long current) && current == expireAtMs)
            {
                _expiries.Remove(databaseAndKey);
                return databaseAndKey;
            }
        }

        return null;
    }

    /// <summary>Forgets all keys whose expiry this writable replica was tracking. Called after a full resynchronisation or a promotion.</summary>
    public void Clear()
    {
        _expiries.Clear();
        _next.Clear();
        _changed.Clear();
    }

    public void Remember(Database database, byte[] key)
    {
        KeyValueEntry entry = database.Find(key);
        long expireAtMs = entry.Exists ? entry.ExpireAtMs : Database.NoExpiry;
        if (entry.Exists && entry.HasExpiringFields)
        {
            long fieldMs = database.ReadHash(entry).NextFieldExpiryMs;
            expireAtMs = expireAtMs == Database.NoExpiry ? fieldMs : Math.Min(expireAtMs, fieldMs);
        }

        (int Index, byte[] Key) databaseAndKey = (database.Index, key);
        if (expireAtMs == Database.NoExpiry)
        {
            _expiries.Remove(databaseAndKey);
        }
        else if (!_expiries.TryGetValue(databaseAndKey, out long known) || known != expireAtMs)
        {
            _expiries[databaseAndKey] = expireAtMs;
            _next.Enqueue(databaseAndKey, expireAtMs);
        }
    }

    private sealed class DatabaseKeyComparer : IEqualityComparer<(int Database, byte[] Key)>
    {
        public static readonly DatabaseKeyComparer Instance = new();

        public bool Equals((int Database, byte[] Key) x, (int Database, byte[] Key) y) => x.Database == y.Database && x.Key.AsSpan().SequenceEqual(y.Key);

        public int GetHashCode((int Database, byte[] Key) obj) => HashCode.Combine(obj.Database, ByteKeyComparer.Instance.GetHashCode(obj.Key));
    }
}
