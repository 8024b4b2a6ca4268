using System.CommandLine;
using System.Globalization;
using AkkaKv.Backup;

namespace AkkaKv.Server.Backups;

/// <summary>Times and durations on the command line.</summary>
internal static class CommandLineTimeFormat
{
    /// <summary>A Unix timestamp below this limit is taken to be in seconds. Read as milliseconds, it would be a date before 1974.</summary>
    private const long UnixSecondsMax = 100_000_000_000;

    private const long DayMs = 86_400_000;
    private const long DurationMaxMs = 36_500 * DayMs;

    private static readonly string[] Formats = ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", "yyyy-MM-dd HH:mm:ss.FFFFFFFK", "yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd HH:mmK"];

    /// <summary>
    /// Parses an ISO 8601 time, or a Unix timestamp in seconds or milliseconds, into Unix milliseconds; null if it is invalid. An ISO time without an offset is
    /// taken as UTC.
    /// </summary>
    public static long? ParseTime(string text)
    {
        if (decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var unix))
        {
            return unix < UnixSecondsMax ? (long)(unix * 1000) : unix < UnixSecondsMax * 1000 ? (long)unix : null;
        }

        return DateTimeOffset.TryParseExact(text, Formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time.ToUnixTimeMilliseconds()
            : null;
    }

    /// <summary>
    /// Parses a duration into milliseconds; null if it is invalid. Unlike in HOCON, every value except 0 needs a unit, so that a backup retention of "7" is not
    /// taken as 7 ms.
    /// </summary>
    public static long? ParseDuration(string text)
    {
        var unit = text.AsSpan().TrimStart("0123456789.");
        long unitMs = unit switch { "ms" => 1, "s" => 1_000, "m" => 60_000, "h" => 3_600_000, "d" => DayMs, _ => text == "0" ? 1 : 0 };
        return unitMs > 0 && decimal.TryParse(text.AsSpan(..^unit.Length), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var count)
            && count <= DurationMaxMs / unitMs
            ? (long)(count * unitMs)
            : null;
    }

    /// <summary>Reads a duration option in milliseconds; null if the option has no value.</summary>
    public static long? ReadDuration(ParseResult parsed, Option<string?> option) => parsed.GetValue(option) is { } text
        ? ParseDuration(text) ?? throw new BackupException(
            BackupFailureKind.Usage, $"{option.Name}: expected a duration such as 10ms, 30s, 5m, 12h or 7d, found '{text}'")
        : null;
}
