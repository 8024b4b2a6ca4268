using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.CrossShard;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Migrations;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Ownership;
using AkkaKv.Engine.Propagation;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Storage;
using AkkaKv.Engine.Tracking;
using AkkaKv.Keyspace;

namespace AkkaKv.Engine.Maintenance;

/// <summary>Receives the host's events about replication, the disk and other servers, and resumes the sessions that wait for them.</summary>
public sealed class EngineHostEventHandler
{
    private readonly KeyValueStore _store;
    private readonly IReplicationControl _replication;
    private readonly WriteAuthority _authority;
    private readonly ForeignSlotKeys _foreignKeys;
    private readonly WriteCommandPropagator _propagation;
    private readonly TrackingTable _trackingTable;
    private readonly WritableReplicaKeyExpiry _replicaExpiry;
    private readonly BlockedSessions _waiting;
    private readonly ClientSessionCloser _closer;
    private readonly NewMasterForwarder _forwarder;
    private readonly DemotedMasterClients _demotedClients;
    private readonly CommandEffects _effects;
    private readonly MigrationCompletion _migrations;
    private readonly BlockedCommandRunner _blockedCommands;
    private readonly ReplicatedScripts _sharedScripts;
    private readonly ShardSettings _shardSettings;
    private readonly RequestsAwaitingRedirection _redirections;
    private readonly SlotOwnership _ownership;
    private readonly CrossShardTransactions _crossShard;

    internal EngineHostEventHandler(
        KeyValueStore store, IReplicationControl replication, WriteAuthority authority, ForeignSlotKeys foreignKeys, WriteCommandPropagator propagation,
        TrackingTable trackingTable, WritableReplicaKeyExpiry replicaExpiry, BlockedSessions waiting, ClientSessionCloser closer, NewMasterForwarder forwarder,
        DemotedMasterClients demotedClients, CommandEffects effects, MigrationCompletion migrations, BlockedCommandRunner blockedCommands,
        ReplicatedScripts sharedScripts, ShardSettings shardSettings, RequestsAwaitingRedirection redirections, SlotOwnership ownership,
        CrossShardTransactions crossShard)
    {
        _store = store;
        _replication = replication;
        _authority = authority;
        _foreignKeys = foreignKeys;
        _propagation = propagation;
        _trackingTable = trackingTable;
        _replicaExpiry = replicaExpiry;
        _waiting = waiting;
        _closer = closer;
        _forwarder = forwarder;
        _demotedClients = demotedClients;
        _effects = effects;
        _migrations = migrations;
        _blockedCommands = blockedCommands;
        _sharedScripts = sharedScripts;
        _shardSettings = shardSettings;
        _redirections = redirections;
        _ownership = ownership;
        _crossShard = crossShard;
    }

    /// <summary>Completes the WAIT and WAITAOF commands that new replica confirmations satisfy.</summary>
    public void AcknowledgementsChanged(long nowMs)
    {
        _waiting.CheckReplicas();
        _waiting.CheckFsyncs();
        _waiting.ResumeReady(nowMs);
    }

    /// <summary>Completes the WAITAOF commands that a finished fsync satisfies.</summary>
    public void FsyncProgressed(long nowMs)
    {
        if (!_waiting.AwaitsFsync)
        {
            return;
        }

        _waiting.CheckFsyncs();
        _waiting.ResumeReady(nowMs);
    }

    /// <summary>Whether a client is blocked in WAITAOF.</summary>
    public bool AwaitsFsync => _waiting.AwaitsFsync;

    /// <summary>
    /// Called when this node switches between master and replica. If it has become a replica, its blocked clients are disconnected, except those of a router,
    /// which get an error.
    /// </summary>
    public void RoleChanged(long nowMs)
    {
        _propagation.ForgetSelectedDatabase();
        if (_replication.IsReplica)
        {
            _crossShard.BecameReplica();
            _closer.DisconnectBlocked();
        }
        else
        {
            // This node is now a master and expires all keys itself, so stop separately tracking the expiring keys that clients wrote while it was a replica.
            _replicaExpiry.Clear();
        }

        _ownership.RoleChanged();
        _demotedClients.CheckRole(nowMs);
        _redirections.Update(nowMs);
        _waiting.ResumeReady(nowMs);
    }

    /// <summary>Retries the writes that were waiting for the master's lease, after the lease was gained or lost. Each is then executed or refused.</summary>
    public void WritePermissionChanged(long nowMs) => _waiting.ResumeReady(nowMs);

    /// <summary>Completes a MIGRATE with the result of its transfer.</summary>
    public void EndMigration(RunningKeyMigration migration, MigrationResult result, long nowMs)
    {
        _migrations.End(migration, result);
        _blockedCommands.ServeAwaitedKeys(nowMs);
        _trackingTable.EndCommand();
        _waiting.ResumeReady(nowMs);
    }

    /// <summary>Whether clients wait for replies to requests forwarded to the new master.</summary>
    public bool HasForwardedRequests => _forwarder.Waiting > 0;

    /// <summary>
    /// Completes a client request that this former master forwarded to the new master, using the new master's <paramref name="reply"/>. If there is no reply
    /// but <paramref name="wasSent"/> is true, the request may still have been executed.
    /// </summary>
    public void CompleteForwardedRequest(ForwardedClientRequest late, ReadOnlySpan<byte> reply, bool wasSent, long nowMs)
    {
        _forwarder.End(late, reply, wasSent);
        _waiting.ResumeReady(nowMs);
    }

    /// <summary>
    /// Resends shard-wide settings and scripts when a replica attaches, because it may have missed them. This is harmless for the other replicas.
    /// </summary>
    public void ReplicaAttached()
    {
        if (_authority.MaySendToReplicas)
        {
            _shardSettings.SendAllToReplicas();
            _sharedScripts.SendUnrecorded();
        }
    }

    /// <summary>Reports that the whole data set is about to be replaced by a full resynchronisation. Called outside of any command.</summary>
    public void DataReplaced(long nowMs)
    {
        for (int i = 0; i < _store.DatabaseCount; i++)
        {
            _effects.AllKeysChanged(_store[i], replacement: null, nowMs);
        }

        _replicaExpiry.Clear();
        _foreignKeys.DeletionTracker.Forget();
        _foreignKeys.RequestRecheck();
        _effects.InvalidateAll();
    }

    /// <summary>Serves sessions blocked on keys after a full resynchronisation has been loaded.</summary>
    public void DataLoaded(long nowMs)
    {
        for (int i = 0; i < _store.DatabaseCount; i++)
        {
            _effects.WakeAll(_store[i]);
        }

        _blockedCommands.ServeAwaitedKeys(nowMs);
        _waiting.ResumeReady(nowMs);
    }
}
