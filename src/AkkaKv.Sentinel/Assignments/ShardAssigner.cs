using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>
/// Assigns data nodes to shards in a cluster without declared shards. New nodes fill vacancies or form new shards, a node that stays down is replaced, and a
/// shard whose nodes are stopping first moves its slots away.
/// </summary>
/// <remarks>
/// Safety does not depend on this class: leases decide which node writes, and the slot map decides which shard owns a slot. So the sentinels need not agree on
/// assignments. Each acts a few seconds after the previous one in the list of voters, and finds nothing to do if that one has acted.
/// </remarks>
public sealed class ShardAssigner
{
    private const long CheckEveryMs = 500;

    private readonly Dictionary<(string Shard, string Node), long> _awaySince = [];
    private readonly IShardAssignerHost _effects;
    private readonly ShardAssignmentTimeouts _times;
    private readonly NodeRoster _roster;
    private readonly NodeStopPolicy _leaving;
    private readonly UnneededNodeReleaser _release;
    private readonly SpareNodeAssigner _spares;
    private readonly ZoneRepairCoordinator _repair;
    private readonly MachineDepartures _departures;
    private readonly ShardLoads _loads;
    private readonly SplitPolicy _splits;
    private readonly CopyLayoutReader _layouts;
    private readonly IdleNodes _idle;
    private readonly CopyMover _mover;
    private readonly CopyAssigner _copies;
    private bool _isNew;
    private long _checkAt;
    private long? _readySince;

    /// <summary>Creates a shard assigner that knows no nodes yet.</summary>
    /// <param name="effects">The host interface that carries out the assigner's decisions.</param>
    /// <param name="nodesPerShard">The number of nodes per shard.</param>
    /// <param name="replaceAfterMs">How long a node must be down before it is replaced.</param>
    /// <param name="turn">This sentinel's index among the voters, from 0.</param>
    public ShardAssigner(IShardAssignerHost effects, int nodesPerShard, long replaceAfterMs, int turn)
    {
        _effects = effects;
        _times = new ShardAssignmentTimeouts(replaceAfterMs, turn);
        _roster = new NodeRoster(nodesPerShard);
        _repair = new ZoneRepairCoordinator(_roster, _times, effects);
        _leaving = new NodeStopPolicy(_roster, _repair, _times, effects);
        _loads = new ShardLoads(_roster);
        _layouts = new CopyLayoutReader(_roster, _loads, effects);
        _idle = new IdleNodes(_roster, _layouts, _times, effects);
        _mover = new CopyMover(_roster, _layouts, _idle, _loads, _times, effects);
        _release = new UnneededNodeReleaser(_roster, _repair, _mover, _times, effects);
        _copies = new CopyAssigner(_roster, _layouts, _idle, _loads);
        _splits = new SplitPolicy(_roster, _loads, _layouts, _mover, _copies, _leaving, _times);
        _departures = new MachineDepartures(_roster, _leaving, _loads, _layouts, _times, effects);
        _spares = new SpareNodeAssigner(_roster, _leaving, _release, _repair, _splits, _idle, _copies, _times, effects);
    }

    /// <summary>Whether replicas may be moved between shards in order to spread each shard over the availability zones.</summary>
    public bool RepairsZones
    {
        get => _repair.IsOn;
        set => _repair.IsOn = _mover.IsOn = value;
    }

    /// <inheritdoc cref="NodeRoster.SharesMachines"/>
    public bool SharesMachines
    {
        get => _roster.SharesMachines;
        set => _roster.SharesMachines = value;
    }

    /// <inheritdoc cref="SplitPolicy.IsOn"/>
    public bool SplitsOnNeed
    {
        get => _splits.IsOn;
        init => _splits.IsOn = value;
    }

    /// <inheritdoc cref="SplitPolicy.IsPaused"/>
    public bool IsBalancePaused
    {
        get => _splits.IsPaused;
        set => _splits.IsPaused = value;
    }

    /// <inheritdoc cref="SplitPolicy.MinShards"/>
    public int MinShards
    {
        get => _splits.MinShards;
        set => _splits.MinShards = value;
    }

    /// <inheritdoc cref="ShardLoads.Record"/>
    public ShardLoad RecordLoad(ShardLoad load, ClusterView view, long now) => _loads.Record(load, view, now);

    /// <inheritdoc cref="CopyLayoutReader.FindMachinesWithVacancy"/>
    public IReadOnlyList<MachineSize> FindMachinesOf(string shardName, long now) => _layouts.FindMachinesWithVacancy(shardName, now);

    /// <summary>The move that gives some keys the copy which their shard lacks; null if none is due.</summary>
    public RebalanceMove? PlanRepairMove(ClusterView view, long now) => _copies.FindNextPart(view, now)?.Move;

    /// <inheritdoc cref="SplitPolicy.CanSplit"/>
    public bool CanSplit(ClusterView view, long now) => _splits.CanSplit(view, now);

    /// <inheritdoc cref="SplitPolicy.IsChanging"/>
    public bool IsChanging(ClusterView view, long now) => _splits.IsChanging(view, now);

    /// <inheritdoc cref="SplitPolicy.Explain"/>
    public IEnumerable<string> ExplainRoom(ClusterView view, long now) => _splits.Explain(view, now);

    /// <summary>Names the data nodes of the roster's staying machines. All others get no shard, and are replaced in theirs.</summary>
    public void WantOnly(IEnumerable<HostPort> nodes) => _roster.Wanted = nodes.Select(node => node.ToString()).ToHashSet(StringComparer.Ordinal);

    /// <inheritdoc cref="NodeRoster.InheritSilence"/>
    public void InheritSilence(HostPort node, long since) => _roster.InheritSilence(node.ToString(), since);

    /// <inheritdoc cref="ShardAssignmentTimeouts.IsWarm"/>
    public bool IsWarm(long now) => _times.IsWarm(now);

    /// <inheritdoc cref="MachineDepartures.MayDependOn"/>
    public bool MayDependOn(HostPort node, ClusterView view, long now) => _departures.MayDependOn(node.ToString(), view, now);

    /// <inheritdoc cref="MachineDepartures.FindObstacle"/>
    public string? FindObstacleToRemoving(HostPort node, bool isUp, ClusterView view, long now) => _departures.FindObstacle(node.ToString(), isUp, view, now);

    /// <summary>Whether a shard is being drained of its slots because its nodes are stopping.</summary>
    public bool IsEmptied(string shardName, long now) => _leaving.IsEmptied(shardName, now);

    /// <summary>Whether a shard's master is up, and a majority of the shard's nodes are not leaving it and have lost no write.</summary>
    public bool CanServe(Shard shard, long now) => _roster.CanServe(shard, now);

    /// <summary>Records a data node's announcement, which arrives every second.</summary>
    /// <param name="node">The data node that sent the announcement.</param>
    /// <param name="shardName">The node's shard; empty if it has none.</param>
    /// <param name="now">The current time in milliseconds.</param>
    public void RecordReport(ShardNode node, string shardName, long now)
    {
        _roster.RecordAnnouncement(node, shardName, now);
        if (shardName.Length > 0)
        {
            _spares.Reserve(shardName);
        }
    }

    /// <summary>Records a data node's quorum member state.</summary>
    /// <param name="node">The data node that reported its member state.</param>
    /// <param name="isWhole">Whether the node has every write that it ever confirmed.</param>
    /// <param name="members">
    /// The quorum members as of the node's last contact with a master; empty if it never had contact. The sentinel uses this list until the shard's master
    /// reports the current members.
    /// </param>
    public void RecordMemberState(ShardNode node, bool isWhole, IReadOnlyList<string> members) => _roster.RecordMemberState(node, isWhole, members);

    /// <summary>
    /// Records the quorum members listed in the configuration of a node that has not reached a master since it lost its data. The list may be stale, so it is
    /// used only to keep the listed spare nodes from being assigned to other shards.
    /// </summary>
    public void RecordConfiguredMembers(ShardNode node, IReadOnlyList<string> members) => _roster.RecordConfiguredMembers(node, members);

    /// <summary>Records the zone and replication state that a data node reports.</summary>
    public void RecordCondition(ShardNode node, NodeReplicationStatus condition) => _roster.RecordCondition(node, condition);

    /// <summary>The nodes that have no shard. A machine with several copies is listed once, and only if none of them has one.</summary>
    public IReadOnlyList<NodeWithZone> GetSpares(long now)
    {
        var used = _roster.Nodes.Where(node => node.Value.ShardName.Length > 0).Select(node => node.Key.Address.WithCopy(0)).ToHashSet();
        var spares = _roster.PresentIn("", now).Where(node => CopyPorts.CopyOf(node.Port) == 0 && !used.Contains(node.Address));
        return [.. spares.OrderBy(node => node.ToString(), StringComparer.Ordinal).Select(_roster.Locate)];
    }

    /// <summary>Records the quorum members that a master reports, and sends it a new member list if one is needed.</summary>
    public void RecordReport(ShardNode master, IReadOnlyList<string> members, ClusterView view, long now)
    {
        if (!_roster.Nodes.TryGetValue(master, out var node) || view.Find(node.ShardName) is not { } shard || shard.Master.Id != master.Id)
        {
            return;
        }

        var hasShrunk = members.Count < _roster.QuorumMembers.GetValueOrDefault(shard.Name, []).Count;
        _roster.RecordMembers(shard.Name, members);

        // Do not add a replica back to this shard's quorum if it was just removed in order to move it to another shard, for a better spread over availability
        // zones.
        if (hasShrunk)
        {
            _repair.Tick(view, now);
        }

        if (members.Count < _roster.NodesPerShard && shard.Replicas.Any(replica => (_repair.DestinationOf(replica) ?? shard.Name) != shard.Name))
        {
            return;
        }

        var alive = shard.Nodes.Where(one => !one.IsDown).Select(one => one.ToString()).ToList();
        var gone = new HashSet<string>(StringComparer.Ordinal);
        var isRelieved = _leaving.IsBeingReplaced(shard.Name, now);
        foreach (var member in members)
        {
            if (_roster.IsUnwanted(member) || (isRelieved && shard.Nodes.Any(one => one.ToString() == member && _roster.IsLeaving(one, now))))
            {
                gone.Add(member);
            }
            else if (alive.Contains(member))
            {
                _awaySince.Remove((shard.Name, member));
            }
            else if (!_awaySince.TryAdd((shard.Name, member), now)
                && now - (_roster.FindInheritedSilence([member]) ?? _awaySince[(shard.Name, member)]) >= _times.ReplaceAfterMs)
            {
                gone.Add(member);
            }
        }

        // Choose new quorum members only among nodes that are not shutting down. Otherwise a stopping node that was just removed from the quorum could replace
        // the next stopping node.
        var chosen = NodePlacement.NextMembers(members, [.. _roster.Staying(shard, now).Select(one => one.ToString())], gone, _roster.NodesPerShard);
        if (_departures.Adapt(members, chosen, shard, now) is { } next)
        {
            _effects.SetMembers(master, shard.Name, next);
        }
    }

    /// <summary>
    /// Tells a master without an epoch which nodes its shard has now. Without quorum.json it knows only those of the day when it was assigned, and would wait
    /// for machines that have left since. Whatever its members, it leads a shard with a past only after an accepted loss.
    /// </summary>
    public void CorrectAssignedMembers(ShardNode master, IReadOnlyList<string> members, long now)
    {
        if (!_times.IsWarm(now) || !_roster.Nodes.TryGetValue(master, out var node) || node.ShardName.Length == 0)
        {
            return;
        }

        var present = _roster.PresentIn(node.ShardName, now).Select(one => one.ToString()).Order(StringComparer.Ordinal).ToList();
        var mayReturn = members.Where(member => !_roster.IsUnwanted(member));
        List<string> next = [.. members.Intersect(present).Prepend(master.ToString()).Union(present).Union(mayReturn).Take(_roster.NodesPerShard)];

        // A founder stays alone until its shard is complete.
        if (next.Except(members).Any() && (members.Count > 1 || next.Count == _roster.NodesPerShard))
        {
            _effects.SetMembers(master, node.ShardName, next);
        }
    }

    /// <summary>
    /// Answers a data node's request for permission to shut down. Each sentinel waits a different time before it decides. Until then it tells the node to keep
    /// running, which also shows the node that a sentinel is alive.
    /// </summary>
    /// <param name="node">The data node that asks to stop.</param>
    /// <param name="shardName">The node's shard.</param>
    /// <param name="waitedMs">How long the node has been asking to stop, in milliseconds.</param>
    /// <param name="view">The sentinel's view of the cluster.</param>
    /// <param name="now">The current time in milliseconds.</param>
    /// <returns>
    /// Whether the node may stop; null if this sentinel does not know enough. The sentinel then sends no answer, and the node treats it as absent.
    /// </returns>
    public NodeStopDecision? MayLeave(ShardNode node, string shardName, long waitedMs, ClusterView view, long now)
    {
        _times.Start(now);
        return _leaving.Decide(node, shardName, waitedMs, view, _isNew, now);
    }

    /// <summary>
    /// Does the work that is due: assigns data nodes to shards, releases nodes from their shards, and moves replicas to spread shards over availability zones.
    /// </summary>
    /// <param name="view">The sentinel's view of the cluster.</param>
    /// <param name="isNew">Whether the cluster is new and has never had a slot map.</param>
    /// <param name="now">The current time in milliseconds.</param>
    public void Tick(ClusterView view, bool isNew, long now)
    {
        _times.Start(now);
        _isNew = isNew;
        if (now < _checkAt)
        {
            return;
        }

        _checkAt = now + CheckEveryMs;
        foreach (var node in _roster.ForgetSilent(now))
        {
            _release.Forget(node);
            _effects.Forget(node);
        }

        if (view.Map is null)
        {
            BeginCluster(view, isNew, now);
        }

        if (view.Map is null && !isNew)
        {
            return;
        }

        _repair.Tick(view, now);
        _mover.Tick(view, now);
        _idle.RequestLostCopies(view, now);
        _departures.Tick(view, now);
        _release.Tick(view, now);
        _splits.Tick(view, now);
        _spares.Tick(view, now);
    }

    /// <summary>Describes the waiting spares and the vacancies in shards for an operator.</summary>
    public IEnumerable<string> Explain(ClusterView view, long now)
    {
        foreach (var shard in view.Shards)
        {
            if (IsEmptied(shard.Name, now))
            {
                var reason = SharesMachines ? "another shard has the same machines" : "its nodes are told to stop";
                yield return $"{shard.Name} gives its slots away, because {reason}";
            }
            else if (_times.ReplaceAfterMs - _spares.IncompleteForMs(shard.Name, now) is { } leftMs)
            {
                var (wait, isDue) = ($"in {leftMs / 1000} s", leftMs <= 0 || _leaving.IsBeingReplaced(shard.Name, now));
                yield return SharesMachines
                    ? $"{shard.Name} lacks a copy, and gets another {(isDue ? "as soon as" : $"{wait}, if")} the other machines have room for its keys"
                    : $"{shard.Name} lacks a node: a spare is assigned to it {(leftMs > 0 ? wait : "as soon as there is one")}";
            }
        }

        if ((_repair.Explain() ?? _mover.Step) is { } step)
        {
            yield return step;
        }

        var waiting = GetSpares(now).Select(spare => spare.Node.ToString()).ToList();
        if (waiting.Count == 0)
        {
            yield break;
        }

        yield return $"{string.Join(", ", waiting)} {(waiting.Count == 1 ? "is a spare" : "are spares")}"
            + (SharesMachines ? "" : $"; {_roster.NodesPerShard} make a shard{(SplitsOnNeed ? " when one is needed" : "")}");
        foreach (var lost in _spares.FindLost(view, now))
        {
            yield return $"the spares at the addresses of {lost} wait for one of its nodes to return with its files. "
                + $"If all its files are lost, send each sentinel SENTINEL REMOVE {lost}, and restore a backup";
        }

        if (_spares.FindUnknown(view, now) is { } unknown)
        {
            yield return $"the spares may be members of {unknown}, and are not assigned elsewhere until one of its nodes is back or it is removed";
        }
    }

    /// <summary>Proposes the first slot map, with the current shards, once their masters are known.</summary>
    private void BeginCluster(ClusterView view, bool isNew, long now)
    {
        var isReady = isNew && view.Shards.Count > 0
            && view.Shards.All(shard => !shard.Master.IsDown && _roster.KeepsWorking(shard, now)
            && (_roster.QuorumMembers.ContainsKey(shard.Name) || HasHalfOfNodesUp(shard)));
        _readySince = isReady ? _readySince ?? now : null;
        if (now - _readySince >= ShardAssignmentTimeouts.GatherMs + _times.StaggerMs)
        {
            _effects.Bootstrap([.. view.Shards.Select(shard => shard.Name)]);
        }
    }

    /// <summary>
    /// Whether at least half of a shard's intended number of nodes are up. Used if the shard has no quorum or its members are unknown. Half is enough because
    /// some of its initial nodes may have been assigned to other shards.
    /// </summary>
    private bool HasHalfOfNodesUp(Shard shard) => 2 * shard.Nodes.Count(node => !node.IsDown) >= _roster.NodesPerShard;
}
