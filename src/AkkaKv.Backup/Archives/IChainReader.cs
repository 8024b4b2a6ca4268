namespace AkkaKv.Backup.Archives;

/// <summary>
/// Reads backup chains. A damaged or missing file throws <see cref="BackupFailureKind.Damaged"/> with the file's name, at the latest after the file's last
/// byte. Each returned buffer is valid until the next one is requested.
/// </summary>
internal interface IChainReader
{
    /// <summary>Finds the chain (base snapshot and log) that a restore point refers to.</summary>
    Task<BackupChain> FindChainAsync(string chainId, CancellationToken stop);

    /// <summary>The name of a backup chain's base snapshot, for messages.</summary>
    string NameOfBase(string chainId);

    /// <summary>Reads the RDB bytes of a backup chain's base snapshot.</summary>
    IAsyncEnumerable<ReadOnlyMemory<byte>> ReadBaseAsync(string chainId, CancellationToken stop);

    /// <summary>Reads a backup chain's replication stream from one offset to another, exactly. A command may be split across the returned buffers.</summary>
    IAsyncEnumerable<ReadOnlyMemory<byte>> ReadLogAsync(string chainId, long fromOffset, long toOffset, CancellationToken stop);
}
