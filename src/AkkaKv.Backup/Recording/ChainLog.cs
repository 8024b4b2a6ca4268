using AkkaKv.Backup.Archives;

namespace AkkaKv.Backup.Recording;

/// <summary>The part of a chain that has been passed to the archive writer. It survives reconnects and failovers.</summary>
internal sealed class ChainLog(BackupChain chain, long startedAt)
{
    public string Id => chain.Id;

    public long BaseOffset => chain.BaseOffset;

    /// <summary>When the base was taken, on the monotonic clock.</summary>
    public long StartedAt => startedAt;

    /// <summary>The end of the log. It is always a committed position, so that a new master can continue there.</summary>
    public StreamPosition End { get; set; } = chain.End;

    /// <summary>The time of the last checkpoint that the log has reached, or of the last point before it had reached any.</summary>
    public long ReachedMs { get; set; }

    public bool IsWorthReplacing(RecorderOptions options, long now) =>
        End.Offset - BaseOffset > Math.Max(chain.BaseBytes, options.RebaseMinBytes) || now - startedAt >= options.RebaseAfterMs;
}
