using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Operators;

/// <summary>An operator stops a node for good. If it ends without the sentinels' consent, because it is killed or gives up waiting, it is started again.</summary>
internal sealed class NodeRemoval
{
    private readonly ClusterWorld _world;
    private readonly Host _node;
    private bool _hasGivenUp;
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
        if (host != _node)
            return;
        _hasGivenUp |= line.StartsWith("This node stops", StringComparison.Ordinal);
        _hasStopped |= line == $"{host.Name} has stopped";
    }

    private void OnEnded(Host host)
    {
        if (host != _node)
            return;
        _world.Logged -= OnLogged;
        _world.Ended -= OnEnded;
        host.IsWanted = _hasGivenUp || !_hasStopped;
    }
}
