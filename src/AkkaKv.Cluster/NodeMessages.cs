using System.Collections.Immutable;
using AkkaKv.Cluster.Catalog;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Cluster;

/// <summary>A message between the nodes of a cluster. The set is closed: <c>messages.proto</c> lists every type.</summary>
public abstract record NodeMessage;

/// <summary>
/// A message that a sentinel pushes to the cluster's nodes. It can reach a process from another cluster that has just reused a node's address, before the two
/// have exchanged cluster ids.
/// </summary>
public abstract record SentinelPushMessage : NodeMessage
{
    /// <summary>The sending sentinel's cluster id (see <see cref="ClusterIds"/>). Empty if the message answers a node's announcement.</summary>
    public string ClusterId { get; init; } = "";
}

/// <summary>A node's identity and roles. Sent to each sentinel when it is discovered, and periodically after that.</summary>
/// <param name="Roles">The node's roles: <c>data</c>, <c>sentinel</c>, <c>gateway</c>.</param>
/// <param name="Host">The host at which clients and other nodes reach the node's RESP port.</param>
/// <param name="Port">The RESP port: of the data node, the sentinel or the router.</param>
/// <param name="Id">40 hexadecimal digits: the run id of a data node or the persistent id of a sentinel; empty for a router.</param>
/// <param name="MasterName">The name of the master that a data node belongs to.</param>
public sealed record NodeAnnouncement(ImmutableArray<string> Roles, string Host, int Port, string Id, string MasterName) : NodeMessage
{
    /// <summary>
    /// The <see cref="ClusterView.Digest"/> of the node's cluster view, so that sentinels send the view only when it differs. Null in a cluster without shards.
    /// </summary>
    public long? ViewDigest { get; init; }

    /// <summary>The cluster id that the node reports as its own; see <see cref="ClusterIds"/>. Empty from routers.</summary>
    public string ClusterId { get; init; } = "";

    /// <summary>Describes the slot map that a data node has saved; null from other roles.</summary>
    public NodeBootstrapReport? Witness { get; init; }

    /// <summary>The node's <c>akkakv.zone</c>, for the status.</summary>
    public string Zone { get; init; } = "";

    /// <summary>The highest feature level that the node's program supports.</summary>
    public int SupportedLevel { get; init; } = FeatureLevels.Initial;

    /// <summary>The cluster's feature level, as far as the node knows.</summary>
    public int FeatureLevel { get; init; } = FeatureLevels.Initial;

    /// <summary>From a sentinel: the feature level to which it is ready to raise the cluster.</summary>
    public int ReadyLevel { get; init; } = FeatureLevels.Initial;

    /// <summary>From a sentinel: whether the cluster gets no catalog until an operator acts, for example by starting a missing voter.</summary>
    public bool KeepsLevelBack { get; init; }

    /// <summary>From a sentinel: whether it has <c>hold-feature-level</c>, so that a new cluster must begin at the level of the last release.</summary>
    public bool HoldsLevel { get; init; }

    /// <summary>From a data node: what it has of the catalog.</summary>
    public CatalogReport? Catalog { get; init; }
}

/// <summary>A sentinel asks a data node for the saved slot map whose version the node has announced.</summary>
public sealed record SlotMapRequest : NodeMessage;

/// <summary>A data node's answer to <see cref="SlotMapRequest"/>.</summary>
/// <param name="Map">The newest slot map that the data node has seen.</param>
public sealed record SlotMapResponse(SlotMap Map) : NodeMessage;

/// <summary>A sentinel's update about the shards. Sent to all nodes after a change, and to any node whose view differs.</summary>
/// <param name="Map">The slot map; null if it is unchanged.</param>
/// <param name="Shards">The shards that have changed, or all shards.</param>
public sealed record ShardLayoutUpdate(SlotMap? Map, IReadOnlyList<Shard> Shards) : SentinelPushMessage
{
    /// <summary>Whether the message lists all shards, not only the changed ones.</summary>
    public bool IsWhole { get; init; }
}

/// <summary>A sentinel assigns an unassigned data node to a shard, or releases a node whose shard no longer has slots.</summary>
/// <param name="ShardName">The name of the assigned shard; empty if the node is released.</param>
/// <param name="Nodes">
/// The nodes of the assigned shard, master first. Empty when the node is released from its shard, except that a replica released from a shard that uses no
/// quorum gets the list of the remaining nodes.
/// </param>
public sealed record ShardAssignmentNotice(string ShardName, IReadOnlyList<ShardNode> Nodes) : SentinelPushMessage;

/// <summary>A sentinel asks a machine to run a shard copy, which is a spare until it gets a shard. It ends again unless the request is repeated.</summary>
/// <param name="Copy">The copy's number.</param>
public sealed record CopyRequest(int Copy) : NodeMessage;

/// <summary>A sentinel sends a master the new member list of its quorum.</summary>
/// <param name="ShardName">The name of the receiving master's shard.</param>
/// <param name="Nodes">The quorum members, as a space-separated list of <c>host:port</c>.</param>
public sealed record QuorumNodesUpdate(string ShardName, string Nodes) : NodeMessage;

/// <summary>A data node that is shutting down repeatedly asks the sentinels whether its shard can do without it.</summary>
/// <param name="Host">The address that the node announces.</param>
/// <param name="Port">The port that the node announces.</param>
/// <param name="ShardName">The name of the stopping node's shard.</param>
/// <param name="WaitedMs">How long the node has been asking for permission to stop, in milliseconds.</param>
public sealed record ShutdownPermissionRequest(string Host, int Port, string ShardName, long WaitedMs) : NodeMessage;

/// <summary>A sentinel's answer to <see cref="ShutdownPermissionRequest"/>.</summary>
/// <param name="Verdict">Whether the node may stop.</param>
public sealed record ShutdownPermissionResponse(NodeStopDecision Verdict) : NodeMessage;

/// <summary>A data node asks a sentinel to change the slot map. It repeats the request until it receives a newer map, from any sentinel.</summary>
/// <param name="Change">The requested change to the slot map.</param>
/// <param name="Attempt">The number of the attempt, so that each retry goes to a different sentinel.</param>
public sealed record SlotChangeRequest(SlotMapChangeRequest Change, int Attempt) : NodeMessage;

/// <summary>A master's load report, sent to the sentinels every few seconds.</summary>
/// <param name="Load">The load of the reporting master's shard.</param>
public sealed record ShardLoadReport(ShardLoad Load) : NodeMessage;

/// <summary>A sentinel asks a shard's master to move some of its slots to another shard, to even out the load.</summary>
/// <param name="Share">The fraction of the shard's slots or load to move, and the shard that receives it.</param>
/// <param name="Version">The version of the slot map on which the decision was based.</param>
public sealed record RebalanceRequest(RebalanceMove Share, long Version) : NodeMessage;

/// <summary>A sentinel tells a shard that slots would move away if it filled up. Its master then slows a bulk load instead of refusing it.</summary>
/// <param name="ShardName">The shard for which the cluster can make room.</param>
public sealed record RoomOffer(string ShardName) : NodeMessage;

/// <summary>A PUBLISH message, forwarded to subscribers on other nodes.</summary>
/// <param name="Channel">The pub/sub channel that the message was published to.</param>
/// <param name="Payload">The content of the published message.</param>
/// <param name="ShardName">The shard where the message was published.</param>
/// <param name="AtReplica">
/// Whether the message was published on a replica. A message published on a master reaches that shard's replicas through the replication stream.
/// </param>
public sealed record MessagePublished(byte[] Channel, byte[] Payload, string ShardName, bool AtReplica) : NodeMessage;

/// <summary>A data node's state, pushed to the sentinels whenever it changes, and once a second.</summary>
/// <param name="Host">The address that the node announces.</param>
/// <param name="Port">The port that the node announces.</param>
/// <param name="RunId">The node's run id.</param>
/// <param name="IsMaster">Whether the node is a master.</param>
/// <param name="MasterHost">The host of a replica's master; empty if the node is a master.</param>
/// <param name="MasterPort">The port of a replica's master; 0 if the node is a master.</param>
/// <param name="LinkUp">Whether the replica is connected to its master and has finished the initial synchronisation.</param>
/// <param name="Offset">The node's replication offset.</param>
/// <param name="Priority">The node's replica-priority setting; a replica with priority 0 is never promoted.</param>
public sealed record DataNodeStatus(
    string Host, int Port, string RunId, bool IsMaster, string MasterHost, int MasterPort, bool LinkUp, long Offset, int Priority) : NodeMessage
{
    /// <summary>Whether the replica failed to execute some of its master's commands, so that its data may differ.</summary>
    public bool MayDiffer { get; init; }

    /// <summary>Whether a disk error would make the node refuse writes as a master.</summary>
    public bool CannotWrite { get; init; }

    /// <summary>Whether the node is a master that has waited in vain for a lease.</summary>
    public bool HasLostLease { get; init; }

    /// <summary>The node's quorum member state, formatted as the INFO field quorum_standing; empty if the shard has no quorum.</summary>
    public string Quorum { get; init; } = "";

    /// <summary>The node's <c>cluster-announce-hostname</c>; empty if not set.</summary>
    public string Hostname { get; init; } = "";

    /// <summary>The node's <c>cluster-node-timeout</c> in milliseconds; 0 if not set.</summary>
    public long NodeTimeoutMs { get; init; }

    /// <summary>The node's zone; empty if not set.</summary>
    public string Zone { get; init; } = "";

    /// <summary>The node's <c>maxmemory</c>; 0 for none, and from the last release.</summary>
    public long MaxMemory { get; init; }

    /// <summary>What a replica's machine allows its keys; null unless it shares that machine with other shard copies.</summary>
    public MemoryAllowance? Allowance { get; init; }

    /// <summary>The node's socket threads, which are half its processors; 0 from the last release.</summary>
    public int SocketThreads { get; init; }
}

/// <summary>
/// Reports that a data node is alive but too busy to answer PING. A thread that does not depend on the keyspace repeats it while the node stays busy.
/// </summary>
/// <param name="Host">The address that the node announces.</param>
/// <param name="Port">The port that the node announces.</param>
/// <param name="RunId">The node's run id.</param>
/// <param name="ForMs">How long the busy node's clients have waited, in milliseconds.</param>
public sealed record BusyNodeHeartbeat(string Host, int Port, string RunId, long ForMs) : NodeMessage;

/// <summary>Tells the routers which request has blocked a master for seconds. If its reply is lost, it must not block the next master too.</summary>
/// <param name="Link">The id that the master has given the request's connection.</param>
/// <param name="Number">The request's number on that connection, counted from the router's proof of the secret.</param>
public sealed record StuckRequestNotice(long Link, long Number) : NodeMessage;

/// <summary>A sentinel's notice that the master is about to hand over its role. Routers hold back the requests that they have not sent yet.</summary>
/// <param name="MasterName">The name under which the master is watched.</param>
public sealed record UpcomingHandoverAnnouncement(string MasterName) : NodeMessage;

/// <summary>A sentinel's notice of the current master. Sent when the master changes, and to every data node and router that announces itself.</summary>
/// <param name="MasterName">The name under which the master is watched.</param>
/// <param name="Host">The master's address.</param>
/// <param name="Port">The master's port.</param>
/// <param name="ConfigEpoch">The epoch of the failover that promoted the master; a larger epoch is newer.</param>
public sealed record MasterChanged(string MasterName, string Host, int Port, long ConfigEpoch) : SentinelPushMessage
{
    /// <summary>How long after a sentinel last reported the current master a node ignores reports with an older epoch, in milliseconds.</summary>
    public const long IgnoreOlderEpochsMs = 10_000;
}

/// <summary>
/// Requests a sentinel's view of the cluster. The answer is a <c>SentinelOutlook</c> or a <see cref="SentinelViewResponse"/>.
/// </summary>
public sealed record SentinelViewRequest : NodeMessage
{
    /// <summary>The <c>SentinelOutlook.Version</c> that the requester can read; 0 if it cannot read that format.</summary>
    public int OutlookVersion { get; init; }
}

/// <summary>A sentinel's view of the cluster, in the format that every version can read.</summary>
/// <param name="Json">A JSON object with the sentinel's masters and latest events.</param>
public sealed record SentinelViewResponse(string Json) : NodeMessage;

/// <summary>Asks a seed node whether the asking node is in its cluster; see <c>SplitClusterDetectorActor</c>.</summary>
/// <param name="Uid">The Akka.Cluster uid of the asking node's current process.</param>
public sealed record MembershipRequest(int Uid) : NodeMessage
{
    /// <summary>Whether the receiver is not a member of the sender's cluster.</summary>
    public bool IsStranger { get; init; }
}

/// <summary>A seed node's answer that the requesting node is not a member of its cluster.</summary>
/// <param name="Rank">The merge priority of the seed node's cluster, which decides which of two separate clusters joins the other.</param>
/// <param name="Uid">The Akka.Cluster uid of the seed node.</param>
public sealed record NotInThisClusterReply(ClusterMergePriority Rank, int Uid) : NodeMessage;

/// <summary>Reports members that gossip marks as unreachable but that still exchange gossip with the sender; see <c>DowningActor</c>.</summary>
/// <param name="Uids">The Akka.Cluster uids of the members that still exchange gossip with the sender.</param>
public sealed record ReachableMembersReport(IReadOnlyList<int> Uids) : NodeMessage;
