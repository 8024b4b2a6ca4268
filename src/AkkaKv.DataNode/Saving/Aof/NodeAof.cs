using AkkaKv.DataNode.Durability;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Host;
using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>
/// Manages a node's append-only file: whether it is enabled, which file commands are appended to, and when it is rewritten. <see cref="AofState"/> lists the
/// states. Used only inside the keyspace actor.
/// </summary>
internal sealed class NodeAof
{
    private readonly SaveAndLoadServices _context;
    private readonly ILog _log;
    private readonly AofDirectory _directory;
    private readonly AofRewrite _rewrite;
    private readonly RewriteSchedule _schedule;
    private readonly AofCommitCoordinator _feed;
    private readonly DiskStallDetector _firstBase;
    private readonly DiskStallDetector _backgroundFsync;

    private AofState _state;
    private bool _suspendsFsync;
    private string? _errorOfTurn;
    private long _otherFilesSize;
    private long _baseSize;

    /// <summary>Identifies the attempt whose first increment is being created; null if there is none.</summary>
    private object? _opening;

    /// <summary>The callbacks of <see cref="PrepareTurnOff"/> whose flush has neither ended nor failed.</summary>
    private readonly List<Action> _awaitsFlush = [];

    public NodeAof(SaveAndLoadServices context, SettingValues settings, string directory, ReplyDurabilityGate commits)
    {
        (_context, _log, Commits, _suspendsFsync) = (context, context.Log, commits, settings.Get(Setting.NoFsyncOnRewrite));
        _directory = new AofDirectory(context.Machine.Disk, directory, settings.Get(Setting.AppendDirName), settings.Get(Setting.AppendFileName));
        _schedule = new RewriteSchedule { Percentage = settings.Get(Setting.AofRewritePercentage), MinSize = settings.Get(Setting.AofRewriteMinSize) };
        _rewrite = new AofRewrite(context, _directory, _schedule, switched: () => _otherFilesSize = _directory.SizeWithoutLast, OnRewriteFinished);
        _feed = new AofCommitCoordinator(context, settings.Get(Setting.AppendFsync), settings.Get(Setting.AofTimestamps), commits, ScheduleRepair);
        _firstBase = new DiskStallDetector(_log, "the beginning of the append-only file");
        _backgroundFsync = new DiskStallDetector(_log, "an fsync of the append-only file");
    }

    /// <summary>Whether the shard relies on this file to go on by itself after a loss of power.</summary>
    public bool ResumesAfterPowerLoss { get; init; }

    /// <summary>Holds replies until their writes are in the append-only file.</summary>
    public ReplyDurabilityGate Commits { get; }

    /// <summary>The directory with the append-only file's manifest, base and increments.</summary>
    public AofDirectory Directory => _directory;

    /// <summary>Whether <c>appendonly</c> is on, even if the append-only file's first base snapshot is still being written.</summary>
    public bool IsEnabled => _state != AofState.Off;

    /// <summary>Whether the first base snapshot is being written. The append-only file cannot be loaded without it.</summary>
    public bool IsWritingBase => _state == AofState.AwaitsBase && IsRewriting;

    /// <summary>The error returned to write commands while the append-only file cannot be written; otherwise null.</summary>
    public string? WriteError => Commits.AreWritesRefused ? $"MISCONF Errors writing to the AOF file: {_errorOfTurn}" : null;

    /// <summary>The writer stream through which commands are appended to the append-only file; null if none is open.</summary>
    public AofStream? Stream => _feed.Stream;

    /// <summary>Whether the append-only files contain all of the node's data, so that appending a command to them makes it durable.</summary>
    public bool IsComplete => _state == AofState.On;

    /// <summary>Whether the disk would now make a client's write fail or wait, or keeps the file from being begun.</summary>
    public bool IsFailingOrStalled => Commits.AreWritesRefused || _feed.Stream is { IsStalled: true } || HasFailedToBegin || _firstBase.IsStalled;

    /// <summary>Whether a write, an fsync or the first base snapshot waits for a disk that does not respond.</summary>
    public bool IsStalled => _feed.Stream is { IsStalled: true } || _backgroundFsync.IsStalled || _firstBase.IsStalled;

    /// <summary>Whether the files can be loaded: they are complete and in use, or BGREWRITEAOF wrote them while <c>appendonly</c> is off.</summary>
    public bool IsLoadable => IsComplete || (_state == AofState.Off && !_directory.Manifest.IsEmpty);

    /// <summary>The replication offset up to which the append-only file is fsynced.</summary>
    public long FsyncedReplicationOffset => _feed.FsyncedReplicationOffset;

    /// <summary>
    /// The replication offset up to which writes are in the append-only file, and how durable they are under the <c>appendfsync</c> setting. The offset is null
    /// if there is no usable file.
    /// </summary>
    public (long? Offset, DurabilityLevel By) Durable => !IsComplete || _context.Host.GetAofPosition() is null ? (null, DurabilityLevel.Memory) : _feed.Durable;

    /// <summary>Continues appending to the last incremental append-only file after the data were loaded.</summary>
    public void Continue(IAofFile increment)
    {
        _state = AofState.On;
        _otherFilesSize = _directory.SizeWithoutLast;

        // If growth counted from the present size, each restart would put the next rewrite off, and the files could fill the disk.
        _baseSize = _directory.BaseSize;
        Open(increment);
    }

    /// <summary>Implements BGREWRITEAOF.</summary>
    public SaveResult Rewrite()
    {
        if (IsRewriting)
        {
            return SaveResult.Failed("ERR Background append only file rewriting already in progress");
        }

        if (IsSaving || _context.Engine.Propagation.IsInGroup)
        {
            _schedule.IsScheduled = true;
            return SaveResult.Scheduled;
        }

        BeginRewrite();
        return IsRewriting ? SaveResult.Done : SaveResult.Scheduled;
    }

    /// <summary>Checks that <c>appendonly</c> can be turned on, and calls back with an error or null. The files that are in use stay as they are.</summary>
    public void PrepareTurnOn(Action<string?> done)
    {
        if (IsEnabled)
        {
            done(null);
            return;
        }

        _context.DiskQueue.Add(Probe, error =>
        {
            if (error is not null)
            {
                LogCannotBegin(error);
            }

            done(error is null ? null : "Unable to turn on AOF. Check server logs.");
        });

        void Probe()
        {
            _directory.BeginFresh().Dispose();
            _directory.DropFresh();
        }
    }

    /// <summary>
    /// Calls back when <c>appendonly</c> may be turned off. That releases the replies that wait for the file, so the writes that came before the command must
    /// be in it first, or have failed.
    /// </summary>
    public void PrepareTurnOff(Action done)
    {
        _awaitsFlush.Add(done);
        if (!IsComplete || !TryBeginFlush(() => EndFlush(done)))
        {
            EndFlush(done);
        }
    }

    /// <summary>Registers the CONFIG SET handlers of the append-only file's settings.</summary>
    public void AddEffects(SettingChangeHandlers effects)
    {
        effects.On(Setting.AppendOnly, isOn => (isOn ? (Action)TurnOn : TurnOff)());
        effects.On(Setting.AppendFsync, _feed.SetPolicy);
        effects.On(Setting.AofTimestamps, _feed.SetTimestamps);
        effects.On(Setting.NoFsyncOnRewrite, isOn => _suspendsFsync = isOn);
        effects.On(Setting.AofRewritePercentage, percentage => _schedule.Percentage = percentage);
        effects.On(Setting.AofRewriteMinSize, size => _schedule.MinSize = size);
    }

    /// <summary>
    /// Called after a full resynchronisation has replaced the data. The append-only files hold the previous replication history until they are rewritten.
    /// </summary>
    public void DataReplaced()
    {
        if (_state != AofState.Off)
        {
            BeginAnew();
        }
    }

    /// <summary>Starts an AOF rewrite when one is due, and checks the file's writer; call several times a second.</summary>
    public void Cron(long nowMs)
    {
        _feed.Cron(nowMs, isFsyncSuspended: _suspendsFsync && (IsRewriting || IsSaving));
        _firstBase.Observe(FirstBaseProgress, MonotonicMs);
        _backgroundFsync.Observe(Stream?.Writer is { IsFsyncingInBackground: true, Error: null } writer ? writer.Fsynced : null, MonotonicMs);
        while (_awaitsFlush is [var done, ..] && Stream is not { Writer.Error: null })
        {
            EndFlush(done);
        }

        if (!IsRewriting && !IsSaving && _schedule.IsDue(MonotonicMs, _state == AofState.On ? CurrentSize : 0, _baseSize))
        {
            if (!_schedule.IsScheduled)
            {
                _log.Info("Starting automatic rewriting of AOF on {0}% growth", (CurrentSize - Math.Max(1, _baseSize)) * 100 / Math.Max(1, _baseSize));
            }

            BeginRewrite();
        }
    }

    /// <summary>
    /// Decides whether an append-only file error makes the node refuse writes, once before each message to the keyspace actor. If a disk error could change the
    /// decision in the middle of a message, the reply to a write might be sent without waiting for the file.
    /// </summary>
    public void BeginTurn()
    {
        _errorOfTurn = _state == AofState.On ? Stream?.Writer.Error : null;
        Commits.AreWritesRefused = _errorOfTurn is not null;
    }

    /// <summary>After each keyspace message, hands its commands to the append-only file's writer.</summary>
    public void EndTurn(long replicationOffset) => _feed.EndTurn(replicationOffset, IsComplete);

    /// <summary>Asks the append-only file's writer to report its progress, because a client is waiting for an fsync.</summary>
    public void AwaitFsync() => Stream?.Writer.Await();

    /// <summary>Has the commands so far fsynced without delay, whatever the <c>appendfsync</c> setting.</summary>
    public void FsyncSoon()
    {
        if (IsComplete)
        {
            Stream?.Writer.FsyncSoon(Stream.EndOffset);
        }
    }

    /// <inheritdoc cref="AofCommitCoordinator.Flush"/>
    public string? Flush() => _feed.Flush();

    /// <summary>Calls back in a later message when the commands so far are fsynced. Returns false instead if the file cannot be written.</summary>
    public bool TryBeginFlush(Action done)
    {
        if (Stream is not { Writer.Error: null } stream)
        {
            return false;
        }

        _feed.AppendPosition();
        stream.Writer.Add(new AofWriterAction.NotifyWhenFsynced(stream.EndOffset, () => _context.DiskQueue.Then(done)));
        return true;
    }

    /// <summary>Flushes the append-only file at shutdown. Returns the reason why stopping now would lose data, or null if it is safe.</summary>
    public string? FlushAtEnd()
    {
        // Do not cancel the rewrite that is writing the first AOF base file: the error returned here may abort the shutdown, and the node then still needs that
        // file.
        if (_state == AofState.AwaitsBase)
        {
            return "the append-only file is not written yet";
        }

        if (Stream is { HasUnrepairedFsyncFailure: true })
        {
            return "an fsync of the append-only file has failed, and the file is not rewritten yet";
        }

        CancelRewrite();
        if (Stream is not null)
        {
            _log.Info("Calling fsync() on the AOF file.");
        }

        return Flush();
    }

    /// <summary>Closes the append-only file without waiting for unflushed bytes.</summary>
    public void Dispose()
    {
        CancelRewrite();
        _feed.Abandon();
    }

    /// <summary>The state of the append-only file, for INFO.</summary>
    public AofStatusInfo Facts => new()
    {
        IsEnabled = _state != AofState.Off,
        RewriteInProgress = IsRewriting,
        RewriteScheduled = _schedule.IsScheduled,
        LastRewriteSeconds = _rewrite.LastSeconds,
        CurrentRewriteSeconds = _rewrite.CurrentSeconds,
        LastRewriteOk = _rewrite.LastOk && !HasFailedToBegin,
        Rewrites = _rewrite.Count,
        ConsecutiveFailures = _schedule.ConsecutiveFailures,
        LastWriteOk = Stream?.Writer.Error is null,
        CurrentSize = CurrentSize,
        BaseSize = _baseSize,
        BufferLength = Stream?.WaitingBytes ?? 0,
        BufferMemory = Stream is { WaitingBytes: > 0 } stream ? stream.MemoryUsage : 0,
        PendingFsyncs = Stream is { Writer.IsIoInProgress: true } ? 1 : 0,
        DelayedFsyncs = _feed.Delays,
        IsComplete = _state == AofState.On,
        EndOffset = Stream?.EndOffset ?? 0,
        FsyncedOffset = _state == AofState.On && Stream is { } open ? open.DurableOffset : 0,
    };

    private long CurrentSize => _otherFilesSize + (Stream?.Writer.FileLength ?? 0);

    private bool IsRewriting => _rewrite.IsRunning || _opening is not null;

    private bool HasFailedToBegin => _state == AofState.AwaitsBase && _schedule.ConsecutiveFailures > 0;

    /// <summary>Changes while the first base, or the save that it waits for, advances; null if neither is being written.</summary>
    private long? FirstBaseProgress =>
        _state == AofState.AwaitsBase && (IsRewriting || IsSaving) ? (_context.Running.AofBase ?? _context.Running.Rdb)?.Chunks ?? -1 : null;

    private bool IsSaving => _context.Running.Rdb is not null;

    private long MonotonicMs => _context.Machine.Clock.MonotonicMs;

    private void EndFlush(Action done)
    {
        if (_awaitsFlush.Remove(done))
        {
            done();
        }
    }

    private void TurnOn()
    {
        if (_state != AofState.Off)
        {
            return;
        }

        // Cancel any AOF rewrite that began while appendonly was off. When it finished, it would replace the new base file that is started here.
        CancelRewrite();
        _state = AofState.AwaitsBase;
        if (IsSaving || _context.Engine.Propagation.IsInGroup)
        {
            _schedule.IsScheduled = true;
            _log.Info("AOF was enabled but there is already another background operation. An AOF background was scheduled to start when possible.");
            return;
        }

        BeginFresh();
    }

    private void TurnOff()
    {
        if (_state == AofState.Off)
        {
            return;
        }

        if (_state == AofState.On && Stream?.Writer.Error is { } error)
        {
            // The replies that wait for the failed file get their errors now. Closing it would acknowledge their writes.
            Commits.ReleaseReady();
            _log.Warning("The append-only file ends without the last commands: {0}", error);
        }

        CancelRewrite();
        _schedule.IsScheduled = false;
        _feed.AppendPosition();
        _feed.Close();
        _context.DiskQueue.Add(_directory.DropFresh);
        _state = AofState.Off;
    }

    /// <summary>Gives up the present files. Until the new ones are complete, the node has its data only in memory.</summary>
    private void BeginAnew()
    {
        var wasStalled = IsStalled;
        CancelRewrite();
        _feed.Close();
        _state = AofState.AwaitsBase;
        _schedule.IsScheduled = true;
        if (!IsSaving)
        {
            BeginRewrite();
        }

        if (wasStalled)
        {
            _firstBase.InheritStall(FirstBaseProgress, MonotonicMs);
        }
    }

    private void CancelRewrite()
    {
        _opening = null;
        _rewrite.Cancel();
    }

    /// <summary>Begins an AOF rewrite, or schedules it for when a snapshot can be taken.</summary>
    private void BeginRewrite()
    {
        if (_state == AofState.AwaitsBase)
        {
            BeginFresh();
            return;
        }

        // Record the replication position at the end of the current incremental append-only file, before the rewrite switches to a new one.
        _feed.AppendPosition();
        if (_rewrite.TryBegin(_state == AofState.On ? AofRewriteKind.Continued : AofRewriteKind.BaseOnly, Stream))
        {
            // Make the next propagated command start with SELECT, because the new incremental append-only file has no database selected yet.
            _context.Engine.Propagation.ForgetSelectedDatabase();
        }
    }

    /// <summary>Creates the first increment, and then begins the snapshot that it follows.</summary>
    private void BeginFresh()
    {
        var attempt = _opening = new object();
        IAofFile? fresh = null;
        _schedule.IsScheduled = false;
        _context.DiskQueue.Add(() => fresh = _directory.BeginFresh(), error =>
        {
            if (_opening != attempt)
            {
                _context.DiskQueue.Add(() => fresh?.Dispose());
                return;
            }

            _opening = null;
            if (error is null)
            {
                BeginFirstBase(fresh!);
            }
            else
            {
                OnCannotBegin(error);
            }
        });
    }

    private void BeginFirstBase(IAofFile increment)
    {
        if (_rewrite.TryBegin(AofRewriteKind.Fresh, stream: null))
        {
            Open(increment);
        }
        else
        {
            _context.DiskQueue.Add(increment.Dispose);
        }
    }

    private void LogCannotBegin(Exception error) => _log.Error("Cannot begin an append-only file in {0}: {1}", _directory.DirectoryPath, error.Message);

    private void OnCannotBegin(Exception error)
    {
        LogCannotBegin(error);
        _schedule.Failed(MonotonicMs, _directory.Manifest.Increments.Count);
        _schedule.IsScheduled = true;
    }

    private void Open(IAofFile file)
    {
        _feed.Open(file);
        Stream!.HasTimedPositions = ResumesAfterPowerLoss;
        if (_state == AofState.On)
        {
            Commits.Use(Stream);
        }
    }

    private void OnRewriteFinished(AofRewriteKind kind, bool succeeded)
    {
        if (succeeded && kind == AofRewriteKind.Fresh)
        {
            _state = AofState.On;
            Commits.Use(Stream);
            _context.Engine.Events.FsyncProgressed(_context.UnixMs);
        }

        if (succeeded && kind == AofRewriteKind.Continued)
        {
            Stream?.Rewritten();
        }

        if (!succeeded && kind == AofRewriteKind.Fresh)
        {
            // The new base file could not be written, and its incremental append-only file is useless without it, so discard that file. The next attempt starts
            // a new one.
            _feed.Close();
            _context.DiskQueue.Add(_directory.DropFresh);
            _schedule.IsScheduled = _state == AofState.AwaitsBase;
        }

        _otherFilesSize = _state == AofState.Off ? 0 : _directory.SizeWithoutLast;
        if (succeeded)
        {
            _baseSize = CurrentSize;
        }
        else if (_state == AofState.On && _directory.IsLost)
        {
            BeginAnew();
        }
    }

    private void ScheduleRepair()
    {
        if (_schedule.IsScheduled || IsRewriting)
        {
            return;
        }

        _schedule.IsScheduled = true;
        _log.Warning("An fsync of already acknowledged writes in the AOF file has failed, so the file is rewritten. Check the disk");
    }
}
