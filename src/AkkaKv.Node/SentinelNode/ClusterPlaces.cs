using AkkaKv.Node.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Sentinel;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Node.SentinelNode;

/// <summary>Passes the data nodes' reports to <see cref="ShardPlaces"/>, and sends its shard assignments to the nodes.</summary>
/// <param name="settings">The sentinel's settings.</param>
/// <param name="wanted">The wanted shard size.</param>
/// <param name="profile">Knows the cluster's id.</param>
/// <param name="masters">The watched masters.</param>
/// <param name="slots">The slot map and the shards.</param>
/// <param name="links">Reaches the nodes.</param>
/// <param name="log">The sentinel's log.</param>
internal sealed class ClusterPlaces(NodeSettings settings, FoundShards wanted, SentinelProfile profile, WatchedMasters masters, SentinelSlots slots, IClusterLinks links, ILog log) : IPlaceEffects
{
    private readonly Dictionary<ShardNode, HostPort> _nodes = [];

    IEnumerable<string> IPlaceEffects.RememberedNames => masters.RememberedNames;

    private ShardPlaces Places => field ??= new ShardPlaces(
        this, wanted.NodesPerShard, (long)settings.Sentinel.ReplaceAfter.TotalMilliseconds, Math.Max(0, settings.Sentinel.Voters.ToList().IndexOf(settings.Name)));

    /// <summary>Whether a shard is being drained of its slots because its nodes are stopping.</summary>
    public bool IsEmptied(string shardName, long now) => Places.IsEmptied(shardName, now);

    /// <inheritdoc cref="ShardPlaces.CanServe"/>
    public bool CanServe(Shard shard, long now) => Places.CanServe(shard, now);

    /// <inheritdoc cref="ShardPlaces.GetSpares"/>
    public IReadOnlyList<ZonedNode> GetSpares(long now) => Places.GetSpares(now);

    /// <summary>Handles a node's announcement, which arrives every second.</summary>
    public void Hear(NodeAnnouncement announcement, HostPort address, long now)
    {
        if (announcement.Roles.Contains(RoleNames.Data))
        {
            var node = new ShardNode(announcement.Host, announcement.Port);
            masters.Settle(new HostPort(announcement.Host, announcement.Port), announcement.MasterName, slots.View);
            _nodes[node] = address;
            Places.Hear(node, announcement.MasterName, now);
        }

        // In a cluster that redis-cli has created, the operator has chosen the replicas.
        Places.RepairsZones = profile.Options.Balance != false && settings.Membership is null;
        Places.Look(slots.View, slots.HasNone, now);
    }

    /// <summary>Handles a data node's status report.</summary>
    public void Hear(DataNodeStatus status, ClusterView view, long now)
    {
        var node = new ShardNode(status.Host, status.Port);
        var quorum = QuorumReport.TryRead(status.Quorum);
        var source = status.IsMaster ? node : status is { LinkUp: true, MayDiffer: false } ? new ShardNode(status.MasterHost, status.MasterPort) : null;
        Places.HearCondition(node, new NodeCondition(status.Zone, source, quorum?.Members ?? []));
        if (quorum is null)
            return;
        Places.HearStanding(node, quorum.IsWhole, quorum.Epoch > 0 ? quorum.Members : []);
        if (quorum.Epoch == 0)
            Places.HearConfiguredMembers(node, quorum.Members);
        if (status.IsMaster)
            Places.Hear(node, quorum.Members, view, now);
    }

    /// <summary>Answers a stopping node's request to leave; null if this sentinel cannot decide.</summary>
    public LeaveVerdict? Hear(LeaveAsked asked, ClusterView view, long now) => Places.MayLeave(new ShardNode(asked.Host, asked.Port), asked.ShardName, asked.WaitedMs, view, now);

    /// <summary>Describes the waiting spares and the vacancies in shards for an operator.</summary>
    public IEnumerable<string> Explain(ClusterView view, long now) => Places.Explain(view, now);

    void IPlaceEffects.Place(ShardNode node, string shardName, IReadOnlyList<ShardNode> nodes) => Tell(node, ActorNames.Place, new PlaceTold(shardName, nodes) { ClusterId = profile.ClusterId });

    void IPlaceEffects.Count(ShardNode master, string shardName, IReadOnlyList<string> members) => Tell(master, ActorNames.Node, new QuorumNodesTold(shardName, string.Join(' ', members)));

    void IPlaceEffects.Found(IReadOnlyList<string> shards)
    {
        if (settings.Membership?.Cluster.Shards is not { } declared)
            slots.Found(SlotMap.Even(shards));
        else if (declared.All(shard => shards.Contains(shard.Name)))
            slots.Found(SlotMap.Of(1, [.. declared.Select(shard => (shard.Name, (IReadOnlyList<SlotSpan>)[.. shard.Slots.Select(range => new SlotSpan(range, 1))]))]));
    }

    bool IPlaceEffects.IsWatched(string shardName) => masters.Find(shardName) is not null;

    bool IPlaceEffects.IsRemoved(string shardName) => masters.IsRemoved(shardName);

    void IPlaceEffects.End(string shardName)
    {
        masters.Unwatch(shardName);
        slots.Forget(shardName);
    }

    void IPlaceEffects.Forget(ShardNode node)
    {
        _nodes.Remove(node);
        masters.Forget(node.Address);
    }

    void IPlaceEffects.Say(string text) => log.Info("{0}", text);

    private void Tell(ShardNode node, string actor, NodeMessage message)
    {
        if (_nodes.TryGetValue(node, out var address))
            links.At(address, actor).Post(message);
    }
}
