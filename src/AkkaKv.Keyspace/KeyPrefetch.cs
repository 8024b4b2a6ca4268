using System.Runtime.CompilerServices;

namespace AkkaKv.Keyspace;

/// <summary>
/// Prefetches the memory for a batch of key lookups into the CPU cache, before the lookups run one by one. In a database larger than the cache, a lookup mostly
/// waits for memory. Add the keys first, then call <c>Load</c>. Prefetching never affects results.
/// </summary>
public sealed class KeyPrefetch
{
    /// <summary>How many keys are worth prefetching together: their cache lines must still be in L1 when they are used.</summary>
    public const int KeysMax = 32;

    // A database with fewer keys than this is not prefetched, because it is in the CPU caches anyway.
    private const long PrefetchThreshold = 2048;

    private readonly ulong[] _hashes = new ulong[KeysMax];
    private int _count;

    /// <summary>Whether the database has enough keys for prefetching to pay off.</summary>
    public static bool IsWorthwhile(Database database) => database.Count >= PrefetchThreshold;

    /// <summary>Adds a key, which need not exist. Returns false and does nothing if the batch already has <see cref="KeysMax"/> keys.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryAdd(Database database, ReadOnlySpan<byte> key)
    {
        if (_count == _hashes.Length)
        {
            return false;
        }

        _hashes[_count++] = database.Contents.Table.Hash(key);
        return true;
    }

    /// <summary>Prefetches the entries of all keys that were added to this batch, and empties the batch.</summary>
    public void Load(Database database)
    {
        database.Contents.Table.PrefetchEntries(_hashes.AsSpan(0, _count));
        _count = 0;
    }
}
