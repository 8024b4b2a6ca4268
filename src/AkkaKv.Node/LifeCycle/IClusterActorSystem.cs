namespace AkkaKv.Node.LifeCycle;

/// <summary>
/// The operations that <see cref="RejoinLoop"/> needs on the node's cluster actor system. Callbacks run on the work queue of the node's life cycle.
/// </summary>
internal interface IClusterActorSystem
{
    /// <summary>
    /// Creates a new actor system, starts its actors and begins joining the cluster. An error is either passed to <paramref name="failed"/> or thrown.
    /// </summary>
    void Recreate(Action<Exception> failed);

    /// <summary>Calls back when the current actor system has ended.</summary>
    void Watch(Action ended);

    /// <summary>Ends the current actor system, if it still runs.</summary>
    void Terminate(Action terminated);
}
