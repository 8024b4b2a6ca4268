namespace AkkaKv.Node.Cluster;

/// <summary>The stages of membership, named as in Akka.Cluster. A subscriber may miss any of them but the last.</summary>
internal enum ClusterMemberStatus
{
    /// <summary>It has asked to join.</summary>
    Joining,

    /// <summary>It is a member.</summary>
    Up,

    /// <summary>It has asked to leave.</summary>
    Leaving,

    /// <summary>All members know that it leaves.</summary>
    Exiting,

    /// <summary>The other members have declared it dead.</summary>
    Down,

    /// <summary>It is no longer a member.</summary>
    Removed,
}
