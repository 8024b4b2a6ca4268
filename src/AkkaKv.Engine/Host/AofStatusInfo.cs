namespace AkkaKv.Engine.Host;

/// <summary>The state of the append-only file.</summary>
public sealed record AofStatusInfo
{
    /// <summary>Whether the append-only file is enabled.</summary>
    public bool IsEnabled { get; init; }

    /// <summary>Whether an AOF rewrite is running.</summary>
    public bool RewriteInProgress { get; init; }

    /// <summary>Whether an AOF rewrite is scheduled to start as soon as possible.</summary>
    public bool RewriteScheduled { get; init; }

    /// <summary>The duration of the last AOF rewrite in seconds; -1 if there was none.</summary>
    public long LastRewriteSeconds { get; init; } = -1;

    /// <summary>The duration of the running AOF rewrite in seconds; -1 if none is running.</summary>
    public long CurrentRewriteSeconds { get; init; } = -1;

    /// <summary>Whether the last AOF rewrite succeeded.</summary>
    public bool LastRewriteOk { get; init; } = true;

    /// <summary>The number of AOF rewrites that have begun.</summary>
    public long Rewrites { get; init; }

    /// <summary>The number of failed AOF rewrites since the last successful one.</summary>
    public int ConsecutiveFailures { get; init; }

    /// <summary>Whether the last write or fsync of the AOF succeeded.</summary>
    public bool LastWriteOk { get; init; } = true;

    /// <summary>The total size of all AOF files in bytes.</summary>
    public long CurrentSize { get; init; }

    /// <summary>The AOF's size in bytes after the last rewrite, or that of its base file at startup.</summary>
    public long BaseSize { get; init; }

    /// <summary>The bytes that wait to be written to the AOF.</summary>
    public long BufferLength { get; init; }

    /// <summary>The memory of the AOF's write buffer, in bytes.</summary>
    public long BufferMemory { get; init; }

    /// <summary>1 while a disk operation on the AOF is in progress, otherwise 0.</summary>
    public int PendingFsyncs { get; init; }

    /// <summary>How often a slow disk delayed replies although <c>appendfsync</c> is not <c>always</c>.</summary>
    public long DelayedFsyncs { get; init; }

    /// <summary>Whether the AOF files have all data; false while the first base file is being written.</summary>
    public bool IsComplete { get; init; }

    /// <summary>The AOF position of the last appended byte, unrelated to the replication offset; 0 without an AOF.</summary>
    public long EndOffset { get; init; }

    /// <summary>The position up to which the AOF is fsynced.</summary>
    public long FsyncedOffset { get; init; }
}
