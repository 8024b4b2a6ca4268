using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>Dissolves shards that have no slots and will get none, and releases nodes that no shard needs, so that they can be reassigned.</summary>
internal sealed class UnneededNodeReleaser(
    NodeRoster roster, ZoneRepairCoordinator repair, CopyMover mover, ShardAssignmentTimeouts times, IShardAssignerHost effects)
{
    /// <summary>A shard that has had no slots for this long is dissolved, and its nodes are released.</summary>
    private const long EmptyMaxMs = 15_000;

    /// <summary>A copy that has moved away takes the room for which it was moved, so it is released soon.</summary>
    private const long UnneededCopyMs = 4_000;

    private readonly Dictionary<ShardNode, long> _surplusSince = [];
    private readonly Dictionary<string, long> _emptySince = new(StringComparer.Ordinal);

    /// <summary>Whether a shard will be dissolved unless it gets slots.</summary>
    public bool IsEnding(string shardName) => _emptySince.ContainsKey(shardName);

    /// <summary>Forgets a node that has disappeared.</summary>
    public void Forget(ShardNode node) => _surplusSince.Remove(node);

    /// <summary>Dissolves shards that have had no slots for long enough, and releases nodes that no shard has needed for long enough.</summary>
    public void Tick(ClusterView view, long now)
    {
        foreach (var shard in view.Shards)
        {
            EndIfEmpty(shard, view, now);
        }

        FreeNodes(view, now);
    }

    private void EndIfEmpty(Shard shard, ClusterView view, long now)
    {
        var isNew = view.Map?.Shards.Contains(shard.Name) != true;
        var left = roster.PresentIn(shard.Name, now);
        if (view.HasOrAwaitsSlots(shard.Name) || (isNew && left.Count > 0 && MayBegin(shard, view, now)))
        {
            _emptySince.Remove(shard.Name);
            return;
        }

        _emptySince.TryAdd(shard.Name, now);
        var isLate = now - _emptySince[shard.Name] >= EmptyMaxMs + times.StaggerMs;

        // Forget a shard without slots once it has no nodes left. Forget it immediately if its master has moved to another shard, because the old shard's
        // monitor would interfere with that node.
        if ((left.Count == 0 && (isLate || (!isNew && times.IsWarm(now)))) || roster.IsMasterElsewhere(shard, now))
        {
            effects.Log($"{shard.Name} has no slots and no nodes any more, and is forgotten");
            _emptySince.Remove(shard.Name);
            roster.ForgetShard(shard.Name);
            effects.End(shard.Name);
        }
        else if (isLate)
        {
            foreach (var node in left)
            {
                effects.Assign(node, "", []);
            }
        }
    }

    /// <summary>
    /// Whether a new shard that has no slots yet should be kept, because it may still start serving. Before the cluster's first slot map exists, shards get
    /// time to load their files. A shard added later has no data to load, so it is kept only if it can already serve.
    /// </summary>
    /// <remarks>A founder's shard is kept however long its port is unreachable, because a single spare would never form another.</remarks>
    private bool MayBegin(Shard shard, ClusterView view, long now) => view.Map is null
        ? (roster.Wanted is not null || roster.KeepsWorking(shard, now)) && !roster.IsMasterElsewhere(shard, now)
        : roster.CanServe(shard, now);

    private void FreeNodes(ClusterView view, long now)
    {
        foreach (var (node, heard) in roster.Nodes)
        {
            var isSurplus = view.Find(heard.ShardName) is { } shard && roster.IsSurplus(node, shard, now)
                && (repair.DestinationOf(node) ?? mover.DestinationOf(node)) != shard.Name;
            if (!isSurplus)
            {
                _surplusSince.Remove(node);
            }

            var waitMs = mover.IsUnneeded(node) ? UnneededCopyMs : times.ReplaceAfterMs;
            var isLate = isSurplus && !_surplusSince.TryAdd(node, now) && now - _surplusSince[node] >= waitMs + times.StaggerMs;

            // Release a node only if it has reported recently. A silent node may have been assigned to another shard meanwhile, and must not lose that
            // assignment.
            if (heard.IsFresh(now) && (isLate || view.IsDissolved(heard.ShardName) || IsStranded(heard, view, now)))
            {
                effects.Assign(node, "", []);
            }
        }
    }

    /// <summary>Whether a node is assigned to a shard that never started, because the intended master was reassigned or lost.</summary>
    private bool IsStranded(LastShardAnnouncement node, ClusterView view, long now) =>
        node.ShardName.Length > 0 && now - node.Since >= EmptyMaxMs + times.StaggerMs && !effects.IsWatched(node.ShardName)
        && (!view.HasOrAwaitsSlots(node.ShardName) || WasBeingRecreated(node.ShardName, now));

    /// <summary>
    /// Whether an operator has removed the shard, and all of its remaining nodes have lost their data and have not reached a master since. Such nodes were
    /// trying to recreate the shard.
    /// </summary>
    private bool WasBeingRecreated(string shardName, long now) =>
        effects.IsRemoved(shardName) && roster.PresentIn(shardName, now).TrueForAll(node => roster.Nodes[node].ConfiguredMembers.Count > 0);
}
