using System.Globalization;

namespace AkkaKv.Protocol;

/// <summary>Formats sizes in Redis's human-readable form.</summary>
public static class ByteSizeFormatter
{
    /// <summary>Formats a byte count like INFO's _human fields, for example <c>1.50M</c>.</summary>
    public static string Format(long bytes) => bytes switch
    {
        < 1L << 10 => string.Create(CultureInfo.InvariantCulture, $"{bytes}B"),
        < 1L << 20 => string.Create(CultureInfo.InvariantCulture, $"{bytes / 1024.0:F2}K"),
        < 1L << 30 => string.Create(CultureInfo.InvariantCulture, $"{bytes / (1024.0 * 1024):F2}M"),
        < 1L << 40 => string.Create(CultureInfo.InvariantCulture, $"{bytes / (1024.0 * 1024 * 1024):F2}G"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{bytes / (1024.0 * 1024 * 1024 * 1024):F2}T"),
    };
}
