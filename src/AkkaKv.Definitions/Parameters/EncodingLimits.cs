namespace AkkaKv.Definitions.Parameters;

/// <summary>
/// The size limits of compact encodings: Redis's parameters with Redis 7.0's defaults. A change affects values that grow afterwards; a value already converted
/// to a large structure stays one.
/// </summary>
public sealed class EncodingLimits
{
    /// <summary>The default size in bytes from which a list element is dumped as a quicklist node of its own (<see cref="ListPlainLength"/>).</summary>
    public const long ListPlainLengthDefault = 1L << 30;

    /// <summary><c>hash-max-listpack-entries</c>: the most fields of a compact hash.</summary>
    public long HashMaxListpackEntries { get; set; } = 512;

    /// <summary><c>hash-max-listpack-value</c>: the longest field or value of a compact hash, in bytes.</summary>
    public long HashMaxListpackValue { get; set; } = 64;

    /// <summary><c>set-max-intset-entries</c>: the most members of a compact set of integers.</summary>
    public long SetMaxIntsetEntries { get; set; } = 512;

    /// <summary><c>set-max-listpack-entries</c>: the most members of a compact set of strings.</summary>
    public long SetMaxListpackEntries { get; set; } = 128;

    /// <summary><c>set-max-listpack-value</c>: the longest member of a compact set of strings, in bytes.</summary>
    public long SetMaxListpackValue { get; set; } = 64;

    /// <summary><c>zset-max-listpack-entries</c>: the most members of a compact sorted set.</summary>
    public long ZsetMaxListpackEntries { get; set; } = 128;

    /// <summary><c>zset-max-listpack-value</c>: the longest member of a compact sorted set, in bytes.</summary>
    public long ZsetMaxListpackValue { get; set; } = 64;

    /// <summary><c>list-max-listpack-size</c>: elements of a list's node if positive; -1 to -5: 4, 8, 16, 32, 64 KB.</summary>
    public int ListMaxListpackSize { get; set; } = -2;

    /// <summary>
    /// Redis's <c>packed_threshold</c>: list elements of at least this many bytes are dumped as nodes of their own (DEBUG QUICKLIST-PACKED-THRESHOLD).
    /// </summary>
    public long ListPlainLength { get; set; } = ListPlainLengthDefault;

    /// <summary><c>stream-node-max-bytes</c>: the most bytes of a stream node; 0 for no limit.</summary>
    public long StreamNodeMaxBytes { get; set; } = 4096;

    /// <summary><c>stream-node-max-entries</c>: the most entries of a stream node; 0 for no limit.</summary>
    public long StreamNodeMaxEntries { get; set; } = 100;

    /// <summary>Copies all encoding limits from <paramref name="other"/>.</summary>
    public void CopyFrom(EncodingLimits other)
    {
        HashMaxListpackEntries = other.HashMaxListpackEntries;
        HashMaxListpackValue = other.HashMaxListpackValue;
        SetMaxIntsetEntries = other.SetMaxIntsetEntries;
        SetMaxListpackEntries = other.SetMaxListpackEntries;
        SetMaxListpackValue = other.SetMaxListpackValue;
        ZsetMaxListpackEntries = other.ZsetMaxListpackEntries;
        ZsetMaxListpackValue = other.ZsetMaxListpackValue;
        ListMaxListpackSize = other.ListMaxListpackSize;
        ListPlainLength = other.ListPlainLength;
        StreamNodeMaxBytes = other.StreamNodeMaxBytes;
        StreamNodeMaxEntries = other.StreamNodeMaxEntries;
    }
}
