using Akka.Actor;
using Akka.Event;
using AkkaKv.Actors.DataNode;
using AkkaKv.Commands;
using AkkaKv.Persistence.Aof;
using AkkaKv.Persistence.Files;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Saving.Aof;

/// <summary>
/// Rewrites of the append-only file, without a fork: the data as of now are written as a new base between the requests, as BGSAVE does, while commands go on in an increment of their
/// own. The manifest is replaced when the base is whole; a rewrite that fails leaves everything loadable. Used on the keyspace's turn.
/// </summary>
internal sealed class AofRewrite(AofDirectory directory, RewriteSchedule schedule)
{
    private CommandEngine _engine = null!;
    private IActorRef _keyspace = ActorRefs.Nobody;
    private ILoggingAdapter _log = null!;
    private PersistenceSettings _settings = null!;
    private BackgroundSave? _running;
    private RewriteKind _kind;

    /// <summary>Called at the end of one that was not cancelled, with whether it succeeded.</summary>
    public Action<RewriteKind, bool> Finished { get; set; } = (_, _) => { };

    /// <summary>Called when the stream goes on in a new increment.</summary>
    public Action Switched { get; set; } = () => { };

    /// <summary>Whether one runs.</summary>
    public bool IsRunning => _running is not null;

    /// <summary>How long the last one took; -1: there was none.</summary>
    public long LastSeconds { get; private set; } = -1;

    /// <summary>For how long one has been running; -1: none runs.</summary>
    public long CurrentSeconds => _running is { } running ? (long)running.Elapsed.TotalSeconds : -1;

    /// <summary>Whether the last one succeeded.</summary>
    public bool LastOk { get; private set; } = true;

    /// <summary>How many have begun.</summary>
    public long Count { get; private set; }

    /// <summary>Keys written so far.</summary>
    public long KeyCount => _running?.KeyCount ?? 0;

    /// <summary>Keys to be written.</summary>
    public long KeysTotal => _running?.KeysTotal ?? 0;

    /// <summary>Connects it with the engine and the keyspace actor.</summary>
    public void Attach(CommandEngine engine, IActorRef keyspace, ILoggingAdapter log, PersistenceSettings settings) =>
        (_engine, _keyspace, _log, _settings) = (engine, keyspace, log, settings);

    /// <summary>Begins one, between two commands; false if that is not possible now: then it is scheduled.</summary>
    /// <param name="kind">How the base goes together with the commands of its time.</param>
    /// <param name="stream">With <see cref="RewriteKind.Continued"/> the stream, which goes on in a new increment.</param>
    public bool TryBegin(RewriteKind kind, AofStream? stream)
    {
        if (_engine.Store.TryBeginSnapshot(inParts: true) is not { } snapshot)
        {
            if (!schedule.IsScheduled)
                _log.Warning("The append-only file cannot be rewritten yet: too many snapshots are being taken at this moment");
            schedule.IsScheduled = true;
            return false;
        }

        schedule.IsScheduled = false;
        Count++;
        _kind = kind;
        var preamble = new RdbPreamble(RdbPreamble.CompatibleVersion, _engine.Server.UnixTimeMicroseconds / 1_000_000, _engine.Store.UsedMemory, null)
        {
            FunctionLibraries = _engine.GetFunctionLibraries(),
            IsAofBase = true,
        };
        var dump = new SnapshotDump(snapshot, preamble, new RdbFormat(_settings.Compress, _settings.Checksum, _engine.KeyUseAt(_engine.Server.UnixTimeMicroseconds / 1000)), AkkaKv.Node.Machine.Real.Clock, AkkaKv.Node.Machine.Real.Workers);
        var save = new BackgroundSave(dump, directory.NextBase(kind), _keyspace, _engine.Propagation.Changes, OnFinished);
        _running = save;
        _log.Info("Background append only file rewriting started");
        if (kind != RewriteKind.Continued)
        {
            save.Start();
            return true;
        }

        var last = directory.Manifest.Increments[^1];
        stream!.SwitchTo(() => directory.BeginIncrement(last), error => _keyspace.Tell(new StreamSwitched(this, save, error), ActorRefs.NoSender));
        return true;
    }

    /// <summary>One that runs is not wanted any more; everything stays as it is.</summary>
    public void Cancel()
    {
        if (_running is not { } running)
            return;
        _running = null;
        running.Cancel();
        _log.Info("The rewriting of the append-only file was cancelled");
    }

    private void OnFinished(BackgroundSave save, string? error)
    {
        if (save == _running)
            End(save, error);
    }

    private void End(BackgroundSave save, string? error)
    {
        _running = null;
        LastSeconds = (long)save.Elapsed.TotalSeconds;
        LastOk = error is null;
        if (error is null)
        {
            schedule.Succeeded();
            _log.Info("Background AOF rewrite finished successfully");
        }
        else
        {
            schedule.Failed(Environment.TickCount64, directory.Manifest.Increments.Count);
            _log.Error("Background AOF rewrite failed: {0}", error);
        }

        Finished(_kind, error is null);
    }

    private sealed class StreamSwitched(AofRewrite rewrite, BackgroundSave save, string? error) : IKeyspaceWork
    {
        public void Execute(KeyspaceTurn turn)
        {
            rewrite.Switched();
            if (rewrite._running != save)
                return;
            if (error is null)
            {
                save.Start();
                return;
            }

            save.Drop();
            rewrite.End(save, $"the new increment cannot be made: {error}");
        }
    }
}
