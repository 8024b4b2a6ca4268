namespace AkkaKv.Cluster.Upgrade;

/// <summary>A master's answer to <see cref="NodeAnnouncement.AsksForSettings"/>.</summary>
/// <param name="Requests">The CONFIG SET, ACL SETUSER and ACL DELUSER commands that reproduce the changes made through routers.</param>
public sealed record ClusterSettingsReply(IReadOnlyList<byte[][]> Requests) : NodeMessage;
