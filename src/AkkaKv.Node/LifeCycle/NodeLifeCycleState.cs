namespace AkkaKv.Node.LifeCycle;

/// <summary>The states of a node from start to stop. When it gets another shard, only its data node is replaced.</summary>
/// <remarks>
/// <code>
///                         ┌─ Reassigning
///                         ↓          ↑  signal
/// Created → Starting → Loading → Serving → Leaving → HandingOver → Saving
///                                   ↑                                │
///                                   └──────── data would be lost ────┤
///                                                                    │ saved
///   stop or failed start, in any state above                         ↓
///   └───────────────────────────────────────────────────────────→ Draining → FinalHandover → FinalSave → Terminating → Stopped
/// </code>
/// A node skips the states of roles that it does not have. An internal error leads from any state straight to <see cref="Terminating"/>. Membership in the
/// cluster is independent of these states: see <see cref="RejoinLoop"/>.
/// </remarks>
public enum NodeLifeCycleState
{
    /// <summary>The node is created but not started.</summary>
    Created,

    /// <summary>The node's actors start and open their ports.</summary>
    Starting,

    /// <summary>The data node stops, and another one starts, usually with a new shard assignment. The router and the sentinel keep running.</summary>
    Reassigning,

    /// <summary>The data are being loaded. Clients are answered LOADING.</summary>
    Loading,

    /// <summary>The node serves clients.</summary>
    Serving,

    /// <summary>After a stop signal, the node waits until any data held only by its shard have been moved to other nodes.</summary>
    Leaving,

    /// <summary>The shutdown phase, after a stop signal, in which a master hands its role to a replica.</summary>
    HandingOver,

    /// <summary>The shutdown phase, after a stop signal, in which the node saves its data. If saving fails, the node keeps serving.</summary>
    Saving,

    /// <summary>
    /// The shutdown phase in which the router answers pending requests and closes its client connections. From this phase on, the shutdown cannot be cancelled.
    /// </summary>
    Draining,

    /// <summary>
    /// The late phase of shutdown in which a node that is still master hands its role to a suitable replica, if it has one. The shutdown can no longer be
    /// cancelled.
    /// </summary>
    FinalHandover,

    /// <summary>
    /// The last save of the data during shutdown. The rest of the node is still running, so that replicas receive the end of the replication stream.
    /// </summary>
    FinalSave,

    /// <summary>The node's actor systems are terminating.</summary>
    Terminating,

    /// <summary>The node has stopped completely.</summary>
    Stopped,
}

/// <summary>The legal transitions between the states of a node.</summary>
internal static class NodeStateTransitions
{
    /// <summary>Whether a node may go from one state to the other.</summary>
    public static bool MayBecome(this NodeLifeCycleState from, NodeLifeCycleState to) => to switch
    {
        NodeLifeCycleState.Starting => from is NodeLifeCycleState.Created,
        NodeLifeCycleState.Reassigning => from is NodeLifeCycleState.Loading or NodeLifeCycleState.Serving,
        NodeLifeCycleState.Loading => from is NodeLifeCycleState.Starting or NodeLifeCycleState.Reassigning,
        NodeLifeCycleState.Serving => from is NodeLifeCycleState.Loading or NodeLifeCycleState.Saving,
        NodeLifeCycleState.Leaving => from is NodeLifeCycleState.Serving,
        NodeLifeCycleState.HandingOver => from is NodeLifeCycleState.Leaving,
        NodeLifeCycleState.Saving => from is NodeLifeCycleState.HandingOver,
        NodeLifeCycleState.Draining => from is >= NodeLifeCycleState.Reassigning and < NodeLifeCycleState.Draining,
        NodeLifeCycleState.FinalHandover => from < NodeLifeCycleState.FinalHandover,
        NodeLifeCycleState.FinalSave => from is NodeLifeCycleState.FinalHandover,
        NodeLifeCycleState.Terminating => from < NodeLifeCycleState.Terminating,
        NodeLifeCycleState.Stopped => from is NodeLifeCycleState.Terminating,
        _ => false,
    };
}
