using AkkaKv.DataNode.Durability;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>Callbacks from replication to the rest of the data node. Called inside the keyspace actor.</summary>
internal interface IReplicationListener
{
    /// <summary>
    /// Whether clients are waiting for replies that only this node can send. A planned failover lets the node send them before it gives up the master role.
    /// </summary>
    bool OwesAnswers { get; }

    /// <summary>Called when the node's role, its master or the state of its link to the master has changed.</summary>
    void StatusChanged();

    /// <summary>Called when this node stops following the master at the given address, and becomes a master itself.</summary>
    void PromotedFrom(string host, int port);

    /// <summary>Called when the node's term as the master of a quorum ends: replies that wait for a majority's confirmation will never get it.</summary>
    void LeadershipEnded();

    /// <inheritdoc cref="IQuorumHost.QuorumFileOutdated"/>
    void QuorumFileOutdated();

    /// <summary>Saves a backup copy of the node's data before it is overwritten. Calls back later with an error message, or null on success.</summary>
    void KeepAside(string reason, Action<string?> done);

    /// <summary>Called when a master's snapshot has replaced the node's data.</summary>
    void DataAdopted();
}
