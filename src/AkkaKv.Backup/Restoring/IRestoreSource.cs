namespace AkkaKv.Backup.Restoring;

/// <summary>The data to restore: a restore point of an archive, or RDB files.</summary>
internal interface IRestoreSource
{
    /// <summary>The backup's users, as lines of ACL LIST.</summary>
    IReadOnlyList<string> Users { get; }

    /// <summary>Reads and checks everything for a target with this many databases. Returns the source's part of the report.</summary>
    Task<RestoreReport> CheckAsync(int databases, CancellationToken stop);

    /// <summary>Writes the functions, the search indexes, and the keys of some slots, which are empty at the target.</summary>
    Task WriteAsync(SlotSet slots, CancellationToken stop);
}
