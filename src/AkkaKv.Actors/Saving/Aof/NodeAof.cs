using System.Globalization;
using Akka.Actor;
using Akka.Event;
using AkkaKv.Actors.DataNode;
using AkkaKv.Actors.ReplicaLinks;
using AkkaKv.Commands;
using AkkaKv.Commands.Host;
using AkkaKv.Persistence.Aof;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Saving.Aof;

/// <summary>
/// The append-only file of a node: whether it is on, where the stream of commands goes, when it is rewritten. It belongs to the keyspace actor and runs on its turn; writing and forcing
/// happen on the writer's thread.
/// </summary>
internal sealed class NodeAof
{
    /// <summary>How long the end of a node waits for its disk.</summary>
    private static readonly TimeSpan FlushTimeMax = TimeSpan.FromSeconds(30);

    private readonly AofDirectory _directory;
    private readonly AofRewrite _rewrite;
    private readonly RewriteSchedule _schedule;
    private readonly PersistenceSettings _settings;
    private readonly AofProgress _progress;
    private readonly FsyncedOffsets _fsyncedOffsets = new();
    private readonly FsyncedOffsets _keptOffsets = new();
    private readonly ForceAtRoundEnd _atRoundEnd;

    private CommandEngine _engine = null!;
    private ILoggingAdapter _log = null!;
    private AofStream? _stream;
    private AofState _state;
    private FsyncPolicy _policy;
    private bool _suspendsForcing;
    private bool _hasTimestamps;
    private bool _keepsByFsync;
    private string? _shownError;
    private string? _errorOfTurn;
    private bool _isStalled;
    private long _delays;
    private long _otherFilesSize;
    private long _baseSize;

    public NodeAof(PersistenceSettings settings, string directory)
    {
        _settings = settings;
        _directory = new AofDirectory(AkkaKv.Node.Machine.Real.Disk, directory, settings.AppendDirectoryName, settings.AppendFileName);
        _schedule = new RewriteSchedule { Percentage = settings.RewritePercentage, MinSize = settings.RewriteMinSize };
        (_policy, _suspendsForcing, _hasTimestamps) = (settings.Fsync, settings.NoFsyncOnRewrite, settings.AofTimestamps);
        _rewrite = new AofRewrite(_directory, _schedule);
        _progress = new AofProgress(OnProgress);
        _atRoundEnd = new ForceAtRoundEnd(Force);
    }

    /// <summary>What holds back replies until the disk has what they are about.</summary>
    public CommitGate Commits { get; } = new();

    /// <summary>The files.</summary>
    public AofDirectory Directory => _directory;

    /// <summary>Whether commands go to the file, or are to.</summary>
    public bool IsEnabled => _state != AofState.Off;

    /// <summary>Whether a rewrite runs.</summary>
    public bool IsRewriting => _rewrite.IsRunning;

    /// <summary>Whether the base is being written without which the file cannot be loaded.</summary>
    public bool IsWritingBase => _state == AofState.AwaitsBase && _rewrite.IsRunning;

    /// <summary>Whether an RDB is being saved in the background; then no rewrite begins.</summary>
    public Func<bool> IsSaving { get; set; } = () => false;

    /// <summary>Whether a client, or the master, waits for the disk.</summary>
    public Func<bool> AwaitsFsync { get; set; } = () => false;

    /// <summary>What is wrong with the disk, as clients are told that write; null: nothing.</summary>
    public string? WriteError => Commits.AreWritesRefused ? $"MISCONF Errors writing to the AOF file: {_errorOfTurn}" : null;

    /// <summary>Where the stream goes; null while there is nowhere.</summary>
    public AofStream? Stream => _stream;

    /// <summary>Whether the stream may be relied on: the files have all data.</summary>
    public bool IsComplete => _state == AofState.On;

    /// <summary>Whether the files can be loaded: what is written now, or what BGREWRITEAOF has left while the append-only file is off.</summary>
    public bool IsLoadable => IsComplete || (_state == AofState.Off && !_directory.Manifest.IsEmpty);

    /// <summary>The replication offset up to which the disk has everything.</summary>
    public long FsyncedReplicationOffset => _fsyncedOffsets.Reached;

    /// <summary>The replication offset up to which the file has everything, and how safely, as <c>appendfsync</c> says; null: there is no file that could be relied on.</summary>
    /// <remarks>After a failed fsync the system may drop the pages that it could not write, so only memory is sure to have everything until the file is rewritten.</remarks>
    public (long? Offset, KeptBy By) Kept => !IsComplete || Place() is null
        ? (null, KeptBy.Memory)
        : (_keptOffsets.Reached, _stream is { IsDoubtful: true } ? KeptBy.Memory : _keepsByFsync ? KeptBy.Disk : KeptBy.System);

    /// <summary>Where the data stand, for a node of a shard with a quorum; null: nobody will ask.</summary>
    public Func<AofPlace?> Place { get; set; } = static () => null;

    /// <summary>Connects it with the engine and the keyspace actor.</summary>
    public void Attach(CommandEngine engine, IActorRef keyspace, ILoggingAdapter log)
    {
        (_engine, _log) = (engine, log);
        _progress.Keyspace = keyspace;
        _atRoundEnd.Keyspace = keyspace;
        _rewrite.Attach(engine, keyspace, log, _settings);
        _rewrite.Finished = OnRewriteFinished;
        _rewrite.Switched = () => _otherFilesSize = _directory.SizeWithoutLast();
    }

    /// <summary>The data were loaded from the file: what is written from now on follows them.</summary>
    public void Continue(IAofFile increment)
    {
        _state = AofState.On;
        _otherFilesSize = _directory.SizeWithoutLast();
        _baseSize = _otherFilesSize + increment.Length;
        Open(increment);
    }

    /// <summary>BGREWRITEAOF.</summary>
    public SaveResult Rewrite()
    {
        if (_rewrite.IsRunning)
            return SaveResult.Failed("ERR Background append only file rewriting already in progress");
        if (IsSaving() || _engine.Propagation.IsInGroup)
        {
            _schedule.IsScheduled = true;
            return SaveResult.Scheduled;
        }

        if (!BeginRewrite())
            return SaveResult.Failed("ERR Can't execute an AOF background rewriting. Please check the server logs for more information.");
        return _rewrite.IsRunning ? SaveResult.Done : SaveResult.Scheduled;
    }

    /// <summary>CONFIG SET of something that belongs here; false for other names. The value has been checked.</summary>
    public bool TryApply(string name, string value, out string? error)
    {
        error = null;
        switch (name)
        {
            case "appendonly":
                error = value == "yes" ? TurnOn() : TurnOff();
                return true;
            case "appendfsync":
                _policy = PersistenceSettings.FsyncNamed(value);
                if (_stream is { } stream)
                {
                    stream.Writer.Policy = _policy;
                    stream.Writer.Wake();
                }

                return true;
            case "no-appendfsync-on-rewrite":
                _suspendsForcing = value == "yes";
                return true;
            case "auto-aof-rewrite-percentage":
                _schedule.Percentage = long.Parse(value, CultureInfo.InvariantCulture);
                return true;
            case "auto-aof-rewrite-min-size":
                _schedule.MinSize = long.Parse(value, CultureInfo.InvariantCulture);
                return true;
            case "aof-timestamp-enabled":
                _hasTimestamps = value == "yes";
                if (_stream is not null)
                    _stream.HasTimestamps = _hasTimestamps;
                return true;
            default:
                return false;
        }
    }

    /// <summary>The data were replaced by those of a master: what the files have is another history, until they are written anew.</summary>
    public void DataReplaced()
    {
        if (_state == AofState.Off)
            return;
        _rewrite.Cancel();
        Close();
        _state = AofState.AwaitsBase;
        _schedule.IsScheduled = true;
        if (!IsSaving())
            BeginRewrite();
    }

    /// <summary>To be called several times a second: rewrites when it is time to, and looks after the writer.</summary>
    public void Cron(long nowMs)
    {
        if (_stream is { } stream)
        {
            stream.Writer.IsForcingSuspended = _suspendsForcing && (_rewrite.IsRunning || IsSaving());
            ObserveLatency(stream, nowMs);
            OnProgress();
        }

        if (!_rewrite.IsRunning && !IsSaving() && _schedule.IsDue(Environment.TickCount64, _state == AofState.On ? CurrentSize : 0, _baseSize))
        {
            if (!_schedule.IsScheduled)
                _log.Info("Starting automatic rewriting of AOF on {0}% growth", (CurrentSize - Math.Max(1, _baseSize)) * 100 / Math.Max(1, _baseSize));
            BeginRewrite();
        }
    }

    /// <summary>
    /// The keyspace's turn begins: whether writes are refused is the same for all of it, so that no reply is taken for one that says nothing of a write while the file gets better or worse.
    /// </summary>
    public void BeginTurn()
    {
        _errorOfTurn = _state == AofState.On ? _stream?.Writer.Error : null;
        Commits.AreWritesRefused = _errorOfTurn is not null;
    }

    /// <summary>The keyspace's turn ends: the writer gets to know of what it has produced.</summary>
    public void EndTurn(long replicationOffset)
    {
        if (_stream is not { } stream)
            return;
        if (Place() is { } place)
        {
            stream.Note(place);
            stream.Writer.TryWriteHere();

            // What the system had before appendfsync became "always" is not on the disk yet.
            if (stream.IsAlways && !_keepsByFsync)
                _keptOffsets.Reset();
            _keepsByFsync = stream.IsAlways;
            _keptOffsets.Note(stream.EndOffset, replicationOffset, stream.AnswerableOffset);
            if (_keptOffsets.Reached < replicationOffset)
                stream.Writer.Await();
        }

        if (_state == AofState.On)
        {
            // Whoever waits must be told of what the writer does after this look at where it is.
            if (AwaitsFsync())
                stream.Writer.Await();
            _fsyncedOffsets.Note(stream.EndOffset, replicationOffset, stream.DurableOffset);
        }

        if (!_atRoundEnd.Takes(stream))
            stream.EndTurn();

        // It has failed since the turn began; it tells of that once only.
        if (!Commits.IsEmpty && stream.Writer.Error is not null)
            Commits.Look();
    }

    /// <summary>On a turn of its own: the disk takes what clients have written with <c>always</c>, and they are answered.</summary>
    private void Force()
    {
        if (_stream is not { } stream)
            return;
        if (stream.Writer.TryForceHere())
            OnProgress();
        else
            _atRoundEnd.Leave(stream);
    }

    /// <summary>A client waits until the disk has what was written: it is told when the disk has made progress.</summary>
    public void AwaitFsync() => _stream?.Writer.Await();

    /// <summary>
    /// Waits until the disk has everything; for the end of the process and for DEBUG LOADAOF. Returns what is wrong, or null.
    /// </summary>
    public string? Flush()
    {
        if (_stream is not { } stream)
            return null;
        if (Place() is { } place)
            stream.Note(place);
        var error = stream.Writer.Flush(stream.EndOffset, FlushTimeMax);
        Commits.Look();
        return error;
    }

    /// <summary>The node ends. Returns why that would lose data, or null.</summary>
    public string? FlushAtEnd()
    {
        // The node may be told to stay because of this: then the base must still come.
        if (_state == AofState.AwaitsBase)
            return "the append-only file is not written yet";
        if (_stream is { IsDoubtful: true })
            return "an fsync of the append-only file has failed, and the file is not rewritten yet";
        _rewrite.Cancel();
        if (_stream is not null)
            _log.Info("Calling fsync() on the AOF file.");
        return Flush();
    }

    /// <summary>The actor is gone; what was not flushed is not waited for.</summary>
    public void Dispose()
    {
        _rewrite.Cancel();
        Commits.Use(null);
        _stream?.End();
        _stream = null;
    }

    /// <summary>The state for INFO.</summary>
    public AofFacts Facts => new()
    {
        IsEnabled = _state != AofState.Off,
        RewriteInProgress = _rewrite.IsRunning,
        RewriteScheduled = _schedule.IsScheduled,
        LastRewriteSeconds = _rewrite.LastSeconds,
        CurrentRewriteSeconds = _rewrite.CurrentSeconds,
        LastRewriteOk = _rewrite.LastOk,
        Rewrites = _rewrite.Count,
        ConsecutiveFailures = _schedule.ConsecutiveFailures,
        LastWriteOk = _stream?.Writer.Error is null,
        CurrentSize = CurrentSize,
        BaseSize = _baseSize,
        BufferLength = _stream?.WaitingBytes ?? 0,
        BufferMemory = _stream is { WaitingBytes: > 0 } stream ? stream.MemoryUsage : 0,
        PendingFsyncs = _stream is { Writer.IsAtDisk: true } ? 1 : 0,
        DelayedFsyncs = _delays,
        CurrentRewriteKeys = _rewrite.KeyCount,
        CurrentRewriteKeysTotal = _rewrite.KeysTotal,
        IsComplete = _state == AofState.On,
        EndOffset = _stream?.EndOffset ?? 0,
        FsyncedOffset = _state == AofState.On && _stream is { } forced ? forced.DurableOffset : 0,
    };

    private long CurrentSize => _otherFilesSize + (_stream?.Writer.FileLength ?? 0);

    private string? TurnOn()
    {
        if (_state != AofState.Off)
            return null;

        // A base that nothing was to follow would take the place of the one that begins here.
        _rewrite.Cancel();
        _state = AofState.AwaitsBase;
        if (IsSaving() || _engine.Propagation.IsInGroup)
        {
            _schedule.IsScheduled = true;
            _log.Info("AOF was enabled but there is already another background operation. An AOF background was scheduled to start when possible.");
            return null;
        }

        if (BeginRewrite())
            return null;
        _state = AofState.Off;
        _schedule.IsScheduled = false;
        return "Unable to turn on AOF. Check server logs.";
    }

    private string? TurnOff()
    {
        if (_state == AofState.Off)
            return null;
        _rewrite.Cancel();
        _schedule.IsScheduled = false;
        if (_state == AofState.On && Flush() is { } error)
            _log.Warning("The append-only file ends without the last commands: {0}", error);
        Close();
        _directory.DropFresh();
        _state = AofState.Off;
        return null;
    }

    /// <summary>Begins a rewrite, or has it begin as soon as there is room for a snapshot; false: the disk does not let it.</summary>
    private bool BeginRewrite()
    {
        var kind = _state switch
        {
            AofState.On => RewriteKind.Continued,
            AofState.Off => RewriteKind.BaseOnly,
            _ => RewriteKind.Fresh,
        };
        IAofFile? fresh = null;
        try
        {
            if (kind == RewriteKind.Fresh)
                fresh = _directory.BeginFresh();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _log.Error("Cannot begin an append-only file in {0}: {1}", _directory.DirectoryPath, e.Message);
            _schedule.Failed(Environment.TickCount64, _directory.Manifest.Increments.Count);
            return false;
        }

        // The increment that ends here must end with a place, too.
        if (kind == RewriteKind.Continued && Place() is { } place)
            _stream!.Note(place);
        if (!_rewrite.TryBegin(kind, _stream))
        {
            fresh?.Dispose();
            _directory.DropFresh();
            return true;
        }

        if (fresh is not null)
            Open(fresh);

        // The file that begins here begins with no database selected.
        _engine.Propagation.ForgetSelectedDatabase();
        return true;
    }

    private void Open(IAofFile file)
    {
        Close();
        _progress.Reset();
        _atRoundEnd.Reset();
        _stream = new AofStream(file, _policy, _progress.Tell) { HasTimestamps = _hasTimestamps };
        _engine.Propagation.ForgetSelectedDatabase();
        _shownError = null;
        if (_state == AofState.On)
            Commits.Use(_stream);
    }

    private void Close()
    {
        Commits.Use(null);
        _fsyncedOffsets.Reset();
        _keptOffsets.Reset();
        _stream?.End();
        _stream = null;
    }

    private void OnRewriteFinished(RewriteKind kind, bool succeeded)
    {
        if (succeeded && kind == RewriteKind.Fresh)
        {
            _state = AofState.On;
            Commits.Use(_stream);
            _engine.FsyncProgressed(_engine.Server.UnixTimeMicroseconds / 1000);
        }

        if (succeeded && kind == RewriteKind.Continued)
            _stream?.Rewritten();
        if (!succeeded && kind == RewriteKind.Fresh)
        {
            // What follows a base that is not there is of no use; the next try begins a file of its own.
            Close();
            _directory.DropFresh();
            _schedule.IsScheduled = _state == AofState.AwaitsBase;
        }

        _otherFilesSize = _state == AofState.Off ? 0 : _directory.SizeWithoutLast();
        if (succeeded)
            _baseSize = CurrentSize;
    }

    private void OnProgress()
    {
        if (_stream is not { } stream)
            return;
        Observe(stream);
        Commits.Look();
        _engine.FsyncProgressed(_engine.Server.UnixTimeMicroseconds / 1000);
        if (Commits.IsEmpty && !AwaitsFsync())
            stream.Writer.AwaitNothing();
    }

    /// <summary>Tells the operator of errors that come and go.</summary>
    private void Observe(AofStream stream)
    {
        var error = stream.Writer.Error;
        if (error != _shownError)
        {
            if (error is not null)
                _log.Error("Error writing to the AOF file: {0}. Writes of clients are refused until it succeeds again.", error);
            else
                _log.Warning("AOF write error looks solved, writes of clients are taken again.");
            _shownError = error;
        }

        var isStalled = stream.IsStalled && stream.Writer.Policy != FsyncPolicy.Always;
        if (isStalled && !_isStalled)
        {
            _delays++;
            _log.Warning("Asynchronous AOF fsync is taking too long (disk is busy?). Replies to writes wait until it is done.");
        }

        _isStalled = isStalled;
        if (error is null && stream.IsDoubtful && !_schedule.IsScheduled && !_rewrite.IsRunning)
        {
            _schedule.IsScheduled = true;
            _log.Warning("The disk failed to take a part of the AOF file that was already acknowledged: the file is rewritten");
        }
    }

    private void ObserveLatency(AofStream stream, long nowMs)
    {
        var (write, force) = stream.Writer.TakeLongest();
        _engine.ObserveLatency("aof-write", write, nowMs);
        if (stream.Writer.Policy == FsyncPolicy.Always)
            _engine.ObserveLatency("aof-fsync-always", force, nowMs);
    }
}
