using AkkaKv.Cluster;
using AkkaKv.DataNode.Durability;
using AkkaKv.DataNode.Saving;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Identity;
using AkkaKv.Persistence.Aof;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Replication;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>
/// Replication as the engine and the data node see it. It builds the replication components, passes each call to the right one, and fixes the order in which
/// they run for each keyspace message. Used only inside the keyspace actor.
/// </summary>
internal sealed class ReplicationController : IReplicationControl, IReplicationStream, IQuorumHost
{
    private readonly ReplicationContext _context;
    private readonly IReplicationListener _listener;
    private readonly WriteFence? _fence;
    private readonly TrafficCounters _fromMaster;
    private readonly ClusterIdConnectionFilter _guard;
    private readonly ReplicationHistory _history;
    private readonly MasterConnectOptions _access;
    private readonly AttachedReplicas _replicas;
    private readonly FollowedMaster _master;
    private readonly MasterServingPermission _permission;
    private readonly ReplicationRole _role;
    private readonly OutgoingReplicationStream _stream;
    private readonly PlannedFailover _failover;
    private readonly SmallMasterHandover _smallMaster;
    private readonly ReplicaCommandHandler _requests;
    private readonly ReplicationConfigApplier _parameters;

    /// <param name="settings">The node's settings.</param>
    /// <param name="inForce">The current settings, including changes by CONFIG SET.</param>
    /// <param name="tls">The TLS certificates for the node's connections to other nodes.</param>
    /// <param name="traffic">Counts the node's bytes, those from its master included.</param>
    /// <param name="fence">The lease by which this node writes as a master; null: it needs none.</param>
    /// <param name="context">The data node's services that replication uses.</param>
    /// <param name="listener">Receives replication events.</param>
    public ReplicationController(NodeSettings settings, ServerSettings inForce, TlsContext tls, TrafficCounters traffic, WriteFence? fence,
        ReplicationContext context, IReplicationListener listener)
    {
        (_context, _listener, _fence, _fromMaster) = (context, listener, fence, new TrafficCounters(traffic));
        var output = settings.Gateway.ReplicaOutput;
        var links = new ReplicaSettings(
            TimeoutMs: (long)settings.Get(Setting.ReplTimeout).TotalMilliseconds, LagHardMax: output.HardBytes, LagSoftMax: output.SoftBytes,
            LagSoftMs: (long)output.SoftTime.TotalMilliseconds);
        var fullSync = new FullSyncSettings(DelayMs: (long)settings.Get(Setting.FullSyncDelay).TotalMilliseconds,
            ReplicasMax: settings.Get(Setting.FullSyncReplicas), KeptMax: output.HardBytes);
        var upkeep = new ReplicationStreamMaintenance((long)settings.Get(Setting.ReplPingPeriod).TotalMilliseconds);
        _guard = new ClusterIdConnectionFilter(context.Log) { ClusterId = settings.Cluster.Enabled ? ClusterIds.Pending : "" };
        _history = new ReplicationHistory(new ReplicationBuffer { SizeMax = settings.Get(Setting.ReplBacklogSize) }, context.NewId());
        _access = new MasterConnectOptions(settings, inForce, tls, _guard, context.Machine.Random);
        Quorum = new ShardQuorum(settings, _history, fence, this, context.Machine, context.Log);
        _replicas = new AttachedReplicas(context, _history, Quorum, links, fullSync, settings.StateDirectory, DatabaseAfterSnapshot) { Access = _access };
        _master = new FollowedMaster(context, _history, _replicas, Quorum, _access, _fromMaster, listener)
        {
            LostWrites = new LostWriteJournal(context, settings.StateDirectory),
        };
        _permission = new MasterServingPermission(fence, Quorum, () => context.Engine, _replicas.DropAll);
        _role = new ReplicationRole(context, _history, _master, _replicas, _access, _permission, listener);
        _stream = new OutgoingReplicationStream(context, _history, _master, _replicas, Quorum, upkeep);
        _failover = new PlannedFailover(context, _history, _replicas.ListedReplicas, _role, _stream, listener);
        _smallMaster = new SmallMasterHandover(context, Quorum, _replicas, _failover);
        _requests = new ReplicaCommandHandler(context, _history, _replicas, _master, Quorum, _guard, _role, _failover, _smallMaster);
        _parameters = new ReplicationConfigApplier(_history, upkeep, _replicas, _master, _access, Quorum);
        _master.FailoverAnswered += _failover.Answered;
    }

    /// <summary>This node's membership in the write quorum of its shard.</summary>
    public ShardQuorum Quorum { get; }

    /// <summary>The cluster id that this node reports; see <see cref="ClusterIds"/>.</summary>
    public string ClusterId
    {
        get => _guard.ClusterId;
        set
        {
            if (value == _guard.ClusterId)
            {
                return;
            }

            _guard.ClusterId = value;
            _fence?.ClusterId = value;
            if (IsReplica)
            {
                _master.ChangeAccess(_access.WithIdentity);
            }
        }
    }

    /// <inheritdoc/>
    public bool IsReplica => _master.IsFollowing;

    /// <inheritdoc/>
    public bool IsMasterLinkUp => _master.IsLinkUp;

    /// <inheritdoc/>
    public bool IsFenced => _permission.IsRefused;

    /// <inheritdoc/>
    public bool IsFailingOver => _failover.IsUnderWay;

    /// <inheritdoc/>
    public bool WasObserved => _replicas.WasObserved;

    /// <inheritdoc/>
    public int FeatureLevel => Quorum.FeatureLevel;

    /// <inheritdoc/>
    public bool IsBelowFeatureLevel(int level) => ClusterIds.IsId(ClusterId) && FeatureLevel < level;

    /// <inheritdoc/>
    public long? QuorumGeneration => Quorum.IsOn ? Quorum.MemberState.Epoch / EpochGeneration.Length : null;

    /// <inheritdoc/>
    public bool LeadsQuorum => Quorum is { ServesByLease: true, MayAppend: true };

    /// <inheritdoc/>
    public long AnswerableOffset => Quorum.AnswerableOffset;

    /// <inheritdoc/>
    public long Offset => _history.Offset;

    /// <inheritdoc/>
    public string Position => _history.Position;

    /// <inheritdoc/>
    public long BacklogMemory => _history.Buffer.IsActive ? Math.Min(_history.Buffer.MemoryUsage, _history.Buffer.SizeMax) : 0;

    /// <summary>The most that <see cref="BacklogMemory"/> can become.</summary>
    public long BacklogSizeMax => _history.Buffer.SizeMax;

    /// <inheritdoc/>
    public long ToleratedMemoryExcess => _smallMaster.ToleratedExcess;

    /// <inheritdoc/>
    public long InputBytes => _fromMaster.Received;

    /// <inheritdoc/>
    public long OutputBytes => _replicas.Traffic.Sent;

    /// <inheritdoc cref="ConfirmableOffsets.AwaitsFsync"/>
    public bool AwaitsFsync => _master.Offsets.AwaitsFsync;

    /// <inheritdoc cref="FollowedMaster.MayDiffer"/>
    public bool MayDiffer => _master.MayDiffer;

    /// <inheritdoc cref="AttachedReplicas.Settings"/>
    public ReplicaSettings LinkSettings => _replicas.Settings;

    /// <summary>Whether this node needs a lease to serve as a master.</summary>
    public bool NeedsLease => _fence is not null;

    /// <inheritdoc cref="FollowedMaster.Settings"/>
    public UpstreamSettings? Upstream => _master.Settings;

    /// <inheritdoc cref="MasterConnectOptions.OutgoingTls"/>
    public TlsContext? OutgoingTls => _access.OutgoingTls;

    /// <inheritdoc cref="MasterConnectOptions.Credentials"/>
    public Credentials Credentials => _access.Credentials;

    /// <inheritdoc cref="OutgoingReplicationStream.HasLaggingReplica"/>
    public bool HasLaggingReplica => _stream.HasLaggingReplica;

    /// <summary>The replication id of the node's current history.</summary>
    public string HistoryId => _history.Id.ToString();

    /// <inheritdoc cref="MasterServingPermission.IsGranted"/>
    public bool MayServe => _permission.IsGranted;

    /// <summary>Whether the replication stream is kept for replicas that are attached or may come back.</summary>
    public bool IsStreamKept => _history.Buffer.IsActive;

    /// <summary>Whether this master has an online replica that could replace it.</summary>
    public bool HasSuccessor =>
        !IsReplica && !_failover.IsUnderWay
        && _replicas.ListedReplicas.Views(_context.MonotonicMs).Any(replica => replica is { State: ReplicaState.Online, CannotWrite: false });

    /// <summary>Whether this is a master that has waited in vain for a lease.</summary>
    public bool HasLostLease => !IsReplica && _fence?.GetWritePermission() == MasterWritePermission.Refused;

    /// <inheritdoc cref="WriteFence.IsReplaced"/>
    public bool IsReplaced => _fence is { IsReplaced: true };

    IMailbox IQuorumHost.Keyspace => _context.Actors.Keyspace;

    DiskQueue IQuorumHost.DiskQueue => _context.DiskQueue;

    bool IQuorumHost.HasKeys
    {
        get
        {
            var store = _context.Engine.Store;
            for (var index = 0; index < store.DatabaseCount; index++)
            {
                if (store[index].Count > 0)
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>
    /// Whether a partial resynchronisation could continue from the present data. A node that awaits its role has no stream yet, but the files that it writes
    /// must keep the position that it has loaded.
    /// </summary>
    private bool HasPosition => (_history.Buffer.IsActive || _role.AwaitsRole) && !MayDiffer;

    /// <summary>The database that the replication stream has selected.</summary>
    private int StreamDatabase => IsReplica || _role.AwaitsRole ? _master.Session.Database : Math.Max(_context.Engine.Propagation.SelectedDatabase, 0);

    /// <summary>
    /// Gives the node its configured replication role, once the command engine exists. A replica does not connect to its master until <see cref="Release"/> is
    /// called.
    /// </summary>
    public void Start()
    {
        Quorum.Start();
        _role.Start();
    }

    /// <inheritdoc cref="ReplicationRole.Restore"/>
    public void Restore(ReplicationId? id, long offset, int streamDatabase) => _role.Restore(id, offset, streamDatabase);

    /// <inheritdoc cref="LostWriteJournal.Restore"/>
    public void RestoreLostWrites(IReadOnlyList<string> leftOut, bool hasPosition) => _master.LostWrites.Restore(leftOut, IsReplica, hasPosition);

    /// <inheritdoc cref="ReplicationRole.Release"/>
    public void Release()
    {
        Quorum.Loaded();
        _role.Release();
    }

    /// <inheritdoc cref="ReplicationRole.ConfirmMaster"/>
    public void ConfirmMaster() => _role.ConfirmMaster();

    /// <summary>Before each keyspace message, checks whether this master may write while handling it.</summary>
    public void BeginTurn()
    {
        _role.RefreshWritePermission();
        _smallMaster.BeginTurn(this);
    }

    /// <summary>After each keyspace message, delivers the replication events and sends the new bytes of the replication stream.</summary>
    public void EndTurn(long nowMs)
    {
        if (_stream.WantsAcknowledgements && _failover.MayAskForConfirmation())
        {
            _stream.AskReplicas();
        }

        _stream.ResetHistoryIfDiverged();
        _failover.Watch();
        if (_role.TakeChange())
        {
            _context.Engine.Events.RoleChanged(nowMs);
        }

        if (_permission.TakeChange())
        {
            _context.Engine.Events.WritePermissionChanged(nowMs);
        }

        if (_requests.TakeAcknowledgements())
        {
            _context.Engine.Events.AcknowledgementsChanged(nowMs);
        }

        Quorum.Advance();
        _replicas.WakeAll();
    }

    /// <summary>Sets <see cref="ReplicationBuffer.ConfirmedOffset"/>.</summary>
    public void KeepStreamAfter(long offset) => _history.Buffer.ConfirmedOffset = offset;

    /// <inheritdoc cref="FollowedMaster.PauseReading"/>
    public void PauseMasterStream(bool isPaused) => _master.PauseReading(isPaused);

    /// <inheritdoc cref="AttachedReplicas.WakeObservers"/>
    public void WakeObservers() => _replicas.WakeObservers();

    /// <summary>
    /// Records the replication offset that the append-only file has reached (null without such a file), and how durably it is stored. Called after each
    /// keyspace message.
    /// </summary>
    public void SetDurable((long? Offset, DurabilityLevel By) kept)
    {
        if (!Quorum.IsOn)
        {
            return;
        }

        Quorum.SetDurable(kept.Offset, kept.By);
        _master.SetDurable(kept.Offset);
    }

    /// <summary>
    /// Records the replication offset up to which the append-only file is fsynced; null without such a file. Called after each keyspace message.
    /// </summary>
    public void SetFsynced(long? offset)
    {
        Quorum.SetFsynced(offset ?? 0);
        _master.SetFsynced(offset);
    }

    /// <summary>Runs replication's periodic work; call several times a second.</summary>
    public void Cron()
    {
        _replicas.FullSyncs.Cron();
        _replicas.ObserverSyncs.Cron();
        _replicas.ReviewBacklogs();
        Quorum.Cron();
        _smallMaster.Cron();

        // Send no replication PING during a failover. It would advance the offset, and the replica being promoted could not catch up.
        if (!_failover.IsUnderWay && _permission.IsGranted)
        {
            _stream.Cron();
        }
    }

    /// <summary>Makes the backlog one of so many equal parts of its setting, so that splitting a machine's keys among shards costs no room.</summary>
    public void ShareBacklog(int parts) => _history.Buffer.SizeMax = Math.Max(1, _context.Engine.Settings.Get(Setting.ReplBacklogSize) / parts);

    /// <inheritdoc cref="DiskBacklog.Stop"/>
    public void DropDiskBacklog() => _replicas.DiskBacklog.Stop();

    /// <inheritdoc cref="OutgoingReplicationStream.End"/>
    public void EndStream() => _stream.End();

    /// <inheritdoc cref="OutgoingReplicationStream.Resume"/>
    public void ResumeStream() => _stream.Resume();

    /// <inheritdoc cref="MasterServingPermission.ReturnLease"/>
    public void GiveLeaseBack() => _permission.ReturnLease();

    /// <summary>Records a clean shutdown. All data are on the disk.</summary>
    public void Ended() => Quorum.Ended(HasPosition ? StreamDatabase : 0);

    /// <summary>The replication position of the current data, for an RDB file; null if no partial resynchronisation could start from it.</summary>
    public RdbReplicationPosition? GetHistory() => HasPosition ? new RdbReplicationPosition(StreamDatabase, _history.Id.ToString(), _history.Offset) : null;

    /// <summary>
    /// The replication position to record in the append-only file; null without a quorum, or if no partial resynchronisation could start from it.
    /// </summary>
    public AofPosition? GetAofPosition() => Quorum.IsOn && HasPosition ? new AofPosition(_history.Id.ToString(), _history.Offset, StreamDatabase) : null;

    /// <inheritdoc cref="ReplicationConfigApplier.AddEffects"/>
    public void AddEffects(SettingChangeHandlers effects) => _parameters.AddEffects(effects);

    /// <inheritdoc cref="ReplicationConfigApplier.ApplyOutputLimit"/>
    public void ApplyOutputLimit(ClientOutputLimit limit) => _parameters.ApplyOutputLimit(limit);

    /// <inheritdoc/>
    public string? CheckQuorumNodes(string nodes) => Quorum.FindProblem(nodes);

    /// <inheritdoc/>
    public void Append(ReadOnlySpan<byte> bytes) => _history.Buffer.Append(bytes);

    /// <inheritdoc/>
    public int CountReplicasWithin(int maxLagSeconds) => _replicas.ListedReplicas.CountGood(maxLagSeconds, _context.MonotonicMs);

    /// <inheritdoc/>
    public int CountReplicasFsyncedAt(long offset) => _replicas.ListedReplicas.CountFsynced(offset);

    /// <inheritdoc/>
    public byte[]? CopyStreamSince(ReadOnlySpan<byte> position, int bytesMax) => _history.CopySince(position, bytesMax);

    /// <inheritdoc/>
    public int CountReplicasAt(long offset) => _replicas.ListedReplicas.CountAcked(offset);

    /// <inheritdoc/>
    public void RequestAcknowledgements() => _stream.RequestAcknowledgements();

    /// <inheritdoc/>
    public void Diverged() => _stream.Diverged();

    /// <inheritdoc/>
    public string? BeginFailover(string? host, long port, bool isForced, long? timeoutMs) => HasLostLease && Quorum.ServesWithoutLease && !isForced
        ? "ERR FAILOVER needs the sentinels: this master serves without a lease, and a successor could not."
        : _failover.Begin(new FailoverRequest(host, port, isForced, timeoutMs), IsReplica);

    /// <inheritdoc/>
    public string? AbortFailover() => _failover.Abort();

    /// <inheritdoc/>
    public string? RefusesOrder(ClientSession by) =>
        SentinelIdentity.ClusterIdOf(by.Name) is { } clusterId ? _guard.Refusal("sentinel", by.Address, clusterId, _context.MonotonicMs) : null;

    /// <inheritdoc/>
    public string? ReplicaOf(ClientSession by, string host, int port)
    {
        _access.ChosenByOperator = SentinelIdentity.ClusterIdOf(by.Name) is null ? (host, port) : null;
        return ReplicaOf(host, port);
    }

    /// <inheritdoc/>
    public string? ReplicaOf(string? host, int port)
    {
        _failover.Drop();
        _role.ReplicaOf(host, port);
        return null;
    }

    /// <inheritdoc/>
    public void EndBackOff() => _master.EndBackOff();

    /// <inheritdoc/>
    public void BeginSync(ClientSession session, in RequestArguments request) => _requests.Synchronize(session, request);

    /// <inheritdoc/>
    public void ReplicaConfiguration(ClientSession session, in RequestArguments request) => _requests.Configure(session, request);

    /// <inheritdoc/>
    public void EndSync(ClientSession session) => _replicas.End(session);

    /// <inheritdoc/>
    public ReplicationStatusInfo GetFacts() =>
        ReplicationInfoBuilder.Create(_history, _replicas, _master.View(), MayDiffer, IsReplica ? null : _fence, _failover.State,
            _context.MonotonicMs) with
        { Quorum = Quorum.Facts, ClusterId = ClusterId, FeatureLevel = Quorum.FeatureLevel };

    /// <inheritdoc cref="FollowedMaster.DropWaitingSnapshot"/>
    public void DropWaitingSnapshot() => _master.DropWaitingSnapshot();

    void IQuorumHost.QuorumFileOutdated() => _listener.QuorumFileOutdated();

    void IQuorumHost.LeadershipEnded() => _listener.LeadershipEnded();

    /// <summary>
    /// The database that is selected at the start of the replication stream that follows a snapshot. A master sends a new SELECT at that point, so 0 will do. A
    /// replica only forwards its master's stream, so the database currently selected in that stream applies.
    /// </summary>
    private int DatabaseAfterSnapshot() => IsReplica ? _master.Session.Database : 0;
}
