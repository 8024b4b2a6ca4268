using System.Text.Json.Nodes;
using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Copying;
using AkkaKv.Backup.Recording;
using AkkaKv.Backup.Restoring;
using AkkaKv.Protocol;

namespace AkkaKv.Server.Backups;

/// <summary>Formats the final report of a backup, restore or copy job, as text and as JSON. Users' scripts depend on the JSON field names.</summary>
internal static class BackupJobReportFormatter
{
    private const string Unordered = "The shards were read one after the other, so the backup may have a write but lack an earlier one to another shard.";

    public static BackupJobReport Of(BackupReport report) => new(
        [
            $"Backed up {Count(report.Shards, "shard")} and {Count(report.Users, "user")} as of {Time(report.TimeMs)}, "
                + $"{ByteSizeFormatter.Format(report.StoredBytes)}.",
            .. If(!report.IsOrdered, Unordered),
        ],
        () => new()
        {
            ["time"] = Time(report.TimeMs),
            ["shards"] = report.Shards,
            ["users"] = report.Users,
            ["bytes"] = report.StoredBytes,
            ["is_ordered"] = report.IsOrdered,
        });

    public static BackupJobReport OfStoppedFollower(long untilMs) =>
        new([$"Stopped. The archive has the writes up to {Time(untilMs)}."], () => new() { ["time"] = Time(untilMs) });

    public static BackupJobReport Of(ArchiveListing listing)
    {
        var ranges = listing.Ranges.Select(range => (AtMs: range.FromMs, Text:
            $"{(range.IsContinuous ? $"to {Time(range.ToMs)}" : "single backup")}, {Count(range.Shards, "shard")}, {ByteSizeFormatter.Format(range.Bytes)}"));
        var flushes = listing.Flushes.Select(flush => (AtMs: flush.TimeMs, Text:
            $"{flush.Command}{(flush.Database is { } database ? $" of database {database}" : "")}{(flush.Client.Length > 0 ? $" by {flush.Client}" : "")}"));
        return new(
            [
                .. If(listing.Ranges.Count == 0, "Nothing can be restored."),
                .. ranges.Concat(flushes).OrderBy(line => line.AtMs).Select(line => $"{Time(line.AtMs)} {line.Text}"),
                .. listing.Interrupted.Select(folder => $"Interrupted or still running: {folder}"),
                .. If(listing.Flushes.Count > 0, "A restore --at the time of a flush ends just before it."),
                .. listing.InColdStorage,
                .. listing.Problems,
            ],
            () => new()
            {
                ["ranges"] = new JsonArray([.. listing.Ranges.Select(range => new JsonObject
                {
                    ["from"] = Time(range.FromMs),
                    ["to"] = Time(range.ToMs),
                    ["is_continuous"] = range.IsContinuous,
                    ["shards"] = range.Shards,
                    ["bytes"] = range.Bytes,
                })]),
                ["flushes"] = new JsonArray([.. listing.Flushes.Select(flush => new JsonObject
                {
                    ["time"] = Time(flush.TimeMs),
                    ["command"] = flush.Command,
                    ["database"] = flush.Database,
                    ["client"] = flush.Client,
                })]),
                ["interrupted"] = Array(listing.Interrupted),
                ["in_cold_storage"] = Array(listing.InColdStorage),
                ["problems"] = Array(listing.Problems),
            },
            listing.Problems.Count > 0 ? (int)BackupFailureKind.Damaged : 0);
    }

    public static BackupJobReport Of(VerifyReport report) => new(
        [
            .. If(report.Leftovers.Count > 0,
                $"No backup needs {Count(report.Leftovers.Count, "path")} of interrupted or running jobs, such as {report.Leftovers.FirstOrDefault()}."),
            .. report.Problems,
            report switch
            {
                { IsIntact: false } => $"Not all of the archive can be restored: {Count(report.Problems.Count, "problem")}.",
                { Points: 0 } => "The archive has no complete backup.",
                _ => $"The archive is intact: {Count(report.Files, "file")}, {ByteSizeFormatter.Format(report.Bytes)}, "
                    + $"{Count(report.Points, "restore point")}.",
            },
        ],
        () => new()
        {
            ["files"] = report.Files,
            ["bytes"] = report.Bytes,
            ["points"] = report.Points,
            ["problems"] = Array(report.Problems),
            ["leftovers"] = Array(report.Leftovers),
        },
        report is { IsIntact: true, Points: > 0 } ? 0 : (int)BackupFailureKind.Damaged);

    public static BackupJobReport Of(RestoreReport report) => new(
        [
            $"{(report.IsDryRun ? "Would restore" : "Restored")} {Count(report.SourceShards, report.TimeMs is null ? "file" : "shard")}"
                + $"{(report.TimeMs is null ? "" : $" as of {Time(report.TimeMs)}")}{(report.EndsBeforeFlush ? ", just before the flush," : "")} into "
                + $"{Count(report.TargetShards, "shard")}: "
                + $"{Count(report.BaseKeys, "key")} from snapshots and {Count(report.LogWrites, "later write")}.",
            .. DetailsOf(report),
            .. If(report is { IsDryRun: true, KeysBefore: > 0 }, "With --replace, the target's keys are DELETED first, also those written after the backup. "
                + "With --match or --slots, only the matching ones are."),
            $"The target has {Count(report.Keys ?? report.KeysBefore, "key")}.{(report.IsDryRun ? " Nothing was written." : "")}",
        ],
        () => new()
        {
            ["is_dry_run"] = report.IsDryRun,
            ["time"] = Time(report.TimeMs),
            ["is_ordered"] = report.IsOrdered,
            ["ends_before_flush"] = report.EndsBeforeFlush,
            ["source_shards"] = report.SourceShards,
            ["target_shards"] = report.TargetShards,
            ["bytes"] = report.Bytes,
            ["base_keys"] = report.BaseKeys,
            ["log_writes"] = report.LogWrites,
            ["expired_keys"] = report.ExpiredKeys,
            ["keys_before"] = report.KeysBefore,
            ["keys"] = report.Keys,
            ["libraries"] = report.Libraries,
            ["indexes"] = report.Indexes,
            ["users"] = Array(report.Users),
            ["skipped_users"] = Array(report.SkippedUsers),
            ["settings"] = Array(report.Settings),
            ["warnings"] = Array(report.Warnings),
        });

    public static IEnumerable<string> OfRecovery(RestoreReport report) => [$"Recovered {Count(report.Keys ?? 0, "key")}.", .. DetailsOf(report)];

    public static BackupJobReport Of(CopyReport report) => report.IsCutOver
        ? new(
            [
                report.LeftOut.Count == 0
                    ? $"Cut over. Source and target have equal data: {Count(report.Keys, "key")}, digest {report.Digest}."
                    : $"Cut over with {Count(report.Keys, "key")}, digest {report.Digest}, and with these accepted losses:",
                .. report.LeftOut,
                report.PausedUntilMs is null
                    ? "The source takes writes again, and they are no longer copied."
                    : $"The source's writes are paused until {Time(report.PausedUntilMs)}. Point all clients at the target before then.",
            ],
            () => new()
            {
                ["is_cut_over"] = true,
                ["keys"] = report.Keys,
                ["digest"] = report.Digest,
                ["left_out"] = new JsonArray([.. report.LeftOut.Select(loss => JsonValue.Create(loss))]),
                ["paused_until"] = Time(report.PausedUntilMs),
                ["paused_for_ms"] = report.PausedForMs,
            })
        : new(
            [
                $"Stopped without a cutover. "
                    + $"The target {(report.CompleteUntilMs is null ? "is incomplete" : $"has the writes until {Time(report.CompleteUntilMs)}")}.",
                "Run the same command to continue, or 'akkakv copy --promote' to use the target without its source.",
            ],
            () => new() { ["is_cut_over"] = false, ["time"] = Time(report.CompleteUntilMs) });

    private static IEnumerable<string> DetailsOf(RestoreReport report) =>
    [
        .. If(report.ExpiredKeys > 0, $"Left out: {Count(report.ExpiredKeys, "expired key")}."),
        .. If(report.Libraries > 0, $"Function libraries: {report.Libraries}."),
        .. If(report.Indexes > 0, $"Search indexes: {report.Indexes}."),
        .. If(report.Users.Count > 0, $"Users: {string.Join(", ", report.Users)}."),
        .. If(report.SkippedUsers.Count > 0, $"Users left as they are: {string.Join(", ", report.SkippedUsers)}."),
        .. If(report.Settings.Count > 0, $"Settings: {string.Join(", ", report.Settings)}."),
        .. report.Warnings.Select(warning => $"Warning: {warning}"),
    ];

    private static string? Time(long? unixMs) => unixMs is { } known ? UnixTime.Format(known) : null;

    private static string Count(long count, string noun) => $"{count:N0} {noun}{(count == 1 ? "" : "s")}";

    private static string[] If(bool isWanted, string line) => isWanted ? [line] : [];

    public static JsonArray Array(IEnumerable<string> texts) => new([.. texts.Select(text => JsonValue.Create(text))]);
}
