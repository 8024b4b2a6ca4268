using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>Finds the data nodes that can be given a shard, and has machines start further copies for that.</summary>
internal sealed class IdleNodes(NodeRoster roster, CopyLayoutReader layouts, ShardAssignmentTimeouts times, IShardAssignerHost effects)
{
    /// <summary>Whether a node has been without a shard long enough for this sentinel to assign it.</summary>
    public bool IsWaiting(ShardNode spare, long now) => roster.Nodes.TryGetValue(spare, out var node) && node.ShardName.Length == 0 && node.IsAlive(now)
        && now - node.Since >= ShardAssignmentTimeouts.GatherMs + times.StaggerMs && !node.IsRestarting(now);

    /// <summary>Whether no shard still counts on a node that has none.</summary>
    public bool IsFree(ShardNode spare, ClusterView view) =>
        roster.FindShardOfMember(spare, view, effects) is null && !IsNamedAsMaster(spare, view) && !MayBeMember(spare, view);

    /// <summary>Returns a free copy of a machine; null until it is ready. All sentinels ask for the same one.</summary>
    /// <param name="machine">The machine.</param>
    /// <param name="view">The sentinel's view of the cluster.</param>
    /// <param name="now">The current time in milliseconds.</param>
    /// <param name="skipped">How many of its free copies are meant for other shards.</param>
    public ShardNode? Prepare(CopyMachine machine, ClusterView view, long now, int skipped = 0)
    {
        var copy = Enumerable.Range(0, CopyPorts.CopiesMax).Select(number => new ShardNode(machine.Address.WithCopy(number)))
            .Where(node => !roster.Nodes.TryGetValue(node, out var heard) || (heard.ShardName.Length == 0 && !heard.IsRestarting(now)))
            .Where(node => IsFree(node, view)).ElementAtOrDefault(skipped);
        if (copy is not null && copy.Address != machine.Address)
        {
            effects.RequestCopy(copy);
        }

        return copy is not null && IsWaiting(copy, now) ? copy : null;
    }

    /// <summary>
    /// Has machines that have lost their disks start the copies that shards still list. As spares, those return to their shards or are struck off, as the
    /// first copy is.
    /// </summary>
    public void RequestLostCopies(ClusterView view, long now)
    {
        var listed = view.Shards.Where(shard => effects.IsWatched(shard.Name))
            .SelectMany(shard => shard.Nodes.Select(node => node.Address).Union(layouts.MembersOf(shard.Name)));
        foreach (var copy in listed.Where(address => CopyPorts.CopyOf(address.Port) > 0).Select(address => new ShardNode(address)))
        {
            if (roster.Nodes.GetValueOrDefault(copy) is not { ShardName.Length: > 0 } && !roster.IsUnwanted(copy)
                && roster.Nodes.GetValueOrDefault(new ShardNode(copy.Address.WithCopy(0)))?.IsAlive(now) == true)
            {
                effects.RequestCopy(copy);
            }
        }
    }

    /// <summary>
    /// Whether a spare might belong to some shard's quorum: a node of that shard lists it as a member, and this sentinel has not learned the actual members
    /// since it started.
    /// </summary>
    private bool MayBeMember(ShardNode spare, ClusterView view) => roster.Nodes.Values.Any(node =>
        node.ConfiguredMembers.Contains(spare.ToString()) && !roster.QuorumMembers.ContainsKey(node.ShardName) && view.HasOrAwaitsSlots(node.ShardName)
            && effects.IsWatched(node.ShardName));

    /// <summary>
    /// Whether a spare is still listed as a shard's master, as happens when a master loses its disk. It must not join another shard until it is replaced,
    /// because the old shard's clients and replicas are still sent to its address.
    /// </summary>
    private bool IsNamedAsMaster(ShardNode spare, ClusterView view) =>
        view.Shards.Any(shard => shard.Master.Id == spare.Id && view.HasOrAwaitsSlots(shard.Name) && effects.IsWatched(shard.Name));
}
