using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Undo;

namespace AkkaKv.Keyspace.Values;

/// <summary>
/// A handle to a key's value, used to read its bytes, resize it or change its memory layout. A change may move the key's memory block, which invalidates spans
/// and addresses obtained earlier. The handle itself is valid until the database's hash table is changed by other means.
/// </summary>
internal readonly unsafe struct StoredValueHandle(DatabaseContents contents, HashTablePosition slot)
{
    // The maximum spare capacity of a growing string. As in Redis's sds, the string is allocated twice the size it needs, but at most one megabyte extra.
    private const int MaxHeadroom = 1024 * 1024;

    // A value with at most this many bytes of capacity always shrinks in place. A larger one does so only if it still fills at least half of its capacity.
    private const int NegligibleRoom = 128;

    // The divisor for the spare capacity of a listpack or other compactly encoded value: one that outgrows the slab allocator's largest block gets length /
    // divisor extra bytes.
    private const int PackedHeadroomDivisor = 8;

    /// <summary>The memory block that currently stores the key.</summary>
    public KeyValueMemoryBlock Block => slot.Entry;

    /// <summary>The current keyspace entry that holds this value and its key.</summary>
    public KeyValueEntry Entry => new(slot);

    /// <summary>The native heap from which a large value's data structure allocates its memory.</summary>
    public NativeHeap Heap => contents.Heap;

    /// <summary>The reclaimer that frees the memory of large values incrementally.</summary>
    public ValueReclaimer Reclaimer => contents.Reclaimer;

    /// <summary>The hash function for the tables of large values.</summary>
    public KeyHasher Hasher => contents.Hasher;

    /// <summary>The size limits up to which values keep a compact encoding.</summary>
    public EncodingLimits Limits => contents.Limits;

    /// <summary>The index of hashes with expiring fields.</summary>
    public Expiry.ExpiringHashes ExpiringHashes => contents.ExpiringHashes;

    /// <summary>The index of the streams that track idempotent XADD ids, which is used to expire those ids.</summary>
    public Expiry.ExpiringHashes ExpiringProducers => contents.ExpiringProducers;

    /// <summary>The value's memory layout.</summary>
    public ValueLayout Layout => Block.Layout;

    /// <summary>The bytes stored with the key: the whole value if it has a compact encoding, otherwise the header of its large data structure.</summary>
    public Span<byte> Bytes => Block.Value;

    /// <summary>The address of the bytes stored with the key: a compactly encoded value, or the header of a large data structure.</summary>
    public byte* Address => Block.ValueAddress;

    /// <summary>
    /// Call before each change: saves the current value for snapshots and for the undo log. Only afterwards is the value's memory safe to write.
    /// </summary>
    public void BeginChange()
    {
        var entry = Block;
        contents.Marks.BeforeChange(entry);
        Heap.FlatValues.BeforeChange(entry);
        contents.Undo?.BeforeChange(contents, entry);
    }

    /// <summary>
    /// Like <see cref="BeginChange"/>, but the undo log does not copy a value of several blocks. If it is returned, the caller records what it changes.
    /// </summary>
    public UndoLog? BeginPartialChange() => BeginPartialChange(Block.IsStructured);

    /// <summary>The same, for a type that can also record parts of one long block.</summary>
    public UndoLog? BeginPartialChange(bool isLarge)
    {
        var entry = Block;
        contents.Marks.BeforeChange(entry);
        Heap.FlatValues.BeforeChange(entry);
        return contents.Undo?.BeforePartialChange(contents, entry, isLarge);
    }

    /// <summary>
    /// Resizes the value to <paramref name="length"/> bytes and returns it. Existing bytes are kept up to that length; added bytes are undefined. A growing
    /// string gets spare capacity as in Redis. A compactly encoded value gets an extra eighth only once it outgrows the slab allocator's largest block.
    /// </summary>
    public Span<byte> Resize(int length)
    {
        var entry = Block;
        var oldLength = entry.ValueLength;
        if (length == oldLength || (length <= entry.ValueCapacity && (length > oldLength || ShouldShrinkInPlace(entry, length))))
        {
            entry.SetValueLength(length);
            return entry.Value;
        }

        // Add spare capacity only up to the maximum value length, but never allocate less than requested: field expiries may make a listpack-encoded hash
        // slightly longer than that maximum.
        var capacity = length < oldLength ? length : Math.Max(length, Math.Min(length + Headroom(entry, length), KeyValueMemoryBlock.MaxLength));
        if (entry.IsOutlined && capacity > SizeClasses.MaxSize)
        {
            entry.ResizeOutlined(Heap, capacity);
            entry.SetValueLength(length);
            return entry.Value;
        }

        var successor = KeyValueMemoryBlock.Create(Heap, entry.Key, length, capacity, entry.HasExpiry);
        successor.CopyMetadataFrom(entry);
        entry.Value[..Math.Min(oldLength, length)].CopyTo(successor.Value);
        Replace(successor);
        entry.FreeBlocks(Heap);
        return successor.Value;
    }

    /// <summary>
    /// Replaces the value's memory layout and content. The old value's bytes are freed, but not the allocations that they point to; the caller must reuse those
    /// in the new value or free them.
    /// </summary>
    /// <param name="layout">The value's new memory layout.</param>
    /// <param name="content">The value's new bytes, which must not point into the old value.</param>
    public void Convert(ValueLayout layout, ReadOnlySpan<byte> content)
    {
        var entry = Block;
        var successor = KeyValueMemoryBlock.Create(Heap, entry.Key, content.Length, content.Length, entry.HasExpiry);
        successor.CopyMetadataFrom(entry);
        successor.SetTypeAndLayout(entry.Type, layout);
        content.CopyTo(successor.Value);
        Replace(successor);
        entry.FreeBlocks(Heap);
    }

    /// <summary>
    /// Replaces the memory block that stores the key and its value. The key keeps its expiry if the new block has room for one, and loses it otherwise.
    /// </summary>
    public void Replace(KeyValueMemoryBlock successor)
    {
        var old = Block;
        if (old.HasExpiry)
        {
            if (successor.HasExpirySpace)
            {
                contents.Expiry.Replace(old, successor);
            }
            else
            {
                contents.Expiry.Remove(old);
            }
        }

        slot.Bucket->SetAddress(slot.Index, successor.Address);
        contents.Evictable?.Replace(old, successor);
        if (successor.IsStructured)
        {
            Heap.Walks.Moved(successor);
        }
    }

    /// <summary>Moves the memory block that stores the key and its value to a fuller heap page, to reduce fragmentation. The content does not change.</summary>
    public void Relocate()
    {
        var old = Block;
        var (expireAtMs, sizeClass) = (old.ExpireAtMs, old.SizeClass);
        if (expireAtMs == Database.NoExpiry)
        {
            slot.Bucket->SetAddress(slot.Index, Heap.Move(old.Address, sizeClass));
        }
        else
        {
            var position = old.ExpiryPosition;
            slot.Bucket->SetAddress(slot.Index, Heap.Move(old.Address, sizeClass));
            contents.Expiry.Moved(position, Block);
        }

        contents.Evictable?.Replace(old, Block);
        if (Block.IsStructured)
        {
            Heap.Walks.Moved(Block);
        }
    }

    /// <summary>Whether a value that shrinks to the given length should stay in its current memory block, because little space would be wasted.</summary>
    public static bool ShouldShrinkInPlace(KeyValueMemoryBlock entry, int length)
    {
        var room = entry.ValueCapacity;
        return length <= room && (room <= NegligibleRoom || length >= room / 2);
    }

    private static long Headroom(KeyValueMemoryBlock entry, int length)
    {
        if (entry.Type == DataType.String)
        {
            return Math.Min(length, MaxHeadroom);
        }

        return length <= SizeClasses.MaxSize ? 0 : length / PackedHeadroomDivisor;
    }
}
