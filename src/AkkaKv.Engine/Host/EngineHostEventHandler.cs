using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Migrations;

namespace AkkaKv.Engine.Host;

/// <summary>Receives the host's events about replication, the disk and other servers, and resumes the sessions that wait for them.</summary>
public sealed class EngineHostEventHandler(CommandEngine engine)
{
    /// <summary>Completes the WAIT and WAITAOF commands that new replica confirmations satisfy.</summary>
    public void AcknowledgementsChanged(long nowMs)
    {
        engine.Waiting.CheckReplicas();
        engine.Waiting.CheckFsyncs();
        engine.Waiting.ResumeReady(nowMs);
    }

    /// <summary>Completes the WAITAOF commands that a finished fsync satisfies.</summary>
    public void FsyncProgressed(long nowMs)
    {
        if (!engine.Waiting.AwaitsFsync)
        {
            return;
        }

        engine.Waiting.CheckFsyncs();
        engine.Waiting.ResumeReady(nowMs);
    }

    /// <summary>Whether a client is blocked in WAITAOF.</summary>
    public bool AwaitsFsync => engine.Waiting.AwaitsFsync;

    /// <summary>
    /// Called when this node switches between master and replica. If it has become a replica, its blocked clients are disconnected, except those of a router,
    /// which get an error.
    /// </summary>
    public void RoleChanged(long nowMs)
    {
        engine.Propagation.ForgetSelectedDatabase();
        if (engine.Replication.IsReplica)
        {
            engine.CrossShard.BecameReplica();
            engine.Waiting.DisconnectAll();
        }
        else
        {
            // This node is now a master and expires all keys itself, so stop separately tracking the expiring keys that clients wrote while it was a replica.
            engine.Expiry.WritableReplicaExpiry.Clear();
        }

        engine.Slots.RoleChanged();
        engine.DemotedMasterClients.CheckRole(nowMs);
        engine.Slots.Redirections.Update(nowMs);
        engine.Waiting.ResumeReady(nowMs);
    }

    /// <summary>Retries the writes that were waiting for the master's lease, after the lease was gained or lost. Each is then executed or refused.</summary>
    public void WritePermissionChanged(long nowMs) => engine.Waiting.ResumeReady(nowMs);

    /// <summary>Completes a MIGRATE with the result of its transfer.</summary>
    public void EndMigration(RunningKeyMigration migration, MigrationResult result, long nowMs)
    {
        engine.MigratingKeys.End(migration, result);
        engine.ServeAwaitedKeys(nowMs);
        engine.Tracking.EndCommand();
        engine.Waiting.ResumeReady(nowMs);
    }

    /// <summary>Whether clients wait for replies to requests forwarded to the new master.</summary>
    public bool HasForwardedRequests => engine.SuccessorForwarder.Waiting > 0;

    /// <summary>
    /// Completes a client request that this former master forwarded to the new master, using the new master's <paramref name="reply"/>. If there is no reply
    /// but <paramref name="wasSent"/> is true, the request may still have been executed.
    /// </summary>
    public void CompleteForwardedRequest(ForwardedClientRequest late, ReadOnlySpan<byte> reply, bool wasSent, long nowMs)
    {
        engine.SuccessorForwarder.End(late, reply, wasSent);
        engine.Waiting.ResumeReady(nowMs);
    }

    /// <summary>
    /// Resends shard-wide settings and scripts when a replica attaches, because it may have missed them. This is harmless for the other replicas.
    /// </summary>
    public void ReplicaAttached()
    {
        if (engine.MaySendToReplicas)
        {
            engine.ShardSettings.SendAllToReplicas();
            engine.Scripts.Shared.SendUnrecorded();
        }
    }
}
