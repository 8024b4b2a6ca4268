using System.Globalization;

namespace AkkaKv.Node.Health;

/// <summary>Explains why a shard waits after a loss of power, and what may be missing once it has resumed.</summary>
internal static class PowerLossHealthCheck
{
    public const string WaitsForDecision = "A majority has lost power and may lack its last writes, so the shard waits for your decision";
    public const string WaitsForOthers = "A majority has lost power, and the shard waits for its other data nodes";

    /// <summary>Nothing can bring the writes back, so the warning ends by itself. The metric and the log remain.</summary>
    private const long WarningSeconds = 24 * 3600;

    private const string AcceptLoss = "send a sentinel SENTINEL ACCEPT-DATA-LOSS with the shard's name. With DRYRUN it only prints the plan.";

    /// <summary>Describes a shard whose majority may have lost writes; null if a loss of power is not the only cause.</summary>
    /// <param name="shard">The shard that does not serve.</param>
    /// <param name="running">Its members that respond.</param>
    /// <param name="plan">The command that shows what accepting the loss would do.</param>
    public static HealthFinding? DescribeWait(ObservedShard shard, List<ObservedNode> running, string? plan)
    {
        var inDoubt = running.FindAll(node => node.Quorum is not ({ IsWhole: true } or { IsLoading: true }));
        if (!inDoubt.TrueForAll(node => node.Quorum is { HasLostPower: true }))
        {
            return null;
        }

        if (!inDoubt.TrueForAll(node => node.Quorum is { MayResume: true }))
        {
            return new("data_loss", ProblemSeverity.Down, WaitsForDecision,
                $"When all its nodes run, {AcceptLoss} "
                    + "With akkakv.replication.quorum.resume-after-power-loss = on at all of them, the shard goes on by itself.")
            {
                Commands = [plan],
            };
        }

        // A node with a damaged log seems to be loading for as long as its service manager restarts it.
        var back = running.Count(node => node.Quorum is { IsLoading: false });
        if (back < shard.Members.Count)
        {
            return new("data_loss", ProblemSeverity.Down, WaitsForOthers,
                "Start them with their files; the shard then goes on by itself. "
                    + $"If one is gone for good or its log is damaged, keep it stopped and {AcceptLoss}")
            {
                Subject = $"{back} of {shard.Members.Count} have loaded their files",
                Commands = [plan],
            };
        }

        return new("loading", ProblemSeverity.Down, "The data nodes compare their logs after a loss of power",
            "The shard goes on by itself. If this lasts, check the network between them.");
    }

    /// <summary>Warns of the shards that have recently resumed.</summary>
    public static IEnumerable<HealthFinding> Run(ObservedCluster cluster, long nowUnixMs) =>
        from shard in cluster.Shards
        let info = shard.Nodes.Select(node => node.Info).MaxBy(one => one.Integer("quorum_resumed_at") ?? 0)
        where (nowUnixMs / 1000) - info.Integer("quorum_resumed_at") < WarningSeconds
        let time = DateTimeOffset.FromUnixTimeSeconds(info.Integer("quorum_writes_missing_from") ?? 0)
        select new HealthFinding(
            "power_loss", ProblemSeverity.Warning, "The last writes before a loss of power may be missing, and transactions of that time may be torn",
            "Check what your applications wrote from that time on. With appendfsync always, nothing would be missing. This warning ends after a day.")
        {
            Shard = shard.Name,
            Subject = string.Create(CultureInfo.InvariantCulture, $"{shard.Name} (from {time:u})"),
        };
}
