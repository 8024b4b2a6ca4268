using System.Diagnostics;
using System.Runtime.CompilerServices;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Strings;

namespace AkkaKv.Keyspace;

/// <summary>
/// One database: keys, values, expiries and iteration over them. It never reads a clock: an expired key stays until the caller removes it. Finding, overwriting
/// and removing keys allocates nothing on the managed heap.
/// </summary>
/// <remarks>
/// Every method that changes the database invalidates the entries and spans returned earlier. Spans of its own entries may be passed to it as arguments.
/// <see cref="KeyMoveAndCopy"/> renames, moves and copies keys.
/// </remarks>
public sealed class Database
{
    /// <summary>The expiry time of a key that has none.</summary>
    public const long NoExpiry = -1;

    /// <summary>Longest key and longest string value, in bytes.</summary>
    public const int MaxLength = KeyValueMemoryBlock.MaxLength;

    // Values smaller than this many bytes are freed at once, which is cheaper than handing them to another thread.
    private const int BackgroundFreeBytesMin = 64 * 1024;

    private readonly KeyValueStore _store;
    private readonly MemoryCompaction _compaction;
    private KeyValueMemoryBlock[] _expired = [];
    private DataType? _replaced;

    internal Database(KeyValueStore store, int index, DatabaseContents contents)
    {
        _store = store;
        Index = index;
        Contents = contents;
        _compaction = new MemoryCompaction(this);
    }

    /// <summary>The number of the database in its store.</summary>
    public int Index { get; }

    /// <summary>The number of keys, including expired keys that have not been removed yet.</summary>
    public long Count => Table.Count;

    /// <summary>The number of keys in one group (hash slot) of the store's <see cref="KeyValueStore.Grouping"/>; 0 if the store has no grouping.</summary>
    public long CountOfGroup(int group) => Contents.Groups?[group] ?? 0;

    /// <summary>Whether a group may have keys. Unlike its count, this can be relied on while the store <see cref="KeyValueStore.IsRecounting"/>.</summary>
    public bool MayHaveKeysOf(int group) => Contents.Groups is { IsRecounting: true } || CountOfGroup(group) > 0;

    /// <summary>Number of keys that have an expiry.</summary>
    public long ExpiringCount => Contents.Expiry.Count;

    /// <summary>When the next key expires, Unix milliseconds, or <see cref="NoExpiry"/>.</summary>
    public long NextExpireAtMs => ExpiringCount == 0 ? NoExpiry : Contents.Expiry.NextExpireAtMs;

    /// <summary>Number of hashes of which at least one field expires.</summary>
    public long ExpiringHashCount => Contents.ExpiringHashes.Count;

    /// <summary>When the next field of any hash expires, Unix milliseconds, or <see cref="NoExpiry"/>.</summary>
    public long NextFieldExpiryMs => Contents.ExpiringHashes.NextExpiryMs;

    /// <summary>The key of the hash whose field expires next. Read it only if some hash has an expiring field.</summary>
    public ReadOnlySpan<byte> NextExpiringHash => Contents.ExpiringHashes.NextKey;

    /// <summary>
    /// The size in bytes of the bucket arrays of the database's hash table. It excludes overflow buckets, which add about an eighth and are counted as data
    /// memory.
    /// </summary>
    public long TableMemory => Contents.Table.ArrayBytes;

    /// <summary>Bytes of the index of expiries.</summary>
    public long ExpiryMemory => Contents.Expiry.Bytes + Contents.ExpiringHashes.Bytes + Contents.ExpiringProducers.Bytes;

    /// <summary>The number of memory blocks that <see cref="Compact"/> has moved.</summary>
    public long CompactionMoves => _compaction.Moved;

    /// <summary>The number of memory blocks that <see cref="Compact"/> has examined and not moved.</summary>
    public long CompactionMisses => _compaction.Kept;

    /// <summary>Whether the hash table is being resized. Each change moves a few buckets.</summary>
    public bool IsResizing => Table.IsResizing;

    /// <summary>Raised for each new key, before its value is complete. Overwriting a value does not raise it; a rename raises it for the new name.</summary>
    public event KeyAddedHandler? KeyAdded;

    /// <summary>
    /// Raised instead of <see cref="KeyAdded"/> when a key's value is replaced, that is, for the first key added after <see cref="RemoveToReplace"/>. The new
    /// value is not complete yet.
    /// </summary>
    public event KeyReplacedHandler? KeyReplaced;

    /// <summary>While true, adding a key does not raise <see cref="KeyAdded"/>. Used for keys that are hidden from clients.</summary>
    public bool SuppressesKeyAdded { get; set; }

    internal DatabaseContents Contents { get; set; }

    private HashTable Table => Contents.Table;

    private NativeHeap Heap => Contents.Heap;

    /// <summary>Finds a key, expired or not. If there is none, the result's <see cref="KeyValueEntry.Exists"/> is false.</summary>
    public KeyValueEntry Find(ReadOnlySpan<byte> key)
    {
        var table = Table;
        return new KeyValueEntry(table.Find(key, table.Hash(key)));
    }

    /// <summary>
    /// Sets a key to a string value, replacing any value, with an expiry or <see cref="NoExpiry"/>. An existing key keeps its LRU or LFU eviction data.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">Key or value is longer than <see cref="MaxLength"/>.</exception>
    public KeyValueEntry SetString(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, long expireAtMs)
    {
        CheckLength(key.Length);
        CheckLength(value.Length);
        var hash = Table.Hash(key);
        Table.Step();
        var slot = Table.Find(key, hash);
        var old = slot.Entry;
        var expires = expireAtMs != NoExpiry;
        if (slot.Exists)
        {
            Contents.Marks.BeforeChange(old);
        }

        if (expires)
        {
            Contents.Expiry.EnsureRoom();
        }

        var offered = value.Length >= LargeValueReceiveBuffer.LengthMin && Heap.Context.AdoptableBuffer is { } large && large.Holds(value) ? large : null;

        // The undo log can keep a long value's block, which is cheaper than a copy.
        if (offered is null && slot.Exists && old.Type == DataType.String && StoredValueHandle.ShouldShrinkInPlace(old, value.Length)
            && (old.HasExpirySpace || !expires)
            && !old.IsShared && !(old.IsOutlined && Contents.Undo is not null))
        {
            Contents.Undo?.BeforeChange(Contents, old);
            value.CopyTo(old.ValueRoom(value.Length));
            old.SetValueLength(value.Length);
            old.Form = StringEncodingHint.Plain;
            Contents.SetExpiry(old, expireAtMs);
            return new KeyValueEntry(slot);
        }

        KeyValueMemoryBlock entry;
        if (offered is not null)
        {
            entry = KeyValueMemoryBlock.CreateFromBuffer(Heap, key, offered, expires);
        }
        else
        {
            entry = KeyValueMemoryBlock.Create(Heap, key, value.Length, value.Length, expires);
            value.CopyTo(entry.Value);
        }

        if (slot.Exists)
        {
            entry.AccessClock = old.AccessClock;
            Overwrite(slot, entry);
        }
        else
        {
            slot = Add(hash, entry);
            RaiseKeyAdded(key);
        }

        Contents.SetExpiry(entry, expireAtMs);
        return new KeyValueEntry(slot);
    }

    /// <summary>
    /// Overwrites a key's string value in place, keeping its expiry and saving the second lookup that <see cref="SetString"/> would do. Returns false and
    /// changes nothing unless the old value is stored inline with the key and the new one suits that allocation's size. Entries returned earlier stay valid.
    /// </summary>
    public bool TryOverwriteString(KeyValueEntry entry, ReadOnlySpan<byte> value)
    {
        var block = entry.Block;
        if (block.IsNull || block.Type != DataType.String || block.IsOutlined || !StoredValueHandle.ShouldShrinkInPlace(block, value.Length))
        {
            return false;
        }

        Contents.Marks.BeforeChange(block);
        Contents.Undo?.BeforeChange(Contents, block);
        value.CopyTo(block.ValueRoom(value.Length));
        block.SetValueLength(value.Length);
        block.Form = StringEncodingHint.Plain;
        return true;
    }

    /// <summary>
    /// Shares the bytes of a large string value so that they stay readable after the key changes; null if the value is too small. The caller disposes the
    /// result.
    /// </summary>
    public unsafe CopyOnWriteStringReference? Share(KeyValueEntry entry)
    {
        var block = entry.Block;
        return block.ValueLength >= CopyOnWriteStringReference.LengthMin && block.IsOutlined
            ? new CopyOnWriteStringReference(LargeBlockHeader.Of(block.ValueAddress), block.ValueLength, Heap.Context.Source)
            : null;
    }

    /// <summary>
    /// Resizes a key's string value to <paramref name="length"/> bytes, creating the key if needed, and returns the value for writing. Existing bytes and the
    /// expiry are kept; added bytes are zero. The form becomes <see cref="StringEncodingHint.Raw"/>. If <paramref name="written"/> is given, the caller
    /// changes no other existing byte, so the undo log need not copy the whole string.
    /// </summary>
    /// <exception cref="InvalidOperationException">The value is not a string.</exception>
    /// <exception cref="ArgumentOutOfRangeException">Key or value is longer than <see cref="MaxLength"/>.</exception>
    public Span<byte> ResizeString(ReadOnlySpan<byte> key, int length, Range? written = null)
    {
        CheckLength(key.Length);
        CheckLength(length);
        var hash = Table.Hash(key);
        Table.Step();
        var slot = Table.Find(key, hash);
        KeyValueMemoryBlock entry;
        var oldLength = 0;
        if (!slot.Exists)
        {
            entry = KeyValueMemoryBlock.Create(Heap, key, length, length, expirySpace: false);
            Add(hash, entry);
            RaiseKeyAdded(key);
        }
        else
        {
            entry = slot.Entry;
            if (entry.Type != DataType.String)
            {
                throw new InvalidOperationException("The key holds no string.");
            }

            Contents.Marks.BeforeChange(entry);
            StringUndo.Save(Contents, entry, length < entry.ValueLength ? null : written);
            entry.EndSharing(Heap);
            oldLength = entry.ValueLength;
            var location = new StoredValueHandle(Contents, slot);
            location.Resize(length);
            entry = location.Block;
        }

        entry.Form = StringEncodingHint.Raw;
        var value = entry.Value;
        if (length > oldLength)
        {
            value[oldLength..].Clear();
        }

        return value;
    }

    /// <summary>Adds a range to the bytes that the caller of <see cref="ResizeString"/> may change.</summary>
    public void BeforeStringWrite(ReadOnlySpan<byte> key, Range written)
    {
        if (Contents.Undo is not null)
        {
            StringUndo.Save(Contents, Find(key).Block, written);
        }
    }

    /// <summary>Removes a key. False if there is none.</summary>
    public bool Remove(ReadOnlySpan<byte> key)
    {
        var removed = Unlink(key, out var remains);
        remains?.Dispose();
        return removed;
    }

    /// <summary>Removes a key, if it exists, that is about to get a new value. The next key added then counts as replaced.</summary>
    public void RemoveToReplace(ReadOnlySpan<byte> key)
    {
        var entry = Find(key);
        DataType? type = entry.Exists ? entry.Type : null;
        Remove(key);
        _replaced = type;
    }

    /// <summary>Removes a key like <see cref="Remove"/>, but leaves freeing a large value to the caller (UNLINK).</summary>
    /// <param name="key">The key to remove.</param>
    /// <param name="remains">Receives the removed value's memory if the caller must free it; null if there is nothing to free.</param>
    public unsafe bool Unlink(ReadOnlySpan<byte> key, out MemoryPendingFree? remains)
    {
        remains = null;
        var hash = Table.Hash(key);
        Table.Step();
        var slot = Table.Find(key, hash);
        if (!slot.Exists)
        {
            return false;
        }

        var entry = slot.Entry;
        Contents.Marks.BeforeChange(entry);
        var isKept = Contents.Undo?.TryKeep(Contents, entry) == true;
        Contents.TakeOut(hash, slot);
        if (isKept)
        {
            return true;
        }

        if (entry.IsOutlined && entry.ValueCapacity >= BackgroundFreeBytesMin)
        {
            remains = new MemoryPendingFree(Heap.DetachLarge(entry.ValueAddress), Heap.Context.Source, keys: 1);
            entry.FreeHead(Heap);
        }
        else
        {
            Contents.Reclaimer.Free(entry);
        }

        return true;
    }

    /// <summary>
    /// Sets when a key expires, Unix milliseconds, or takes its expiry away with <see cref="NoExpiry"/>. False if there is no such key.
    /// </summary>
    public bool SetExpiry(ReadOnlySpan<byte> key, long expireAtMs)
    {
        var hash = Table.Hash(key);
        Table.Step();
        var slot = Table.Find(key, hash);
        if (!slot.Exists)
        {
            return false;
        }

        var entry = slot.Entry;
        Contents.Marks.BeforeChange(entry);
        Contents.Undo?.BeforeExpiryChange(Contents, entry);
        if (expireAtMs != NoExpiry)
        {
            Contents.Expiry.EnsureRoom();
        }

        if (expireAtMs != NoExpiry && !entry.HasExpirySpace)
        {
            var old = entry;
            entry = old.CreateReplacement(Heap, old.Key, expirySpace: true);
            Replace(slot, entry);
            old.FreeHead(Heap);
        }

        Contents.SetExpiry(entry, expireAtMs);
        return true;
    }

    /// <summary>Picks a random key, each about equally likely; the entry is absent if the database is empty.</summary>
    /// <param name="random">64 random bits that select the key.</param>
    public KeyValueEntry RandomEntry(ulong random) => Count == 0 ? default : new KeyValueEntry(TableIteration.Random(Table, random));

    /// <summary>The key that expires next; absent if none has an expiry.</summary>
    public KeyValueEntry NextExpiringEntry => ExpiringCount == 0 ? default : new KeyValueEntry(Contents.Expiry.ElementAt(0));

    /// <summary>Picks a random key that has an expiry, each equally likely; the entry is absent if there is none.</summary>
    /// <param name="random">64 random bits that select the key.</param>
    public KeyValueEntry RandomExpiringEntry(ulong random)
    {
        var number = (long)Math.BigMul(random, (ulong)ExpiringCount, out _);
        return ExpiringCount == 0 ? default : new KeyValueEntry(Contents.Expiry.ElementAt(number));
    }

    /// <summary>The index of the keys that may be evicted. If there is none for these arguments, an empty one replaces the present one.</summary>
    /// <param name="rules">The protected prefixes.</param>
    /// <param name="onlyExpiring">Whether only keys with an expiry may be evicted.</param>
    public EvictableKeyIndex IndexEvictable(EvictionProtection rules, bool onlyExpiring)
    {
        if (Contents.Evictable is { } index && index.IsFor(rules, onlyExpiring))
        {
            return index;
        }

        DropEvictableIndex();
        return Contents.Evictable = new EvictableKeyIndex(Contents, rules, onlyExpiring);
    }

    /// <summary>Frees the index of <see cref="IndexEvictable"/>, if there is one. It must not be used afterwards.</summary>
    public void DropEvictableIndex()
    {
        Contents.Evictable?.Free();
        Contents.Evictable = null;
    }

    /// <summary>
    /// Visits a few entries and returns the next cursor. A scan starts at 0 and ends when 0 is returned. Every key that exists throughout is visited at least
    /// once, even if other keys are added or removed or the table is resized between calls.
    /// </summary>
    public ulong Scan<TState>(ulong cursor, ref TState state, EntryVisitor<TState> visit)
        where TState : allows ref struct =>
        TableIteration.Scan(Table, cursor, ref state, visit);

    /// <summary>
    /// Visits at most <paramref name="maxKeys"/> expired keys, roughly the earliest first, and returns how many. The visitor may remove the key that it is
    /// given, but must not change any other key. Keys that it does not remove are visited again by the next call.
    /// </summary>
    public int ExpireSome<TState>(long nowMs, int maxKeys, ref TState state, EntryVisitor<TState> expired)
        where TState : allows ref struct
    {
        var limit = (int)Math.Min(Math.Max(maxKeys, 0), ExpiringCount);
        if (limit == 0 || nowMs <= NextExpireAtMs)
        {
            return 0;
        }

        if (_expired.Length < limit)
        {
            _expired = new KeyValueMemoryBlock[limit];
        }

        var found = Contents.Expiry.CollectExpired(nowMs, _expired.AsSpan(0, limit));
        for (var i = 0; i < found; i++)
        {
            expired(ref state, new KeyValueEntry(_expired[i]));
        }

        return found;
    }

    /// <summary>
    /// Moves a key to the end of the expiry order, so that <see cref="ExpireSome"/> skips it until its expiry changes or <see cref="ResumeExpiry"/> reaches it.
    /// The key keeps its expiry, and entries stay valid.
    /// </summary>
    public void DeferExpiry(KeyValueEntry entry) => Contents.Expiry.Defer(entry.Block);

    /// <summary>
    /// Postpones the expiry of a hash's fields by moving the hash to the end of the queue that <see cref="NextExpiringHash"/> reads. <see cref="DeferExpiry"/>
    /// does the same for a key's own expiry.
    /// </summary>
    public void DeferFieldExpiry(ReadOnlySpan<byte> key) => Contents.ExpiringHashes.Defer(key);

    /// <summary>
    /// Makes keys whose expiry was postponed eligible for active expiry again, examining at most <paramref name="positions"/> keys. Returns false if there were
    /// none left.
    /// </summary>
    public bool ResumeExpiry(int positions)
    {
        if (!Contents.ExpiringHashes.TryGetDeferred(out var key))
        {
            return Contents.Expiry.ResumeSome(positions);
        }

        Contents.AddToIndexes(Find(key).Block);
        return true;
    }

    /// <summary>
    /// Incrementally moves keys out of mostly empty memory pages, so that the pages can be returned to the system. Returns whether a pass over all keys is
    /// complete.
    /// </summary>
    /// <param name="budget">
    /// Roughly how many keys, fields and members to examine; reduced by the work done. 1,000 take up to a few hundred microseconds.
    /// </param>
    public bool Compact(ref int budget) => _compaction.Continue(ref budget);

    /// <summary>Sizes the table of an empty database for the expected number of keys. Does nothing if the database has keys.</summary>
    public void Reserve(long keys) => Table.Reserve(keys);

    /// <summary>
    /// Removes all keys at once, whatever their number (FLUSHDB). If no other database has keys, the caller gets their memory to free. Otherwise
    /// <see cref="KeyValueStore.ReclaimSome"/> frees it.
    /// </summary>
    public MemoryPendingFree? ClearDetached() => _store.Flush(this);

    /// <summary>Adds a new key with a non-string value and returns the value's location.</summary>
    /// <param name="key">The key to add.</param>
    /// <param name="type">The value's type.</param>
    /// <param name="layout">The value's memory layout.</param>
    /// <param name="content">The bytes to store with the key: either the whole value in a compact encoding, or the header of a larger data structure.</param>
    internal StoredValueHandle Create(ReadOnlySpan<byte> key, DataType type, ValueLayout layout, ReadOnlySpan<byte> content)
    {
        CheckLength(key.Length);
        Debug.Assert(!Find(key).Exists, "The key is there.");
        var entry = KeyValueMemoryBlock.Create(Heap, key, content.Length, content.Length, expirySpace: false);
        entry.SetTypeAndLayout(type, layout);
        content.CopyTo(entry.Value);
        return new StoredValueHandle(Contents, PutEntry(entry, NoExpiry));
    }

    /// <summary>The location of an entry's value, for modifying it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal unsafe StoredValueHandle LocationOf(KeyValueEntry entry)
    {
        Debug.Assert(entry.Exists);
        var slot = entry.Slot.Exists ? entry.Slot : SlotOf(entry.Block);
        Debug.Assert(slot.Entry.Address == entry.Block.Address, "The entry is out of date.");
        return new StoredValueHandle(Contents, slot);
    }

    internal static void CheckLength(int length)
    {
        if ((uint)length > MaxLength)
        {
            Refuse(length);
        }

        // The message would keep the check from being inlined.
        static void Refuse(int length) => throw new ArgumentOutOfRangeException(nameof(length), length, $"Keys and values have at most {MaxLength} bytes.");
    }

    /// <summary>Inserts a new entry into the table, replacing any entry with the same key.</summary>
    internal HashTablePosition PutEntry(KeyValueMemoryBlock entry, long expireAtMs)
    {
        var hash = Table.Hash(entry.Key);
        Table.Step();
        var slot = Table.Find(entry.Key, hash);
        if (slot.Exists)
        {
            Contents.Marks.BeforeChange(slot.Entry);
            Overwrite(slot, entry);
        }
        else
        {
            slot = Add(hash, entry);
            RaiseKeyAdded(entry.Key);
        }

        Contents.AddToIndexes(entry);
        Contents.SetExpiry(entry, expireAtMs);
        return slot;
    }

    internal void RaiseKeyAdded(ReadOnlySpan<byte> key)
    {
        if (_replaced is { } before)
        {
            _replaced = null;
            KeyReplaced?.Invoke(this, key, before);
        }
        else if (!SuppressesKeyAdded)
        {
            KeyAdded?.Invoke(this, key);
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private HashTablePosition SlotOf(KeyValueMemoryBlock entry) => Table.Find(entry, Table.Hash(entry.Key));

    private HashTablePosition Add(ulong hash, KeyValueMemoryBlock entry)
    {
        Contents.Undo?.BeforeAdd(Contents, entry.Key);
        return Contents.Insert(hash, entry);
    }

    private void Overwrite(HashTablePosition slot, KeyValueMemoryBlock successor)
    {
        var old = slot.Entry;
        var isKept = Contents.Undo?.TryKeep(Contents, old) == true;
        Contents.RemoveFromIndexes(old);
        Replace(slot, successor);
        if (!isKept)
        {
            Contents.Reclaimer.Free(old);
        }
    }

    private void Replace(HashTablePosition slot, KeyValueMemoryBlock successor) => new StoredValueHandle(Contents, slot).Replace(successor);
}
