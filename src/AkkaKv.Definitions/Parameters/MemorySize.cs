using System.Globalization;

namespace AkkaKv.Definitions.Parameters;

/// <summary>
/// Parses memory sizes in redis.conf syntax: a number with an optional unit. The units k, m and g are powers of 1000; kb, mb and gb are powers of 1024; b means
/// bytes.
/// </summary>
public static class MemorySize
{
    private static readonly (string Unit, long Factor)[] Units =
    [
        ("kb", 1L << 10), ("mb", 1L << 20), ("gb", 1L << 30), ("k", 1_000), ("m", 1_000_000), ("g", 1_000_000_000), ("b", 1), ("", 1),
    ];

    /// <summary>Parses a size in bytes; false if the text is not a valid size.</summary>
    public static bool TryParse(string text, out long bytes)
    {
        bytes = 0;
        foreach ((string unit, long factor) in Units)
        {
            if (text.EndsWith(unit, StringComparison.OrdinalIgnoreCase)
                && long.TryParse(text.AsSpan(0, text.Length - unit.Length), NumberStyles.None, CultureInfo.InvariantCulture, out long number)
                && number <= long.MaxValue / factor)
            {
                bytes = number * factor;
                return true;
            }
        }

        return false;
    }
}
