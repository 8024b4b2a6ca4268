namespace AkkaKv.Node.ReplicaLinks;

/// <summary>Callbacks from replication to the rest of the data node. Called on the keyspace's turn.</summary>
internal interface IReplicationListener
{
    /// <summary>Whether clients wait for replies that only this node can give. A planned failover lets it give them first.</summary>
    bool OwesAnswers { get; }

    /// <summary>The role, the master or the state of the link to it has changed.</summary>
    void StatusChanged();

    /// <summary>This node stops following the master at this address, and becomes a master itself.</summary>
    void PromotedFrom(string host, int port);

    /// <summary>The node's term as the master of a quorum ends: replies that wait for a majority will never get it.</summary>
    void LeadershipEnded();

    /// <summary>Keeps a copy of the node's data, for the given reason. Returns what went wrong, or null.</summary>
    string? KeepAside(string reason);

    /// <summary>A master's data have replaced the node's.</summary>
    void DataAdopted();
}
