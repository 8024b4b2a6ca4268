using System.Globalization;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Settings.RedisConf;

/// <summary>Formats strings and sizes for a redis.conf.</summary>
public static class RedisConfText
{
    /// <summary>Quotes a text as Redis does: each UTF-8 byte that is not printable ASCII becomes <c>\xHH</c>.</summary>
    public static string Quote(string text)
    {
        var quoted = new StringBuilder();
        InlineArgumentQuoting.Append(quoted, Encoding.UTF8.GetBytes(text));
        return quoted.ToString();
    }

    /// <summary>A size in the largest unit that divides it: <c>100mb</c>, <c>1gb</c>, <c>1000</c>.</summary>
    public static string Size(long bytes)
    {
        foreach (var (unit, shift) in ((string, int)[])[("gb", 30), ("mb", 20), ("kb", 10)])
        {
            if (bytes != 0 && bytes % (1L << shift) == 0)
            {
                return string.Create(CultureInfo.InvariantCulture, $"{bytes >> shift}{unit}");
            }
        }
        return bytes.ToString(CultureInfo.InvariantCulture);
    }
}
