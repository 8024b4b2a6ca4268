using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Expiry;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Keyspace;

/// <summary>
/// All that a database holds, in one piece, so that it can be swapped, handed over and freed without looking at its keys. It is freed when its owner
/// and every snapshot of it have disposed it.
/// </summary>
internal sealed unsafe class DatabaseContents : IDisposable
{
    private readonly TableRoot* _root;
    private int _owners = 1;

    public DatabaseContents(KeyHasher hasher, EncodingLimits limits, HeapContext heaps, bool guarded)
    {
        IsGuarded = guarded;
        Hasher = hasher;
        Limits = limits;
        Heap = new NativeHeap(heaps, guarded);
        _root = (TableRoot*)NativeMemory.AllocZeroed((nuint)sizeof(TableRoot));
        Table = new HashTable(_root, Heap, hasher);
        Expiry = new ExpiryIndex(Heap);
        ExpiringHashes = new ExpiringHashes(Heap, hasher);
        ExpiringProducers = new ExpiringHashes(Heap, hasher);
        Marks = new SnapshotMarks(Heap, hasher);
        Reclaimer = new Reclaimer(Heap);
    }

    public bool IsGuarded { get; }

    public KeyHasher Hasher { get; }

    /// <summary>Those of the store that the contents belong to.</summary>
    public EncodingLimits Limits { get; set; }

    public NativeHeap Heap { get; }

    /// <summary>How many keys are in each group; null: nobody asks.</summary>
    public GroupCounts? Groups { get; private set; }

    public HashTable Table { get; }

    public ExpiryIndex Expiry { get; }

    /// <summary>The hashes of which some fields expire.</summary>
    public ExpiringHashes ExpiringHashes { get; }

    /// <summary>The streams that have idempotent ids, in the order in which these expire.</summary>
    public ExpiringHashes ExpiringProducers { get; }

    /// <summary>All entries, each once, while nothing changes.</summary>
    public TableEnumerator Entries => new(_root);

    /// <summary>The snapshots that walk these contents.</summary>
    public SnapshotMarks Marks { get; }

    /// <summary>Values that were taken out and are not freed yet.</summary>
    public Reclaimer Reclaimer { get; }

    /// <summary>Bytes of native memory in use.</summary>
    public long UsedBytes => Heap.UsedBytes;

    /// <summary>Bytes of native memory taken from the operating system.</summary>
    public long ReservedBytes => Heap.ReservedBytes;

    /// <summary>Counts the keys by groups from now on, and those that are there.</summary>
    public void Group(KeyGrouping? grouping)
    {
        if (Groups?.Grouping == grouping)
            return;
        Groups = grouping is null ? null : new GroupCounts(grouping);
        for (var entries = Entries; Groups is not null && entries.MoveNext();)
            Groups.Add(entries.Current.Key);
    }

    /// <summary>Puts an entry into the table, in which its key must not be.</summary>
    public Slot Insert(ulong hash, EntryBlock entry)
    {
        var slot = Table.Insert(hash, entry);
        Groups?.Add(entry.Key);
        return slot;
    }

    /// <summary>Sets or ends the expiry of an entry that has room for one if it needs it.</summary>
    public void SetExpiry(EntryBlock entry, long expireAtMs)
    {
        var old = entry.ExpireAtMs;
        if (old == expireAtMs)
            return;
        if (expireAtMs == Database.NoExpiry)
            Expiry.Remove(entry);
        else if (old == Database.NoExpiry)
            Expiry.Add(entry, expireAtMs);
        else
            Expiry.Change(entry, expireAtMs);
    }

    /// <summary>Takes an entry out of the table and the expiry index, without freeing it.</summary>
    public void TakeOut(ulong hash, Slot slot)
    {
        var entry = slot.Entry;
        if (entry.ExpireAtMs != Database.NoExpiry)
            Expiry.Remove(entry);
        ForgetExpiringFields(entry);
        Groups?.Remove(entry.Key);
        Table.Remove(hash, slot);
    }

    /// <summary>A hash of which fields expire, or a stream with idempotent ids, has come to its key.</summary>
    public void NoteExpiringFields(EntryBlock entry)
    {
        if (entry.HasExpiringFields)
            ExpiringHashes.Set(entry.Key, new HashView(entry, Hasher).NextFieldExpiryMs);
        else if (ProducersRoot.HasProducers(entry))
            ExpiringProducers.Set(entry.Key, ProducersRoot.NextExpiryMs(entry));
    }

    /// <summary>To be called before an entry loses its key.</summary>
    public void ForgetExpiringFields(EntryBlock entry)
    {
        if (entry.HasExpiringFields)
            ExpiringHashes.Remove(entry.Key);
        else if (ProducersRoot.HasProducers(entry))
            ExpiringProducers.Remove(entry.Key);
    }

    /// <summary>One more must dispose the contents before they are freed.</summary>
    public void Retain() => Interlocked.Increment(ref _owners);

    public void Dispose()
    {
        // The owner may do it on a thread of its own, beside that of a snapshot.
        if (Interlocked.Decrement(ref _owners) != 0)
            return;
        Expiry.Dispose();
        Heap.Dispose();
        ExpiringHashes.Dispose();
        ExpiringProducers.Dispose();
        NativeMemory.Free(_root);
    }
}
