using System.Globalization;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Machines;
using AkkaKv.Simulation.Moves;
using AkkaKv.Simulation.Operators;
using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Polls each data node's CLUSTER and INFO reports every second, as a metrics exporter does. Checks that the reports agree with each other and show the
/// simulated machine's actual memory size.
/// </summary>
internal sealed class NodeStatusConsistencyChecker(ClusterSimulation world, SimulatedHost node)
{
    private const long PeriodMs = 1_000;
    private const long TimeoutMs = 1_000;

    /// <summary>The report commands run in one transaction, so that all reports show the same moment.</summary>
    private static readonly string[][] Questions =
        [["MULTI"], ["CLUSTER", "NODES"], ["CLUSTER", "INFO"], ["CLUSTER", "SHARDS"], ["INFO", "replication", "memory"], ["EXEC"]];

    public static void Start(ClusterSimulation world)
    {
        if (!world.Options.HasExporter)
        {
            return;
        }

        foreach (var node in world.Hosts.Where(host => host.HasData))
        {
            new NodeStatusConsistencyChecker(world, node).Poll(world.Cli.Connect(node, SimulatedClusterTopology.DataPort));
        }
    }

    private void Poll(SimulatedRespClient link) => world.Queue.AfterMs(PeriodMs, () =>
    {
        if (node.Process is null)
        {
            link.Close();
            Poll(link);
            return;
        }

        link.Send(Questions, TimeoutMs, (replies, _) =>
        {
            if (replies[^1] is { Items: [var nodes, var cluster, var shards, var info] reports } && !reports.Any(report => report.IsError))
            {
                Check(ClusterNodesLine.Read(nodes), new DataNodeInfoReply($"\n{cluster.Text}{info.Text}", world.Queue.NowMs), shards);
            }

            Poll(link);
        });
    });

    private void Check(List<ClusterNodesLine> nodes, DataNodeInfoReply info, RespValue shards)
    {
        world.Count("reports that were compared");
        foreach (var (field, flag) in ((string, string)[])[("cluster_slots_fail", "fail"), ("cluster_slots_pfail", "fail?")])
        {
            Expect(info, field, nodes.Where(listed => listed.Flags.Contains(flag)).Sum(listed => listed.Slots.Sum(range => range.Count)), "CLUSTER NODES");
        }

        Expect(info, "total_system_memory", ConstantProcessInfo.MachineMemoryBytes, "its machine");
        foreach (var listed in shards.Items.SelectMany(shard => SlotMoveMonitor.Field(shard, "nodes").Items))
        {
            CheckOffset(info, SlotMoveMonitor.Field(listed, "ip").Text, SlotMoveMonitor.Field(listed, "replication-offset").Integer);
        }
    }

    private void Expect(DataNodeInfoReply info, string field, long expected, string source)
    {
        if (info[field] != $"{expected}")
        {
            world.Fail("reports", $"{node} reports {field}:{info[field]}, but it is {expected} according to {source}");
        }
    }

    /// <summary>
    /// Checks that a replica's offset in a node's CLUSTER SHARDS reply matches the node's INFO. Only the node's own replicas can be checked, and INFO may list
    /// one twice after it has reconnected.
    /// </summary>
    private void CheckOffset(DataNodeInfoReply info, string address, long offset)
    {
        var replicas = Enumerable.Range(0, int.Parse(info["connected_slaves"], CultureInfo.InvariantCulture))
            .Select(index => info[$"slave{index}"].Split(','))
            .Where(fields => fields.Contains($"ip={address}"))
            .ToList();
        if (replicas.Count > 0 && !replicas.Exists(fields => fields.Contains($"offset={offset}")))
        {
            world.Fail("reports", $"{node} reports offset {offset} for {address} in CLUSTER SHARDS, but {string.Join(',', replicas[0])} in INFO");
        }
    }
}
