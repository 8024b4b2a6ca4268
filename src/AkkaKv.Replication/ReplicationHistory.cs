namespace AkkaKv.Replication;

/// <summary>
/// This node's replication history: its id and offset, its id from before the last promotion with the offset up to which that id is valid, and the backlog.
/// Decides whether a PSYNC gets a partial or a full resynchronisation.
/// </summary>
/// <remarks>
/// The rules are Redis's (PSYNC version 2). A node's id changes when its history diverges from the one that other nodes know. After a promotion, replicas may
/// still resync partially up to the second offset. After a master has started or dropped its backlog, none may.
/// </remarks>
public sealed class ReplicationHistory(ReplicationBuffer buffer, ReplicationId id)
{
    /// <summary>The value of <see cref="SecondOffset"/> while there is no second id.</summary>
    public const long NoSecondOffset = -1;

    /// <summary>True while this node has generated its replication id itself and has not sent the id to any replica.</summary>
    private bool _isIdSecret = true;

    /// <summary>The replication stream in memory, whose end is this history's offset.</summary>
    public ReplicationBuffer Buffer { get; } = buffer;

    /// <summary>The current replication id (master_replid).</summary>
    public ReplicationId Id { get; private set; } = id;

    /// <summary>master_replid2: the id before the last promotion, or none.</summary>
    public ReplicationId SecondId { get; private set; }

    /// <summary>second_repl_offset: the first offset for which <see cref="SecondId"/> is not valid, or <see cref="NoSecondOffset"/>.</summary>
    public long SecondOffset { get; private set; } = NoSecondOffset;

    /// <summary>master_repl_offset: on a master the bytes produced, on a replica the bytes applied.</summary>
    public long Offset => Buffer.EndOffset;

    /// <summary>
    /// Decides between partial and full resynchronisation for a replica that has <paramref name="offset"/> bytes of <paramref name="history"/> (its PSYNC has
    /// that id and offset + 1).
    /// </summary>
    public SyncDecision Decide(ReplicationId history, long offset)
    {
        if (history.IsNone)
        {
            return SyncDecision.Full(FullSyncReason.NothingInCommon);
        }

        var isCurrent = history == Id;
        if (!isCurrent && history != SecondId)
        {
            return SyncDecision.Full(FullSyncReason.OtherHistory);
        }

        if (!isCurrent && offset + 1 > SecondOffset)
        {
            return SyncDecision.Full(FullSyncReason.BeyondSecondOffset);
        }

        return Buffer.Covers(offset) ? SyncDecision.Continue(offset) : SyncDecision.Full(FullSyncReason.OutsideBacklog);
    }

    /// <summary>Records that another node has received the replication id and follows this history.</summary>
    public void MarkIdShared() => _isIdSecret = false;

    /// <summary>
    /// Starts the backlog for a master's first replica, under a new replication id because earlier writes were not kept. Does nothing if there is a backlog
    /// already.
    /// </summary>
    public void StartBacklog(ReplicationId fresh)
    {
        if (Buffer.IsActive)
        {
            return;
        }

        Rename(fresh);
        Buffer.Start(Offset);
    }

    /// <summary>
    /// Drops the backlog of a master that has had no replica for repl-backlog-ttl. The id changes, so that no replica resyncs partially across the gap.
    /// </summary>
    public void StopBacklog(ReplicationId fresh)
    {
        Rename(fresh);
        Buffer.Stop(Offset);
    }

    /// <summary>
    /// Continues the history under a new id, as when a replica is promoted. Replicas with the old id may resync partially up to the current offset. Also used
    /// when a master takes a new id without a break in its history.
    /// </summary>
    public void Promote(ReplicationId fresh)
    {
        SecondId = Id;
        SecondOffset = Offset + 1;
        Id = fresh;
        _isIdSecret = true;
    }

    /// <summary>
    /// Prepares to follow a master, and keeps a backlog for a later promotion. The id and offset stay as the position to resync from, with one exception: a
    /// promotion that no other node has seen and that has written nothing is undone. So a crashed master that restarts from its file and becomes a replica can
    /// resync partially, because its log is a prefix of its successor's.
    /// </summary>
    public void Follow()
    {
        if (_isIdSecret && !SecondId.IsNone && Offset + 1 == SecondOffset)
        {
            Rename(SecondId);
        }

        if (!Buffer.IsActive)
        {
            Buffer.Start(Offset);
        }
    }

    /// <summary>A full resynchronisation was loaded: this node now has the master's history and nothing of its own.</summary>
    public void AdoptFullSync(ReplicationId masterId, long offset)
    {
        Rename(masterId);
        Buffer.Start(offset);
    }

    /// <summary>
    /// The master has accepted a partial resynchronisation under <paramref name="masterId"/>. Returns true if the id has changed: this node's replicas must
    /// then be disconnected, so that they learn it.
    /// </summary>
    public bool AdoptContinue(ReplicationId masterId)
    {
        Follow();
        if (masterId.IsNone || masterId == Id)
        {
            return false;
        }

        Promote(masterId);
        MarkIdShared();
        return true;
    }

    /// <summary>Restores the id and offset saved in a data file, from which a partial resynchronisation may start.</summary>
    public void Restore(ReplicationId remembered, long offset)
    {
        Rename(remembered);
        Buffer.Stop(offset);
    }

    /// <summary>Begins an unrelated history. No partial resynchronisation is possible with earlier data, in either direction.</summary>
    public void Reset(ReplicationId fresh)
    {
        Rename(fresh);
        if (Buffer.IsActive)
        {
            Buffer.Start(Offset);
        }
    }

    private void Rename(ReplicationId fresh)
    {
        Id = fresh;
        SecondId = ReplicationId.None;
        SecondOffset = NoSecondOffset;
    }
}
