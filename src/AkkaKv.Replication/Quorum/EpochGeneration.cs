namespace AkkaKv.Replication;

/// <summary>
/// Master epochs are divided into fixed ranges, called generations. The sentinels jump to the next generation only when a user accepts a data loss, never
/// because they have merely lost their state. Any node that sees an epoch of a later generation, however late, therefore knows that a loss was accepted.
/// A master that resumes after a loss of power asks for the next generation too, because its configuration has accepted that loss.
/// </summary>
public static class EpochGeneration
{
    /// <summary>
    /// The number of epochs in one generation. The sentinels jump to the next generation of epochs when a user accepts a data loss, and they must use this same
    /// number.
    /// </summary>
    public const long Length = 1_000_000_000;

    /// <summary>The first epoch of the generation after that of the given epoch.</summary>
    public static long Next(long epoch) => ((epoch / Length) + 1) * Length;

    /// <summary>Whether a user accepted a data loss after the earlier of two master epochs and before the later one.</summary>
    public static bool IsLossAcceptedBetween(long earlier, long later) => later / Length > earlier / Length;
}
