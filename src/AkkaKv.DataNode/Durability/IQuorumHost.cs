using AkkaKv.DataNode.Saving;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Durability;

/// <summary>The services that <see cref="ShardQuorum"/> needs from its data node. Called inside the keyspace actor.</summary>
internal interface IQuorumHost
{
    /// <summary>Whether any database has a key.</summary>
    bool HasKeys { get; }

    /// <summary>The keyspace actor's mailbox.</summary>
    IMailbox Keyspace { get; }

    /// <summary>The keyspace's file operations.</summary>
    DiskQueue DiskQueue { get; }

    /// <summary>Called when a write of quorum.json has been queued. After a crash, an append-only file that was ahead of it would be misjudged.</summary>
    void QuorumFileOutdated();

    /// <summary>Called when the node's term as master ends: replies that wait for a majority's confirmation will never get it.</summary>
    void LeadershipEnded();
}
