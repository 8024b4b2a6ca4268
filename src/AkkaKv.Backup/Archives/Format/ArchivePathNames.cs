using System.Globalization;
using System.Text.RegularExpressions;

namespace AkkaKv.Backup.Archives.Format;

/// <summary>The file and folder names in an archive. Each backup is a top-level folder: one for "backup follow", and one for each "backup create".</summary>
internal static partial class ArchivePathNames
{
    public const string Follower = "follow";
    public const string Base = "base.rdb";
    public const string ManifestPrefix = "manifest-";
    public const string FallbackManifestPrefix = "spare-";

    /// <summary>The name of the marker file for a one-off backup whose manifest has not been written yet.</summary>
    public const string Unfinished = "unfinished";

    /// <summary>The name of the marker file for a one-off backup whose manifest was deleted on purpose.</summary>
    public const string Deleting = "deleting";

    private const string TimeFormat = "yyyyMMdd'T'HHmmss.fff'Z'";
    private const string SinglePattern = @"backup-(?<time>[0-9]{8}T[0-9]{6}\.[0-9]{3}Z)-[0-9a-f]{8}";
    private const string SerialPattern = "(?<run>[0-9]{6,9})-(?<number>[0-9]{10,18})";

    public static string Single(DateTimeOffset start, string writer) =>
        $"backup-{start.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture)}-{writer}";

    /// <summary>Parses the start time from the folder name of a one-off backup; null for any other name.</summary>
    public static long? StartOf(string backup) =>
        DateTimeOffset.TryParseExact(
            SingleName().Match(backup).Groups["time"].Value, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var start)
            ? start.ToUnixTimeMilliseconds()
            : null;

    public static string Root(string backup, string prefix, long sequence) => $"{backup}/{prefix}{sequence:D12}.json";

    /// <summary>Parses the sequence number from the name of a manifest or fallback manifest; null for any other file.</summary>
    public static long? SequenceOf(string file, string prefix) =>
        file.Length == prefix.Length + 17 && file.StartsWith(prefix, StringComparison.Ordinal) && file.EndsWith(".json", StringComparison.Ordinal)
        && long.TryParse(file.AsSpan(prefix.Length, 12), NumberStyles.None, CultureInfo.InvariantCulture, out var sequence)
            ? sequence
            : null;

    /// <summary>
    /// Builds the name prefix for a log segment, a file of older manifest entries, or a backup chain (a snapshot and its log). These names are never reused.
    /// </summary>
    public static string Serial(int run, long number) => $"{run:D6}-{number:D10}";

    /// <summary>
    /// Parses the number of the backup run from the name of a log segment, manifest page file or backup chain folder. Returns null for any other name.
    /// </summary>
    public static int? RunOf(string name) => SerialStart().Match(name) is { Success: true } match ? (int)Number(match, "run") : null;

    /// <summary>The empty file with which a starting follower tests the store. It lies outside of the folder that a running follower cleans up.</summary>
    public static string Probe(string writer) => $"probe-{writer}";

    public static string Index(string backup) => $"{backup}/index";

    public static string Chains(string backup) => $"{backup}/chains";

    public static string ChainId(string backup, string serial, string writer) => $"{backup}_{serial}-{writer}";

    public static bool IsChainId(string id) => ChainName().IsMatch(id);

    public static string BackupOf(string chainId) => chainId.Split('_')[0];

    public static string FolderOf(string chainId) => chainId.Replace("_", "/chains/", StringComparison.Ordinal);

    /// <summary>
    /// Returns a sort key for a backup chain (a snapshot and its log), made from the serial number in its id. Chains created at about the same time get keys
    /// that are close together.
    /// </summary>
    public static long KeyOf(string chainId) =>
        ChainName().Match(chainId) is { Success: true } match ? (Number(match, "run") << 32) + Number(match, "number") : -1;

    public static bool IsFile(string name) => name == Base || FileName().IsMatch(name);

    private static long Number(Match match, string group) => long.Parse(match.Groups[group].ValueSpan, CultureInfo.InvariantCulture);

    [GeneratedRegex($@"^{SinglePattern}\z")]
    private static partial Regex SingleName();

    [GeneratedRegex($"^{SerialPattern}")]
    private static partial Regex SerialStart();

    [GeneratedRegex($@"^{SerialPattern}\.(resp|json)\z")]
    private static partial Regex FileName();

    [GeneratedRegex($@"^({Follower}|{SinglePattern})_{SerialPattern}-[0-9a-f]{{8}}\z")]
    private static partial Regex ChainName();
}
