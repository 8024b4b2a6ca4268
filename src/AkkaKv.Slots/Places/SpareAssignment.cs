namespace AkkaKv.Slots;

/// <summary>Gives spare nodes their places: back in the shard whose members they are, in a shard that lacks a node, or in a new one.</summary>
internal sealed class SpareAssignment(NodeRoster roster, LeavePermission leaving, NodeRelease release, ZoneRepair repair, PlaceTimes times, IPlaceEffects effects)
{
    /// <summary>How long spares of one zone wait for those of others, before they make a shard together.</summary>
    private const long OtherZonesMs = 5_000;

    private readonly Dictionary<string, long> _incompleteSince = new(StringComparer.Ordinal);
    private readonly HashSet<string> _names = new(StringComparer.Ordinal);

    /// <summary>A shard has this name, so no new one gets it.</summary>
    public void Reserve(string shardName) => _names.Add(shardName);

    /// <summary>How long a shard has lacked a node; null: it lacks none.</summary>
    public long? IncompleteForMs(string shardName, long now) => _incompleteSince.TryGetValue(shardName, out var since) ? now - since : null;

    /// <summary>Gives the next spares their place, if there is one for them.</summary>
    public void Look(ClusterView view, long now)
    {
        var incomplete = FindIncomplete(view, now);
        var spares = roster.Nodes.Where(node => IsWaiting(node.Value, now) && !roster.IsLeaving(node.Key, now) && repair.DestinationOf(node.Key) is null).Select(node => node.Key).ToList();
        if ((PlanReturn(incomplete, spares, view, now) ?? PlanNewcomers(incomplete, spares, view, now)) is not { } placement)
            return;
        effects.Say($"{string.Join(", ", placement.Newcomers)} get their place in {placement.ShardName}");
        Reserve(placement.ShardName);
        _incompleteSince.Remove(placement.ShardName);
        foreach (var newcomer in placement.Newcomers)
        {
            effects.Place(newcomer, placement.ShardName, placement.Nodes);
            roster.NotePlaced(newcomer, now);
        }
    }

    /// <summary>
    /// A shard with slots whose members this sentinel cannot name, because it has restarted or lost its state. Any spare may be one of them, and the shard cannot
    /// replace a majority that has gone elsewhere. So the spares are left to a sentinel that knows more, or wait until a user gives the shard up.
    /// </summary>
    public string? FindUnknown(ClusterView view, long now) => view.Map?.Shards.FirstOrDefault(name =>
        view.HasOrAwaitsSlots(name) && !effects.IsRemoved(name) && !(effects.IsWatched(name) && roster.KnowsMembers(name, now)));

    /// <summary>The shards that are due for another node, with the replicas that they keep.</summary>
    private List<Shard> FindIncomplete(ClusterView view, long now)
    {
        var incomplete = new List<Shard>();
        foreach (var shard in view.Shards)
        {
            var isRelieved = leaving.IsRelieved(shard.Name, now);
            var alive = shard.Replicas.Where(node => !node.IsDown && !(isRelieved && roster.IsLeaving(node, now))).ToList();
            if (isRelieved && alive.Count + (roster.IsLeaving(shard.Master, now) ? 0 : 1) < roster.NodesPerShard)
                incomplete.Add(shard with { Replicas = alive });
            else if (shard.Master.IsDown || alive.Count + 1 >= roster.NodesPerShard || release.IsEnding(shard.Name) || leaving.IsEmptied(shard.Name, now))
                _incompleteSince.Remove(shard.Name);
            else if (!_incompleteSince.TryAdd(shard.Name, now) && now - _incompleteSince[shard.Name] >= times.ReplaceAfterMs + times.TurnMs)
                incomplete.Add(shard with { Replicas = alive });
        }

        return incomplete;
    }

    /// <summary>
    /// A member of a quorum that comes back with an empty disk returns to its shard, and at once if the shard lacks a majority: only a master that serves can change who counts, so no other node could help.
    /// The master returns at once, too: it answers at its old address, so its shard does not seem to lack a node.
    /// </summary>
    private Placement? PlanReturn(List<Shard> incomplete, List<ShardNode> spares, ClusterView view, long now)
    {
        foreach (var spare in spares)
        {
            if (ShardThatCountsOn(spare, view) is not { } shard)
                continue;

            // If no node has the shard's files, empty ones begin anew in its place only on a user's order.
            var present = roster.PresentIn(shard.Name, now);
            if (present.Count == 0 || (roster.IsMajority(shard, present) && spare.Id != shard.Master.Id && !incomplete.Exists(one => one.Name == shard.Name)))
                continue;
            var members = shard.Nodes.Concat(roster.Nodes.Keys).Where(node => roster.Counting[shard.Name].Contains(node.ToString()));
            return new Placement(shard.Name, [.. members.Prepend(shard.Master).Select(node => node with { IsDown = false }).Distinct()], [spare]);
        }

        return null;
    }

    private Placement? PlanNewcomers(List<Shard> incomplete, List<ShardNode> spares, ClusterView view, long now)
    {
        if (spares.Count == 0 || FindUnknown(view, now) is not null)
            return null;
        var names = _names.Concat(effects.RememberedNames).Concat(view.Map?.Shards ?? []).Concat(view.Shards.Select(shard => shard.Name));
        var free = spares.Where(spare => ShardThatCountsOn(spare, view) is null && !IsNamedAsMaster(spare, view) && !MayCount(spare, view));
        if (NodePlacement.Plan(incomplete, [.. free], roster.NodesPerShard, names, node => roster.Locate(node).Zone) is not { } placement)
            return null;
        if (placement.Newcomers.Count < placement.Nodes.Count)
            return placement with { Nodes = Around(placement) };
        if (AwaitsOtherZones(placement.Nodes, now))
            return null;
        return FindGivenUp(view) is { } givenUp ? placement with { ShardName = givenUp } : placement;
    }

    /// <summary>Nodes that are started together do not arrive together, and a short wait costs less than a repair.</summary>
    private bool AwaitsOtherZones(IReadOnlyList<ShardNode> founders, long now) =>
        CountZones(founders) < founders.Count && CountZones(roster.Nodes.Keys) > 1 && founders.Any(node => now - roster.Nodes[node].Since < OtherZonesMs + times.TurnMs);

    private int CountZones(IEnumerable<ShardNode> nodes) => nodes.DistinctBy(node => roster.Locate(node).Zone).Count();

    private Shard? ShardThatCountsOn(ShardNode spare, ClusterView view) => roster.ShardThatCountsOn(spare, view, effects);

    /// <summary>Whether a spare may be a member of a quorum that this sentinel has not heard of since its start.</summary>
    private bool MayCount(ShardNode spare, ClusterView view) => roster.Nodes.Values.Any(node =>
        node.ConfiguredMembers.Contains(spare.ToString()) && !roster.Counting.ContainsKey(node.ShardName) && view.HasOrAwaitsSlots(node.ShardName) && effects.IsWatched(node.ShardName));

    /// <summary>A master that has lost its disk goes to no other shard before it is replaced: its shard's clients and replicas are still sent to its address.</summary>
    private bool IsNamedAsMaster(ShardNode spare, ClusterView view) =>
        view.Shards.Any(shard => shard.Master.Id == spare.Id && view.HasOrAwaitsSlots(shard.Name) && effects.IsWatched(shard.Name));

    /// <summary>Whom a newcomer is to know: the master, and no more of the others than make a shard, first those that count.</summary>
    private List<ShardNode> Around(Placement placement)
    {
        var counting = roster.Counting.GetValueOrDefault(placement.ShardName, []);
        var others = placement.Nodes.Skip(1).SkipLast(1).OrderBy(node => counting.Contains(node.ToString()) ? 0 : 1).Take(Math.Max(0, roster.NodesPerShard - 2));
        return [placement.Nodes[0], .. others, placement.Nodes[^1]];
    }

    /// <summary>A shard with slots that a user has removed. One whose nodes are heard does not count: it will be watched again.</summary>
    private string? FindGivenUp(ClusterView view) => view.Map?.Shards.FirstOrDefault(name =>
        effects.IsRemoved(name) && view.Map.RangesOf(name).Count > 0 && !roster.Nodes.Values.Any(node => node.ShardName == name));

    private bool IsWaiting(HeardNode node, long now) =>
        node.ShardName.Length == 0 && node.IsThere(now) && now - node.Since >= PlaceTimes.GatherMs + times.TurnMs && !node.IsRestarting(now);
}
