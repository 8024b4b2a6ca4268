using System.Globalization;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>Decides whether spares form a further shard. Requests across shards cost several times more, so a cluster splits only when that helps.</summary>
/// <remarks>
/// Memory is judged by the sum of all shards, because <see cref="RoomPlanner"/> evens out their fills. So a split always lowers the figure that caused it.
/// Where machines have several copies, <see cref="CopyPlanner"/> judges it by the fullest machine instead.
/// </remarks>
internal sealed class SplitPolicy(
    NodeRoster roster, ShardLoads loads, CopyLayoutReader layouts, CopyMover mover, CopyAssigner copies, NodeStopPolicy leaving, ShardAssignmentTimeouts times)
{
    /// <summary>How long work must last to count as the cluster's load.</summary>
    public const long BusyMinMs = 300_000;

    /// <summary>A split must be predicted to leave at most this fraction of the work on either shard.</summary>
    private const double WorkAfterSplitMax = 0.8;

    /// <summary>Shards are merged only if the others then stay this far below <see cref="ShardThresholds.BytesMax"/>.</summary>
    private const double MergedShareMax = 0.8;

    private long? _neededSince;
    private List<IReadOnlyList<CopyMachine>> _founders = [];
    private (IReadOnlySet<string>? Wanted, long Since) _machines;
    private (int Shards, string Need)? _lastSplit;

    /// <summary>Whether a further shard needs a reason. Otherwise any spares form one.</summary>
    public bool IsOn { get; set; }

    /// <summary>Whether balancing is paused, so that a further shard would get no slots.</summary>
    public bool IsPaused { get; set; }

    /// <summary>The number of shards that the cluster forms without a need.</summary>
    public int MinShards { get; set; }

    /// <summary>Notes since when a further shard is needed and possible.</summary>
    public void Tick(ClusterView view, long now)
    {
        _machines = roster.Wanted is { } wanted && _machines.Wanted?.SetEquals(wanted) != true ? (wanted, now) : _machines;
        var need = IsForming(view, now) ? null : FindRepairNeed(view, now) ?? (IsOn && FindObstacle(view, now) is null ? FindNeed(view, now) : null);
        (_neededSince, _founders) = (need is null ? null : _neededSince ?? now, need?.Founders ?? []);
        _lastSplit = need is { } found ? (CountShards(view) + Math.Max(1, _founders.Count), found.Reason) : _lastSplit;
        MergeTwins(view, now);
    }

    /// <summary>Where machines have several copies: those of each shard that is due.</summary>
    public IReadOnlyList<IReadOnlyList<CopyMachine>> ChooseFounders(ClusterView view, long now)
    {
        if (_founders.Count > 0 || !LacksShards(view, now))
        {
            return _founders;
        }

        // While machines keep joining, the shard waits for some of its own.
        var layout = layouts.Read(view, now);
        var mayShare = mover.Settled is not null && now - _machines.Since >= times.ReplaceAfterMs;
        return layout.Shards.All(shard => shard.Machines.Count >= roster.NodesPerShard)
            && new CopyPlanner(layout).ChooseFounders(machine => mayShare || layout.CountCopies(machine) == 0) is { } founders
            ? [founders]
            : [];
    }

    /// <summary>Whether this sentinel may form a further shard now.</summary>
    public bool Allows(ClusterView view, long now) => (_neededSince is { } since ? now - since >= times.StaggerMs : !IsOn) || LacksShards(view, now);

    /// <summary>Whether a further shard is being formed, or would be if the cluster filled up.</summary>
    public bool CanSplit(ClusterView view, long now) => IsOn && (IsForming(view, now)
        || (FindObstacle(view, now) is null && (!roster.SharesMachines || new CopyPlanner(layouts.Read(view, now)).HasUnusedRoom)));

    /// <summary>Whether a shard is being formed or is due, a copy is moving, or the result of a move is not known yet.</summary>
    public bool IsChanging(ClusterView view, long now) => _neededSince is not null || IsForming(view, now) || mover is { Step: not null, Settled: null }
        || loads.FindAll(view, now) is not { } all || !loads.AreExact(all, view);

    /// <summary>Says how much room is left, why the cluster split or did not, and what one more machine would add.</summary>
    public IEnumerable<string> Explain(ClusterView view, long now)
    {
        if (!IsOn || loads.FindAll(view, now) is not { } all)
        {
            yield break;
        }

        var layout = roster.SharesMachines ? layouts.Read(view, now) : null;
        if ((layout is null ? FindLimit(all) : RoomReport.FindLimit(layout)) is { } limit)
        {
            var free = Math.Max(0, limit - all.Sum(load => load.Bytes));
            yield return $"{Size(free)} of {Size(limit)} is free for keys.";
        }

        if (layout is not null && loads.AreExact(all, view) && copies.FindUnrepairable(layout, now) is { } vacancy)
        {
            yield return $"{vacancy.Shard.Name} lacks a copy, and the other machines have no room for it. Join a machine or delete keys"
                + (vacancy.IsRemoval ? "." : ", or remove the one that is down, which lets the others get fuller.");
        }

        if (_lastSplit is var (shards, reason) && shards == all.Count)
        {
            yield return $"The cluster split when {reason}.";
        }
        else if (MinShards > 1)
        {
            yield return $"An operator has asked for at least {MinShards} shards.";
        }

        yield return ExplainNextSplit(all, layout, view, now);
        yield return layout is null ? ExplainNextMachine(all, view, now) : RoomReport.ExplainNextMachine(layout);
    }

    private static string Size(long bytes) => ByteSizeFormatter.Format(bytes);

    private static string Percent(double fraction) => string.Create(CultureInfo.InvariantCulture, $"{100 * fraction:0} %");

    private static long? FindLimit(List<ShardLoad> all) => all.TrueForAll(load => load.LimitBytes is not null) ? all.Sum(load => load.LimitBytes) : null;

    private static int CountShards(ClusterView view) => view.Map?.Shards.Count(view.HasOrAwaitsSlots) ?? 0;

    private static bool HasGain(ShardLoad load) => load.WorkAfterSplit is > 0 and <= WorkAfterSplitMax;

    private int CountForming(ClusterView view, long now) => roster.Nodes.Values
        .Where(node => node.IsAlive(now) && node.ShardName.Length > 0 && !view.HasOrAwaitsSlots(node.ShardName)).DistinctBy(node => node.ShardName).Count();

    private bool LacksShards(ClusterView view, long now) =>
        !roster.HasAssignedSpare(now) && CountShards(view) + CountForming(view, now) < Math.Max(1, MinShards);

    private bool IsForming(ClusterView view, long now) => CountForming(view, now) > 0 || roster.HasAssignedSpare(now);

    private List<ShardNode> FindSpares(long now) => roster.PresentIn("", now).FindAll(node => !roster.IsLeaving(node, now));

    /// <summary>The reason for further shards, in the past tense, and their machines where they have several copies; null if there is no reason.</summary>
    private (string Reason, List<IReadOnlyList<CopyMachine>> Founders)? FindNeed(ClusterView view, long now)
    {
        if (loads.FindAll(view, now) is not { } all || !loads.AreExact(all, view))
        {
            return null;
        }

        if (!roster.SharesMachines)
        {
            var reason = (double)all.Sum(load => load.Bytes) / FindLimit(all) is >= ShardThresholds.Filling and var fill
                ? $"keys filled {Percent(fill)} of its memory"
                : FindLargeShards(all) ?? FindBusyShard(all, now);
            return reason is null ? null : (reason, []);
        }

        if (mover.Settled is not { } layout)
        {
            return null;
        }

        var planner = new CopyPlanner(layout);
        if (planner.PlanShardsForRoom() is [_, ..] roomy)
        {
            return ($"keys filled {Percent(Math.Min(1, all.Max(layout.Fills.FillOf)))} of a machine's memory", roomy);
        }

        if (FindLargeShards(all) is { } large && planner.ChooseFounders(_ => true) is { } any)
        {
            return (large, [any]);
        }

        // Each copy applies all writes of its shard, and needs a processor for that.
        return FindBusyShard(all, now) is { } busy
            && planner.ChooseFounders(machine => layout.CountCopies(machine) < Math.Max(1, machine.SocketThreads)) is { } unoccupied
            ? (busy, [unoccupied])
            : null;
    }

    private (string Reason, List<IReadOnlyList<CopyMachine>> Founders)? FindRepairNeed(ClusterView view, long now) =>
        copies.FindNextPart(view, now) is (var name, { Target: null } part, _) ? ($"no machine had room for a whole copy of {name}", [part.Machines]) : null;

    private static string? FindLargeShards(List<ShardLoad> all) => all.Sum(load => load.Bytes) / all.Count is >= ShardThresholds.BytesMax and var bytes
        ? $"its shards held {Size(bytes)} each, which takes long to repair"
        : null;

    /// <summary>While another shard has time, balancing helps without a split.</summary>
    private string? FindBusyShard(List<ShardLoad> all, long now) =>
        all.Find(load => HasGain(load) && loads.BusyForMs(load.ShardName, now) >= BusyMinMs) is { } busy
            && all.TrueForAll(load => load.BusyShare >= ShardThresholds.Busy / 2)
            ? $"{busy.ShardName} had been busy for five minutes, and its requests could be divided"
            : null;

    /// <summary>Removing machines leaves shards on the same machines. They add no room, and make requests dearer.</summary>
    private void MergeTwins(ClusterView view, long now)
    {
        if (mover.Settled is { } layout && !IsPaused && layout.Shards.Count > Math.Max(1, MinShards) && now - _machines.Since >= times.ReplaceAfterMs
            && layout.Shards.All(shard => view.HasOrAwaitsSlots(shard.Name)) && (loads.IsQuiet(now) || IsMerging(layout, now))
            && layout.Bytes <= MergedShareMax * ShardThresholds.BytesMax * (layout.Shards.Count - 1)
            && new CopyPlanner(layout).FindTwin() is { } twin)
        {
            leaving.Empty(twin.Name, "Two shards have the same machines", now);
        }
    }

    /// <summary>The move itself is work.</summary>
    private bool IsMerging(CopyLayout layout, long now) => layout.Shards.Any(shard => leaving.IsEmptied(shard.Name, now));

    /// <summary>What keeps the cluster from forming a further shard; null if nothing does.</summary>
    private string? FindObstacle(ClusterView view, long now) =>
        IsPaused ? "balancing is paused"
        : roster.SharesMachines ? FindMissingCopy(view, now)
        : CountMissingMachines(view, now) is > 0 and var missing ? $"that takes {Plural.Of(missing, "more running machine")}"
        : FindShortZone(view, now) is { } zone ? $"zone {zone} has too few machines, so a shard would not survive the loss of another zone"
        : null;

    private string? FindMissingCopy(ClusterView view, long now) =>
        view.Shards.FirstOrDefault(shard => view.HasOrAwaitsSlots(shard.Name) && roster.Staying(shard, now).Count() < roster.NodesPerShard) is { } lacking
            ? $"{lacking.Name} first needs {roster.NodesPerShard} running machines"
            : null;

    /// <summary>The present shards get their missing nodes first.</summary>
    private int CountMissingMachines(ClusterView view, long now) => Math.Max(
        roster.NodesPerShard - FindSpares(now).Count, ((CountShards(view) + 1) * roster.NodesPerShard) - FindStaying(now).Count);

    private List<ShardNode> FindStaying(long now) =>
        [.. roster.Nodes.Where(node => node.Value.IsAlive(now) && !roster.IsLeaving(node.Key, now)).Select(node => node.Key)];

    /// <summary>The smallest zone, if the shards can have each node in another zone now, and could not after a split.</summary>
    private string? FindShortZone(ClusterView view, long now)
    {
        var zones = FindStaying(now).CountBy(node => roster.Locate(node).Zone).OrderBy(zone => zone.Key, StringComparer.Ordinal).ToList();
        var shards = CountShards(view);
        return Spreads(shards) && !Spreads(shards + 1) ? zones.MinBy(zone => zone.Value).Key : null;

        bool Spreads(int count) => count > 0 && zones.Sum(zone => Math.Min(zone.Value, count)) >= count * roster.NodesPerShard;
    }

    private string ExplainNextSplit(List<ShardLoad> all, CopyLayout? layout, ClusterView view, long now)
    {
        if (CountForming(view, now) > 0 || !loads.AreExact(all, view) || mover is { Step: not null, Settled: null })
        {
            return "The shards are changing.";
        }

        if (FindNeed(view, now) is not null || all.Count < MinShards)
        {
            return FindObstacle(view, now) is { } obstacle ? $"A further shard is needed, but {obstacle}." : "A further shard is about to be formed.";
        }

        if (all.Find(load => load is { IsBusy: true, WorkAfterSplit: > WorkAfterSplitMax }) is { } busy)
        {
            return $"{busy.ShardName} is busy, but a split would not help: its requests share one slot, span several or name no key.";
        }

        if (layout is not null && FindBusyShard(all, now) is not null)
        {
            return "A master is busy, but too few machines have processors for a further shard.";
        }

        if (layout is not null && RoomReport.FindLimit(layout) is not null && !new CopyPlanner(layout).HasUnusedRoom)
        {
            return "A further shard would add no room.";
        }

        var limit = layout is null ? FindLimit(all) : RoomReport.FindLimit(layout) is null ? null : (long?)layout.PresentCapacity;
        var threshold = Math.Min(ShardThresholds.BytesMax * all.Count, (long?)(ShardThresholds.Filling * limit) ?? long.MaxValue);
        return all.Sum(load => load.Bytes) < threshold
            ? $"No further shard is needed below {Size(threshold)} of keys, unless a master stays busy."
            : "No further shard is needed yet: it would add little to the room that the present ones can use.";
    }

    private string ExplainNextMachine(List<ShardLoad> all, ClusterView view, long now)
    {
        var missing = CountMissingMachines(view, now);
        if (missing > roster.NodesPerShard)
        {
            return "One more machine would replace one that is missing.";
        }

        if (missing > 1)
        {
            return $"One more machine would be a spare; {missing} would add room.";
        }

        if (missing <= 0 && FindShortZone(view, now) is { } zone)
        {
            return $"Only a machine in zone {zone} would add room.";
        }

        // The smallest of the largest spares limits the next shard.
        var memory = FindSpares(now).Select(roster.MaxMemoryOf).OrderDescending().Take(roster.NodesPerShard).DefaultIfEmpty(long.MaxValue).Min();
        var room = memory == long.MaxValue ? "a shard" : $"about {Size(memory - Math.Min(all.Min(load => load.OverheadBytes), memory / 2))}";
        return missing == 1 ? $"One more machine would add {room}." : $"The spares can add {room}, so another machine is not needed yet.";
    }
}
