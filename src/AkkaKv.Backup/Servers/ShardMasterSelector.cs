namespace AkkaKv.Backup.Servers;

/// <summary>Determines the master of each shard by combining the cluster topologies that the individual nodes report.</summary>
internal sealed class ShardMasterSelector
{
    /// <summary>
    /// The shard of each node id. Redis 7.0 has no shard ids, so a shard is named after the smallest node id that it had when it was first seen.
    /// </summary>
    private readonly Dictionary<string, string> _names = [];

    /// <summary>
    /// Whether a node belongs to the cluster being backed up, judged by whether it lists a shard that has been seen before. The node's own id proves nothing,
    /// because the node may have been reset and joined another cluster.
    /// </summary>
    public bool Knows(NodeClusterReport node) =>
        node.Masters.Where(master => !master.Slots.IsEmpty).Any(master => _names.ContainsKey(master.Name) || master.ReplicaIds.Any(_names.ContainsKey));

    /// <summary>Returns the masters, ordered by shard name; none while no node lists any slots.</summary>
    public List<ShardMaster> Choose(IReadOnlyList<NodeClusterReport> nodes)
    {
        var masters = nodes.Any(node => node.HasCheckpoints) ? MergeSlotMaps([.. nodes.Where(node => node.HasCheckpoints)]) : MergeNodeLists(nodes);
        return masters.TrueForAll(master => master.Slots.IsEmpty) ? [] : [.. masters.OrderBy(master => master.Shard, StringComparer.Ordinal)];
    }

    private static List<ShardMaster> MergeSlotMaps(List<NodeClusterReport> nodes)
    {
        var listed = nodes.SelectMany(node => node.Masters).ToLookup(master => master.Name);
        return
        [
            .. nodes.MaxBy(node => (node.MapVersion, node.HoldsLease))!.Masters.Select(shard => new ShardMaster(
                shard.Name,
                nodes.Find(node => node.HoldsLease && node.ShardName == shard.Name)?.Address ?? listed[shard.Name].MaxBy(master => master.Epoch)!.Address,
                shard.Slots)),
        ];
    }

    /// <summary>
    /// Determines the masters from the nodes' cluster node lists. As in Redis Cluster, what a node reports about itself overrides what others report, and a
    /// slot claimed by several masters goes to the one with the highest epoch.
    /// </summary>
    private List<ShardMaster> MergeNodeLists(IReadOnlyList<NodeClusterReport> nodes)
    {
        var answered = nodes.ToLookup(node => node.NodeId);
        var claims = nodes.SelectMany(node => node.Masters.Where(master => master.Name == node.NodeId || !answered.Contains(master.Name)))
            .OrderByDescending(master => (!master.Slots.IsEmpty, answered[master.Name].Any(node => node.HoldsLease), master.Epoch))
            .DistinctBy(master => master.Name);
        var (masters, taken) = (new List<ShardMaster>(), SlotSet.None);
        foreach (var claim in claims)
        {
            var slots = claim.Slots.Except(taken);
            var known = _names.GetValueOrDefault(claim.Name);
            var isReplaced = !claim.Slots.IsEmpty || !answered.Contains(claim.Name) || masters.Exists(master => master.Shard == known);
            if (slots.IsEmpty && isReplaced)
            {
                continue;
            }

            string[] ids = [claim.Name, .. claim.ReplicaIds];
            var name = known is not null && !masters.Exists(master => master.Shard == known) ? known : NewName(ids);
            foreach (var id in ids)
            {
                _names[id] = name;
            }

            masters.Add(new ShardMaster(name, claim.Address, slots));
            taken = taken.Union(slots);
        }

        return masters;
    }

    private string NewName(string[] ids)
    {
        var name = ids.Min(StringComparer.Ordinal)!;
        while (_names.ContainsValue(name))
        {
            name += "-2";
        }

        return name;
    }
}
