using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.SortedSets;

namespace AkkaKv.Keyspace.Expiry;

/// <summary>
/// The hashes of a database of which some fields expire, in the order of their next field: a sorted set of their keys. It has names and no addresses, so that moving
/// a key's block does not concern it. Hashes without such fields are not in it and pay nothing.
/// </summary>
internal sealed unsafe class ExpiringHashes : IDisposable
{
    /// <summary>Later than any field can expire, and exact as a score.</summary>
    private const long DeferredMs = 1L << 62;

    private readonly SortedSetRoot* _root = (SortedSetRoot*)NativeMemory.AllocZeroed((nuint)sizeof(SortedSetRoot));
    private readonly LargeSortedSet _hashes;

    public ExpiringHashes(NativeHeap heap, KeyHasher hasher)
    {
        _hashes = new LargeSortedSet(_root, heap, hasher);
    }

    /// <summary>Number of hashes.</summary>
    public long Count => _root->Tree.Count;

    /// <summary>Bytes of native memory that this takes.</summary>
    public long Bytes => _root->Bytes;

    /// <summary>When the next field expires, Unix milliseconds, or <see cref="Database.NoExpiry"/>.</summary>
    public long NextExpiryMs => Count == 0 ? Database.NoExpiry : (long)_hashes.Tree.At(0).Score;

    /// <summary>The key of the hash that has that field; only if there is one.</summary>
    public ReadOnlySpan<byte> NextKey => _hashes.Tree.At(0).Element.Key;

    /// <summary>About how many bytes a key takes here.</summary>
    public static long CostOf(ReadOnlySpan<byte> key) => key.Length + 32 + Bucket.BytesPerSlot + TreeSlot.Size;

    /// <summary>Notes when the next field of a hash expires. Milliseconds up to the year 4199 are exact as scores.</summary>
    public void Set(ReadOnlySpan<byte> key, long nextExpiryMs)
    {
        var element = _hashes.Find(key);
        if (element.IsNull)
            _hashes.Add(key, nextExpiryMs);
        else
            _hashes.ChangeScore(element, nextExpiryMs);
    }

    /// <summary>Puts a hash behind all others, until <see cref="Set"/> is called for it.</summary>
    public void Defer(ReadOnlySpan<byte> key) => Set(key, DeferredMs);

    /// <summary>The key of a hash that was deferred; false if there is none.</summary>
    public bool TryGetDeferred(out ReadOnlySpan<byte> key)
    {
        var isDeferred = Count > 0 && (long)_hashes.Tree.At(Count - 1).Score == DeferredMs;
        key = isDeferred ? _hashes.Tree.At(Count - 1).Element.Key : default;
        return isDeferred;
    }

    /// <summary>No field of this hash expires any more, or it has lost its key.</summary>
    public void Remove(ReadOnlySpan<byte> key) => _hashes.Remove(_hashes.Find(key));

    /// <summary>Frees the root. All else lies in the database's heap and goes with it.</summary>
    public void Dispose() => NativeMemory.Free(_root);
}
