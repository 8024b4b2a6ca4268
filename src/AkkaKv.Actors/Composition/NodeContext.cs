using AkkaKv.Actors.Operations;
using AkkaKv.Node;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Node.Secrets;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Composition;

/// <summary>The dependencies from which the actors of both of a node's actor systems are built.</summary>
/// <param name="Settings">The node's settings.</param>
/// <param name="Machine">The node's clock, disk and network.</param>
/// <param name="Systems">Creates and ends its actor systems.</param>
/// <param name="Queue">The life cycle's queue, on which all composition runs.</param>
/// <param name="Control">How actors stop the node.</param>
/// <param name="Status">Collects the cluster status that the node's ports serve to operators.</param>
internal sealed record NodeContext(
    NodeSettings Settings, Machine Machine, IActorSystems Systems, SerialQueue Queue, INodeControl Control, StatusCollector Status)
{
    /// <summary>Polls the node's secret and certificate files until its actors end.</summary>
    public FileWatcher Files { get; } = new(Machine.Disk, Machine.Workers);
}
