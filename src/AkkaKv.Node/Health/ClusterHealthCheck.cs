using AkkaKv.Node.Operations;
using AkkaKv.Slots;

namespace AkkaKv.Node.Health;

/// <summary>Finds problems with the sentinels, the slot map, and the process that answers the status request.</summary>
internal sealed class ClusterHealthCheck(HealthCheckInput facts, ObservedCluster cluster)
{
    private const string StartSentinels = "Start the sentinels (akkakv node FILE). If they run, check the network to their cluster port, and cluster.secret.";

    private bool RouterWrites => facts.Own.Router is { IsReady: true, Survey.TakeWrites: true };

    public IEnumerable<HealthFinding> Run() => cluster.Newest is { } view
        ? [.. FindMissingSlots(view), .. FindMissingVotes(), .. CheckSentinels(), .. CheckCatalog()]
        : [DescribeNoSentinel() with { Shard = cluster.Shards.Count > 0 ? cluster.Shards[0].Name : null }];

    /// <summary>
    /// Replaces an outage that the sentinels report if every master has just told this router that it takes writes. The sentinels' view is then the older one,
    /// as it is for a moment after their start or a failover.
    /// </summary>
    public HealthFinding Reconcile(HealthFinding finding) => RouterWrites && facts.Own.Router is { Survey.IsPending: false }
        && finding is { Severity: ProblemSeverity.Down, Kind: "master_down" or "loading" or "no_lease" or "no_majority" or "no_shard" }
        && !cluster.Shards.Any(shard => shard.Name == finding.Shard && shard.Master.IsCutOff)
        ? new("sentinels_behind", ProblemSeverity.Degraded, "The sentinels have yet to see that the masters take writes",
            "This ends by itself. If it lasts, check the network from the sentinels to the data nodes.")
        {
            Shard = finding.Shard,
        }
        : finding;

    /// <summary>Runs the health checks on the local process, which is answering the status request.</summary>
    /// <param name="isDown">Whether a cluster outage has already been found. If so, a router's failure to reach the masters is not reported separately.</param>
    public IEnumerable<HealthFinding> CheckOwn(bool isDown)
    {
        var own = facts.Own;
        if (own.Silent != Settings.RoleSet.None)
        {
            yield return new(
                "node_silent", cluster.Newest is null ? ProblemSeverity.Down : ProblemSeverity.Degraded, "This process is starting, or is blocked by a script",
                "Ask again.")
            { Subject = facts.Name };
        }

        if (own is { Router.IsReady: false, IsStopping: false } && !isDown)
        {
            yield return new("router_cut_off", ProblemSeverity.Down, "This router reaches no master that serves",
                "Check the masters, the network to them, and the certificates.")
            { Subject = facts.Name };
        }
        else if (own is { Router.Survey.Unreached: > 0, IsStopping: false } && !isDown)
        {
            yield return new("router_cut_off", ProblemSeverity.Down, "This router does not reach all masters",
                "Check the network to them, and the certificates.")
            { Subject = facts.Name };
        }

        if (own is not { Data: null, Sentinel: null })
        {
            yield break;
        }

        foreach (var finding in CredentialHealthCheck.Run(CredentialOutlook.Of(own.Tls, own.HasSecretReloadFailed, facts.NowUnixMs), facts.Name))
        {
            yield return finding;
        }
    }

    private HealthFinding DescribeNoSentinel()
    {
        if (facts.AwaitsCluster)
        {
            return new(
                "no_shard", ProblemSeverity.Down, "This node is not part of a cluster yet", "Run redis-cli --cluster create with all nodes, or add-node.");
        }

        if (!facts.ExpectsSentinels)
        {
            return new("no_failover", ProblemSeverity.Degraded, "This process knows no sentinels, so a failed master may not be replaced",
                "If sentinels watch the master, ask one of them. If not, add replicas and three sentinels.");
        }

        var serves = RouterWrites || cluster.Shards.Any(shard => shard.Master.Info["write_lease"] == "held" || shard.Master.ServesWithoutLease);
        return serves
            ? new("no_sentinel", ProblemSeverity.Degraded, "No sentinel answers, so the state of the cluster is unknown",
                $"{StartSentinels} Restart no data node until then.")
            : new("no_sentinel", ProblemSeverity.Down, "No sentinel answers, and no master is known to take writes", StartSentinels);
    }

    private IEnumerable<HealthFinding> FindMissingSlots(SentinelOutlook view)
    {
        var missing = KeySlot.Count - cluster.Shards.SelectMany(shard => shard.Slots ?? []).Sum(range => range[1] - range[0] + 1);
        if (view is { MapVersion: 0, NodesPerShard: > 0 } && cluster.Shards.Count == 0)
        {
            yield return new("no_shard", ProblemSeverity.Down, "The cluster has no shard yet",
                "Start all sentinels and enough data nodes, with the same cluster.seeds and cluster.secret.")
            {
                Subject = $"{view.Spares.Length} of {view.NodesPerShard} data nodes running",
            };
        }
        else if (view is { HasShards: true, MapVersion: 0 } && RouterWrites)
        {
            yield return new("no_slot_map", ProblemSeverity.Degraded, "The sentinels have just started, and have yet to confirm the slot map",
                "This ends by itself once a majority of them runs.");
        }
        else if (view is { HasShards: true, MapVersion: 0 })
        {
            foreach (var shard in cluster.Shards.DefaultIfEmpty())
            {
                yield return new("no_slot_map", ProblemSeverity.Down, "The cluster waits for its slot map",
                    "Start all sentinels and data nodes. The sentinels' logs say which are missing.")
                { Shard = shard?.Name };
            }
        }
        else if (view.HasShards && missing > 0)
        {
            yield return new("slots_unassigned", ProblemSeverity.Down, "Some slots have no shard that the sentinels watch",
                "Start that shard's nodes with their files. Replacement nodes start WITHOUT its keys. "
                    + "If you have just removed the shard, wait until spares have taken its slots, and then restore a backup.")
            {
                Subject = $"{missing} of {KeySlot.Count}",
            };
        }
        else if (cluster.Shards.Count == 0)
        {
            yield return new("no_shard", ProblemSeverity.Down, "The sentinels watch no master", "Name one in sentinel.masters, or with SENTINEL MONITOR.");
        }
    }

    private IEnumerable<HealthFinding> FindMissingVotes()
    {
        foreach (var shard in cluster.Shards)
        {
            var (voters, spare) = (cluster.VotersOf(shard), cluster.CountSpareVotes(shard));
            var running = voters.Count(voter => voter.IsUp);
            var advice = running < voters.Count ? "Bring the missing sentinels back." : "Run at least three sentinels, with a quorum below their number.";
            HealthFinding? finding = spare switch
            {
                < 0 => new("no_sentinel_majority", shard.Master.IsFenced && !RouterWrites ? ProblemSeverity.Down : ProblemSeverity.Degraded,
                    "Too few sentinels run", advice),
                0 => new("no_spare_sentinel", ProblemSeverity.Degraded, "The loss of one more sentinel would leave too few", advice),
                _ => null,
            };
            if (finding is not null)
            {
                yield return finding with { Shard = shard.Name, Subject = $"{running} of {voters.Count} are up, {running - spare} needed" };
            }

            if (!shard.IsDetailed)
            {
                yield return new("unknown", ProblemSeverity.Degraded, "The sentinels run an earlier release, which does not report enough for a full status",
                    "Upgrade them.")
                { Shard = shard.Name };
            }
        }
    }

    private IEnumerable<HealthFinding> CheckSentinels()
    {
        var hasDeclared = cluster.Sentinels.Any(sentinel => sentinel.IsDeclared);
        foreach (var (process, _, isDeclared) in cluster.Sentinels.Where(sentinel => !sentinel.IsUp))
        {
            yield return new("sentinel_down", isDeclared || !hasDeclared ? ProblemSeverity.Degraded : ProblemSeverity.Warning, "A sentinel is down",
                "Start it again (akkakv node FILE), or check the network and cluster.secret.")
            {
                Subject = process.Name,
                Process = process.Name,
                Commands = [HealthFinding.Kubectl(process.Address, "describe pod")],
            };
        }

        foreach (var view in cluster.Views)
        {
            foreach (var finding in CheckSentinel(view))
            {
                yield return finding with { Subject = view.Self.Name };
            }

            foreach (var finding in CredentialHealthCheck.Run(view.Credentials, view.Self.Name))
            {
                yield return finding;
            }
        }
    }

    private IEnumerable<HealthFinding> CheckCatalog() => cluster.CatalogLaggards.Select(address => new HealthFinding(
        "catalog_lagging", ProblemSeverity.Warning, "A data node has not applied or stored the newest users, settings and functions",
        "Check its disk and its log. It catches up by itself.")
    { Subject = address, Process = address });

    private IEnumerable<HealthFinding> CheckSentinel(SentinelOutlook view)
    {
        var well = cluster.Shards.SelectMany(shard => shard.Nodes).Where(node => node.State == ProcessState.Ok).Select(node => node.Address).ToHashSet();
        var unseen = view.Masters.SelectMany(master => master.Nodes)
            .Where(node => (node.RefusesLogin || node.State == "down") && well.Contains(node.Address)).ToList();
        if (unseen.Exists(node => node.RefusesLogin))
        {
            yield return new("login_refused", ProblemSeverity.Degraded, "Data nodes refuse the login of a sentinel",
                "Give it their password in sentinel.master-defaults.password.");
        }
        else if (unseen.Count > 0)
        {
            yield return new(
                "sentinel_cut_off", ProblemSeverity.Degraded, "A sentinel does not reach data nodes that the others reach",
                "Check its network and its certificates.");
        }

        if (view.CannotWrite)
        {
            yield return new("sentinel_cannot_write", ProblemSeverity.Degraded, "A sentinel cannot write its files, and takes no part in failovers or changes",
                "Check its disk and its log.");
        }

        if (view.IsInTilt)
        {
            yield return new("sentinel_tilt", ProblemSeverity.Degraded, "A sentinel was stalled, and starts no failover for now (TILT)",
                "This ends by itself. If it recurs, give the sentinel more processor time.");
        }

        if (view.IsBalancePaused)
        {
            yield return new(
                "balance_paused", ProblemSeverity.Warning, "Balancing is paused, so new shards get no slots", "Resume it, unless you move slots by hand.")
            {
                Commands = [$"akkakv cluster resume {HealthFinding.Quote(cluster.SentinelAddress ?? view.Self.Address)}"],
            };
        }
    }
}
