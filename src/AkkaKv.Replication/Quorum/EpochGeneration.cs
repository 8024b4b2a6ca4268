namespace AkkaKv.Replication;

/// <summary>
/// Epochs come in generations. The sentinels begin the next one only when a user accepts a loss of data, so an epoch of a later generation proves that consent
/// to every node that sees it, however late. Sentinels that merely lost their state hand out no such epoch.
/// </summary>
public static class EpochGeneration
{
    /// <summary>How many epochs a generation has. The sentinels use the same number.</summary>
    public const long Length = 1_000_000_000;

    /// <summary>Whether a user accepted a loss of data between two epochs.</summary>
    public static bool IsLossAcceptedBetween(long earlier, long later) => later / Length > earlier / Length;
}
