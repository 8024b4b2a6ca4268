using System.Diagnostics.CodeAnalysis;

namespace AkkaKv.Engine.Eviction;

/// <summary>
/// The 16 best eviction candidates across all samples and databases, as in Redis. With the pool, small samples choose nearly as well as a full scan. Entries
/// and key buffers are reused, so steady state allocates nothing.
/// </summary>
internal sealed class EvictionPool
{
    public const int Size = 16;

    // The largest key buffer, in bytes, that an entry of the eviction pool keeps for reuse when the pool is cleared.
    private const int KeptKeyBytesMax = 4096;

    // The pool's eviction candidates. Used entries come first, by ascending score.
    private readonly EvictionCandidate[] _slots = new EvictionCandidate[Size];
    private int _count;

    public EvictionPool()
    {
        for (int i = 0; i < Size; i++)
        {
            _slots[i] = new EvictionCandidate();
        }
    }

    public int Count => _count;

    /// <summary>
    /// Adds a key to the pool of eviction candidates if the pool has room, or if the key's score is higher than the lowest score in the pool.
    /// </summary>
    /// <param name="database">The number of the key's database.</param>
    /// <param name="key">The name of the candidate key, which the pool copies.</param>
    /// <param name="score">Keys with higher scores are evicted first.</param>
    public void Offer(int database, ReadOnlySpan<byte> key, long score)
    {
        int position = 0;
        while (position < _count && _slots[position].Score < score)
        {
            position++;
        }

        EvictionCandidate slot;
        if (_count < Size)
        {
            slot = _slots[_count];
            Array.Copy(_slots, position, _slots, position + 1, _count - position);
            _count++;
        }
        else if (position > 0)
        {
            slot = _slots[0];
            position--;
            Array.Copy(_slots, 1, _slots, 0, position);
        }
        else
        {
            return;
        }

        slot.Set(database, key, score);
        _slots[position] = slot;
    }

    /// <summary>Takes the best eviction candidate out of the pool. It stays valid until the next call of <see cref="Offer"/>.</summary>
    public bool TryTake([NotNullWhen(true)] out EvictionCandidate? best)
    {
        best = _count > 0 ? _slots[--_count] : null;
        return best is not null;
    }

    /// <summary>Forgets all eviction candidates, because their scores mean nothing under another policy.</summary>
    public void Clear()
    {
        _count = 0;
        foreach (EvictionCandidate slot in _slots)
        {
            slot.ReleaseBufferOver(KeptKeyBytesMax);
        }
    }
}

/// <summary>A key that may be evicted.</summary>
internal sealed class EvictionCandidate
{
    private byte[] _key = new byte[64];
    private int _length;

    public int Database { get; private set; }

    public long Score { get; private set; }

    public ReadOnlySpan<byte> Key => _key.AsSpan(0, _length);

    public void Set(int database, ReadOnlySpan<byte> key, long score)
    {
        if (_key.Length < key.Length)
        {
            _key = new byte[System.Numerics.BitOperations.RoundUpToPowerOf2((uint)key.Length)];
        }

        key.CopyTo(_key);
        _length = key.Length;
        Database = database;
        Score = score;
    }

    public void ReleaseBufferOver(int length)
    {
        if (_key.Length > length)
        {
            _key = new byte[length];
            _length = 0;
        }
    }
}
