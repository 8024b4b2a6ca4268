using System.Runtime.InteropServices;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace.Expiry;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Keyspace.Values.Streams;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace;

/// <summary>
/// Holds all data of one database, so that it can be swapped, transferred or flushed as a whole without visiting its keys. It releases its
/// <see cref="StoreMemory"/> once the owner and all snapshots have disposed it.
/// </summary>
internal sealed unsafe class DatabaseContents : IDisposable
{
    private const int FlushedKeysPerStepMax = 32;

    private readonly HashTableHeader* _root;
    private object[] _moduleIndexes = [];
    private int _owners = 1;
    private ulong _flushCursor;

    public DatabaseContents(KeyHasher hasher, EncodingLimits limits, StoreMemory memory)
    {
        memory.Retain();
        Memory = memory;
        Hasher = hasher;
        Limits = limits;
        Heap = memory.Heap;
        _root = (HashTableHeader*)NativeMemory.AllocZeroed((nuint)sizeof(HashTableHeader));
        Table = new HashTable(_root, Heap, hasher);
        Expiry = new ExpiryIndex(Heap);
        ExpiringHashes = new ExpiringHashes(Heap, hasher);
        ExpiringProducers = new ExpiringHashes(Heap, hasher);
        Marks = new RunningSnapshotRegistry(Heap, hasher);
    }

    public StoreMemory Memory { get; }

    public KeyHasher Hasher { get; }

    /// <summary>The owning store's size limits up to which collections keep a compact encoding such as listpack.</summary>
    public EncodingLimits Limits { get; set; }

    public NativeHeap Heap { get; }

    /// <summary>The number of keys in each key group (hash slot); null if the store has no grouping.</summary>
    public SlotKeyCounts? Groups { get; private set; }

    public HashTable Table { get; }

    public ExpiryIndex Expiry { get; }

    /// <summary>The keys that may be evicted; null unless prefixes are protected.</summary>
    public EvictableKeyIndex? Evictable { get; set; }

    /// <summary>The hashes with expiring fields.</summary>
    public ExpiringHashes ExpiringHashes { get; }

    /// <summary>The streams that store deduplication ids of idempotent XADD, ordered by when these ids expire.</summary>
    public ExpiringHashes ExpiringProducers { get; }

    /// <summary>Enumerates each entry of the database once. The database must not change meanwhile.</summary>
    public TableEnumerator Entries => new(_root);

    /// <summary>The snapshots that are iterating over this database's contents.</summary>
    public RunningSnapshotRegistry Marks { get; }

    /// <inheritdoc cref="SharedHeapState.Undo"/>
    public UndoLog? Undo => Heap.Context.Undo;

    /// <inheritdoc cref="StoreMemory.Reclaimer"/>
    public ValueReclaimer Reclaimer => Memory.Reclaimer;

    /// <summary>Starts counting the database's keys per hash slot, including the existing keys. A null argument stops the counting.</summary>
    public void Group(KeySlotGrouping? grouping)
    {
        if (Groups?.FinalGrouping == grouping)
        {
            return;
        }

        Groups = grouping is null ? null : new SlotKeyCounts(grouping);
        for (var entries = Entries; Groups is not null && entries.MoveNext();)
        {
            Groups.Add(entries.Current.Key);
        }
    }

    /// <summary>Inserts an entry whose key is not yet in the table.</summary>
    public HashTablePosition Insert(ulong hash, KeyValueMemoryBlock entry)
    {
        var slot = Table.Insert(hash, entry);
        Groups?.Add(entry.Key, hash);
        Evictable?.Add(entry);
        return slot;
    }

    /// <summary>Sets or clears an entry's expiry. To set one, the entry's block must have been allocated with room for an expiry time.</summary>
    public void SetExpiry(KeyValueMemoryBlock entry, long expireAtMs)
    {
        var old = entry.ExpireAtMs;
        if (old == expireAtMs)
        {
            return;
        }

        if (expireAtMs == Database.NoExpiry)
        {
            Expiry.Remove(entry);
            Evictable?.ExpiryAddedOrRemoved(entry);
        }
        else if (old == Database.NoExpiry)
        {
            Expiry.Add(entry, expireAtMs);
            Evictable?.ExpiryAddedOrRemoved(entry);
        }
        else
        {
            Expiry.Change(entry, expireAtMs);
        }
    }

    /// <summary>Removes a key's entry from the database's hash table and expiry index, without freeing its memory.</summary>
    public void TakeOut(ulong hash, HashTablePosition slot)
    {
        var entry = slot.Entry;
        if (entry.ExpireAtMs != Database.NoExpiry)
        {
            Expiry.Remove(entry);
        }

        RemoveFromIndexes(entry);
        Evictable?.Remove(entry);
        Groups?.Remove(entry.Key, hash);
        Table.Remove(hash, slot);
    }

    /// <summary>Removes the keys of one bucket of a flushed database as DEL would, so that running snapshots still get them. Returns how many.</summary>
    public int RemoveSomeFlushedKeys()
    {
        var found = new FoundEntries { Addresses = stackalloc nint[FlushedKeysPerStepMax] };
        var next = TableIteration.Scan(Table, _flushCursor, ref found, static (ref FoundEntries it, KeyValueEntry entry) => it.Add(entry.Block));
        foreach (var address in found.Addresses[..found.Count])
        {
            var entry = new KeyValueMemoryBlock((byte*)address);
            var hash = Table.Hash(entry.Key);
            Table.Step();
            Marks.BeforeChange(entry);
            TakeOut(hash, Table.Find(entry, hash));
            Heap.CountReclaims(-1);
            Reclaimer.Free(entry);
        }

        _flushCursor = found.Count == FlushedKeysPerStepMax ? _flushCursor : next;
        return found.Count;
    }

    /// <summary>The index of a module's type; null if it has never been needed.</summary>
    public T? FindIndex<T>()
        where T : class => (T?)Array.Find(_moduleIndexes, static index => index is T);

    /// <summary>The index of a module's type, which is created on first use.</summary>
    public T IndexOf<T>()
        where T : class, new()
    {
        if (FindIndex<T>() is not { } index)
        {
            _moduleIndexes = [.. _moduleIndexes, index = new T()];
        }

        return index;
    }

    /// <summary>Adds a newly stored entry to the index of its kind: hashes with expiring fields, streams with idempotent ids, or a module's type.</summary>
    public void AddToIndexes(KeyValueMemoryBlock entry)
    {
        if (entry.HasExpiringFields)
        {
            ExpiringHashes.Set(entry.Key, new HashView(entry, Hasher).NextFieldExpiryMs);
        }
        else if (IdempotentProducersHeader.HasProducers(entry))
        {
            ExpiringProducers.Set(entry.Key, IdempotentProducersHeader.NextExpiryMs(entry));
        }
        else if (entry.Type > DataType.Stream)
        {
            (ValueTypeRegistry.Of(entry.Type) as IIndexedValueOperations)?.AddToIndex(this, entry);
        }
    }

    /// <summary>Undoes <see cref="AddToIndexes"/>. Call this before the key is removed or renamed.</summary>
    public void RemoveFromIndexes(KeyValueMemoryBlock entry)
    {
        if (entry.HasExpiringFields)
        {
            ExpiringHashes.Remove(entry.Key);
        }
        else if (IdempotentProducersHeader.HasProducers(entry))
        {
            ExpiringProducers.Remove(entry.Key);
        }
        else if (entry.Type > DataType.Stream)
        {
            (ValueTypeRegistry.Of(entry.Type) as IIndexedValueOperations)?.RemoveFromIndex(this, entry);
        }
    }

    /// <summary>Adds a reference to the database's contents, which needs its own call to <see cref="Dispose"/>.</summary>
    public void Retain() => Interlocked.Increment(ref _owners);

    public void Dispose()
    {
        // Decrement the reference count atomically, because the database and a snapshot may release these contents at the same time on different threads.
        if (Interlocked.Decrement(ref _owners) != 0)
        {
            return;
        }

        Evictable?.FreeRoot();
        ExpiringHashes.Dispose();
        ExpiringProducers.Dispose();
        NativeMemory.Free(_root);
        Memory.Release();
    }

    private ref struct FoundEntries
    {
        public Span<nint> Addresses;
        public int Count;

        public void Add(KeyValueMemoryBlock entry)
        {
            if (Count < Addresses.Length)
            {
                Addresses[Count++] = (nint)entry.Address;
            }
        }
    }
}
