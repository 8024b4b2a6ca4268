using System.CommandLine;
using AkkaKv.Backup;
using AkkaKv.Backup.Archives;

namespace AkkaKv.Server.Backups;

/// <summary>The options <c>--retention</c> and <c>--interval</c> of <c>backup follow</c> and <c>backup enable</c>.</summary>
internal sealed class ContinuousBackupOptions
{
    private const int IntervalMinMs = 100;
    private const int IntervalMaxMs = 60_000;

    private readonly Option<string?> _retention = new("--retention")
    {
        Description = "How far back times stay restorable.",
        HelpName = "duration",
        DefaultValueFactory = _ => "7d",
    };

    private readonly Option<string?> _interval = new("--interval")
    {
        Description = "How often new writes are stored. A longer interval makes fewer billed requests, and loses more writes if the cluster is lost.",
        HelpName = "duration",
        DefaultValueFactory = _ => $"{new ArchiveOptions().FlushIntervalMs}ms",
    };

    public void AddTo(Command command)
    {
        command.Add(_retention);
        command.Add(_interval);
    }

    public ArchiveOptions Read(ParseResult parsed) => new()
    {
        IsContinuous = true,
        RetentionMs = CommandLineTimeFormat.ReadDuration(parsed, _retention),
        FlushIntervalMs = CommandLineTimeFormat.ReadDuration(parsed, _interval) is { } intervalMs and >= IntervalMinMs and <= IntervalMaxMs
            ? intervalMs
            : throw new BackupException(BackupFailureKind.Usage, $"--interval must be between {IntervalMinMs}ms and {IntervalMaxMs / 1000}s"),
    };
}
