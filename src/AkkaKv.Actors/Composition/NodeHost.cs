using System.Net;
using Akka.Configuration;
using AkkaKv.Actors.Operations;
using AkkaKv.Network;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Settings;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Actors.Composition;

/// <summary>A <see cref="RunningNode"/> on the real machine, for callers that work with tasks.</summary>
public sealed class NodeHost : INodeLifeCycleListener
{
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly RunningNode _node;

    /// <summary>Creates a node that has not started yet.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="loggers">Where the node's log goes.</param>
    /// <param name="akka">The Akka configuration supplied by the user, which overrides AkkaKv's defaults.</param>
    /// <param name="clock">The clock to use in place of the machine's.</param>
    public NodeHost(NodeSettings settings, ILoggerFactory loggers, Config? akka = null, IClock? clock = null)
    {
        var machine = clock is null ? MachineServices.Real : MachineServices.Real with { Clock = clock };
        _node = new RunningNode(settings, machine, new AkkaActorSystemFactory(akka ?? Config.Empty, loggers), this);
        Queries = new NodeStatusQueries(_node);
    }

    /// <summary>Completes when the node has stopped for any reason. The task fails if a bug has terminated the node after its start.</summary>
    public Task WhenStopped => _stopped.Task;

    /// <inheritdoc cref="RunningNode.EndPoint"/>
    public IPEndPoint? EndPoint => _node.EndPoint;

    /// <summary>Answers queries about this node's status.</summary>
    public NodeStatusQueries Queries { get; }

    /// <summary>Starts the node. Completes when its ports are open and its data are loaded, or when it has been stopped before that.</summary>
    /// <exception cref="NodeStartException">The node cannot run as configured. Nothing is left running.</exception>
    public Task StartAsync()
    {
        _node.Start();
        return _started.Task;
    }

    /// <summary>Interrupts a long script, leaves the cluster, closes the ports and stops the actors. May be called more than once, and never fails.</summary>
    public Task StopAsync()
    {
        _node.Actors.BusyScripts.InterruptsScripts = true;
        _node.Stop();
        return _ended.Task;
    }

    void INodeLifeCycleListener.OnStarted() => _started.SetResult();

    NodeSettings INodeLifeCycleListener.OnDataNodeRestart() => _node.Settings;

    void INodeLifeCycleListener.OnStopRefused(string reason) => throw new InvalidOperationException("A node refused a signal that was not sent.");

    void INodeLifeCycleListener.OnStopped(NodeStopResult outcome)
    {
        if (outcome.Failure is { } failure && !_started.TrySetException(failure))
        {
            _stopped.SetException(failure);
        }

        _stopped.TrySetResult();
        _started.TrySetResult();
        _ended.SetResult();
    }
}
