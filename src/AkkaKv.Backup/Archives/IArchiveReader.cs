namespace AkkaKv.Backup.Archives;

/// <summary>
/// Reads an archive. A damaged or missing file throws <see cref="BackupFailureKind.Damaged"/> with its name, at the latest after its last byte. Each piece is
/// valid until the next is asked for.
/// </summary>
internal interface IArchiveReader
{
    /// <summary>The last point at or before a time, and the first one at or after it.</summary>
    Task<(RestorePoint? Before, RestorePoint? After)> FindPointsAsync(long timeMs, CancellationToken stop);

    /// <summary>A chain that a point names.</summary>
    Task<Chain> FindChainAsync(string chainId, CancellationToken stop);

    /// <summary>The name of a chain's base, for messages.</summary>
    string NameOfBase(string chainId);

    /// <summary>The RDB bytes of a chain's base.</summary>
    IAsyncEnumerable<ReadOnlyMemory<byte>> ReadBaseAsync(string chainId, CancellationToken stop);

    /// <summary>Exactly the bytes of the replication stream between two offsets, cut anywhere.</summary>
    IAsyncEnumerable<ReadOnlyMemory<byte>> ReadLogAsync(string chainId, long fromOffset, long toOffset, CancellationToken stop);
}
