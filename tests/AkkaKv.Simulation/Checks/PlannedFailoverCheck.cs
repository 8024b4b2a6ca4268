using System.Globalization;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Operators;
using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Checks that a planned failover loses no acknowledged write, with or without a quorum, and that no node needs a full resynchronisation afterwards.
/// </summary>
internal sealed class PlannedFailoverCheck(ClusterSimulation world, ConvergenceChecker convergence)
{
    private const string Key = "planned-failover";
    private const long WritePeriodMs = 5;
    private const long HandoverMaxMs = 5_000;
    private const long RecoveryMaxMs = 60_000;

    private long _acknowledged;
    private bool _hasStopped;

    /// <summary>
    /// Whether the planned failover check can run on this cluster. It needs a single master, so that it knows which node has its test key, and no all-keys
    /// eviction policy, which could evict that key.
    /// </summary>
    public static bool Fits(ClusterOptions options) => options is { Layout: DataNodeLayout.OneMaster, Eviction: not EvictionPolicy.AllKeysLru };

    /// <summary>Runs a planned failover in a healthy cluster while a client increments a counter on the master.</summary>
    public void Check()
    {
        if (world.Monitoring.Masters.FirstOrDefault() is not { } master)
        {
            return;
        }

        var replicas = world.DataHosts.Where(host => world.Monitoring.InfoOf(host) is { IsMaster: false, IsAtWork: true }).ToList();
        if (replicas.Count != world.Options.NodesPerShard - 1 || world.DataHosts.Count() != world.Options.NodesPerShard)
        {
            return;
        }

        // Watch the log to see whether a data node requested a full resynchronisation, because the counter of full resynchronisations also includes snapshots
        // requested by a backup.
        var hasNodeAsked = false;
        world.Logged += (_, line) => hasNodeAsked |= world.DataHosts.Any(
            node => line.StartsWith($"Full resync requested by replica {node.Address}:", StringComparison.Ordinal));
        var fullSyncs = CountFullSyncs();
        var link = world.Cli.Connect(master, SimulatedClusterTopology.DataPort);
        Write(link);
        world.Run(world.Random.Between(10, 100));
        Order(master);
        var isHandedOver = world.RunUntil(() => world.Monitoring.Masters.Intersect(replicas).Any(), HandoverMaxMs);
        _hasStopped = true;
        link.Close();
        if (!isHandedOver)
        {
            world.Count(ClusterSimulationResult.GaveUp + "planned failovers that did not happen");
            return;
        }

        world.Count("planned failovers");
        if (convergence.Await(RecoveryMaxMs) is { } missing)
        {
            throw new InvariantViolation("handover", missing);
        }

        foreach (var (host, reply) in convergence.AskAll("GET", Key))
        {
            if (reply is { IsError: false } && (reply.IsNull ? 0 : long.Parse(reply.Text, CultureInfo.InvariantCulture)) < _acknowledged)
            {
                throw new InvariantViolation("handover", $"{master.Name} had counted to {_acknowledged}, and {host.Name} has {reply}");
            }
        }

        if (CountFullSyncs() - fullSyncs is > 0 and var more && hasNodeAsked)
        {
            throw new InvariantViolation("handover", $"{more} nodes needed a full resynchronisation");
        }
    }

    private void Order(SimulatedHost master)
    {
        if (world.Random.Chance(0.5))
        {
            world.Cli.Order(master, ["FAILOVER", "TIMEOUT", "2000"]);
        }
        else
        {
            world.Cli.Order(
                world.Random.Pick([.. world.SentinelHosts]), SimulatedClusterTopology.SentinelPort,
                ["SENTINEL", "FAILOVER", SimulatedClusterTopology.SingleMasterName, "COORDINATED"]);
        }
    }

    /// <summary>Keeps writing without waiting for replies, so that writes are in flight at every step of the handover.</summary>
    private void Write(SimulatedRespClient link)
    {
        if (_hasStopped)
        {
            return;
        }

        link.Call(["INCR", Key], HandoverMaxMs, reply =>
        {
            if (reply is { Kind: RespKind.Integer })
            {
                _acknowledged = Math.Max(_acknowledged, reply.Integer);
            }
            else
            {
                _hasStopped = true;
            }
        });
        world.Queue.AfterMs(WritePeriodMs, () => Write(link));
    }

    /// <summary>The total number of full resynchronisations of all nodes; null if a node does not answer.</summary>
    private long? CountFullSyncs() => convergence.AskAll("INFO", "stats").Values.Aggregate(
        (long?)0, (sum, reply) => long.TryParse(new DataNodeInfoReply(reply?.Text ?? "", world.Queue.NowMs)["sync_full"], out var count) ? sum + count : null);
}
