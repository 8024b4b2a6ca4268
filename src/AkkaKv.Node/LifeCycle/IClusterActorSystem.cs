namespace AkkaKv.Node.LifeCycle;

/// <summary>
/// The actor system through which a node is a member of its cluster, as <see cref="RejoinLoop"/> sees it. Callbacks run on the life cycle's queue.
/// </summary>
internal interface IClusterActorSystem
{
    /// <summary>
    /// Creates a new actor system, which begins to join, and starts the actors in it. It may throw instead of calling <paramref name="failed"/>.
    /// </summary>
    void Recreate(Action<Exception> failed);

    /// <summary>Calls back when the current actor system has ended.</summary>
    void Watch(Action ended);

    /// <summary>Ends the current actor system, if it still runs.</summary>
    void Terminate(Action terminated);
}
