using System.Runtime.CompilerServices;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Modules.CuckooFilters;

/// <summary>An item as a cuckoo filter sees it: its fingerprint, and a hash whose low bits select the first of its two buckets in each sub-filter.</summary>
internal readonly record struct CuckooItem(byte Fingerprint, ulong Home)
{
    /// <summary>
    /// The hash that selects the item's alternate bucket in a cuckoo filter. The alternate of the alternate bucket is the first bucket again.
    /// </summary>
    public ulong Alternative => Home ^ (Fingerprint * 0x5bd1e995UL);

    public static CuckooItem Of(ReadOnlySpan<byte> item)
    {
        var hash = MurmurHash.Of64(item, seed: 0);
        return new((byte)((hash % byte.MaxValue) + 1), hash);
    }
}

/// <summary>The buckets of one layer (sub-filter) of a cuckoo filter. Each position in a bucket holds an item's fingerprint or <see cref="Free"/>.</summary>
internal readonly unsafe struct CuckooBuckets(uint count, int size)
{
    public const byte Free = 0;

    public uint Count => count;

    public int Size => size;

    /// <summary>
    /// Searches an item's two cuckoo filter buckets for the byte <paramref name="content"/>. Returns the address of the first match, or null.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public byte* Find(byte* data, CuckooItem item, byte content)
    {
        var slot = FindIn(At(data, item.Home), content);
        return slot != null ? slot : FindIn(At(data, item.Alternative), content);
    }

    /// <summary>
    /// Counts the occurrences of an item's fingerprint in its two cuckoo filter buckets. As in Redis, each occurrence counts twice if the two buckets are the
    /// same.
    /// </summary>
    public int CountOf(byte* data, CuckooItem item) =>
        new ReadOnlySpan<byte>(At(data, item.Home), size).Count(item.Fingerprint) + new ReadOnlySpan<byte>(At(data, item.Alternative), size)
            .Count(item.Fingerprint);

    /// <summary>
    /// Inserts an item whose two cuckoo filter buckets are full, by evicting a fingerprint to its alternate bucket, which may evict another. Victims are chosen
    /// round-robin, not at random, so that replicas get the same result. If no free position is reached, undoes all moves and returns false.
    /// </summary>
    public bool TryDisplace(byte* data, CuckooItem item, int movesMax, out CuckooDisplacement displacement)
    {
        for (var move = 0; move < movesMax; move++)
        {
            item = Exchange(data, item, move);
            item = item with { Home = item.Alternative };
            var slot = FindIn(At(data, item.Home), Free);
            if (slot == null)
            {
                continue;
            }

            *slot = item.Fingerprint;
            displacement = new CuckooDisplacement(item, move + 1, slot - data);
            return true;
        }

        MoveBack(data, item, movesMax);
        displacement = default;
        return false;
    }

    /// <summary>Undoes the moves of <see cref="TryDisplace"/>, given the item that was evicted last.</summary>
    public void MoveBack(byte* data, CuckooItem item, int moves)
    {
        for (var move = moves - 1; move >= 0; move--)
        {
            item = Exchange(data, item with { Home = item.Alternative }, move);
        }
    }

    /// <summary>Swaps an item's fingerprint with one in the item's first cuckoo filter bucket, and returns the evicted fingerprint.</summary>
    private CuckooItem Exchange(byte* data, CuckooItem item, int move)
    {
        var slot = At(data, item.Home) + (move % size);
        var victim = item with { Fingerprint = *slot };
        *slot = item.Fingerprint;
        return victim;
    }

    private byte* At(byte* data, ulong number) => data + ((number & (count - 1)) * (uint)size);

    private byte* FindIn(byte* bucket, byte content)
    {
        for (var slot = bucket; slot < bucket + size; slot++)
        {
            if (*slot == content)
            {
                return slot;
            }
        }

        return null;
    }
}

/// <summary>How an insertion has made room: the item that it evicted last, the number of evictions, and where in the layer that item is now.</summary>
internal readonly record struct CuckooDisplacement(CuckooItem Last, int Moves, long Offset);
