namespace AkkaKv.Engine.Statistics;

/// <summary>Estimates which keys have the largest total cost, such as run time or bytes, using a fixed number of counters.</summary>
/// <remarks>
/// Each key competes for the counters of one bucket. If the bucket is full, the key's amount is subtracted from the smallest counter, and the key takes that
/// counter over when it goes negative (a weighted majority vote). So a sum may be too low but never too high, and many cold keys do not add up to a hot one.
/// </remarks>
internal sealed class HeavyKeySketch
{
    /// <summary>The maximum number of bytes of a key name that are stored for the statistics of the most expensive keys. Longer names are truncated.</summary>
    private const int NameBytesMax = 1024;

    private const int BucketBits = 8;
    private const int CountersPerBucket = 8;

    private readonly HotKeyCounter[] _counters = new HotKeyCounter[CountersPerBucket << BucketBits];

    /// <summary>
    /// Hashes a key with FNV-1a, mixed so that the high bits depend on the last bytes too. There is no seed, so that simulations are reproducible.
    /// </summary>
    public static ulong Hash(ReadOnlySpan<byte> key)
    {
        ulong hash = 14695981039346656037;
        foreach (byte value in key)
        {
            hash = (hash ^ value) * 1099511628211;
        }

        return (hash ^ (hash >> 32)) * 0x9E3779B97F4A7C15;
    }

    public void Add(ReadOnlySpan<byte> key, ulong hash, long amount)
    {
        Span<HotKeyCounter> bucket = _counters.AsSpan((int)(hash >> (64 - BucketBits)) * CountersPerBucket, CountersPerBucket);
        ref HotKeyCounter smallest = ref bucket[0];
        foreach (ref HotKeyCounter counter in bucket)
        {
            if (counter.Hash == hash && counter.Sum > 0)
            {
                counter.Sum += amount;
                return;
            }

            if (counter.Sum < smallest.Sum)
            {
                smallest = ref counter;
            }
        }

        smallest.Sum -= amount;
        if (smallest.Sum >= 0)
        {
            return;
        }

        int length = Math.Min(key.Length, NameBytesMax);
        if (smallest.Name is null || smallest.Name.Length < length)
        {
            smallest.Name = new byte[System.Numerics.BitOperations.RoundUpToPowerOf2((uint)length)];
        }

        key[..length].CopyTo(smallest.Name);
        (smallest.Hash, smallest.Sum, smallest.NameLength) = (hash, -smallest.Sum, length);
    }

    /// <summary>The keys with the largest estimated total cost, largest first. The returned key bytes are valid until the next <see cref="Add"/>.</summary>
    public List<(ReadOnlyMemory<byte> Key, long Sum)> Top(int count) =>
    [
        .. _counters.Where(counter => counter.Sum > 0).OrderByDescending(counter => counter.Sum).Take(count)
            .Select(counter => (new ReadOnlyMemory<byte>(counter.Name, 0, counter.NameLength), counter.Sum)),
    ];

    private struct HotKeyCounter
    {
        public ulong Hash;
        public long Sum;
        public byte[]? Name;
        public int NameLength;
    }
}
