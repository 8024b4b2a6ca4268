using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;

namespace AkkaKv.Engine.Ownership;

/// <summary>Handles slot moves on the shard that receives the slots: starts, completes and ends the imports of their keys, one import at a time.</summary>
internal sealed class SlotImportCoordinator(
    ServerSettings settings, IServerControl server, IReplicationControl replication, SessionRegistry sessions, ShardScope scope, ForeignSlotKeys foreignKeys,
    ClientSessionCloser closer, ShardSettings shardSettings, StrayKeyDisposal strayKeys, KeyLocks locks) : IKeyObserver
{
    /// <summary>The most recent slot import that failed for exceeding maxmemory, and the value of maxmemory at that time.</summary>
    private (SlotImport Import, long MaxMemory)? _tooLarge;

    private long _lastIdOfFormerRole;

    /// <summary>Whether a transaction has yet to flush this shard. It may have flushed the source already, whose newer keys would then be lost here.</summary>
    private bool AwaitsFlush => locks.All.Any(held => held.Part.WritesAll);

    /// <summary>
    /// Records that this node has switched between master and replica. Connections opened before the switch may no longer start a slot import.
    /// </summary>
    public void RoleChanged() => _lastIdOfFormerRole = sessions.LastId;

    /// <summary>
    /// Starts importing the keys of a slot move over the session's connection. Returns null on success, or an error if the import cannot start.
    /// </summary>
    public string? Begin(ClientSession session, string moveId)
    {
        ClusterState cluster = scope.Cluster!;
        if (cluster.View.Map?.Moves.FirstOrDefault(move => move.Id == moveId && move.To == cluster.ShardName) is not { } move)
        {
            return "TRYAGAIN This node has not heard yet that slots come to it";
        }

        // Refuse a slot import on a connection opened before this node's last role change. The source master may since have delivered the keys on a newer
        // connection. This node forgot that import when its role changed, so starting again would delete the delivered keys.
        if (session.Id <= _lastIdOfFormerRole)
        {
            return "ERR This node has changed its role since the connection was made";
        }

        // Refuse a slot move immediately if an earlier attempt to import it exceeded maxmemory and that limit is unchanged. A source master running an earlier
        // release retries after an error, and each attempt would fill this node's memory again.
        if (_tooLarge is { } failed && failed.Import.Move == move && failed.MaxMemory == settings.MaxMemory)
        {
            return failed.Import.Failure;
        }

        if (AwaitsFlush)
        {
            return "TRYAGAIN A transaction across shards is about to flush this node";
        }

        if (cluster.Import is { } former)
        {
            if (former.Move != move)
            {
                return "TRYAGAIN This node is importing the slots of another move";
            }

            if (former.SessionId > session.Id)
            {
                return "ERR A newer connection imports these slots";
            }

            if (former.Session is { } source && source != session)
            {
                closer.Abort(source, "a newer connection took over the slot import");
            }

            Discard(former);
            session.Import = null;
        }

        List<int> occupied = [.. ForeignSlotDeletionTracker.SlotsOf(move).Where(slot => foreignKeys.CountOf(slot) > 0)];
        if (occupied.Count > 0)
        {
            return strayKeys.DiscardKeys(occupied) ?? "TRYAGAIN What is left here of these slots is removed first";
        }

        session.Import = new SlotImport(move, session);
        if (cluster.View.Map.RangesOf(cluster.ShardName).Count == 0)
        {
            shardSettings.ResetImportMode(session);
        }

        cluster.SetImport(session.Import);
        foreignKeys.DeletionTracker.BeginImport(move);
        foreignKeys.RequestRecheck();
        return null;
    }

    /// <summary>Marks the slot import as complete. Returns null on success, or an error if some of the slots' keys may be missing.</summary>
    public string? Complete(ClientSession session, string moveId)
    {
        if (session.Import is not { IsBroken: false } import || import.Move.Id != moveId || scope.Cluster!.Import != import || AwaitsFlush)
        {
            return "ERR The keys of these slots are not all here";
        }

        import.IsComplete = true;
        scope.Cluster.SetImport(import);
        return null;
    }

    /// <summary>
    /// Discards an incomplete slot import when the source master disconnects. A complete import is kept, because this shard may become the owner of its slots
    /// at any moment.
    /// </summary>
    public void SourceDisconnected(SlotImport import)
    {
        import.Session = null;
        if (scope.Cluster?.Import == import && !import.IsComplete)
        {
            Discard(import);
        }
    }

    /// <summary>Aborts an unfinished import to free memory for this shard's own clients when no key can be evicted. Returns whether there was one.</summary>
    public bool FailForLackOfMemory()
    {
        if (scope.Cluster?.Import is not { IsComplete: false } import)
        {
            return false;
        }

        long limit = settings.MaxMemory;
        import.Failure = $"OOM The slots do not fit into the target's maxmemory of {limit} bytes; raise it or move fewer slots";
        _tooLarge = (import, limit);
        server.Log(3, $"The import of slots {import.Move} has failed: they do not fit into maxmemory ({limit} bytes). The source keeps them. "
            + $"Raise maxmemory or move fewer slots");
        Discard(import);
        return true;
    }

    /// <inheritdoc/>
    public bool IsWatching => scope.Cluster is not null;

    /// <inheritdoc/>
    public void KeyChanged(ClientSession? by, Database database, ReadOnlySpan<byte> key)
    {
        if (by is not null && replication.IsReplica)
        {
            foreignKeys.ChangedByMaster(database, key);
        }
    }

    /// <summary>
    /// Marks the running slot import, if any, as broken. Called when a command such as FLUSHALL has removed a database's keys wholesale, which may include
    /// imported ones.
    /// </summary>
    public void AllKeysChanged(Database database)
    {
        if (scope.Cluster?.Import is { } import)
        {
            import.IsBroken = true;
        }
    }

    /// <summary>Ends the current slot import, if any, and keeps the imported keys.</summary>
    public void End()
    {
        if (scope.Cluster?.Import is not { } import)
        {
            return;
        }

        scope.Cluster.SetImport(null);

        // Make all further commands on the slot import's connection fail. If the connection were treated as an ordinary client, its writes still in flight
        // could arrive after a later attempt has imported the slots, and be applied twice.
        import.Failure ??= "ERR The import of these slots has ended";
    }

    private void Discard(SlotImport import)
    {
        End();
        foreignKeys.Discard(ForeignSlotDeletionTracker.SlotsOf(import.Move));
    }
}
