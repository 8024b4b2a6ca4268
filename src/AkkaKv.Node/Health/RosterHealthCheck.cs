namespace AkkaKv.Node.Health;

/// <summary>Judges the number of machines in a cluster of <c>akkakv start</c>.</summary>
internal static class RosterHealthCheck
{
    private const int RedundantMin = 3;

    /// <summary>With fewer than three machines, replaces the findings about redundancy by their cause.</summary>
    public static List<HealthFinding> Adapt(List<HealthFinding> findings, ObservedCluster cluster)
    {
        if (cluster.Machines is not { Count: > 0 and < RedundantMin } machines)
        {
            return findings;
        }

        var headline = machines.Count == 1 ? "One machine gives no redundancy"
            : machines.Count(machine => machine.Outlook.IsVoter) == 1 ? "Two machines give no redundancy: only the first can serve"
            : "Two machines give no redundancy: both are needed";
        var tooFew = new HealthFinding(
            "too_few_machines", ProblemSeverity.Degraded, headline,
            "Join machines until there are three. Run the command on each new one, with its address and a copy of the file join-token.")
        {
            Commands = [MachineCommands.Join(cluster)],
        };
        return
        [
            .. cluster.Shards.Select(shard => tooFew with { Shard = shard.Name }),
            .. findings.Where(finding => finding.Kind is not ("no_spare_sentinel" or "no_failover" or "single_zone")),
        ];
    }

    /// <summary>A sentence about what the spare machines give; empty if there are none, or the lines about room say it.</summary>
    public static string DescribeSpares(ObservedCluster cluster) => cluster.Newest is { Machines: > 0, Spares.Length: > 0 and var spares } view
        && view.Room is null && spares < view.NodesPerShard
        ? $" {(spares == 1 ? "One machine is a spare" : $"{spares} machines are spares")}; {view.NodesPerShard - spares} more would add a shard."
        : "";
}
