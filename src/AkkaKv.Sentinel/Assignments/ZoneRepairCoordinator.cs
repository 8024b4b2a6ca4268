using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>
/// Carries out the node moves that <see cref="ZonePlanner"/> plans to spread shards over availability zones, one at a time in the whole cluster.
/// </summary>
/// <remarks>
/// Each instruction to move a node between shards is derived from the cluster's current layout, so any sentinel can continue a zone repair. While a shard
/// member is down, the repair pauses and the normal assignment rules refill the shards. Write safety does not depend on this class: a master changes its quorum
/// safely whatever it is told, and a quorum member refuses to leave.
/// <para>
/// A repair begins after 5 quiet seconds with a spare, and after 30 without one; lending needs nodes-per-shard of 3 or more. A step that takes 30 minutes is
/// postponed. Clusters that redis-cli --cluster create made keep their placement. Where machines have several copies, <see cref="CopyMover"/> does this work.
/// </para>
/// </remarks>
internal sealed class ZoneRepairCoordinator(NodeRoster roster, ShardAssignmentTimeouts times, IShardAssignerHost effects)
{
    /// <summary>How long all shards must have been healthy before a zone repair step begins.</summary>
    private const long StableMs = 5_000;

    /// <summary>
    /// How long the cluster must have been stable before a replica is moved from one shard to another to improve their spread over availability zones. It is
    /// longer than for other zone repairs, because more nodes may be about to start or restart.
    /// </summary>
    private const long StableBeforeLendingMs = 30_000;

    /// <summary>
    /// The time limit for one node move that spreads a shard over availability zones. A move that exceeds the limit is suspended for the same time again, so
    /// that its node can be assigned elsewhere.
    /// </summary>
    private const long StepMaxMs = 30 * 60_000;

    /// <summary>
    /// The limit on how often the backoff for resending an instruction to move a node between shards doubles. The backoff is needed because another sentinel,
    /// which sees the cluster differently, may keep undoing the instruction.
    /// </summary>
    private const int DoublingsMax = 10;

    private readonly ZoneLayoutReader _layoutReader = new(roster, times, effects);
    private readonly ZonePlanner _planner = new(roster.NodesPerShard);
    private readonly Dictionary<(ZoneRepairStep, ZoneRepairStage), int> _attempts = [];
    private (ZoneLayout? Layout, ZoneRepairStep? Step) _plan;
    private (ZoneRepairStep Step, long Since)? _begun;
    private ((ZoneRepairStep, ZoneRepairStage) Order, long Since)? _ready;
    private (string ShardName, long SeenAt)? _refilled;
    private ZoneRepairStep? _active;
    private long? _activeAt;

    private enum ZoneRepairStage
    {
        /// <summary>
        /// The first stage of moving a node to spread shards evenly over availability zones: the node leaves its old shard, which does not need it.
        /// </summary>
        Release,

        /// <summary>The stage of a zone repair in which the node being moved becomes a replica in its new shard.</summary>
        Join,

        /// <summary>The node being moved to repair zone placement has copied its new shard's data, and is being added to that shard's quorum.</summary>
        Switch,
    }

    /// <summary>Whether zone repair steps may begin. A step that is already running when repair is turned off is finished.</summary>
    public bool IsOn { get; set; } = true;

    /// <summary>If zone repair is currently adding this unassigned node to a shard, returns that shard's name; otherwise null.</summary>
    public string? DestinationOf(ShardNode node) => _active?.Incoming?.Node == node ? _active.ShardName : null;

    /// <summary>Whether a shard that lacks a member is about to get one.</summary>
    public bool IsRefilling(string shardName, long now) =>
        _refilled is { } refilled && refilled.ShardName == shardName && now - refilled.SeenAt < ShardAssignmentTimeouts.RestartMs;

    /// <summary>Describes the next zone repair step for an operator; null if there is none.</summary>
    public string? Explain() => _plan.Step is not { } step ? null
        : $"to spread the shards over the zones, "
            + $"{step}{(_active is not null ? "" : IsOn ? "; this has taken too long, and is tried again later" : " when the balance is resumed")}";

    /// <summary>
    /// Determines the next node move needed to spread shards over availability zones, and sends the move's next instruction to the nodes if it is due.
    /// </summary>
    public void Tick(ClusterView view, long now)
    {
        var layout = roster.SharesMachines ? null : _layoutReader.Read(view, now);
        if (layout != _plan.Layout)
        {
            _plan = (layout, layout is null ? null : _planner.Next(layout));
        }

        _active = null;
        if (layout is null || _plan.Step is not { } step)
        {
            _ready = null;
            if (layout is null)
            {
                return;
            }

            (_begun, _refilled) = (null, null);
            _attempts.Clear();
            return;
        }

        var origin = step.Incoming is { } incoming ? roster.Nodes[incoming.Node].ShardName : step.ShardName;
        var lacking = _planner.FindShardMissingMember(layout);
        var isUnderWay = lacking is not null || (step.Incoming is not null && origin == step.ShardName);
        var mayAct = IsOn || (isUnderWay && now - _activeAt < ShardAssignmentTimeouts.RestartMs);
        _begun = !mayAct ? null : _begun?.Step == step ? _begun : (step, now);
        if (_begun is not { } begun || (now - begun.Since) / StepMaxMs % 2 == 1)
        {
            _ready = null;
            return;
        }

        (_active, _activeAt) = (step, now);
        _refilled = lacking is null ? null : (lacking.Name, now);
        Advance(step, origin, isUnderWay, layout, view, now);
    }

    private void Advance(ZoneRepairStep step, string origin, bool isUnderWay, ZoneLayout layout, ClusterView view, long now)
    {
        var shard = layout.Shards.First(one => one.Name == step.ShardName);
        var stage = origin == shard.Name ? ZoneRepairStage.Switch : origin.Length == 0 ? ZoneRepairStage.Join : ZoneRepairStage.Release;
        var concerned = layout.Shards.Where(one => one == shard || one.Name == origin).ToList();
        var isReady = (isUnderWay ? concerned : layout.Shards)
            .All(one => one.Members.All(member => _layoutReader.IsInSync(member.Node, view.Find(one.Name)!, now)))
            && (stage != ZoneRepairStage.Switch || step.Incoming is null || _layoutReader.IsInSync(step.Incoming.Node, view.Find(shard.Name)!, now))
            && (isUnderWay || (view.Map!.Moves.Count == 0 && view.HasOrAwaitsSlots(shard.Name)));
        var order = (step, stage);
        _ready = !isReady ? null : _ready?.Order == order ? _ready : (order, now);

        var attempts = _attempts.GetValueOrDefault(order);
        var isLending = step.Incoming is null && shard.Members.Count == roster.NodesPerShard;
        var waitMs = (isLending ? StableBeforeLendingMs : isUnderWay ? ShardAssignmentTimeouts.GatherMs : StableMs) << Math.Min(attempts, DoublingsMax);
        var nodes = concerned.SelectMany(one => one.Members).Append(step.Incoming).OfType<NodeWithZone>();
        if (!(now - _ready?.Since >= waitMs + times.StaggerMs) || !nodes.All(node => roster.Nodes[node.Node].IsFresh(now)))
        {
            return;
        }

        (_attempts[order], _ready) = (attempts + 1, null);
        Order(step, stage, shard, now);
    }

    private void Order(ZoneRepairStep step, ZoneRepairStage stage, ShardWithZones shard, long now)
    {
        List<ShardNode> members = [.. shard.With(step.Incoming, step.Outgoing).Members.Select(member => member.Node)];
        switch (stage)
        {
            case ZoneRepairStage.Release:
                effects.Assign(step.Incoming!.Node, "", []);
                break;
            case ZoneRepairStage.Join:
                effects.Log($"To spread the shards over the zones, {step.Incoming} becomes a replica in {shard.Name}");
                effects.Assign(step.Incoming!.Node, shard.Name, members);
                roster.NoteAssigned(step.Incoming.Node, now);
                break;
            case ZoneRepairStage.Switch:
                effects.Log($"To spread the shards over the zones, {step}");
                if (shard.HasQuorum)
                {
                    effects.SetMembers(members[0], shard.Name, [.. members.Select(member => member.ToString())]);
                }
                else
                {
                    effects.Assign(step.Outgoing!.Node, "", members);
                }

                break;
        }
    }
}
