namespace AkkaKv.Keyspace;

/// <summary>
/// The type of a key's value, as TYPE names it. Up to 16 types fit an entry's header. Each has a row in <see cref="Values.Types.ValueTypes"/>.
/// </summary>
public enum DataType : byte
{
    /// <summary>Bytes, at most 512 MB.</summary>
    String = 0,

    /// <summary>A sequence of strings.</summary>
    List = 1,

    /// <summary>Unordered distinct strings.</summary>
    Set = 2,

    /// <summary>Distinct strings ordered by a score.</summary>
    ZSet = 3,

    /// <summary>Fields with values.</summary>
    Hash = 4,

    /// <summary>An append-only log of entries with ids.</summary>
    Stream = 5,

    /// <summary>A JSON document.</summary>
    Json = 6,

    /// <summary>A scalable Bloom filter.</summary>
    Bloom = 7,

    /// <summary>A cuckoo filter.</summary>
    Cuckoo = 8,

    /// <summary>A count-min sketch.</summary>
    CountMin = 9,

    /// <summary>The most frequent items of a stream of items.</summary>
    TopK = 10,

    /// <summary>A t-digest, which estimates quantiles.</summary>
    TDigest = 11,

    /// <summary>Named vectors that are searched by similarity.</summary>
    VectorSet = 12,
}
