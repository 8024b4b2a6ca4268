namespace AkkaKv.Replication;

/// <summary>A node's replication ids, replication offsets and backlog figures, as INFO shows them.</summary>
/// <param name="Id">The current replication id (master_replid).</param>
/// <param name="SecondId">The replication id before the last promotion (master_replid2).</param>
/// <param name="Offset">The replication offset (master_repl_offset).</param>
/// <param name="SecondOffset">The first offset for which the previous replication id is not valid (second_repl_offset); -1 for none.</param>
/// <param name="BacklogActive">Whether a replication backlog is kept (repl_backlog_active).</param>
/// <param name="BacklogSize">The configured size of the replication backlog (repl_backlog_size).</param>
/// <param name="BacklogFirstOffset">The offset of the oldest byte in the backlog (repl_backlog_first_byte_offset).</param>
/// <param name="BacklogLength">The number of bytes in the backlog (repl_backlog_histlen).</param>
public sealed record ReplicationHistoryView(
    ReplicationId Id,
    ReplicationId SecondId,
    long Offset,
    long SecondOffset,
    bool BacklogActive,
    long BacklogSize,
    long BacklogFirstOffset,
    long BacklogLength)
{
    public static ReplicationHistoryView Of(ReplicationHistory history) => new(
        history.Id,
        history.SecondId,
        history.Offset,
        history.SecondOffset,
        history.Buffer.IsActive,
        history.Buffer.SizeMax,
        history.Buffer.FirstOffset,
        history.Buffer.HistoryLength);
}
