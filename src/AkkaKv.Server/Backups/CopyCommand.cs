using System.CommandLine;
using AkkaKv.Backup;
using AkkaKv.Backup.Copying;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;

namespace AkkaKv.Server.Backups;

/// <summary>The command-line command <c>akkakv copy --from ADDRESS --to ADDRESS</c>, which copies one cluster's data to another.</summary>
internal sealed class CopyCommand
{
    private readonly Option<bool> _replace = new("--replace") { Description = "Delete the target's keys first." };
    private readonly Option<bool> _cutover = new("--cutover")
    {
        Description = "Cut over as soon as the copy has caught up: pause the source's writes, compare the data, and end.",
    };
    private readonly Option<string?> _pause = new("--pause")
    {
        Description = "How long the source's writes stay paused after the cutover, while clients are pointed at the target.",
        HelpName = "duration",
        DefaultValueFactory = _ => "5m",
    };

    private readonly Option<string?> _workDirectory = new("--work-dir")
    {
        Description = "Where the source's snapshots and writes are buffered. The default is akkakv-copy-HOST-PORT, after --to.",
        HelpName = "directory",
    };
    private readonly Option<bool> _promote = new("--promote")
    {
        Description = "The source is lost: make the target an ordinary cluster with the data that it has.",
    };
    private readonly Option<bool> _force = new("--force")
    {
        Description = "With --promote: even if the target lacks some slots' keys. With --replace: even if a standby's source seems to have lost its data.",
    };
    private readonly Option<bool> _acceptDataLoss = new("--accept-data-loss")
    {
        Description = "Cut over or promote although keys, indexes, rules or users that the target cannot hold were left out. Without it, they are listed.",
    };
    private readonly Option<bool> _withSettings = new("--with-settings")
    {
        Description = "Also copy the settings that are set through the source's routers, and list the others that will differ.",
    };

    private readonly Option<string?> _dataDir = DirectoryEntrance.CreateOption("either --from or --to, and its login");
    private readonly Command _command;
    private readonly MetricsPortOption _metrics;
    private readonly SourceOrTargetServerOptions _from;
    private readonly SourceOrTargetServerOptions _to;

    private CopyCommand()
    {
        _command = new Command(
            "copy", "Keep a live copy of Redis, Valkey or AkkaKv. A running copy cuts over at SIGUSR1, or when the line \"cutover\" is piped to it.")
        {
            _replace, _withSettings, _cutover, _pause, _workDirectory, _promote, _force, _acceptDataLoss, _dataDir,
        };
        _metrics = new MetricsPortOption(_command, "akkakv_copy");
        (_from, _to) = (new SourceOrTargetServerOptions(_command, "--from", _dataDir), new SourceOrTargetServerOptions(_command, "--to", _dataDir));
        BackupJobContext.Attach(_command, "Interrupted without a cutover. Run the same command to continue.",
            run => run.Arguments.GetValue(_promote) ? PromoteAsync(run) : CopyAsync(run));
    }

    public static Command Create() => new CopyCommand()._command;

    private static string DefaultDirectory(HostPort target) => $"akkakv-copy-{target.Host.Replace(':', '-')}-{target.Port}";

    private async Task<BackupJobReport> CopyAsync(BackupJobContext run)
    {
        var parsed = run.Arguments;
        if (parsed.GetValue(_dataDir) is not null && _from.IsGiven(parsed) == _to.IsGiven(parsed))
        {
            throw new BackupException(BackupFailureKind.Usage, "--data-dir stands for one side of the copy. Give either --from or --to for the other");
        }

        var (from, to) = (run.WatchCertificates(await _from.ReadAsync(parsed)), run.WatchCertificates(await _to.ReadAsync(parsed)));
        var options = new CopyOptions
        {
            WorkDirectory = Path.GetFullPath(parsed.GetValue(_workDirectory) is { Length: > 0 } directory ? directory : DefaultDirectory(to.Address)),
            Replaces = parsed.GetValue(_replace),
            WithSettings = parsed.GetValue(_withSettings),
            Forces = parsed.GetValue(_force),
            AcceptsDataLoss = parsed.GetValue(_acceptDataLoss),
            PauseMs = CommandLineTimeFormat.ReadDuration(parsed, _pause) ?? 0,
        };
        using var port = _metrics.Open(run);
        var job = new CopyJob(run.Loop, from, to, options, run.Progress);
        using var triggers = new CutoverTriggers(() => run.Loop.Post(job.RequestCutover));
        if (parsed.GetValue(_cutover))
        {
            job.RequestCutover();
        }
        else
        {
            triggers.ReadInput(run.Loop.Log);
        }

        var report = await job.RunAsync(run.Stop);

        // Do not exit with code 0 if the cutover (the final switch to the copy's target) was requested but did not happen: a calling script would assume that
        // it did.
        if (!report.IsCutOver && (parsed.GetValue(_cutover) || triggers.HasFired))
        {
            throw new OperationCanceledException();
        }

        return BackupJobReportFormatter.Of(report) with { Afterwards = () => job.GuardPauseAsync(run.Stop) };
    }

    private async Task<BackupJobReport> PromoteAsync(BackupJobContext run)
    {
        if (_from.IsGiven(run.Arguments) || run.Arguments.GetValue(_cutover))
        {
            throw new BackupException(BackupFailureKind.Usage, "--promote is for a source that is lost, and takes only --to. With a source, use --cutover");
        }

        if (_to.IsGiven(run.Arguments) && run.Arguments.GetValue(_dataDir) is not null)
        {
            throw new BackupException(BackupFailureKind.Usage, "Give either --to or --data-dir");
        }

        var target = await _to.ReadAsync(run.Arguments);
        await CopyJob.PromoteAsync(run.Loop, target, run.Arguments.GetValue(_force), run.Arguments.GetValue(_acceptDataLoss), run.Stop);
        return new BackupJobReport(["Promoted. The target no longer follows, and expires and evicts keys again."], () => new() { ["is_promoted"] = true });
    }
}
