using AkkaKv.Cluster;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Node.LifeCycle;

/// <summary>The actors of a node as its life cycle sees them. Callbacks run on the life cycle's queue, and never come if the actor is gone.</summary>
internal interface INodeActors
{
    /// <summary>The node's log, which exists from <see cref="Start"/> on.</summary>
    ILog Log { get; }

    /// <summary>Whether a keyspace runs.</summary>
    bool HasData { get; }

    /// <summary>Whether the node uses a lease from the sentinels to act as master, and so can hand its master role over to a replica.</summary>
    bool HasLease { get; }

    /// <summary>How long the router may take to <see cref="Drain"/>; null if the node has none.</summary>
    TimeSpan? DrainTimeout { get; }

    /// <summary>Starts the actors and opens their ports. It may throw instead of calling <paramref name="failed"/>.</summary>
    void Start(Action listening, Action<Exception> failed);

    /// <summary>Ends the data node's actors, and calls back when they have closed their ports and files.</summary>
    void StopDataNode(Action stopped);

    /// <summary>Starts a data node after <see cref="StopDataNode"/>. It may throw instead of calling <paramref name="failed"/>.</summary>
    void StartDataNode(NodeSettings settings, Action listening, Action<Exception> failed);

    /// <summary>Waits until the node's data are loaded, if the node has the data role.</summary>
    void AwaitData(Action loaded, Action<Exception> failed);

    /// <summary>Starts the warm-up tasks that were postponed until the node's data were loaded.</summary>
    void WarmUp();

    /// <summary>Waits until the sentinels allow the node to stop. It completes at once unless the sentinels manage the assignment of nodes to shards.</summary>
    void AskToLeave(Action<NodeStopDecision> answered);

    /// <summary>Asks whether the node is a master with a replica that could take over.</summary>
    void FindSuccessor(Action<bool> answered);

    /// <summary>Asks the sentinels to promote a replica.</summary>
    void HandOver(Action done);

    /// <summary>Asks the keyspace to save its data and stop serving.</summary>
    void Save(PrepareStop how, Action<PrepareStopResult> answered);

    /// <summary>Asks the router to close its ports, and each client connection once its requests are answered.</summary>
    void Drain(Action drained);

    /// <summary>Leaves the cluster and ends all actors.</summary>
    void Terminate(Action terminated);
}
