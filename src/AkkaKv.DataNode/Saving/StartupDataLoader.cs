using AkkaKv.Commands;
using AkkaKv.DataNode.Durability;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Host;
using AkkaKv.Keyspace;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Replication;
using AkkaKv.Settings;

namespace AkkaKv.DataNode.Saving;

/// <summary>
/// Loads a node's files before it serves. The data go into a separate store; the node then adopts them with their replication history, and only then follows
/// its master. A file that cannot be loaded aborts the start, unless <see cref="DamagedFileHandler"/> moves it aside. A shutdown cancels the load. Everything
/// but the loading runs inside the keyspace actor.
/// </summary>
/// <param name="context">The data node's services for saving and loading.</param>
/// <param name="persistence">The node's RDB file.</param>
/// <param name="aof">The node's append-only file.</param>
/// <param name="settings">The node's persistence settings.</param>
/// <param name="replication">Receives the replication history of the loaded data.</param>
/// <param name="ended">Called inside the keyspace actor when the load has succeeded or failed.</param>
internal sealed class StartupDataLoader(
    SaveAndLoadServices context, NodePersistence persistence, NodeAof aof, NodeSettings settings, ReplicationController replication, Action ended)
{
    /// <summary>How much of a log before its last change may not have reached the disk. Linux writes dirty pages back after half a minute.</summary>
    private static readonly TimeSpan WriteBackTime = TimeSpan.FromMinutes(1);

    private readonly IClock _clock = context.Machine.Clock;
    private readonly IDisk _disk = context.Machine.Disk;
    private readonly ILog _log = context.Log;
    private readonly List<Action<Exception?>> _awaiting = [];
    private readonly CancellationTokenSource _abandoned = new();
    private IStartupDataLoader? _load;
    private RdbFileLoad? _rdb;
    private TimeSpan _filesAge;
    private bool _hasEnded;
    private Exception? _failure;

    /// <summary>The state of loading; null when nothing is being loaded.</summary>
    public LoadingProgressInfo? Facts => _load?.Facts;

    /// <summary>Whether the data cannot be loaded, so that the node is about to end.</summary>
    public bool HasFailed => _failure is not null;

    /// <summary>Begins loading the node's data files, or completes at once if there is no file.</summary>
    /// <param name="dropExpired">Whether expired keys are skipped. They are loaded anyway if the file has a replication history.</param>
    public void Begin(bool dropExpired)
    {
        var hasRdb = false;
        if ((replication.Quorum.StartProblem ?? FindRdb(out hasRdb)) is { } problem)
        {
            Fail(problem);
            return;
        }

        var isAofWanted = settings.Get(Setting.AppendOnly);
        if (!isAofWanted && !hasRdb)
        {
            replication.RestoreLostWrites([], hasPosition: false);
            End(failure: null);
            return;
        }

        var store = persistence.NewStore();
        var rdb = hasRdb
            ? new RdbFileLoad(context.Machine, persistence.File, store, persistence.AccessClocks, persistence.VerifiesChecksum, dropExpired)
            : null;
        (_rdb, _filesAge) = (rdb, replication.Quorum.IsOn ? AgeOfFiles() : default);
        _load = isAofWanted ? LoadOfAof(store, rdb, isLive: false) : rdb!;
        var start = _clock.Nanoseconds;
        var load = _load;
        var others = new PeerReplicationInfoClient(context.Machine, replication.Credentials, replication.OutgoingTls);
        var damaged = new DamagedFileHandler(context.Machine, persistence.Files, replication.Quorum.Report, DescribeShard, others, _log);
        context.Machine.Workers.RunLong("loader", () =>
        {
            var error = LoadUnlessAbandoned(load);
            if (error is not null && load.Fault is { } fault)
            {
                damaged.MoveAside(error, fault, OnDamageHandled, _abandoned.Token);
            }
            else
            {
                Report(error);
            }
        });

        void OnDamageHandled(string? error)
        {
            if (error is null)
            {
                context.Keyspace.Post(new DamagedFilesMovedAside(this, dropExpired));
            }
            else
            {
                Report(error);
            }
        }

        void Report(string? error) => context.Keyspace.Post(new DataLoadFinished(this, error, _clock.Since(start)));
    }

    /// <summary>DEBUG LOADAOF: replaces the data with the content of the append-only file. Returns the error, or null.</summary>
    public string? Reload()
    {
        if (!aof.IsLoadable)
        {
            return "ERR the append-only file is off, or not complete yet";
        }

        if (replication.Quorum.IsOn && aof.Durable.By == DurabilityLevel.Memory)
        {
            return "ERR the append-only file may lack writes that this node has confirmed to its quorum";
        }

        if (aof.Flush() is { } problem)
        {
            return $"ERR {problem}";
        }

        using var load = LoadOfAof(persistence.NewStore(), rdb: null, isLive: true);
        if ((load.Load() ?? context.Engine.Definitions.ReplaceFunctionLibraries(load.FunctionLibraries)) is { } error)
        {
            _log.Error("Cannot load the append-only file: {0}", error);
            return "ERR Error trying to load the AOF files, check server logs";
        }

        context.Engine.Events.DataReplaced(context.UnixMs);
        context.Engine.Store.AdoptDetached(load.Store).Dispose();
        context.Engine.Definitions.ReplaceRecords(load.Records);
        context.Engine.Indexes.Replace(load.Indexes);
        return null;
    }

    /// <summary>
    /// Registers a callback that runs inside the keyspace actor once the data files have finished loading. It receives the error, or null on success.
    /// </summary>
    public void Await(Action<Exception?> answer)
    {
        if (_hasEnded)
        {
            answer(_failure);
        }
        else
        {
            _awaiting.Add(answer);
        }
    }

    /// <summary>Cancels the load because the node is stopping. <see cref="Facts"/> becomes null when the files are released.</summary>
    public void Abandon() => _abandoned.Cancel();

    /// <summary>
    /// Returns the node's cluster id, shard name and master address. Any thread may call it, because it only reads references to immutable values.
    /// </summary>
    private StartingNodeShardIdentity DescribeShard() =>
        new(replication.ClusterId, settings.Replication.MasterName,
            replication.Upstream is { } master ? new HostPort(master.Host, master.Port).ToString() : null);

    /// <summary>Finds out whether there is an RDB file. Returns the disk's error, or null.</summary>
    private string? FindRdb(out bool exists)
    {
        try
        {
            exists = _disk.FileExists(persistence.File.FilePath);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            exists = false;
            return $"{persistence.File.FilePath}: {DurableFiles.Reason(e)}";
        }
    }

    private string? LoadUnlessAbandoned(IStartupDataLoader load)
    {
        try
        {
            return load.Load(_abandoned.Token);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    private void Complete(string? error, TimeSpan elapsed)
    {
        using var load = _load!;
        var rdb = _rdb;
        (_load, _rdb) = (null, null);
        if (_abandoned.IsCancellationRequested)
        {
            _log.Info("Loading is cancelled, because the node is stopping");
            End(new OperationCanceledException("the node stops while it loads its data"));
            return;
        }

        // With quorum writes, an append-only file that was just created from the RDB file has no replication position of its own, so use the RDB file's.
        // Data of which a part was left out have no position: a partial resynchronisation would hide the loss.
        var position = load.Indexes.SkipErrors.Count > 0 ? null : load.History ?? (replication.Quorum.IsOn ? rdb?.History : null);
        var endTime = (load as AofStartupLoader)?.LastTimestamp ?? (_clock.UtcNow - elapsed - _filesAge - WriteBackTime).ToUnixTimeSeconds();
        var files = new LoadedDataSummary(
            position?.Id.ToString(), position?.Offset ?? 0, load is AofStartupLoader { History: not null }, load.KeyCount > 0, _filesAge, endTime);
        var keepsHistory = true;
        error ??= context.Engine.Definitions.ReplaceFunctionLibraries(load.FunctionLibraries) ?? replication.Quorum.Examine(files, out keepsHistory);
        if (error is not null)
        {
            Fail(error);
            return;
        }

        persistence.Loaded = (load.KeyCount, load.ExpiredCount);
        context.Engine.Store.AdoptDetached(load.Store).Dispose();
        context.Engine.Definitions.ReplaceRecords(load.Records);
        replication.RestoreLostWrites(context.Engine.Indexes.Replace(load.Indexes), hasPosition: position is not null);
        if (load is AofStartupLoader file)
        {
            aof.Continue(file.TakeIncrement());
        }

        if (position is { } history)
        {
            replication.Restore(keepsHistory ? history.Id : null, history.Offset, history.StreamDatabase);
        }

        _log.Info("Done loading data, keys loaded: {0}, keys expired: {1}.", persistence.Loaded.Keys, persistence.Loaded.Expired);
        _log.Info("DB loaded from disk: {0:0.000} seconds", elapsed.TotalSeconds);
        End(failure: null);
    }

    /// <summary>How long ago a data file was last written; zero if that is not known.</summary>
    private TimeSpan AgeOfFiles()
    {
        try
        {
            var appendFiles = _disk.DirectoryExists(aof.Directory.DirectoryPath) ? _disk.ListFiles(aof.Directory.DirectoryPath) : [];
            var times = appendFiles.Append(persistence.File.FilePath).Select(_disk.GetStatus).OfType<FileStatus>()
                .Select(status => status.LastWriteUtc).ToList();
            return times.Count == 0 ? TimeSpan.Zero : _clock.UtcNow.UtcDateTime - times.Max();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Ignore the file error here: loading the files reports it.
            return TimeSpan.Zero;
        }
    }

    /// <summary>The current persistence settings, including changes by CONFIG SET.</summary>
    private SettingValues PersistenceNow => settings.Values
        .With(Setting.AofLoadTruncated, context.Engine.Settings.Get(Setting.AofLoadTruncated))
        .With(Setting.RdbCompression, context.Engine.Settings.Get(Setting.RdbCompression));

    private AofStartupLoader LoadOfAof(KeyValueStore store, RdbFileLoad? rdb, bool isLive) =>
        new(context.Machine, aof.Directory, store, persistence.AccessClocks, PersistenceNow, EngineConfiguration.Of(settings), rdb,
            _log)
        {
            IsLive = isLive,
            IsSameCache = replication.Quorum.IsSameCache,
            UnsyncedFrom = !isLive && replication.Quorum.MayDropUnsyncedEnd ? (_clock.UtcNow - _filesAge - WriteBackTime).ToUnixTimeSeconds() : null,
        };

    private void Fail(string error)
    {
        _log.Error("Cannot load the data: {0}", error);
        End(new NodeStartException($"cannot load the data: {error}"));
    }

    private void End(Exception? failure)
    {
        (_hasEnded, _failure) = (true, failure);
        if (failure is null)
        {
            persistence.IsReady = true;
            replication.Release();
        }

        ended();
        foreach (var answer in _awaiting)
        {
            answer(failure);
        }

        _awaiting.Clear();
    }

    private sealed class DamagedFilesMovedAside(StartupDataLoader startup, bool dropExpired) : IKeyspaceWorkItem
    {
        public void Execute(KeyspaceWorkContext turn)
        {
            startup._load!.Dispose();
            (startup._load, startup._rdb) = (null, null);
            startup.Begin(dropExpired);
        }
    }

    private sealed class DataLoadFinished(StartupDataLoader startup, string? error, TimeSpan elapsed) : IKeyspaceWorkItem
    {
        public void Execute(KeyspaceWorkContext turn) => startup.Complete(error, elapsed);
    }
}
