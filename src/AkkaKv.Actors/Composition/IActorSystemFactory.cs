using Akka.Actor;
using AkkaKv.Cluster;
using AkkaKv.Network.Tls;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Composition;

/// <summary>
/// Creates and terminates a node's actor systems. Everything that the simulator does differently with Akka is behind this interface. Callbacks may come on any
/// thread.
/// </summary>
public interface IActorSystemFactory
{
    /// <summary>Creates the actor system that lives as long as the node, and connects it to the log.</summary>
    ActorSystem CreateLocal(NodeSettings settings);

    /// <summary>Creates an actor system that opens the cluster port and begins to join, and connects it to the log.</summary>
    /// <exception cref="NodeStartException">The cluster port cannot be opened.</exception>
    ActorSystem CreateCluster(NodeSettings settings, TlsContext tls, RejoinState memory);

    /// <summary>Starts the helper actors for Akka.Cluster membership.</summary>
    void StartMembershipActors(ActorSystem cluster, NodeSettings settings, RejoinState memory);

    /// <summary>Precompiles latency-critical code. Called once the node's data is loaded.</summary>
    void WarmUp(ActorSystem local, NodeSettings settings);

    /// <summary>Calls back when the actor system has ended for any reason, also if it has ended already.</summary>
    void Watch(ActorSystem system, Action ended);

    /// <summary>Terminates the actor system, and invokes the callback once it has terminated, even if it had already done so.</summary>
    void Terminate(ActorSystem system, Action terminated);
}
