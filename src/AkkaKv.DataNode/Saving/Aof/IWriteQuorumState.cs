namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>The state of the shard's quorum, as the <see cref="ReplyDurabilityGate"/> needs it.</summary>
internal interface IWriteQuorumState
{
    /// <summary>Whether the shard has a quorum.</summary>
    bool IsOn { get; }

    /// <summary>
    /// Whether this node is the master of a shard with a quorum, and is allowed to write. The value does not change while the keyspace actor handles one
    /// message.
    /// </summary>
    bool ServesByLease { get; }

    /// <summary>
    /// Whether replies must be delayed, because they could show data that a majority of the quorum does not have yet, or that another master may have changed.
    /// </summary>
    bool HoldsReplies { get; }

    /// <summary>The replication offset after the commands executed so far.</summary>
    long Offset { get; }

    /// <summary>The replication offset up to which writes may be acknowledged to clients.</summary>
    long AnswerableOffset { get; }

    /// <summary>How long a reply waits for a majority.</summary>
    TimeSpan ReplyTimeout { get; }

    /// <summary>
    /// Call it after a batch about data has run. Returns 0 on a replica or under a valid lease. Otherwise returns an offset beyond <see cref="Offset"/> that
    /// <see cref="AnswerableOffset"/> must reach before the batch's replies are sent, which proves that this node was still the master.
    /// </summary>
    long RequestLeadershipProof();
}
