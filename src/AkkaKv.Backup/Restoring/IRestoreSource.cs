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

    /// <summary>Writes the functions, the search indexes, and the keys of some slots, which are empty at the target.</summary>
    Task WriteAsync(SlotSet slots, CancellationToken stop);
}
