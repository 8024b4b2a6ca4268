using System.Globalization;
using System.Text;

namespace AkkaKv.Protocol;

/// <summary>
/// Splits and quotes words by the rules of inline commands. Redis also uses these for configuration lines and for the first line of a script or function
/// library.
/// </summary>
public static class InlineArgumentQuoting
{
    /// <summary>
    /// Splits <paramref name="line"/> into words and removes their quotes. Each byte becomes one character. Returns null if the quotes are unbalanced.
    /// </summary>
    public static string[]? Split(ReadOnlySpan<byte> line)
    {
        byte[] copy = line.ToArray();
        var batch = new RequestBatch();
        batch.Use(copy);
        if (!InlineCommandSplitter.Split(copy, batch))
        {
            return null;
        }

        ReadOnlySpan<ArgumentRange> ranges = batch.RangesFrom(0);
        string[] words = new string[ranges.Length];
        for (int i = 0; i < words.Length; i++)
        {
            words[i] = Encoding.Latin1.GetString(copy, ranges[i].Offset, ranges[i].Length);
        }

        return words;
    }

    /// <summary>Appends a word in double quotes, with escapes for bytes that are not printable ASCII, as Redis's sdscatrepr does.</summary>
    public static void Append(StringBuilder target, ReadOnlySpan<byte> bytes)
    {
        target.Append('"');
        foreach (byte value in bytes)
        {
            _ = value switch
            {
                (byte)'\\' => target.Append("\\\\"),
                (byte)'"' => target.Append("\\\""),
                (byte)'\n' => target.Append("\\n"),
                (byte)'\r' => target.Append("\\r"),
                (byte)'\t' => target.Append("\\t"),
                (byte)'\a' => target.Append("\\a"),
                (byte)'\b' => target.Append("\\b"),
                >= 0x20 and < 0x7f => target.Append((char)value),
                _ => target.Append("\\x").Append(value.ToString("x2", CultureInfo.InvariantCulture)),
            };
        }

        target.Append('"');
    }
}
