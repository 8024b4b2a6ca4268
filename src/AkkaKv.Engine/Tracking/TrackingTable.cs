using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Tracking;

/// <summary>
/// Server-assisted client-side caching: tracks which connections may have cached which keys, and sends invalidations. As in Redis (tracking.c), keys are
/// tracked by name, regardless of database.
/// </summary>
public sealed class TrackingTable : IKeyObserver
{
    // The most tracked keys that are invalidated in one pass when there are more than tracking-table-max-keys. Each pass scans the tracking table from its
    // start.
    private const int DropsPerRound = 128;

    // The estimated managed memory, in bytes, for each key tracked for client-side caching, and for each connection that has read such a key.
    private const int KeyBytes = 160;
    private const int ReaderBytes = 24;

    private readonly SessionRegistry _sessions;
    private readonly RunningRequest _running;
    private readonly HiddenKeys _hiddenKeys;
    private readonly KeyObservers _observers;
    private readonly Dictionary<byte[], HashSet<long>> _readers = new(ByteKeyComparer.Instance);

    /// <summary>The connections that redirect their invalidations, by the receiver's id.</summary>
    private readonly Dictionary<long, HashSet<ClientSession>> _redirecting = [];
    private readonly BroadcastPrefixes _broadcasts = new();
    private readonly List<(ClientSession Reader, byte[]? Key)> _deferredInvalidations = [];
    private readonly List<byte[]> _keysToEvict = new(DropsPerRound);
    private readonly List<(int Position, KeySpec Spec)> _keys = [];
    private long _nameBytes;

    internal TrackingTable(SessionRegistry sessions, RunningRequest running, HiddenKeys hiddenKeys, KeyObservers observers)
    {
        _sessions = sessions;
        _running = running;
        _hiddenKeys = hiddenKeys;
        _observers = observers;
    }

    bool IKeyObserver.IsWatching => ClientCount > 0 || _readers.Count > 0;

    /// <summary>The number of connections with CLIENT TRACKING on.</summary>
    public int ClientCount { get; private set; }

    /// <summary>The number of keys that clients may have cached.</summary>
    public long KeyCount => _readers.Count;

    /// <summary>The number of (key, connection) pairs that are tracked for client-side caching.</summary>
    public long ItemCount { get; private set; }

    /// <summary>The bytes of memory used to track keys for client-side caching.</summary>
    internal long Bytes => (_readers.Count * (long)KeyBytes) + (ItemCount * ReaderBytes) + _nameBytes;

    /// <summary>The number of BCAST prefixes with subscribers.</summary>
    public long PrefixCount => _broadcasts.Count;

    /// <summary>
    /// The client whose command is being executed, or whose blocked command is being served. Cache invalidation messages for this client are deferred until
    /// after the command's reply.
    /// </summary>
    internal ClientSession? Current { get; set; }

    /// <summary>Turns on CLIENT TRACKING for a connection with the given options. Keys already tracked for the connection are kept.</summary>
    internal void Enable(ClientSession session, SessionKeyTrackingState tracking)
    {
        if (session.Tracking is { } old)
        {
            // Prefixes accumulate until tracking is turned off. The empty prefix, implied when no PREFIX is given, may be repeated.
            tracking.Prefixes.InsertRange(0, old.Prefixes.Where(prefix => !tracking.Prefixes.Contains(prefix, ByteKeyComparer.Instance)));
            EndRedirection(session, old);
        }
        else
        {
            ClientCount++;
            _observers.Refresh();
        }

        session.Tracking = tracking;
        if (tracking.RedirectTo != 0)
        {
            (CollectionsMarshal.GetValueRefOrAddDefault(_redirecting, tracking.RedirectTo, out _) ??= []).Add(session);
        }

        tracking.PrefixBytes = tracking.Prefixes.Sum(static prefix => SessionMemoryEstimator.OfPrefix(prefix.Length));
        foreach (byte[] prefix in tracking.Prefixes)
        {
            _broadcasts.Add(session, prefix);
        }
    }

    /// <summary>Turns off CLIENT TRACKING for a connection. Its entries in the tracking table are removed when their keys next change.</summary>
    internal void Disable(ClientSession session)
    {
        if (session.Tracking is not { } tracking)
        {
            return;
        }

        foreach (byte[] prefix in tracking.Prefixes)
        {
            _broadcasts.Remove(session, prefix);
        }

        EndRedirection(session, tracking);
        session.Tracking = null;
        ClientCount--;
        _observers.Refresh();
    }

    /// <summary>
    /// Invalidates all keys for each redirection from or to a router's client that has just reconnected. Returns false if its receiver is not connected.
    /// </summary>
    internal bool TryInvalidateRedirected(ClientSession session)
    {
        long receiver = session.Tracking?.RedirectTo ?? 0;
        if (receiver != 0 && _sessions.Find(receiver) is null or { IsClosing: true })
        {
            return false;
        }

        foreach (ClientSession tracker in (_redirecting.GetValueOrDefault(session.Id) ?? []).Union(receiver == 0 ? [] : [session]))
        {
            tracker.Tracking!.IsRedirectBroken = false;
            SendInvalidation(tracker, null);
        }

        return true;
    }

    /// <summary>Tracks the request's keys, which the connection has read and may cache.</summary>
    internal void RememberKeys(ClientSession session, CommandRow row, in RequestArguments request)
    {
        _keys.Clear();
        CommandKeyExtractor.TryFind(row, request, _keys);
        foreach ((int position, _) in _keys)
        {
            Remember(session, request[position]);
        }
    }

    private void EndRedirection(ClientSession session, SessionKeyTrackingState tracking)
    {
        if (_redirecting.TryGetValue(tracking.RedirectTo, out HashSet<ClientSession>? trackers) && trackers.Remove(session) && trackers.Count == 0)
        {
            _redirecting.Remove(tracking.RedirectTo);
        }
    }

    private void Remember(ClientSession session, ReadOnlySpan<byte> key)
    {
        Dictionary<byte[], HashSet<long>>.AlternateLookup<ReadOnlySpan<byte>> lookup = _readers.GetAlternateLookup<ReadOnlySpan<byte>>();
        if (!lookup.TryGetValue(key, out HashSet<long>? readers))
        {
            lookup[key] = readers = [];
            _nameBytes += key.Length;
        }

        if (readers.Add(session.Id))
        {
            ItemCount++;
        }
    }

    void IKeyObserver.KeyChanged(ClientSession? by, Database database, ReadOnlySpan<byte> key)
    {
        // Clients cannot see a key that is still being imported from another shard, so no client-side cache needs invalidating.
        if (ClientCount > 0 && _hiddenKeys.Contains(key))
        {
            return;
        }

        // For client-side caching, a change made by a script counts as made by the client that called the script.
        Invalidate(by is null ? null : _running.ScriptCaller ?? by, key);
    }

    /// <summary>
    /// Tells the clients that may have cached a key that it was changed or removed. <paramref name="by"/> is the session that changed it; null for expiry and
    /// eviction.
    /// </summary>
    internal void Invalidate(ClientSession? by, ReadOnlySpan<byte> key)
    {
        if (ClientCount == 0 && _readers.Count == 0)
        {
            return;
        }

        _broadcasts.Changed(by, key);
        if (!_readers.GetAlternateLookup<ReadOnlySpan<byte>>().Remove(key, out byte[]? name, out HashSet<long>? readers))
        {
            return;
        }

        _readers.ShrinkIfSparse();
        ItemCount -= readers.Count;
        _nameBytes -= name.Length;
        foreach (long id in readers)
        {
            if (_sessions.Find(id) is { Tracking: { IsBroadcast: false } tracking } session && !(tracking.IsNoLoop && session == by))
            {
                SendInvalidation(session, name);
            }
        }
    }

    /// <summary>Tells one client not to cache the given keys.</summary>
    internal void InvalidateFor(ClientSession session, IEnumerable<byte[]> keys)
    {
        foreach (byte[] key in keys)
        {
            SendInvalidation(session, key);
        }
    }

    /// <summary>Tells every tracking client to drop its whole cache.</summary>
    internal void InvalidateAll()
    {
        _readers.Clear();
        _readers.ShrinkIfSparse();
        ItemCount = 0;
        _nameBytes = 0;
        if (ClientCount == 0)
        {
            return;
        }

        foreach (ClientSession session in _sessions.All)
        {
            if (session.Tracking is not null)
            {
                SendInvalidation(session, null);
            }
        }
    }

    /// <summary>Sends the invalidations that were deferred until the reply of <see cref="Current"/> was written.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal void EndReply()
    {
        Current = null;
        if (_deferredInvalidations.Count > 0)
        {
            SendDeferredInvalidations();
        }
    }

    private void SendDeferredInvalidations()
    {
        foreach ((ClientSession reader, byte[]? key) in _deferredInvalidations)
        {
            InvalidationMessageSender.Send(_sessions, reader, key is null ? null : [key]);
        }

        _deferredInvalidations.Clear();
    }

    /// <summary>Sends deferred and broadcast invalidations, after a command has finished and blocked clients have been served.</summary>
    internal void EndCommand()
    {
        EndReply();

        if (_broadcasts.HasChanges)
        {
            _broadcasts.Flush((session, keys) => InvalidationMessageSender.Send(_sessions, session, keys));
        }
    }

    /// <summary>Whether more than <paramref name="keysMax"/> keys are tracked for client-side caching. A limit of 0 means no limit.</summary>
    internal bool Exceeds(long keysMax) => keysMax > 0 && KeyCount > keysMax;

    /// <summary>When more than <paramref name="keysMax"/> keys are tracked for client-side caching, invalidates a limited batch of the excess keys.</summary>
    internal void DropSome(long keysMax)
    {
        int surplus = (int)Math.Min(KeyCount - keysMax, DropsPerRound);
        foreach (byte[] key in _readers.Keys)
        {
            if (_keysToEvict.Count >= surplus)
            {
                break;
            }

            _keysToEvict.Add(key);
        }

        foreach (byte[] key in _keysToEvict)
        {
            Invalidate(null, key);
        }

        _keysToEvict.Clear();
    }

    private void SendInvalidation(ClientSession session, byte[]? key)
    {
        if (Current is { } current && (session == current || session.Tracking?.RedirectTo == current.Id))
        {
            _deferredInvalidations.Add((session, key));
        }
        else
        {
            InvalidationMessageSender.Send(_sessions, session, key is null ? null : [key]);
        }
    }
}
