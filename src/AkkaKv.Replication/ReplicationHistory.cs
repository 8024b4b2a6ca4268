using System.Globalization;
using AkkaKv.Platform;

namespace AkkaKv.Replication;

/// <summary>
/// This node's replication history: its id and offset, its id from before the last promotion with the offset up to which that id is valid, and the backlog.
/// Decides whether a PSYNC gets a partial or a full resynchronisation.
/// </summary>
/// <remarks>
/// The rules are those of Redis's PSYNC version 2. A node's replication id changes when its history diverges from the history that other nodes know. After a
/// promotion, replicas with the old id may still resync partially up to second_repl_offset. After a master has created or dropped its backlog, no replica with
/// the old id may resync partially.
/// </remarks>
public sealed class ReplicationHistory(ReplicationBuffer buffer, ReplicationId id)
{
    /// <summary>The value of <see cref="SecondOffset"/> while the node has no previous replication id (master_replid2).</summary>
    public const long NoSecondOffset = -1;

    /// <summary>True while this node has generated its replication id itself and has not sent the id to any replica.</summary>
    private bool _isIdSecret = true;

    /// <summary>The in-memory buffer of the replication stream. It ends at this node's current replication offset.</summary>
    public ReplicationBuffer Buffer { get; } = buffer;

    /// <summary>The current replication id (master_replid).</summary>
    public ReplicationId Id { get; private set; } = id;

    /// <summary>master_replid2: the id before the last promotion, or none.</summary>
    public ReplicationId SecondId { get; private set; }

    /// <summary>second_repl_offset: the first offset for which <see cref="SecondId"/> is not valid, or <see cref="NoSecondOffset"/>.</summary>
    public long SecondOffset { get; private set; } = NoSecondOffset;

    /// <summary>master_repl_offset: on a master the bytes produced, on a replica the bytes applied.</summary>
    public long Offset => Buffer.EndOffset;

    /// <summary>The replication id, followed by the offset.</summary>
    public string Position => string.Create(CultureInfo.InvariantCulture, $"{Id}{Offset}");

    /// <summary>
    /// Copies the stream after a <see cref="Position"/>; null if the backlog does not reach back to it. If this node was promoted before it had that much of
    /// its master's stream, the copy begins at the promotion.
    /// </summary>
    public byte[]? CopySince(ReadOnlySpan<byte> position, int bytesMax)
    {
        if (position.Length <= ReplicationId.Length || !ReplicationId.TryParse(position[..ReplicationId.Length], out var history)
            || !long.TryParse(position[ReplicationId.Length..], CultureInfo.InvariantCulture, out var offset))
        {
            return null;
        }

        offset = history == SecondId ? Math.Min(offset, SecondOffset - 1) : offset;
        if (!Decide(history, offset).IsContinue || Offset - offset > bytesMax)
        {
            return null;
        }

        var (copy, cursor) = (new byte[Offset - offset], Buffer.OpenCursor(offset, lagMax: 0));
        while (cursor.Peek() is { IsEmpty: false } part)
        {
            part.CopyTo(copy.AsMemory((int)(cursor.Offset - offset)));
            cursor.Advance(part.Length);
        }

        Buffer.Release(cursor);
        return copy;
    }

    /// <summary>
    /// Decides between partial and full resynchronisation for a replica that has <paramref name="offset"/> bytes of <paramref name="history"/> (its PSYNC has
    /// that id and offset + 1).
    /// </summary>
    /// <param name="history">The replica's replication id.</param>
    /// <param name="offset">The replica's offset.</param>
    /// <param name="isKept">Whether the stream from that offset to the backlog is kept elsewhere.</param>
    public PsyncDecision Decide(ReplicationId history, long offset, bool isKept = false)
    {
        if (history.IsNone)
        {
            return PsyncDecision.Full(FullSyncReason.NothingInCommon);
        }

        var isCurrent = history == Id;
        if (!isCurrent && history != SecondId)
        {
            return PsyncDecision.Full(FullSyncReason.OtherHistory);
        }

        if (!isCurrent && offset + 1 > SecondOffset)
        {
            return PsyncDecision.Full(FullSyncReason.BeyondSecondOffset);
        }

        return isKept || Buffer.Covers(offset) ? PsyncDecision.Continue(offset) : PsyncDecision.Full(FullSyncReason.OutsideBacklog);
    }

    /// <summary>Records that another node has received this node's replication id.</summary>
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
    /// Drops the backlog of a master that has had no replica for repl-backlog-ttl. The replication id changes, so that no replica can later resync partially
    /// and miss the writes made without a backlog.
    /// </summary>
    public void StopBacklog(ReplicationId fresh)
    {
        Rename(fresh);
        Buffer.Stop(Offset);
    }

    /// <summary>
    /// Switches to a new replication id without a break in the replication stream, as when a replica is promoted; a master may do so too. Replicas with the old
    /// id may resync partially up to the current offset.
    /// </summary>
    public void Promote(ReplicationId fresh)
    {
        Invariant.Check(fresh != Id, "A new master writes under a new replication id.");
        SecondId = Id;
        SecondOffset = Offset + 1;
        Id = fresh;
        _isIdSecret = true;
    }

    /// <summary>
    /// Prepares this node to become a replica. It keeps its replication id and offset to resync from, and a backlog in case it is promoted later. If it was
    /// promoted but has neither written anything nor shared its new id, it returns to its previous id. That lets a crashed master that restarts from its file
    /// resync partially, because its log is a prefix of the new master's.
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

    /// <summary>Adopts the master's replication id and offset after a full resynchronisation, discarding this node's own replication history.</summary>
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

    /// <summary>
    /// Starts a new replication history under a fresh id. Afterwards, no partial resynchronisation from the earlier history is possible, with this node as
    /// either master or replica.
    /// </summary>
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
