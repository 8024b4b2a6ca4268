using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Checks;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Disks;
using AkkaKv.Simulation.Failures;

namespace AkkaKv.Simulation.Operators;

/// <summary>Follows the manual's steps for a shard whose majority has lost data.</summary>
internal sealed class DataLossRecoveryProcedure(ClusterSimulation world, ConvergenceChecker convergence)
{
    private const long AttemptMs = 15_000;

    private bool _hasRemovedShard;

    /// <summary>Runs the data loss recovery procedure. Returns null if the cluster recovers, or a description of what is still wrong at the timeout.</summary>
    public string? Run(long timeoutMs)
    {
        world.Count("accept-data-loss");
        world.Workload.AllowLoss();
        var accepted = new DataLossPromotionChecker(world);
        accepted.Prepare();
        string? missing;
        var endMs = world.Queue.NowMs + timeoutMs;
        do
        {
            // A node with damaged files exits at every start until it learns that another quorum member has all the data. Repair its files if possible, and
            // otherwise wipe the node.
            foreach (var node in world.DataHosts.Where(node => node is { IsServing: false, FailedStarts: > 2 }))
            {
                if (!AofIncrementRepair.TryTruncate(world, node))
                {
                    Empty(node);
                }
            }
            StartNewNodes();
            ReplaceMissingMembers();
            AcceptLosses();
            missing = convergence.Await(AttemptMs);
        }
        while (missing is not null && world.Queue.NowMs < endMs);

        world.Workload.EndLoss();
        if (missing is null)
        {
            accepted.Check();
        }

        return missing;
    }

    /// <summary>
    /// Empties a data node's directory. A sentinel in the same process keeps its state file, because if a majority of sentinels forgot their votes, they could
    /// elect two leaders in one epoch.
    /// </summary>
    private void Empty(SimulatedHost node)
    {
        node.Kill();
        if (!node.HasSentinel)
        {
            node.Wipe();
            return;
        }

        world.Trace.Note(node.Name, "has its data files moved away");
        node.Disk.Restore(new DiskSnapshot([], []), path => FileFaults.IsDataFile(path) || path == $"{node.Directory}/quorum.json");
        node.NoteRepair();
    }

    private void AcceptLosses()
    {
        var sentinel = world.Random.Pick([.. world.SentinelHosts.Where(host => !world.Options.HasRoster || (host.IsWanted && MayVote(host)))]);
        world.Cli.Ask(sentinel, SimulatedClusterTopology.SentinelPort, ["SENTINEL", "MASTERS"], masters =>
        {
            // A machine's sentinel lists a router too.
            foreach (var master in (masters?.Items ?? []).Where(master => master.Field("port") != $"{SimulatedClusterTopology.RouterPort}"))
            {
                if (world.Monitoring.InfoAt(AddressOf(master)) is not { IsMaster: true, IsAtWork: true })
                {
                    world.Cli.Order(sentinel, SimulatedClusterTopology.SentinelPort, ["SENTINEL", "ACCEPT-DATA-LOSS", master[1].Text]);
                }

                if (world.Options.Layout == DataNodeLayout.FoundShards && HasNoShard(AddressOf(master)))
                {
                    RemoveIfEmpty(sentinel, master[1].Text);
                }
            }
        });
    }

    /// <summary>
    /// If a shard was removed and there are too few spare nodes to recreate it, restarts the permanently stopped data nodes with empty disks.
    /// </summary>
    private void StartNewNodes()
    {
        if (!_hasRemovedShard || !world.Monitoring.UnservedShards.Any() || world.DataHosts.Count(world.Monitoring.IsSpare) >= world.Options.NodesPerShard)
        {
            return;
        }

        world.Hosts.Where(IsRemoved).ToList().ForEach(StartEmpty);
    }

    /// <summary>
    /// If a shard has no majority because members were stopped permanently, starts empty nodes at their addresses. All running data nodes are checked, because
    /// the shard's last node may be one that is waiting to leave it.
    /// </summary>
    private void ReplaceMissingMembers()
    {
        foreach (var quorum in world.Hosts.Where(host => host is { HasData: true, Process: not null }).SelectMany(host => host.Copies)
            .Select(node => world.Monitoring.InfoAt(node)?.Quorum).OfType<QuorumReport>().ToList())
        {
            var removed = world.Hosts.Where(host => IsRemoved(host) && quorum.Members.Select(CopyPorts.MachineOf).Contains(host.Plan.DataAddress)).ToList();
            if (world.Options.Layout == DataNodeLayout.FoundShards && quorum.Members.Count - removed.Count < quorum.Majority
                && !world.Monitoring.MasterCopies.Any(master => ServesWith(master, quorum.Name)))
            {
                removed.ForEach(StartEmpty);
            }
        }
    }

    private bool ServesWith(HostPort master, string member) =>
        world.Monitoring.InfoAt(master) is { IsAtWork: true, Quorum: { } quorum } && quorum.Members.Contains(member);

    /// <summary>The status names a voter, because the other machines do not know the shards.</summary>
    private bool MayVote(SimulatedHost host) => IsKnownVoter(host) || !world.SentinelHosts.Any(other => other.IsWanted && IsKnownVoter(other));

    private static bool IsKnownVoter(SimulatedHost host) => MachineOperator.RosterOf(host)?.Voters.Any(voter => voter.Name == host.Name) == true;

    private static bool IsRemoved(SimulatedHost host) => host is { HasData: true, IsWanted: false, Process: null };

    private static void StartEmpty(SimulatedHost node)
    {
        node.Wipe();
        node.IsWanted = true;
        node.Start();
    }

    private static HostPort AddressOf(RespValue node) =>
        new(node.Field("ip"), int.Parse(node.Field("port"), System.Globalization.CultureInfo.InvariantCulture));

    private bool HasNoShard(HostPort node) =>
        world.Hosts.Any(host => host.Address == node.Host && (host is { IsWanted: false, Process: null } || world.Monitoring.IsSpare(node)));

    /// <summary>
    /// If no node of a shard still has its files, empty nodes can take over its hash slots only after the shard has been removed at every sentinel.
    /// </summary>
    private void RemoveIfEmpty(SimulatedHost sentinel, string shard) =>
        world.Cli.Ask(sentinel, SimulatedClusterTopology.SentinelPort, ["SENTINEL", "REPLICAS", shard], replicas =>
    {
        if (replicas is not { IsError: false } || !replicas.Items.All(replica => HasNoShard(AddressOf(replica))))
        {
            return;
        }

        _hasRemovedShard = true;
        world.AbandonedShards.Add(shard);
        world.Count(ClusterSimulationResult.GaveUp + "epochs after SENTINEL REMOVE");
        foreach (var each in world.SentinelHosts)
        {
            world.Cli.Order(each, SimulatedClusterTopology.SentinelPort, ["SENTINEL", "REMOVE", shard]);
        }
    });
}
