using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>Assigns spare nodes to shards: back to the shard whose quorum lists them, to a shard that lacks a node, or to a new shard.</summary>
/// <remarks>
/// A member that returns with an empty disk is reserved for its shard. If another member still has its files, it rejoins at once when it is still recorded
/// as the master or the shard lacks a majority, and otherwise after replace-after.
/// </remarks>
internal sealed class SpareNodeAssigner(
    NodeRoster roster, NodeStopPolicy leaving, UnneededNodeReleaser release, ZoneRepairCoordinator repair, SplitPolicy splits, IdleNodes idle,
    CopyAssigner copies, ShardAssignmentTimeouts times, IShardAssignerHost effects)
{
    /// <summary>How long spare nodes wait for spares from other availability zones before they form a shard that has several nodes in one zone.</summary>
    private const long OtherZonesMs = 5_000;

    private readonly Dictionary<string, long> _incompleteSince = new(StringComparer.Ordinal);
    private readonly HashSet<string> _names = new(StringComparer.Ordinal);

    /// <summary>With a roster: the shard for which each assigned node is restarting. A vacancy is filled at once there, and must be filled only once.</summary>
    private readonly Dictionary<ShardNode, string> _arriving = [];

    /// <summary>Marks a shard name as used, so that no new shard gets it.</summary>
    public void Reserve(string shardName) => _names.Add(shardName);

    /// <summary>How long a shard has lacked a node; null: it lacks none.</summary>
    public long? IncompleteForMs(string shardName, long now)
    {
        // A sentinel that has just begun may not have seen yet that the former voters have assigned a spare.
        var inherited = times.IsWarm(now - times.StaggerMs) ? roster.FindInheritedSilence(roster.QuorumMembers.GetValueOrDefault(shardName, [])) : null;
        return _incompleteSince.TryGetValue(shardName, out var since) ? now - (inherited ?? since) : null;
    }

    /// <summary>Assigns waiting spare nodes to one shard that needs them, or else to new shards.</summary>
    public void Tick(ClusterView view, long now)
    {
        var incomplete = FindIncomplete(view, now);
        copies.Incomplete = roster.SharesMachines ? incomplete : [];
        var spares = roster.Nodes.Where(node => idle.IsWaiting(node.Key, now) && !roster.IsLeaving(node.Key, now) && repair.DestinationOf(node.Key) is null)
            .Select(node => node.Key).ToList();
        if ((PlanReturn(incomplete, spares, view, now) ?? PlanNewMembers(incomplete, spares, view, now)) is { } placement)
        {
            Assign(placement, now);
        }
        else if (roster.SharesMachines)
        {
            PlanNewCopies(view, now).ForEach(copy => Assign(copy, now));
        }
    }

    /// <summary>
    /// Finds a shard that has slots but whose members this sentinel does not know, as after a restart or a loss of state. While there is one, this sentinel
    /// gives no spare a new assignment: the spare might be a member, and a shard cannot recover if a majority of its members is assigned elsewhere. A better
    /// informed sentinel must assign the spares, or an operator must remove the shard.
    /// </summary>
    public string? FindUnknown(ClusterView view, long now) => view.Map?.Shards.FirstOrDefault(name =>
        view.HasOrAwaitsSlots(name) && !effects.IsRemoved(name) && !(effects.IsWatched(name) && roster.KnowsMembers(name, now)));

    /// <summary>Finds the shards that have spares among their members but no running node with their files. Those spares wait for an operator.</summary>
    public IEnumerable<string> FindLost(ClusterView view, long now) => roster.PresentIn("", now)
        .Select(spare => FindShardOfMember(spare, view)?.Name).OfType<string>().Distinct().Where(name => roster.PresentIn(name, now).Count == 0);

    private void Assign(SpareNodePlacement placement, long now)
    {
        effects.Log($"{string.Join(", ", placement.Newcomers)} {(placement.Newcomers.Count == 1 ? "is" : "are")} assigned to {placement.ShardName}");
        Reserve(placement.ShardName);
        _incompleteSince.Remove(placement.ShardName);
        foreach (var newcomer in placement.Newcomers)
        {
            effects.Assign(newcomer, placement.ShardName, placement.Nodes);
            roster.NoteAssigned(newcomer, now);
            if (roster.Wanted is not null)
            {
                _arriving[newcomer] = placement.ShardName;
            }
        }
    }

    /// <summary>Returns the shards that have lacked a node long enough to be given a spare, each with its remaining replicas.</summary>
    private List<Shard> FindIncomplete(ClusterView view, long now)
    {
        foreach (var node in _arriving.Keys.Where(node => HasArrived(node, view, now)).ToList())
        {
            _arriving.Remove(node);
        }

        var incomplete = new List<Shard>();
        foreach (var shard in view.Shards)
        {
            var isRelieved = leaving.IsBeingReplaced(shard.Name, now);

            // A member that has lost its disk answers, and is listed as a replica again whenever the master names its members.
            var alive = shard.Replicas.Where(node => !node.IsDown && !idle.IsWaiting(node, now) && !(isRelieved && roster.IsLeaving(node, now))).ToList();
            alive.AddRange(_arriving.Where(node => node.Value == shard.Name).Select(node => node.Key));
            if (isRelieved && alive.Count + (roster.IsLeaving(shard.Master, now) ? 0 : 1) < roster.NodesPerShard)
            {
                incomplete.Add(shard with { Replicas = alive });
            }
            else if (shard.Master.IsDown || alive.Count + 1 >= roster.NodesPerShard || release.IsEnding(shard.Name) || leaving.IsEmptied(shard.Name, now))
            {
                _incompleteSince.Remove(shard.Name);
            }
            else if (!_incompleteSince.TryAdd(shard.Name, now) && IncompleteForMs(shard.Name, now) >= times.ReplaceAfterMs + times.StaggerMs)
            {
                incomplete.Add(shard with { Replicas = alive });
            }
        }

        return incomplete;
    }

    /// <summary>Whether an assigned node is seen in its shard, or has had its time for that.</summary>
    private bool HasArrived(ShardNode node, ClusterView view, long now) => view.Find(_arriving[node])?.Nodes.Contains(node) != false
        || !roster.Nodes.TryGetValue(node, out var heard) || (heard.ShardName.Length == 0 ? !heard.IsRestarting(now) : now - heard.Since >= OtherZonesMs);

    /// <summary>
    /// Plans to return a quorum member that restarted with an empty disk to its former shard. The usual delay is skipped if the shard lacks a majority: without
    /// a serving master the member list cannot change, so no other node could help. It is also skipped if the restarted node was the master, which still
    /// answers at its old address and so never appears to be missing.
    /// </summary>
    private SpareNodePlacement? PlanReturn(List<Shard> incomplete, List<ShardNode> spares, ClusterView view, long now)
    {
        foreach (var spare in spares)
        {
            if (FindShardOfMember(spare, view) is not { } shard)
            {
                continue;
            }

            // If no running node has a shard's data files, the shard is recreated from empty nodes only when an operator asks for it.
            var present = roster.PresentIn(shard.Name, now);

            // A node that was lost together with the spare counts as present for some seconds more.
            var hasFiles = present.Any(node => roster.Nodes[node].HeardAt >= roster.Nodes[spare].Since);
            if (!hasFiles || (roster.IsMajority(shard, present) && spare.Id != shard.Master.Id && !incomplete.Exists(one => one.Name == shard.Name)))
            {
                continue;
            }

            var members = shard.Nodes.Concat(roster.Nodes.Keys).Where(node => roster.QuorumMembers[shard.Name].Contains(node.ToString()));
            return new SpareNodePlacement(shard.Name, [.. members.Prepend(shard.Master).Select(node => node with { IsDown = false }).Distinct()], [spare]);
        }

        return null;
    }

    private SpareNodePlacement? PlanNewMembers(List<Shard> incomplete, List<ShardNode> spares, ClusterView view, long now)
    {
        if (spares.Count == 0 || roster.SharesMachines || FindUnknown(view, now) is not null)
        {
            return null;
        }

        var names = FindUsedNames(view);
        var free = spares.Where(spare => idle.IsFree(spare, view));
        if (NodePlacement.Plan(incomplete, [.. free], roster.NodesPerShard, names, node => roster.Locate(node).Zone, roster.MaxMemoryOf) is not { } placement)
        {
            return null;
        }

        if (placement.Newcomers.Count < placement.Nodes.Count)
        {
            return placement with { Nodes = NodesForNewMember(placement) };
        }

        if (AwaitsOtherZones(placement.Nodes, now))
        {
            return null;
        }

        return FindRemovedShard(view) is { } givenUp ? placement with { ShardName = givenUp }
            : LacksMachinesForNewShard(view) || !splits.Allows(view, now) ? null
            : placement;
    }

    private List<SpareNodePlacement> PlanNewCopies(ClusterView view, long now)
    {
        // A copy that is on its way does not show in the machines' loads yet.
        if (roster.HasAssignedSpare(now) || FindUnknown(view, now) is not null)
        {
            return [];
        }

        if (copies.PlanReplacement(view, now) is { } placement)
        {
            return [placement with { Nodes = NodesForNewMember(placement) }];
        }

        var givenUp = FindRemovedShard(view);
        List<(string Name, IReadOnlyList<CopyMachine> Founders)> wanted = [];
        if (givenUp is null)
        {
            foreach (var founders in splits.ChooseFounders(view, now))
            {
                wanted.Add((NodePlacement.NextName(FindUsedNames(view).Concat(wanted.Select(shard => shard.Name))), founders));
            }
        }
        else if (copies.ChooseFounders(view, now) is { } founders)
        {
            wanted.Add((givenUp, founders));
        }

        var shards = copies.PlanShards(wanted, view, now);
        return (givenUp is not null || splits.Allows(view, now)) && !shards.Exists(shard => AwaitsOtherZones(shard.Nodes, now)) ? shards : [];
    }

    private IEnumerable<string> FindUsedNames(ClusterView view) =>
        _names.Concat(effects.RememberedNames).Concat(view.Map?.Shards ?? []).Concat(view.Shards.Select(shard => shard.Name));

    /// <summary>Whether the present shards need some of the spares. A sentinel that has just started has not found their vacancies yet.</summary>
    private bool LacksMachinesForNewShard(ClusterView view) =>
        roster.Wanted?.Count < (view.Shards.Count(shard => view.HasOrAwaitsSlots(shard.Name)) + 1) * roster.NodesPerShard;

    /// <summary>
    /// Whether spare nodes should wait for nodes in other zones before they form a shard. Nodes that are started together do not join at the same moment, and a
    /// short wait costs less than spreading the shard over more zones later.
    /// </summary>
    private bool AwaitsOtherZones(IReadOnlyList<ShardNode> founders, long now) =>
        CountZones(founders) < founders.Count && CountZones(roster.Nodes.Keys) > 1
            && founders.Any(node => now - roster.Nodes[node].Since < OtherZonesMs + times.StaggerMs);

    private int CountZones(IEnumerable<ShardNode> nodes) => nodes.DistinctBy(node => roster.Locate(node).Zone).Count();

    private Shard? FindShardOfMember(ShardNode spare, ClusterView view) => roster.FindShardOfMember(spare, view, effects);

    /// <summary>
    /// Builds the shard's node list for a node that joins the shard: the master, then other nodes up to the shard size (quorum members first), then the joining
    /// node.
    /// </summary>
    private List<ShardNode> NodesForNewMember(SpareNodePlacement placement)
    {
        var counting = roster.QuorumMembers.GetValueOrDefault(placement.ShardName, []);
        var others = placement.Nodes.Skip(1).SkipLast(1).OrderBy(node => counting.Contains(node.ToString()) ? 0 : 1)
            .Take(Math.Max(0, roster.NodesPerShard - 2));
        return [placement.Nodes[0], .. others, placement.Nodes[^1]];
    }

    /// <summary>
    /// Finds a shard that an operator has removed but that still owns slots. Skips a shard that some node still reports as its own, because the sentinels will
    /// monitor that shard again.
    /// </summary>
    private string? FindRemovedShard(ClusterView view) => view.Map?.Shards.FirstOrDefault(name =>
        effects.IsRemoved(name) && view.Map.RangesOf(name).Count > 0 && !roster.Nodes.Values.Any(node => node.ShardName == name));
}
