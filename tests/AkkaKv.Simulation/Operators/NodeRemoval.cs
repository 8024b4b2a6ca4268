using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Moves;

namespace AkkaKv.Simulation.Operators;

/// <summary>
/// Simulates an operator who permanently removes a node. The node is restarted if it exits without the sentinels' consent (it was killed or gave up waiting),
/// or if a sentinel logs that its hash slots have not moved. A node that refuses to stop because it cannot save stays in the cluster.
/// </summary>
internal sealed class NodeRemoval
{
    private readonly ClusterSimulation _world;
    private readonly SimulatedHost _node;
    private bool _isNeeded;
    private bool _hasStopped;

    private NodeRemoval(ClusterSimulation world, SimulatedHost node) => (_world, _node) = (world, node);

    public static void Begin(ClusterSimulation world, SimulatedHost node)
    {
        var removal = new NodeRemoval(world, node);
        world.Logged += removal.OnLogged;
        world.Ended += removal.OnEnded;
        world.Moves.Entered += removal.OnMoveChanged;
        node.IsWanted = false;
        node.Terminate();
    }

    /// <summary>
    /// After a shard is removed, the remaining shards may lack the memory for all keys. If a slot move fails for that reason, the simulated operator turns
    /// <c>maxmemory</c> off.
    /// </summary>
    public static void MakeRoomFor(ObservedSlotMove move, ClusterSimulation world)
    {
        if (world.Options.MaxMemoryBytes == 0 || !move.Message.Contains("move fewer slots", StringComparison.Ordinal))
        {
            return;
        }

        foreach (var node in world.DataHosts)
        {
            world.Cli.Order(node, ["CONFIG", "SET", "maxmemory", "0"]);
        }
    }

    private void OnLogged(SimulatedHost host, string line)
    {
        _isNeeded |= line.StartsWith($"{_node.Plan.DataAddress} may stop, but", StringComparison.Ordinal);
        if (host != _node)
        {
            return;
        }

        _isNeeded |= line.StartsWith("This node stops", StringComparison.Ordinal);
        _hasStopped |= line == $"{host.Name} has stopped";
        if (line.StartsWith($"{host.Name} does not stop, because", StringComparison.Ordinal))
        {
            End(isWanted: true);
        }
    }

    private void OnMoveChanged(ObservedSlotMove move)
    {
        if (_world.Monitoring.ShardOf(move.Source).Contains(_node))
        {
            MakeRoomFor(move, _world);
        }
    }

    private void OnEnded(SimulatedHost host)
    {
        if (host == _node)
        {
            End(isWanted: _isNeeded || !_hasStopped);
        }
    }

    private void End(bool isWanted)
    {
        _world.Logged -= OnLogged;
        _world.Ended -= OnEnded;
        _world.Moves.Entered -= OnMoveChanged;
        _node.IsWanted = isWanted;
    }
}
