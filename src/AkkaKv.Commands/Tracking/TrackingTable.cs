using System.Runtime.CompilerServices;
using AkkaKv.Commands.Execution;
using AkkaKv.Commands.Sessions;
using AkkaKv.Commands.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Tracking;

/// <summary>
/// Server-assisted client-side caching: which connections may have which keys in their caches, and the messages that tell them when one changes. Keys are known by
/// name alone, whatever their database, as in Redis (tracking.c).
/// </summary>
public sealed class TrackingTable
{
    // How many keys are dropped in one go that are more than tracking-table-max-keys; to find them takes a look at the table from its beginning.
    private const int DropsPerRound = 128;

    // What a key and one of its readers take on the managed heap: estimates.
    private const int KeyBytes = 160;
    private const int ReaderBytes = 24;

    private readonly SessionRegistry _sessions;
    private readonly Dictionary<byte[], HashSet<long>> _readers = new(ByteKeyComparer.Instance);
    private readonly BroadcastPrefixes _broadcasts = new();
    private readonly List<(ClientSession Reader, byte[]? Key)> _ownKeys = [];
    private readonly List<byte[]> _surplus = new(DropsPerRound);
    private readonly List<(int Position, KeySpec Spec)> _keys = [];
    private long _nameBytes;

    internal TrackingTable(SessionRegistry sessions) => _sessions = sessions;

    /// <summary>Connections that track.</summary>
    public int ClientCount { get; private set; }

    /// <summary>Keys that somebody may have cached.</summary>
    public long KeyCount => _readers.Count;

    /// <summary>Pairs of a key and a connection that may have it cached.</summary>
    public long ItemCount { get; private set; }

    /// <summary>What the remembered keys take in memory.</summary>
    internal long Bytes => (_readers.Count * (long)KeyBytes) + (ItemCount * ReaderBytes) + _nameBytes;

    /// <summary>Prefixes that somebody listens to.</summary>
    public long PrefixCount => _broadcasts.Count;

    /// <summary>The connection whose command runs, or is served after it has waited: it gets its messages behind the command's reply.</summary>
    internal ClientSession? Current { get; set; }

    /// <summary>The connection tracks from now on, as it says; what was remembered for it stays.</summary>
    internal void Enable(ClientSession session, SessionTracking tracking)
    {
        if (session.Tracking is { } old)
        {
            // Prefixes add up until tracking is switched off; the empty one, which no PREFIX stands for, may be given again.
            tracking.Prefixes.InsertRange(0, old.Prefixes.Where(prefix => !tracking.Prefixes.Contains(prefix, ByteKeyComparer.Instance)));
        }
        else
        {
            ClientCount++;
        }

        session.Tracking = tracking;
        tracking.PrefixBytes = tracking.Prefixes.Sum(static prefix => SessionMemory.OfPrefix(prefix.Length));
        foreach (byte[] prefix in tracking.Prefixes)
        {
            _broadcasts.Add(session, prefix);
        }
    }

    /// <summary>The connection tracks no longer. Keys remembered for it are forgotten when they change.</summary>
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

        session.Tracking = null;
        ClientCount--;
    }

    /// <summary>The connection has read the keys of the request and may keep them.</summary>
    internal void RememberKeys(ClientSession session, CommandRow row, in Arguments request)
    {
        _keys.Clear();
        KeyExtraction.TryFind(row, request, _keys);
        foreach ((int position, _) in _keys)
        {
            Remember(session, request[position]);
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

    /// <summary>A key was changed or removed by <paramref name="by"/>; null: by nobody's command (it expired or was evicted).</summary>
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

        ItemCount -= readers.Count;
        _nameBytes -= name.Length;
        foreach (long id in readers)
        {
            if (_sessions.Find(id) is { Tracking: { IsBroadcast: false } tracking } session && !(tracking.IsNoLoop && session == by))
            {
                Tell(session, name);
            }
        }
    }

    /// <summary>All keys are gone: whoever tracks drops all that it has.</summary>
    internal void InvalidateAll()
    {
        _readers.Clear();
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
                Tell(session, null);
            }
        }
    }

    /// <summary>The reply of <see cref="Current"/> is written: it gets the messages that had to wait for that.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal void EndReply()
    {
        Current = null;
        if (_ownKeys.Count > 0)
        {
            SendOwnKeys();
        }
    }

    private void SendOwnKeys()
    {
        foreach ((ClientSession reader, byte[]? key) in _ownKeys)
        {
            TrackingMessages.Send(_sessions, reader, key is null ? null : [key]);
        }

        _ownKeys.Clear();
    }

    /// <summary>A command is done, and whoever waited for what it did is served: sends what had to wait for that.</summary>
    internal void EndCommand()
    {
        EndReply();

        if (_broadcasts.HasChanges)
        {
            _broadcasts.Flush((session, keys) => TrackingMessages.Send(_sessions, session, keys));
        }
    }

    /// <summary>Whether there are more keys than that; 0: no limit.</summary>
    internal bool Exceeds(long keysMax) => keysMax > 0 && KeyCount > keysMax;

    /// <summary>Drops some of the keys that are more than <paramref name="keysMax"/>, telling their readers to drop them too.</summary>
    internal void DropSome(long keysMax)
    {
        int surplus = (int)Math.Min(KeyCount - keysMax, DropsPerRound);
        foreach (byte[] key in _readers.Keys)
        {
            if (_surplus.Count >= surplus)
            {
                break;
            }

            _surplus.Add(key);
        }

        foreach (byte[] key in _surplus)
        {
            Invalidate(null, key);
        }

        _surplus.Clear();
    }

    private void Tell(ClientSession session, byte[]? key)
    {
        if (Current is { } current && (session == current || session.Tracking?.RedirectTo == current.Id))
        {
            _ownKeys.Add((session, key));
        }
        else
        {
            TrackingMessages.Send(_sessions, session, key is null ? null : [key]);
        }
    }
}
