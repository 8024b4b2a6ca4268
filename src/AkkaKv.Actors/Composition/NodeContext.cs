using AkkaKv.Actors.Operations;
using AkkaKv.Node;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Node.Secrets;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Composition;

/// <summary>What the actors of both of a node's actor systems are composed from.</summary>
/// <param name="Settings">What the node is.</param>
/// <param name="Machine">What it runs on.</param>
/// <param name="Systems">Creates and ends its actor systems.</param>
/// <param name="Queue">The life cycle's queue, on which all composition runs.</param>
/// <param name="Control">How actors stop the node.</param>
/// <param name="Status">The status of its cluster, which its ports give to operators.</param>
internal sealed record NodeContext(NodeSettings Settings, Machine Machine, IActorSystems Systems, SerialQueue Queue, INodeControl Control, StatusCollector Status)
{
    /// <summary>Polls the node's secret and certificate files until its actors end.</summary>
    public FileWatcher Files { get; } = new(Machine.Disk, Machine.Workers);
}
