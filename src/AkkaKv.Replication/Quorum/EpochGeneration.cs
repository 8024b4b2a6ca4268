namespace AkkaKv.Replication;

/// <summary>
/// Master epochs are divided into fixed ranges, called generations. The sentinels jump to the next range only when a user accepts a loss of data, so an epoch
/// of a later generation proves that consent to every node that sees it, however late. Sentinels that merely lost their state grant no such epoch.
/// </summary>
public static class EpochGeneration
{
    /// <summary>
    /// The number of epochs in one generation. The sentinels jump to the next generation of epochs when a user accepts a data loss, and they must use this same
    /// number.
    /// </summary>
    public const long Length = 1_000_000_000;

    /// <summary>Whether a user accepted a loss of data between two epochs.</summary>
    public static bool IsLossAcceptedBetween(long earlier, long later) => later / Length > earlier / Length;
}
