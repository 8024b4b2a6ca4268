using System.Collections.Immutable;
using AkkaKv.Sentinel;
using AkkaKv.Slots;

namespace AkkaKv.Node.Cluster;

/// <summary>What the nodes of a cluster tell each other. A closed set: <see cref="NodeMessageSerializer"/> knows each by name.</summary>
public abstract record NodeMessage;

/// <summary>What a sentinel sends to members unasked. It can reach a process that has just taken over a member's address, before either has heard the other's cluster id.</summary>
public abstract record SentinelNews : NodeMessage
{
    /// <summary>The sender's, as in <see cref="ClusterIds"/>; empty in an answer to an announcement, and from earlier versions.</summary>
    public string ClusterId { get; init; } = "";
}

/// <summary>Who a node is; told to the sentinels when they are seen, and ever again.</summary>
/// <param name="Roles">The node's roles: <c>data</c>, <c>sentinel</c>, <c>gateway</c>.</param>
/// <param name="Host">The address that clients and other nodes reach its RESP port under.</param>
/// <param name="Port">The RESP port: of the data node, the sentinel or the router.</param>
/// <param name="Id">40 hexadecimal digits: the run id of a data node, the lasting id of a sentinel; empty for a router.</param>
/// <param name="MasterName">The name of the master that a data node belongs to.</param>
public sealed record NodeAnnouncement(ImmutableArray<string> Roles, string Host, int Port, string Id, string MasterName) : NodeMessage
{
    /// <summary>In a cluster with shards: what the node knows of it, as <see cref="ClusterView.Digest"/>, so that it is only told what it does not know. Null: there are no shards.</summary>
    public long? Knows { get; init; }

    /// <summary>What the node says about its cluster; see <see cref="ClusterIds"/>. Routers and earlier versions say nothing.</summary>
    public string ClusterId { get; init; } = "";

    /// <summary>What a data node remembers of the slot map; null from other roles and from earlier versions.</summary>
    public DataWitness? Witness { get; init; }

    /// <summary>A data node that has just started asks another for <see cref="SettingsTold"/>. It asks this way because earlier versions pass over the field.</summary>
    public bool AsksForSettings { get; init; }

    /// <summary>Its <c>akkakv.zone</c>, for the status; empty from earlier versions.</summary>
    public string Zone { get; init; } = "";

    /// <summary><see cref="Witness"/>, where a data node of an earlier version counts as one that remembers nothing.</summary>
    internal DataWitness? Testimony => Witness ?? (Roles.Contains(RoleNames.Data) ? new DataWitness(MasterName, ShardSize: 1, HasQuorum: false, MapVersion: 0) : null);
}

/// <summary>A master's answer to <see cref="NodeAnnouncement.AsksForSettings"/>.</summary>
/// <param name="Requests">The CONFIG SET, ACL SETUSER and ACL DELUSER that make what was set through routers.</param>
public sealed record SettingsTold(IReadOnlyList<byte[][]> Requests) : NodeMessage;

/// <summary>A sentinel asks a data node for the slot map that it has announced. Earlier versions announce none, and are never asked.</summary>
public sealed record SlotMapAsked : NodeMessage;

/// <summary>A data node's answer to <see cref="SlotMapAsked"/>.</summary>
/// <param name="Map">The newest map that it has seen.</param>
public sealed record SlotMapRecalled(SlotMap Map) : NodeMessage;

/// <summary>A sentinel's word on the shards: to all nodes when it changes, and to a node that knows something else.</summary>
/// <param name="Map">Which shard has which slots; null: nothing new.</param>
/// <param name="Shards">The shards that have changed, or all.</param>
public sealed record ShardsTold(SlotMap? Map, IReadOnlyList<Shard> Shards) : SentinelNews
{
    /// <summary>These are all shards that there are.</summary>
    public bool IsWhole { get; init; }
}

/// <summary>A sentinel gives a data node that has none its place among the shards, or takes it from one whose shard has no slots any more.</summary>
/// <param name="ShardName">The shard; empty: the node has no place any more.</param>
/// <param name="Nodes">The shard's nodes, its master first. With an empty name: none, or the nodes that stay when a replica leaves a shard without a quorum.</param>
public sealed record PlaceTold(string ShardName, IReadOnlyList<ShardNode> Nodes) : SentinelNews;

/// <summary>A sentinel's word to a master on who is to count in its quorum from now on.</summary>
/// <param name="ShardName">The master's shard.</param>
/// <param name="Nodes"><c>host:port</c> each, with blanks between them.</param>
public sealed record QuorumNodesTold(string ShardName, string Nodes) : NodeMessage;

/// <summary>A data node was told to stop, and asks the sentinels ever again whether its shard can do without it.</summary>
/// <param name="Host">The address that the node announces.</param>
/// <param name="Port">The port that the node announces.</param>
/// <param name="ShardName">Its shard.</param>
/// <param name="WaitedMs">For how long it has asked.</param>
public sealed record LeaveAsked(string Host, int Port, string ShardName, long WaitedMs) : NodeMessage;

/// <summary>A sentinel's answer to <see cref="LeaveAsked"/>.</summary>
/// <param name="Verdict">What the node may do.</param>
public sealed record LeaveAnswered(LeaveVerdict Verdict) : NodeMessage;

/// <summary>A data node asks a sentinel for a change of the slot map. It asks until it hears of a newer map, whoever made that.</summary>
/// <param name="Change">The change.</param>
/// <param name="Attempt">Counts how often it has asked, so that each time another sentinel gets it.</param>
public sealed record SlotChangeAsked(SlotChange Change, int Attempt) : NodeMessage;

/// <summary>A master's word on its load, for the sentinels, every few seconds.</summary>
/// <param name="Load">The load of its shard.</param>
public sealed record ShardLoadTold(ShardLoad Load) : NodeMessage;

/// <summary>A sentinel asks the master of a shard to give a part of its slots away, so that the load gets even.</summary>
/// <param name="Share">What is to move.</param>
/// <param name="Version">The slot map by which that was decided.</param>
public sealed record ShareAsked(ShareToMove Share, long Version) : NodeMessage;

/// <summary>A message of PUBLISH, for the listeners at other nodes.</summary>
/// <param name="Channel">The channel.</param>
/// <param name="Payload">The message.</param>
/// <param name="ShardName">The shard at which it was published.</param>
/// <param name="AtReplica">Whether that was at a replica. What is published at a master, the nodes of its shard have from its stream.</param>
public sealed record MessagePublished(byte[] Channel, byte[] Payload, string ShardName, bool AtReplica) : NodeMessage;

/// <summary>A data node's state, pushed to the sentinels whenever it changes, and once a second.</summary>
/// <param name="Host">The address that the node announces.</param>
/// <param name="Port">The port that the node announces.</param>
/// <param name="RunId">The node's run id.</param>
/// <param name="IsMaster">Its role.</param>
/// <param name="MasterHost">A replica's master; empty for a master.</param>
/// <param name="MasterPort">A replica's master's port; 0 for a master.</param>
/// <param name="LinkUp">The replica is in step with its master: connected and past the initial synchronisation.</param>
/// <param name="Offset">Its replication offset.</param>
/// <param name="Priority">replica-priority; 0 is never promoted.</param>
public sealed record DataNodeStatus(
    string Host, int Port, string RunId, bool IsMaster, string MasterHost, int MasterPort, bool LinkUp, long Offset, int Priority) : NodeMessage
{
    /// <summary>The replica could not execute everything that its master has: its data may differ.</summary>
    public bool MayDiffer { get; init; }

    /// <summary>What it says as a member of a quorum, in the words of INFO's field quorum_standing; empty: the shard has none.</summary>
    public string Quorum { get; init; } = "";

    /// <summary>Its <c>cluster-announce-hostname</c>; empty: it has none.</summary>
    public string Hostname { get; init; } = "";

    /// <summary>Its <c>cluster-node-timeout</c>, milliseconds; 0: nobody has set it.</summary>
    public long NodeTimeoutMs { get; init; }

    /// <summary>The zone that it names; empty: none. Null from earlier versions.</summary>
    public string? Zone { get; init; }
}

/// <summary>A data node lives, and is too busy to answer PING. Told by a thread that waits for none of that, ever again while it lasts.</summary>
/// <param name="Host">The address that the node announces.</param>
/// <param name="Port">The port that the node announces.</param>
/// <param name="RunId">The node's run id.</param>
/// <param name="ForMs">How long its clients have waited, milliseconds.</param>
public sealed record KeyspaceAtWork(string Host, int Port, string RunId, long ForMs) : NodeMessage;

/// <summary>A sentinel's word that the master is about to give its role away: routers keep what they have not sent yet.</summary>
/// <param name="MasterName">The name under which the master is watched.</param>
public sealed record MasterLeaves(string MasterName) : NodeMessage;

/// <summary>A sentinel's word on who is the master: sent when it changes, and to every data node and router that announces itself.</summary>
/// <param name="MasterName">The name under which the master is watched.</param>
/// <param name="Host">The master's address.</param>
/// <param name="Port">The master's port.</param>
/// <param name="ConfigEpoch">The epoch of the failover that made it the master; the larger one is the newer.</param>
public sealed record MasterChanged(string MasterName, string Host, int Port, long ConfigEpoch) : SentinelNews;

/// <summary>Asks a sentinel's node what it sees. The answer is a <see cref="Operations.SentinelOutlook"/> or a <see cref="SentinelView"/>.</summary>
public sealed record SentinelViewAsked : NodeMessage
{
    /// <summary>The <see cref="Operations.SentinelOutlook.Version"/> that the asker reads; 0: none. Earlier versions pass over the field.</summary>
    public int OutlookVersion { get; init; }
}

/// <summary>What a sentinel sees, in the form that every version reads.</summary>
/// <param name="Json">A JSON object: its masters and its latest events.</param>
public sealed record SentinelView(string Json) : NodeMessage;

/// <summary>Asks a seed node whether the asking node is in its cluster; see <see cref="SeedWatch"/>.</summary>
/// <param name="Uid">The asking node's incarnation.</param>
public sealed record MembershipAsked(int Uid) : NodeMessage
{
    /// <summary>The asked node is no member in the asking node's view.</summary>
    public bool IsStranger { get; init; }
}

/// <summary>The seed node is in a cluster that does not have the node that has asked.</summary>
/// <param name="MemberCount">How many nodes that cluster has.</param>
public sealed record OtherCluster(int MemberCount) : NodeMessage
{
    /// <summary>What decides between the two clusters; null from a node of an earlier version.</summary>
    public ClusterRank? Rank { get; init; }

    /// <summary>The answering node's incarnation; it travels with <see cref="Rank"/>.</summary>
    public int Uid { get; init; }
}

/// <summary>Members that gossip calls unreachable are alive: the sender exchanges gossip with them. Nodes of earlier versions drop it; see <see cref="DowningActor"/>.</summary>
/// <param name="Uids">Their incarnations.</param>
public sealed record MembersReached(IReadOnlyList<int> Uids) : NodeMessage;
