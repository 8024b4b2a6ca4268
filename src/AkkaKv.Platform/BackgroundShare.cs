namespace AkkaKv.Platform;

/// <summary>
/// The time that background work is guaranteed on the keyspace's thread. Slices of a fixed length would starve behind slow commands, so work earns half as much
/// time as it has waited: a third of a saturated server.
/// </summary>
/// <remarks>Each scheduler also waits for the others. Their shares must add up to less than the whole, or their slices would keep growing.</remarks>
public static class BackgroundShare
{
    /// <summary>The length of a slice that has earned no more.</summary>
    public const long SliceNanoseconds = 500_000;

    // Well below every timeout of the cluster.
    private const long EarnedNanosecondsMax = 100_000_000;
    private const long PieceBytesMax = 16 * 1024 * 1024;

    /// <summary>The nanoseconds that work may run after it has waited for the given time.</summary>
    public static long EarnedBy(long waitedNanoseconds) => Math.Clamp(waitedNanoseconds / 2, 0, EarnedNanosecondsMax);

    /// <summary>The most bytes that a slice may produce, given the limit for one of the usual length.</summary>
    public static long BytesFor(long earnedNanoseconds, long usualBytes) =>
        Math.Clamp(usualBytes * earnedNanoseconds / SliceNanoseconds, usualBytes, PieceBytesMax);
}
