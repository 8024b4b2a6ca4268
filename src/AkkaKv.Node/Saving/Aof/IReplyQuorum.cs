namespace AkkaKv.Node.Saving.Aof;

/// <summary>The state of the shard's quorum, as the <see cref="CommitGate"/> needs it.</summary>
internal interface IReplyQuorum
{
    /// <summary>Whether the shard has a quorum.</summary>
    bool IsOn { get; }

    /// <summary>Whether the node serves clients as the quorum's master during the current keyspace message.</summary>
    bool ServesByLease { get; }

    /// <summary>Whether a reply sent now could show data that no majority has, or that another master may have changed.</summary>
    bool HoldsReplies { get; }

    /// <summary>The replication offset after the commands executed so far.</summary>
    long Offset { get; }

    /// <summary>The replication offset up to which clients may be answered.</summary>
    long AnswerableOffset { get; }

    /// <summary>How long a reply waits for a majority.</summary>
    TimeSpan ReplyTimeout { get; }
}
