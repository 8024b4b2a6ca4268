namespace AkkaKv.Slots;

/// <summary>The part of <see cref="RebalancePlanner"/> that knows the memory limits: it makes room in a full shard, and cuts moves to what fits.</summary>
public static class RoomPlanner
{
    /// <summary>A move of less than this fraction of the smaller shard's limit is not worth a change of the slot map.</summary>
    private const double AmountMin = 0.01;

    private static readonly ShardLoadWeights ByMemory = new(Slots: 0, Bytes: 1, Commands: 0);

    /// <summary>Plans a move from the fullest shard, after which its target is as full as itself; null if none is needed or possible.</summary>
    /// <param name="shards">The shards that may give and take slots.</param>
    public static RebalanceMove? PlanRelief(IReadOnlyList<ShardLoad> shards)
    {
        if (shards.Where(shard => !shard.IsIndivisible).MaxBy(shard => shard.Fill) is not { Fill: >= ShardThresholds.Filling } source)
        {
            return null;
        }

        return shards.Where(shard => shard.Fill <= source.Fill - ShardThresholds.FillGap).MaxBy(shard => ToEqualFill(source, shard)) is { } target
            ? MoveOf(source, target, ToEqualFill(source, target))
            : null;
    }

    /// <summary>Whether <see cref="PlanRelief"/> would find a target before the source is full.</summary>
    public static bool HasTargetFor(ShardLoad source, IEnumerable<ShardLoad> shards) =>
        shards.Any(shard => shard.ShardName != source.ShardName && shard.Fill < ShardThresholds.Full - ShardThresholds.FillGap);

    /// <summary>Cuts a move for balance so that <see cref="PlanRelief"/> will not undo it; null if nothing is left of it.</summary>
    public static RebalanceMove? Fit(RebalanceMove move, ShardLoad source, ShardLoad target)
    {
        if (target.LimitBytes is not { } limit)
        {
            return move;
        }

        var allowed = Math.Max((ShardThresholds.Comfortable * limit) - target.Bytes, ToEqualFill(source, target));
        return move.Fraction * source.Bytes <= allowed ? move : MoveOf(source, target, allowed);
    }

    /// <summary>
    /// Cuts or redirects the move of a leaving shard, so that it fits. If no shard has room, a cache makes room by evicting, and otherwise the result is null.
    /// </summary>
    public static RebalanceMove? FitDrain(RebalanceMove move, ShardLoad source, IReadOnlyList<ShardLoad> staying)
    {
        var planned = staying.First(shard => shard.ShardName == move.To);
        if (move.Fraction * source.Bytes <= RoomOf(planned))
        {
            return move;
        }

        var roomiest = staying.MaxBy(RoomOf)!;
        return source.Bytes <= RoomOf(roomiest) ? new RebalanceMove(source.ShardName, roomiest.ShardName, 1)
            : planned.Evicts ? move
            : MoveOf(source, roomiest, RoomOf(roomiest));
    }

    /// <summary>The bytes that a shard can take from one that leaves.</summary>
    public static double RoomOf(ShardLoad shard) =>
        shard.LimitBytes is { } limit ? Math.Max(0, (ShardThresholds.Full * limit) - shard.Bytes) : double.PositiveInfinity;

    /// <summary>The bytes after whose move both shards are equally full. A target without a limit takes half, and a source without one is never full.</summary>
    private static double ToEqualFill(ShardLoad source, ShardLoad target) => (source.LimitBytes, target.LimitBytes) switch
    {
        (_, null) => source.Bytes / 2.0,
        (null, _) => 0,
        ({ } sourceLimit, { } targetLimit) => (((double)source.Bytes * targetLimit) - ((double)target.Bytes * sourceLimit)) / (sourceLimit + targetLimit),
    };

    private static RebalanceMove? MoveOf(ShardLoad source, ShardLoad target, double bytes) =>
        source.Bytes > 0 && bytes >= AmountMin * Math.Min(source.LimitBytes ?? long.MaxValue, target.LimitBytes ?? long.MaxValue)
            ? new RebalanceMove(source.ShardName, target.ShardName, Math.Min(bytes / source.Bytes, 0.99)) { Weights = ByMemory }
            : null;
}
