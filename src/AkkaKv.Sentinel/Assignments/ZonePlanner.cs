using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>Plans the next change of shard members (zone repair), with the goal that every shard survives the loss of any one zone.</summary>
/// <remarks>
/// A shard's excess is the number of members that it has in a zone beyond what it can afford to lose. The planner finds a shortest sequence of membership
/// changes (at most three, in two shards) that lowers the cluster's total excess without ever raising it, and returns the first change. The repair therefore
/// terminates and needs no state: replanning after each change finds the rest of the sequence.
/// </remarks>
/// <param name="nodesPerShard">The number of nodes per shard.</param>
public sealed class ZonePlanner(int nodesPerShard)
{
    private const int StepsMax = 3;

    /// <summary>Plans the next change of shard members that helps every shard survive the loss of an availability zone; null if no change helps.</summary>
    public ZoneRepairStep? Next(ZoneLayout layout)
    {
        if (!layout.Shards.SelectMany(shard => shard.Members).Concat(layout.Free.Select(free => free.Node)).DistinctBy(node => node.Zone).Skip(1).Any())
        {
            return null;
        }

        if (Trim(layout) is { } trim)
        {
            return trim;
        }

        if (FindShardMissingMember(layout) is { } lacking)
        {
            return Refill(lacking, layout);
        }

        return layout.Free.Count > 0 ? Replace(layout)?.First : Lend(layout);
    }

    /// <summary>
    /// Finds a shard that lacks one member, possibly because it lent a replica to another shard. A shard without quorum writes is considered only if it is
    /// entirely in one zone, because otherwise it never lends a replica.
    /// </summary>
    public ShardWithZones? FindShardMissingMember(ZoneLayout layout) => layout.Shards.FirstOrDefault(shard =>
        shard.Members.Count == nodesPerShard - 1 && shard.Members.Count >= Shard.LenderMembersMin && (shard.HasQuorum || Cost(shard, shard.Members[0]) > 0));

    /// <summary>
    /// Finds the shortest sequence of member replacements that spreads a shard better across zones. The first replacement brings in a node that is no shard's
    /// member; each later one brings in the node that was just replaced.
    /// </summary>
    private (ZoneRepairStep First, int Steps)? Replace(ZoneLayout layout)
    {
        var shards = Complete(layout);
        var crowded = shards.FindAll(shard => Excess(shard) > 0);
        for (var steps = 1; steps <= StepsMax && crowded.Count > 0; steps++)
        {
            // Prefer a node that already replicates the shard's master, because it can become a member without a full resynchronisation.
            foreach (var (incoming, ownShard) in layout.Free.OrderBy(free => free.ShardName.Length == 0).DistinctBy(free => free.Node.Zone))
            {
                foreach (var (shard, outgoing) in ReplaceableReplicas(shards.OrderBy(shard => shard.Name != ownShard), incoming))
                {
                    var helps = steps switch
                    {
                        1 => Gain(shard, incoming, outgoing) > 0,
                        2 => crowded.Exists(other => other != shard && Improves(other, outgoing)),
                        _ => Excess(shard) > 0 && ReplaceableReplicas(shards.Where(other => other != shard), outgoing)
                            .Any(next => Improves(shard.With(incoming, outgoing), next.Outgoing)),
                    };
                    if (helps)
                    {
                        return (new ZoneRepairStep(shard.Name, incoming, outgoing), steps);
                    }
                }
            }
        }

        return null;
    }

    /// <summary>
    /// Plans a zone repair when no node is free: a shard that would not survive the loss of a zone gives up a replica. That replica later replaces a member of
    /// another shard, and the replaced member joins the first shard.
    /// </summary>
    private ZoneRepairStep? Lend(ZoneLayout layout) => nodesPerShard <= Shard.LenderMembersMin ? null : Complete(layout)
        .SelectMany(shard => shard.Replicas.Where(replica => Exchange(shard.With(null, replica), replica, layout) is not null)
        .Select(replica => new ZoneRepairStep(shard.Name, null, replica)))
        .FirstOrDefault();

    private ZoneRepairStep? Refill(ShardWithZones lacking, ZoneLayout layout)
    {
        if (layout.Free.MinBy(free => (free.ShardName != lacking.Name, Cost(lacking, free.Node)))?.Node is not { } incoming)
        {
            return null;
        }

        return (layout.Free.Count == 1 ? Exchange(lacking, incoming, layout) : null) ?? new ZoneRepairStep(lacking.Name, incoming, null);
    }

    /// <summary>
    /// Handles a shard that lacks a member but already has enough members in the available node's zone. Plans to put that node into another shard instead,
    /// which frees one of that shard's replicas for the first shard. Returns null if no such swap is needed or helps.
    /// </summary>
    private ZoneRepairStep? Exchange(ShardWithZones lacking, NodeWithZone node, ZoneLayout layout) => Cost(lacking, node) == 0 ? null
        : ReplaceableReplicas(Complete(layout).Where(other => other.Name != lacking.Name), node)
            .Select(opening => (Step: new ZoneRepairStep(opening.Shard.Name, node, opening.Outgoing),
                Gain: Gain(opening.Shard, node, opening.Outgoing) + 1 - Cost(lacking, opening.Outgoing)))
            .Where(choice => choice.Gain > 0)
            .OrderByDescending(choice => choice.Gain)
            .FirstOrDefault().Step;

    /// <summary>
    /// Plans the removal of a shard's extra member, which a member replacement leaves behind if the shard does not use quorum writes or its master changed
    /// midway. The member is removed only if that helps to spread shards across zones, because an operator may have added it on purpose.
    /// </summary>
    private ZoneRepairStep? Trim(ZoneLayout layout)
    {
        var lacking = FindShardMissingMember(layout);
        foreach (var shard in layout.Shards.Where(shard => shard.Members.Count == nodesPerShard + 1))
        {
            var best = shard.Replicas
                .Select(replica => (
                    Replica: replica,
                    Excess: Excess(shard.With(null, replica)) + (lacking is null ? 0 : Cost(lacking, replica)),
                    Steps: Replace(layout.After(new ZoneRepairStep(shard.Name, null, replica)))?.Steps ?? int.MaxValue))
                .MinBy(choice => (choice.Excess, choice.Steps));
            if (lacking is not null || best.Excess < Excess(shard) || best.Steps <= StepsMax)
            {
                return new ZoneRepairStep(shard.Name, null, best.Replica);
            }
        }

        return null;
    }

    private List<ShardWithZones> Complete(ZoneLayout layout) => [.. layout.Shards.Where(shard => shard.Members.Count == nodesPerShard)];

    /// <summary>Finds the replicas in other zones that a node can replace without making their shard more vulnerable to the loss of one zone.</summary>
    private IEnumerable<(ShardWithZones Shard, NodeWithZone Outgoing)> ReplaceableReplicas(IEnumerable<ShardWithZones> shards, NodeWithZone incoming) =>
        shards.SelectMany(
            shard => shard.Replicas.Where(replica => replica.Zone != incoming.Zone && Gain(shard, incoming, replica) >= 0).Select(replica => (shard, replica)));

    private bool Improves(ShardWithZones shard, NodeWithZone incoming) => shard.Replicas.Any(replica => Gain(shard, incoming, replica) > 0);

    /// <summary>How much replacing a shard member with another node reduces the number of members above the shard's per-zone limit: 1, 0 or -1.</summary>
    private int Gain(ShardWithZones shard, NodeWithZone incoming, NodeWithZone outgoing) =>
        (CountIn(shard, outgoing.Zone) > PerZoneMax(shard) ? 1 : 0) - Cost(shard, incoming);

    /// <summary>The cost of adding a node to a shard: 1 if the shard already has the most members allowed in that node's zone, otherwise 0.</summary>
    private int Cost(ShardWithZones shard, NodeWithZone incoming) => CountIn(shard, incoming.Zone) >= PerZoneMax(shard) ? 1 : 0;

    private int Excess(ShardWithZones shard) => shard.Members.CountBy(member => member.Zone).Sum(zone => Math.Max(0, zone.Value - PerZoneMax(shard)));

    /// <summary>
    /// The maximum number of a shard's members in one zone. It is at least 1: a two-node quorum cannot serve after losing a member, but its data still survive
    /// in the second zone.
    /// </summary>
    private int PerZoneMax(ShardWithZones shard) => Math.Max(1, FailureZoneRules.LossMax(nodesPerShard, shard.HasQuorum));

    private static int CountIn(ShardWithZones shard, string zone) => shard.Members.Count(member => member.Zone == zone);
}
