using System.CommandLine;
using System.Text;
using AkkaKv.Backup;
using AkkaKv.Backup.Recovery;
using AkkaKv.Backup.Restoring;
using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;

namespace AkkaKv.Server.Backups;

/// <summary><c>akkakv restore SOURCE… --to ADDRESS</c>.</summary>
internal static class RestoreCommand
{
    public static Command Create()
    {
        var source = new Argument<string[]>("SOURCE")
        {
            Description = "An archive (a directory or s3://bucket/prefix), RDB files, servers' directories, or what each shard has kept at a flush.",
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
        var acceptLoss = CreateAcceptLossOption();
        var command = new Command("restore", "Write a backup into a cluster with any number of shards.")
        {
            source, at, replace, settings, dryRun, match, slots, work, acceptLoss,
        };
        var store = new ArchiveStoreOption(command);
        var to = new SourceOrTargetServerOptions(command, "--to");
        return BackupJobContext.Attach(command,
            "Interrupted. If anything was written, the target has a key akkakv:restore-incomplete:* on each shard. Run the same command again.", async run =>
        {
            var (parsed, sources) = (run.Arguments, run.Arguments.GetRequiredValue(source));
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
            if (AreOfServers(sources))
            {
                using var data = await OpenDirectoriesAsync(run, sources, options, parsed.GetValue(acceptLoss));
                return BackupJobReportFormatter.Of(
                    await RestoreJob.FromDirectoriesAsync(run.Loop, data, await to.ReadAsync(parsed), options, run.Progress, run.Stop));
            }

            var files = FindFiles(sources);
            return BackupJobReportFormatter.Of(files.Count > 0
                ? await RestoreJob.FromFilesAsync(run.Loop, files, await to.ReadAsync(parsed), options, run.Progress, run.Stop)
                : await RestoreJob.FromArchiveAsync(run.Loop, store.Open(run, sources[0]), await to.ReadAsync(parsed), options, run.Progress, run.Stop));
        });
    }

    public static Option<bool> CreateAcceptLossOption() =>
        new("--accept-loss") { Description = "Go on although no directory of some shard is named, or a log is damaged." };

    /// <summary>The parser takes an unknown option for a source.</summary>
    public static string RefuseOption(string source) => source.StartsWith("--", StringComparison.Ordinal)
        ? throw new BackupException(BackupFailureKind.Usage, $"There is no option {source.Split('=')[0]}. See --help")
        : source;

    /// <summary>A directory that has nothing but RDB files stands for all of them, and an archive has no server's files.</summary>
    private static bool AreOfServers(string[] sources) => sources.Any(path =>
        Directory.Exists(path) && !IsOfFlush(path) && !HasOnlyRdbFiles(path) && ServerFiles.Find(SystemDisk.Instance, path) is not null);

    private static bool HasOnlyRdbFiles(string directory) =>
        ListEntries(directory).All(entry => entry is FileInfo { Extension: ".rdb" });

    private static FileSystemInfo[] ListEntries(string directory) =>
        new DirectoryInfo(directory).GetFileSystemInfos("*", new EnumerationOptions { IgnoreInaccessible = true });

    private static async Task<SurvivingData> OpenDirectoriesAsync(BackupJobContext run, string[] sources, RestoreOptions options, bool acceptsLoss)
    {
        if (options.AtMs is not null)
        {
            throw new BackupException(BackupFailureKind.Usage, "A server's directory holds only one moment. Leave out --at, or restore from an archive");
        }

        var data = await SurvivingData.OpenAsync(run.Loop, sources.Select(RefuseOption).Select(Path.GetFullPath), run.Stop);
        data.Findings.ForEach(line => run.Loop.Log.Info("{0}", line));
        data.Losses.ForEach(line => run.Loop.Log.Warning("{0}", line));
        if (data.Losses.Count > 0 && !acceptsLoss)
        {
            data.Dispose();
            throw new BackupException(BackupFailureKind.Damaged, "Name a surviving directory of each shard, or add --accept-loss");
        }

        return data;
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
        sources = [.. sources.Select(RefuseOption)];
        if (sources is [var url] && ArchiveStoreOption.IsUrl(url))
        {
            return [];
        }

        if (sources is [var directory] && Directory.Exists(directory) && !IsOfFlush(directory))
        {
            // A directory with subfolders is an archive. Any other directory must contain only RDB files, because an RDB file next to other files may be just
            // the base snapshot of an append-only file.
            var entries = ListEntries(directory);
            if (entries.Any(entry => entry is DirectoryInfo))
            {
                return [];
            }

            return entries.FirstOrDefault(entry => entry.Extension != ".rdb") is { } other
                ? throw new BackupException(BackupFailureKind.Usage,
                    $"{other.FullName} is not an RDB file. Name the RDB files one by one")
                : [.. entries.Select(entry => entry.FullName).Order(StringComparer.Ordinal)];
        }

        return sources.FirstOrDefault(path => !File.Exists(path) && !IsOfFlush(path)) is { } missing
            ? throw new BackupException(BackupFailureKind.Usage, $"There is no file {missing}. Name one archive, or RDB files")
            : [.. sources.Select(path => Path.GetFullPath(path))];
    }

    private static bool IsOfFlush(string path) => Directory.Exists(path) && File.Exists(Path.Combine(path, FlushedAofDirectory.ListName));
}
