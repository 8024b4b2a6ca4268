using AkkaKv.DataNode.Saving;
using AkkaKv.Platform;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.Durability;

/// <summary>
/// Keeps a data node's <see cref="QuorumMemberState"/> in quorum.json, so that the node knows after a start whether it still has every write that it confirmed.
/// Used only inside the keyspace actor, except <see cref="MayConfirm"/>.
/// </summary>
/// <remarks>
/// The file quorum.json records whether the node has every write that it confirmed, and must be correct after a crash at any moment. A change that reduces this
/// guarantee is fsynced before the node acts on it; a change that increases it is written only after the data files have caught up. While the file guarantees
/// too much, because its write is queued or has failed, the node confirms no writes.
/// </remarks>
/// <param name="standing">The node's quorum membership state, which is persisted in quorum.json.</param>
/// <param name="history">The node's replication history.</param>
/// <param name="file">The file quorum.json.</param>
/// <param name="cache">The page cache that holds the node's unsynced writes.</param>
/// <param name="readAofBirthTime">Reads the birth time of the append-only directory from the disk.</param>
/// <param name="text">Builds the log messages about the node's quorum member state.</param>
/// <param name="log">The log for messages about the node's quorum member state.</param>
/// <param name="queue">Writes the file.</param>
/// <param name="outdated">Called when a write has been queued that the append-only file must not overtake.</param>
internal sealed class QuorumMemberStateJournal(
    QuorumMemberState standing, ReplicationHistory history, QuorumFile file, PageCacheId cache, Func<string?> readAofBirthTime, QuorumStateLogMessages text,
    ILog log, DiskQueue queue, Action outdated)
{
    private const long RetryEveryMs = 1_000;
    private const int EarlierMax = 8;

    /// <summary>The age at which data files are reported as old: longer than a restart or a reboot takes.</summary>
    private static readonly TimeSpan OldFilesAge = TimeSpan.FromMinutes(10);

    private readonly QuorumFileContent? _savedState = file.Read();
    private readonly string? _aofBirthTimeAtStart = readAofBirthTime();
    private readonly List<QuorumMemberStateAtEpoch> _earlierStates = [];
    private LoadedDataSummary _files;
    private QuorumMemberStateAtEpoch? _current;
    private ReplicationId _currentId;

    /// <summary>
    /// The replication offset from which the append-only file contains both the current replication id and the master's latest epoch announcement.
    /// </summary>
    private long _settlesAt;
    private DurabilityLevel _durability;
    private long _durableOffset;

    /// <summary>The end of the last marker that changed the members or readmitted this node.</summary>
    private long _admissionChangedAt;

    /// <summary>Whether the node has been without a complete append-only file since its start.</summary>
    private bool _hasLackedFile;
    private (DurabilityLevel By, long At)? _upgrade;
    private (long Offset, int StreamDatabase)? _end;
    private long _retriedAt;
    private string? _problem;
    private volatile bool _isBlocked;
    private volatile bool _hasEnded;
    private int _queuedWrites;
    private volatile int _awaitedWrites;

    /// <summary>The outcome of the last write. Only the queue's operations use it.</summary>
    private (string? Problem, bool IsBlocked) _written;

    /// <summary>
    /// The birth time of the append-only directory when the node began to rely on it. It is not read again, because the open file stays the same if someone
    /// replaces the directory. After <see cref="Loaded"/>, only the queue's operations use it.
    /// </summary>
    private string? _aofBirthTime;

    private enum QuorumFileChangeKind
    {
        /// <summary>The node has a new replication id or has received a newer master epoch, so quorum.json is out of date until it is rewritten.</summary>
        Advances,

        /// <summary>The node's confirmed writes are now less safe than quorum.json says, so the file is wrong until it is rewritten.</summary>
        Weakens,

        /// <summary>The node's confirmed writes are now safer than quorum.json says, so no harm is done if the file is not rewritten.</summary>
        Strengthens,
    }

    /// <summary>Whether the node must stop confirming writes, because its state file quorum.json is wrong and cannot be rewritten.</summary>
    public bool IsBlocked => _isBlocked;

    /// <summary>Whether this node must not count towards a majority until a queued write of quorum.json has ended.</summary>
    public bool IsOutdated => _awaitedWrites > 0;

    /// <summary>
    /// Whether this replica may acknowledge replication offsets to its master. It may not while shutting down, because it still applies the stream but no
    /// longer writes it to its files. Safe from any thread.
    /// </summary>
    public bool MayConfirm => !IsOutdated && !_isBlocked && !_hasEnded;

    /// <summary>Whether quorum.json was written since this machine started and mounted the volume.</summary>
    public bool IsSameCache => _savedState is { } saved && cache.FindLoss(saved) is null;

    /// <summary>Whether the node has lost power with unsynced writes, and will report from which time it may lack them, wherever its log ends.</summary>
    public bool MayDropUnsyncedEnd => standing.ResumesAfterPowerLoss && _savedState is { KeptBy: DurabilityLevel.System, EndedAt: null } && !IsSameCache;

    /// <summary>The replication offset up to which the append-only file is fsynced.</summary>
    public long FsyncedOffset { get; set; }

    /// <summary>Whether the node could not resume if a loss of power took the last marker from its log, which should therefore be fsynced at once.</summary>
    public bool NeedsFsync => standing.ResumesAfterPowerLoss && FsyncedOffset < _admissionChangedAt;

    /// <summary>A message that explains why the node has stopped confirming writes; null if it has not stopped.</summary>
    public string? Problem => _isBlocked ? $"confirms no writes, because quorum.json cannot be written: {_problem}" : null;

    /// <summary>
    /// Restores only the list of quorum members from quorum.json, before the node loads its data. The file is not written until <see cref="Loaded"/>, so an
    /// interrupted start leaves it unchanged.
    /// </summary>
    public void Begin()
    {
        if (_savedState is { } memory)
        {
            standing.Restore(0, memory.Members, isWhole: false);
        }
    }

    /// <summary>Compares the data files loaded at startup with quorum.json, to decide whether the node still has every write that it confirmed.</summary>
    public StartupQuorumStateDecision Examine(LoadedDataSummary files)
    {
        _files = files;
        return StartupQuorumStateDecision.Of(_savedState, files, cache, _aofBirthTimeAtStart);
    }

    /// <summary>
    /// Called once the node has loaded its data and replication history. Rewrites quorum.json without the entry for the last clean shutdown, which no longer
    /// applies.
    /// </summary>
    public void Loaded()
    {
        var verdict = Examine(_files);
        standing.Restore(
            verdict.MemberState?.Epoch ?? 0, verdict.MemberState?.Members ?? _savedState?.Members ?? [], verdict.Kind == StartupDataCheckResult.Whole);
        standing.CompleteUntil = verdict.CompleteUntil;
        standing.LastPowerLoss = verdict.KeepsHistory ? _savedState!.LastPowerLoss : null;
        standing.Loaded(history.Offset);
        if (_files.IsAppendOnly && verdict.KeepsHistory)
        {
            (_durability, _durableOffset) = (_savedState!.KeptBy == DurabilityLevel.Disk ? DurabilityLevel.Disk : DurabilityLevel.System, history.Offset);
            _aofBirthTime = _aofBirthTimeAtStart;
        }

        var line = standing is { ResumesAfterPowerLoss: true, CompleteUntil: { } time }
            ? QuorumStateLogMessages.AfterPowerLoss(time)
            : text.Start(verdict.Kind, standing.Epoch, history.Offset);
        if (verdict.Kind is StartupDataCheckResult.FirstStart or StartupDataCheckResult.Whole)
        {
            log.Info("{0}", line);
        }
        else
        {
            log.Warning("{0}", line);
        }

        if (standing.HasAllConfirmedWrites && _files.Age >= OldFilesAge)
        {
            log.Warning("{0}", text.OldFiles(_files.Age));
        }

        CaptureMemberState(verdict.KeepsHistory ? verdict.MemberState!.MarkedAt : history.Offset);
        Write(QuorumFileChangeKind.Weakens);
    }

    /// <summary>Records the durability level. Must be called before the node confirms any write at that level.</summary>
    /// <param name="offset">The replication offset that the append-only file has reached; null without such a file.</param>
    /// <param name="by">The durability level of the writes that the node confirms from now on.</param>
    public void SetDurable(long? offset, DurabilityLevel by)
    {
        // Record nothing while a master is still waiting to learn its role: it has no replication stream, and acknowledges no writes.
        if (_current is null || !history.Buffer.IsActive)
        {
            return;
        }

        _durableOffset = offset ?? 0;
        _hasLackedFile |= by == DurabilityLevel.Memory;

        // To resume, the node must know its state at every offset at which a loss of power can end its log.
        var mayNeedEarlier = standing.ResumesAfterPowerLoss && FsyncedOffset < _settlesAt;
        if (offset >= _settlesAt && !_hasEnded && !mayNeedEarlier)
        {
            _earlierStates.Clear();
        }

        if (by > _durability)
        {
            // Record a stronger durability level only after all writes that were confirmed at the weaker level have reached the stronger one.
            if (_upgrade?.By != by)
            {
                _upgrade = (by, history.Offset);
            }

            if (_durableOffset < _upgrade.Value.At)
            {
                return;
            }
        }

        _upgrade = null;
        if (by == _durability)
        {
            return;
        }

        var change = by < _durability ? QuorumFileChangeKind.Weakens : QuorumFileChangeKind.Strengthens;
        var isFirst = _durability == DurabilityLevel.Memory && !_hasLackedFile;
        _durability = by;

        // A new node confirms no write until quorum.json is written. Otherwise a kill just after its first reply would leave it waiting for an operator.
        Write(change, mustWait: isFirst);
    }

    /// <summary>
    /// Called when a master's announcement of its epoch and quorum members has just been appended to the node's replication stream. The append-only file gets
    /// the announcement later.
    /// </summary>
    public void Marked() => Advance(history.Offset, settlesAt: history.Offset);

    /// <summary>If the node's replication id has changed, saves the node's quorum state to quorum.json with the new id.</summary>
    public void FollowHistory()
    {
        if (_current is { } current && history.Id != _currentId)
        {
            Advance(current.MarkedAt, settlesAt: history.Offset + 1);
        }
    }

    /// <summary>A full resynchronisation has replaced the data in memory. The files still have the old data.</summary>
    public void DataReplaced()
    {
        KeepStatesOfOldFiles();
        _admissionChangedAt = 0;
        (_durability, _durableOffset, _upgrade, _end) = (DurabilityLevel.Memory, 0, null, null);
        CaptureMemberState(history.Offset);
        Write(QuorumFileChangeKind.Weakens);
    }

    /// <summary>Records a clean shutdown, after the node's final save.</summary>
    public void Ended(int streamDatabase)
    {
        if (_current is null || _hasEnded)
        {
            return;
        }

        _hasEnded = true;
        _end = (history.Offset, streamDatabase);
        Write(QuorumFileChangeKind.Strengthens);
        queue.Drain();
    }

    /// <summary>Retries a failed write of quorum.json; call periodically.</summary>
    public void Retry(long nowMs)
    {
        if (_problem is null || _queuedWrites > 0 || nowMs - _retriedAt < RetryEveryMs)
        {
            return;
        }

        _retriedAt = nowMs;
        Write(_isBlocked ? QuorumFileChangeKind.Weakens : QuorumFileChangeKind.Strengthens);
    }

    /// <summary>
    /// If the power fails before the new files are complete, the old ones are a log that has lost its end: it has every write that was confirmed until then.
    /// </summary>
    private void KeepStatesOfOldFiles()
    {
        if (standing.ResumesAfterPowerLoss && _durability == DurabilityLevel.System)
        {
            var states = _earlierStates.Append(_current!).ToList();
            _earlierStates.Clear();
            _earlierStates.AddRange(states.Select(state => state.IsWhole ? state with { IsWhole = false, CompleteUntil = long.MaxValue } : state));
        }

        _earlierStates.RemoveAll(state => state.CompleteUntil is null || !standing.ResumesAfterPowerLoss);
    }

    private void Advance(long markedAt, long settlesAt)
    {
        if (_current is not { } former)
        {
            return;
        }

        if (_earlierStates.Count >= EarlierMax)
        {
            _earlierStates.RemoveAt(0);
        }

        if (former.IsWhole != standing.HasAllConfirmedWrites || !former.Members.SequenceEqual(standing.Members))
        {
            _admissionChangedAt = markedAt;
        }

        _earlierStates.Add(former);
        _settlesAt = settlesAt;
        CaptureMemberState(markedAt);
        Write(QuorumFileChangeKind.Advances);
    }

    private void CaptureMemberState(long markedAt)
    {
        _currentId = history.Id;
        _current = new QuorumMemberStateAtEpoch(
            standing.Epoch, standing.Members, standing.HasAllConfirmedWrites, history.Id.ToString(), markedAt, standing.CompleteUntil);
    }

    private void Write(QuorumFileChangeKind change, bool mustWait = false)
    {
        var (epoch, members, isWhole, id, markedAt, completeUntil) = _current!;
        var memory = new QuorumFileContent(
            QuorumFileContent.CurrentFormat, epoch, members, isWhole, id, markedAt, _end?.Offset, _end?.StreamDatabase ?? 0, _durability, cache.Boot,
            _durableOffset, [.. _earlierStates], cache.Mount, CompleteUntil: completeUntil, LastPowerLoss: standing.LastPowerLoss);

        // A file that promises nothing about confirmed writes may lag behind the epoch.
        var isAwaited = mustWait || change == QuorumFileChangeKind.Weakens
            || (change == QuorumFileChangeKind.Advances && _durability != DurabilityLevel.Memory);
        (string? Problem, bool IsBlocked) outcome = ("an internal error occurred", true);
        _queuedWrites++;
        _awaitedWrites += isAwaited ? 1 : 0;
        queue.Add(() => outcome = _written = WriteFile(memory, change), _ =>
        {
            OnWritten(outcome.Problem, outcome.IsBlocked);
            _queuedWrites--;
            _awaitedWrites -= isAwaited ? 1 : 0;
        });
        if (change != QuorumFileChangeKind.Strengthens)
        {
            outdated();
        }
    }

    /// <summary>Runs on the queue's thread.</summary>
    private (string? Problem, bool IsBlocked) WriteFile(QuorumFileContent memory, QuorumFileChangeKind change)
    {
        // Skip the fsync if only the epoch or replication id has changed and quorum.json does not claim that writes survive a power loss. A failover then does
        // not wait for the disk. A node that is to resume after a loss of power cannot do without the file.
        var isDurable = change != QuorumFileChangeKind.Advances || memory.KeptBy == DurabilityLevel.Disk || memory.EndedAt is not null
            || _written.Problem is not null || standing.ResumesAfterPowerLoss;
        try
        {
            _aofBirthTime = memory.KeptBy == DurabilityLevel.Memory ? null : _aofBirthTime ?? readAofBirthTime();
            file.Write(memory with { AofBirthTime = _aofBirthTime }, isDurable);
            return (null, false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Deleting a quorum.json that cannot be rewritten is safe, because a missing file guarantees nothing. But a node with an append-only file keeps it
            // and waits: disks often fill up together, and if all nodes of a shard deleted the file, none would count towards a majority after a restart.
            var isStillTrue = change == QuorumFileChangeKind.Strengthens && !_written.IsBlocked;
            var isBlocked = !isStillTrue && !TryRemove(mayExist: memory.KeptBy == DurabilityLevel.Memory);
            return (DurableFiles.Reason(e), isBlocked);
        }
    }

    private void OnWritten(string? reason, bool isBlocked)
    {
        if (reason is null && _problem is not null)
        {
            log.Warning("{0} can be written again, and this node confirms writes as usual.", file.FilePath);
        }
        else if (reason is not null && (_problem is null || isBlocked != _isBlocked))
        {
            log.Error(
                "{0} cannot be written: {1}. {2} Free some space, or repair the disk; the node tries again every second.",
                file.FilePath,
                reason,
                isBlocked
                    ? "Until it can, this node confirms no writes, and serves no clients as a master."
                    : "Until it can, this node may not count in the quorum after a restart.");
        }

        (_problem, _isBlocked) = (reason, isBlocked);
    }

    private bool TryRemove(bool mayExist)
    {
        try
        {
            if (!mayExist && file.Exists)
            {
                return false;
            }

            file.Remove();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
