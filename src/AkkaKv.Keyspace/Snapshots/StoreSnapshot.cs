namespace AkkaKv.Keyspace.Snapshots;

/// <summary>
/// A point-in-time view of all keys of a store, visited a few at a time while the store keeps changing. Each key of that moment is visited exactly once, with
/// its value and expiry of that moment; later keys never are. An unvisited key is copied before it changes, and the copy is freed after its visit. At worst the
/// copies take as much memory as the data. Used by the store's thread; at most <see cref="CountMax"/> can run at once.
/// </summary>
/// <remarks>
/// The copy is made synchronously, so changing an unvisited value of hundreds of megabytes takes as long as copying it. A snapshot that is no longer needed is
/// cancelled with <see cref="Abandon"/>, but must still be continued to its end.
/// </remarks>
public sealed class StoreSnapshot : IDisposable
{
    /// <summary>The most snapshots that one store can have at once, including abandoned snapshots that have not finished yet.</summary>
    public const int CountMax = SnapshotBits.Max;

    private readonly KeyValueStore _store;
    private readonly StoreMemory _memory;
    private readonly byte _bit;
    private readonly List<DatabaseSnapshot> _parts = [];
    private int _walking;
    private bool _isDisposed;

    internal StoreSnapshot(KeyValueStore store, StoreMemory memory, IEnumerable<(int Index, DatabaseContents Contents)> databases, bool inParts)
    {
        _store = store;
        _memory = memory;
        _bit = memory.SnapshotBits.Take();
        HashSeed = store.HashSeed;
        ContinuesRedis88 = store.ContinuesRedis88;
        IsInParts = inParts;
        foreach (var (index, contents) in databases)
        {
            if (contents.Table.Count > 0)
            {
                _parts.Add(new DatabaseSnapshot(index, contents, _bit, inParts));
            }
        }

        FinishIfDone();
    }

    /// <summary>The store's <see cref="KeyValueStore.HashSeed"/> when the snapshot began.</summary>
    public ulong HashSeed { get; }

    /// <inheritdoc cref="KeyValueStore.ContinuesRedis88"/>
    public bool ContinuesRedis88 { get; }

    /// <summary>Whether the snapshot visits large values incrementally instead of in one piece.</summary>
    public bool IsInParts { get; }

    /// <summary>Whether the snapshot has visited every key.</summary>
    public bool IsFinished { get; private set; }

    /// <summary>Whether <see cref="Continue"/> has stopped after a slice of a flat value, which takes as long as hundreds of other steps.</summary>
    public bool IsInsideFlatValue { get; private set; }

    /// <summary>The number of keys in all databases at the start of the snapshot.</summary>
    public long KeysTotal => _parts.Sum(part => part.KeyCount);

    /// <summary>The number of keys that a database had at the start of the snapshot.</summary>
    public long KeyCount(int database) => Part(database)?.KeyCount ?? 0;

    /// <summary>The number of keys with an expiry that a database had at the start of the snapshot.</summary>
    public long ExpiringCount(int database) => Part(database)?.ExpiringCount ?? 0;

    /// <summary>Bytes of native memory that only the snapshot needs: copies of keys changed before their visit, and its heap after a flush.</summary>
    internal long UsedMemory(StoreMemory inUse) => _parts.Sum(static part => part.CopyOnWriteBytes) + (_memory == inUse ? 0 : _memory.Heap.UsedBytes);

    /// <summary>
    /// Advances the snapshot. Saved copies of changed keys are visited first, so that they can be freed, then the keys in the table. Returns
    /// <see cref="IsFinished"/>.
    /// </summary>
    /// <param name="steps">
    /// The maximum amount of work in this call. Each step visits one saved copy of a changed key, or one hash table bucket (7 keys on average; empty buckets
    /// count too).
    /// </param>
    /// <param name="state">The caller's state, passed to the visitor callbacks.</param>
    /// <param name="visit">Called for each key; must not change the store.</param>
    /// <param name="visitPart">
    /// The callback for each chunk of a large value; required if the snapshot visits large values in chunks (<see cref="IsInParts"/>).
    /// </param>
    /// <param name="visitSlice">The callback for large flat values. Without it, they go to <paramref name="visit"/> in one piece.</param>
    public bool Continue<TState>(
        int steps, ref TState state, SnapshotVisitor<TState> visit, SnapshotPartVisitor<TState>? visitPart = null,
        SnapshotSliceVisitor<TState>? visitSlice = null)
    {
        if (IsInParts && visitPart is null)
        {
            throw new ArgumentNullException(nameof(visitPart), "The snapshot visits large values in parts.");
        }

        for (IsInsideFlatValue = false; steps > 0 && !IsInsideFlatValue && !FinishIfDone(); steps--)
        {
            if (NextWithQueuedWork() is { } part)
            {
                part.VisitQueued(ref state, visit, visitPart, visitSlice);
                IsInsideFlatValue = part.IsInsideFlatValue;
            }
            else
            {
                _parts[_walking].Walk(ref state, visit);
            }
        }

        return FinishIfDone();
    }

    /// <summary>Cancels the snapshot: <see cref="Continue"/> then calls no visitor, which is quick, and nothing more is copied.</summary>
    public void Abandon()
    {
        foreach (var part in _parts)
        {
            part.Abandon();
        }

        FinishIfDone();
    }

    /// <summary>
    /// Frees the snapshot. A finished snapshot (<see cref="IsFinished"/>) may be freed on any thread. An unfinished one is first abandoned and run through all
    /// remaining keys, which is slow.
    /// </summary>
    public void Dispose()
    {
        if (_isDisposed)
        {
            return;
        }

        if (!IsFinished)
        {
            Abandon();
            var nothing = 0;
            while (!Continue(
                int.MaxValue, ref nothing, static (ref int _, int _, KeyValueEntry _) => { }, static (ref int _, int _, in LargeValueSnapshotPart _) => { }))
            {
                // The loop body is empty: the call in its condition does the work.
            }
        }

        Free();
    }

    /// <summary>Frees the snapshot when its store is disposed.</summary>
    internal void Free()
    {
        _isDisposed = IsFinished = true;
        foreach (var part in _parts)
        {
            part.Dispose();
        }

        _parts.Clear();
    }

    private DatabaseSnapshot? Part(int database) => _parts.Find(part => part.Index == database);

    /// <summary>
    /// Chooses which database's snapshot to advance next: one that is partway through a large value, otherwise one that has saved copies of changed keys. Null
    /// if there is neither.
    /// </summary>
    private DatabaseSnapshot? NextWithQueuedWork()
    {
        DatabaseSnapshot? waiting = null;
        foreach (var part in _parts)
        {
            if (part.IsInsideValue)
            {
                return part;
            }

            if (part.HasQueuedWork)
            {
                waiting ??= part;
            }
        }

        return waiting;
    }

    private bool FinishIfDone()
    {
        while (_walking < _parts.Count && _parts[_walking] is { IsDone: true, HasQueuedWork: false })
        {
            _walking++;
        }

        if (IsFinished || _walking < _parts.Count || _parts.Exists(static part => part.HasQueuedWork))
        {
            return IsFinished;
        }

        IsFinished = true;
        _memory.SnapshotBits.Return(_bit);
        _store.Forget(this);
        return true;
    }
}

/// <summary>Called with each key of a snapshot. It must not change the store.</summary>
/// <param name="state">The state that the caller passed for the snapshot's visitor.</param>
/// <param name="database">The number that the key's database had when the snapshot began.</param>
/// <param name="entry">The key and value as of the snapshot's start; valid during the call.</param>
public delegate void SnapshotVisitor<TState>(ref TState state, int database, KeyValueEntry entry);
