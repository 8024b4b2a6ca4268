using AkkaKv.Cluster;
using AkkaKv.Cluster.Catalog;
using AkkaKv.Node.Identity;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Node.Peers;

/// <summary>Announces this node to the sentinels, and learns the cluster id and the other nodes' shards from their announcements.</summary>
/// <param name="self">The part of this node's announcement that follows from its settings.</param>
/// <param name="local">The actors of this node.</param>
/// <param name="members">The other nodes of the cluster.</param>
/// <param name="messenger">Sends messages to the other nodes.</param>
/// <param name="memory">The cluster state that the node keeps on disk, such as the cluster id; null for a router.</param>
/// <param name="rejoin">Holds the node's view of the shards.</param>
/// <param name="clock">The node's clock.</param>
internal sealed class NodeAnnouncer(
    NodeAnnouncement self, LocalRoleMailboxes local, ClusterNodes members, NodeMessenger messenger, PersistedClusterState? memory,
    RejoinState rejoin, IClock clock)
{
    /// <summary>How often a node repeats its announcement and its status, in case a message was lost.</summary>
    public static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(1);

    /// <summary>How often the other data nodes are told that this one has left its shard. A link that loses all of these also ends a membership.</summary>
    private const int DepartureRepeats = 30;

    private readonly FeatureLevelForecast _forecast = new();
    private ClusterRecordUpdate? _remembered;
    private FeatureLevelReached? _toldRouter;
    private DataNodeStatus? _status;
    private CatalogReport? _catalog;
    private int _departureRepeatsLeft;
    private (int Ready, bool KeepsBack) _vote = (FeatureLevels.Initial, false);

    /// <summary>Whether this node has begun to leave the cluster.</summary>
    public bool IsLeaving { get; private set; }

    /// <summary>
    /// The message with which this node announces itself to the sentinels. In a sharded cluster it includes a digest of the node's <c>ClusterView</c>, so that
    /// the sentinels can tell whether the node needs an update.
    /// </summary>
    public NodeAnnouncement Announcement
    {
        get
        {
            var current = self.ViewDigest is null ? self : self with { ViewDigest = rejoin.Shards.Digest };
            current = current with { SupportedLevel = FeatureLevels.Supported, FeatureLevel = rejoin.FeatureLevel, ReadyLevel = _vote.Ready };
            current = current with { KeepsLevelBack = _vote.KeepsBack, Catalog = _catalog };
            return memory?.Describe(current) ?? current;
        }
    }

    /// <summary>A level that is on its way to the disk is due, whatever was heard before.</summary>
    private bool? IsLevelDue => memory?.Record.FeatureLevel >= FeatureLevels.Catalog ? true : _forecast.IsDue;

    /// <summary>Sends this node's first announcement to the seed nodes.</summary>
    public void Start(HostPort ownAddress)
    {
        HearSelf(ownAddress);
        TellSeeds(Announcement);
    }

    /// <summary>Forgets the reports of the former data node, and announces the one that has replaced it.</summary>
    public void OnReassigned(string shardName, LocalRoleMailboxes roles, HostPort ownAddress)
    {
        if (self.MasterName.Length > 0 && self.MasterName != shardName)
        {
            _departureRepeatsLeft = DepartureRepeats;
        }

        (self, local) = (self with { MasterName = shardName }, roles);
        (_status, _catalog, _remembered) = (null, null, null);
        Repeat(ownAddress);
    }

    /// <summary>Handles a change of this node's own cluster membership status.</summary>
    public void OnOwnStatus(ClusterMemberStatus status) => IsLeaving |= status is not (ClusterMemberStatus.Joining or ClusterMemberStatus.Up);

    /// <summary>Handles a node that has joined the cluster. It hears of the feature level before a sentinel sends it the masters.</summary>
    public void OnJoined(HostPort node, bool isSentinel)
    {
        if (isSentinel || local.Sentinel is not null)
        {
            messenger.Tell(node, Announcement);
        }

        if (isSentinel && _status is not null)
        {
            messenger.Tell(node, _status);
        }
    }

    /// <summary>Sends the sentinels the status that this node's keyspace has reported.</summary>
    public void Report(DataNodeStatus status)
    {
        _status = status;
        local.Sentinel?.Post(status);
        messenger.TellRole(RoleNames.Sentinel, status);
        TellSeeds(status);
    }

    /// <summary>Sends the sentinels what this node's keyspace has of the catalog. Until the node has a level, they get the whole announcement.</summary>
    public void Report(CatalogReport report)
    {
        var hasReported = _catalog is not null;
        _catalog = report;
        memory?.RaiseFeatureLevel(report.ClusterId == memory.Record.ClusterId ? report.FeatureLevel : 0);
        NodeMessage message = hasReported && rejoin.FeatureLevel >= FeatureLevels.Catalog ? new CatalogMessage(new() { Report = report }) : Announcement;
        messenger.TellRole(RoleNames.Sentinel, message);
        TellSeeds(message);
        local.Sentinel?.Post(message);
    }

    /// <summary>Stores the feature level that this node's sentinel has found agreed, and passes its readiness on to the other sentinels.</summary>
    public void OnVote(FeatureLevelVote vote)
    {
        memory?.RaiseFeatureLevel(vote.Agreed);
        if ((vote.Ready, vote.KeepsBack) != _vote)
        {
            _vote = (vote.Ready, vote.KeepsBack);
            messenger.TellRole(RoleNames.Sentinel, Announcement);
        }
    }

    /// <summary>Handles another node's announcement. Returns false if that node belongs to another cluster.</summary>
    public bool HandleAnnouncement(NodeAnnouncement announcement, HostPort node, IMailbox sender)
    {
        if (!ClusterIds.Conflict(memory?.Record.ClusterId ?? "", announcement.ClusterId))
        {
            _forecast.Record(announcement, node);
        }

        if (memory is not null)
        {
            memory.OnAnnouncement(announcement, node, clock.MonotonicMs);
            if (memory.IsPending)
            {
                Tick();
            }

            PublishRecord();

            // The reply to an announcement tells a node the cluster id and the feature level, or shows that it is in the wrong cluster. Sentinels need no
            // reply, because they announce themselves to each other anyway.
            if (local.Sentinel is not null && !announcement.Roles.Contains(RoleNames.Sentinel)
                && (!ClusterIds.Match(memory.Record.ClusterId, announcement.ClusterId) || announcement.FeatureLevel < announcement.SupportedLevel))
            {
                sender.Post(Announcement);
            }

            if (messenger.IsForeign(node))
            {
                return false;
            }
        }
        else if (announcement.FeatureLevel <= FeatureLevels.Supported)
        {
            // A router has no directory, and learns the level again after each start.
            LearnLevel(Math.Max(rejoin.FeatureLevel, announcement.FeatureLevel));
        }

        if (announcement.ViewDigest is not null)
        {
            members.SetShard(node, announcement.MasterName);
        }

        return true;
    }

    /// <summary>
    /// Repeats the announcement; called every <see cref="RepeatInterval"/>. It goes only to the sentinels, because sending it to all nodes would be too much
    /// traffic in a large cluster.
    /// </summary>
    /// <param name="ownAddress">The address of this node's cluster port.</param>
    public void Repeat(HostPort ownAddress)
    {
        if (memory is not null)
        {
            HearSelf(ownAddress);

            // Send the node's saved cluster state to the sentinel in this process again, because the sentinel's actor may have been restarted.
            local.Sentinel?.Post(memory.Update);
        }

        var announcement = Announcement;
        messenger.TellRole(RoleNames.Sentinel, announcement);
        TellSeeds(announcement);
        if (_departureRepeatsLeft > 0)
        {
            // A master forwards no published messages to a node that it takes for its replica.
            _departureRepeatsLeft--;
            messenger.TellRole(RoleNames.Data, announcement);
        }

        // Announce this node also to a sentinel in the same process, which must know the node's shard too. The sentinel replies with the slot map, which this
        // node may have missed if it was first sent before the node's actor existed.
        if (local.Keyspace is not null || (self.ViewDigest is not null && local.Router is not null))
        {
            local.Sentinel?.Post(announcement);
        }
    }

    /// <summary>
    /// If the node's persistent cluster information (such as the cluster id) has changed, sends it to the node's keyspace and sentinel. A sentinel also
    /// announces a new cluster id or feature level to the other nodes at once; they refuse its commands until they know the id.
    /// </summary>
    public void PublishRecord()
    {
        var before = _remembered;
        if ((memory is null ? null : memory.Update with { IsLevelDue = IsLevelDue }) is not { } now || now == before)
        {
            return;
        }

        _remembered = now;
        LearnLevel(now.FeatureLevel);
        local.Keyspace?.Post(now);
        local.Sentinel?.Post(now);
        if (before is null || (before.ClusterId == now.ClusterId && before.FeatureLevel == now.FeatureLevel) || local.Sentinel is null)
        {
            return;
        }

        var announcement = Announcement;
        foreach (var node in members.With(RoleNames.Sentinel).Union(members.With(RoleNames.Data)).Union(members.With(RoleNames.Gateway)))
        {
            messenger.Tell(node, announcement);
        }
    }

    private void HearSelf(HostPort ownAddress)
    {
        _forecast.Record(Announcement, ownAddress);
        memory?.OnAnnouncement(Announcement, ownAddress, clock.MonotonicMs);
        Tick();
        PublishRecord();
    }

    /// <summary>A new cluster need not wait for nodes that have never run, because it has no older release to go back to.</summary>
    private void Tick() =>
        memory?.Tick(rejoin.Shards.Map is not null, IsLevelDue == true ? _forecast.CommonLevel : FeatureLevels.OldestPeer, clock.MonotonicMs);

    private void LearnLevel(int level)
    {
        rejoin.FeatureLevel = level;
        if (new FeatureLevelReached(level, IsLevelDue == true) is var reached && reached != _toldRouter)
        {
            local.Router?.Post(_toldRouter = reached);
        }
    }

    /// <summary>
    /// Sends a message to the seed nodes while this node sees no sentinel among the cluster members. A restarted node can rejoin only when all members agree
    /// that its former process is gone, which one broken link can prevent, but it needs the shard layout earlier to serve its clients. A spare sends nothing:
    /// it has no clients, and must not be assigned a shard before it has joined.
    /// </summary>
    private void TellSeeds(NodeMessage message)
    {
        var isSpare = self.ViewDigest is not null && self.MasterName.Length == 0 && local.Router is null && local.Sentinel is null;
        if (!isSpare && !IsLeaving && !members.With(RoleNames.Sentinel).Any())
        {
            messenger.TellSeeds(message);
        }
    }
}
