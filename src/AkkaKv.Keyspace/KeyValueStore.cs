using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Platform;

namespace AkkaKv.Keyspace;

/// <summary>
/// All databases of a node. Keys and values live in native memory: the garbage collector sees none of them. Used by one thread at a time.
/// Dispose frees everything; entries and spans of its databases must not be used after that.
/// </summary>
public sealed class KeyValueStore : IDisposable
{
    // About so many keys of a flushed database are removed in one go: at the flush, and whenever memory is short.
    private const int FlushedKeysPerCall = 256;

    private readonly Database[] _databases;
    private readonly List<StoreSnapshot> _snapshots = [];
    private readonly HashSet<NativeHeap> _derivedHeaps = [];
    private readonly SharedHeapState _heaps;
    private readonly MemoryReserve _reserve;
    private KeyHasher _hasher;
    private StoreMemory _memory;

    /// <summary>Creates a store of empty databases. The hash seed is the only source of randomness in the iteration order of its keys.</summary>
    /// <param name="databaseCount">The number of databases, at least 1; Redis has 16.</param>
    /// <param name="hashSeed">Seeds the hash function. A client that knows it can choose keys that collide.</param>
    /// <param name="freesElsewhere">A callback that releases freed memory on another thread. If null, memory is released at once on the calling thread.</param>
    public KeyValueStore(int databaseCount, ulong hashSeed, Action<MemoryPendingFree>? freesElsewhere = null)
        : this(databaseCount, hashSeed, guarded: false, source: null, freesElsewhere)
    {
    }

    /// <param name="databaseCount">The number of databases, at least 1.</param>
    /// <param name="hashSeed">Seeds the hash function.</param>
    /// <param name="guarded">Whether the store poisons freed memory and throws when it is misused. For tests only, because it is slow.</param>
    /// <param name="source">The source of the store's memory; null for the operating system.</param>
    /// <param name="freesElsewhere">A callback that releases freed memory on another thread. If null, memory is released at once on the calling thread.</param>
    internal KeyValueStore(int databaseCount, ulong hashSeed, bool guarded, NativeMemorySource? source = null, Action<MemoryPendingFree>? freesElsewhere = null)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(databaseCount, 1);
        _reserve = new MemoryReserve(source ?? OperatingSystemMemorySource.Instance);
        _heaps = new SharedHeapState(source ?? OperatingSystemMemorySource.Instance, _reserve, freesElsewhere);
        _hasher = new KeyHasher(hashSeed);
        HashSeed = hashSeed;
        _memory = new StoreMemory(_heaps, guarded);
        Undo = new UndoLog(this, _heaps);
        _databases = new Database[databaseCount];
        for (var i = 0; i < databaseCount; i++)
        {
            _databases[i] = new Database(this, i, CreateContents());
        }
    }

    /// <summary>
    /// The secret seed for hashing keys and elements; a client that knows it can choose keys that collide. Cursors of SCAN, HSCAN, SSCAN and ZSCAN encode
    /// hashes, so they are valid in all stores with the same seed, whatever their table sizes. The seed travels with the data: into files, to replicas, and
    /// through <see cref="AdoptDetached"/>.
    /// </summary>
    public ulong HashSeed { get; private set; }

    /// <summary>
    /// Whether the data came from Redis 8.8 or later, so that the commands which follow them compute JSON numbers by its rules. Snapshots pass it on to files,
    /// replicas and archives.
    /// </summary>
    public bool ContinuesRedis88 { get; set; }

    /// <summary>
    /// Maps keys to hash slots, so that the store can count the keys in each slot; null if it does not count them. Setting it on a non-empty store counts all
    /// keys synchronously.
    /// </summary>
    public KeySlotGrouping? Grouping
    {
        get;
        set
        {
            field = value;
            foreach (var database in _databases)
            {
                database.Contents.Group(value);
            }
        }
    }

    /// <summary>Whether <see cref="Database.CountOfGroup"/> may still go by a former <see cref="Grouping"/>.</summary>
    public bool IsRecounting { get; private set; }

    /// <summary>Takes changes back. It costs nothing while it is closed.</summary>
    public UndoLog Undo { get; }

    /// <summary>The size limits of compact encodings.</summary>
    public EncodingLimits Limits { get; } = new();

    /// <summary>Number of large values and flushed keys that were removed and are not freed yet; see <see cref="ReclaimSome"/>.</summary>
    public long ReclaimCount => _heaps.ReclaimCount;

    /// <summary>Bytes of <see cref="UsedMemory"/> held by removed values and vectors that are not freed yet.</summary>
    public long ReclaimBytes
    {
        get
        {
            var bytes = _memory.Reclaimer.WaitingBytes + _memory.Heap.FlatValues.KeptBytes;
            foreach (var heap in _derivedHeaps)
            {
                bytes += heap.RetiredBytes;
            }

            return bytes;
        }
    }

    /// <summary>The number of databases in the store.</summary>
    public int DatabaseCount => _databases.Length;

    /// <summary>
    /// Bytes of native memory in use: keys, values, tables, indexes, with the allocator's rounding and headers. Memory that was freed but is kept for
    /// reuse is in <see cref="ReservedMemory"/> only.
    /// </summary>
    public long UsedMemory => _heaps.UsedBytes;

    /// <summary>The initial LRU or LFU eviction data (<see cref="KeyValueEntry.AccessClock"/>) of new keys. The store's owner keeps it up to date.</summary>
    public uint NewEntryClock
    {
        get => _heaps.NewEntryClock;
        set => _heaps.NewEntryClock = value;
    }

    /// <summary>
    /// Bytes of native memory that running snapshots need beyond <see cref="UsedMemory"/>: old values that they have not visited, databases that
    /// were flushed meanwhile.
    /// </summary>
    public long SnapshotMemory
    {
        get
        {
            var used = 0L;
            foreach (var snapshot in _snapshots)
            {
                used += snapshot.UsedMemory(_memory);
            }

            return used;
        }
    }

    /// <summary>Bytes of native memory taken from the operating system; the part never touched is not resident.</summary>
    public long ReservedMemory
    {
        get
        {
            var reserved = _memory.Heap.ReservedBytes;
            foreach (var heap in _derivedHeaps)
            {
                reserved += heap.ReservedBytes;
            }

            return reserved;
        }
    }

    /// <summary>
    /// Whether the system is out of memory and the store has had to use its emergency reserve. Commands that need memory should then be refused.
    /// </summary>
    public bool IsShortOfMemory => _reserve.IsDepleted;

    private IEnumerable<NativeHeap> AllHeaps => _derivedHeaps.Prepend(_memory.Heap);

    /// <summary>Whether this many bytes could be allocated now. Checked before a large request, so that it does not fail halfway.</summary>
    public unsafe bool CanAllocate(long bytes)
    {
        try
        {
            _heaps.Source.Free(_heaps.Source.Allocate((nuint)bytes));
            return true;
        }
        catch (OutOfMemoryException)
        {
            return false;
        }
    }

    /// <summary>Allocates a receive buffer for a large value. Thread-safe.</summary>
    /// <exception cref="OutOfMemoryException">The system has no more memory.</exception>
    public LargeValueReceiveBuffer CreateLargeValue(int length) => new(length, _heaps.Source);

    /// <summary>
    /// The receive buffer of a large value that the store may take over. If a string is stored from exactly these bytes while this property is set, the store
    /// keeps the buffer instead of copying it.
    /// </summary>
    public LargeValueReceiveBuffer? AdoptableBuffer
    {
        get => _heaps.AdoptableBuffer;
        set => _heaps.AdoptableBuffer = value;
    }

    /// <summary>Returns the store's used, active, resident and reserved bytes, for memory reports.</summary>
    public StoreMemoryUsage DescribeMemory()
    {
        var (active, resident, reserved, large) = (0L, 0L, 0L, 0L);
        foreach (var heap in AllHeaps)
        {
            active += heap.ActiveBytes;
            resident += heap.ResidentBytes;
            reserved += heap.ReservedBytes;
            large += heap.LargeBytes;
        }

        return new StoreMemoryUsage(UsedMemory, active, resident, reserved, large);
    }

    /// <summary>Reports the slab usage of each block size in use, by ascending size.</summary>
    public IReadOnlyList<SlabSizeClassUsage> DescribeBlockSizes()
    {
        var sizes = new List<SlabSizeClassUsage>();
        for (var i = 0; i < SizeClasses.Count; i++)
        {
            var size = SizeClasses.SizeOf(i);
            var (pages, used) = (0L, 0L);
            foreach (var heap in AllHeaps)
            {
                pages += heap.PageCount(i);
                used += heap.UsedBlocks(i);
            }

            if (pages > 0)
            {
                sizes.Add(new SlabSizeClassUsage(size, used, (pages * (SlabPage.PayloadSize / size)) - used, pages));
            }
        }

        return sizes;
    }

    /// <summary>
    /// Returns some cached free memory to the operating system. Call about ten times a second; the process size then follows usage within seconds. One call
    /// takes under a millisecond.
    /// </summary>
    public void ReleaseSomeIdleMemory()
    {
        const int pagesPerCall = 256;
        var pages = pagesPerCall - _memory.Heap.ReleaseSomeIdle(pagesPerCall);
        foreach (var heap in _derivedHeaps)
        {
            pages -= heap.ReleaseSomeIdle(pages);
        }

        _heaps.Source.BlockCache?.ReleaseSome();
    }

    /// <summary>Gives all free memory back to the operating system that can be given back; takes up to a tenth of a second for each gigabyte.</summary>
    public void ReleaseIdleMemory()
    {
        foreach (var heap in AllHeaps)
        {
            heap.ReleaseAllIdle();
        }

        _heaps.Source.Trim();
    }

    /// <summary>A database by its number, 0 to <see cref="DatabaseCount"/> - 1. The object stays the same for the store's life.</summary>
    public Database this[int index] => _databases[index];

    /// <summary>
    /// Begins a point-in-time snapshot of all databases, in a time that does not depend on their size. Returns null if <see cref="StoreSnapshot.CountMax"/>
    /// snapshots are already running.
    /// </summary>
    /// <param name="inParts">
    /// Whether the snapshot visits large values incrementally, so that none of them causes a long pause.
    /// </param>
    public StoreSnapshot? TryBeginSnapshot(bool inParts = false)
    {
        if (!_memory.SnapshotBits.HasFree)
        {
            return null;
        }

        var snapshot = new StoreSnapshot(this, _memory, _databases.Select(database => (database.Index, database.Contents)), inParts);
        if (!snapshot.IsFinished)
        {
            _snapshots.Add(snapshot);
        }

        return snapshot;
    }

    /// <summary>Adopts the hash seed of data about to be loaded. Returns false and changes nothing if the store has keys.</summary>
    public bool TryReseed(ulong hashSeed)
    {
        if (hashSeed == HashSeed)
        {
            return true;
        }

        if (_snapshots.Count > 0 || Array.Exists(_databases, database => database.Count > 0))
        {
            return false;
        }

        _hasher = new KeyHasher(hashSeed);
        HashSeed = hashSeed;
        Clear();
        return true;
    }

    /// <summary>Swaps the contents of two databases (SWAPDB). The <see cref="Database"/> objects keep their numbers.</summary>
    public void Swap(int a, int b)
    {
        CheckUndoIsClosed();
        var (first, second) = (_databases[a], _databases[b]);
        (first.Contents, second.Contents) = (second.Contents, first.Contents);
    }

    /// <summary>Replaces <see cref="Grouping"/>.</summary>
    public void Regroup(KeySlotGrouping grouping, KeyRecount recount)
    {
        foreach (var database in _databases)
        {
            if (recount == KeyRecount.None && database.Contents.Groups is { IsRecounting: false } kept)
            {
                kept.Grouping = grouping;
            }
            else if (recount == KeyRecount.InSlices && database.Count > 0)
            {
                database.Contents.Groups?.BeginRecount(grouping);
                IsRecounting = true;
            }
        }

        Grouping = grouping;
    }

    /// <summary>Counts some more keys after <see cref="Regroup"/>. Returns false if none were left.</summary>
    public bool RecountSome()
    {
        const int BucketsPerCall = 128;
        var contents = IsRecounting ? Array.Find(_databases, static database => database.Contents.Groups is { IsRecounting: true })?.Contents : null;
        for (var buckets = 0; buckets < BucketsPerCall && contents?.Groups is { IsRecounting: true } groups; buckets++)
        {
            groups.RecountBucket(contents.Table);
        }

        return IsRecounting = contents is not null;
    }

    /// <summary>
    /// Takes over all databases of another store after a full resynchronisation, and returns the old contents for the caller to free. The other store is empty
    /// afterwards.
    /// </summary>
    /// <exception cref="ArgumentException">The other store has another number of databases, or snapshots that are not finished.</exception>
    public MemoryPendingFree AdoptDetached(KeyValueStore other)
    {
        if (other.DatabaseCount != DatabaseCount)
        {
            throw new ArgumentException($"The other store has {other.DatabaseCount} databases, this one {DatabaseCount}.", nameof(other));
        }

        if (ReferenceEquals(other, this))
        {
            throw new ArgumentException("A store cannot adopt itself.", nameof(other));
        }

        if (other._snapshots.Count > 0)
        {
            throw new ArgumentException("The other store has snapshots that are not finished.", nameof(other));
        }

        var old = Detach();
        _memory = other._memory;
        _memory.Heap.Context = _heaps;
        for (var i = 0; i < DatabaseCount; i++)
        {
            _databases[i].Contents = other._databases[i].Contents;
            _databases[i].Contents.Limits = Limits;
            _databases[i].Contents.Group(Grouping);
        }

        other.CreateEmptyDatabases();
        (_hasher, HashSeed) = (other._hasher, other.HashSeed);
        ContinuesRedis88 = other.ContinuesRedis88;
        return old;
    }

    /// <summary>Removes all keys of all databases (FLUSHALL).</summary>
    public void Clear() => ClearDetached().Dispose();

    /// <summary>Removes all keys of all databases at once, whatever their number; the caller frees the memory (FLUSHALL ASYNC).</summary>
    public MemoryPendingFree ClearDetached()
    {
        CheckUndoIsClosed();
        var old = Detach();
        CreateEmptyDatabases();
        return old;
    }

    /// <summary>Frees part of the flushed keys and of the large values that were removed. Call it when idle. Returns whether more is left.</summary>
    /// <param name="budget">About how many elements may be freed; 1,000 take some tens of microseconds.</param>
    public bool ReclaimSome(int budget)
    {
        _memory.RemoveFlushedKeys(ref budget);
        _memory.Reclaimer.FreeSome(ref budget);
        return ReclaimCount > 0;
    }

    /// <summary>
    /// Removes some keys of flushed databases, and returns false if there were none. Their size is not known, so <see cref="ReclaimBytes"/> lacks it: call
    /// this before you evict a key or refuse a write.
    /// </summary>
    public bool RemoveFlushedKeys()
    {
        var budget = FlushedKeysPerCall;
        return _memory.RemoveFlushedKeys(ref budget);
    }

    /// <summary>Frees all of the store's memory, and aborts any unfinished snapshots.</summary>
    public void Dispose()
    {
        foreach (var snapshot in _snapshots)
        {
            snapshot.Free();
        }

        _snapshots.Clear();
        Detach().Dispose();
        foreach (var heap in _derivedHeaps)
        {
            heap.Dispose();
        }

        _derivedHeaps.Clear();
        _reserve.Dispose();
    }

    internal void Forget(StoreSnapshot snapshot) => _snapshots.Remove(snapshot);

    /// <inheritdoc cref="Database.ClearDetached"/>
    internal MemoryPendingFree? Flush(Database flushed)
    {
        CheckUndoIsClosed();
        if (Array.TrueForAll(_databases, database => database == flushed || database.Count == 0))
        {
            return ClearDetached();
        }

        if (flushed.Count > 0)
        {
            _memory.AddFlushed(flushed.Contents);
            flushed.Contents = CreateContents();
            RemoveFlushedKeys();
        }

        return null;
    }

    /// <summary>A heap for state that is derived from the keys, such as a search index. It counts in all figures of the store's memory.</summary>
    internal NativeHeap CreateDerivedHeap()
    {
        var heap = new NativeHeap(_heaps, _memory.IsGuarded);
        _derivedHeaps.Add(heap);
        return heap;
    }

    /// <summary>
    /// Frees a heap from <see cref="CreateDerivedHeap"/>, on a background thread if the store has one. The heap is excluded from the store's memory usage
    /// immediately.
    /// </summary>
    internal void FreeDerivedHeap(NativeHeap heap)
    {
        if (!_derivedHeaps.Remove(heap))
        {
            return;
        }

        heap.Context = new SharedHeapState(_heaps.Source);
        if (_heaps.BackgroundFree is { } free)
        {
            free(new MemoryPendingFree(heap));
        }
        else
        {
            heap.Dispose();
        }
    }

    /// <summary>Hands over the memory of all databases. The caller must give them new contents.</summary>
    private MemoryPendingFree Detach()
    {
        _memory.Detach();
        return new MemoryPendingFree(_memory, Array.ConvertAll(_databases, static database => database.Contents));
    }

    private void CheckUndoIsClosed() => Invariant.Check(!Undo.IsOpen, "No database is flushed or swapped in a run that may be undone.");

    private void CreateEmptyDatabases()
    {
        _memory = new StoreMemory(_heaps, _memory.IsGuarded);
        foreach (var database in _databases)
        {
            database.Contents = CreateContents();
        }
    }

    private DatabaseContents CreateContents()
    {
        var contents = new DatabaseContents(_hasher, Limits, _memory);
        contents.Group(Grouping);
        return contents;
    }
}
