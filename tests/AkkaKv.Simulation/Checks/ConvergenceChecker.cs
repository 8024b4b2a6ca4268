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
            var digests = AskCopies("DEBUG", "DIGEST");
            difference = digests.Keys
                .Select(node => (Node: node, Master: MasterOf(node)))
                .Where(pair => pair.Master is not null && digests[pair.Node]?.Text != digests.GetValueOrDefault(pair.Master.Value)?.Text)
                .Select(pair =>
                    $"{pair.Node} has digest {digests[pair.Node]}, and its master {pair.Master} has {digests.GetValueOrDefault(pair.Master!.Value)}")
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

    private Dictionary<HostPort, RespValue?> AskCopies(params string[] command)
    {
        var copies = world.DataHosts.SelectMany(host => host.Copies.Select(copy => (Host: host, Copy: copy))).ToList();
        var replies = new Dictionary<HostPort, RespValue?>();
        copies.ForEach(one => world.Cli.Ask(one.Host, one.Copy.Port, command, reply => replies[one.Copy] = reply));
        world.RunUntil(() => replies.Count == copies.Count, timeoutMs: 10_000);
        return replies;
    }

    private HostPort? MasterOf(HostPort node) =>
        world.Monitoring.InfoAt(node) is { IsMaster: false } info && world.Hosts.Any(host => host.Address == info.MasterHost) ? info.Master : null;

    private string? WhatIsMissing()
    {
        if (world.Hosts.FirstOrDefault(host => host.IsWanted ? !host.IsServing : host.Process is not null) is { } late)
        {
            return late.IsWanted ? $"{late.Name} does not serve" : $"{late.Name} does not end";
        }

        var spares = 0;
        foreach (var node in world.DataHosts.SelectMany(host => host.Copies))
        {
            if (world.Monitoring.InfoAt(node) is not { } info)
            {
                return $"{node} does not answer";
            }

            if (world.Monitoring.IsSpare(node))
            {
                spares++;
            }
            else if (!info.IsAtWork || info["quorum_problem"] != "" || (info.Quorum is { IsWhole: false } quorum && quorum.Members.Contains(quorum.Name)))
            {
                return $"{node} is not at work: {info}";
            }
            else if (!info.IsMaster && (MasterOf(node) is not { } master || world.Monitoring.InfoAt(master) is not { IsMaster: true }))
            {
                return $"{node} follows {info.MasterHost}, which is no master";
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
