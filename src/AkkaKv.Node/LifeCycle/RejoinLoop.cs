using AkkaKv.Platform;

namespace AkkaKv.Node.LifeCycle;

/// <summary>
/// Keeps a node in its cluster. Akka.Cluster never takes a removed member back, so the node joins again with a new actor system. All methods must be called on
/// the node's life cycle work queue.
/// </summary>
/// <remarks>
/// Each attempt is one actor system. When it ends, the next attempt begins at once, or after a pause if it failed to start. The keyspace, the router and their
/// clients live in the local actor system, so rejoining loses no data, replication history or connections.
/// </remarks>
internal sealed class RejoinLoop(IClusterActorSystem parts, SerialQueue queue, ILog log)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The number of the current attempt to join the cluster. It changes when an attempt ends, so that late callbacks of that attempt are ignored.
    /// </summary>
    private int _attempt;
    private bool _isStopped;

    /// <summary>Begins to watch the node's first cluster actor system, in order to rejoin when it ends.</summary>
    public void Start() => Watch();

    /// <summary>Leaves the cluster and does not join again.</summary>
    public void Stop(Action terminated)
    {
        _isStopped = true;
        parts.Terminate(terminated);
    }

    private void Watch()
    {
        var attempt = _attempt;
        parts.Watch(() => Rejoin(attempt));
    }

    private void Rejoin(int endedAttempt)
    {
        if (!TryEnd(endedAttempt))
        {
            return;
        }

        log.Warning("This node is not a member of the cluster any more, and joins it again. It keeps its data");
        var attempt = _attempt;
        try
        {
            parts.Recreate(error => Retry(attempt, error));
        }
        catch (Exception e)
        {
            Retry(attempt, e);
        }

        if (attempt == _attempt)
        {
            Watch();
        }
    }

    private void Retry(int failedAttempt, Exception error)
    {
        if (!TryEnd(failedAttempt))
        {
            return;
        }

        log.Error("This node cannot join the cluster, and tries again: {0}", error.Message);
        var pause = _attempt;
        parts.Terminate(() => queue.PostAfter(RetryInterval, () => Rejoin(pause)));
    }

    private bool TryEnd(int attempt)
    {
        if (_isStopped || attempt != _attempt)
        {
            return false;
        }

        _attempt++;
        return true;
    }
}
