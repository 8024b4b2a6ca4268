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

        string[] dataNodes = [.. cluster.Shards.SelectMany(shard => shard.Nodes).Select(node => HealthFinding.RedisCli(node.Address)).OfType<string>()];
        return findings.ConvertAll(finding => WithCertificate(Reword(finding), dataNodes));
    }

    /// <summary>A sentence about what the spare machines give; empty if there are none.</summary>
    public static string DescribeSpares(ObservedCluster cluster) => cluster.Newest is { Machines: > 0, Spares.Length: > 0 and var spares } view
        && spares < view.NodesPerShard
        ? $" {(spares == 1 ? "One machine is a spare" : $"{spares} machines are spares")}; {view.NodesPerShard - spares} more would add a shard."
        : "";

    private static HealthFinding Reword(HealthFinding finding) => finding switch
    {
        { Kind: "node_down", Headline: DataNodeHealthCheck.Down or DataNodeHealthCheck.OutsiderDown } or { Kind: "sentinel_down" } => finding with
        {
            Advice = "Start its machine again (akkakv start --data-dir DIR), or check the network. "
                + "If the machine is gone for good, run akkakv cluster remove, and join another.",
            Commands = [],
        },
        { Kind: "single_zone" or "sentinel_zone_risk" } => finding with
        {
            Advice = "Run equally many machines in three zones, and name these with --zone. The voters then spread by themselves.",
        },
        _ => finding with { Advice = finding.Advice.Replace("akkakv node FILE", "akkakv start --data-dir DIR", StringComparison.Ordinal) },
    };

    /// <summary>A machine's data node admits only the cluster's certificates.</summary>
    private static HealthFinding WithCertificate(HealthFinding finding, string[] dataNodes)
    {
        string?[] commands = [.. finding.Commands.Select(command => command is not null
            && Array.Find(dataNodes, start => command.StartsWith(start, StringComparison.Ordinal)) is { } start
            ? command.Insert(start.Length, "--tls --cacert ca.crt --cert node.crt --key node.key ")
            : command)];
        return commands.SequenceEqual(finding.Commands)
            ? finding
            : finding with { Commands = commands, Advice = $"{finding.Advice} Run it in a machine's directory." };
    }
}
