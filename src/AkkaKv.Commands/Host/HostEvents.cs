using AkkaKv.Commands.Execution;
using AkkaKv.Commands.Migrations;

namespace AkkaKv.Commands.Host;

/// <summary>What the host tells the engine about replication, the disk and other servers. Sessions that have waited for it go on.</summary>
public sealed class HostEvents(CommandEngine engine)
{
    /// <summary>Replicas have acknowledged something: ends the WAITs that this satisfies.</summary>
    public void AcknowledgementsChanged(long nowMs)
    {
        engine.Waiting.CheckReplicas();
        engine.Waiting.CheckFsyncs();
        engine.Waiting.ResumeReady(nowMs);
    }

    /// <summary>The disk has taken more of the append-only file: ends the WAITAOFs that this satisfies.</summary>
    public void FsyncProgressed(long nowMs)
    {
        if (!engine.Waiting.AwaitsFsync)
        {
            return;
        }

        engine.Waiting.CheckFsyncs();
        engine.Waiting.ResumeReady(nowMs);
    }

    /// <summary>Whether a client waits for the disk.</summary>
    public bool AwaitsFsync => engine.Waiting.AwaitsFsync;

    /// <summary>The server became a master or a replica: clients that wait for what the new role cannot give are answered.</summary>
    public void RoleChanged(long nowMs)
    {
        engine.Propagation.ForgetSelectedDatabase();
        if (engine.Replication.IsReplica)
        {
            engine.Waiting.DisconnectAll();
        }
        else
        {
            // A master removes whatever has expired.
            engine.Expiry.OfReplica.Clear();
        }

        engine.Slots.RoleChanged();
        engine.FormerClients.Look(nowMs);
        engine.Slots.Redirections.Look(nowMs);
        engine.Waiting.ResumeReady(nowMs);
    }

    /// <summary>Writes that were held back may go on, or be refused.</summary>
    public void WriteRightChanged(long nowMs) => engine.Waiting.ResumeReady(nowMs);

    /// <summary>What the host tried to move to another server is there, or not: ends the command that waits for it.</summary>
    public void EndMigration(Migration migration, MigrationResult result, long nowMs)
    {
        engine.MigratingKeys.End(migration, result);
        engine.ServeAwaitedKeys(nowMs);
        engine.Tracking.EndCommand();
        engine.Waiting.ResumeReady(nowMs);
    }

    /// <summary>Whether clients wait for what the new master answers in this server's place.</summary>
    public bool AwaitsSuccessor => engine.LateRequests.Waiting > 0;

    /// <summary>The new master has answered a request that came too late for this server (<paramref name="reply"/>), or none came: then it may have been executed if it <paramref name="wasSent"/>.</summary>
    public void EndLateRequest(LateRequest late, ReadOnlySpan<byte> reply, bool wasSent, long nowMs)
    {
        engine.LateRequests.End(late, reply, wasSent);
        engine.Waiting.ResumeReady(nowMs);
    }

    /// <summary>A replica follows from here on; it may have missed what is told outside of the data while it was away. All is said again, which changes nothing for the others.</summary>
    public void ReplicaAttached()
    {
        if (engine.TellsReplicas)
        {
            engine.ShardSettings.Repeat();
            engine.Scripts.Shared.Repeat();
        }
    }
}
