namespace AkkaKv.Node.LifeCycle;

/// <summary>
/// The actor system through which a node is a member of its cluster, as <see cref="RejoinLoop"/> sees it. Callbacks run on the life cycle's queue.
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
