using AkkaKv.DataNode.Durability;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>
/// Makes the node a master or a replica, and updates its replication id, replication connections and permission to write accordingly. Used only inside the
/// keyspace actor.
/// </summary>
internal sealed class ReplicationRole(
    ReplicationContext context, ReplicationHistory history, FollowedMaster master, AttachedReplicas replicas, MasterConnectOptions access,
    MasterServingPermission right, IReplicationListener listener)
{
    private bool _hasChanged;
    private bool _isReleased;

    /// <summary>
    /// Whether the node has restored a replication id and offset from its data files, but does not know yet whether it is the master. Its data do not change
    /// meanwhile.
    /// </summary>
    public bool AwaitsRole { get; private set; }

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

    /// <summary>Allows this node, if it is a replica, to connect to its master, now that the node has loaded its data.</summary>
    public void Release()
    {
        _isReleased = true;
        master.Release();
    }

    /// <summary>
    /// Restores the replication id and offset that were saved with the loaded data, or generates a new id if none was saved. A replica asks its master to
    /// resync from this position. A master keeps the id until <see cref="ConfirmMaster"/> is called, because it may still be told to become a replica.
    /// </summary>
    public void Restore(ReplicationId? id, long offset, int streamDatabase)
    {
        history.Restore(id ?? context.NewId(), offset);
        master.Session.RestoreDatabase(streamDatabase);
        if (IsReplica)
        {
            history.Follow();
        }

        AwaitsRole = !IsReplica;
    }

    /// <summary>
    /// Confirms this node as the master. If it restored a replication id from its data files, it switches to a new id and keeps the old one as its secondary
    /// id, so that replicas that are not ahead of it can resync partially.
    /// </summary>
    public void ConfirmMaster()
    {
        if (!AwaitsRole || IsReplica)
        {
            return;
        }

        AwaitsRole = false;
        history.Follow();
        history.Promote(context.NewId());
        context.Engine.Propagation.ForgetSelectedDatabase();
    }

    /// <summary>Re-evaluates whether this node may currently accept writes as a master.</summary>
    public void RefreshWritePermission() => right.Refresh(IsReplica, _isReleased && !AwaitsRole);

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
        if (context.Engine.LostWrites.Lines.Count > 0)
        {
            // This newly promoted master failed to execute some commands of its former master that the other replicas did execute. Force those replicas into a
            // full resynchronisation, because after a partial one their data would differ from this node's.
            context.Log.Warning(
                "This node lacks writes of its former master. Its data is now authoritative, and its replicas get a full resynchronisation. {0}",
                string.Join(". ", context.Engine.LostWrites.Lines));
            master.LostWrites.Reset([]);
            history.Reset(context.NewId());
        }

        replicas.DropAll();
        ChangeRole();
        listener.StatusChanged();
    }

    /// <summary>
    /// Requests a recheck of the blocked clients once the keyspace actor has handled its current message. The recheck cannot run inside a command, because
    /// unblocked clients execute commands themselves.
    /// </summary>
    public void NoteChange() => _hasChanged = true;

    /// <summary>
    /// Whether <see cref="NoteChange"/> has requested a recheck of the blocked clients since this method was last called. Clears the request.
    /// </summary>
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
        AwaitsRole = false;
        master.Follow(link, nowMs);
        ChangeRole();
    }

    private void ChangeRole()
    {
        context.Engine.Propagation.ForgetSelectedDatabase();
        NoteChange();
        context.Engine.Settings.Set(Setting.ReplicaOf, master.Settings is { } link ? $"{link.Host} {link.Port}" : "");
        right.RoleChanged(!IsReplica);
        RefreshWritePermission();
        LogRoleLetter.Current = IsReplica ? 'S' : 'M';
    }
}
