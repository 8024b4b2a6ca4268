namespace AkkaKv.Persistence.Rdb;

/// <summary>Limits for reading an RDB. They are checked against the declared length, before memory is allocated.</summary>
/// <param name="StringLengthMax">Longest key or value, in bytes, after decompression (Redis: proto-max-bulk-len, 512 MB).</param>
/// <param name="VerifyChecksum">
/// Whether a wrong RDB checksum is an error (Redis: <c>rdbchecksum</c>). A checksum of zero means "not computed" and is always accepted.
/// </param>
public sealed record RdbLimits(int StringLengthMax = 512 * 1024 * 1024, bool VerifyChecksum = true)
{
    public static RdbLimits Default { get; } = new();

    /// <summary>
    /// The maximum size in bytes of one list or stream node in an RDB file. Such a node is saved as one string, which holds at least one whole element or entry
    /// (up to 1 GB) plus headers.
    /// </summary>
    public long NodeLengthMax => Math.Min(3L * StringLengthMax, Array.MaxLength);
}
