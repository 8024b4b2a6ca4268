using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Observers;

/// <summary>
/// Tracks which sessions are blocked on which keys, and queues the keys that became ready (blocked.c of Redis 7.0). With no blocked session, signalling a
/// change costs one comparison.
/// </summary>
/// <remarks>
/// A key is ready when it holds the type that a session waits for. It is served after the command or transaction that made it ready. Keys that become ready
/// during serving join the end of the queue.
/// When SWAPDB makes several keys ready at once, sessions are served in their order of arrival. Redis uses the order of its hash table.
/// </remarks>
internal sealed class BlockingKeyWaitQueues
{
    private readonly Dictionary<byte[], AwaitedKey>[] _byDatabase;
    private readonly Queue<AwaitedKey> _ready = new();
    private int _count;

    public BlockingKeyWaitQueues(int databaseCount)
    {
        _byDatabase = new Dictionary<byte[], AwaitedKey>[databaseCount];
        for (int i = 0; i < databaseCount; i++)
        {
            _byDatabase[i] = new Dictionary<byte[], AwaitedKey>(ByteKeyComparer.Instance);
        }
    }

    /// <summary>Whether any key is ready and its blocked sessions have not been served yet.</summary>
    public bool HasReady => _ready.Count > 0;

    /// <summary>The number of keys that sessions are blocked on.</summary>
    public int Count => _count;

    /// <summary>The number of keys whose loss would wake a session.</summary>
    public int CountAwaitedForLoss { get; private set; }

    /// <summary>Whether a session is blocked on a key with this name.</summary>
    public bool HasInAnyDatabase(ReadOnlySpan<byte> key)
    {
        foreach (Dictionary<byte[], AwaitedKey> keys in _byDatabase)
        {
            if (keys.Count > 0 && keys.GetAlternateLookup<ReadOnlySpan<byte>>().ContainsKey(key))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Blocks the session on one more key. A duplicate key is ignored.</summary>
    public void Add(ClientSession session, BlockedOnKeys blocked, ReadOnlySpan<byte> key)
    {
        Dictionary<byte[], AwaitedKey> keys = _byDatabase[blocked.DatabaseIndex];
        if (!keys.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out AwaitedKey? awaited))
        {
            awaited = new AwaitedKey(blocked.DatabaseIndex, key.ToArray());
            keys.Add(awaited.Key, awaited);
            _count++;
        }

        if (awaited.Queue.Last?.Value != session)
        {
            blocked.Keys.Add(awaited);
            blocked.Queued.Add(awaited.Queue.AddLast(session));
            if (blocked.Wait.WakesOnKeyLoss && awaited.LossWaiters++ == 0)
            {
                CountAwaitedForLoss++;
            }
        }
    }

    /// <summary>Removes a blocked session from the wait queues of all keys that it is blocked on.</summary>
    public void Remove(BlockedOnKeys blocked)
    {
        for (int i = 0; i < blocked.Keys.Count; i++)
        {
            AwaitedKey awaited = blocked.Keys[i];
            awaited.Queue.Remove(blocked.Queued[i]);
            if (blocked.Wait.WakesOnKeyLoss && --awaited.LossWaiters == 0)
            {
                CountAwaitedForLoss--;
            }

            if (awaited.Queue.Count == 0)
            {
                _byDatabase[awaited.DatabaseIndex].Remove(awaited.Key);
                _count--;
            }
        }

        blocked.Keys.Clear();
        blocked.Queued.Clear();
    }

    /// <summary>Signals that a key was created, changed or removed, so that the sessions blocked on it can be woken.</summary>
    public void Signal(Database database, ReadOnlySpan<byte> key)
    {
        if (_count != 0 && _byDatabase[database.Index].GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out AwaitedKey? awaited))
        {
            Signal(database, awaited);
        }
    }

    /// <summary>Signals that the database's contents were replaced, so that the sessions blocked on any of its keys can be woken.</summary>
    public void SignalAll(Database database)
    {
        foreach (AwaitedKey awaited in _byDatabase[database.Index].Values)
        {
            Signal(database, awaited);
        }
    }

    /// <summary>Dequeues the oldest of the keys whose blocked sessions may now be served.</summary>
    public bool TryTakeReady(out AwaitedKey awaited)
    {
        if (!_ready.TryDequeue(out awaited!))
        {
            return false;
        }

        awaited.IsReady = false;
        return true;
    }

    private void Signal(Database database, AwaitedKey awaited)
    {
        if (!awaited.IsReady && ShouldWakeWaiter(awaited, database.Find(awaited.Key)))
        {
            awaited.IsReady = true;
            _ready.Enqueue(awaited);
        }
    }

    private static bool ShouldWakeWaiter(AwaitedKey awaited, KeyValueEntry entry)
    {
        if (awaited.LossWaiters > 0 || !entry.Exists)
        {
            return awaited.LossWaiters > 0;
        }

        foreach (ClientSession session in awaited.Queue)
        {
            if (((BlockedOnKeys)session.Blocked!).Wait.Type == entry.Type)
            {
                return true;
            }
        }

        return false;
    }
}
