using AkkaKv.Backup.Archives.Format;

namespace AkkaKv.Backup.Archives.Writing;

/// <summary>The new snapshots, log data and restore points that will be added to the backup archive with its next manifest.</summary>
internal sealed class PendingArchiveAdditions
{
    public List<ManifestChainEntry> NewChains { get; } = [];

    public Dictionary<string, BackupChainUpdate> Changes { get; } = [];

    public List<RestorePoint> Points { get; } = [];

    /// <summary>An error to remove from the archive's times, those of this batch included.</summary>
    public ClockError? Correction { get; set; }

    /// <inheritdoc cref="Manifest.SuspectedClockError"/>
    public ClockError? SuspectedClockError { get; set; }

    /// <summary>The approximate memory, in bytes, used by this batch of pending additions to the backup archive.</summary>
    public long Bytes { get; set; }

    /// <summary>Whether a caller of FlushAsync is waiting for this batch to be stored.</summary>
    public bool IsAwaited { get; set; }

    public bool IsStored { get; set; }

    public bool IsEmpty => NewChains.Count == 0 && Changes.Count == 0 && Points.Count == 0 && Correction is null;

    public BackupChainUpdate ChangeOf(string chainId) => Changes.TryGetValue(chainId, out var change) ? change : Changes[chainId] = new BackupChainUpdate();
}

/// <summary>The changes that an <see cref="PendingArchiveAdditions"/> makes to one backup chain (a snapshot and its log).</summary>
internal sealed class BackupChainUpdate
{
    public List<PooledBytes> Segments { get; } = [];

    public List<FlushOrSwapEvent> Events { get; } = [];

    public ReplicationStreamPosition? End { get; set; }

    public string? Replaces { get; set; }

    public long? FirstPointMs { get; set; }

    public long? LastPointMs { get; set; }

    public bool HasEnded { get; set; }

    /// <summary>Appends commands to the log's last segment file. The commands are split across segments only if they are larger than one segment.</summary>
    public void Append(ReadOnlySpan<byte> commands)
    {
        while (!commands.IsEmpty)
        {
            var count = Math.Min(commands.Length, LogSegment.BytesMax);
            if (Segments.Count == 0 || Segments[^1].Length + count > LogSegment.BytesMax)
            {
                Segments.Add(new PooledBytes());
            }

            Segments[^1].Append(commands[..count]);
            commands = commands[count..];
        }
    }
}
