using System.Diagnostics;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Sets;

/// <summary>
/// A set not yet stored under a key, in the memory of its database: the result of an operation on sets, which may be stored when it is complete. The creator
/// disposes it.
/// </summary>
public unsafe ref struct SetBuilder
{
    private const byte AnyTag = 1;

    private readonly Database _database;
    private readonly DatabaseContents _contents;

    // A stand-in hash table bucket that points to the set being built, which is not yet in the database. Code that reallocates the set stores the new address
    // here, as it would in a real bucket.
    private readonly HashTableBucket* _bucket;
    private readonly byte _bucketClass;
    private bool _isStored;

    internal SetBuilder(Database database)
    {
        _database = database;
        _contents = database.Contents;
        Span<byte> empty = stackalloc byte[Intset.EmptySize];
        Intset.Initialize(empty);
        var block = KeyValueMemoryBlock.Create(_contents.Heap, [], empty.Length, empty.Length, expirySpace: false);
        block.SetTypeAndLayout(DataType.Set, ValueLayout.Integers);
        empty.CopyTo(block.Value);
        _bucket = (HashTableBucket*)_contents.Heap.Allocate(HashTableBucket.Size, out _bucketClass);
        *_bucket = default;
        _bucket->Set(0, AnyTag, block.Address);
    }

    /// <summary>An editor for the set being built.</summary>
    public readonly SetEditor Editor => new(new StoredValueHandle(_contents, Slot));

    /// <summary>A read-only view of the set being built.</summary>
    public readonly SetView View => Editor.View;

    private readonly HashTablePosition Slot => new(_bucket, 0);

    /// <summary>Stores this set under a key, replacing any value and expiry. The builder is empty afterwards.</summary>
    public void Store(ReadOnlySpan<byte> key)
    {
        Debug.Assert(!_isStored && ReferenceEquals(_contents, _database.Contents) && View.Count > 0);
        _database.RemoveToReplace(key);
        var block = Slot.Entry;

        // For a large set, only the header is copied into the new entry, which thereby takes ownership of the memory that holds the members.
        _database.Create(key, DataType.Set, block.Layout, block.Value);
        block.FreeBlocks(_contents.Heap);
        _isStored = true;
    }

    /// <summary>Frees the set being built, unless it was stored under a key. A large set is freed incrementally.</summary>
    public void Dispose()
    {
        if (!_isStored)
        {
            _contents.Reclaimer.Free(Slot.Entry);
        }

        _contents.Heap.Free((byte*)_bucket, _bucketClass);
    }
}
