using AkkaKv.Client;
using AkkaKv.Platform;

namespace AkkaKv.Node.Health;

/// <summary>
/// Evaluates the reports of the nodes and sentinels into the cluster status shown by the status page, the metrics and <c>akkakv status</c>. The worst problem
/// determines the health level, and missing information counts as a problem.
/// </summary>
internal static class ClusterStatusBuilder
{
    public static ClusterStatus Of(HealthCheckInput facts)
    {
        var cluster = new ObservedCluster(facts);
        var (check, zones) = (new ClusterHealthCheck(facts, cluster), new ZoneHealthCheck(cluster));
        List<HealthFinding> findings = [.. check.Run(), .. cluster.Shards.SelectMany(shard => Check(shard, cluster)), .. zones.Run()];
        findings.AddRange(ClockHealthCheck.Run(facts.Views));
        findings = findings.ConvertAll(check.Reconcile);
        findings.AddRange(check.CheckOwn(isDown: HealthOf(findings) == HealthLevel.Down));
        findings.AddRange(PowerLossHealthCheck.Run(cluster, facts.NowUnixMs));
        findings.AddRange(CredentialHealthCheck.FindOpenRotation(facts));
        findings = RosterHealthCheck.Adapt(findings, cluster);
        var backup = BackupHealthCheck.Run(facts, cluster, findings);
        var standby = StandbyHealthCheck.Run(facts, cluster, findings);

        // A shard's health comes from its own findings, before one problem of the machines stands for those of several shards.
        var byShard = findings.ToLookup(finding => finding.Shard);
        findings = MachineAdvice.Adapt(findings, cluster);
        var problems = HealthFinding.Group(findings);
        ShardStatus[] shards = [.. cluster.Shards.Select(shard => shard.Describe(HealthOf(byShard[shard.Name]), zones))];
        var level = cluster.Views.Where(view => view.FeatureLevel > 0).MaxBy(view => (view.FeatureLevel, view.FeatureLevelObstacle is not null));
        return new ClusterStatus(
            HealthOf(findings), Summarize(problems, shards, zones.Zones.Length, cluster), facts.Name, Product.Version, facts.NowUnixMs, problems,
            cluster.Newest is null && facts.ExpectsSentinels
                ? SizeAndLoadFigures.Unknown
                : WithoutAskers(Sum([.. shards.Where((shard, index) => shard.Keys is not null || cluster.Shards[index].IsInUse)]), facts),
            zones.Zones,
            shards,
            [.. (cluster.Newest?.Spares ?? []).Select(spare => new SpareNodeStatus(spare.Address, zones.Of(spare)))],
            [.. cluster.Sentinels.Select(
                one => new SentinelStatus(one.Process.Name, one.Process.Address, zones.Of(one), one.IsUp ? ProcessState.Ok : ProcessState.Down))],
            [.. (cluster.Newest?.Moves ?? []).Select(move => new MoveStatus(move.From, move.To, ObservedShard.ParseSlots(move.Slots)))],
            FailoverHistory.Failovers(facts),
            FailoverHistory.Events(facts),
            facts.Own.Data is { } data ? Describe(new ParsedInfoReply(data.Info)) : null)
        {
            FeatureLevel = level?.FeatureLevel,
            FeatureLevelObstacle = level?.FeatureLevelObstacle,
            CatalogVersion = cluster.Views.Where(view => view.CatalogVersion > 0).Max(view => (long?)view.CatalogVersion),
            Room = cluster.Newest?.Room,
            Protected = ProtectedKeysHealthCheck.DescribeRules(cluster),
            Feeds = FeedHealthCheck.DescribeFeeds(cluster),
            Backup = backup,
            Standby = standby,
            CatalogLaggingNodes = cluster.CatalogLaggards.Count(),
            HasRoster = cluster.HasRoster,
            Machines = [.. cluster.Machines.Select(machine => machine.Describe())],
            CompletedMoves = [.. cluster.Shards.SelectMany(shard => shard.Nodes.SelectMany(node => node.CompletedMoves(shard.Name)))],
        };
    }

    /// <summary>
    /// Runs the health checks of a shard and its nodes. A shard without slots serves no clients, so its outage makes the cluster only degraded, not down.
    /// Machines form and dissolve such shards by themselves, so there it is only a warning until slots move to it. That stands for its copies too.
    /// </summary>
    private static IEnumerable<HealthFinding> Check(ObservedShard shard, ObservedCluster cluster)
    {
        var isUnused = cluster.HasRoster && !cluster.Views.Any(view => view.Moves.Any(move => move.To == shard.Name));
        return
            from finding in shard.Nodes.SelectMany(node => new DataNodeHealthCheck(node, shard, cluster).Run())
                .Concat(new ShardHealthCheck(shard, cluster).Run()).Concat(ProtectedKeysHealthCheck.Run(shard)).Concat(FeedHealthCheck.Run(shard))
            let isOfChange = isUnused && finding.Kind
                is "node_down" or "node_silent" or "node_empty" or "node_syncing" or "link_down" or "no_failover" or "no_promotable_replica" or "no_quorum"
            select shard.IsInUse || (finding.Severity != ProblemSeverity.Down && !isOfChange) ? finding : new HealthFinding(
                "empty_shard", isUnused ? ProblemSeverity.Warning : ProblemSeverity.Degraded, "A shard without slots does not serve",
                "Wait if it is joining. If you have drained and stopped it, send each sentinel SENTINEL REMOVE with its name.")
            {
                Shard = shard.Name,
                Subject = shard.Name,
            };
    }

    private static HealthLevel HealthOf(IEnumerable<HealthFinding> findings) =>
        (HealthLevel)findings.Select(finding => finding.Severity).DefaultIfEmpty().Max();

    private static string Summarize(HealthProblem[] problems, ShardStatus[] shards, int zones, ObservedCluster cluster)
    {
        var serving = shards.Length switch
        {
            1 => cluster.HasRoster ? "The cluster serves" : "The master serves",
            2 => "Both shards serve",
            var count => $"All {count} shards serve",
        };
        if (problems is not [{ Severity: not ProblemSeverity.Warning } worst, ..])
        {
            var part = cluster.Newest is { Machines: > 0 } ? "machine" : "process";
            return $"{serving}, and would survive the loss of any one {part}{(zones > 1 ? " or zone" : "")}.{RosterHealthCheck.DescribeSpares(cluster)}";
        }

        var down = shards.Count(shard => shard.Health == HealthLevel.Down);
        var reason = char.ToLowerInvariant(worst.Headline[0]) + worst.Headline[1..];
        return down > 0 && shards.Length > 1 ? $"{down} of {shards.Length} shards {(down == 1 ? "is" : "are")} down: {reason}."
            : worst.Severity == ProblemSeverity.Down || shards.Length == 0 || worst.Kind == "unknown" ? $"{worst.Headline}."
            : $"{serving}, but {reason}.";
    }

    /// <summary>
    /// Adds up the size and load of all shards. A sum is unknown if any of its parts is. The total memory limit is 0 (none) if any master has no limit.
    /// </summary>
    private static SizeAndLoadFigures Sum(ShardStatus[] shards)
    {
        var requests = Total(shard => shard.RequestsPerSecond);
        var latency = requests > 0
            ? Total(shard => shard.LatencyUs * shard.RequestsPerSecond) / requests
            : Total(shard => shard.LatencyUs) / Math.Max(1, shards.Length);
        var limit = shards.Any(shard => shard.MaxMemoryBytes == 0) ? 0 : Total(shard => shard.MaxMemoryBytes);
        return new SizeAndLoadFigures(Total(shard => shard.Keys), Total(shard => shard.MemoryBytes), limit, requests, latency, Total(shard => shard.Clients));

        long? Total(Func<ShardStatus, long?> figure) => shards.Length == 0 ? null : shards.Select(figure).Aggregate((sum, part) => sum + part);
    }

    /// <summary>At a router, <c>akkakv status</c> is a client itself.</summary>
    private static SizeAndLoadFigures WithoutAskers(SizeAndLoadFigures totals, HealthCheckInput facts) =>
        totals.Clients is { } clients ? totals with { Clients = Math.Max(0, clients - (facts.Own.Router?.Statistics.StatusClients ?? 0)) } : totals;

    private static ProcessStatus Describe(ParsedInfoReply info)
    {
        var (keys, memory, maxMemory, requests, _, clients) = ObservedNode.FiguresOf(info);
        return new ProcessStatus(keys, memory, maxMemory, requests, clients, (long)info.Number("keyspace_hits"), (long)info.Number("keyspace_misses"),
            (long)info.Number("uptime_in_seconds"));
    }
}
