using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>
/// Keeps a master's stream from the moment at which a switch has made its cluster the primary, until the former primary reads it. That takes seconds, which a
/// small backlog does not last. Used only inside the keyspace actor.
/// </summary>
/// <remarks>It holds the place of that reader, and so has the same limit as one that is attached. A failover leaves only the successor's backlog.</remarks>
internal sealed class SwitchBacklog(ReplicationContext context, ReplicationBuffer buffer)
{
    private const long KeptMaxMs = 60_000;

    private ReplicationCursor? _cursor;

    /// <summary>The end of the stream and the time when the cluster was last seen switching. The former primary begins at or before that offset.</summary>
    private (long Offset, long AtMs) _switched;

    /// <summary>Call after a turn that has added to the stream, and several times a second.</summary>
    /// <param name="lagMax">How far a reader may be behind; 0 for no limit.</param>
    public void Review(long lagMax)
    {
        var role = context.Engine.Settings.Role;
        if (role.Kind == StandbyRoleKind.Switching && buffer.IsActive && !context.Engine.Replication.IsReplica)
        {
            // The cursor is there beforehand, because the first turn with clients' writes can exceed the backlog.
            Release();
            (_cursor, _switched) = (buffer.OpenCursor(buffer.FirstOffset - 1, lagMax), (buffer.EndOffset, context.MonotonicMs));
        }
        else if (_cursor is null || role is not { Kind: StandbyRoleKind.Primary, Start.Length: > 0 } || context.Engine.Replication.IsReplica)
        {
            Release();
        }
        else if (_cursor.IsOverrun || context.MonotonicMs - _switched.AtMs > KeptMaxMs)
        {
            context.Log.Info("The former primary has not begun to follow in time, so the writes since the switch are no longer kept for it");
            Release();
        }
    }

    /// <summary>Call when a backup, copy or standby has got its own cursor after the given offset.</summary>
    public void OnObserved(long offset)
    {
        if (offset <= _switched.Offset)
        {
            Release();
        }
    }

    private void Release()
    {
        if (_cursor is not null)
        {
            buffer.Release(_cursor);
            _cursor = null;
        }
    }
}
