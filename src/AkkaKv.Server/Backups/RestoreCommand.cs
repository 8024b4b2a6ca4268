using System.CommandLine;
using System.Text;
using AkkaKv.Backup;
using AkkaKv.Backup.Restoring;
using AkkaKv.Persistence.Aof;

namespace AkkaKv.Server.Backups;

/// <summary><c>akkakv restore SOURCE… --to ADDRESS</c>.</summary>
internal static class RestoreCommand
{
    public static Command Create()
    {
        var source = new Argument<string[]>("SOURCE")
        {
            Description = "An archive (a directory or s3://bucket/prefix), RDB files, a directory of them, or what each shard has kept at a flush.",
            Arity = ArgumentArity.OneOrMore,
        };
        var at = new Option<string?>("--at")
        {
            Description = "The time to restore, as 2026-03-01T14:05:09Z or Unix time. The default is the newest.",
            HelpName = "time",
        };
        var replace = new Option<bool>("--replace") { Description = "Delete the target's keys first; with --match or --slots, only the chosen ones." };
        var settings = new Option<bool>("--with-settings") { Description = "Also apply the settings that were set through the source's routers." };
        var dryRun = new Option<bool>("--dry-run") { Description = "Check the files and the target, say what would happen, and change nothing." };
        var match = new Option<string?>("--match") { Description = "Restore only the keys that match a pattern of SCAN.", HelpName = "pattern" };
        var slots = new Option<string?>("--slots") { Description = "Restore only the keys of these hash slots, as 0-99,200.", HelpName = "ranges" };
        var work = new Option<string?>("--work-dir")
        {
            Description = "Where to keep a local copy of the data meanwhile. The default is the directory for temporary files.",
            HelpName = "directory",
        };
        var command = new Command("restore", "Write a backup into a cluster with any number of shards.")
        {
            source, at, replace, settings, dryRun, match, slots, work,
        };
        var store = new ArchiveStoreOption(command);
        var to = new SourceOrTargetServerOptions(command, "--to");
        return BackupJobContext.Attach(command,
            "Interrupted. If anything was written, the target has a key akkakv:restore-incomplete:* on each shard. Run the same command again.", async run =>
        {
            var (parsed, sources) = (run.Arguments, run.Arguments.GetRequiredValue(source));
            var files = FindFiles(sources);
            var options = new RestoreOptions
            {
                AtMs = parsed.GetValue(at) is { } time ? ReadTime(time) : null,
                Replaces = parsed.GetValue(replace),
                WithSettings = parsed.GetValue(settings),
                IsDryRun = parsed.GetValue(dryRun),
                Match = parsed.GetValue(match) is { } pattern ? Encoding.UTF8.GetBytes(pattern) : null,
                Slots = parsed.GetValue(slots) is { } ranges ? ReadSlots(ranges) : SlotSet.All,
                WorkDirectory = Path.GetFullPath(parsed.GetValue(work) is { Length: > 0 } directory ? directory : Path.GetTempPath()),
                Description = sources[0],
            };
            return BackupJobReportFormatter.Of(files.Count > 0
                ? await RestoreJob.FromFilesAsync(run.Loop, files, to.Read(parsed), options, run.Progress, run.Stop)
                : await RestoreJob.FromArchiveAsync(run.Loop, store.Open(run, sources[0]), to.Read(parsed), options, run.Progress, run.Stop));
        });
    }

    private static SlotSet ReadSlots(string text) => SlotSet.TryParse(text, out var slots) && !slots.IsEmpty
        ? slots
        : throw new BackupException(BackupFailureKind.Usage, $"--slots: expected slots from 0 to 16383, such as 0-99,200, found '{text}'");

    private static long ReadTime(string text) =>
        CommandLineTimeFormat.ParseTime(text) ?? throw new BackupException(
            BackupFailureKind.Usage, $"--at: expected a time such as 2026-03-01T14:05:09Z, or Unix time, found '{text}'");

    /// <summary>The RDB files and the directories of a flush that the arguments name; none for an archive.</summary>
    private static List<string> FindFiles(string[] sources)
    {
        if (sources.FirstOrDefault(word => word.StartsWith("--", StringComparison.Ordinal)) is { } option)
        {
            throw new BackupException(BackupFailureKind.Usage, $"There is no option {option.Split('=')[0]}. See akkakv restore --help");
        }

        if (sources is [var url] && ArchiveStoreOption.IsUrl(url))
        {
            return [];
        }

        if (sources is [var directory] && Directory.Exists(directory) && !IsOfFlush(directory))
        {
            // A directory with subfolders is an archive. Any other directory must contain only RDB files, because an RDB file next to other files may be just
            // the base snapshot of an append-only file.
            var entries = new DirectoryInfo(directory).GetFileSystemInfos("*", new EnumerationOptions { IgnoreInaccessible = true });
            if (entries.Any(entry => entry is DirectoryInfo))
            {
                return [];
            }

            return entries.FirstOrDefault(entry => entry.Extension != ".rdb") is { } other
                ? throw new BackupException(BackupFailureKind.Usage,
                    $"{other.FullName} is not an RDB file. Name the RDB files one by one. For an append-only file, start a server on it and use akkakv copy")
                : [.. entries.Select(entry => entry.FullName).Order(StringComparer.Ordinal)];
        }

        return sources.FirstOrDefault(path => !File.Exists(path) && !IsOfFlush(path)) is { } missing
            ? throw new BackupException(BackupFailureKind.Usage, $"There is no file {missing}. Name one archive, or RDB files")
            : [.. sources.Select(path => Path.GetFullPath(path))];
    }

    private static bool IsOfFlush(string path) => Directory.Exists(path) && File.Exists(Path.Combine(path, FlushedAofDirectory.ListName));
}
