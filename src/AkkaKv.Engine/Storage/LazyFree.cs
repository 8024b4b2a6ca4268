using AkkaKv.Engine.Host;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Engine.Storage;

/// <summary>
/// Frees large values and whole databases, at once or in the host's background, and counts pending work. The host may free on any thread, so these counters are
/// the engine's only state shared between threads.
/// </summary>
/// <remarks>Long strings that were unlinked are freed in the background too, so lazyfreed_objects counts them.</remarks>
internal sealed class LazyFree(IServerControl server, KeyValueStore store)
{
    private long _unlinkedValues;
    private long _reclaimedValues;
    private long _reclaimedAtReset;
    private long _pendingObjects;
    private long _freedObjects;
    private long _pendingBytes;

    /// <summary>The number of bytes that are waiting to be freed in the background.</summary>
    public long PendingBytes => Interlocked.Read(ref _pendingBytes);

    /// <summary>Keys whose memory waits to be freed (INFO's lazyfree_pending_objects).</summary>
    public long PendingObjects => Interlocked.Read(ref _pendingObjects) + _unlinkedValues - CountReclaimed();

    /// <summary>Keys whose memory was freed in the background (INFO's lazyfreed_objects).</summary>
    public long FreedObjects => Interlocked.Read(ref _freedObjects) + CountReclaimed() - _reclaimedAtReset;

    /// <summary>Removes a key. Only values large enough to be slow to free are freed in the background.</summary>
    /// <returns>Whether the key existed.</returns>
    public bool Remove(Database database, ReadOnlySpan<byte> key, bool inBackground)
    {
        if (!inBackground)
        {
            return database.Remove(key);
        }

        KeyValueEntry entry = database.Find(key);
        if (entry.Exists && ValueTypeRegistry.Of(entry.Type).CountsAsLazyFree(database, entry))
        {
            _unlinkedValues++;
        }

        bool removed = database.Unlink(key, out MemoryPendingFree? remains);
        if (remains is not null)
        {
            Free(remains, inBackground: true);
        }

        return removed;
    }

    /// <summary>Removes all keys of a database, and frees them at once or in the background.</summary>
    public void Flush(Database database, bool inBackground)
    {
        long keys = database.Count;
        if (database.ClearDetached() is { } memory)
        {
            Free(memory, inBackground);
        }
        else if (inBackground)
        {
            _unlinkedValues += keys;
        }
        else
        {
            while (keys > 0 && store.ReclaimSome(int.MaxValue))
            {
                // The call in the condition does the work.
            }
        }
    }

    /// <summary>Frees memory that was detached from the store, at once or in the background.</summary>
    public void Free(MemoryPendingFree memory, bool inBackground)
    {
        if (!inBackground || memory.Keys == 0)
        {
            memory.Dispose();
            return;
        }

        FreeInBackground(memory, memory.Keys, memory.Bytes);
    }

    /// <summary>
    /// Frees a Lua state in the background. Its scripts count in the lazy-free statistics only if their number exceeds the lazy-free threshold.
    /// </summary>
    public void FreeInBackground(IDisposable lua, int scripts) =>
        FreeInBackground(lua, scripts > ValueTypeOperations.LazyFreeThreshold ? scripts : 0, bytes: 0);

    private void FreeInBackground(IDisposable memory, long objects, long bytes)
    {
        Interlocked.Add(ref _pendingObjects, objects);
        Interlocked.Add(ref _pendingBytes, bytes);
        server.FreeInBackground(new PendingLazyFree(this, memory, objects, bytes));
    }

    /// <summary>Resets the count of lazily freed objects for CONFIG RESETSTAT. The count of objects that still wait to be freed is kept.</summary>
    public void ResetStatistics()
    {
        Interlocked.Exchange(ref _freedObjects, 0);
        _reclaimedAtReset = CountReclaimed();
    }

    /// <summary>
    /// Estimates how many large unlinked values have been freed. The store frees them incrementally, together with values removed by DEL, and reports only the
    /// total still pending. The estimate is the number unlinked minus the number pending, and never decreases.
    /// </summary>
    private long CountReclaimed()
    {
        long waiting = _unlinkedValues == _reclaimedValues ? 0 : Math.Min(_unlinkedValues - _reclaimedValues, store.ReclaimCount);
        return _reclaimedValues = _unlinkedValues - waiting;
    }

    private sealed class PendingLazyFree(LazyFree owner, IDisposable memory, long objects, long bytes) : IDisposable
    {
        public void Dispose()
        {
            memory.Dispose();
            Interlocked.Add(ref owner._pendingObjects, -objects);
            Interlocked.Add(ref owner._pendingBytes, -bytes);
            Interlocked.Add(ref owner._freedObjects, objects);
        }
    }
}
