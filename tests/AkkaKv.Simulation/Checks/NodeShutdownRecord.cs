using AkkaKv.Simulation.Actors;
using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Checks;

/// <summary>Tracks a data node's shutdown from SIGTERM to exit, including which other processes it could reach for that whole time.</summary>
internal sealed class NodeShutdownRecord
{
    private const long LookEveryMs = 200;

    private readonly ClusterSimulation _world;
    private readonly SimulatedNodeProcess _process;
    private readonly SimulatedMember? _member;
    private readonly List<(SimulatedHost Host, SimulatedMember Member)> _witnesses;

    public NodeShutdownRecord(ClusterSimulation world, SimulatedHost node, SimulatedNodeProcess process, Func<SimulatedHost, SimulatedMember, bool> isWitness)
    {
        (_world, Node, _process, _member, BegunAtMs) = (world, node, process, world.Membership.At(node.Address), world.Queue.NowMs);
        _witnesses = [];
        foreach (var host in world.Hosts.Where(host => host != node))
        {
            if (world.Membership.At(host.Address) is { } member && isWitness(host, member))
            {
                _witnesses.Add((host, member));
            }
        }

        Look();
    }

    public SimulatedHost Node { get; }

    public long BegunAtMs { get; }

    /// <summary>The last time at which the data node was seen still running after its SIGTERM.</summary>
    public long SeenAtMs { get; private set; }

    /// <summary>Whether, for its whole shutdown, the node was healthy, knew every running sentinel, and no network link was cut.</summary>
    public bool IsUndisturbed { get; private set; } = true;

    /// <summary>The node has shut down cleanly, and was not killed.</summary>
    public bool HasStopped { get; set; }

    public bool IsWaiting => !_process.Life.IsOver && !HasStopped;

    /// <summary>The processes that are expected to answer the stopping data node, and that were healthy and known to it during its whole shutdown.</summary>
    public IEnumerable<SimulatedHost> Witnesses =>
        _witnesses.Where(witness => witness.Member.IsAlive && !witness.Host.Process!.WasSignalled).Select(witness => witness.Host);

    private bool IsWell(SimulatedHost host) =>
        host is { IsServing: true, Hardware.BlockingSyncMs: 0 } && host.Hardware.ClockReadingNs == _world.Options.ClockReadingNs;

    private bool Knows(SimulatedMember? other) => other is null || _member?.Members.Contains(other.Self) == true;

    private void Look()
    {
        if (!IsWaiting)
        {
            return;
        }

        SeenAtMs = _world.Queue.NowMs;
        IsUndisturbed &= IsWell(Node) && !_world.Fabric.HasRules && _world.Fabric.Weather == _world.Options.Weather
            && _world.SentinelHosts.All(sentinel => Knows(_world.Membership.At(sentinel.Address)));
        _witnesses.RemoveAll(witness => !witness.Member.IsAlive || !IsWell(witness.Host) || !Knows(witness.Member));
        _world.Queue.AfterMs(LookEveryMs, Look);
    }
}
