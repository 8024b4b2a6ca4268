using AkkaKv.Cluster;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Assignments;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Host;

/// <summary>Passes the data nodes' reports to <see cref="ShardAssigner"/>, and sends its shard assignments to the nodes.</summary>
/// <param name="settings">The sentinel's settings.</param>
/// <param name="wanted">The settings that give the desired number of nodes per shard.</param>
/// <param name="profile">The sentinel's profile, which provides the cluster id.</param>
/// <param name="masters">The masters that the sentinel watches.</param>
/// <param name="slots">The slot map and the shards.</param>
/// <param name="links">Provides the mailboxes of the other nodes.</param>
/// <param name="log">The sentinel's log.</param>
internal sealed class ShardAssignerHost(
    NodeSettings settings, AutoShardSettings wanted, SentinelIdentityAndSettings profile, WatchedMasters masters, SentinelSlotMapCoordinator slots,
    IClusterLinks links, ILog log) : IShardAssignerHost
{
    private readonly Dictionary<ShardNode, HostPort> _nodes = [];
    private readonly CompleteQuorums _quorums = new(wanted.NodesPerShard);
    private bool _hasFurtherCopies;
    private long _tickedAt;

    IEnumerable<string> IShardAssignerHost.RememberedNames => masters.RememberedNames;

    /// <summary>The core that this class hosts.</summary>
    public ShardAssigner Assigner => field ??= new ShardAssigner(
        this, wanted.NodesPerShard, (long)settings.Sentinel.ReplaceAfter.TotalMilliseconds,
        Math.Max(0, settings.Sentinel.Voters.ToList().IndexOf(settings.Name)))
    {
        SplitsOnNeed = settings.Sentinel.SplitsOnNeed,
    };

    /// <summary>Whether a shard is being drained of its slots because its nodes are stopping.</summary>
    public bool IsDraining(string shardName, long now) => Assigner.IsEmptied(shardName, now);

    /// <inheritdoc cref="ShardAssigner.CanServe"/>
    public bool CanServe(Shard shard, long now) => Assigner.CanServe(shard, now);

    /// <inheritdoc cref="ShardAssigner.GetSpares"/>
    public IReadOnlyList<NodeWithZone> GetSpares(long now) => Assigner.GetSpares(now);

    /// <summary>Handles the message in which a node announces its address, roles and shard to the sentinel every second.</summary>
    public void Handle(NodeAnnouncement announcement, HostPort address, long now)
    {
        if (announcement.Roles.Contains(RoleNames.Data))
        {
            var node = new ShardNode(announcement.Host, announcement.Port);
            masters.RecordShard(new HostPort(announcement.Host, announcement.Port), announcement.MasterName, slots.View);
            _nodes[node] = address;
            Assigner.RecordReport(node, announcement.MasterName, now);
        }

        // Do not move replicas between zones in a cluster that was created with redis-cli, because there the operator chose each shard's replicas.
        Assigner.RepairsZones = profile.Options.Balance != false && settings.Membership is null;
        Assigner.IsBalancePaused = profile.Options.Balance == false;
        Assigner.SharesMachines = settings.Cluster.HasRoster && profile.FeatureLevel >= FeatureLevels.ShardCopies
            && (settings.Sentinel.SplitsOnNeed || HasFurtherCopies(announcement));
        _tickedAt = now;
        Assigner.Tick(slots.View, slots.HasNoMap, now);
    }

    /// <summary>Handles a data node's status report.</summary>
    public void Handle(DataNodeStatus status, ClusterView view, long now)
    {
        var node = new ShardNode(status.Host, status.Port);
        var quorum = QuorumReport.TryRead(status.Quorum);
        _quorums.Record(status, quorum, now);
        var source = status.IsMaster ? node : status is { LinkUp: true, MayDiffer: false } ? new ShardNode(status.MasterHost, status.MasterPort) : null;
        Assigner.RecordCondition(node, new NodeReplicationStatus(status.Zone, source, quorum?.Members ?? [])
        {
            MaxMemory = status.MaxMemory,
            SocketThreads = status.SocketThreads,
            IsImpaired = status.CannotWrite || status.HasLostLease,
        });
        if (quorum is null)
        {
            return;
        }

        Assigner.RecordMemberState(node, quorum.IsWhole, quorum.Epoch > 0 ? quorum.Members : []);
        if (quorum.Epoch == 0)
        {
            Assigner.RecordConfiguredMembers(node, quorum.Members);
        }

        // A restarted founder names only itself as a member until it has its history.
        if (status.IsMaster && !(settings.Cluster.HasRoster && quorum.Epoch == 0 && slots.StoredMap is not null))
        {
            Assigner.RecordReport(node, quorum.Members, view, now);
        }
        else if (status.IsMaster && !quorum.IsLoading)
        {
            Assigner.CorrectAssignedMembers(node, quorum.Members, now);
        }
    }

    /// <summary>Decides whether a data node that is shutting down may leave its shard; null if this sentinel cannot decide.</summary>
    public NodeStopDecision? Handle(ShutdownPermissionRequest asked, ClusterView view, long now) =>
        Assigner.MayLeave(new ShardNode(asked.Host, asked.Port), asked.ShardName, asked.WaitedMs, view, now);

    /// <summary>Describes, for an operator, the spare nodes that wait for a shard and the shards that lack nodes.</summary>
    public IEnumerable<string> Explain(ClusterView view, long now) => Assigner.Explain(view, now);

    /// <remarks>Copies move all the time where machines are shared, so a release names the members that make the copy's files unnecessary.</remarks>
    void IShardAssignerHost.Assign(ShardNode node, string shardName, IReadOnlyList<ShardNode> nodes)
    {
        var named = Assigner.SharesMachines && shardName.Length == 0 && nodes.Count == 0 ? _quorums.FindWithout(node, _tickedAt) : nodes;
        Tell(node, ActorNames.Assignment, new ShardAssignmentNotice(shardName, named) { ClusterId = profile.ClusterId });
    }

    void IShardAssignerHost.SetMembers(ShardNode master, string shardName, IReadOnlyList<string> members) =>
        Tell(master, ActorNames.Node, new QuorumNodesUpdate(shardName, string.Join(' ', members)));

    void IShardAssignerHost.Bootstrap(IReadOnlyList<string> shards)
    {
        if (settings.Membership?.Cluster.Shards is not { } declared)
        {
            slots.Bootstrap(SlotMap.Even(shards));
        }
        else if (declared.All(shard => shards.Contains(shard.Name)))
        {
            slots.Bootstrap(
                SlotMap.Of(1, [.. declared.Select(shard => (shard.Name, (IReadOnlyList<SlotSpan>)[.. shard.Slots.Select(range => new SlotSpan(range, 1))]))]));
        }
    }

    bool IShardAssignerHost.IsWatched(string shardName) => masters.Find(shardName) is not null;

    bool IShardAssignerHost.IsRemoved(string shardName) => masters.IsRemoved(shardName);

    void IShardAssignerHost.End(string shardName)
    {
        masters.Dissolve(shardName);
        slots.Forget(shardName);
    }

    void IShardAssignerHost.Forget(ShardNode node)
    {
        _nodes.Remove(node);
        _quorums.Forget(node);
        masters.Forget(node.Address);
    }

    void IShardAssignerHost.ForgetReplica(string shardName, ShardNode replica) =>
        masters.Find(shardName)?.Post(new ReplicaRemoved(replica.Address, IsElsewhere: false));

    void IShardAssignerHost.HandOver(string shardName) => masters.Find(shardName)?.Post(new FailoverRequested(IsCoordinated: true));

    void IShardAssignerHost.HandOver(string shardName, ShardNode successor) =>
        masters.Find(shardName)?.Post(new FailoverRequested(IsCoordinated: true) { Successor = successor.Address });

    void IShardAssignerHost.RequestCopy(ShardNode copy) =>
        Tell(new ShardNode(copy.Address.WithCopy(0)), ActorNames.Node, new CopyRequest(CopyPorts.CopyOf(copy.Port)));

    void IShardAssignerHost.Log(string text) => log.Info("{0}", text);

    /// <summary>
    /// Whether <c>split-on-need</c> was turned off too late. The rules for one copy on each machine would find no machine for a lost copy, and would count
    /// the copies of one machine as independent nodes.
    /// </summary>
    private bool HasFurtherCopies(NodeAnnouncement announcement)
    {
        if (!_hasFurtherCopies && ((announcement.MasterName.Length > 0 && CopyPorts.CopyOf(announcement.Port) > 0)
            || slots.View.Shards.Any(shard => shard.Nodes.Any(node => CopyPorts.CopyOf(node.Port) > 0))))
        {
            _hasFurtherCopies = true;
            log.Warning("sentinel.split-on-need is off, but machines have copies of several shards. They go on sharing the shards, "
                + "but the cluster forms no further one when it fills up. Turn the setting on again on all machines");
        }

        return _hasFurtherCopies;
    }

    private void Tell(ShardNode node, string actor, NodeMessage message)
    {
        if (_nodes.TryGetValue(node, out var address))
        {
            links.At(address, actor).Post(message);
        }
    }
}
