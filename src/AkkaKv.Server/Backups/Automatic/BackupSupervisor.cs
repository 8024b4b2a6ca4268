using System.ComponentModel;
using AkkaKv.Actors.Composition;
using AkkaKv.Network;
using AkkaKv.Node.Backups;
using AkkaKv.Node.Health;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Server.Start;

namespace AkkaKv.Server.Backups.Automatic;

/// <summary>Runs beside a machine's node. It feeds the <see cref="BackupElection"/>, and starts and stops the backup's process as that says.</summary>
internal sealed class BackupSupervisor : IAsyncDisposable
{
    /// <summary>A supervisor that has not turned for this long hangs, so its report must not keep the others from taking over.</summary>
    private const long SilenceMaxMs = 30_000;

    private static readonly TimeSpan TurnInterval = TimeSpan.FromMilliseconds(500);

    private readonly StartDirectory _directory;
    private readonly CancellationTokenSource _ended = new();
    private readonly Task _running;
    private volatile RunningNode? _node;
    private volatile Announcement _announcement = new(new(new(0, BackupRole.Off)), 0);
    private (long Version, BackupPlan Plan) _current = (0, new());
    private BackupElection? _election;
    private BackupProcess? _process;
    private Task<bool>? _lookingForMark;
    private bool _seesMark;
    private string _lastError = "";

    public BackupSupervisor(StartDirectory directory)
    {
        _directory = directory;
        _running = Task.Run(RunAsync);
    }

    private static long NowMs => MachineServices.Real.Clock.MonotonicMs;

    /// <summary>Makes a node of this process the one that tells the cluster about this machine's part.</summary>
    public void Attach(RunningNode node)
    {
        node.Status.ReadBackup = ReadState;
        _node = node;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _ended.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _ended.Dispose();
    }

    private OwnBackupState ReadState() => _announcement switch
    {
        var (state, atMs) when NowMs - atMs > SilenceMaxMs && state.Target is not null =>
            state with { Report = state.Report with { Role = BackupRole.Resting } },
        var (state, _) => state,
    };

    private async Task RunAsync()
    {
        while (!_ended.IsCancellationRequested)
        {
            RunningNode? node = _node is { State: NodeLifeCycleState.Serving } serving ? serving : null;
            try
            {
                await TurnAsync(node).ConfigureAwait(false);
                _lastError = "";
            }
            catch (Exception e)
            {
                // The backup must not end the machine, and a file that cannot be read may be mended.
                if (e.Message != _lastError && node is not null && !_ended.IsCancellationRequested)
                {
                    node.Actors.Log.Error(e, "This machine cannot take its part in the backup: {0}", _lastError = e.Message);
                }
            }

            await Task.Delay(TurnInterval, _ended.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await StopProcessAsync().ConfigureAwait(false);
    }

    /// <param name="node">Null while the node starts or stops.</param>
    private async Task TurnAsync(RunningNode? node)
    {
        var changed = _node is { } attached ? BackupPlanFile.ReadChanged(attached.Settings, _current.Version) : null;
        if (changed is not null || node is null)
        {
            await StopProcessAsync().ConfigureAwait(false);
            (_current, _election, _lookingForMark, _seesMark) = (changed ?? _current, null, null, true);
        }

        if (node is not null && _current.Plan.Target is not null)
        {
            _election ??= new BackupElection(_current.Version, _current.Plan.IntervalMs);
            await StepAsync(node, _election).ConfigureAwait(false);
        }

        Announce();
    }

    private async Task StepAsync(RunningNode node, BackupElection election)
    {
        if (NowMs >= election.LookAtMs)
        {
            Announce();
            ClusterStatus status = await node.Status.GetAsync().WaitAsync(_ended.Token).ConfigureAwait(false);
            if (status.Backup?.View is { } view)
            {
                election.OnView(NowMs, view);
            }
        }

        if (_process is not null && election.Report.Role == BackupRole.Running)
        {
            var (lastPointMs, snapshotSteps) = _process.Progress;
            election.OnProgress(NowMs, lastPointMs, snapshotSteps);
            if (_process.Failure is { } failure)
            {
                election.OnFailed(NowMs, failure);
            }
        }

        election.OnTick(NowMs, SeesTarget(), _process?.Complaint ?? "");
        Announce();
        ILog log = node.Actors.Log;
        if (_process is null && election.Report.Role == BackupRole.Running)
        {
            StartProcess(election, log);
        }
        else if (_process is not null && election.Report.Role != BackupRole.Running)
        {
            ExplainStop(election.Report, log);
            await StopProcessAsync().ConfigureAwait(false);
        }
    }

    private void StartProcess(BackupElection election, ILog log)
    {
        try
        {
            _process = BackupProcess.Start("Backup", _directory.FullPath, _current.Plan.Write(), log);
            log.Info("This machine runs the backup to {0}, in process {1}", _current.Plan.Target, _process.Id);
        }
        catch (Exception e) when (e is Win32Exception or IOException)
        {
            election.OnFailed(NowMs, $"Its process cannot be started: {e.Message}");
            ExplainStop(election.Report, log);
        }
    }

    private void ExplainStop(MachineBackupReport report, ILog log)
    {
        switch (report.Role)
        {
            case BackupRole.Resting:
                log.Warning("The backup has failed on this machine, which lets the others try first: {0}", report.Problem);
                break;
            case BackupRole.Unmounted:
                log.Warning("This machine stops the backup, because {0} is gone from {1}. Mount the directory again", _current.Plan.Mark, _current.Plan.Target);
                break;
            default:
                log.Info("This machine leaves the backup to another");
                break;
        }
    }

    private async Task StopProcessAsync()
    {
        if (Interlocked.Exchange(ref _process, null) is { } process)
        {
            await process.StopAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Gives the last answer, because a network file system may not answer at all.</summary>
    private bool SeesTarget()
    {
        if (_current.Plan is { Target: { } target, Mark: { } mark } && _lookingForMark is null or { IsCompleted: true })
        {
            _seesMark = _lookingForMark?.Result ?? _seesMark;
            _lookingForMark = Task.Run(() => File.Exists(Path.Combine(target, mark)));
        }

        return _seesMark;
    }

    private void Announce()
    {
        var (version, plan) = _current;
        MachineBackupReport report = _election?.Report ?? new(version, BackupRole.Off);
        _announcement = new(new OwnBackupState(report, plan.Target, plan.RetentionMs, plan.IntervalMs, plan.EnabledAtMs), NowMs);
    }

    private sealed record Announcement(OwnBackupState State, long AtMs);
}
