using System.Diagnostics;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace;

/// <summary>
/// A view of a key and its value, without copying or allocation. Valid until the next change to its database: a method that changes the database may be given
/// spans of an entry, but afterwards the entry and its spans must not be used. <c>default</c> is an absent key, on which only <see cref="Exists"/> may be read.
/// </summary>
public readonly unsafe struct KeyValueEntry
{
    private readonly KeyValueMemoryBlock _block;
    private readonly HashTablePosition _slot;

    internal KeyValueEntry(KeyValueMemoryBlock block)
    {
        _block = block;
    }

    internal KeyValueEntry(HashTablePosition slot)
    {
        _block = slot.Entry;
        _slot = slot;
    }

    /// <summary>Whether the key that was looked up exists.</summary>
    public bool Exists => !_block.IsNull;

    /// <summary>The name of the entry's key.</summary>
    public ReadOnlySpan<byte> Key => _block.Key;

    /// <summary>The data type of the key's value.</summary>
    public DataType Type => _block.Type;

    /// <summary>When the key expires, in Unix milliseconds, or <see cref="Database.NoExpiry"/>.</summary>
    public long ExpireAtMs => _block.ExpireAtMs;

    /// <summary>The bytes of a string value. To change them in place, see <see cref="Database.ResizeString"/>: a snapshot may need the old ones.</summary>
    public ReadOnlySpan<byte> StringValue
    {
        get
        {
            Debug.Assert(_block.Type == DataType.String);
            return _block.Value;
        }
    }

    /// <summary>How the string value was created, which affects the encoding that OBJECT ENCODING reports.</summary>
    public StringEncodingHint Form
    {
        get => _block.Form;
        set
        {
            var block = _block;
            block.Form = value;
        }
    }

    /// <summary>
    /// The key's 24 bits of eviction data, which the database's owner interprets: the last access in seconds (LRU), or minutes and a logarithmic counter (LFU).
    /// A new key has <see cref="KeyValueStore.NewEntryClock"/>; the setter drops higher bits.
    /// </summary>
    public uint AccessClock
    {
        get => _block.AccessClock;
        set
        {
            var block = _block;
            block.AccessClock = value;
        }
    }

    /// <summary>Bytes of native memory that the key takes: its block, its value, its share of the table and of the expiry index.</summary>
    public long MemoryUsage =>
        _block.Cost + HashTableBucket.BytesPerSlot + (_block.HasExpiry ? Expiry.ExpiryIndex.BytesPerEntry : 0)
        + (_block.IsStructured ? ValueTypeRegistry.StructureOf(_block).CostOf(_block) : 0)
        + (_block.HasExpiringFields ? Expiry.ExpiringHashes.CostOf(_block.Key) : 0);

    /// <summary>Whether the value is a hash with at least one expiring field.</summary>
    public bool HasExpiringFields => _block.HasExpiringFields;

    /// <summary>Whether the value is one compact buffer (listpack or intset in OBJECT ENCODING).</summary>
    public bool IsCompact => !_block.IsStructured;

    /// <summary>Whether the value is a compact set of integers.</summary>
    public bool IsIntset => _block.Layout == ValueLayout.Integers;

    internal KeyValueMemoryBlock Block => _block;

    /// <summary>The position in the database's hash table that points to this entry; empty if the entry was not found through the table.</summary>
    internal HashTablePosition Slot => _slot;

    /// <summary>
    /// Whether the key has expired at <paramref name="nowMs"/>, Unix milliseconds. As in Redis, a key is still live during the millisecond of its expiry time.
    /// </summary>
    public bool IsExpired(long nowMs)
    {
        var expireAtMs = _block.ExpireAtMs;
        return expireAtMs != Database.NoExpiry && nowMs > expireAtMs;
    }
}

/// <summary>
/// A callback for each key that an iteration over a database visits. It must not change the database, unless the iterating method explicitly allows that.
/// </summary>
/// <param name="state">The state that the caller passed to the iteration.</param>
/// <param name="entry">The key and value being visited; valid only until the callback returns.</param>
public delegate void EntryVisitor<TState>(ref TState state, KeyValueEntry entry)
    where TState : allows ref struct;
