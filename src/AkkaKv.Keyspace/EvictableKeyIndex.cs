using System.Runtime.InteropServices;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace;

/// <summary>
/// A second hash table over those keys of a database that may be evicted while some prefixes are protected. Eviction samples from it, so its cost does not
/// depend on the share of protected keys, and it knows at once when none is left.
/// </summary>
/// <remarks>
/// The table holds the addresses of the database's own blocks, in about 10 bytes a key, so <see cref="DatabaseContents"/> reports every block that comes, goes
/// or moves. Keys that were there before the index are added by <see cref="AddSomeExisting"/>. Until then it lacks keys, but never has a wrong one.
/// </remarks>
public sealed unsafe class EvictableKeyIndex
{
    // About 200 keys, which take some tens of microseconds.
    private const int BucketsPerStep = 32;

    private readonly HashTableHeader* _root = (HashTableHeader*)NativeMemory.AllocZeroed((nuint)sizeof(HashTableHeader));
    private readonly DatabaseContents _contents;
    private readonly HashTable _table;
    private readonly EvictionProtection _rules;
    private readonly bool _onlyExpiring;
    private ulong _cursor;

    internal EvictableKeyIndex(DatabaseContents contents, EvictionProtection rules, bool onlyExpiring)
    {
        (_contents, _rules, _onlyExpiring) = (contents, rules, onlyExpiring);

        // A scan yields keys in the order of their hashes. With the same hash function, they would pile up in a few buckets of this table while it is small.
        _table = new HashTable(_root, contents.Heap, new KeyHasher(contents.Hasher.Hash("evictable"u8)));
    }

    /// <summary>The number of keys in the index.</summary>
    public long Count => _table.Count;

    /// <summary>Whether the index has all keys that may be evicted.</summary>
    public bool IsComplete { get; private set; }

    /// <inheritdoc cref="Database.RandomEntry"/>
    public KeyValueEntry RandomEntry(ulong random) => Count == 0 ? default : new KeyValueEntry(TableIteration.Random(_table, random).Entry);

    /// <summary>Looks at a few more of the keys that are older than the index.</summary>
    public void AddSomeExisting()
    {
        var self = this;
        for (var i = 0; i < BucketsPerStep && !IsComplete; i++)
        {
            _cursor = TableIteration.Scan(_contents.Table, _cursor, ref self, static (ref EvictableKeyIndex it, KeyValueEntry entry) => it.Add(entry.Block));
            IsComplete = _cursor == 0;
        }
    }

    internal bool IsFor(EvictionProtection rules, bool onlyExpiring) => ReferenceEquals(rules, _rules) && onlyExpiring == _onlyExpiring;

    /// <summary>Adds an entry of the database, if it may be evicted and is not in the index yet.</summary>
    internal void Add(KeyValueMemoryBlock entry)
    {
        if ((_onlyExpiring && !entry.HasExpiry) || _rules.CoversName(entry.Key))
        {
            return;
        }

        var hash = _table.Hash(entry.Key);
        try
        {
            _table.Step();
            if (!_table.Find(entry, hash).Exists)
            {
                _table.Insert(hash, entry);
            }
        }
        catch (OutOfMemoryException)
        {
            // The write has happened and must not fail halfway. The key is then merely never chosen for eviction.
        }
    }

    /// <summary>Removes an entry, if the index has it. Call it before the block is freed.</summary>
    internal void Remove(KeyValueMemoryBlock entry)
    {
        if (Count == 0 || _rules.CoversName(entry.Key))
        {
            return;
        }

        var hash = _table.Hash(entry.Key);
        _table.Step();
        if (_table.Find(entry, hash) is { Exists: true } slot)
        {
            _table.Remove(hash, slot);
        }
    }

    /// <summary>Follows a key into another block. The old one is not read, so it may have been freed.</summary>
    internal void Replace(KeyValueMemoryBlock old, KeyValueMemoryBlock successor)
    {
        if (Count == 0 || _rules.CoversName(successor.Key) || _table.Find(old, _table.Hash(successor.Key)) is not { Exists: true } slot)
        {
            return;
        }

        slot.Bucket->SetAddress(slot.Index, successor.Address);
        if (_onlyExpiring && !successor.HasExpiry)
        {
            Remove(successor);
        }
    }

    /// <summary>Called after a key has got its first expiry, or lost it.</summary>
    internal void ExpiryAddedOrRemoved(KeyValueMemoryBlock entry)
    {
        if (_onlyExpiring && entry.HasExpiry)
        {
            Add(entry);
        }
        else if (_onlyExpiring)
        {
            Remove(entry);
        }
    }

    /// <summary>Moves some buckets out of sparse pages, and returns the next cursor.</summary>
    internal ulong CompactSome(NativeHeap heap, ulong cursor) => TableCompaction.CompactBuckets(_table, heap, cursor);

    /// <summary>Frees the index of a database that lives on.</summary>
    internal void Free()
    {
        var budget = int.MaxValue;
        while (!_table.FreeSome(static (_, _) => { }, ref budget))
        {
            budget = int.MaxValue;
        }

        FreeRoot();
    }

    /// <summary>Frees what is not in the database's heap.</summary>
    internal void FreeRoot() => NativeMemory.Free(_root);
}
