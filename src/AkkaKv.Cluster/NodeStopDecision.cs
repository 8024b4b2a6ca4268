namespace AkkaKv.Cluster;

/// <summary>Whether a data node may stop.</summary>
public enum NodeStopDecision
{
    /// <summary>The node may not stop yet: the sentinel has not decided, or other shards are still taking over its shard's data.</summary>
    Stay,

    /// <summary>The node may stop and keeps its shard assignment: the shard works without it, or no other shard could take over.</summary>
    Go,

    /// <summary>The node may stop and loses its shard assignment, because its shard has no slots or no longer needs the node.</summary>
    GoAndRelease,
}
