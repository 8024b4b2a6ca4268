using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.DataNode.Saving;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;

namespace AkkaKv.DataNode;

/// <summary>
/// Stops a data node: finishes work that must not be interrupted, ends the replication stream, saves the data, and waits for the replicas to catch up.
/// </summary>
internal sealed class DataNodeShutdownSequence(
    DataNodeContext context, CommandEngine engine, ReplicationController replication, NodePersistence persistence, NodeAof aof, StartupDataLoader startup)
{
    private const long HandoverMaxMs = 2_000;
    private const long PollMs = 5;

    private long? _handoverDeadline;
    private long? _replicasDeadline;
    private bool _isIrrevocable;
    private int _aborts;

    /// <summary>Whether the data were saved for the last time, so that they must not change any more.</summary>
    public bool IsStopped => engine.Pause.IsForShutdown;

    /// <summary>
    /// Whether the stopped node still answers everything but writes, while it waits for its replicas. A master with a lease does not: it has returned
    /// the lease, so that the sentinels can replace it at once.
    /// </summary>
    public bool ServesReads { get; private set; }

    /// <summary>Whether the node stopped inside a script, so that its memory has writes that are in no log.</summary>
    public bool HasDiscardedWrites { get; private set; }

    private bool IsMasterOfSlots => !engine.Replication.IsReplica && engine.Cluster is { } cluster && cluster.View.HasOrAwaitsSlots(cluster.ShardName);

    /// <summary>Implements SHUTDOWN. Returns an error text, or null if the node will stop; <see cref="Prepare"/> then follows.</summary>
    public string? Shutdown(ShutdownOptions options)
    {
        if (options.Abort)
        {
            return TryAbort() ? null : "ERR No shutdown in progress.";
        }

        replication.EndStream();
        if ((aof.FlushAtEnd() is not null && !options.Force) || (persistence.SaveAtEnd(options.Save) is not null && !options.Force))
        {
            if (!IsStopped)
            {
                replication.ResumeStream();
            }

            return "ERR Errors trying to SHUTDOWN. Check logs.";
        }

        if (options.KillsScript)
        {
            HasDiscardedWrites = true;
            engine.Propagation.DiscardFromNow();
            engine.Closing.SilenceAll();
        }

        if (options.Now || options.KillsScript)
        {
            _replicasDeadline = 0;
        }

        StopWrites(mayServeReads: !options.KillsScript && !options.Now);
        if (ServesReads)
        {
            AwaitReplicas(context.Shell.EndNode, aborted: null);
        }
        else if (options.Restarts)
        {
            context.Shell.RestartDataNode();
        }
        else
        {
            context.Shell.EndNode();
        }

        return null;
    }

    /// <summary>Stops the node unless its data cannot be saved, and posts a <see cref="PrepareStopResult"/> to the requester.</summary>
    public void Prepare(PrepareStop request, IMailbox asker)
    {
        if (!HasDiscardedWrites && MustWait(request))
        {
            context.Later(PollMs, () => Prepare(request, asker));
        }
        else
        {
            _isIrrevocable |= request.IsForced;
            var answer = new PrepareStopResult(Stop(request));
            AwaitReplicas(() => asker.Post(answer), () => asker.Post(new PrepareStopResult("a client has sent SHUTDOWN ABORT")));
        }
    }

    private void StopWrites(bool mayServeReads)
    {
        engine.Pause.IsForShutdown = true;
        ServesReads |= mayServeReads && replication is { NeedsLease: false, HasLaggingReplica: true };
    }

    private bool TryAbort()
    {
        if (!ServesReads || _isIrrevocable)
        {
            return false;
        }

        _aborts++;
        (ServesReads, engine.Pause.IsForShutdown, _replicasDeadline, _handoverDeadline) = (false, false, null, null);
        replication.ResumeStream();
        context.Log.Warning("The shutdown is aborted, and writes are accepted again");
        return true;
    }

    private bool MustWait(PrepareStop request)
    {
        // Send the replies that are being held back for a backup's checkpoint. Otherwise they would be lost when the connections close.
        aof.Commits.EndCheckpoints();

        // During a handover, delay the shutdown until the new master has been promoted and has answered the last requests forwarded to it.
        if ((replication.IsFailingOver || engine.Events.HasForwardedRequests)
            && context.MonotonicMs < (_handoverDeadline ??= context.MonotonicMs + HandoverMaxMs))
        {
            return true;
        }

        // If the data is still being loaded at startup, abandon the load and wait for it to end, so that the loader no longer uses the data directory when the
        // node restarts.
        if (startup.Facts is not null)
        {
            startup.Abandon();
            return true;
        }

        // Unless the stop is forced, wait until the AOF's base snapshot is completely written. Otherwise the next start would load older data.
        return !request.IsForced && aof.IsWritingBase;
    }

    /// <summary>Stops the data node if possible. Returns the reason why exiting now would lose data, or null if exiting is safe.</summary>
    private string? Stop(PrepareStop request)
    {
        var signal = request.IsForced ? null : ShutdownOnSignal.Of(engine.Settings, request.IsInterrupt);
        var isForGood = signal is not { Force: false };

        if (!isForGood && !IsStopped && ShutdownOnSignal.IsSafe(engine.Settings, request.IsInterrupt) && IsMasterOfSlots)
        {
            return "its shutdown is configured as 'safe' and no other node has taken over its slots";
        }

        // Stop waiting for the replicas to catch up if the shutdown is configured as 'now', or if a forced stop request arrives during that wait.
        if (signal is { Now: true } || (request.IsForced && _replicasDeadline is not null))
        {
            _replicasDeadline = 0;
        }

        replication.EndStream();
        var unsaved = IsStopped ? null : Save(signal?.Save, isForGood);
        if (unsaved is not null && signal is { Force: true })
        {
            context.Log.Warning("Forced shutdown: the node stops although {0}", unsaved);
            unsaved = null;
        }

        if (unsaved is null)
        {
            replication.Ended();
        }

        if (unsaved is null || isForGood)
        {
            StopWrites(mayServeReads: !IsStopped);
            replication.GiveLeaseBack();
        }
        else
        {
            _replicasDeadline = null;
            replication.ResumeStream();
        }

        return unsaved;
    }

    private string? Save(bool? savesSnapshot, bool isForGood)
    {
        string? unsaved = null;
        if (aof.FlushAtEnd() is { } fileError)
        {
            unsaved = $"the append-only file lacks the latest writes: {fileError}";
        }

        if ((unsaved is null || isForGood) && persistence.SaveAtEnd(savesSnapshot) is { } error)
        {
            unsaved = $"the data cannot be saved: {error}";
        }

        return unsaved;
    }

    /// <summary>
    /// As in Redis (<c>shutdown-timeout</c>), a master waits for its replicas: one of them is the next master, and should have every acknowledged write.
    /// </summary>
    private void AwaitReplicas(Action done, Action? aborted)
    {
        if (IsStopped && replication.HasLaggingReplica)
        {
            _replicasDeadline ??= context.MonotonicMs + (long)engine.Settings.Get(Setting.ShutdownTimeout).TotalMilliseconds;
            if (context.MonotonicMs < _replicasDeadline)
            {
                var aborts = _aborts;
                context.Later(PollMs, () =>
                {
                    if (aborts == _aborts)
                    {
                        AwaitReplicas(done, aborted);
                    }
                    else
                    {
                        aborted?.Invoke();
                    }
                });
                return;
            }

            context.Log.Warning("The node stops before all its replicas have caught up");
        }

        _isIrrevocable |= IsStopped;
        done();
    }
}
