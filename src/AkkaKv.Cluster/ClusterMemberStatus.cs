namespace AkkaKv.Cluster;

/// <summary>
/// The stages of a node's cluster membership, named as in Akka.Cluster. A subscriber to membership events may miss any stage except the final removal.
/// </summary>
internal enum ClusterMemberStatus
{
    /// <summary>The node has asked to join the cluster.</summary>
    Joining,

    /// <summary>The node is a full member of the cluster.</summary>
    Up,

    /// <summary>The node has asked to leave the cluster.</summary>
    Leaving,

    /// <summary>All members know that the node is leaving.</summary>
    Exiting,

    /// <summary>The other members have declared the node dead.</summary>
    Down,

    /// <summary>The node has been removed from the cluster's membership.</summary>
    Removed,
}
