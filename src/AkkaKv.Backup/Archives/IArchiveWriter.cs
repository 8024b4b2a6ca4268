namespace AkkaKv.Backup.Archives;

/// <summary>
/// Receives the backup data that is read from a cluster. It stores logs and restore points in the background, and keeps trying while the store is unreachable.
/// </summary>
internal interface IArchiveWriter
{
    /// <summary>
    /// The backup chains (each a snapshot and its log) that the previous backup run of the same kind left in the archive, and that the current run may
    /// continue.
    /// </summary>
    IReadOnlyList<BackupChain> Resumable { get; }

    /// <summary>Whether too much data is queued for the store. The recorder then adds nothing until this is false again.</summary>
    bool IsFull { get; }

    /// <summary>Begins a backup chain: a base snapshot of the data at the given replication offset, followed by the replication log from that offset.</summary>
    IBaseSnapshotWriter BeginBase(string shard, string replicationId, long offset, long estimatedBytes = 0);

    /// <summary>Appends a copy of complete, committed commands and transactions to a backup chain's log, which then ends at <paramref name="end"/>.</summary>
    void AppendLog(string chainId, ReadOnlySpan<byte> commands, ReplicationStreamPosition end, IReadOnlyList<FlushOrSwapEvent> events);

    /// <summary>
    /// Records that a new backup chain (a snapshot and its log) replaces an older one, by setting <see cref="BackupChain.Replaces"/>. Call it before adding the
    /// first restore point that refers to the new chain.
    /// </summary>
    void MarkReplacement(string chainId, string formerChainId);

    /// <summary>
    /// Adds a restore point whose base snapshots are complete and whose logs were appended. The point becomes visible once all its data is stored.
    /// </summary>
    void AddPoint(RestorePoint point);

    /// <summary>Ends a backup chain (a snapshot and its log). No later restore point will refer to it.</summary>
    void EndChain(string chainId);
}

/// <summary>Receives the RDB bytes of a base snapshot. Disposing the writer before completion discards the bytes.</summary>
internal interface IBaseSnapshotWriter : IDisposable
{
    string ChainId { get; }

    /// <summary>Grows while a waiting call makes progress, which tells a slow store from one that hangs.</summary>
    long SentBytes { get; }

    /// <summary>Appends bytes to the snapshot. The caller may reuse them once the call has completed.</summary>
    ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken stop);

    /// <summary>
    /// Waits until the base snapshot is stored in the backup archive. Only then may the replication log that follows the snapshot be appended.
    /// </summary>
    Task CompleteAsync(CancellationToken stop);
}
