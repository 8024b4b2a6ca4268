using AkkaKv.Actors.Operations;
using AkkaKv.DataNode.Placement;
using AkkaKv.Network;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Node.Secrets;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Composition;

/// <summary>The dependencies from which the actors of both of a node's actor systems are built.</summary>
/// <param name="Settings">The settings with which the node has started. A later data node has its own.</param>
/// <param name="Machine">The node's clock, disk and network.</param>
/// <param name="Systems">Creates and terminates the node's actor systems.</param>
/// <param name="Queue">The serial queue of the node's life cycle, on which all code that starts and stops actors runs.</param>
/// <param name="Control">The interface through which actors stop the node.</param>
/// <param name="Status">Collects the cluster status that the node's ports serve to operators.</param>
internal sealed record NodeContext(
    NodeSettings Settings, MachineServices Machine, IActorSystemFactory Systems, SerialQueue Queue, INodeControl Control, StatusCollector Status)
{
    /// <summary>Polls the node's secret and certificate files until its actors end.</summary>
    public FileWatcher Files { get; } = new(Machine.Disk, Machine.Workers);

    /// <summary>The shards of all copies in the process.</summary>
    public ShardClaims Claims { get; } = new();
}
