using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Operators;

/// <summary>
/// An operator stops a node for good. It is started again if it ends without the sentinels' consent, because it is killed or gives up waiting, or if a sentinel logs that its slots have not moved.
/// </summary>
internal sealed class NodeRemoval
{
    private readonly ClusterWorld _world;
    private readonly Host _node;
    private bool _isNeeded;
    private bool _hasStopped;

    private NodeRemoval(ClusterWorld world, Host node) => (_world, _node) = (world, node);

    public static void Begin(ClusterWorld world, Host node)
    {
        var removal = new NodeRemoval(world, node);
        world.Logged += removal.OnLogged;
        world.Ended += removal.OnEnded;
        node.IsWanted = false;
        node.Terminate();
    }

    private void OnLogged(Host host, string line)
    {
        _isNeeded |= line.StartsWith($"{_node.Plan.DataAddress} may stop, but", StringComparison.Ordinal);
        if (host != _node)
            return;
        _isNeeded |= line.StartsWith("This node stops", StringComparison.Ordinal);
        _hasStopped |= line == $"{host.Name} has stopped";
    }

    private void OnEnded(Host host)
    {
        if (host != _node)
            return;
        _world.Logged -= OnLogged;
        _world.Ended -= OnEnded;
        host.IsWanted = _isNeeded || !_hasStopped;
    }
}
