using AkkaKv.Commands.Parameters;
using AkkaKv.Node.Durability;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;
using AkkaKv.Replication;
using AkkaKv.Settings;

namespace AkkaKv.Node.ReplicaLinks;

/// <summary>Makes the node a master or a replica, and changes its history, links and right to write accordingly. Used only inside the keyspace actor.</summary>
internal sealed class ReplicationRole(
    ReplicationContext context, ReplicationHistory history, FollowedMaster master, AttachedReplicas replicas, MasterConnectOptions access,
    MasterServingPermission right, IReplicationListener listener)
{
    private bool _hasChanged;
    private bool _isReleased;

    /// <summary>Whether the node has restored a replication id and offset from its data files, but does not know yet whether it is the master.</summary>
    private bool _isRestored;

    private bool IsReplica => master.IsFollowing;

    /// <summary>
    /// Makes the node a master or a replica at startup, as configured. The status listener is not notified, because the node's first status report includes the
    /// role anyway.
    /// </summary>
    public void Start()
    {
        if (access.ConfiguredMaster is { } configured)
        {
            BecomeReplica(configured.Host, configured.Port, TakeoverRequest.None);
        }
        else
        {
            right.RoleChanged(isMaster: true);
        }
    }

    /// <summary>Lets the link to the master begin, now that the node has loaded its data.</summary>
    public void Release()
    {
        _isReleased = true;
        master.Release();
    }

    /// <summary>
    /// Restores the replication id and offset of the loaded data; without an id they begin a new history. A replica asks its master to resync from there. A
    /// master keeps the id until <see cref="ConfirmMaster"/>, because it may still be ordered to follow another node.
    /// </summary>
    public void Restore(ReplicationId? id, long offset, int streamDatabase)
    {
        history.Restore(id ?? context.NewId(), offset);
        master.Session.RestoreDatabase(streamDatabase);
        if (IsReplica)
        {
            history.Follow();
        }

        _isRestored = !IsReplica;
    }

    /// <summary>
    /// Confirms this node as the master. A restored history goes on under a new id, so that replicas with a prefix of that history can resync partially.
    /// </summary>
    public void ConfirmMaster()
    {
        if (!_isRestored || IsReplica)
        {
            return;
        }

        _isRestored = false;
        history.Follow();
        history.Promote(context.NewId());
        context.Engine.Propagation.ForgetSelectedDatabase();
    }

    /// <summary>Finds out whether this master may write now.</summary>
    public void RefreshWriteRight() => right.Refresh(IsReplica, _isReleased && !_isRestored);

    /// <summary>
    /// Implements REPLICAOF: follows the given address, or becomes a master when the host is null. Does nothing if the node has that role already.
    /// </summary>
    public void ReplicaOf(string? host, int port)
    {
        if (host is not null)
        {
            if (master.Settings is not { } current || current.Host != host || current.Port != port)
            {
                Follow(host, port, TakeoverRequest.None);
            }
        }
        else if (IsReplica)
        {
            Promote();
        }
    }

    /// <summary>Makes this node a replica of the given master.</summary>
    public void Follow(string host, int port, TakeoverRequest takeover)
    {
        BecomeReplica(host, port, takeover);
        listener.StatusChanged();
    }

    /// <summary>Makes this node a master.</summary>
    public void Promote()
    {
        if (master.Settings is { } former)
        {
            listener.PromotedFrom(former.Host, former.Port);
        }

        master.Leave();
        access.ChosenByOperator = null;
        history.Promote(context.NewId());
        context.Log.Info(
            "MASTER MODE enabled. New replication ID is {0}, the old one {1} is valid up to offset {2}", history.Id, history.SecondId, history.SecondOffset);
        if (master.Session.Failed.Any)
        {
            // This node failed to execute some commands of its former master, but other replicas did execute them. Force a full resynchronisation, because
            // after a partial one their data would differ from this new master's.
            context.Log.Warning(
                "This node could not execute all commands of its former master. Its data is now authoritative, and its replicas get a full resynchronisation");
            master.Session.Failed.Forget();
            history.Reset(context.NewId());
        }

        replicas.DropAll();
        ChangeRole();
        listener.StatusChanged();
    }

    /// <summary>
    /// Makes the engine recheck its blocked clients after the current keyspace message. It cannot do so within a command, because those clients execute
    /// commands.
    /// </summary>
    public void NoteChange() => _hasChanged = true;

    /// <summary>Whether <see cref="NoteChange"/> has asked for a recheck of the blocked clients since the last call.</summary>
    public bool TakeChange()
    {
        var hasChanged = _hasChanged;
        _hasChanged = false;
        return hasChanged;
    }

    private void BecomeReplica(string host, int port, TakeoverRequest takeover)
    {
        var nowMs = context.Engine.Server.UnixTimeMicroseconds / 1000;
        var link = access.BeginLink(host, port, takeover);
        context.Log.Info("REPLICAOF {0} enabled", new HostPort(host, port));
        _isRestored = false;
        master.Follow(link, nowMs);
        ChangeRole();
    }

    private void ChangeRole()
    {
        context.Engine.Propagation.ForgetSelectedDatabase();
        NoteChange();
        context.Engine.Settings.Set(Setting.ReplicaOf, master.Settings is { } link ? $"{link.Host} {link.Port}" : "");
        right.RoleChanged(!IsReplica);
        RefreshWriteRight();
        LogRoleLetter.Current = IsReplica ? 'S' : 'M';
    }
}
