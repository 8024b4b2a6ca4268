using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.State;

/// <summary>Whether keys may be used. The values are ordered from best to worst.</summary>
internal enum LockState
{
    Free,
    Held,

    /// <summary>The lock has lasted so long that its round must be waiting for a shard that is down.</summary>
    Stuck,
}

/// <summary>The locks of one round at this shard.</summary>
/// <param name="part">Lists the keys.</param>
/// <param name="sinceMs">When they were taken, in monotonic milliseconds.</param>
internal sealed class HeldLocks(PartState part, long sinceMs)
{
    public PartState Part => part;

    /// <summary>When they were taken or last renewed.</summary>
    public long SinceMs { get; set; } = sinceMs;

    public bool Writes => part.Written.Count > 0 || part.WritesAll;
}

/// <summary>The keys that rounds have locked, and whatever waits for them. A lock covers its key's name in every database.</summary>
internal sealed class KeyLocks(IServerControl server, OtherShards otherShards)
{
    /// <summary>Longer than a failover, so that requests are refused only in an outage.</summary>
    public const long StuckAfterMs = 2_000;

    /// <summary>Longer than a round that meets no fault.</summary>
    public const long SlowAfterMs = 100;

    private readonly Dictionary<byte[], Holder> _byKey = new(ByteKeyComparer.Instance);
    private readonly HashSet<HeldLocks> _held = [];
    private readonly List<HeldLocks> _locksOfAll = [];

    /// <summary>The keys of the waiters, and whether one of them writes the key.</summary>
    private readonly Dictionary<byte[], bool> _reserved = new(ByteKeyComparer.Instance);
    private List<Action<long>> _waiters = [];
    private int _waitersForAll;
    private bool _hasKeptKeys;

    /// <summary>Raised when keys may be free again that <see cref="Keeps"/> has kept from expiring.</summary>
    public event Action? KeptKeysReleased;

    /// <summary>False on a server without shards that has loaded a shard's files: nobody would release those locks.</summary>
    public bool Any => _held.Count > 0 && otherShards.Peers is not null;

    public int KeyCount => _byKey.Count;

    public int StuckKeyCount => _held.Where(held => StateOf(held) == LockState.Stuck).Sum(held => held.Part.Written.Count + held.Part.Read.Count);

    /// <summary>The keys that <see cref="StuckKeyCount"/> counts, those of the oldest locks first.</summary>
    public IEnumerable<ByteString> StuckKeys =>
        _held.Where(held => StateOf(held) == LockState.Stuck).OrderBy(held => held.SinceMs).SelectMany(held => KeysOf(held.Part)).Select(one => one.Key);

    public IReadOnlyCollection<HeldLocks> All => _held;

    public bool HasWaiters => _waiters.Count > 0;

    /// <summary>Whether a lock was released since <see cref="Wake"/>.</summary>
    public bool IsWakeDue { get; set; }

    private long MonotonicMs => server.MonotonicMs;

    /// <summary>Whether a key may be read, or written. The locks of <paramref name="ownRound"/> do not count.</summary>
    public LockState StateOf(ReadOnlySpan<byte> key, bool writes, long? ownRound = null)
    {
        LockState state = LockState.Free;
        foreach (HeldLocks all in _locksOfAll)
        {
            state = (writes || all.Part.WritesAll) && all.Part.Round != ownRound ? Worse(state, StateOf(all)) : state;
        }

        _byKey.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out Holder? holder);
        for (; holder is not null; holder = holder.Next)
        {
            state = (writes || holder.Writes) && holder.Locks.Part.Round != ownRound ? Worse(state, StateOf(holder.Locks)) : state;
        }

        return state;
    }

    /// <summary>Whether all keys may be read, or written. The locks of <paramref name="ownRound"/> do not count.</summary>
    public LockState StateOfAll(bool writes, long? ownRound = null)
    {
        LockState state = LockState.Free;
        foreach (HeldLocks held in _held)
        {
            state = (writes || held.Writes) && held.Part.Round != ownRound ? Worse(state, StateOf(held)) : state;
        }

        return state;
    }

    /// <summary>
    /// Whether a round may take its locks. It queues behind the waiters that conflict with it, which overlapping rounds would otherwise starve, unless it only
    /// extends the locks that it has here.
    /// </summary>
    public LockState StateOf(PartState wanted, bool isExtension)
    {
        LockState state = _waitersForAll > 0 && !isExtension ? LockState.Held
            : wanted.LocksAll ? StateOfAll(wanted.WritesAll, wanted.Round) : LockState.Free;
        foreach ((ByteString key, bool writes) in Any || HasWaiters ? KeysOf(wanted) : [])
        {
            state = Worse(state, StateOf(key.Span, writes, wanted.Round));
            state = !isExtension && IsReserved(key.Span, writes) ? Worse(state, LockState.Held) : state;
        }

        return state;
    }

    public LockState StateOf(HeldLocks held) => MonotonicMs - held.SinceMs < StuckAfterMs ? LockState.Held : LockState.Stuck;

    /// <summary>Whether a key must neither expire nor be evicted now, because a round has judged it or is going to use it.</summary>
    public bool Keeps(ReadOnlySpan<byte> key)
    {
        bool keeps = Any && _byKey.GetAlternateLookup<ReadOnlySpan<byte>>().ContainsKey(key);
        _hasKeptKeys |= keeps;
        return keeps;
    }

    public HeldLocks Take(PartState part)
    {
        var held = new HeldLocks(part, MonotonicMs);
        _held.Add(held);
        if (part.LocksAll)
        {
            _locksOfAll.Add(held);
        }

        var byKey = _byKey.GetAlternateLookup<ReadOnlySpan<byte>>();
        foreach ((ByteString key, bool writes) in KeysOf(part))
        {
            byKey[key.Span] = new Holder(held, writes, byKey.TryGetValue(key.Span, out Holder? others) ? others : null);
        }

        return held;
    }

    /// <summary>Notes that a round makes progress, so that its locks do not count as stuck.</summary>
    public void Renew(long round)
    {
        foreach (HeldLocks held in _held.Where(held => held.Part.Round == round))
        {
            held.SinceMs = MonotonicMs;
        }
    }

    public void Release(HeldLocks? held)
    {
        if (held is null || !_held.Remove(held))
        {
            return;
        }

        _locksOfAll.Remove(held);
        var byKey = _byKey.GetAlternateLookup<ReadOnlySpan<byte>>();
        foreach ((ByteString key, _) in KeysOf(held.Part))
        {
            if (byKey.TryGetValue(key.Span, out Holder? holders) && holders.Without(held) is { } others)
            {
                byKey[key.Span] = others;
            }
            else
            {
                byKey.Remove(key.Span);
            }
        }

        _byKey.ShrinkIfSparse();
        IsWakeDue |= HasWaiters;
        if (_hasKeptKeys)
        {
            _hasKeptKeys = false;
            KeptKeysReleased?.Invoke();
        }
    }

    /// <summary>Calls <paramref name="retry"/> with the time after the next release, or the next cron.</summary>
    public void Wait(Action<long> retry, bool isForAll)
    {
        _waiters.Add(retry);
        _waitersForAll += isForAll ? 1 : 0;
    }

    /// <summary>Keeps later rounds from a waiter's key, until it has tried again.</summary>
    public void Reserve(ReadOnlySpan<byte> key, bool writes)
    {
        var reserved = _reserved.GetAlternateLookup<ReadOnlySpan<byte>>();
        reserved[key] = writes || IsReserved(key, writes: false);
    }

    /// <summary>Reserves all keys of a round that waits.</summary>
    public void Reserve(PartState wanted)
    {
        foreach ((ByteString key, bool writes) in KeysOf(wanted))
        {
            Reserve(key.Span, writes);
        }
    }

    /// <summary>Lets all waiters try again, in the order of their arrival. Call it outside of any command.</summary>
    public void Wake(long nowMs)
    {
        List<Action<long>> waiters = _waiters;
        (_waiters, _waitersForAll, IsWakeDue) = ([], 0, false);
        _reserved.Clear();
        _reserved.ShrinkIfSparse();
        waiters.ForEach(retry => retry(nowMs));
    }

    /// <summary>Whether a command may change its keys.</summary>
    public static bool Writes(CommandRow row) => row.Has(CommandFlags.Write) || (row.Has(CommandFlags.RunsScript) && !row.Has(CommandFlags.ReadOnly));

    /// <summary>Whether two requests of a round ask for the same locks.</summary>
    public static bool AreSame(PartState one, PartState other) =>
        one.LocksAll == other.LocksAll && one.WritesAll == other.WritesAll && one.Written.Equals(other.Written) && one.Read.Equals(other.Read);

    public static LockState Worse(LockState one, LockState other) => one > other ? one : other;

    public static IEnumerable<(ByteString Key, bool Writes)> KeysOf(PartState part) =>
        part.Written.Select(key => (key, true)).Concat(part.Read.Select(key => (key, false)));

    private bool IsReserved(ReadOnlySpan<byte> key, bool writes) =>
        _reserved.Count > 0 && _reserved.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out bool isForWrite) && (writes || isForWrite);

    private sealed record Holder(HeldLocks Locks, bool Writes, Holder? Next)
    {
        public Holder? Without(HeldLocks held) => Locks == held ? Next?.Without(held) : this with { Next = Next?.Without(held) };
    }
}
