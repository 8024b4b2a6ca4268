namespace AkkaKv.Slots;

/// <summary>The fractions of a shard's memory and time at which the cluster acts. They must fit together, or slots would move back and forth.</summary>
public static class ShardThresholds
{
    /// <summary>From this fill on, a shard gives keys to an emptier one, and the cluster splits if it is as full on average.</summary>
    public const double Filling = 0.7;

    /// <summary>How much emptier a shard must be to get keys from one that is <see cref="Filling"/>.</summary>
    public const double FillGap = 0.1;

    /// <summary>A move for any other reason fills its target no further, unless the source stays fuller.</summary>
    public const double Comfortable = Filling - FillGap;

    /// <summary>The fill that a drain and a slowed bulk load stay below. The rest is for the writes during a move.</summary>
    public const double Full = 0.95;

    /// <summary>The fraction of its time from which a keyspace thread counts as busy.</summary>
    public const double Busy = 0.7;

    /// <summary>A larger shard takes too long to start, and to copy to a new member.</summary>
    public const long BytesMax = 25L << 30;

    private const double FillGapMin = 0.04;

    /// <summary>The <see cref="FillGap"/> for a fuller machine. It narrows, so that the others have little left when that one is full.</summary>
    public static double GapAt(double fill) => Math.Clamp(FillGap * (1 - fill) / (1 - Filling), FillGapMin, FillGap);

    /// <summary>The size above which a learned group is dissolved, because one slot cannot be divided between shards.</summary>
    public static long GroupBytesMax(long maxMemory) => (maxMemory > 0 ? Math.Min(maxMemory, BytesMax) : BytesMax) / 2;

    /// <summary>The size up to which a group is formed. It is far below <see cref="GroupBytesMax"/>, so that none is formed and dissolved in turn.</summary>
    public static long NewGroupBytesMax(long maxMemory) => GroupBytesMax(maxMemory) / 2;
}
