using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Checks;

/// <summary>Checks that after the faults end, each shard has one serving master, and its replicas follow it and end up with the same data.</summary>
internal sealed class ConvergenceChecker(ClusterSimulation world)
{
    private const long StableMs = 1_500;
    private const long DigestRetryMs = 500;
    private const int DigestTriesMax = 60;

    /// <summary>Runs until the cluster has been healthy for a while. Returns the remaining problem after the timeout, or null.</summary>
    public string? Await(long timeoutMs)
    {
        var sinceMs = world.Queue.NowMs;
        var missing = "nothing was looked at";
        var isInOrder = world.RunUntil(
            () =>
            {
                if (WhatIsMissing() is { } problem)
                {
                    (missing, sinceMs) = (problem, world.Queue.NowMs);
                }

                return world.Queue.NowMs - sinceMs >= StableMs;
            },
            timeoutMs);
        return isInOrder ? null : missing;
    }

    /// <summary>Compares DEBUG DIGEST of each replica with that of its master. Keys may still expire or move, so it tries for a while.</summary>
    public void CompareReplicas()
    {
        string? difference = null;
        for (var tries = 0; tries < DigestTriesMax; tries++)
        {
            var digests = AskAll("DEBUG", "DIGEST");
            difference = digests.Keys
                .Select(node => (Node: node, Master: MasterOf(node)))
                .Where(pair => pair.Master is not null && digests[pair.Node]?.Text != digests.GetValueOrDefault(pair.Master)?.Text)
                .Select(pair =>
                    $"{pair.Node.Name} has digest {digests[pair.Node]}, and its master {pair.Master!.Name} has {digests.GetValueOrDefault(pair.Master)}")
                .FirstOrDefault();
            if (difference is null)
            {
                return;
            }

            world.Run(DigestRetryMs);
        }
        throw new InvariantViolation("replicas", difference!);
    }

    /// <summary>Sends a command to all data nodes and runs until they have answered.</summary>
    public Dictionary<SimulatedHost, RespValue?> AskAll(params string[] command)
    {
        var nodes = world.DataHosts.ToList();
        var replies = new Dictionary<SimulatedHost, RespValue?>();
        nodes.ForEach(node => world.Cli.Ask(node, SimulatedClusterTopology.DataPort, command, reply => replies[node] = reply));
        world.RunUntil(() => replies.Count == nodes.Count, timeoutMs: 10_000);
        return replies;
    }

    private SimulatedHost? MasterOf(SimulatedHost node) =>
        world.Monitoring.InfoOf(node) is { IsMaster: false } info ? world.Hosts.FirstOrDefault(host => host.Address == info.MasterHost) : null;

    private string? WhatIsMissing()
    {
        if (world.Hosts.FirstOrDefault(host => host.IsWanted ? !host.IsServing : host.Process is not null) is { } late)
        {
            return late.IsWanted ? $"{late.Name} does not serve" : $"{late.Name} does not end";
        }

        var spares = 0;
        foreach (var node in world.DataHosts)
        {
            if (world.Monitoring.InfoOf(node) is not { } info)
            {
                return $"{node.Name} does not answer";
            }

            if (world.Monitoring.IsSpare(node))
            {
                spares++;
            }
            else if (!info.IsAtWork || info["quorum_problem"] != "" || (info.Quorum is { IsWhole: false } quorum && quorum.Members.Contains(quorum.Name)))
            {
                return $"{node.Name} is not at work: {info}";
            }
            else if (!info.IsMaster && (MasterOf(node) is not { } master || world.Monitoring.InfoOf(master) is not { IsMaster: true }))
            {
                return $"{node.Name} follows {info.MasterHost}, which is no master";
            }
        }

        if (spares >= world.Options.NodesPerShard && !world.Options.SplitsOnNeed)
        {
            return $"{spares} data nodes have no shard";
        }

        if (world.Options.Layout == DataNodeLayout.FoundShards && world.Monitoring.UnservedShards.FirstOrDefault() is { } unserved)
        {
            return $"{unserved} has slots and no master that serves";
        }

        var shards = world.DataHosts.Select(node => node.Plan.Shard).Distinct().Count();
        return world.Options.Layout != DataNodeLayout.FoundShards && world.Monitoring.Masters.Count() != shards
            ? $"{shards} shards have these masters: {string.Join(' ', world.Monitoring.Masters.Select(master => master.Name))}"
            : null;
    }
}
