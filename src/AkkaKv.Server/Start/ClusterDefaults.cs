using AkkaKv.Settings;

namespace AkkaKv.Server.Start;

/// <summary>The settings that are on in a new cluster, and that the last release refuses. A machine that joins takes them from its cluster.</summary>
/// <param name="ResumesAfterPowerLoss">The value of <c>replication.quorum.resume-after-power-loss</c>.</param>
/// <param name="SplitsOnNeed">The value of <c>sentinel.split-on-need</c>.</param>
internal sealed record ClusterDefaults(bool ResumesAfterPowerLoss, bool SplitsOnNeed)
{
    /// <summary>A founder that holds the feature level must remain able to run the last release.</summary>
    public static ClusterDefaults OfFounder(NodeSettings settings) => new(!settings.Sentinel.HoldsFeatureLevel, !settings.Sentinel.HoldsFeatureLevel);
}
