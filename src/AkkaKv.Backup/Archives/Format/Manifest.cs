namespace AkkaKv.Backup.Archives.Format;

/// <summary>
/// The manifest of one backup: the index file that directly or indirectly refers to all of the backup's other files. Its records are serialised as the JSON in
/// docs/internals/file-formats.md, so renaming a property changes the file format.
/// </summary>
/// <param name="Sequence">The sequence number in the manifest's file name. The manifest with the highest number is current.</param>
/// <param name="Run">The run number, which grows with each start of the continuous backup.</param>
/// <param name="Writer">A random id for each backup run, so that two writers never write identical manifests.</param>
/// <param name="ClusterId">The source's cluster id; empty if the source has none.</param>
/// <param name="Points">The restore points, in strictly ascending order of time.</param>
/// <param name="Periods">The time ranges in which restore points follow each other without a gap.</param>
/// <param name="Chains">The backup chains (a snapshot and its log) whose logs may still grow.</param>
/// <param name="EndedChains">The backup chains whose logs have ended, in the order in which they ended.</param>
/// <param name="SuspectedClockError">Set while points are dated by a clock that differs from the source's, so that a later run can correct them.</param>
internal sealed record Manifest(
    long Sequence, int Run, string Writer, string ClusterId, ManifestPagedList<RestorePoint> Points, ManifestPagedList<RestorableTimeRange> Periods,
    ManifestChainEntry[] Chains,
    ManifestPagedList<ManifestChainEntry> EndedChains, ClockError? SuspectedClockError = null)
{
    public static Manifest Empty { get; } = new(0, 0, "", "", new([], []), new([], []), [], new([], []));

    public RestorePoint? NewestPoint() => Points.Items.LastOrDefault();
}

/// <summary>The archive's times after <paramref name="AfterMs"/> are too late by <paramref name="AheadMs"/>, or too early if that is negative.</summary>
internal sealed record ClockError(long AfterMs, long AheadMs);

/// <summary>
/// A list whose older items are stored in separate files (pages), so that the manifest stays small however long the list is. Each page is itself such a list.
/// </summary>
internal sealed record ManifestPagedList<T>(ManifestPageLink[] Pages, T[] Items);

/// <summary>
/// A reference to a page, which is a file that holds the older items of a list in the backup manifest. Pages form a tree. The reference stores the page's
/// height in the tree, and the smallest and largest item key in its subtree.
/// </summary>
internal sealed record ManifestPageLink(ArchiveFileEntry File, int Level, long Min, long Max);

/// <summary>
/// The name, size and checksum of a file in a backup archive. The name is relative to the folder of the backup chain or manifest list that the file belongs to.
/// </summary>
internal sealed record ArchiveFileEntry(string Name, long Bytes, string Sha256);

/// <summary>One stored segment of a backup's replication log, and the replication offset at which the segment begins.</summary>
internal sealed record LogSegment(long Offset, ArchiveFileEntry File)
{
    public const int BytesMax = 4 << 20;

    public long End() => Offset + File.Bytes;
}

/// <summary>A time range that a backup covers with restore points and no gaps, and the number of shards at the end of the range.</summary>
internal sealed record RestorableTimeRange(long FromMs, long ToMs, int Shards)
{
    public const long GapMaxMs = 2_000;
}

/// <summary>A <see cref="BackupChain"/> with its files, and the times of the first and last restore point that refer to it.</summary>
internal sealed record ManifestChainEntry(
    string Id, string Shard, long BaseOffset, ArchiveFileEntry Base, ReplicationStreamPosition End, ManifestPagedList<LogSegment> Log,
    ManifestPagedList<FlushOrSwapEvent> Events,
    string? Replaces = null, long? FirstPointMs = null, long? LastPointMs = null)
{
    public long CountBytes() => Base.Bytes + End.Offset - BaseOffset;
}
