namespace AkkaKv.Backup.Archives;

/// <summary>
/// Receives the data that a recorder reads from a cluster. It stores logs and points in the background, and keeps trying while the store is unreachable.
/// </summary>
internal interface IArchiveWriter
{
    /// <summary>The chains left by the previous backup run of the same kind, which the recorder may continue.</summary>
    IReadOnlyList<BackupChain> Resumable { get; }

    /// <summary>Whether too much data is queued for the store. The recorder then adds nothing until this is false again.</summary>
    bool IsFull { get; }

    /// <summary>Begins a chain, whose base snapshot holds the data as of the given replication offset.</summary>
    IBaseSnapshotWriter BeginBase(string shard, string replicationId, long offset);

    /// <summary>Copies committed, whole commands and transactions that continue a chain's log and end at <paramref name="end"/>.</summary>
    void AppendLog(string chainId, ReadOnlySpan<byte> commands, StreamPosition end, IReadOnlyList<DatabaseEvent> events);

    /// <summary>Sets <see cref="BackupChain.Replaces"/>, before the first point that names the chain.</summary>
    void MarkReplacement(string chainId, string formerChainId);

    /// <summary>Adds a restore point whose bases are complete and whose logs were appended. The point becomes visible once all its data is stored.</summary>
    void AddPoint(RestorePoint point);

    /// <summary>Ends a chain: no later restore point will refer to it.</summary>
    void EndChain(string chainId);

    /// <summary>Waits until all added logs and restore points are stored in the archive.</summary>
    Task FlushAsync(CancellationToken stop);
}

/// <summary>Receives the RDB bytes of a base snapshot. Disposing the writer before completion discards the bytes.</summary>
internal interface IBaseSnapshotWriter : IDisposable
{
    string ChainId { get; }

    /// <summary>Appends to the base. The caller may reuse the bytes once the call has completed.</summary>
    ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken stop);

    /// <summary>Waits until the base is stored. Its log may be appended from then on.</summary>
    Task CompleteAsync(CancellationToken stop);
}
