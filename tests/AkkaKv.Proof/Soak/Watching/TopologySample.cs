namespace AkkaKv.Proof.Soak.Watching;

/// <summary>The replication state that one data node reports in INFO.</summary>
/// <param name="Name">The name of the data node's process.</param>
/// <param name="IsMaster">Whether the node reports the role master.</param>
/// <param name="IsLinkUp">On a replica: whether the link to its master is up.</param>
/// <param name="MasterPort">On a replica: its master's announced port.</param>
/// <param name="ReplicationId">The node's current replication id.</param>
/// <param name="RunId">The node's run id, which changes at every start.</param>
/// <param name="Offset">The node's replication offset.</param>
internal sealed record NodeInfoSample(string Name, bool IsMaster, bool IsLinkUp, int MasterPort, string ReplicationId, string RunId, long Offset);

/// <summary>The INFO samples of all data nodes that answered, taken at about the same moment.</summary>
/// <param name="AtUs">The time just before the first node was queried, in microseconds of the run's clock.</param>
/// <param name="Nodes">The samples of the data nodes that answered.</param>
internal sealed record TopologySample(long AtUs, IReadOnlyList<NodeInfoSample> Nodes);
