using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>Implements the FAILOVER command by running a <see cref="FailoverCoordinator"/> inside the keyspace actor.</summary>
internal sealed class PlannedFailover(ReplicationContext context, ReplicationHistory history, AttachedReplicaList roster, ReplicationRole role,
    OutgoingReplicationStream stream, IReplicationListener listener)
{
    private readonly FailoverCoordinator _core = new();
    private readonly List<FailoverEffect> _outbox = [];

    private bool _mayAskOnce;

    /// <summary>The state of the planned failover.</summary>
    public PlannedFailoverState State => _core.State;

    /// <summary>Whether a planned failover is under way.</summary>
    public bool IsUnderWay => _core.IsUnderWay;

    private long Now => context.MonotonicMs;

    /// <summary>Implements FAILOVER. Returns an error text, or null.</summary>
    public string? Begin(FailoverRequest request, bool isReplica)
    {
        var error = _core.Request(Now, request, isReplica, roster, _outbox);
        Perform();
        return error;
    }

    /// <summary>Implements FAILOVER ABORT. Returns an error text, or null.</summary>
    public string? Abort()
    {
        var error = _core.Abort(_outbox);
        Perform();
        return error;
    }

    /// <summary>Cancels the failover, because an authorised REPLICAOF overrules it.</summary>
    public void Drop()
    {
        _core.Drop(_outbox);
        Perform();
    }

    /// <summary>Handles the answer of the failover's target, which has either taken over or refused.</summary>
    public void Answered(bool accepted)
    {
        _core.Answered(accepted, _outbox);
        Perform();
    }

    /// <summary>Checks whether the failover's target has caught up. Costs nothing while no failover is under way.</summary>
    public void Watch()
    {
        if (_core.State != PlannedFailoverState.WaitsForSync)
        {
            return;
        }

        _core.CheckProgress(Now, history.Offset, roster, listener.OwesAnswers, _outbox);
        Perform();
    }

    /// <summary>
    /// Whether the master may append REPLCONF GETACK to the replication stream, which advances the offset. During a planned failover only one is allowed, at
    /// the start, so that the master need not wait up to a second for the replicas' next periodic ACK.
    /// </summary>
    public bool MayAskForConfirmation()
    {
        if (!IsUnderWay)
        {
            return true;
        }

        var may = _mayAskOnce;
        _mayAskOnce = false;
        return may;
    }

    private void Perform()
    {
        foreach (var effect in _outbox.ToArray())
        {
            switch (effect)
            {
                case FailoverEffect.PauseWrites:
                    context.Engine.Pause.IsForFailover = true;
                    context.Engine.DiskReplies.AnswerWrites();
                    _mayAskOnce = true;
                    stream.RequestAcknowledgements();
                    break;
                case FailoverEffect.ResumeWrites:
                    context.Engine.Pause.IsForFailover = false;
                    role.NoteChange();
                    break;
                case FailoverEffect.ReplicateFromFailoverTarget target:
                    role.Follow(target.Host, target.Port, target.Takeover);
                    break;
                case FailoverEffect.ResumeMasterRole:
                    role.Promote();
                    break;
                case FailoverEffect.LogFailoverMessage announce:
                    context.Log.Info("{0}", announce.Text);
                    break;
            }
        }

        _outbox.Clear();
    }
}
