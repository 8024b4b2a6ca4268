namespace AkkaKv.Backup.Archives;

/// <summary>A chain in an archive: one master's snapshot (the base) and its replication stream after that (the log).</summary>
/// <param name="Id">The id of the backup chain (a snapshot and its log), unique in the archive.</param>
/// <param name="Shard">The shard's name.</param>
/// <param name="BaseOffset">The replication offset of the base snapshot, at which the log begins.</param>
/// <param name="BaseBytes">The size of the base snapshot in bytes.</param>
/// <param name="End">The replication stream position at which the chain's log ends.</param>
/// <param name="Replaces">
/// The id of an older backup chain with the same replication history whose log reaches <paramref name="BaseOffset"/>, so that both chains have the same data at
/// equal offsets. Null if no such chain is known.
/// </param>
/// <param name="Events">The FLUSHALL, FLUSHDB and SWAPDB commands in the chain's log, sorted by offset.</param>
internal sealed record BackupChain(
    string Id, string Shard, long BaseOffset, long BaseBytes, ReplicationStreamPosition End, string? Replaces, IReadOnlyList<FlushOrSwapEvent> Events)
{
    /// <summary>The time of the first restore point that uses this backup chain (a snapshot and its log), if there is one.</summary>
    public long? FirstPointMs { get; init; }
}

/// <summary>A position between two commands of a replication stream.</summary>
/// <param name="ReplicationId">The replication id with which PSYNC continues from this stream position.</param>
/// <param name="Offset">The replication offset.</param>
/// <param name="Database">The database that is selected at this position of the replication stream.</param>
internal sealed record ReplicationStreamPosition(string ReplicationId, long Offset, int Database);

/// <summary>A FLUSHALL, FLUSHDB or SWAPDB in a log.</summary>
/// <param name="Command">The command's name in upper case.</param>
/// <param name="Offset">The replication offset of the FLUSHALL, FLUSHDB or SWAPDB, or of the transaction that contains it.</param>
/// <param name="TimeMs">When the command ran, in Unix time on the recorder's clock.</param>
/// <param name="Client">The client's address, name and user; empty if the server does not report them.</param>
/// <param name="Databases">The database numbers that the command names: none for FLUSHALL, one for FLUSHDB, two for SWAPDB.</param>
internal sealed record FlushOrSwapEvent(string Command, long Offset, long TimeMs, string Client, IReadOnlyList<int> Databases);
