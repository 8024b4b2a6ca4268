using System.Globalization;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>Decides when the moves that <see cref="RebalancePlanner"/> plans are started: rarely, and not for a short-lived imbalance.</summary>
/// <param name="isEmptied">Whether a shard is being drained at a given time, because its nodes are stopping.</param>
/// <param name="isWatched">Whether this sentinel monitors the named shard's master.</param>
/// <param name="canServe">Whether a shard has enough nodes to serve slots at a given time.</param>
public sealed class RebalanceScheduler(Func<string, long, bool> isEmptied, Func<string, bool> isWatched, Func<Shard, long, bool> canServe)
{
    /// <summary>A shard's load report is ignored once it is older than this.</summary>
    internal const long LoadAgeMaxMs = 15_000;

    /// <summary>The pause in rebalancing after a move, and after a shard is added. A move for room waits only for the loads that the last one left.</summary>
    private const long CooldownMs = 5_000;

    /// <summary>How long an imbalance must last before slots move, so that a bulk load does not trigger a move.</summary>
    private const long UnevenMs = 60_000;

    /// <summary>
    /// While the shards are balanced, the rebalancing planner runs only about this many times per round of load reports (one report from each shard). The limit
    /// is needed because each run examines all shards.
    /// </summary>
    private const int PlansPerRound = 8;

    private readonly Dictionary<string, (ShardLoad Load, long At)> _loads = new(StringComparer.Ordinal);
    private readonly HashSet<string> _withoutShare = new(StringComparer.Ordinal);
    private long _mapVersion;
    private int _unplannedReports;
    private long _cooldownUntil;

    /// <summary>When the slot map changed; null if a move has been requested since.</summary>
    private long? _changedAt;
    private long? _unevenSince;

    /// <summary>Whether automatic rebalancing is on. Leaving shards are drained regardless.</summary>
    public bool IsOn { get; set; } = true;

    /// <summary>Whether a shard that is filling up gives slots to an emptier one at once.</summary>
    public bool MakesRoom { get; init; }

    /// <summary>Gives the machines of a shard at a time; null while shards share none.</summary>
    public Func<string, long, IReadOnlyList<MachineSize>>? MachinesOf { get; set; }

    /// <summary>Gives the move that restores a missing copy of some keys at a time, if one is due. Like a drain, it comes first and is never paused.</summary>
    public Func<ClusterView, long, RebalanceMove?>? PlanRepair { get; set; }

    /// <summary>The shards that rebalancing neither takes slots from nor gives slots to. Leaving shards are drained regardless.</summary>
    public IReadOnlyCollection<string> Except { get; set; } = [];

    /// <summary>Whether the last load report led to a move, now or after a wait.</summary>
    public bool HasPlannedMove => _unevenSince is not null;

    /// <summary>Records a master's load report. Returns the rebalancing move to start now, or null.</summary>
    public RebalanceMove? OnLoadReport(ShardLoad load, ClusterView view, long now)
    {
        _loads[load.ShardName] = (load, now);
        if (view is not { IsComplete: true, Map: { } map })
        {
            return null;
        }

        if (map.Version != _mapVersion)
        {
            (_mapVersion, _changedAt, _cooldownUntil) = (map.Version, now, now + CooldownMs);
        }

        if (FindRepair(view, now) is { } repair)
        {
            return repair;
        }

        var isRoutine = _unevenSince is null && _withoutShare.Count == 0 && !load.Leaves && map.IndexOf(load.ShardName) >= 0
            && !(MakesRoom && load.Fill >= ShardThresholds.Filling);
        if (isRoutine && ++_unplannedReports < _loads.Count / PlansPerRound)
        {
            return null;
        }

        _unplannedReports = 0;
        var known = KnownLoads(view, now);

        // Treat a shard that is not listed in the slot map as newly added: it has yet to get its share of the slots.
        _withoutShare.UnionWith(known.Select(one => one.ShardName).Where(name => map.IndexOf(name) < 0));
        _withoutShare.RemoveWhere(name => RebalancePlanner.HasItsShare(map, name, known.Count));
        if (FindShare(map, view, known, now) is not { } share)
        {
            // If the planner proposes no move, stop treating shards that own some slots as new: their few slots already carry enough load.
            if (map.Moves.Count == 0 && KnowsAll(view, known))
            {
                _withoutShare.ExceptWith(known.Select(one => one.ShardName).Where(name => map.RangesOf(name).Count > 0 && !Except.Contains(name)));
            }

            _unevenSince = null;
            return null;
        }

        // If a shard is leaving the cluster, its slots are moved without delay; only ordinary rebalancing has to wait.
        _unevenSince ??= now;
        var isCooling = now < _cooldownUntil && !(IsForRoom(share, view, now) && known.TrueForAll(IsExact));
        if (!IsLeaving(share, known) && (!IsOn || isCooling || (!IsUrgent(share, view, now) && now - _unevenSince < UnevenMs)))
        {
            return null;
        }

        (_changedAt, _cooldownUntil) = (null, now + CooldownMs);
        return share;
    }

    /// <summary>Whether a shard would give slots away before it is full.</summary>
    /// <param name="load">The shard's load.</param>
    /// <param name="canSplit">Whether a further shard can be formed, or is being formed.</param>
    /// <param name="view">The sentinel's view of the cluster.</param>
    /// <param name="now">The current time in milliseconds.</param>
    public bool CanRelieve(ShardLoad load, bool canSplit, ClusterView view, long now)
    {
        if (!MakesRoom || !IsOn || load.LimitBytes is null || load.IsIndivisible || Except.Contains(load.ShardName) || view.Map is not { } map)
        {
            return false;
        }

        return canSplit || new RoomPlanner(FillsOf(view, now)).HasTargetFor(load, KnownLoads(view, now).FindAll(
            one => !one.Leaves && !Except.Contains(one.ShardName) && RebalancePlanner.MayTakeSlots(map, one, _withoutShare)));
    }

    /// <summary>
    /// Whether the cluster is a cache that already evicts. Its writers should not wait for room, because they would fill any amount. One shard decides for all,
    /// since new shards share the full machines but have evicted nothing yet.
    /// </summary>
    public bool IsFullCache(long now) => _loads.Values.Any(told => told.Load.HasEvicted && now - told.At < LoadAgeMaxMs);

    /// <summary>Describes the running and planned moves for an operator.</summary>
    public IEnumerable<string> Explain(ClusterView view, long now)
    {
        if (view is not { IsComplete: true, Map: { } map })
        {
            yield return "This sentinel does not know yet which shard has which slots";
            yield break;
        }

        foreach (var move in map.Moves)
        {
            yield return $"{move.Slots.Sum(range => range.Count)} slots are on their way from {move.From} to {move.To}";
        }

        var known = KnownLoads(view, now);
        foreach (var load in known.Where(one => one.IsIndivisible))
        {
            yield return $"{load.ShardName} keeps more than its share: a single slot has nearly all of its load";
        }

        if (map.Moves.Count > 0)
        {
            yield break;
        }

        if (FindRepair(view, now) is { } repair)
        {
            yield return $"{repair.From} gives slots to {repair.To}, where their keys have all copies again: now";
            yield break;
        }

        if (FindShare(map, view, known, now) is not { } share)
        {
            if (KnowsAll(view, known) && known.Exists(one => !one.Leaves) && known.Find(one => one.Leaves && view.HasOrAwaitsSlots(one.ShardName)) is { } stuck)
            {
                yield return $"{stuck.ShardName} cannot give its slots away, because no shard has room: delete keys, or raise maxmemory";
            }

            yield break;
        }

        var when = IsLeaving(share, known) ? "now"
            : !IsOn ? "when the balance is resumed"
            : IsUrgent(share, view, now) ? "in a few seconds"
            : $"if nothing changes within {Math.Max(1, (UnevenMs - (now - (_unevenSince ?? now))) / 1000)} s";
        yield return string.Create(CultureInfo.InvariantCulture,
            $"{share.From} gives {share.Fraction * 100:0} % of its {(share.Weights is null ? "slots" : "load")} to {share.To}: {when}");
    }

    private static bool IsLeaving(RebalanceMove share, List<ShardLoad> known) => known.Exists(one => one.Leaves && one.ShardName == share.From);

    private RebalanceMove? FindRepair(ClusterView view, long now) =>
        PlanRepair?.Invoke(view, now) is { } repair && view.Find(repair.To) is { } target && canServe(target, now) ? repair : null;

    private bool IsUrgent(RebalanceMove share, ClusterView view, long now) => _withoutShare.Count > 0 || IsForRoom(share, view, now);

    private bool IsForRoom(RebalanceMove share, ClusterView view, long now) =>
        MakesRoom && FillsOf(view, now).FillOf(_loads[share.From].Load) >= ShardThresholds.Filling;

    /// <summary>Whether a load was measured after the last move, and without the keys that it took.</summary>
    private bool IsExact(ShardLoad load) => !load.HasMovedKeys && _loads[load.ShardName].At >= _changedAt + ShardLoads.MapDelayMs;

    /// <summary>A shard whose master is down or silent still takes the memory of its machines.</summary>
    private MachineFills FillsOf(ClusterView view, long now) => new(
        _loads.Values.Where(told => now - told.At < LoadAgeMaxMs || view.HasOrAwaitsSlots(told.Load.ShardName)).Select(told => told.Load),
        MachinesOf is { } machinesOf ? name => machinesOf(name, now) : null);

    private List<ShardLoad> KnownLoads(ClusterView view, long now) =>
    [
        .. _loads.Values.Where(told => now - told.At < LoadAgeMaxMs && view.Find(told.Load.ShardName) is { Master.IsDown: false })
            .Select(told => told.Load with { Leaves = told.Load.Leaves || isEmptied(told.Load.ShardName, now) }),
    ];

    /// <summary>Whether the load of every monitored shard is known. Rebalancing needs them all to compute a meaningful average load.</summary>
    private bool KnowsAll(ClusterView view, List<ShardLoad> known) =>
        !view.Shards.Select(shard => shard.Name).Except(known.Select(one => one.ShardName)).Any(isWatched);

    private RebalanceMove? FindShare(SlotMap map, ClusterView view, List<ShardLoad> known, long now) =>
        !KnowsAll(view, known)
            ? null
            : RebalancePlanner.Plan(
                map, [.. known.Where(one => one.Leaves || (!Except.Contains(one.ShardName) && CanOwnSlots(map, view.Find(one.ShardName)!, now)))],
                _withoutShare, MakesRoom, FillsOf(view, now));

    /// <summary>Whether a shard is able to serve slots: it either owns some already, or has enough nodes to take some.</summary>
    private bool CanOwnSlots(SlotMap map, Shard shard, long now) => map.RangesOf(shard.Name).Count > 0 || canServe(shard, now);
}
