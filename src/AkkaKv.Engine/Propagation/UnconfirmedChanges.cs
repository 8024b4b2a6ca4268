using System.Runtime.CompilerServices;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Propagation;

/// <summary>
/// Remembers at which replication offset each key was last changed, until a majority has that offset. A read then waits only for the changes that it could
/// reveal; see <see cref="ClientSession.RevealedOffset"/>.
/// </summary>
/// <remarks>
/// Keys are kept as hashes, so that a deleted key has an entry too. A collision or an outdated entry only makes a read wait longer. A change is first only
/// queued, because most are confirmed before any read asks. A read moves the queue into an index of two generations, whose older one is dropped as a whole
/// once it is confirmed.
/// </remarks>
public sealed class UnconfirmedChanges(KeyValueStore store, IReplicationControl replication, WriteCommandPropagator propagation)
{
    /// <summary>The size at which a generation is replaced. It fits into the processor's cache.</summary>
    private const int GenerationKeys = 1024;

    /// <summary>The most keys in a generation. Further changes make all reads wait.</summary>
    private const int GenerationKeysMax = 256 * 1024;

    /// <summary>The length at which the queue is indexed without a read. The index has only one entry for a key that changes many times.</summary>
    private const int QueuedKeysMax = 8 * GenerationKeys;

    /// <summary>Changed keys that have no offset yet, because their commands are not in the replication stream yet.</summary>
    private readonly List<ulong> _pending = [];
    private readonly Queue<(ulong Hash, long Offset)> _queued = new();
    private readonly List<(int Position, KeySpec Spec)> _keys = [];
    private readonly ulong _seed = store.HashSeed;
    private Dictionary<ulong, long> _newer = [];
    private Dictionary<ulong, long> _older = [];
    private bool _areAllPending;
    private bool _hasNamedKey;
    private bool _hasReadSinceExec;

    // The offsets of the last change, of the older generation's last change, and of the last change to all keys. Each is 0 once it is confirmed.
    private long _lastOffset;
    private long _olderOffset;
    private long _allKeysOffset;

    private long _confirmedOffset;

    /// <summary>Whether every change is confirmed.</summary>
    public bool IsEmpty => _lastOffset == 0 && !HasPending;

    /// <summary>
    /// Whether this node was replaced as master with unconfirmed changes, and has not synchronised since. That may undo them, so it serves no reads.
    /// </summary>
    public bool AreInDoubt { get; set; }

    private bool HasPending => _pending.Count > 0 || _areAllPending;

    /// <summary>Forgets the changes up to the offset that a majority has. Called outside of any command.</summary>
    public void Confirm(long offset)
    {
        AssignOffset();
        while (_queued.TryPeek(out var change) && change.Offset <= offset)
        {
            _queued.Dequeue();
        }

        _confirmedOffset = offset;
        _lastOffset = _lastOffset > offset ? _lastOffset : 0;
        _olderOffset = _olderOffset > offset ? _olderOffset : 0;
        _allKeysOffset = _allKeysOffset > offset ? _allKeysOffset : 0;
        if (_olderOffset == 0 && _newer.Count >= GenerationKeys)
        {
            _older.Clear();
            (_older, _newer, _olderOffset) = (_newer, _older.Capacity > 16 * _newer.Count ? [] : _older, _lastOffset);
        }
    }

    /// <summary>Returns the memory that a burst of writes has taken, if all of it is confirmed.</summary>
    public void Trim()
    {
        if (IsEmpty && _older.Capacity + _newer.Capacity + _pending.Capacity + _keys.Capacity > 32 * GenerationKeys)
        {
            _keys.Clear();
            _queued.TrimExcess();
            (_older, _newer, _pending.Capacity, _keys.Capacity) = ([], [], 0, 0);
        }
    }

    internal void KeyChanged(int database, ReadOnlySpan<byte> key)
    {
        if (replication.IsReplica)
        {
            return;
        }

        _hasNamedKey = true;
        if (_pending.Count + _newer.Count < GenerationKeysMax)
        {
            _pending.Add(HashOf(database, key));
        }
        else
        {
            AllKeysChanged();
        }
    }

    internal void AllKeysChanged() => _areAllPending = true;

    internal void BeginCommand(CommandRow row)
    {
        _hasNamedKey = false;
        _hasReadSinceExec &= row != KnownCommands.Exec;
    }

    /// <summary>Records what the command has changed and what its reply may reveal. Called after the command is propagated.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal void EndCommand(ClientSession session, CommandRow row, in RequestArguments request, int database, bool hasChanged)
    {
        if (row.ReadsOnlyItsKeys && IsEmpty)
        {
            _hasReadSinceExec = true;
        }
        else
        {
            Record(session, row, request, database, hasChanged);
        }
    }

    private void Record(ClientSession session, CommandRow row, in RequestArguments request, int database, bool hasChanged)
    {
        if (!row.MayRevealData || replication.IsReplica)
        {
            return;
        }

        // Changes to consumer groups are not reported as changes of their key, because WATCH ignores them.
        if (row.Has(CommandFlags.Write) && (row.Group == CommandGroup.Stream || (hasChanged && !_hasNamedKey)))
        {
            AddKeysOf(row, request, database);
        }

        AssignOffset();
        long revealed = long.MaxValue;
        if (row.ReadsOnlyItsKeys)
        {
            _hasReadSinceExec = true;
            revealed = FindLastChange(row, request, database);
        }
        else if (row == KnownCommands.Exec && _hasReadSinceExec)
        {
            // The queued commands were judged one by one. An EXEC that ran none may reveal that a watched key has changed.
            revealed = 0;
        }

        session.RevealedOffset = Math.Max(session.RevealedOffset, revealed);
    }

    private void AddKeysOf(CommandRow row, in RequestArguments request, int database)
    {
        _areAllPending |= !TryFindKeys(row, request);
        foreach ((int position, _) in _keys)
        {
            KeyChanged(database, request[position]);
        }
    }

    private void AssignOffset()
    {
        if (!HasPending || !propagation.IsFlushed)
        {
            return;
        }

        long offset = replication.Offset;
        foreach (ulong hash in _pending)
        {
            _queued.Enqueue((hash, offset));
        }

        _pending.Clear();
        if (_queued.Count >= QueuedKeysMax)
        {
            IndexQueued();
        }

        (_lastOffset, _allKeysOffset, _areAllPending) = (offset, _areAllPending ? offset : _allKeysOffset, false);
    }

    private void IndexQueued()
    {
        while (_queued.TryDequeue(out var change))
        {
            _newer[change.Hash] = change.Offset;
        }
    }

    private long FindLastChange(CommandRow row, in RequestArguments request, int database)
    {
        IndexQueued();
        if (!HasPending && row.SingleKeyPosition > 0)
        {
            return LastChangeOf(database, request[row.SingleKeyPosition]);
        }

        if (HasPending || !TryFindKeys(row, request))
        {
            return long.MaxValue;
        }

        long offset = 0;
        foreach ((int position, _) in _keys)
        {
            offset = Math.Max(offset, LastChangeOf(database, request[position]));
        }

        return offset;
    }

    private long LastChangeOf(int database, ReadOnlySpan<byte> key)
    {
        ulong hash = HashOf(database, key);
        return Math.Max(_allKeysOffset, _newer.TryGetValue(hash, out long offset) || _older.TryGetValue(hash, out offset) ? offset : 0);
    }

    private bool TryFindKeys(CommandRow row, in RequestArguments request)
    {
        _keys.Clear();
        return CommandKeyExtractor.TryFind(row, request, _keys) && _keys.Count > 0;
    }

    private ulong HashOf(int database, ReadOnlySpan<byte> key) => MurmurHash.Of64(key, _seed) + (ulong)database;
}
