using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>The counterpart of <see cref="NodePlacement.Plan"/> for machines with several copies: it chooses machines, and waits for a copy on each.</summary>
internal sealed class CopyAssigner(NodeRoster roster, CopyLayoutReader layouts, IdleNodes idle, ShardLoads loads)
{
    /// <summary>The shards that have lacked a copy long enough to get another.</summary>
    public IReadOnlyList<Shard> Incomplete { get; set; } = [];

    /// <summary>Plans the next whole copy for the shards that lack one; null if no machine has room, or its copy is still starting.</summary>
    public SpareNodePlacement? PlanReplacement(ClusterView view, long now)
    {
        if (Incomplete.Count == 0)
        {
            return null;
        }

        var layout = layouts.Read(view, now);
        var planner = new CopyRepairPlanner(layout);

        // Keys that are moving count twice, so the parts might only seem not to fit.
        var isMoving = loads.FindAll(view, now) is { } all && !loads.AreExact(all, view);
        foreach (var (shard, vacancy) in FindVacancies(layout, now))
        {
            var machine = planner.ChooseMachine(vacancy) ?? (isMoving || planner.PlanParts(vacancy).Count > 0 ? null : planner.ChooseLastResort(vacancy));
            if (machine is not null && (layout.CountCopies(machine) == 0 || AreSizesKnown(layout, view)))
            {
                return idle.Prepare(machine, view, now) is { } copy ? new SpareNodePlacement(shard.Name, [.. shard.Nodes, copy], [copy]) : null;
            }
        }

        return null;
    }

    /// <summary>Finds the next part of a shard that no machine has room for as a whole; null if there is none, or whole copies come first.</summary>
    /// <returns>The shard's name, the part, and the move that it takes; that is null while the part's shard has yet to be formed.</returns>
    public (string ShardName, RepairPart Part, RebalanceMove? Move)? FindNextPart(ClusterView view, long now)
    {
        if (Incomplete.Count == 0 || roster.HasAssignedSpare(now) || loads.FindAll(view, now) is not { } all || !loads.AreExact(all, view))
        {
            return null;
        }

        var layout = layouts.Read(view, now);
        var planner = new CopyRepairPlanner(layout);
        var vacancies = FindVacancies(layout, now).Select(found => found.Vacancy).Where(vacancy => view.HasOrAwaitsSlots(vacancy.Shard.Name)).ToList();
        if (vacancies.Exists(vacancy => planner.ChooseMachine(vacancy) is not null))
        {
            return null;
        }

        foreach (var vacancy in vacancies)
        {
            if (planner.PlanParts(vacancy) is [var part, ..])
            {
                var move = part.Target is null ? null : new RoomPlanner(layout.Fills).MoveOf(vacancy.Shard.Load, part.Target.Load, part.Bytes);
                return (vacancy.Shard.Name, part, move);
            }
        }

        return null;
    }

    /// <summary>Finds a shard that lacks a copy only because the machines that could take it have too little room; null if there is none.</summary>
    public CopyVacancy? FindUnrepairable(CopyLayout layout, long now)
    {
        var planner = new CopyRepairPlanner(layout);
        return FindVacancies(layout, now).Select(found => found.Vacancy).FirstOrDefault(vacancy => layout.Machines.Except(vacancy.Shard.Machines).Any()
            && (planner.ChooseMachine(vacancy) ?? planner.ChooseLastResort(vacancy)) is null && planner.PlanParts(vacancy).Count == 0);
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

    /// <summary>The largest go first, while there is still a choice.</summary>
    private IEnumerable<(Shard Shard, CopyVacancy Vacancy)> FindVacancies(CopyLayout layout, long now)
    {
        foreach (var shard in Incomplete.OrderBy(shard => shard.Nodes.Count()).ThenByDescending(shard => loads.Find(shard.Name)?.Bytes))
        {
            if (layout.Shards.FirstOrDefault(one => one.Name == shard.Name) is { } placed)
            {
                List<CopyMachine> partners = [.. roster.Staying(shard, now).Select(node => layouts.MachineOf(node.Address))];
                var isRemoval = layouts.MembersOf(shard.Name).Any(member => roster.IsUnwanted(new ShardNode(member)))
                    || placed.Machines.Count < roster.NodesPerShard;
                yield return (shard, new CopyVacancy(placed, partners, isRemoval));
            }
        }
    }

    private bool AreSizesKnown(CopyLayout layout, ClusterView view) =>
        layout.Shards.All(shard => loads.Find(shard.Name) is not null || view.Find(shard.Name)!.Master.IsDown || !view.HasOrAwaitsSlots(shard.Name));
}
