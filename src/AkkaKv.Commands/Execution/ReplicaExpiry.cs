using System.Runtime.CompilerServices;
using AkkaKv.Commands.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Hashes;

namespace AkkaKv.Commands.Execution;

/// <summary>
/// On a writable replica: the keys with an expiry that its own clients have written. Its master knows nothing of them and will never say that they have expired, so the replica removes them
/// itself, and leaves all others to the master. As soon as the master writes a key, it is the master's.
/// </summary>
internal sealed class ReplicaExpiry(CommandEngine engine)
{
    private readonly Dictionary<(int Database, byte[] Key), long> _expiries = new(KeyComparer.Instance);

    // An expiry that was changed since leaves its old place here, which then means nothing.
    private readonly PriorityQueue<(int Database, byte[] Key), long> _next = new();
    private readonly List<(Database Database, byte[] Key)> _changed = [];

    /// <summary>How many keys are remembered.</summary>
    public int Count => _expiries.Count;

    /// <summary>A key was changed on a replica. What expiry it has, the command's end will show.</summary>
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

    /// <summary>A command has ended: remembers those of the keys that it changed that have an expiry.</summary>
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

    /// <summary>Removes the next key, or the next fields of a hash, that have expired; false if there is none.</summary>
    public bool RemoveNext(long nowMs)
    {
        while (_next.TryPeek(out (int Database, byte[] Key) place, out long expireAtMs) && nowMs > expireAtMs)
        {
            _next.Dequeue();
            if (!_expiries.TryGetValue(place, out long current) || current != expireAtMs)
            {
                continue;
            }

            _expiries.Remove(place);
            Database database = engine.Store[place.Database];
            Entry entry = database.Find(place.Key);
            if (entry.Exists && entry.IsExpired(nowMs))
            {
                engine.Expiry.Remove(database, place.Key);
            }
            else if (entry.Exists && entry.HasExpiringFields)
            {
                engine.Expiry.Fields.RemoveSome(database, place.Key, nowMs);
            }

            engine.Propagation.Flush();

            // Fields that expire later, or too many at once.
            Remember(database, place.Key);
            return true;
        }

        return false;
    }

    /// <summary>The data are the master's now, or this server is a master itself.</summary>
    public void Clear()
    {
        _expiries.Clear();
        _next.Clear();
        _changed.Clear();
    }

    private void Remember(Database database, byte[] key)
    {
        Entry entry = database.Find(key);
        long expireAtMs = entry.Exists ? entry.ExpireAtMs : Database.NoExpiry;
        if (entry.Exists && entry.HasExpiringFields)
        {
            long fieldMs = database.ReadHash(entry).NextFieldExpiryMs;
            expireAtMs = expireAtMs == Database.NoExpiry ? fieldMs : Math.Min(expireAtMs, fieldMs);
        }

        (int Index, byte[] Key) place = (database.Index, key);
        if (expireAtMs == Database.NoExpiry)
        {
            _expiries.Remove(place);
        }
        else if (!_expiries.TryGetValue(place, out long known) || known != expireAtMs)
        {
            _expiries[place] = expireAtMs;
            _next.Enqueue(place, expireAtMs);
        }
    }

    private sealed class KeyComparer : IEqualityComparer<(int Database, byte[] Key)>
    {
        public static readonly KeyComparer Instance = new();

        public bool Equals((int Database, byte[] Key) x, (int Database, byte[] Key) y) => x.Database == y.Database && x.Key.AsSpan().SequenceEqual(y.Key);

        public int GetHashCode((int Database, byte[] Key) obj) => HashCode.Combine(obj.Database, ByteKeyComparer.Instance.GetHashCode(obj.Key));
    }
}
