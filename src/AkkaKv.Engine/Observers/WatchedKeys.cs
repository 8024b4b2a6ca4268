using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Observers;

/// <summary>The sessions that watch one key. A session that knows of a change is only counted, so that further changes need not visit it.</summary>
internal sealed class KeyWatchers
{
    public int Count { get; set; }

    /// <summary>The watchers for which the key has not changed yet, in any order.</summary>
    public List<WatchedKey> Unchanged { get; } = new(capacity: 1);

    /// <summary>Takes a watcher out of <see cref="Unchanged"/>, if it is there. The last one takes its place.</summary>
    public void Retire(WatchedKey watched)
    {
        if (watched.Position >= 0)
        {
            WatchedKey last = Unchanged[^1];
            Unchanged[watched.Position] = last;
            last.Position = watched.Position;
            Unchanged.RemoveAt(Unchanged.Count - 1);
            watched.Position = -1;
        }
    }
}

/// <summary>Which sessions watch which keys. With no watched key, reporting a change costs one comparison.</summary>
public sealed class WatchedKeys
{
    private readonly Dictionary<byte[], KeyWatchers>[] _byDatabase;
    private int _count;

    internal WatchedKeys(int databaseCount)
    {
        _byDatabase = new Dictionary<byte[], KeyWatchers>[databaseCount];
        for (int i = 0; i < databaseCount; i++)
        {
            _byDatabase[i] = new Dictionary<byte[], KeyWatchers>(ByteKeyComparer.Instance);
        }
    }

    /// <summary>Where the stream ended when a script last turned replication off. It does not show what that script has changed.</summary>
    internal long UnreplicatedAtOffset { get; set; } = -1;

    /// <summary>How many different keys are watched.</summary>
    internal int KeyCount => _byDatabase.Sum(keys => keys.Count);

    /// <summary>Whether a router's client watches such a key, at a shard that hides failovers, and could still run its transaction.</summary>
    internal bool AnyOfRouters(Func<byte[], bool> matches) => _byDatabase.Any(keys => keys.Any(
        watchers => matches(watchers.Key) && watchers.Value.Unchanged.Exists(watched => watched.Session is { Link: not null, Watched.IsDirty: false })));

    internal void Watch(ClientSession session, Database database, ReadOnlySpan<byte> key, long nowMs)
    {
        foreach (WatchedKey watched in session.Watched.Keys)
        {
            if (watched.Database == database.Index && key.SequenceEqual(watched.Key))
            {
                return;
            }
        }

        KeyValueEntry entry = database.Find(key);
        var added = new WatchedKey(session, database.Index, key.ToArray(), entry.Exists && entry.IsExpired(nowMs));
        session.Watched.Keys.Add(added);
        session.Watched.Bytes += SessionMemoryEstimator.OfWatchedKey(key.Length);
        session.Census?.Update(session);
        Dictionary<byte[], KeyWatchers> keys = _byDatabase[database.Index];
        if (!keys.TryGetValue(added.Key, out KeyWatchers? watchers))
        {
            keys.Add(added.Key, watchers = new KeyWatchers());
        }

        added.Position = watchers.Unchanged.Count;
        watchers.Unchanged.Add(added);
        watchers.Count++;
        _count++;
    }

    /// <summary>Unwatches all keys of <paramref name="session"/> and clears its dirty flag, as UNWATCH does.</summary>
    internal void Unwatch(ClientSession session)
    {
        foreach (WatchedKey watched in session.Watched.Keys)
        {
            Dictionary<byte[], KeyWatchers> keys = _byDatabase[watched.Database];
            KeyWatchers watchers = keys[watched.Key];
            watchers.Retire(watched);
            if (--watchers.Count == 0)
            {
                keys.Remove(watched.Key);
            }

            _count--;
        }

        session.Watched.Keys.Clear();
        session.Watched.Bytes = 0;
        session.Watched.IsDirty = false;
        session.Census?.Update(session);
    }

    /// <summary>When a key is changed or removed, marks the sessions that WATCH it as dirty, so that their EXEC fails.</summary>
    internal void Touch(Database database, ReadOnlySpan<byte> key)
    {
        if (_count == 0
            || !_byDatabase[database.Index].GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out KeyWatchers? watchers))
        {
            return;
        }

        for (int i = watchers.Unchanged.Count - 1; i >= 0; i--)
        {
            WatchedKey watched = watchers.Unchanged[i];
            if (watched.WasExpired)
            {
                // For WATCH, deleting a key that had already expired does not count as a change, but creating it again does.
                watched.WasExpired = false;
                if (!database.Find(key).Exists)
                {
                    continue;
                }
            }

            watched.Session.Watched.IsDirty = true;
            watchers.Retire(watched);
        }
    }

    /// <summary>
    /// Marks the sessions that WATCH an affected key as dirty, so that their EXEC fails, when <paramref name="database"/> is flushed or is swapped with
    /// <paramref name="replacement"/>.
    /// </summary>
    internal void TouchAll(Database database, Database? replacement, long nowMs)
    {
        if (_count == 0)
        {
            return;
        }

        foreach (KeyWatchers watchers in _byDatabase[database.Index].Values)
        {
            foreach (WatchedKey watched in watchers.Unchanged)
            {
                bool existed = database.Find(watched.Key).Exists;
                KeyValueEntry other = replacement?.Find(watched.Key) ?? default;
                if (watched.WasExpired && (replacement is null || !other.Exists || other.IsExpired(nowMs)))
                {
                    watched.WasExpired = replacement is not null && other.Exists;
                    continue;
                }

                if (!watched.WasExpired && !existed && other.Exists && other.IsExpired(nowMs))
                {
                    // A watched key that was missing before the databases were swapped, and is expired after it, does not count as changed.
                    watched.WasExpired = true;
                    continue;
                }

                if (existed || other.Exists)
                {
                    watched.Session.Watched.IsDirty = true;
                }
            }
        }
    }

    /// <summary>Whether any key that <paramref name="session"/> watches has expired since the WATCH command.</summary>
    internal static bool HasExpired(ClientSession session, KeyValueStore store, long nowMs)
    {
        foreach (WatchedKey watched in session.Watched.Keys)
        {
            if (watched.WasExpired)
            {
                continue;
            }

            KeyValueEntry entry = store[watched.Database].Find(watched.Key);
            if (entry.Exists && entry.IsExpired(nowMs))
            {
                return true;
            }
        }

        return false;
    }
}
