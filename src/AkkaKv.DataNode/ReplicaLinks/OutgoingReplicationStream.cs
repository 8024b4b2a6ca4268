using AkkaKv.DataNode.Durability;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>
/// Handles everything in a node's replication stream other than writes. It appends pings and REPLCONF GETACK, starts a new replication history when the data
/// have diverged, and ends the stream at shutdown. Used only inside the keyspace actor.
/// </summary>
internal sealed class OutgoingReplicationStream(
    ReplicationContext context, ReplicationHistory history, FollowedMaster master, AttachedReplicas replicas, ShardQuorum quorum,
    ReplicationStreamMaintenance upkeep)
{
    private const long CronPeriodMs = 1000;

    private readonly List<StreamMaintenanceEffect> _effects = [];

    private bool _acksWanted;
    private bool _hasDiverged;
    private long? _end;
    private long _lastCronAt;

    /// <summary>Whether a REPLCONF GETACK is waiting to be appended to the replication stream.</summary>
    public bool WantsAcknowledgements => _acksWanted && _end is null;

    /// <summary>Whether this master has ended its replication stream for a shutdown, and some replica has not yet confirmed all of it.</summary>
    public bool HasLaggingReplica => _end is { } end && !master.IsFollowing && !replicas.ListedReplicas.HaveAll(end);

    /// <summary>Schedules a REPLCONF GETACK, to be sent to the replicas when the keyspace actor has finished handling its current message.</summary>
    public void RequestAcknowledgements() => _acksWanted = true;

    /// <summary>Appends the pending REPLCONF GETACK; see <see cref="WantsAcknowledgements"/>.</summary>
    public void AskReplicas()
    {
        _acksWanted = false;
        if (!master.IsFollowing && quorum.MayAppend)
        {
            history.Buffer.Append(ReplicationStreamCommands.GetAck);
        }
    }

    /// <summary>
    /// Freezes the replication offset because the node is about to stop. Call before the data are saved, so that the file and the replicas agree on the offset.
    /// </summary>
    public void End()
    {
        if (_end is not null)
        {
            return;
        }

        _end = history.Offset;

        // Send REPLCONF GETACK, which is faster than waiting for the replicas' periodic confirmations.
        if (HasLaggingReplica && quorum.MayAppend)
        {
            history.Buffer.Append(ReplicationStreamCommands.GetAck);
        }
    }

    /// <summary>Reopens the replication stream after <see cref="End"/>, when the shutdown is aborted.</summary>
    public void Resume() => _end = null;

    /// <summary>Notes that the data no longer match the replication stream.</summary>
    public void Diverged()
    {
        _hasDiverged = true;
        if (master.IsFollowing)
        {
            master.Session.Diverge();
        }
    }

    /// <summary>
    /// If the data no longer match the replication stream, starts a new stream with a new replication id. This node's replicas then need a full
    /// resynchronisation, and so does the node itself if it has a master.
    /// </summary>
    public void ResetHistoryIfDiverged()
    {
        if (!_hasDiverged)
        {
            return;
        }

        _hasDiverged = false;
        context.Log.Warning("A command ran out of memory or failed, and may be partly applied: the replicas get a full resynchronisation");
        history.Reset(context.NewId());
        context.Engine.Propagation.ForgetSelectedDatabase();
        replicas.DropAll();
    }

    /// <summary>Pings the replicas and trims the replication backlog. Call it several times a second while the replication offset may advance.</summary>
    public void Cron()
    {
        var now = context.MonotonicMs;
        if (now - _lastCronAt < CronPeriodMs || _end is not null)
        {
            return;
        }

        _lastCronAt = now;
        history.Buffer.Trim();
        _effects.Clear();
        upkeep.Step(now, !master.IsFollowing, replicas.ListedReplicas.Count + replicas.ObserverCount, history.Buffer.IsActive, _effects);
        foreach (var effect in _effects)
        {
            if (effect == StreamMaintenanceEffect.AppendPing)
            {
                history.Buffer.Append(ReplicationStreamCommands.Ping);
            }
            else if (!quorum.IsOn)
            {
                history.StopBacklog(context.NewId());
            }
        }
    }
}
