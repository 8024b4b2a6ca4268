namespace AkkaKv.Backup;

/// <summary>
/// The progress of a backup, restore or copy job. The job updates it, and the command line reads it for terminal output, JSON and metrics; both do so on the
/// job's event loop.
/// </summary>
internal sealed class JobProgress
{
    /// <summary>The job's current phase as one lower-case word, such as "verifying" or "following".</summary>
    public string Phase { get; private set; } = "starting";

    /// <summary>Whether the job is waiting for its first connection to the target cluster.</summary>
    public bool IsWaitingForTarget { get; set; }

    /// <summary>The bytes processed so far in the job's current phase.</summary>
    public long DoneBytes { get; set; }

    /// <summary>
    /// Grows while a master prepares a snapshot, and while the archive takes it. Unlike <see cref="DoneBytes"/>, it stands still while the store is down.
    /// </summary>
    public long SnapshotSteps { get; set; }

    /// <summary>How many snapshots the job has begun to take.</summary>
    public long SnapshotCount { get; set; }

    /// <summary>The total bytes of the job's current phase, possibly an estimate; 0: unknown.</summary>
    public long TotalBytes { get; set; }

    /// <summary>
    /// The Unix time in milliseconds up to which the backup archive or the target cluster has every acknowledged write; null while it has no complete copy of
    /// the data.
    /// </summary>
    public long? CompleteUntilMs { get; set; }

    public void Begin(string phase, long totalBytes = 0) => (Phase, DoneBytes, TotalBytes) = (phase, 0, totalBytes);
}
