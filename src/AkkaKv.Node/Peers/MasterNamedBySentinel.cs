using AkkaKv.Cluster;

namespace AkkaKv.Node.Peers;

/// <summary>Tells the keyspace actor which node a sentinel has announced as the current master.</summary>
/// <param name="Change">The sentinel's notice that names the current master.</param>
/// <param name="IsSelf">Whether the master is this node.</param>
internal sealed record MasterNamedBySentinel(MasterChanged Change, bool IsSelf);
