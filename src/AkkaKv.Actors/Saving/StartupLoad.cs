using System.Diagnostics;
using Akka;
using Akka.Actor;
using Akka.Event;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.DataNode;
using AkkaKv.Actors.ReplicaLinks;
using AkkaKv.Actors.Saving.Aof;
using AkkaKv.Commands;
using AkkaKv.Commands.Host;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Saving;

/// <summary>
/// What a node does with its files before it serves: loads it beside the empty keyspace, takes the data and their replication history over, and only then
/// follows its master. A file that cannot be loaded ends the start, unless <see cref="DamagedFiles"/> moves it aside. A node that is to stop does not load to the end first. Everything runs on the
/// keyspace's turn, except the loading.
/// </summary>
internal sealed class StartupLoad(
    NodePersistence persistence, NodeAof aof, NodeSettings settings, CommandEngine engine, ReplicationController replication)
{
    private readonly List<IActorRef> _awaiting = [];
    private readonly CancellationTokenSource _abandoned = new();
    private IDataLoad? _load;
    private RdbFileLoad? _rdb;
    private TimeSpan _filesAge;
    private object? _outcome;
    private Action _ended = null!;
    private ILoggingAdapter _log = null!;

    /// <summary>The state of loading; null when nothing is being loaded.</summary>
    public LoadingFacts? Facts => _load?.Facts;

    /// <summary>Begins, or ends at once if there is no file.</summary>
    /// <param name="keyspace">The keyspace actor.</param>
    /// <param name="log">Where to say what happens.</param>
    /// <param name="dropExpired">Whether keys that have expired are left out, if nobody can continue the history of the file.</param>
    /// <param name="ended">Called on the keyspace's turn when the data are there, or cannot be.</param>
    public void Begin(IActorRef keyspace, ILoggingAdapter log, bool dropExpired, Action ended)
    {
        (_log, _ended) = (log, ended);
        persistence.HasQuorum = replication.Quorum.IsOn;
        var isAofWanted = settings.Persistence.AppendOnly;
        if (!isAofWanted && !File.Exists(persistence.File.FilePath))
        {
            End(Done.Instance);
            return;
        }

        var store = persistence.NewStore();
        var rdb = File.Exists(persistence.File.FilePath) ? new RdbFileLoad(persistence.File, store, persistence.KeyUse, persistence.VerifiesChecksum, dropExpired) : null;
        _load = isAofWanted ? LoadOfAof(store, rdb, isLive: false) : rdb!;
        (_rdb, _filesAge) = (rdb, replication.Quorum.IsOn ? AgeOfFiles() : default);
        var start = Stopwatch.GetTimestamp();
        var load = _load;
        var damaged = new DamagedFiles(persistence.Files, replication.Quorum.Report, new MemberInfo(replication.Credentials, replication.OutgoingTls), log);
        DedicatedThread.Start("loader", () =>
        {
            var error = LoadUnlessAbandoned(load);
            var isDamaged = error is not null && load.IsDamaged;
            if (isDamaged)
                error = damaged.MoveAside(error!, _abandoned.Token);
            if (isDamaged && error is null)
                keyspace.Tell(new MovedAside(this, () => Begin(keyspace, log, dropExpired, ended)), ActorRefs.NoSender);
            else
                keyspace.Tell(new Loaded(this, error, Stopwatch.GetElapsedTime(start)), ActorRefs.NoSender);
        });
    }

    /// <summary>DEBUG LOADAOF: everything that is in the append-only file takes the place of the data. Returns what is wrong, or null.</summary>
    public string? Reload()
    {
        if (!aof.IsLoadable)
            return "ERR the append-only file is off, or not complete yet";
        if (replication.Quorum.IsOn && aof.Kept.By == KeptBy.Memory)
            return "ERR the append-only file may lack writes that this node has confirmed to its quorum";
        if (aof.Flush() is { } problem)
            return $"ERR {problem}";
        using var load = LoadOfAof(persistence.NewStore(), rdb: null, isLive: true);
        if ((load.Load() ?? engine.ReplaceFunctionLibraries(load.FunctionLibraries)) is { } error)
        {
            _log.Error("Cannot load the append-only file: {0}", error);
            return "ERR Error trying to load the AOF files, check server logs";
        }

        engine.DataReplaced(engine.Server.UnixTimeMicroseconds / 1000);
        engine.Store.AdoptDetached(load.Store).Dispose();
        return null;
    }

    /// <summary>The actor is answered <see cref="Done"/> when the data are there, or <see cref="Status.Failure"/>.</summary>
    public void Await(IActorRef asker)
    {
        if (_outcome is null)
            _awaiting.Add(asker);
        else
            asker.Tell(_outcome);
    }

    /// <summary>The node is to stop: nobody wants the data any more. <see cref="Facts"/> says when the files are let go of.</summary>
    public void Abandon() => _abandoned.Cancel();

    private string? LoadUnlessAbandoned(IDataLoad load)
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
            _log.Info("The node stops: the data are not loaded to the end");
            End(new Status.Failure(new OperationCanceledException("the node stops while it loads its data")));
            return;
        }

        // An append-only file that has just been made from the RDB file stands where that one does.
        var place = load.History ?? (replication.Quorum.IsOn ? rdb?.History : null);
        var files = new LoadedFiles(place?.Id.ToString(), place?.Offset ?? 0, load is AofLoad { History: not null }, load.KeyCount > 0, _filesAge);
        var keepsHistory = true;
        error ??= engine.ReplaceFunctionLibraries(load.FunctionLibraries) ?? replication.Quorum.Examine(files, out keepsHistory);
        if (error is not null)
        {
            _log.Error("Cannot load the data: {0}", error);
            End(new Status.Failure(new NodeStartException($"cannot load the data: {error}")));
            return;
        }

        persistence.Loaded = (load.KeyCount, load.ExpiredCount);
        engine.Store.AdoptDetached(load.Store).Dispose();
        foreach (var module in load.SkippedModules)
            _log.Warning("The file holds data of the module {0}, which are passed over", module);
        if (load is AofLoad file)
            aof.Continue(file.TakeIncrement());
        if (place is { } history)
            replication.Restore(keepsHistory ? history.Id : null, history.Offset, history.StreamDatabase);
        _log.Info("Done loading data, keys loaded: {0}, keys expired: {1}.", persistence.Loaded.Keys, persistence.Loaded.Expired);
        _log.Info("DB loaded from disk: {0:0.000} seconds", elapsed.TotalSeconds);
        End(Done.Instance);
    }

    /// <summary>How long ago a data file was last written; zero if that is not known.</summary>
    private TimeSpan AgeOfFiles()
    {
        try
        {
            var appendFiles = Directory.Exists(aof.Directory.DirectoryPath) ? Directory.GetFiles(aof.Directory.DirectoryPath) : [];
            var times = appendFiles.Append(persistence.File.FilePath).Where(File.Exists).Select(File.GetLastWriteTimeUtc).ToList();
            return times.Count == 0 ? TimeSpan.Zero : DateTime.UtcNow - times.Max();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The load reports it.
            return TimeSpan.Zero;
        }
    }

    /// <summary>The settings, with what CONFIG SET has changed of them.</summary>
    private PersistenceSettings PersistenceNow => settings.Persistence with { LoadTruncated = engine.Settings.Held["aof-load-truncated"] == "yes" };

    private AofLoad LoadOfAof(Store store, RdbFileLoad? rdb, bool isLive) =>
        new(aof.Directory, store, persistence.KeyUse, PersistenceNow, EngineConfiguration.Of(settings), rdb, _log) { IsLive = isLive, IsSameBoot = replication.Quorum.IsSameBoot };

    private void End(object outcome)
    {
        _outcome = outcome;
        if (outcome is Done)
        {
            persistence.IsReady = true;
            replication.Release();
        }

        _ended();
        foreach (var asker in _awaiting)
            asker.Tell(outcome);
        _awaiting.Clear();
    }

    private sealed class MovedAside(StartupLoad startup, Action beginAgain) : IKeyspaceWork
    {
        public void Execute(KeyspaceTurn turn)
        {
            startup._load!.Dispose();
            (startup._load, startup._rdb) = (null, null);
            beginAgain();
        }
    }

    private sealed class Loaded(StartupLoad startup, string? error, TimeSpan elapsed) : IKeyspaceWork
    {
        public void Execute(KeyspaceTurn turn) => startup.Complete(error, elapsed);
    }
}
