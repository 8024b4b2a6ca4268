using AkkaKv.Cluster;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Node.LifeCycle;

/// <summary>
/// Decides the order in which a node starts and stops; <see cref="NodeLifeCycleState"/> has the diagram. All methods must be called on its queue.
/// </summary>
internal sealed class NodeLifeCycle(INodeActors parts, SerialQueue queue, INodeLifeCycleListener listener)
{
    private static readonly TimeSpan HandoverTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan SaveTimeout = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How long a stopping master keeps running after it has handed over its role. Routers learn of the new master slightly later, and requests that they send
    /// in the meantime would otherwise have an unknown outcome.
    /// </summary>
    private static readonly TimeSpan HandoverGrace = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// How long a stopping router waits for outstanding replies once the data node in the same process has saved its data. The data node answers nothing after
    /// saving, so those replies may never come.
    /// </summary>
    private static readonly TimeSpan DrainAfterSaveMax = TimeSpan.FromSeconds(1);

    private volatile NodeLifeCycleState _state;
    private NodeStopResult _outcome = new();
    private IDisposable? _timer;
    private bool _hasServed;

    /// <summary>Whether a stop waits for the replacement of the data node, which must not be interrupted halfway.</summary>
    private bool _isStopDeferred;

    /// <summary>
    /// A counter that is incremented whenever the node enters a life cycle state or starts a wait, so that stale callbacks and timeouts can be recognised and
    /// ignored.
    /// </summary>
    private int _step;

    /// <summary>The node's current life cycle state. Safe from any thread.</summary>
    public NodeLifeCycleState State => _state;

    private bool IsStopping => _state >= NodeLifeCycleState.Draining;

    /// <summary>Starts the node, unless it has been stopped already.</summary>
    public void Start()
    {
        if (IsStopping)
        {
            return;
        }

        Enter(NodeLifeCycleState.Starting);
        parts.Start(InThisStep(Load), InThisStep<Exception>(Fail));
    }

    /// <summary>Stops the node unless data would be lost. A node that has not finished starting has none to lose.</summary>
    /// <param name="isInterrupt">True for SIGINT, false for SIGTERM. Redis's parameters may give the two signals different meanings.</param>
    public void Signal(bool isInterrupt)
    {
        if (_state < NodeLifeCycleState.Serving || !parts.HasData)
        {
            Stop();
        }
        else if (_state == NodeLifeCycleState.Serving)
        {
            Leave(isInterrupt);
        }
    }

    /// <summary>Stops the node, even if its data cannot be saved.</summary>
    public void Stop()
    {
        if (_state == NodeLifeCycleState.Reassigning && _outcome.Failure is null)
        {
            _isStopDeferred = true;
        }
        else if (!IsStopping)
        {
            Drain();
        }
    }

    /// <summary>Replaces the data node because its shard assignment has changed. A node that is stopping only reports the change.</summary>
    public void Reassign(ShardAssignmentChange change)
    {
        if (_state == NodeLifeCycleState.Reassigning)
        {
            return;
        }

        _outcome = _outcome with { AssignmentChange = change };
        if (change.LeavesCluster || _state is not (NodeLifeCycleState.Loading or NodeLifeCycleState.Serving))
        {
            Stop();
            return;
        }

        // A failed save loses nothing, because a data node gives up its shard only when no other node needs its data.
        ReplaceDataNode(() => listener.OnReassigned(change));
    }

    /// <summary>Starts a data node from the files of one that has stopped by itself. A node that was about to stop does that instead.</summary>
    public void RestartDataNode()
    {
        if (_state == NodeLifeCycleState.Serving)
        {
            ReplaceDataNode(listener.OnDataNodeRestart);
        }
        else if (_state != NodeLifeCycleState.Reassigning)
        {
            Stop();
        }
    }

    /// <summary>Stops the node because it was added to a manually created cluster.</summary>
    public void Join(ManualClusterMembership membership)
    {
        _outcome = _outcome with { Membership = membership };
        Stop();
    }

    /// <summary>Stops the node because of an error. The keyspace still gets to close its files.</summary>
    public void Fail(Exception error)
    {
        _outcome = _outcome with { Failure = _outcome.Failure ?? error };
        if (!IsStopping)
        {
            Stop();
        }
        else if (_state < NodeLifeCycleState.Terminating)
        {
            Terminate();
        }
        else if (_state == NodeLifeCycleState.Terminating)
        {
            End();
        }
    }

    /// <summary>Passes on that a machine of a roster is ready, unless it is stopping.</summary>
    public void OnMachineReady()
    {
        if (!IsStopping)
        {
            listener.OnMachineReady();
        }
    }

    /// <summary>Handles the end of the local actor system. Unless the node requested it, this is a bug, and no actor is left to save the data.</summary>
    public void OnActorsEnded() => Abort(new InvalidOperationException("The node's actor system has stopped unexpectedly."));

    /// <summary>Ends the node after a bug, without a handover and without saving.</summary>
    public void Abort(Exception defect)
    {
        if (_state >= NodeLifeCycleState.Terminating)
        {
            return;
        }

        _outcome = _outcome with { Failure = _outcome.Failure ?? defect };
        Terminate();
    }

    private void ReplaceDataNode(Func<NodeSettings> prepareNext)
    {
        Enter(NodeLifeCycleState.Reassigning);
        Save(PrepareStop.Forced, _ =>
        {
            BeginStep();
            parts.StopDataNode(InThisStep(() => StartNextDataNode(prepareNext)));
        });
    }

    private void StartNextDataNode(Func<NodeSettings> prepareNext)
    {
        if (_isStopDeferred)
        {
            Drain();
            return;
        }

        _outcome = _outcome with { AssignmentChange = null };
        parts.StartDataNode(prepareNext(), InThisStep(Load), InThisStep<Exception>(Fail));
    }

    private void Load()
    {
        Enter(NodeLifeCycleState.Loading);
        parts.AwaitData(InThisStep(Serve), InThisStep<Exception>(Fail));
        if (_isStopDeferred)
        {
            Stop();
        }
    }

    private void Serve()
    {
        Enter(NodeLifeCycleState.Serving);
        if (!_hasServed)
        {
            _hasServed = true;
            parts.WarmUp();
        }

        listener.OnStarted();
    }

    private void Leave(bool isInterrupt)
    {
        Enter(NodeLifeCycleState.Leaving);
        parts.AskToLeave(verdict =>
        {
            // The node has given up its shard assignment. Record this even if the shutdown has meanwhile changed from graceful to forced.
            if (verdict == NodeStopDecision.GoAndRelease)
            {
                _outcome = _outcome with { AssignmentChange = new ShardAssignmentChange(null) };
            }

            if (_state != NodeLifeCycleState.Leaving)
            {
                return;
            }

            Enter(NodeLifeCycleState.HandingOver);
            HandOver(() => SaveOrRefuse(isInterrupt));
        });
    }

    /// <summary>
    /// Hands the master role to a replica before shutdown, so that writers wait only milliseconds and lose nothing. If the handover times out, the shutdown
    /// continues and the sentinels fail over once this node is gone.
    /// </summary>
    private void HandOver(Action next)
    {
        if (!parts.HasLease || _outcome.AssignmentChange is not null)
        {
            next();
            return;
        }

        Wait(HandoverTimeout, next);
        parts.FindSuccessor(InThisStep<bool>(hasSuccessor =>
        {
            if (!hasSuccessor)
            {
                next();
                return;
            }

            Wait(HandoverTimeout, next);
            parts.HandOver(InThisStep(() => Wait(HandoverGrace, next)));
        }));
    }

    private void SaveOrRefuse(bool isInterrupt)
    {
        Enter(NodeLifeCycleState.Saving);
        Save(new PrepareStop(IsForced: false, isInterrupt), unsaved =>
        {
            if (unsaved is null)
            {
                Stop();
                return;
            }

            Enter(NodeLifeCycleState.Serving);
            listener.OnStopRefused(unsaved);
        });
    }

    private void Drain()
    {
        if (!_hasServed || _outcome.Failure is not null || parts.DrainTimeout is not { } timeout)
        {
            StopData();
            return;
        }

        // Draining the router's client connections cannot be undone, so it does not begin while the node may still refuse to stop.
        var isCutShort = _state == NodeLifeCycleState.Saving && timeout > DrainAfterSaveMax;
        Enter(NodeLifeCycleState.Draining);
        Wait(isCutShort ? DrainAfterSaveMax : timeout, StopData);
        parts.Drain(InThisStep(StopData));
    }

    private void StopData()
    {
        if (!parts.HasData)
        {
            Terminate();
            return;
        }

        Enter(NodeLifeCycleState.FinalHandover);
        HandOver(SaveFinally);
    }

    private void SaveFinally()
    {
        Enter(NodeLifeCycleState.FinalSave);
        Save(PrepareStop.Forced, unsaved =>
        {
            _outcome = _outcome with { Unsaved = unsaved };
            if (unsaved is not null)
            {
                parts.Log.Error("Data are lost: {0}", unsaved);
            }

            Terminate();
        });
    }

    private void Save(PrepareStop how, Action<string?> next)
    {
        Wait(SaveTimeout, () => next($"saving takes longer than {SaveTimeout.TotalMinutes:0} minutes"));
        parts.Save(how, InThisStep<PrepareStopResult>(answer => next(answer.Unsaved)));
    }

    private void Terminate()
    {
        Enter(NodeLifeCycleState.Terminating);
        parts.Terminate(InThisStep(End));
    }

    private void End()
    {
        Enter(NodeLifeCycleState.Stopped);
        listener.OnStopped(_outcome);
    }

    private void Enter(NodeLifeCycleState state)
    {
        if (!_state.MayBecome(state))
        {
            throw new InvalidOperationException($"A node cannot go from {_state} to {state}.");
        }

        _state = state;
        BeginStep();
    }

    private void Wait(TimeSpan timeout, Action elapsed)
    {
        BeginStep();
        _timer = queue.PostAfter(timeout, InThisStep(elapsed));
    }

    private void BeginStep()
    {
        _step++;
        _timer?.Dispose();
        _timer = null;
    }

    private Action InThisStep(Action action)
    {
        var step = _step;
        return () =>
        {
            if (step == _step)
            {
                action();
            }
        };
    }

    private Action<T> InThisStep<T>(Action<T> action)
    {
        var step = _step;
        return value =>
        {
            if (step == _step)
            {
                action(value);
            }
        };
    }
}
