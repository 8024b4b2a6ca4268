using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>
/// The shards' side of a cluster with a roster. A shard grows from its founder, and is completed at once. A removed machine is replaced by a spare; if there
/// are too few machines for that, and they take only one copy each, one shard first gives its slots away.
/// </summary>
internal sealed class MachineDepartures(
    NodeRoster roster, NodeStopPolicy leaving, ShardLoads loads, CopyLayoutReader layouts, ShardAssignmentTimeouts times, IShardAssignerHost effects)
{
    /// <summary>The time for one attempt to hand a master's role over.</summary>
    private const long HandoverMs = 5_000;

    private readonly Dictionary<string, long> _handoverAt = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _crowdedSince = new(StringComparer.Ordinal);

    /// <summary>Does the work that is due.</summary>
    public void Tick(ClusterView view, long now)
    {
        if (roster.Wanted is not { } wanted || !times.IsWarm(now))
        {
            return;
        }

        var shards = view.Shards.Where(shard => view.HasOrAwaitsSlots(shard.Name) && roster.QuorumMembers.ContainsKey(shard.Name)).ToList();
        shards.ForEach(shard => Complete(shard, now));

        // A shard without slots is about to get some, or to release its nodes.
        if (!roster.SharesMachines && shards.Count > 1 && wanted.Count < shards.Count * roster.NodesPerShard && shards.Exists(HasRunningLeaver)
            && shards.Count == view.Shards.Count(shard => effects.IsWatched(shard.Name)))
        {
            var ending = shards.OrderBy(shard => (roster.QuorumMembers[shard.Name].Count, !HasRunningLeaver(shard))).First();
            leaving.Empty(ending.Name, "Too few machines are left for all shards", now);
        }
    }

    /// <summary>Adapts the next members of a quorum; null if they stay as they are.</summary>
    /// <param name="members">The present members.</param>
    /// <param name="next">The members that <see cref="NodePlacement.NextMembers"/> has chosen.</param>
    /// <param name="shard">The shard.</param>
    /// <param name="now">The current time.</param>
    public IReadOnlyList<string>? Adapt(IReadOnlyList<string> members, IReadOnlyList<string>? next, Shard shard, long now)
    {
        if (roster.Wanted is null)
        {
            return next;
        }

        // A quorum of two stops with either member, so the founder stays alone until its shard is complete.
        if (members.Count == 1)
        {
            List<string> all = [.. members.Union(roster.Staying(shard, now).Select(node => node.ToString())).Take(roster.NodesPerShard)];
            return all.Count == roster.NodesPerShard && all.Count > 1 ? all : null;
        }

        if (Trim(members, shard, now) is { } trimmed)
        {
            return next ?? trimmed;
        }

        // The master has just reported these members, so it runs even if it counts as down here. Without it the others might be no majority.
        List<string> running = [.. shard.Replicas.Where(node => !node.IsDown).Append(shard.Master).Select(node => node.ToString())];
        var dead = members.FirstOrDefault(member => roster.IsUnwanted(member) && !running.Contains(member));
        var keepsMajority = 2 * members.Count(running.Contains) > members.Count - 1;
        return next is null && dead is not null && members.Count > 2 && keepsMajority ? [.. members.Where(member => member != dead)] : next;
    }

    /// <summary>Whether a shard with slots depends on the machine with this first data node, or may do so.</summary>
    public bool MayDependOn(string node, ClusterView view, long now) => !times.IsWarm(now) || view.Map is not { } map || map.Shards.Any(name =>
        view.HasOrAwaitsSlots(name) && (roster.QuorumMembers.GetValueOrDefault(name)?.Select(CopyPorts.MachineOf).Contains(node) != false
            || view.Find(name)?.Master.Address.WithCopy(0).ToString() == node));

    /// <summary>Why acknowledged writes could be lost without the machine with this first data node, or would find no room; null if neither.</summary>
    public string? FindObstacle(string node, bool isUp, ClusterView view, long now)
    {
        foreach (var name in view.Map!.Shards.Where(view.HasOrAwaitsSlots))
        {
            if (view.Find(name) is not { } shard || !roster.QuorumMembers.TryGetValue(name, out var members))
            {
                return $"No machine of {name} answers, so {node} may have its only copy. Start them with their directories";
            }

            var complete = shard.Nodes.Where(
                one => !one.IsDown && (isUp || CopyPorts.MachineOf(one.ToString()) != node) && !roster.MayLackWrites(one, shard, now));
            if (members.Select(CopyPorts.MachineOf).Contains(node) && !roster.IsMajority(shard, complete))
            {
                return $"Acknowledged writes of {name} could be lost, because too few of {string.Join(", ", members)} run and have them all. "
                    + "Start the missing machines with their directories";
            }

            var endsShard = isUp && members.Contains(node) && roster.Wanted?.Count <= view.Map.Shards.Count(view.HasOrAwaitsSlots) * roster.NodesPerShard;
            if (endsShard && !roster.SharesMachines && loads.FindLackOfRoom(name, view, now) is { } lack)
            {
                return lack;
            }
        }

        return isUp && roster.SharesMachines ? FindLackOfRoom(node, view, now) : null;
    }

    /// <summary>
    /// A failover can interrupt a replacement after the new member was added. If the old one then returns, one of them must go, or a machine would be lost to
    /// further shards. Where machines have several copies, <see cref="CopyMover"/> chooses it.
    /// </summary>
    private List<string>? Trim(IReadOnlyList<string> members, Shard shard, long now)
    {
        var running = roster.Staying(shard, now).Where(node => members.Contains(node.ToString()) && !roster.MayLackWrites(node, shard, now)).ToList();
        if (roster.SharesMachines || members.Count <= roster.NodesPerShard || running.Count < members.Count)
        {
            _crowdedSince.Remove(shard.Name);
            return null;
        }

        if (_crowdedSince.TryAdd(shard.Name, now) || now - _crowdedSince[shard.Name] < times.ReplaceAfterMs + times.StaggerMs)
        {
            return null;
        }

        var surplus = running.Where(node => node.Id != shard.Master.Id).OrderBy(node => node.ToString(), StringComparer.Ordinal)
            .MaxBy(node => running.Count(other => roster.Locate(other).Zone == roster.Locate(node).Zone))!;
        return [.. members.Where(member => member != surplus.ToString())];
    }

    private string? FindLackOfRoom(string node, ClusterView view, long now)
    {
        var layout = layouts.Read(view, now);
        return layout.Machines.FirstOrDefault(machine => machine.Name == node) is { } leaver && new CopyRepairPlanner(layout).FindHomeless(leaver) is { } shard
            ? $"The other machines have no room for a copy of {shard.Name}, which has {ByteSizeFormatter.Format(shard.Load.Bytes)}. "
                + "Join another machine first, or delete keys"
            : null;
    }

    private bool HasRunningLeaver(Shard shard) =>
        shard.Nodes.Any(node => !node.IsDown && roster.IsUnwanted(node) && roster.QuorumMembers[shard.Name].Contains(node.ToString()));

    private void Complete(Shard shard, long now)
    {
        var members = roster.QuorumMembers[shard.Name];
        if (members.Count < roster.NodesPerShard || members.Any(roster.IsUnwanted)
            || roster.PresentIn("", now).Exists(spare => members.Contains(spare.ToString())))
        {
            leaving.RequestReplacement(shard.Name, now);
        }

        foreach (var replica in shard.Replicas.Where(node => node.IsDown && roster.IsUnwanted(node) && !members.Contains(node.ToString())))
        {
            effects.ForgetReplica(shard.Name, replica);
        }

        if (!roster.IsUnwanted(shard.Master) || shard.Master.IsDown || members.Contains(shard.Master.ToString()))
        {
            _handoverAt.Remove(shard.Name);
        }
        else if (!_handoverAt.TryAdd(shard.Name, now + times.StaggerMs) && now >= _handoverAt[shard.Name])
        {
            _handoverAt[shard.Name] = now + HandoverMs;
            effects.HandOver(shard.Name);
        }
    }
}
