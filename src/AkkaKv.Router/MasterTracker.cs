using AkkaKv.Cluster;

namespace AkkaKv.Router;

/// <summary>
/// Chooses a router's master from the reports that each sentinel sends about once a second. The report with the highest epoch wins. If no sentinel has repeated
/// that report for a while, a lower epoch is accepted, because sentinels that lost their state restart at epoch 0.
/// </summary>
public sealed class MasterTracker
{
    private long _reportedAt;

    /// <summary>The current master; null until a sentinel has named one.</summary>
    public MasterAddress? Current { get; private set; }

    /// <summary>Handles a sentinel's report of which node is the master. Returns whether <see cref="Current"/> has changed.</summary>
    /// <param name="named">The master that the sentinel reported.</param>
    /// <param name="now">The current time in monotonic milliseconds.</param>
    public bool OnReport(MasterAddress named, long now)
    {
        if (named.ConfigEpoch < Current?.ConfigEpoch && now - _reportedAt < MasterChanged.IgnoreOlderEpochsMs)
        {
            return false;
        }

        _reportedAt = now;
        if (named == Current)
        {
            return false;
        }

        Current = named;
        return true;
    }
}
