using System.Diagnostics.CodeAnalysis;
using AkkaKv.Commands;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Storage;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Persistence.Files;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Saving;

/// <summary>Saves a node's data to its RDB file: on command, at save points and at shutdown. Used only inside the keyspace actor.</summary>
internal sealed class NodePersistence
{
    /// <summary>The delay before the next save after a failed one, as in Redis.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    private readonly SaveAndLoadServices _context;
    private readonly IClock _clock;
    private readonly ILog _log;
    private readonly DiskStallDetector _queueStall;
    private readonly bool _checksum;
    private readonly SettingValues _settings;
    private readonly string _nodeDirectory;

    private string _directory;
    private string _fileName;
    private RdbFile _file;
    private RdbFile _backgroundFile;
    private IReadOnlyList<SavePoint> _savePoints;
    private bool _compress;
    private bool _stopWritesOnError;
    private bool _isScheduled;
    private bool _lastSaveOk = true;
    private long _lastSaveSeconds;
    private long _lastTryAt;
    private long _changesAtLastSave;
    private long _lastDurationSeconds = -1;
    private long _saves;

    /// <summary>Called when the running save ends; null if it is an ordinary background save.</summary>
    private Action<string?>? _awaitsRunning;

    /// <summary>Called when the next save ends; null if none is requested. See <see cref="SaveSoon"/>.</summary>
    private Action<string?>? _awaitsNext;

    public NodePersistence(SaveAndLoadServices context, SettingValues settings, string directory)
    {
        (_context, _clock, _log) = (context, context.Machine.Clock, context.Log);
        _queueStall = new DiskStallDetector(_log, "a change of the node's files");
        (_settings, _nodeDirectory) = (settings, Path.GetFullPath(directory));
        SetFilePath(_nodeDirectory, settings.Get(Setting.DbFileName));
        SavePoints.TryParse(settings.Get(Setting.Save), out _savePoints);
        (_compress, _checksum, _stopWritesOnError) = (settings.Get(Setting.RdbCompression), settings.Get(Setting.RdbChecksum),
            settings.Get(Setting.StopWritesOnSaveError));
        _lastSaveSeconds = _clock.UtcNow.ToUnixTimeSeconds();
    }

    /// <inheritdoc cref="SaveAndLoadServices.DiskQueue"/>
    public DiskQueue DiskQueue => _context.DiskQueue;

    /// <summary>The node's RDB file.</summary>
    public RdbFile File => _file;

    /// <summary>All data files of the node.</summary>
    public DataFiles Files =>
        new(_context.Machine.Disk, _nodeDirectory, _file.FilePath, _settings.Get(Setting.AppendDirName), _settings.Get(Setting.AppendFileName));

    /// <summary>Whether a wrong checksum of a file is an error.</summary>
    public bool VerifiesChecksum => _checksum;

    /// <summary>Whether the node's data are loaded. Nothing is saved before that.</summary>
    public bool IsReady { get; set; }

    /// <summary>The number of keys loaded at startup, and the number skipped because they had expired.</summary>
    public (long Keys, long Expired) Loaded { get; set; }

    /// <summary>Converts between the keys' in-memory access clocks and the RDB's LRU or LFU data, relative to the current time.</summary>
    public AccessClockConverter AccessClocks => Engine.KeyUseAt(_context.UnixMs);

    /// <summary>Whether writes are refused because the last save failed and <c>stop-writes-on-bgsave-error</c> is on.</summary>
    public bool RefusesWrites => !_lastSaveOk && _stopWritesOnError && _savePoints.Count > 0;

    /// <summary>Whether the node takes snapshots by itself.</summary>
    public bool HasSavePoints => _savePoints.Count > 0;

    /// <summary>Whether an operation of the <see cref="DiskQueue"/> hangs, so that no change of quorum.json could be recorded.</summary>
    public bool IsQueueStalled => _queueStall.IsStalled;

    /// <summary>The status of RDB saving, as reported by INFO.</summary>
    public RdbSaveInfo Facts => new()
    {
        LastSaveSeconds = _lastSaveSeconds,
        ChangesAtLastSave = _changesAtLastSave,
        SaveInProgress = Running is not null,
        LastSaveOk = _lastSaveOk,
        LastSaveDurationSeconds = _lastDurationSeconds,
        CurrentSaveDurationSeconds = Running is { } running ? (long)running.Elapsed.TotalSeconds : -1,
        CurrentSaveKeys = Running?.KeyCount ?? 0,
        CurrentSaveKeysTotal = Running?.KeysTotal ?? 0,
        Saves = _saves,
        LoadedKeys = Loaded.Keys,
        ExpiredKeysAtLoad = Loaded.Expired,
    };

    private CommandEngine Engine => _context.Engine;

    private bool IsRewriting => _context.Running.AofBase is not null;

    private BackgroundSave? Running
    {
        get => _context.Running.Rdb;
        set => _context.Running.Rdb = value;
    }

    /// <summary>Implements SAVE and BGSAVE.</summary>
    public SaveResult Save(SaveKind kind)
    {
        if (Running is not null && _awaitsRunning is null)
        {
            return SaveResult.Failed("ERR Background save already in progress");
        }

        if (kind == SaveKind.Foreground)
        {
            var reply = Engine.DiskReplies.Delay();
            SaveSoon(error => reply(error is null ? null : $"ERR saving failed: {error}"));
            return SaveResult.Done;
        }

        if (kind == SaveKind.Later || Running is not null)
        {
            _isScheduled = true;
            return SaveResult.Scheduled;
        }

        if (IsRewriting)
        {
            if (kind != SaveKind.BackgroundOrLater)
            {
                return SaveResult.Failed(
                    "ERR Another child process is active (AOF?): can't BGSAVE right now. Use BGSAVE SCHEDULE in order to schedule a BGSAVE whenever possible.");
            }

            _isScheduled = true;
            return SaveResult.Scheduled;
        }

        return Begin() ? SaveResult.Done : SaveResult.Failed("ERR too many snapshots are being taken at this moment, try again later");
    }

    /// <summary>Saves in the background as soon as no other save runs. Requests that wait at the same time share one save.</summary>
    /// <param name="done">Called in a later message, with an error text or null. A failure does not make the node refuse writes.</param>
    public void SaveSoon(Action<string?> done)
    {
        if (_awaitsNext is null)
        {
            DiskQueue.Then(BeginAwaited);
        }

        // A master's flushes all pass the same callback, which must not pile up.
        _awaitsNext = _awaitsNext - done + done;
    }

    /// <summary>Implements BGSAVE CANCEL.</summary>
    public SaveResult CancelSave()
    {
        var result = Running is not null && _awaitsRunning is null ? SaveResult.Done : _isScheduled ? SaveResult.Scheduled : SaveResult.NothingToCancel;
        _isScheduled = false;
        CancelRunning();
        return result;
    }

    /// <summary>
    /// Keeps the RDB file, the append-only file and quorum.json, as they are on the disk now, in a new directory below <c>kept</c>, and logs where and why. The
    /// node's own files remain. Returns what went wrong, or null; after an error the caller must not destroy the data. Blocks on the disk.
    /// </summary>
    /// <param name="reason">
    /// Why the data files are being preserved. The log prints it after "because", for example "the node is about to load the data of ...".
    /// </param>
    /// <param name="keepsAppending">
    /// Whether commands that must not reach the preserved copy (deletions, for example) will be appended to the current append-only file. If so, its last
    /// incremental file is copied instead of hard-linked.
    /// </param>
    public string? BackUpFiles(string reason, bool keepsAppending = false)
    {
        try
        {
            if (Files.Keep(reason, _clock.UtcNow, keepsAppending) is { } kept)
            {
                _log.Warning("The data files of this node are kept in {0}, because {1}. Delete that directory when it is no longer needed.", kept, reason);
            }

            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _log.Error("The data files of this node cannot be kept aside in {0}: {1}. Free some space there, or repair the disk.", _nodeDirectory, e.Message);
            return e.Message;
        }
    }

    /// <summary>Saves at shutdown. Returns why stopping now would lose data, or null.</summary>
    /// <param name="save">Whether to save at shutdown; null saves only if save points are configured.</param>
    public string? SaveAtEnd(bool? save)
    {
        if (!IsReady)
        {
            return null;
        }

        Running?.Cancel();
        DiskQueue.Drain();
        if (!(save ?? _savePoints.Count > 0))
        {
            return null;
        }

        _log.Info("Saving the final RDB snapshot before exiting.");
        return SaveNow();
    }

    /// <summary>
    /// Implements DEBUG RELOAD: saves the RDB file and loads it again, either replacing the current data or merging into it. Returns an error message, or null
    /// on success.
    /// </summary>
    public string? Reload(DebugReloadOptions options)
    {
        if (Running is not null)
        {
            return "ERR Background save already in progress";
        }

        if (!options.Saves && _context.Host.HasQuorum)
        {
            return "ERR NOSAVE is not allowed in a shard with a quorum: the node would lose writes that it has confirmed";
        }

        DiskQueue.Drain();
        if (options.Saves && SaveNow(isInCommand: true) is { } error)
        {
            return $"ERR saving failed: {error}";
        }

        using var load = new RdbFileLoad(_context.Machine, _file, NewStore(), AccessClocks, _checksum, dropExpired: false);
        return RdbReload.Run(load, Engine, options);
    }

    /// <summary>
    /// Creates an empty store to load data into. It has the engine's encoding limits, and new keys in it get the current time as their last access.
    /// </summary>
    public KeyValueStore NewStore()
    {
        var store = new KeyValueStore(Engine.Store.DatabaseCount, Engine.Store.HashSeed)
        {
            NewEntryClock = AccessClocks.NewClock,
            Grouping = Engine.Store.Grouping,
        };
        store.Limits.CopyFrom(Engine.Store.Limits);
        return store;
    }

    /// <summary>
    /// Called after all data were flushed. Cancels a running save and, if <c>save</c> rules are set, saves before the reply. Otherwise the running save or
    /// the old RDB file would bring the flushed data back.
    /// </summary>
    public void DataSetFlushed()
    {
        CancelRunning();
        if (IsReady && _savePoints.Count > 0)
        {
            SaveSoon(Engine.DiskReplies.Delay(isWrite: true));
        }
    }

    /// <summary>Starts a background save if a <c>save</c> rule is met or a client has scheduled one. Must be called several times a second.</summary>
    public void Cron()
    {
        _queueStall.Observe(DiskQueue.IsBusy ? DiskQueue.Completed : null, _clock.MonotonicMs);
        Engine.DiskRequests.Cron(_clock.MonotonicMs);
        Engine.DiskReplies.CheckProgress(DiskQueue.Completed + (Running?.Chunks ?? 0), _clock.MonotonicMs);
        if (Running is not null || IsRewriting || !IsReady || (!_lastSaveOk && _clock.Since(_lastTryAt) < RetryDelay))
        {
            return;
        }

        // If writes are being refused because a save failed, retry the save now: the next save rule might not trigger for an hour, or ever.
        if (_isScheduled || RefusesWrites)
        {
            Begin();
            return;
        }

        var changes = Engine.Propagation.Changes - _changesAtLastSave;
        var seconds = _clock.UtcNow.ToUnixTimeSeconds() - _lastSaveSeconds;
        foreach (var point in _savePoints)
        {
            if (changes < point.Changes || changes == 0 || seconds <= point.Seconds)
            {
                continue;
            }

            _log.Info("{0} changes in {1} seconds. Saving...", point.Changes, point.Seconds);
            Begin();
            return;
        }
    }

    /// <summary>Registers the CONFIG SET handlers of the RDB settings.</summary>
    public void AddEffects(SettingChangeHandlers effects)
    {
        effects.On(Setting.Save, points => SavePoints.TryParse(points, out _savePoints));
        effects.On(Setting.RdbCompression, isOn => _compress = isOn);
        effects.On(Setting.StopWritesOnSaveError, isOn => _stopWritesOnError = isOn);
        effects.On(Setting.DbFileName, name => SetFilePath(_directory, name));
        effects.On(Setting.Dir, ChangeDirectory);
    }

    /// <summary>Cancels the background save, unless it is awaited: a series of flushes would otherwise keep every save from ending.</summary>
    private void CancelRunning()
    {
        if (_awaitsRunning is null)
        {
            Running?.Cancel();
        }
    }

    private void BeginAwaited()
    {
        if (Running is not null || _awaitsNext is not { } done)
        {
            return;
        }

        _awaitsNext = null;
        if (Begin())
        {
            _awaitsRunning = done;
        }
        else
        {
            done("too many snapshots are being taken at this moment");
        }
    }

    private void ChangeDirectory(string path)
    {
        SetFilePath(Path.GetFullPath(path, _directory), _fileName);
        Engine.Settings.Set(Setting.Dir, _directory);
    }

    /// <summary>Sets the path of the RDB file. A running save keeps its old path.</summary>
    [MemberNotNull(nameof(_directory), nameof(_fileName), nameof(_file), nameof(_backgroundFile))]
    private void SetFilePath(string directory, string fileName)
    {
        (_directory, _fileName) = (directory, fileName);
        _file = new RdbFile(_context.Machine.Disk, directory, fileName, ".new");
        _backgroundFile = new RdbFile(_context.Machine.Disk, directory, fileName, ".background.new");
    }

    private bool Begin()
    {
        _lastTryAt = _clock.Nanoseconds;
        if (Engine.Store.TryBeginSnapshot(inParts: true) is not { } snapshot)
        {
            // The background save cannot start, because too many snapshots are in progress. A scheduled save will start once one of them ends.
            return false;
        }

        _isScheduled = false;
        Running = new BackgroundSave(_context.Machine, Dump(snapshot), _backgroundFile, DiskQueue, _context.Reserved, Engine.Propagation.Changes, OnFinished);
        _log.Info("Background saving started");
        Running.Start();
        return true;
    }

    private void OnFinished(BackgroundSave save, string? error)
    {
        if (save != Running)
        {
            return;
        }

        var done = _awaitsRunning;
        (Running, _awaitsRunning) = (null, null);
        _lastDurationSeconds = done is null ? (long)save.Elapsed.TotalSeconds : _lastDurationSeconds;
        if (error is null)
        {
            Saved(save.Changes);
        }
        else if (!save.IsCancelled)
        {
            _lastSaveOk &= done is not null;
            _log.Error("Saving to {0} failed: {1}", _file.FilePath, error);
        }

        BeginAwaited();
        done?.Invoke(error);
    }

    /// <summary>Saves the RDB file while the keyspace waits. Returns an error text, or null.</summary>
    private string? SaveNow(bool isInCommand = false)
    {
        _lastTryAt = _clock.Nanoseconds;
        if (Engine.Store.TryBeginSnapshot() is not { } snapshot)
        {
            return "too many snapshots are being taken at this moment";
        }

        var changes = Engine.Propagation.Changes;
        try
        {
            using (snapshot)
            {
                _file.WriteAll(Dump(snapshot, isInCommand));
            }

            Saved(changes);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A failed foreground save only returns its error to the client. Writes are refused only after a failed background save, whose error no client
            // sees.
            _file.Discard();
            _log.Error("Saving to {0} failed: {1}", _file.FilePath, e.Message);
            return e.Message;
        }
    }

    /// <param name="snapshot">The snapshot of the store to write to the RDB file.</param>
    /// <param name="isInCommand">
    /// Whether the save happens in the middle of a command. That command is not in the replication stream yet, so the saved data correspond to no replication
    /// offset.
    /// </param>
    private ChunkedRdbSnapshotWriter Dump(StoreSnapshot snapshot, bool isInCommand = false)
    {
        var preamble = new RdbPreamble(
            RdbPreamble.CompatibleVersion, _context.UnixMs / 1000, Engine.Store.UsedMemory,
            isInCommand ? null : _context.Host.GetHistory())
        {
            FunctionLibraries = Engine.Definitions.GetFunctionLibraries(),
            Records = Engine.Definitions.GetRecords(),
            IndexDefinitions = Engine.Indexes.GetDefinitionRequests(),
        };
        return new ChunkedRdbSnapshotWriter(snapshot, preamble, new RdbFormat(_compress, _checksum, AccessClocks), _clock, _context.Machine.Workers);
    }

    private void Saved(long changes)
    {
        _changesAtLastSave = changes;
        _lastSaveSeconds = _clock.UtcNow.ToUnixTimeSeconds();
        _lastSaveOk = true;
        _saves++;
        _log.Info("DB saved on disk");
    }
}
