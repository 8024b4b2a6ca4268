using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>
/// Builds a <see cref="ZoneLayout"/> from the nodes' reports, and decides whether the nodes are healthy enough to be reassigned to repair the shards' spread
/// over zones.
/// </summary>
internal sealed class ZoneLayoutReader(NodeRoster roster, ShardAssignmentTimeouts times, IShardAssignerHost effects)
{
    private Dictionary<ShardNode, long> _downSince = [];

    /// <summary>
    /// Builds the current layout of the shards' nodes over availability zones. Returns null while a shard's state is unknown, or one of its nodes is down
    /// or stopping.
    /// </summary>
    public ZoneLayout? Read(ClusterView view, long now)
    {
        _downSince = view.Shards.SelectMany(shard => shard.Replicas).Where(node => node.IsDown).Distinct()
            .ToDictionary(node => node, node => _downSince.GetValueOrDefault(node, now));
        if (!view.IsComplete || !times.IsWarm(now))
        {
            return null;
        }

        var present = roster.Nodes
            .Where(node => (node.Value.IsAlive(now) || node.Value.IsRestarting(now)) && roster.ConditionOf(node.Key) is not null)
            .OrderBy(node => node.Key.Host, StringComparer.Ordinal).ThenBy(node => node.Key.Port)
            .ToLookup(node => node.Value.ShardName, node => node.Key);
        var shards = new List<ShardWithZones>();
        var free = present[""].ToList();
        foreach (var shard in view.Shards)
        {
            if (FindMembers(shard, present[shard.Name], now) is not { } members)
            {
                return null;
            }

            shards.Add(new ShardWithZones(shard.Name, [.. members.Select(roster.Locate)], roster.QuorumMembers.ContainsKey(shard.Name)));
            free.AddRange(present[shard.Name].Except(members));
        }

        return new ZoneLayout(shards, [.. free.Where(node => CanTakePart(node) && !roster.WasToldToStop(node))
            .Select(node => new AssignableDataNode(roster.Locate(node), roster.Nodes[node].ShardName))]);
    }

    /// <summary>
    /// Whether a replica is in sync with its shard: it replicates from the shard's master, still has every write that it confirmed, and knows the latest list
    /// of quorum members.
    /// </summary>
    public bool IsInSync(ShardNode node, Shard shard, long now) =>
        roster.ConditionOf(node) is { } condition && condition.Source == shard.Master && shard.Nodes.Contains(node) && !roster.MayLackWrites(node, shard, now)
        && condition.Members.SequenceEqual(roster.QuorumMembers.GetValueOrDefault(shard.Name, []));

    private List<ShardNode>? FindMembers(Shard shard, IEnumerable<ShardNode> present, long now)
    {
        if (!present.Contains(shard.Master) || !effects.IsWatched(shard.Name) || !roster.KnowsMembers(shard.Name, now))
        {
            return null;
        }

        // Always count the master as a member of its shard: right after a planned failover it may not be in the quorum's member list yet.
        var counting = roster.QuorumMembers.GetValueOrDefault(shard.Name);
        List<ShardNode> members = [shard.Master, .. present.Where(node => node != shard.Master && counting?.Contains(node.ToString()) != false)];
        var isAnyAway = counting is null
            ? shard.Replicas.Any(node => node.IsDown ? now - _downSince[node] < times.ReplaceAfterMs : !roster.Nodes.ContainsKey(node))
            : counting.Except(shard.Nodes.Intersect(members).Select(node => node.ToString())).Any();

        // Tolerate one stopping member while a repair of the shard's zone placement has left it a replica short, because that member waits for the repair to
        // finish.
        var leavingMax = members.Count < roster.NodesPerShard ? 1 : 0;
        return isAnyAway || members.Count(node => roster.IsLeaving(node, now)) > leavingMax || !members.TrueForAll(CanTakePart) ? null : members;
    }

    private bool CanTakePart(ShardNode node) => roster.ConditionOf(node) is not null;
}
