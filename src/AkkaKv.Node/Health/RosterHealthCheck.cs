namespace AkkaKv.Node.Health;

/// <summary>Words the status for a cluster of <c>akkakv start</c>, whose operator adds and removes machines instead of processes.</summary>
internal static class RosterHealthCheck
{
    private const int RedundantMin = 3;

    private const string Join = "Join machines with akkakv start --join until there are three.";

    /// <summary>Returns the findings that apply to the cluster's machines.</summary>
    public static List<HealthFinding> Adapt(List<HealthFinding> findings, ObservedCluster cluster)
    {
        if (cluster.Newest is not { Machines: > 0 and var machines } view)
        {
            return findings;
        }

        if (machines < RedundantMin)
        {
            findings.RemoveAll(finding => finding.Kind is "no_spare_sentinel" or "no_failover" or "single_zone");
            var headline = machines == 1 ? "One machine gives no redundancy"
                : view.Voters.Length == 1 ? "Two machines give no redundancy: only the first can serve"
                : "Two machines give no redundancy: both are needed";
            findings.InsertRange(0, cluster.Shards.Select(shard => new HealthFinding("too_few_machines", ProblemSeverity.Degraded, headline, Join)
            {
                Shard = shard.Name,
            }));
        }

        var running = cluster.Shards.Sum(shard => shard.Nodes.Count(node => node.IsResponding)) + view.Spares.Length;
        if (running < machines && findings.TrueForAll(finding => finding.Severity == ProblemSeverity.Warning))
        {
            findings.Add(new HealthFinding(
                "spare_down", ProblemSeverity.Warning, "A spare machine is down or restarting", "Start it again, or remove it with akkakv cluster remove.")
            {
                Subject = $"{running} of {machines} machines run",
            });
        }

        return findings.ConvertAll(finding => finding with
        {
            Advice = finding.Advice.Replace("akkakv node FILE", "akkakv start --data-dir DIR", StringComparison.Ordinal),
        });
    }

    /// <summary>A sentence about what the spare machines give; empty if there are none.</summary>
    public static string DescribeSpares(ObservedCluster cluster) => cluster.Newest is { Machines: > 0, Spares.Length: > 0 and var spares } view
        && spares < view.NodesPerShard
        ? $" {(spares == 1 ? "One machine is a spare" : $"{spares} machines are spares")}; {view.NodesPerShard - spares} more would add a shard."
        : "";
}
