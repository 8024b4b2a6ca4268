namespace AkkaKv.Backup.Restoring;

/// <summary>The data to restore: a restore point of an archive, or RDB files.</summary>
internal interface IRestoreSource
{
    /// <summary>The backup's users, as lines of ACL LIST.</summary>
    IReadOnlyList<string> Users { get; }

    /// <summary>
    /// Reads and validates all data to restore, for a target with the given number of databases. Returns a restore report with the fields about the source
    /// filled in.
    /// </summary>
    Task<RestoreReport> CheckAsync(int databases, CancellationToken stop);

    /// <summary>
    /// Writes the backup's functions, its search indexes and the keys of the given hash slots to the target cluster. Those slots must be empty on the target.
    /// </summary>
    Task WriteAsync(SlotSet slots, CancellationToken stop);
}
