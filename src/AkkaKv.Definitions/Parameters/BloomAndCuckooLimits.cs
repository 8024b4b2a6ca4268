namespace AkkaKv.Definitions.Parameters;

/// <summary>The limits of Bloom and cuckoo filters. Both consist of layers, which Redis calls sub-filters; a full filter grows by adding one.</summary>
public static class BloomAndCuckooLimits
{
    /// <summary>
    /// The maximum size in bytes of one layer of a Bloom or cuckoo filter. RDB files store a layer as one string, and this is the longest string that the RDB
    /// reader accepts. It is enough for Redis's largest filter capacity at a 1% error rate.
    /// </summary>
    public const int LayerBytesMax = 1536 * 1024 * 1024;

    /// <summary>The most bytes of all layers of a Bloom or cuckoo filter together.</summary>
    public const long BytesMax = 4L * 1024 * 1024 * 1024;

    /// <summary>The most layers of a Bloom or cuckoo filter. A lookup visits all of them.</summary>
    public const int LayersMax = 4096;

    /// <summary>The largest filter capacity that a command may ask for, as in Redis.</summary>
    public const int CapacityMax = 1 << 30;

    /// <summary>
    /// The largest EXPANSION (the size ratio of a new sub-filter to the previous one) that a Bloom or cuckoo filter command accepts, as in Redis.
    /// </summary>
    public const int ExpansionMax = 32768;

    /// <summary>The most fingerprints in a cuckoo filter's bucket, as in Redis.</summary>
    public const int BucketSizeMax = byte.MaxValue;

    /// <summary>The maximum size in bytes of one chunk of a Bloom or cuckoo filter that SCANDUMP returns, as in Redis.</summary>
    public const int ChunkBytesMax = 16 * 1024 * 1024;

    /// <summary>
    /// Whether a Bloom or cuckoo filter with <paramref name="layers"/> sub-filters and <paramref name="bytes"/> bytes may grow by another sub-filter of
    /// <paramref name="added"/> bytes.
    /// </summary>
    public static bool AllowsLayer(int layers, long bytes, ulong added) =>
        layers < LayersMax && added is > 0 and <= LayerBytesMax && bytes + (long)added <= BytesMax;
}
