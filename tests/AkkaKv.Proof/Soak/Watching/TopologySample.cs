namespace AkkaKv.Proof.Soak.Watching;

/// <summary>What one data node says of itself in INFO.</summary>
/// <param name="Name">The process.</param>
/// <param name="IsMaster">Its role.</param>
/// <param name="IsLinkUp">On a replica: the link to its master.</param>
/// <param name="MasterPort">On a replica: its master's announced port.</param>
/// <param name="ReplicationId">The history that it is on.</param>
/// <param name="RunId">The start of the process.</param>
/// <param name="Offset">How much of the history it has.</param>
internal sealed record NodeInfoSample(string Name, bool IsMaster, bool IsLinkUp, int MasterPort, string ReplicationId, string RunId, long Offset);

/// <summary>All data nodes that answered, at about one moment.</summary>
/// <param name="AtUs">Before the first was asked.</param>
/// <param name="Nodes">Those that answered.</param>
internal sealed record TopologySample(long AtUs, IReadOnlyList<NodeInfoSample> Nodes);
