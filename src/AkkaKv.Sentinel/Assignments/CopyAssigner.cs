using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>The counterpart of <see cref="NodePlacement.Plan"/> for machines with several copies: it chooses machines, and waits for a copy on each.</summary>
internal sealed class CopyAssigner(NodeRoster roster, CopyLayoutReader layouts, IdleNodes idle, ShardLoads loads)
{
    /// <summary>Plans the next copy for the shards that lack one; null if no machine has room, or its copy is still starting.</summary>
    public SpareNodePlacement? PlanReplacement(IEnumerable<Shard> incomplete, ClusterView view, long now)
    {
        var layout = layouts.Read(view, now);
        var planner = new CopyPlanner(layout);

        // The largest go first, while there is still a choice.
        foreach (var shard in incomplete.OrderBy(shard => shard.Nodes.Count()).ThenByDescending(shard => loads.Find(shard.Name)?.Bytes))
        {
            if (layout.Shards.FirstOrDefault(one => one.Name == shard.Name) is not { } placed)
            {
                continue;
            }

            List<CopyMachine> partners = [.. roster.Staying(shard, now).Select(node => layouts.MachineOf(node.Address))];
            var isRemoval = layouts.MembersOf(shard.Name).Any(member => roster.IsUnwanted(new ShardNode(member)))
                || placed.Machines.Count < roster.NodesPerShard;
            if (planner.ChooseReplacement(placed, partners, isRemoval) is { } machine && (layout.CountCopies(machine) == 0 || AreSizesKnown(layout, view)))
            {
                return idle.Prepare(machine, view, now) is { } copy ? new SpareNodePlacement(shard.Name, [.. shard.Nodes, copy], [copy]) : null;
            }
        }

        return null;
    }

    /// <summary>Plans new shards, each on its machines; none while one of their copies is still starting.</summary>
    public List<SpareNodePlacement> PlanShards(IEnumerable<(string Name, IReadOnlyList<CopyMachine> Founders)> shards, ClusterView view, long now)
    {
        List<SpareNodePlacement> planned = [];
        List<CopyMachine> used = [];
        foreach (var (name, founders) in shards)
        {
            List<ShardNode> copies = [.. founders.Select(machine => idle.Prepare(machine, view, now, used.Count(machine.Equals))).OfType<ShardNode>()];
            planned.Add(new SpareNodePlacement(name, copies, copies));
            used.AddRange(founders);
        }

        return planned.Sum(shard => shard.Nodes.Count) == used.Count ? planned : [];
    }

    /// <summary>Chooses the machines of a shard that must exist, whatever their load; null if there are too few.</summary>
    public IReadOnlyList<CopyMachine>? ChooseFounders(ClusterView view, long now) => new CopyPlanner(layouts.Read(view, now)).ChooseFounders(_ => true);

    private bool AreSizesKnown(CopyLayout layout, ClusterView view) =>
        layout.Shards.All(shard => loads.Find(shard.Name) is not null || view.Find(shard.Name)!.Master.IsDown || !view.HasOrAwaitsSlots(shard.Name));
}
