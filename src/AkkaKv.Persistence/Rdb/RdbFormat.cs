namespace AkkaKv.Persistence.Rdb;

/// <summary>How an RDB is written.</summary>
/// <param name="Compress">Long strings are compressed where that makes them shorter (<c>rdbcompression</c>): costs time, saves bytes.</param>
/// <param name="Checksum">The file ends in the checksum of its content (<c>rdbchecksum</c>).</param>
/// <param name="Use">What is written about the use of keys; null: nothing.</param>
public sealed record RdbFormat(bool Compress, bool Checksum, IKeyUse? Use = null)
{
    /// <summary>For a replica: the bytes go once over the network.</summary>
    public static RdbFormat Stream { get; } = new(Compress: false, Checksum: true);

    /// <summary>It is written in Valkey 9's format, which Redis does not read.</summary>
    public bool IsForValkey { get; init; }
}
