using System.Diagnostics;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>
/// A sorted set that a command builds as its result, in the database's memory, and may store under a key when it is complete. Until then it uses the large
/// encoding whatever its size, as in Redis, because the compact encoding cannot hold the score -0. The creator disposes it.
/// </summary>
public readonly unsafe ref struct SortedSetBuilder
{
    private const byte AnyTag = 1;

    private readonly Database _database;
    private readonly DatabaseContents _contents;

    // A temporary hash table bucket that holds the address of the sorted set being built, which has no key in the database yet. The address is updated when the
    // set moves in memory, and cleared once the set is stored under a key. All copies of this struct share the bucket.
    private readonly HashTableBucket* _bucket;
    private readonly byte _bucketClass;

    internal SortedSetBuilder(Database database)
    {
        _database = database;
        _contents = database.Contents;
        var root = default(LargeSortedSetHeader);
        var block = KeyValueMemoryBlock.Create(_contents.Heap, [], sizeof(LargeSortedSetHeader), sizeof(LargeSortedSetHeader), expirySpace: false);
        block.SetTypeAndLayout(DataType.ZSet, ValueLayout.Structured);
        new ReadOnlySpan<byte>(&root, sizeof(LargeSortedSetHeader)).CopyTo(block.Value);
        _bucket = (HashTableBucket*)_contents.Heap.Allocate(HashTableBucket.Size, out _bucketClass);
        *_bucket = default;
        _bucket->Set(0, AnyTag, block.Address);
    }

    /// <summary>An editor for the sorted set being built.</summary>
    public SortedSetEditor Editor => new(new StoredValueHandle(_contents, Slot));

    /// <summary>A read-only view of the sorted set being built.</summary>
    public SortedSetView View => Editor.View;

    private HashTablePosition Slot => new(_bucket, 0);

    private bool IsStored => _bucket->Count == 0;

    /// <summary>Begins to fill the empty set with at least <paramref name="countMin"/> members in any order.</summary>
    public UnorderedSortedSet BeginUnordered(long countMin) =>
        new((LargeSortedSetHeader*)Slot.Entry.ValueAddress, _contents.Heap, _contents.Hasher, countMin);

    /// <summary>Stores this sorted set under a key, replacing any value and expiry. The builder is empty afterwards.</summary>
    public void Store(ReadOnlySpan<byte> key)
    {
        Debug.Assert(!IsStored && ReferenceEquals(_contents, _database.Contents) && View.Count > 0);
        _database.RemoveToReplace(key);
        if (FitsPacked())
        {
            var packed = _database.CreateSortedSet(key);
            Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
            foreach (var element in View)
            {
                packed.Append(element.Member.AsBytes(scratch), element.Score);
            }

            return;
        }

        // Move the large sorted set to the key by copying only its header. The key's value then owns the memory blocks that the header points to.
        var block = Slot.Entry;
        _database.Create(key, DataType.ZSet, block.Layout, block.Value);
        block.FreeBlocks(_contents.Heap);
        _bucket->Clear(0);
    }

    /// <summary>Frees the sorted set that was being built, unless it was stored under a key. A large set is freed incrementally.</summary>
    public void Dispose()
    {
        if (!IsStored)
        {
            _contents.Reclaimer.Free(Slot.Entry);
        }

        _contents.Heap.Free((byte*)_bucket, _bucketClass);
    }

    private bool FitsPacked()
    {
        if (View.Count > _contents.Limits.ZsetMaxListpackEntries)
        {
            return false;
        }

        foreach (var element in View)
        {
            if (element.Member.Length > _contents.Limits.ZsetMaxListpackValue)
            {
                return false;
            }
        }

        return true;
    }
}
