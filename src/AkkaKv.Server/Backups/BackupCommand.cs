using System.CommandLine;
using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Recording;
using AkkaKv.Backup.Stores;
using AkkaKv.Server.Backups.Automatic;

namespace AkkaKv.Server.Backups;

/// <summary><c>akkakv backup</c>, with <c>create</c>, <c>follow</c>, <c>list</c> and <c>verify</c>.</summary>
internal sealed class BackupCommand
{
    private const int HoldMaxMs = 1_000;

    private readonly Command _command = new("backup", "Back a cluster up, once or continuously, and inspect the archive.");
    private readonly Argument<string> _archive = new("ARCHIVE") { Description = "A directory, or s3://bucket/prefix." };
    private readonly ArchiveStoreOption _store;
    private readonly Option<string?> _maxPause = new("--max-pause")
    {
        Description = "How long masters may delay replies, so that all shards are taken at one moment. It must exceed two round trips to them; "
            + "with 0, shards may be taken at different moments.",
        HelpName = "duration",
        DefaultValueFactory = _ => $"{new RecorderOptions().HoldMs}ms",
    };

    private BackupCommand()
    {
        _store = new ArchiveStoreOption(_command);
        var automatic = new BackupEnableCommand(_store);
        _command.Add(automatic.CreateEnable());
        _command.Add(automatic.CreateDisable());
        _command.Add(BackupRunCommand.Create());
        AddCreate();
        AddFollow();
        Add(new("list", "Show the times that can be restored, and every FLUSHALL and FLUSHDB.") { _archive }, "Interrupted.", async run =>
        {
            var reader = await ArchiveReader.OpenAsync(run.Loop, OpenExisting(run), run.Stop);
            return BackupJobReportFormatter.Of(await reader.ListAsync(run.Stop));
        });
        Add(new("verify", "Read and check every file.") { _archive }, "Interrupted. The archive was not checked completely.", async run =>
            BackupJobReportFormatter.Of(await ArchiveVerifier.RunAsync(run.Loop, OpenExisting(run), run.Progress, run.Stop)));
    }

    public static Command Create() => new BackupCommand()._command;

    private void AddCreate()
    {
        var retention = new Option<string?>("--retention")
        {
            Description = "Afterwards delete the single backups that are older than this.",
            HelpName = "duration",
        };
        var command = new Command("create", "Back up all shards as of one moment, with functions, search indexes and users.")
        {
            _archive,
            retention,
            _maxPause,
        };
        var from = new SourceOrTargetServerOptions(command, "--from");
        Add(command, "Interrupted. No backup was added.", async run =>
        {
            var options = new ArchiveOptions { RetentionMs = CommandLineTimeFormat.ReadDuration(run.Arguments, retention) };
            var source = await from.ReadAsync(run.Arguments);
            return BackupJobReportFormatter.Of(
                await BackupJob.CreateAsync(run.Loop, source, OpenStore(run), ReadRecorderOptions(run), options, run.Progress, run.Stop));
        });
    }

    private void AddFollow()
    {
        var command = new Command("follow", "Archive every write until stopped, so that any time can be restored.") { _archive };
        var continuous = new ContinuousBackupOptions();
        continuous.AddTo(command);
        command.Add(_maxPause);
        var metrics = new MetricsPortOption(command, "akkakv_backup");
        var from = new SourceOrTargetServerOptions(command, "--from");
        Add(command, "Stopped before a point was stored.", async run =>
        {
            var options = continuous.Read(run.Arguments);
            using var port = metrics.Open(run);
            try
            {
                var source = run.WatchCertificates(await from.ReadAsync(run.Arguments));
                await BackupJob.FollowAsync(run.Loop, source, OpenStore(run), ReadRecorderOptions(run), options, run.Progress, run.Stop);
            }
            catch (OperationCanceledException) when (run.Stop.IsCancellationRequested)
            {
                // A stop signal is the normal end of a continuous backup.
            }

            return BackupJobReportFormatter.OfStoppedFollower(run.Progress.CompleteUntilMs ?? throw new OperationCanceledException());
        });
    }

    private void Add(Command command, string interrupted, Func<BackupJobContext, Task<BackupJobReport>> job) =>
        _command.Add(BackupJobContext.Attach(command, interrupted, job));

    private IArchiveStore OpenStore(BackupJobContext run) => _store.Open(run, run.Arguments.GetRequiredValue(_archive));

    private IArchiveStore OpenExisting(BackupJobContext run)
    {
        var store = OpenStore(run);
        return store is DirectoryArchiveStore && !Directory.Exists(store.Location)
            ? throw new BackupException(BackupFailureKind.Usage, $"There is no directory {store.Location}")
            : store;
    }

    private RecorderOptions ReadRecorderOptions(BackupJobContext run) =>
        CommandLineTimeFormat.ReadDuration(run.Arguments, _maxPause) is { } holdMs and <= HoldMaxMs
        ? new RecorderOptions { HoldMs = (int)holdMs }
        : throw new BackupException(BackupFailureKind.Usage, $"--max-pause may be {HoldMaxMs}ms at most");
}
