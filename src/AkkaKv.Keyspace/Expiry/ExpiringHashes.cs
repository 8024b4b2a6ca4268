using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.SortedSets;

namespace AkkaKv.Keyspace.Expiry;

/// <summary>
/// A sorted set of the keys of hashes that have expiring fields, ordered by the next field expiry. It stores key names, not addresses, so moving a key's block
/// does not affect it. Other hashes cost nothing here.
/// </summary>
internal sealed unsafe class ExpiringHashes : IDisposable
{
    /// <summary>
    /// The sort score given to a hash whose field expiry has been postponed, which puts it last in the expiry order. It is later than any real expiry time, and
    /// exactly representable as a double.
    /// </summary>
    private const long DeferredMs = 1L << 62;

    private readonly LargeSortedSetHeader* _root = (LargeSortedSetHeader*)NativeMemory.AllocZeroed((nuint)sizeof(LargeSortedSetHeader));
    private readonly LargeSortedSet _hashes;

    public ExpiringHashes(NativeHeap heap, KeyHasher hasher)
    {
        _hashes = new LargeSortedSet(_root, heap, hasher);
    }

    /// <summary>The number of hashes that have expiring fields.</summary>
    public long Count => _root->Tree.Count;

    /// <summary>Bytes of native memory that the index of expiring hashes takes.</summary>
    public long Bytes => _root->Bytes;

    /// <summary>
    /// The earliest expiry time of any hash field in the database, in Unix milliseconds; <see cref="Database.NoExpiry"/> if no field has one.
    /// </summary>
    public long NextExpiryMs => Count == 0 ? Database.NoExpiry : (long)_hashes.Tree.At(0).Score;

    /// <summary>The key of the hash whose field expires soonest. At least one hash must have an expiring field.</summary>
    public ReadOnlySpan<byte> NextKey => _hashes.Tree.At(0).Element.Key;

    /// <summary>The approximate memory in bytes that a key takes in the index of hashes with expiring fields.</summary>
    public static long CostOf(ReadOnlySpan<byte> key) => key.Length + 32 + HashTableBucket.BytesPerSlot + SortedSetLeafEntry.Size;

    /// <summary>
    /// Records when the next field of a hash expires. The time is stored as a sorted set score, which represents Unix milliseconds exactly up to the year 4199.
    /// </summary>
    public void Set(ReadOnlySpan<byte> key, long nextExpiryMs)
    {
        var element = _hashes.Find(key);
        if (element.IsNull)
        {
            _hashes.Add(key, nextExpiryMs);
        }
        else
        {
            _hashes.ChangeScore(element, nextExpiryMs);
        }
    }

    /// <summary>
    /// Postpones the expiry of a hash's fields by sorting the hash after all others in the expiry index, until <see cref="Set"/> is called for it.
    /// </summary>
    public void Defer(ReadOnlySpan<byte> key) => Set(key, DeferredMs);

    /// <summary>Gets the key of a hash whose field expiry was deferred; false if there is none.</summary>
    public bool TryGetDeferred(out ReadOnlySpan<byte> key)
    {
        var isDeferred = Count > 0 && (long)_hashes.Tree.At(Count - 1).Score == DeferredMs;
        key = isDeferred ? _hashes.Tree.At(Count - 1).Element.Key : default;
        return isDeferred;
    }

    /// <summary>Removes a hash from the index of expiring hashes, after its last expiring field or its key is gone.</summary>
    public void Remove(ReadOnlySpan<byte> key) => _hashes.Remove(_hashes.Find(key));

    /// <inheritdoc cref="LargeSortedSet.CompactSome"/>
    public bool CompactSome(CompactionCursor cursor) => _hashes.CompactSome(cursor);

    /// <summary>
    /// Frees the header of the index of expiring hashes. The index's other memory belongs to the database's heap and is freed with that heap.
    /// </summary>
    public void Dispose() => NativeMemory.Free(_root);
}
