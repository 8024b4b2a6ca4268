namespace AkkaKv.Node.Health;

/// <summary>Whether a shard serves, and whether it would survive the loss of its master.</summary>
internal sealed class ShardHealthCheck(ObservedShard shard, ObservedCluster cluster)
{
    public const string RepairDiskFirst = "First repair the disk of the data node that cannot write.";

    private const string LossAdvice = "Only if their data is gone for good, start empty nodes at their addresses and accept the loss. "
        + "SENTINEL ACCEPT-DATA-LOSS with the shard's name and DRYRUN prints the plan. "
        + "Without DRYRUN it LOSES the acknowledged writes that the remaining nodes lack. "
        + EmptyShardAdvice;

    private const string EmptyShardAdvice =
        "With automatic shards, if no node has its files, send each sentinel SENTINEL REMOVE with the shard's name, and restore a backup.";

    private ObservedNode Master => shard.Master;

    private string? LossPlan => HealthFinding.RedisCli(cluster.SentinelAddress, "sentinel", "accept-data-loss", shard.Name, "dryrun");

    /// <summary>A member that cannot write confirms nothing, which looks to its master like a broken link.</summary>
    private string? DiskAdvice => shard.Nodes.Any(node => node.CannotWrite && shard.IsMember(node)) ? RepairDiskFirst : null;

    public IEnumerable<HealthFinding> Run() =>
        from finding in new[] { FindOutage() ?? FindLowRedundancy(), FindFailedElections(), FindMissingQuorum() }.OfType<HealthFinding>()
        select finding with { Shard = shard.Name, Subject = finding.Subject is { } detail ? $"{shard.Name} ({detail})" : shard.Name };

    /// <summary>Finds the most fundamental reason why the shard refuses clients, by checking root causes before their consequences.</summary>
    private HealthFinding? FindOutage()
    {
        if (Master.Outlook.RefusesLogin)
        {
            return new("master_unknown", ProblemSeverity.Down, "The sentinels cannot watch the master", "Correct their login first.");
        }

        if (shard is { IsWatched: true, HasQuorum: true } && FindLostMajority() is { } lost)
        {
            return lost;
        }

        if (Master.State == ProcessState.Down || Master.Info["role"] == "slave")
        {
            return DescribeLostMaster();
        }

        if (Master.IsLoading)
        {
            return new("loading", ProblemSeverity.Down, "The master is loading its data, or waits to hear from the sentinels", "It serves when it is done.");
        }

        if (Master.IsFenced)
        {
            return new("no_lease", ProblemSeverity.Down, "The master has no lease and refuses writes",
                "It must reach the cluster port of a majority of the sentinels, with the same cluster.secret. "
                    + "Also check whether the sentinels' disks are full or very slow.");
        }

        if (shard.Present < shard.Majority || Master.Info["quorum_serving"] == "0" || Master.IsCutOff)
        {
            return new("no_majority", ProblemSeverity.Down, "The master is not confirmed by a majority of its data nodes",
                DiskAdvice ?? "If this lasts, check the network between them, and replication.master-password.")
            {
                Commands = [HealthFinding.RedisCli(Master.Address, "info", "replication")],
            };
        }

        return Master.Info.Integer("min_slaves_good_slaves") < Master.MinReplicas
            ? new("too_few_replicas", ProblemSeverity.Down, "The master refuses writes because of min-replicas-to-write", "Start its replicas.")
            : null;
    }

    private HealthFinding? FindLostMajority()
    {
        // There is no problem if the master is serving and connected to a majority of its quorum, even if the sentinels cannot reach its replicas.
        if (Master.Info["quorum_serving"] == "1" && shard.Present >= shard.Majority)
        {
            return null;
        }

        var running = shard.Nodes.Where(node => node.IsResponding && shard.IsMember(node)).ToList();
        if (running.Count < shard.Majority)
        {
            return new("no_majority", ProblemSeverity.Down, "Fewer than a majority of the data nodes are running",
                $"Start the missing nodes with their files. {LossAdvice}")
            {
                Subject = $"{running.Count} of {shard.Members.Count}",
                Commands = [LossPlan],
            };
        }

        // Do not report data loss while the master is serving, because it brings the other quorum members up to date. A node that is still loading counts as
        // having all writes, because it may turn out to have them.
        var whole = running.Count(node => node.Quorum is { IsWhole: true } or { IsLoading: true });
        if (!shard.Outlook.HasPast || whole >= shard.Majority || Master.Info["quorum_serving"] == "1")
        {
            return null;
        }

        if (PowerLossHealthCheck.DescribeWait(shard, running, LossPlan) is { } wait)
        {
            return wait;
        }

        return new("data_loss", ProblemSeverity.Down, "A majority may have lost writes, so the shard waits for your decision",
            $"First start every node that still has its files. {LossAdvice}")
        {
            Commands = [LossPlan],
        };
    }

    private HealthFinding DescribeLostMaster() =>
        !shard.IsWatched ? new(
            "master_down", ProblemSeverity.Down, "This replica has no link to its master",
            "Start the master, or check the network and replication.master-password.")
        : cluster.CountSpareVotes(shard) < 0
            ? new("master_down", ProblemSeverity.Down, "The master is down, and too few sentinels run to replace it", "Start the master or the sentinels.")
        : shard.Nodes.Any(node => !node.IsMaster && node.IsResponding && (shard.HasQuorum || node.Outlook.IsPromotable || !shard.IsDetailed))
            ? new("master_down", ProblemSeverity.Down, "The master is down or does not answer",
                "The sentinels replace it after down-after. If they do not, their logs say why.")
        : new("master_down", ProblemSeverity.Down, "The master is down, and no replica can take over",
            $"Start the shard's nodes with their files. {EmptyShardAdvice}");

    private HealthFinding? FindLowRedundancy()
    {
        if (Master.ServesWithoutLease)
        {
            return new("no_lease", ProblemSeverity.Degraded, "The master has no lease, and serves only while its replicas stay connected",
                "Restart no data node. Start the sentinels, or check the network to their cluster port.");
        }

        if (!shard.IsWatched || !shard.IsDetailed)
        {
            return null;
        }

        if (!shard.SurvivesAnyOne())
        {
            return shard.HasQuorum ? DescribeDegradedQuorum() : DescribeMissingReplica();
        }

        if (!shard.KeepsMinReplicasWithoutAnyOne())
        {
            return new("too_few_replicas", ProblemSeverity.Degraded, "The loss of one more data node would stop writes because of min-replicas-to-write",
                "Run more replicas, or lower it on all nodes of the shard.");
        }

        if (shard.Present <= shard.Majority)
        {
            return new("no_failover", ProblemSeverity.Degraded, "The master reaches only a bare majority of its data nodes",
                DiskAdvice ?? "Check the network between them.");
        }

        // Report a problem if enough sentinels are running but one of them says that a failover would not get enough votes. This happens, for example, when
        // they all answer this node but cannot reach each other.
        return shard.Outlook.QuorumProblem.Length > 0 && cluster.CountSpareVotes(shard) >= 0
            ? new("no_failover", ProblemSeverity.Degraded, "The sentinels say that they could not replace the master",
                "Check the network between them. The command shows their reason.")
            {
                Commands = [HealthFinding.RedisCli(cluster.SentinelAddress, "sentinel", "ckquorum", shard.Name)],
            }
            : null;
    }

    private HealthFinding DescribeDegradedQuorum() => new(
        "no_failover", ProblemSeverity.Degraded, "The loss of one more data node would stop a shard",
        shard.Members.Count > shard.Majority ? DiskAdvice ?? "Stop no other node there until all are back."
        : cluster.Newest is { NodesPerShard: > 2 }
            ? "Stop no node there. If akkakv cluster plan SENTINEL shows a repair of the zones, wait for it; otherwise start another data node."
        : "Add nodes to replication.quorum.nodes until there are three.");

    private HealthFinding DescribeMissingReplica() =>
        new("no_promotable_replica", ProblemSeverity.Degraded, "No replica could take over from the master", "Run a replica whose replica-priority is not 0.")
        {
            Commands =
            [HealthFinding.RedisCli(
                shard.Nodes.FirstOrDefault(node => node.Info["slave_priority"] == "0")?.Address, "config", "set", "replica-priority", "100")],
        };

    private HealthFinding? FindFailedElections()
    {
        var failed = (
            from view in cluster.Views
            from master in view.Masters
            where master.Name == shard.Name && Master.State == ProcessState.Down
            from attempt in master.Failovers
            where attempt.Epoch > shard.Outlook.Epoch && attempt.Outcome != FailoverHistory.Switched
            orderby attempt.Epoch descending
            select (view.Self.Address, attempt.Outcome)).ToList();
        return failed.Count < 2 ? null : new(
            "elections_failing", ProblemSeverity.Degraded, "Attempts to replace the master keep failing",
            "The sentinels keep trying. Fix the shard's other problems.")
        {
            Subject = $"{failed.Count} times, last {failed[0].Outcome}",
            Commands = [HealthFinding.RedisCli(failed[0].Address, "sentinel", "timeline", shard.Name)],
        };
    }

    private HealthFinding? FindMissingQuorum() => shard is { IsWatched: true, IsDetailed: true, HasQuorum: false, Master.State: ProcessState.Ok }
        ? new("no_quorum", ProblemSeverity.Warning, "Replication is asynchronous, so a failover can lose the latest writes",
            "To lose none, set replication.quorum.nodes on three data nodes.")
        : null;
}
