using AkkaKv.Commands;
using AkkaKv.DataNode.Durability;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>
/// The part of a replica's connection to its master that runs in the keyspace actor. It tracks which master is followed, and updates the data and replication
/// history when the connection's state changes. Only <see cref="PublishView"/> and <see cref="BeginLoad"/> run outside that actor.
/// </summary>
internal sealed class FollowedMaster
{
    private readonly ReplicationContext _context;
    private readonly ReplicationHistory _history;
    private readonly AttachedReplicas _replicas;
    private readonly ShardQuorum _quorum;
    private readonly IReplicationListener _listener;
    private readonly BackupBeforeResyncPolicy _backupPolicy;
    private readonly IMailbox _upstream;

    private UpstreamSettings? _settings;
    private MasterLinkStatus? _view;
    private int _generation;
    private int _viewGeneration;
    private bool _isReadingPaused;
    private bool _owesConfirmation;

    /// <summary>The master's snapshot, while this node's files are being kept aside.</summary>
    private SnapshotLoadInProgress? _waitingSnapshot;

    /// <summary>The batch whose execution the link has not been told of. The link reads nothing until it is told.</summary>
    private MasterCommandBatch? _applied;

    /// <summary>True until <see cref="Release"/> is called. It keeps the replica from connecting to its master before it has loaded its own data.</summary>
    private bool _isHeld = true;

    /// <summary>Starts the actor of the link to the master, which waits until this node follows a master.</summary>
    public FollowedMaster(
        ReplicationContext context, ReplicationHistory history, AttachedReplicas replicas, ShardQuorum quorum, MasterConnectOptions access,
        TrafficCounters traffic, IReplicationListener listener)
    {
        (_context, _history, _replicas, _quorum, _listener) = (context, history, replicas, quorum, listener);
        _backupPolicy = new BackupBeforeResyncPolicy(quorum, history, listener.KeepAside);
        Offsets = new ConfirmableOffsets(quorum);
        Session = new ReplicationStreamSession(context, history, quorum, Offsets, GiveUp);
        _upstream = context.Actors.StartUpstream(shell => new UpstreamClient(this, access, traffic, context, shell));
    }

    /// <summary>Raised when the target of a planned failover answers: with true if it has taken over, and false if it refuses.</summary>
    public event Action<bool>? FailoverAnswered;

    /// <summary>The client session in which this replica executes the commands from its master's replication stream.</summary>
    public ReplicationStreamSession Session { get; }

    /// <summary>The record of what this replica lacks.</summary>
    public required LostWriteJournal LostWrites { get; init; }

    /// <summary>The replication offsets that this replica may confirm to its master.</summary>
    public ConfirmableOffsets Offsets { get; }

    /// <summary>Whether this node is configured to replicate from a master, whether or not it is connected.</summary>
    public bool IsFollowing => _settings is not null;

    /// <summary>Whether the link is receiving the master's stream.</summary>
    public bool IsLinkUp { get; private set; }

    /// <summary>Whether the link to the current master has ever been up.</summary>
    public bool WasLinkUp { get; private set; }

    /// <summary>The settings of the link to the master; null on a master.</summary>
    public UpstreamSettings? Settings => _settings;

    /// <summary>
    /// Whether this replica lacks a write or a part of the snapshot of its master, so that its data may not match the master's at any replication offset.
    /// </summary>
    public bool MayDiffer => IsFollowing && _context.Engine.LostWrites.Lines.Count > 0;

    /// <summary>
    /// On a quorum replica, records the replication offset stored in the append-only file (null if there is no file) and confirms it to the master, which
    /// delays its replies until a majority has confirmed.
    /// </summary>
    public void SetDurable(long? offset)
    {
        if (Offsets.SetDurable(offset) && offset is { } reached && IsLinkUp)
        {
            _upstream.Post(new UpstreamMessage.OffsetFsynced(_generation, reached));
        }

        if (!_quorum.MayConfirm)
        {
            _owesConfirmation = true;
        }
        else if (_owesConfirmation && IsLinkUp)
        {
            _owesConfirmation = false;
            _upstream.Post(new UpstreamMessage.OffsetFsynced(_generation, _history.Offset));
        }
    }

    /// <summary>
    /// Records the replication offset up to which the append-only file is fsynced (null if there is no file), and confirms that offset to the master if the
    /// master is waiting for it.
    /// </summary>
    public void SetFsynced(long? offset)
    {
        Offsets.CannotWrite = IsFollowing && _context.Engine.Server.CannotWrite;
        if (Offsets.SetFsynced(offset))
        {
            _upstream.Post(new UpstreamMessage.OffsetFsynced(_generation, _history.Offset));
        }
    }

    /// <summary>Allows this replica to connect to its master. Called once the node has loaded its data and replication offset from disk.</summary>
    public void Release()
    {
        _isHeld = false;
        if (_settings is { } settings)
        {
            _upstream.Post(new UpstreamMessage.StartFollowingMaster(_generation, _settings = WithIdentity(settings)));
        }
    }

    /// <summary>Starts following a master, instead of any previous one.</summary>
    public void Follow(UpstreamSettings settings, long nowMs)
    {
        _settings = WithIdentity(settings);
        _generation++;
        DropWaitingSnapshot();
        IsLinkUp = WasLinkUp = false;
        _history.Follow();
        Session.IsFromRedis8 = false;
        RenewSession(nowMs, Session.Database);
        if (!_isHeld)
        {
            _upstream.Post(new UpstreamMessage.StartFollowingMaster(_generation, _settings));
        }
    }

    /// <summary>Changes the settings of the link to the master. Does nothing if this node is a master.</summary>
    public void Change(Func<UpstreamSettings, UpstreamSettings> change)
    {
        if (_settings is null)
        {
            return;
        }

        _settings = change(_settings);
        _upstream.Post(new UpstreamMessage.ChangeMasterLinkSettings(_generation, _settings));
    }

    /// <summary>
    /// Changes link settings like <see cref="Change"/>, for settings that may have made the link to the master fail: a link that is down retries at once. A
    /// link that is up stays connected, as in Redis.
    /// </summary>
    public void ChangeAccess(Func<UpstreamSettings, UpstreamSettings> change)
    {
        Change(change);
        _upstream.Post(new UpstreamMessage.RetryConnectNow(_generation));
    }

    /// <inheritdoc cref="UpstreamLinkInput.CancelReconnectBackoff"/>
    public void EndBackOff()
    {
        if (!IsLinkUp)
        {
            _upstream.Post(new UpstreamMessage.EndReconnectBackoff(_generation));
        }
    }

    /// <summary>Stops following the master.</summary>
    public void Leave()
    {
        _settings = null;
        _generation++;
        DropWaitingSnapshot();
        IsLinkUp = false;
        Session.End();
        _upstream.Post(UpstreamMessage.StopFollowingMaster.Instance);
    }

    /// <summary>The link to the master as INFO shows it; null if this node is a master.</summary>
    public MasterLinkStatus? View()
    {
        if (_settings is null)
        {
            return null;
        }

        var shown = Volatile.Read(ref _view);
        var view = Volatile.Read(ref _viewGeneration) == _generation && shown is not null
            ? shown
            : new MasterLinkStatus(_settings.Host, _settings.Port, UpstreamState.Waiting, null, null, null);

        // Report the replication link as up only if the keyspace actor says so, because only that actor knows when the replica's data match the master's.
        if (IsLinkUp)
        {
            return view with { State = UpstreamState.Streaming, DownSince = null };
        }

        return view.State == UpstreamState.Streaming ? view with { State = UpstreamState.Loading } : view;
    }

    /// <summary>Stores the state of the replication link to the master, for INFO. Called by the actor that connects to the master.</summary>
    public void PublishView(int generation, MasterLinkStatus view)
    {
        Volatile.Write(ref _view, view);
        Volatile.Write(ref _viewGeneration, generation);
    }

    /// <summary>
    /// Sends the replication id and offset for the next PSYNC to the actor that connects to the master. All commands received so far have been applied by now.
    /// </summary>
    public void SendPosition(int generation)
    {
        if (generation == _generation)
        {
            DropWaitingSnapshot();
            _upstream.Post(new UpstreamMessage.ResyncPosition(generation, _history.Id, _history.Offset, CreateHello()));
        }
    }

    /// <summary>Resumes replication after the master has accepted a partial resynchronisation.</summary>
    public void Continue(int generation, ReplicationId id)
    {
        if (generation != _generation)
        {
            return;
        }

        if (_history.AdoptContinue(id))
        {
            _replicas.DropAll();
        }

        _quorum.MemberState.Continue();
    }

    /// <summary>Handles the answer of a planned failover's target, which has either taken over or refused.</summary>
    public void AnswerFailover(int generation, bool accepted)
    {
        if (generation == _generation)
        {
            FailoverAnswered?.Invoke(accepted);
        }
    }

    /// <summary>
    /// Prepares to load the master's snapshot into a new store that is configured like this node's own. The store uses this node's hash seed unless the
    /// snapshot has one. Called by the actor that connects to the master.
    /// </summary>
    public SnapshotLoadInProgress BeginLoad(UpstreamLinkEffect.BeginSnapshotLoad begin)
    {
        var engine = _context.Engine;
        var use = engine.KeyUseAt(_context.Machine.Clock.UnixMs());
        return new SnapshotLoadInProgress(begin.Id, begin.Offset, engine.Store.DatabaseCount, engine.Store.HashSeed, engine.Store.Grouping,
            use)
        { MasterEpoch = begin.MasterEpoch };
    }

    /// <summary>Replaces the node's data and replication history with those of the master's loaded snapshot.</summary>
    public void Adopt(int generation, SnapshotLoadInProgress load, long nowMs)
    {
        if (generation != _generation)
        {
            load.Dispose();
            return;
        }

        DropWaitingSnapshot();
        if (_backupPolicy.BackUpIfNeeded(load.Id, load.MasterEpoch, OnKeptAside))
        {
            _waitingSnapshot = load;
            return;
        }

        if (_context.Engine.Definitions.ReplaceFunctionLibraries(load.FunctionLibraries) is { } error)
        {
            load.Dispose();
            GiveUp($"a library of functions of the master cannot be loaded: {error}");
            return;
        }

        _context.Engine.Events.DataReplaced(nowMs);
        var old = _context.Engine.Store.AdoptDetached(load.Store);
        LostWrites.Reset(_context.Engine.Indexes.Replace(load.Indexes));
        _context.Engine.Definitions.ReplaceRecords(load.Records);
        Change(WithIdentity);
        _replicas.DropAll();
        _history.AdoptFullSync(load.Id, load.Offset);
        _quorum.DataReplaced(load.MasterEpoch, load.QuorumMembers);
        Session.IsFromRedis8 = load.IsFromRedis8;
        RenewSession(nowMs, load.StreamDatabase);
        _context.Engine.Events.DataLoaded(nowMs);
        _listener.DataAdopted();
        Offsets.DataReplaced();
        _upstream.Post(new UpstreamMessage.SnapshotInstalled(generation, old));
    }

    /// <summary>
    /// Called when the link to the master has gone up or down. When it goes down, an incomplete transaction is dropped; the master sends it again.
    /// </summary>
    public void ChangeLink(int generation, bool isUp, long nowMs)
    {
        if (generation != _generation)
        {
            return;
        }

        _context.Engine.Statistics.LostReplicaLinks += isUp ? 0 : 1;
        IsLinkUp = isUp;
        WasLinkUp |= isUp;

        // A session that was closed while the link was down has had no connection to end.
        if (!isUp || Session.IsClosed)
        {
            RenewSession(nowMs, Session.Database);
        }

        _listener.StatusChanged();
    }

    /// <summary>
    /// Executes a batch of commands from the master's replication stream, and tells the actor that reads the stream that they have been applied.
    /// </summary>
    public void Apply(MasterCommandBatch commands, long nowMs)
    {
        if (commands.Generation == _generation && Session.Apply(commands, nowMs))
        {
            _applied = commands;
            PauseReading(_isReadingPaused);
        }

        LostWrites.SaveAdditions();
    }

    /// <summary>Stops or resumes reading the master's stream. Confirmations are still sent.</summary>
    public void PauseReading(bool isPaused)
    {
        _isReadingPaused = isPaused;
        if (!isPaused && _applied is { } commands)
        {
            _applied = null;
            _upstream.Post(new UpstreamMessage.MasterCommandsApplied(commands));
        }
    }

    /// <summary>Frees a snapshot that still waits for the disk, because the link that brought it has ended.</summary>
    public void DropWaitingSnapshot()
    {
        _waitingSnapshot?.Dispose();
        _waitingSnapshot = null;
    }

    private QuorumMemberHello? CreateHello()
    {
        var settings = _context.Engine.Settings;
        var mayRelieve = _quorum.FeatureLevel >= FeatureLevels.MemberMemory && !MayDiffer
            && settings.PromotionPriority(_context.Engine.Cluster is not null) > 0;
        return _quorum.CreateHello() is { } member ? member with { HasKeys = _quorum.HasKeys, MaxMemory = mayRelieve ? settings.MaxMemory : null } : null;
    }

    private void OnKeptAside(string? problem)
    {
        if (_waitingSnapshot is not { } load)
        {
            return;
        }

        if (problem is not null)
        {
            DropWaitingSnapshot();
            GiveUp($"The master's data is not loaded, because this node cannot first move its own data files aside: {problem}");
            return;
        }

        _waitingSnapshot = null;
        Adopt(_generation, load, _context.Machine.Clock.UnixMs());
    }

    /// <summary>Adds this node's hash seed fingerprint and shard name, which the handshake sends to the master.</summary>
    private UpstreamSettings WithIdentity(UpstreamSettings settings) =>
        settings with { HashSeedMark = HashSeedFingerprint.Of(_context.Engine.Store.HashSeed), ShardName = _context.Engine.Cluster?.ShardName ?? "" };

    private void GiveUp(string reason) => _upstream.Post(new UpstreamMessage.DropMasterConnection(_generation, reason));

    private void RenewSession(long nowMs, int database) => Session.Renew($"{_settings!.Host}:{_settings.Port}", database, nowMs);
}
