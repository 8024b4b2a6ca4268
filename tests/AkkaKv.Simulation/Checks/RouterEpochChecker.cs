using System.Globalization;
using System.Text.RegularExpressions;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Checks that sentinels that lost their disks continue from the epochs that a running router knows. Otherwise the router would ignore their next failovers,
/// which shows only after several more.
/// </summary>
internal sealed partial class RouterEpochChecker
{
    private const long CatchUpMaxMs = 10_000;
    private const long AskEveryMs = 500;

    private readonly ClusterSimulation _world;
    private readonly Dictionary<(SimulatedHost Router, string Shard), (SimulatedNodeProcess Process, long Epoch)> _known = [];

    public RouterEpochChecker(ClusterSimulation world)
    {
        _world = world;

        // Check epochs only if the shards are declared in the configuration. A shard that the sentinels created may be dissolved, and nothing keeps track of a
        // dissolved shard's epochs.
        if (world.Options.Layout == DataNodeLayout.DeclaredShards)
        {
            world.Logged += OnLogged;
        }
    }

    /// <summary>Compares the sentinels' epochs with those that the routers know. Call it when the cluster is healthy.</summary>
    public void Check()
    {
        if (_world.SentinelHosts.All(sentinel => sentinel.Disks == 1))
        {
            return;
        }

        var ahead = _known.Where(known => known.Value is { Epoch: > 0, Process.Life.IsOver: false }).ToList();
        for (var endMs = _world.Queue.NowMs + CatchUpMaxMs; ahead.Count > 0; _world.Run(AskEveryMs))
        {
            if (_world.Queue.NowMs >= endMs && ahead[0] is var ((router, shard), (_, epoch)))
            {
                throw new InvariantViolation(
                    "epochs", $"{router.Name} forwards to the master of {shard} in epoch {epoch}, and the sentinels count from an earlier one");
            }

            foreach (var sentinel in _world.SentinelHosts)
            {
                _world.Cli.Ask(sentinel, SimulatedClusterTopology.SentinelPort, ["SENTINEL", "MASTERS"], masters =>
                    ahead.RemoveAll(known => masters?.Items.Any(master => master[1].Text == known.Key.Shard && EpochOf(master) >= known.Value.Epoch) == true));
            }
        }
    }

    private static long EpochOf(RespValue master) =>
        long.Parse(master.Items.SkipWhile(item => item.Text != "config-epoch").ElementAt(1).Text, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"^Forwarding for (?<shard>\S+) to the master \S+, epoch (?<epoch>\d+)$")]
    private static partial Regex Forwarding();

    private void OnLogged(SimulatedHost host, string line)
    {
        if (host is { HasRouter: true, Process: { } process } && Forwarding().Match(line) is { Success: true, Groups: var groups })
        {
            _known[(host, groups["shard"].Value)] = (process, long.Parse(groups["epoch"].Value, CultureInfo.InvariantCulture));
        }
    }
}
