using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>A sentinel's record of the data nodes: their shards, their quorums, and which of them are stopping.</summary>
/// <param name="nodesPerShard">The number of nodes per shard.</param>
internal sealed class NodeRoster(int nodesPerShard)
{
    /// <summary>
    /// How long after its first announcement a data node is assumed to have reported its quorum's members to the sentinel, if it has a quorum.
    /// </summary>
    private const long FirstMembersReportMs = 2_000;

    private readonly Dictionary<ShardNode, LastShardAnnouncement> _nodes = [];
    private readonly Dictionary<ShardNode, (long Since, long AskedAt)> _leaving = [];
    private readonly Dictionary<string, IReadOnlyList<string>> _quorumMembers = new(StringComparer.Ordinal);
    private readonly HashSet<ShardNode> _mayLackWrites = [];
    private readonly Dictionary<ShardNode, NodeReplicationStatus> _conditions = [];
    private readonly Dictionary<string, long> _silentSince = new(StringComparer.Ordinal);

    /// <summary>The number of nodes per shard.</summary>
    public int NodesPerShard => nodesPerShard;

    /// <summary>The nodes that have announced themselves recently.</summary>
    public IReadOnlyDictionary<ShardNode, LastShardAnnouncement> Nodes => _nodes;

    /// <summary>The members of each shard's quorum. A shard is missing if it has no quorum, or no node has reported its members.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> QuorumMembers => _quorumMembers;

    /// <summary>The first data nodes of the machines that stay in the cluster, as <c>host:port</c>; null if the cluster takes every node.</summary>
    public IReadOnlySet<string>? Wanted { get; set; }

    /// <summary>Whether a machine may get copies of several shards. Otherwise each data node stands for itself.</summary>
    public bool SharesMachines { get; set; }

    /// <summary>Whether a node's machine is leaving, has left or is not admitted yet.</summary>
    public bool IsUnwanted(ShardNode node) => Wanted?.Contains(node.Address.WithCopy(0).ToString()) == false;

    /// <inheritdoc cref="IsUnwanted(ShardNode)"/>
    public bool IsUnwanted(string node) => Wanted?.Contains(CopyPorts.MachineOf(node)) == false;

    /// <summary>Records that a node was silent before the voters changed, so that the wait for its replacement does not begin anew.</summary>
    public void InheritSilence(string node, long since) => _silentSince[node] = since;

    /// <summary>The earliest time from which one of the nodes has been silent, if that was before the voters changed; otherwise null.</summary>
    public long? FindInheritedSilence(IEnumerable<string> nodes) =>
        nodes.Select(CopyPorts.MachineOf).Where(_silentSince.ContainsKey).Min(node => (long?)_silentSince[node]);

    /// <inheritdoc cref="ShardAssigner.RecordReport(ShardNode, string, long)"/>
    public void RecordAnnouncement(ShardNode node, string shardName, long now)
    {
        _silentSince.Remove(node.ToString());
        var isSame = _nodes.TryGetValue(node, out var known) && known.ShardName == shardName && known.IsAlive(now);
        _nodes[node] = isSame ? known! with { HeardAt = now } : new LastShardAnnouncement(shardName, now, now);
        if (known is not null && known.ShardName != shardName)
        {
            _nodes[node] = _nodes[node] with { ShardChangedAt = now };
        }

        if (!AsksToStop(node, now))
        {
            _leaving.Remove(node);
        }
    }

    /// <inheritdoc cref="ShardAssigner.RecordMemberState"/>
    public void RecordMemberState(ShardNode node, bool isWhole, IReadOnlyList<string> members)
    {
        if (!_nodes.TryGetValue(node, out var heard))
        {
            return;
        }

        if (isWhole)
        {
            _mayLackWrites.Remove(node);
        }
        else
        {
            _mayLackWrites.Add(node);
        }

        if (members.Count > 0 && heard.ShardName.Length > 0)
        {
            _quorumMembers.TryAdd(heard.ShardName, members);
        }
    }

    /// <inheritdoc cref="ShardAssigner.RecordConfiguredMembers"/>
    public void RecordConfiguredMembers(ShardNode node, IReadOnlyList<string> members)
    {
        if (_nodes.TryGetValue(node, out var heard))
        {
            _nodes[node] = heard with { ConfiguredMembers = members };
        }
    }

    /// <inheritdoc cref="ShardAssigner.RecordCondition"/>
    public void RecordCondition(ShardNode node, NodeReplicationStatus condition)
    {
        if (_nodes.ContainsKey(node))
        {
            _conditions[node] = condition;
        }
    }

    /// <summary>A node's last reported zone and replication state; null if there is no report yet.</summary>
    public NodeReplicationStatus? ConditionOf(ShardNode node) => _conditions.GetValueOrDefault(node);

    /// <summary>A node's <c>maxmemory</c>; <see cref="long.MaxValue"/> if it has none, or has not reported it.</summary>
    public long MaxMemoryOf(ShardNode node) => ConditionOf(node with { IsDown = false }) is { MaxMemory: > 0 } condition ? condition.MaxMemory : long.MaxValue;

    /// <summary>Pairs a data node with its zone.</summary>
    public NodeWithZone Locate(ShardNode node) => new(node, FailureZoneRules.Of(ConditionOf(node)?.Zone, node.Host));

    /// <summary>Records the quorum members that a shard's master reports.</summary>
    public void RecordMembers(string shardName, IReadOnlyList<string> members) => _quorumMembers[shardName] = members;

    /// <summary>Records that a data node asks for permission to stop. The node repeats the request; the result is the time at which it first asked.</summary>
    public long RecordLeaving(ShardNode node, long now)
    {
        var since = AsksToStop(node, now) ? _leaving[node].Since : now;
        _leaving[node] = (since, now);
        return since;
    }

    /// <summary>Records that a node was sent its shard assignment.</summary>
    public void NoteAssigned(ShardNode node, long now) => _nodes[node] = _nodes[node] with { AssignedAt = now };

    /// <summary>Whether a spare was sent a shard assignment, and has yet to announce that shard.</summary>
    public bool HasAssignedSpare(long now) => _nodes.Values.Any(node => node.ShardName.Length == 0 && node.IsRestarting(now));

    /// <summary>Forgets the nodes that have fallen silent, and returns them.</summary>
    public List<ShardNode> ForgetSilent(long now)
    {
        List<ShardNode> silent = [.. _nodes.Where(node => !node.Value.IsAlive(now) && !node.Value.IsRestarting(now)).Select(node => node.Key)];
        foreach (var node in silent)
        {
            _nodes.Remove(node);
            _conditions.Remove(node);
            _mayLackWrites.Remove(node);
        }

        return silent;
    }

    /// <summary>Forgets the quorum members of a shard that no longer exists.</summary>
    public void ForgetShard(string shardName) => _quorumMembers.Remove(shardName);

    /// <summary>Returns the data nodes that report belonging to the given shard. An empty shard name selects the spare nodes, which have no shard.</summary>
    public List<ShardNode> PresentIn(string shardName, long now) =>
        [.. _nodes.Where(node => node.Value.ShardName == shardName && node.Value.IsAlive(now)).Select(node => node.Key)];

    /// <summary>Whether a shard's quorum members are known. Until a node reports them, the shard looks like one without a quorum.</summary>
    public bool KnowsMembers(string shardName, long now) =>
        _quorumMembers.ContainsKey(shardName) || _nodes.Values.Any(node => node.ShardName == shardName && node.HeardAt - node.Since >= FirstMembersReportMs
            && node.IsAlive(now));

    /// <summary>Whether a node asks for permission to stop, or the cluster does not want it.</summary>
    public bool IsLeaving(ShardNode node, long now) => AsksToStop(node, now) || IsUnwanted(node);

    private bool AsksToStop(ShardNode node, long now) =>
        _leaving.TryGetValue(node with { IsDown = false }, out var leaving) && now - leaving.AskedAt < ShardAssignmentTimeouts.SilenceMaxMs;

    /// <summary>Whether a node has asked for permission to stop, and has not come back since.</summary>
    public bool WasToldToStop(ShardNode node) => _leaving.ContainsKey(node with { IsDown = false });

    /// <summary>The nodes of a shard that are neither down nor stopping.</summary>
    public IEnumerable<ShardNode> Staying(Shard shard, long now) => shard.Nodes.Where(node => !node.IsDown && !IsLeaving(node, now));

    /// <summary>Whether a shard keeps working without its nodes that are down or stopping.</summary>
    public bool KeepsWorking(Shard shard, long now) => IsMajority(shard, Staying(shard, now));

    /// <inheritdoc cref="ShardAssigner.CanServe"/>
    public bool CanServe(Shard shard, long now) =>
        !shard.Master.IsDown && !IsMasterElsewhere(shard, now) && IsMajority(shard, Staying(shard, now).Where(node => !_mayLackWrites.Contains(node)));

    /// <summary>Whether the shard's master now belongs to another shard, or to none.</summary>
    public bool IsMasterElsewhere(Shard shard, long now) =>
        _nodes.TryGetValue(shard.Master with { IsDown = false }, out var master) && master.ShardName != shard.Name && master.IsAlive(now);

    /// <summary>
    /// Whether a data node may lack writes that it had confirmed. This is also assumed while the node is not in the shard, and shortly after it has joined: a
    /// quorum member that lost its disk is reachable, but reports its state only after it is reassigned to its shard.
    /// </summary>
    public bool MayLackWrites(ShardNode node, Shard shard, long now) =>
        _mayLackWrites.Contains(node)
            || (_nodes.TryGetValue(node, out var heard) && (heard.ShardName != shard.Name || now - heard.ShardChangedAt < FirstMembersReportMs));

    /// <summary>
    /// Whether the sentinel has heard a quorum member announce itself recently, and no earlier than <paramref name="since"/>. Being reachable is not enough: a
    /// restarted node answers for seconds before it can report that it lost data.
    /// </summary>
    public bool IsUpToDate(ShardNode node, Shard shard, long since, long now) =>
        !_quorumMembers.ContainsKey(shard.Name) || (_nodes.TryGetValue(node, out var heard) && heard.HeardAt >= since && heard.IsFresh(now));

    /// <summary>Whether the nodes include a majority of the shard's quorum. Without a quorum, one node is enough.</summary>
    public bool IsMajority(Shard shard, IEnumerable<ShardNode> nodes) =>
        _quorumMembers.TryGetValue(shard.Name, out var counting) ? nodes.Count(node => counting.Contains(node.ToString())) > counting.Count / 2 : nodes.Any();

    /// <summary>
    /// Whether a node is surplus in its shard, because it was replaced while it was down: the quorum is complete without it, and all members are running.
    /// </summary>
    public bool IsSurplus(ShardNode node, Shard shard, long now) =>
        shard.Master.Id != node.Id && _quorumMembers.TryGetValue(shard.Name, out var counting) && counting.Count >= nodesPerShard
            && !counting.Contains(node.ToString())
        && Staying(shard, now).Count(other => counting.Contains(other.ToString())) == counting.Count;

    /// <summary>
    /// Finds the shard whose quorum lists this spare node as a member, which happens when a member has lost its disk. Only monitored shards that own or are
    /// about to get slots count; null if there is none.
    /// </summary>
    public Shard? FindShardOfMember(ShardNode spare, ClusterView view, IShardAssignerHost effects) =>
        view.Shards.FirstOrDefault(shard => _quorumMembers.GetValueOrDefault(shard.Name, []).Contains(spare.ToString()) && view.HasOrAwaitsSlots(shard.Name)
            && effects.IsWatched(shard.Name));
}
