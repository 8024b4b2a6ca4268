using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Operators;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Checks that after an operator accepts a data loss, the node with the most data becomes master, so that its keys survive. The checks of the clients' results
/// would miss a wrong choice, because they tolerate any lost write once a loss is accepted.
/// </summary>
internal sealed class DataLossPromotionChecker(ClusterSimulation world)
{
    private const long AnswerMaxMs = 6_000;

    private readonly List<(SimulatedHost Node, List<string> Keys)> _expected = [];

    /// <summary>
    /// For each shard that waits for an operator to accept a data loss, records the write-once keys on its most up-to-date node, unless eviction could remove
    /// them. Call it before the loss is accepted.
    /// </summary>
    public void Prepare()
    {
        if (world.Options.MaxMemoryBytes > 0)
        {
            return;
        }

        HashSet<SimulatedHost> seen = [];
        foreach (var shard in world.DataHosts.Select(world.Monitoring.ShardOf).OrderByDescending(shard => shard.Count).ToList())
        {
            if (shard.Exists(seen.Contains))
            {
                continue;
            }

            seen.UnionWith(shard);
            if (FindBest(shard) is not { } best)
            {
                continue;
            }

            _expected.Add((best, ColdKeysOf(best)));
            foreach (var node in shard.Where(node => node != best))
            {
                if (world.Monitoring.InfoOf(node)?.Quorum is { Epoch: > 0 } quorum && quorum.Members.Contains(quorum.Name) && ColdKeysOf(node).Count > 0)
                {
                    SetAsideDataFilesChecker.Watch(world, node, quorum.Epoch);
                }
            }
        }
    }

    /// <summary>
    /// Checks that the keys of each shard's most up-to-date node still exist after the operator accepted a data loss. Call it when the cluster is healthy
    /// again.
    /// </summary>
    public void Check()
    {
        var router = world.Hosts.First(host => host is { HasRouter: true, IsWanted: true });
        foreach (var (node, keys) in _expected.Where(expected => expected.Keys.Count > 0))
        {
            world.Count("accepted losses that were checked");
            if (Ask(router, SimulatedClusterTopology.RouterPort, ["EXISTS", .. keys]) is { IsError: false, Integer: var left } && left < keys.Count)
            {
                throw new InvariantViolation("accepted loss", $"{node.Name} had the most data, but only {left} of its {keys.Count} cold keys are left");
            }
        }
    }

    /// <summary>
    /// Finds the shard's most up-to-date node. Returns null if the shard could still recover without data loss, if one of its nodes does not answer, or if no
    /// node knows how recent its own data are.
    /// </summary>
    private SimulatedHost? FindBest(List<SimulatedHost> shard)
    {
        var infos = shard.Select(node => (Node: node, Info: world.Monitoring.InfoOf(node))).ToList();
        if (infos.Exists(one => one.Info is null or { IsMaster: true, IsAtWork: true } or { Quorum.IsLoading: true }))
        {
            return null;
        }

        var (best, info) = infos.MaxBy(one => (one.Info!.Quorum?.Epoch, OffsetOf(one.Info), !one.Info.IsMaster));
        return info!.Quorum is { Epoch: > 0 } quorum && quorum.Members.Contains(quorum.Name)
            && infos.Count(one => one.Info!.Quorum is { IsWhole: true }) < quorum.Majority ? best : null;
    }

    /// <summary>The keys on a node that are written once and left alone (cold keys); empty if the node does not answer.</summary>
    private List<string> ColdKeysOf(SimulatedHost node) =>
        [.. (Ask(node, SimulatedClusterTopology.DataPort, ["KEYS", "*"])?.Items ?? []).Select(key => key.Text).Where(world.Workload.IsCold)];

    private static long OffsetOf(DataNodeInfoReply info) => long.TryParse(info["master_repl_offset"], out var offset) ? offset : 0;

    private RespValue? Ask(SimulatedHost host, int port, string[] command)
    {
        var (isAnswered, answer) = (false, (RespValue?)null);
        world.Cli.Ask(host, port, command, reply => (isAnswered, answer) = (true, reply));
        world.RunUntil(() => isAnswered, AnswerMaxMs);
        return answer;
    }
}
