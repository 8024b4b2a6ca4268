namespace AkkaKv.Persistence.Rdb;

/// <summary>The options for writing an RDB, such as compression and checksum.</summary>
/// <param name="Compress">Long strings are compressed where that makes them shorter (<c>rdbcompression</c>): costs time, saves bytes.</param>
/// <param name="Checksum">The file ends in the checksum of its content (<c>rdbchecksum</c>).</param>
/// <param name="Use">Supplies the LRU or LFU data of keys; if null, none are written.</param>
public sealed record RdbFormat(bool Compress, bool Checksum, IAccessClockConverter? Use = null)
{
    /// <summary>The format for a replica: uncompressed, because the bytes cross the network only once.</summary>
    public static RdbFormat Stream { get; } = new(Compress: false, Checksum: true);

    /// <summary>Whether to write Valkey 9's format, which Redis does not read.</summary>
    public bool IsForValkey { get; init; }

    /// <summary>Whether streams are written for Redis 8.8 or Valkey 9.1. Unlike the other types, they have no encoding without listpacks.</summary>
    public bool HasCompactBackLengths { get; init; }
}
