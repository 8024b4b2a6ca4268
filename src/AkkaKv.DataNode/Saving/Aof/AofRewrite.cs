using AkkaKv.Commands;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Persistence.Aof;
using AkkaKv.Persistence.Files;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>
/// Rewrites the append-only file without a fork. A snapshot is written as the new base file between requests, as BGSAVE does, while new commands go to a new
/// incremental file. The manifest is replaced when the base file is complete, so a failed rewrite leaves the files loadable. Used only inside the keyspace
/// actor.
/// </summary>
/// <param name="context">The data node's services for saving and loading.</param>
/// <param name="directory">The directory with the append-only file's manifest, base and increments.</param>
/// <param name="schedule">Records the outcome of each attempt to rewrite the append-only file.</param>
/// <param name="switched">Called when commands begin to go to a new incremental append-only file.</param>
/// <param name="finished">Called at the end of a rewrite that was not cancelled, with whether it succeeded.</param>
internal sealed class AofRewrite(
    SaveAndLoadServices context, AofDirectory directory, RewriteSchedule schedule, Action switched, Action<AofRewriteKind, bool> finished)
{
    private AofRewriteKind _kind;

    /// <summary>Whether a cancelled rewrite may still be changing the manifest, from which the next base file takes its name.</summary>
    private bool _isCancelling;

    /// <summary>Whether a rewrite of the append-only file is running.</summary>
    public bool IsRunning => Running is not null;

    /// <summary>The duration of the last AOF rewrite in seconds; -1 if there was none.</summary>
    public long LastSeconds { get; private set; } = -1;

    /// <summary>The duration of the running AOF rewrite so far, in seconds; -1 if none is running.</summary>
    public long CurrentSeconds => Running is { } running ? (long)running.Elapsed.TotalSeconds : -1;

    /// <summary>Whether the last rewrite of the append-only file succeeded.</summary>
    public bool LastOk { get; private set; } = true;

    /// <summary>How many rewrites of the append-only file have begun.</summary>
    public long Count { get; private set; }

    private BackgroundSave? Running
    {
        get => context.Running.AofBase;
        set => context.Running.AofBase = value;
    }

    /// <summary>Begins an AOF rewrite between two commands. If that is not possible now, schedules the rewrite and returns false.</summary>
    /// <param name="kind">Which incremental file, if any, receives the commands that are executed during the AOF rewrite.</param>
    /// <param name="stream">
    /// The stream to the append-only file, which continues in a new increment; used only with <see cref="AofRewriteKind.Continued"/>.
    /// </param>
    public bool TryBegin(AofRewriteKind kind, AofStream? stream)
    {
        if (_isCancelling)
        {
            schedule.IsScheduled = true;
            return false;
        }

        if (context.Engine.Store.TryBeginSnapshot(inParts: true) is not { } snapshot)
        {
            if (!schedule.IsScheduled)
            {
                context.Log.Warning("The append-only file cannot be rewritten yet: too many snapshots are being taken at this moment");
            }

            schedule.IsScheduled = true;
            return false;
        }

        schedule.IsScheduled = false;
        Count++;
        _kind = kind;
        var preamble = new RdbPreamble(RdbPreamble.CompatibleVersion, context.UnixMs / 1000, context.Engine.Store.UsedMemory, null)
        {
            FunctionLibraries = context.Engine.Definitions.GetFunctionLibraries(),
            Records = context.Engine.Definitions.GetRecords(),
            IndexDefinitions = context.Engine.Indexes.GetDefinitionRequests(),
            IsAofBase = true,
        };
        var settings = context.Engine.Settings;
        var format = new RdbFormat(settings.Get(Setting.RdbCompression), settings.Get(Setting.RdbChecksum), context.Engine.KeyUseAt(context.UnixMs));
        var dump = new ChunkedRdbSnapshotWriter(snapshot, preamble, format, context.Machine.Clock, context.Machine.Workers);
        var save = new BackgroundSave(
            context.Machine, dump, directory.NextBase(kind), context.DiskQueue, context.Reserved, context.Engine.Propagation.Changes, OnFinished);
        Running = save;
        context.Log.Info("Background append only file rewriting started");
        if (kind != AofRewriteKind.Continued)
        {
            save.Start();
            return true;
        }

        var last = directory.Manifest.Increments[^1];
        stream!.SwitchTo(() => directory.BeginIncrement(last), error => context.Keyspace.Post(new AofFileSwitchFinished(this, save, error)));
        return true;
    }

    /// <summary>Cancels a running rewrite. A commit that has begun ends before any later operation of the <see cref="DiskQueue"/>.</summary>
    public void Cancel()
    {
        if (Running is not { } running)
        {
            return;
        }

        Running = null;
        running.Cancel();
        _isCancelling = true;
        context.DiskQueue.Then(() => _isCancelling = false);
        context.Log.Info("The rewriting of the append-only file was cancelled");
    }

    private void OnFinished(BackgroundSave save, string? error)
    {
        if (save == Running)
        {
            End(save, error);
        }
    }

    private void End(BackgroundSave save, string? error)
    {
        Running = null;
        LastSeconds = (long)save.Elapsed.TotalSeconds;
        LastOk = error is null;
        if (error is null)
        {
            schedule.Succeeded();
            context.Log.Info("Background AOF rewrite finished successfully");
        }
        else
        {
            schedule.Failed(context.Machine.Clock.MonotonicMs, directory.Manifest.Increments.Count);
            context.Log.Error("Background AOF rewrite failed: {0}", error);
        }

        finished(_kind, error is null);
    }

    private void OnSwitched(BackgroundSave save, string? error)
    {
        switched();
        if (Running != save)
        {
            return;
        }

        if (error is null)
        {
            save.Start();
            return;
        }

        save.Drop();
        End(save, $"the new increment cannot be made: {error}");
    }

    private sealed class AofFileSwitchFinished(AofRewrite rewrite, BackgroundSave save, string? error) : IKeyspaceWorkItem
    {
        public void Execute(KeyspaceWorkContext turn) => rewrite.OnSwitched(save, error);
    }
}
