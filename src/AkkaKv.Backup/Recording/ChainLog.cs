using AkkaKv.Backup.Archives;

namespace AkkaKv.Backup.Recording;

/// <summary>The part of a chain that the writer has. It outlasts links and masters.</summary>
internal sealed class ChainLog(Chain chain, long startedAt)
{
    public string Id => chain.Id;

    public long BaseOffset => chain.BaseOffset;

    /// <summary>When the base was taken, on the monotonic clock.</summary>
    public long StartedAt => startedAt;

    /// <summary>Always committed, so that a new master can continue here.</summary>
    public StreamPosition End { get; set; } = chain.End;

    /// <summary>The time of the last checkpoint that the log has reached, or of the last point before it had reached any.</summary>
    public long ReachedMs { get; set; }

    public bool IsWorthReplacing(RecorderOptions options, long now) =>
        End.Offset - BaseOffset > Math.Max(chain.BaseBytes, options.RebaseMinBytes) || now - startedAt >= options.RebaseAfterMs;
}
