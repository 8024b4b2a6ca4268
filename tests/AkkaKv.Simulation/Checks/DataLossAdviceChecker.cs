using System.Globalization;
using System.Text.RegularExpressions;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Checks the guidance that an operator gets when a shard is blocked until data loss is accepted. Some log must name SENTINEL ACCEPT-DATA-LOSS, and the
/// master's description of its quorum members must be consistent. A sentinel that receives the command must log which node will be master before it accepts the
/// loss.
/// </summary>
internal sealed partial class DataLossAdviceChecker
{
    private const string Command = "SENTINEL ACCEPT-DATA-LOSS";

    private readonly ClusterSimulation _world;
    private readonly HashSet<SimulatedHost> _haveLoggedPlan = [];
    private bool _isNamed;

    public DataLossAdviceChecker(ClusterSimulation world)
    {
        _world = world;
        world.Logged += OnLogged;
        world.Monitoring.Heard += (host, info) => CheckCount(host, info["quorum_problem"]);
    }

    /// <summary>
    /// Checks that the nodes' logs tell the operator how to accept a data loss if a shard is waiting for that. Call it after each round of faults, when the
    /// cluster has had time to recover by itself.
    /// </summary>
    public void Check()
    {
        if (!_isNamed && _world.DataHosts.FirstOrDefault(WaitsForOperator) is { } node)
        {
            throw new InvariantViolation("advice", $"a majority of the shard of {node.Name} may have lost writes, and no log names {Command}");
        }

        _isNamed = false;
    }

    private void OnLogged(SimulatedHost host, string line)
    {
        _isNamed |= line.Contains(Command, StringComparison.Ordinal);
        if (line.Contains("Will lead:", StringComparison.Ordinal))
        {
            _haveLoggedPlan.Add(host);
        }
        else if (line.StartsWith("An operator has accepted that", StringComparison.Ordinal) && !_haveLoggedPlan.Remove(host))
        {
            _world.Fail("advice", $"{host} has accepted a loss without logging which node will lead");
        }
    }

    /// <summary>
    /// Checks that a master's problem report does not name more quorum members as having possibly lost writes than it counts as connected. The master learns of
    /// such a loss only from a connected member, and reporting that member as absent would send the operator looking for a node that is running.
    /// </summary>
    private void CheckCount(SimulatedHost master, string problem)
    {
        if (Account().Match(problem) is { Success: true, Groups: var account }
            && int.Parse(account["connected"].Value, CultureInfo.InvariantCulture) < account["named"].Value.Split(" and ").Length)
        {
            _world.Fail("advice", $"{master} names more members than it counts as connected: {problem}");
        }
    }

    [GeneratedRegex(@"(?<connected>\d+) of \d+ data nodes (?:is|are) connected, but (?<named>.+) may have lost writes")]
    private static partial Regex Account();

    private bool WaitsForOperator(SimulatedHost node)
    {
        if (_world.Monitoring.InfoOf(node)?.Quorum is not { Epoch: > 0 } quorum)
        {
            return false;
        }

        // Leave out quorum members that cannot load their data files: such a member must be repaired first, and its own log explains how.
        var members = _world.DataHosts.Where(host => quorum.Members.Contains(host.Plan.DataAddress)).Select(_world.Monitoring.InfoOf)
            .Where(info => info?.Quorum is { IsLoading: false }).ToList();
        return members.Count == quorum.Members.Count && !members.Exists(info => info!.IsAtWork)
            && members.Count(info => info!.Quorum!.IsWhole) < quorum.Majority;
    }
}
