using AkkaKv.Cluster;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.State;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Replication;
using AkkaKv.Settings;

namespace AkkaKv.DataNode.Durability;

/// <summary>
/// This data node's membership in the write quorum of its shard: hosts a <see cref="QuorumMemberState"/>, and a <see cref="QuorumLeadership"/> while the node
/// is the master. Everything runs inside the keyspace actor, except <see cref="IsOn"/> and <see cref="MayConfirm"/>.
/// </summary>
internal sealed class ShardQuorum : IWriteQuorumState
{
    /// <summary>How long requests wait for a new master to prove that it has every acknowledged write.</summary>
    private const long FirstMarkWaitMs = 5_000;

    /// <summary>How long the master may be without a majority of its quorum members before it rejects writes without executing them.</summary>
    private const long AbsenceMaxMs = 1_000;

    private readonly QuorumLeadershipDriver _leadershipDriver = new();
    private readonly QuorumSettings _settings;
    private readonly string _shardName;
    private readonly ReplicationHistory _history;
    private readonly QuorumFile _file;
    private readonly QuorumStateLogMessages _logMessages;
    private readonly MachineServices _machine;
    private readonly ILog _log;
    private readonly WriteFence? _fence;
    private readonly IQuorumHost _host;
    private readonly ConfiguredQuorumMembers _declared;
    private readonly MasterReplacementMonitor _replacement;
    private readonly MemberConfirmation _confirmation;
    private readonly QuorumMemberStateJournal? _journal;

    /// <summary>
    /// Whether a node that becomes master keeps the shard's current quorum members, instead of adopting those named in its own configuration.
    /// </summary>
    private readonly bool _keepsMembers;

    private QuorumLeadership? _leadership;
    private QuorumLease? _lease;
    private QuorumEpochMarker? _pendingMark;
    private long? _unmarkedSince;
    private long? _incompleteSince;
    private long? _durableOffset;
    private QuorumMemberDiagnostics _diagnostics = new();
    private bool _isLoaded;

    public ShardQuorum(NodeSettings settings, ReplicationHistory history, WriteFence? fence, IQuorumHost host, MachineServices machine, ILog log)
    {
        (_settings, _history, _fence, _host, _machine, _log) = (settings.Replication.Quorum, history, fence, host, machine, log);
        _keepsMembers = settings.AutoShards is not null;
        _file = new QuorumFile(machine.Disk, settings.StateDirectory);
        _shardName = settings.Replication.MasterName;
        _logMessages = new QuorumStateLogMessages(_shardName, _file.FilePath);
        _declared = new ConfiguredQuorumMembers(_settings);
        _replacement = new MasterReplacementMonitor(fence, log);
        _confirmation = new MemberConfirmation(history, host, log);
        ReplyTimeout = _settings.ReplyTimeout;
        MemberState = new QuorumMemberState(new HostPort(settings.Gateway.ReachableHost, settings.Gateway.ReachablePort).ToString())
        {
            ResumesAfterPowerLoss = IsOn && _settings.ResumesAfterPowerLoss,
        };
        if (!IsOn)
        {
            return;
        }

        try
        {
            var cache = PageCacheId.Read(machine.Disk, settings.DataHome, settings.Get(Setting.AppendDirName));
            var aofDirectory = Path.Combine(settings.DataHome, settings.Get(Setting.AppendDirName));
            _journal = new QuorumMemberStateJournal(
                MemberState, history, _file, cache, () => machine.Disk.GetBirthTime(aofDirectory), _logMessages, log, host.DiskQueue, host.QuorumFileOutdated);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            StartProblem = $"{_file.FilePath} cannot be checked: {e.Message}";
        }
    }

    /// <summary>The disk error that kept the node from reading or deleting quorum.json, so that it must not start; null if there was none.</summary>
    public string? StartProblem { get; private set; }

    /// <summary>This node's state as a member of the quorum.</summary>
    public QuorumMemberState MemberState { get; }

    /// <summary>Whether the shard has a quorum. Safe from any thread.</summary>
    public bool IsOn => _settings.IsOn;

    /// <summary>The cluster's feature level, as this node has stored it.</summary>
    public int FeatureLevel { get; set; } = FeatureLevels.Initial;

    /// <summary>Whether this replica may confirm the stream to its master. Safe from any thread.</summary>
    public bool MayConfirm => _journal is not { MayConfirm: false };

    /// <summary>The error returned to clients when the master holds its lease but is still not allowed to serve.</summary>
    public byte[] Refusal => IsBlocked ? QuorumAccessState.StateNotSaved : QuorumAccessState.OffsetsUnknown;

    /// <summary>Whether this master may append to its replication stream.</summary>
    public bool MayAppend => _leadership is null or { IsMarked: true };

    /// <summary>Whether this node is the master of a quorum, and has proved that it has every acknowledged write.</summary>
    public bool HasWonElection => _leadership is { IsMarked: true };

    /// <summary>
    /// Whether the node is serving clients as the master of a quorum while the keyspace handles its current message. If so, replies may be sent only while the
    /// master's lease is valid, or its members confirm it.
    /// </summary>
    public bool ServesByLease { get; private set; }

    /// <summary>Whether this master serves although its lease has lapsed; see <see cref="MemberConfirmation"/>.</summary>
    public bool ServesWithoutLease => _confirmation.IsActive && _fence?.Quorum?.Epoch == _leadership?.Epoch;

    /// <summary>Whether this master serves, and its lease is valid now.</summary>
    public bool LeadsUnderLease => _leadership is { IsServing: true } leadership && HoldsLease(leadership);

    /// <summary>Whether the node holds any key.</summary>
    public bool HasKeys => _host.HasKeys;

    /// <summary>
    /// Whether replies must wait, because they could expose data that is not yet on a majority of the data nodes or that another master may have changed.
    /// </summary>
    public bool HoldsReplies => _leadership is { } leadership && !(leadership.HasCommitted(_history.Offset) && HoldsLease(leadership));

    /// <summary>The replication offset after the commands executed so far.</summary>
    public long Offset => _history.Offset;

    /// <summary>
    /// The replication offset up to which replies to executed commands may be sent to clients. It is unlimited on a replica, which answers from whatever data
    /// it has.
    /// </summary>
    public long AnswerableOffset =>
        _leadership is not { } leadership ? long.MaxValue : LeadsUnderLease || ServesWithoutLease ? leadership.CommittedOffset : -1;

    /// <summary>How long a reply waits for a majority.</summary>
    public TimeSpan ReplyTimeout { get; set; }

    /// <summary>
    /// The epoch to request with the master's lease: one that no earlier master has had, as far as this node knows. It is 0 if the shard has no quorum.
    /// </summary>
    public long NextEpoch => IsOn ? MemberState.Epoch + 1 : 0;

    /// <summary>This node's state as a quorum member, as reported to the sentinels; null if the shard has no quorum.</summary>
    public QuorumReport? Report =>
        !IsOn ? null : new QuorumReport(
            MemberState.Name, MemberState.Epoch, MemberState.HasAllConfirmedWrites, MemberState.IsQuorumEnabled ? MemberState.Members : _declared.Names)
        {
            IsLoading = !_isLoaded,
            HasUnmarkedKeys = MemberState.Epoch == 0 && HasKeys,
            IsCutOff = _leadership is { IsCutOff: true },
            HasLostPower = MemberState.CompleteUntil is not null,
            MayResume = MemberState is { ResumesAfterPowerLoss: true, CompleteUntil: not null },
        };

    /// <summary>The quorum's state for INFO; null if the shard has no quorum.</summary>
    public QuorumStatusInfo? Facts => Report is not { } report ? null : new QuorumStatusInfo(report.ToString())
    {
        ShardName = _shardName,
        Members = report.Members.Count,
        Present = _leadership?.CountPresent(),
        CatchingUp = _leadership is { IsServing: true } ? [.. _leadership.MembersCatchingUp] : [],
        IsServing = IsBlocked ? false : _leadership?.IsServing,
        ServesWithoutLease = ServesWithoutLease,
        Problem = Problem,
        CommittedOffset = _leadership?.CommittedOffset,
        LastPowerLoss = MemberState.LastPowerLoss is { } loss ? (loss.WritesMissingFrom, loss.ResumedAt) : null,
    };

    /// <inheritdoc cref="QuorumMemberStateJournal.NeedsFsync"/>
    public bool NeedsFsync => _journal is { NeedsFsync: true };

    private long Now => _machine.Clock.MonotonicMs;

    /// <summary>The offset up to which this master counts towards a majority.</summary>
    private long OwnOffset => _journal is { IsOutdated: true } ? -1 : _durableOffset ?? _history.Offset;

    /// <summary>Whether quorum.json overstates which writes this node has. If so, no more writes are committed until the file has been rewritten.</summary>
    private bool IsBlocked => _journal is { IsBlocked: true };

    /// <summary>Describes the quorum problem that blocks this node until an operator intervenes; null if none is known.</summary>
    private string? Problem => _journal?.Problem ?? (_leadership is { IsMarked: false } leadership && _lease is { } lease
        ? _diagnostics.Explain(MemberState, leadership.Members, lease.HasPast, _logMessages.AcceptLoss, Now)
        : null);

    /// <summary>
    /// Whether the master's lease is valid now. A lease that expired during a process pause but was renewed in the same epoch counts: no other node was master
    /// in between, so replies to commands already executed may be sent.
    /// </summary>
    private bool HoldsLease(QuorumLeadership leadership) => _fence is { } fence && fence.Holds() && fence.Quorum?.Epoch == leadership.Epoch;

    /// <inheritdoc/>
    public long RequestLeadershipProof() => _leadership is not { } leadership || HoldsLease(leadership) ? 0 : _confirmation.RequestProof();

    /// <summary>Declares new quorum members, which the master adopts one at a time. Returns why the list is refused, or null.</summary>
    /// <param name="nodes">The members as <c>host:port</c>, separated by spaces.</param>
    public string? Declare(string nodes) => Declare(nodes, mayLend: false);

    /// <inheritdoc cref="ConfiguredQuorumMembers.FindProblem"/>
    public string? FindProblem(string nodes) => _declared.FindProblem(nodes);

    /// <summary>
    /// Sets a new list of quorum members at a sentinel's request. If all current members are present, the list may be one member short of the configured
    /// minimum, so that the sentinels can swap a replica with another shard.
    /// </summary>
    public string? DeclareBySentinel(string nodes) =>
        Declare(nodes, mayLend: _leadership is { } leadership && leadership.CountPresent() == leadership.Members.Count);

    private string? Declare(string nodes, bool mayLend)
    {
        if (_declared.Change(nodes, mayLend) is { } problem)
        {
            return problem;
        }

        _leadership?.SetConfiguredMembers(_declared.Names);
        return null;
    }

    /// <summary>
    /// Called when the node starts. If the node runs without a quorum, it deletes quorum.json, because the file would no longer be kept up to date.
    /// </summary>
    public void Start()
    {
        _journal?.Begin();
        try
        {
            if (!IsOn && _file.Exists)
            {
                _file.Remove();
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            StartProblem = $"{_file.FilePath} may be left from a quorum, and cannot be deleted: {e.Message}";
        }
    }

    /// <summary>Whether the page cache has survived since the node last ran as a quorum member.</summary>
    public bool IsSameCache => _journal is { IsSameCache: true };

    /// <inheritdoc cref="QuorumMemberStateJournal.MayDropUnsyncedEnd"/>
    public bool MayDropUnsyncedEnd => _journal is { MayDropUnsyncedEnd: true };

    /// <summary>Checks the loaded files against quorum.json. Returns why the node must not start with them, or null.</summary>
    /// <param name="files">Describes the data files loaded at startup.</param>
    /// <param name="keepsHistory">Whether the node may keep the replication id recorded in its data files.</param>
    public string? Examine(LoadedDataSummary files, out bool keepsHistory)
    {
        var verdict = _journal?.Examine(files);
        keepsHistory = verdict?.KeepsHistory ?? true;
        return verdict is { Kind: StartupDataCheckResult.Replaced } ? _logMessages.Start(verdict.Kind, epoch: 0, files.Offset) : null;
    }

    /// <summary>Called when the node has loaded its data.</summary>
    public void Loaded()
    {
        _journal?.Loaded();
        _isLoaded = true;
    }

    /// <summary>Records the progress of the append-only file after each keyspace message.</summary>
    /// <param name="offset">The replication offset that the append-only file has reached; null without such a file.</param>
    /// <param name="by">How durable the writes in the append-only file are: in memory only, written, or fsynced.</param>
    public void SetDurable(long? offset, DurabilityLevel by)
    {
        _durableOffset = offset;
        _journal?.SetDurable(offset, by);
    }

    /// <summary>Records the replication offset up to which the append-only file is fsynced.</summary>
    public void SetFsynced(long offset) => _journal?.FsyncedOffset = offset;

    /// <summary>Called when the node has become a master or a replica.</summary>
    public void RoleChanged(bool isMaster)
    {
        if (!IsBlocked)
        {
            _leadership?.UpdateCommittedOffset(OwnOffset);
        }

        if (_leadership is not null)
        {
            _host.LeadershipEnded();
        }

        _confirmation.Reset();
        (_lease, _unmarkedSince, _incompleteSince, ServesByLease) = (null, null, null, false);
        _leadership = IsOn && isMaster
            ? new QuorumLeadership(MemberState,
                _keepsMembers && MemberState.IsQuorumEnabled ? MemberState.Members : _declared.Names)
            { KeepsMembers = _keepsMembers }
            : null;
        if (isMaster)
        {
            MemberState.BecomeMaster(_history.Offset);
        }
    }

    /// <summary>Decides whether this master may write, given its lease and the state of the quorum.</summary>
    /// <param name="byLease">The master's permission to write, judged by its lease alone and ignoring the quorum.</param>
    /// <param name="isReady">Whether the node has loaded its data and is known to be the shard's master.</param>
    /// <param name="dropReplicas">
    /// A callback that disconnects the replicas, because those that connected before the master got its current lease must reconnect.
    /// </param>
    public MasterWritePermission GetWritePermission(MasterWritePermission byLease, bool isReady, Action dropReplicas)
    {
        var right = IsConfirmedByMembers(byLease) ? MasterWritePermission.Granted : CheckLease(byLease, isReady, dropReplicas);
        ServesByLease = _leadership is not null && right == MasterWritePermission.Granted;
        return right;
    }

    private bool IsConfirmedByMembers(MasterWritePermission byLease)
    {
        // A master that has returned its lease has no epoch in its fence any more.
        if (byLease != MasterWritePermission.Granted && FeatureLevel >= FeatureLevels.ServingWithoutLease && !IsBlocked
            && _leadership is { IsServing: true } leadership && _fence is { } fence && fence.Quorum?.Epoch == leadership.Epoch)
        {
            return _confirmation.Check(leadership, fence.OverdueFrom, _machine.Clock.LeaseMs);
        }

        _confirmation.End();
        return false;
    }

    private MasterWritePermission CheckLease(MasterWritePermission byLease, bool isReady, Action dropReplicas)
    {
        if (_leadership is not { } leadership || byLease != MasterWritePermission.Granted)
        {
            return byLease;
        }

        if (IsBlocked)
        {
            return MasterWritePermission.Refused;
        }

        if (!isReady || _fence?.Quorum is not { } lease)
        {
            return MasterWritePermission.Awaited;
        }

        if (lease != _lease)
        {
            if (lease.Epoch != _lease?.Epoch)
            {
                _diagnostics = new QuorumMemberDiagnostics();
            }

            _lease = lease;
            if (leadership.RecordLease(lease.Epoch, lease.HasPast, lease.IsEstablished))
            {
                dropReplicas();
            }
        }

        if (leadership.IsMarked)
        {
            _unmarkedSince = null;
            return MasterWritePermission.Granted;
        }

        return Now - (_unmarkedSince ??= Now) < FirstMarkWaitMs ? MasterWritePermission.Awaited : MasterWritePermission.Refused;
    }

    /// <summary>Whether too few quorum members are present to commit new writes.</summary>
    public bool LacksMajority => _incompleteSince is { } since && Now - since >= AbsenceMaxMs;

    /// <summary>
    /// Records the epoch of this master's lease in a replica's handshake, or 0 without a valid lease. Called before the replica's REPLCONF is answered.
    /// Serving without a lease is not enough: a member that connects then may have reported to a successor.
    /// </summary>
    public void StampHandshake(ReplicaHandshake handshake) =>
        handshake.LeaseEpochAtHandshake = _leadership is { } leadership && HoldsLease(leadership) ? leadership.Epoch : 0;

    /// <summary>
    /// Decides whether the quorum's rules allow a replica to start replicating from this node. Returns the error text if it is refused, or null.
    /// </summary>
    public string? Refuses(ReplicaHandshake handshake, PsyncDecision decision)
    {
        if (!IsOn)
        {
            return null;
        }

        if (_leadership is not { } leadership)
        {
            return QuorumLeadership.ReplicaAdmits(handshake, decision) ? null : QuorumLeadership.NotReadyError;
        }

        if (handshake.Member is { } member && leadership.Members.Contains(member.Name) && _diagnostics.RecordRequest(member, Now) is { } confirmed)
        {
            _log.Warning("{0}", QuorumStateLogMessages.Regressed(member.Name, confirmed, member.Position.Offset));
        }

        leadership.HasKeys = HasKeys;
        leadership.RecordPosition(handshake, decision, _history.Offset);
        Advance();
        return leadership.Admits(handshake, decision) ? null : QuorumLeadership.NotReadyError;
    }

    /// <summary>Records that a replica has started to receive the replication stream.</summary>
    public void Attached(long number, ReplicaHandshake handshake)
    {
        _leadership?.Attach(number, handshake);
        if (handshake.Member is { } member)
        {
            _diagnostics.Attach(number, member.Name);
        }
    }

    /// <summary>Records that a replica has disconnected.</summary>
    public void Detached(long number)
    {
        _leadership?.Detach(number);
        _diagnostics.Detach(number);
    }

    /// <summary>Records that a replica has confirmed the replication stream up to an offset.</summary>
    public void Acknowledged(long number, long offset)
    {
        _leadership?.Acknowledge(number, offset, _machine.Clock.LeaseMs);
        _confirmation.OnAcknowledged();
        _diagnostics.Acknowledge(number, offset);
    }

    /// <summary>The member state that this node reports to the master it connects to; null without a quorum.</summary>
    public QuorumMemberHello? CreateHello() => IsOn ? MemberState.CreateHello(_machine.Random.NextHex(16), _history.Offset) : null;

    /// <summary>
    /// Remembers the epoch and quorum members announced by the replicated command that is being executed. They take effect once that command has been appended
    /// to this node's replication stream.
    /// </summary>
    public void BeginMark(QuorumEpochMarker mark) => _pendingMark = mark;

    /// <summary>
    /// Called after a command from the master has been appended to this node's replication stream. Applies the pending epoch announcement, if any.
    /// </summary>
    public void ApplyPendingMark()
    {
        if (_pendingMark is not { } mark)
        {
            return;
        }

        _pendingMark = null;
        if (_journal is not { } journal)
        {
            return;
        }

        LogPowerLoss(mark);
        MemberState.ApplyMark(mark);
        journal.Marked();
    }

    /// <summary>A full resynchronisation has replaced the node's data.</summary>
    public void DataReplaced(long masterEpoch, IReadOnlyList<string> members)
    {
        if (_journal is not { } journal)
        {
            return;
        }

        Invariant.Check(_leadership is null, "A resynchronisation never replaces the data of a master.");
        MemberState.DataReplaced(masterEpoch, members);
        journal.DataReplaced();
    }

    /// <summary>
    /// After each keyspace message, appends any due announcements of the epoch and quorum members to the replication stream, and updates the committed offset.
    /// </summary>
    public void Advance()
    {
        _journal?.FollowHistory();
        if (_leadership is not { Epoch: > 0 } leadership)
        {
            return;
        }

        // A master whose lease has expired must not write its first epoch announcement to the replication stream. A successor may already be bootstrapping the
        // shard, and the announcement would make this node look more up to date than the successor, however little data it has.
        var mayMark = leadership.IsMarked || _fence?.RemainingMs() is null or > 0;
        while (mayMark && !IsBlocked && leadership.NextMark(holdsLease: ServesByLease && !_confirmation.IsActive) is { } mark)
        {
            Append(leadership, mark);
        }

        if (IsBlocked)
        {
            return;
        }

        // A master that may have been replaced appends nothing, which would cost it a full resynchronisation.
        if (ServesByLease && _fence?.Quorum is not null)
        {
            _confirmation.AppendMarker();
        }

        if (leadership.CommittedOffset < _history.Offset)
        {
            leadership.UpdateCommittedOffset(OwnOffset);
        }

        if (leadership.NeedsQuorumRecord)
        {
            _fence?.Establish();
        }

        // Writes resume as soon as a majority is back. Its absence counts only after a second, so the periodic check notices that early enough.
        if (_incompleteSince is not null)
        {
            CheckPresence();
        }
    }

    private void CheckPresence()
    {
        if (_leadership is { Epoch: > 0 } leadership && !IsBlocked)
        {
            _incompleteSince = leadership.CountPresent() >= leadership.Majority ? null : _incompleteSince ?? Now;
        }
    }

    /// <summary>Periodic quorum maintenance: logs problems, and makes this master ask to be replaced if another quorum member has more data.</summary>
    public void Cron()
    {
        _journal?.Retry(Now);
        CheckPresence();
        _file.SyncInBackground(_machine.Workers);
        _replacement.CheckProblem(_leadership is null ? null : Problem, IsBlocked, Now);
        _leadershipDriver.Tick(_isLoaded ? _leadership : null, _fence, _log, Now);
        _replacement.CheckForMemberAhead(_leadership, Now);
    }

    /// <summary>Records a clean shutdown. All data up to the current offset are on the disk.</summary>
    public void Ended(int streamDatabase) => _journal?.Ended(streamDatabase);

    /// <summary>A node that joins the shard later does not warn, because it was not there when the power failed.</summary>
    private void LogPowerLoss(QuorumEpochMarker mark)
    {
        if (mark.PowerLoss is { } loss && loss != MemberState.LastPowerLoss && MemberState is { HasAllConfirmedWrites: true } or { CompleteUntil: not null })
        {
            _log.Warning("{0}", _logMessages.Resumed(loss.WritesMissingFrom));
        }
    }

    private void Append(QuorumLeadership leadership, QuorumEpochMarker mark)
    {
        var isFirst = !leadership.IsMarked;
        var loss = leadership.WritesMissingFrom is { } from ? new PowerLoss(from, _machine.Clock.UnixMs() / 1000) : MemberState.LastPowerLoss;
        mark = mark with { PowerLoss = loss };
        LogPowerLoss(mark);
        _history.StartBacklog(_machine.Random.NextReplicationId());
        _history.Buffer.Append(mark.Encode());
        leadership.Marked(mark, _history.Offset);
        _journal!.Marked();
        if (!isFirst)
        {
            return;
        }

        _log.Info("This master is up to date with a majority of the {0} data nodes, and leads epoch {1}", mark.Members.Count, mark.Epoch);

        // Signal that the master may now write, so that the keyspace resumes the requests that were waiting for the master to announce its epoch.
        _fence?.NotifyPermissionChanged();
    }
}
