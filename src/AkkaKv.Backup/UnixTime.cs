using System.Globalization;

namespace AkkaKv.Backup;

/// <summary>Formats Unix times for messages, in a form that <c>--at</c> accepts.</summary>
internal static class UnixTime
{
    public static string Format(long unixMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds(unixMs).ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}
