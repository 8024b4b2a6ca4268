using System.Globalization;

namespace AkkaKv.Protocol;

/// <summary>Formats sizes in Redis's human-readable form.</summary>
public static class ByteSizeFormatter
{
    /// <summary>Formats a byte count like INFO's _human fields, for example <c>1.50M</c>.</summary>
    public static string Format(long bytes) => bytes switch
    {
        < 1L << 10 => bytes.ToString(CultureInfo.InvariantCulture) + "B",
        < 1L << 20 => InUnits(bytes, 1L << 10, "K"),
        < 1L << 30 => InUnits(bytes, 1L << 20, "M"),
        < 1L << 40 => InUnits(bytes, 1L << 30, "G"),
        _ => InUnits(bytes, 1L << 40, "T"),
    };

    private static string InUnits(long bytes, double unitBytes, string unit) => FixedPointFormatter.ToPaddedString(bytes / unitBytes, 2) + unit;
}
