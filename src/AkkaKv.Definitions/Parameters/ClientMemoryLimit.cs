using System.Globalization;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Parameters;

/// <summary>How much memory all clients together may take: bytes, or a share of <c>maxmemory</c>.</summary>
/// <param name="Bytes">The memory limit for all clients in bytes; 0 if there is no limit or it is given as a percentage.</param>
/// <param name="Percent">The memory limit for all clients as a percentage of <c>maxmemory</c>, up to 100; 0 if it is not given as a percentage.</param>
public readonly record struct ClientMemoryLimit(long Bytes, int Percent)
{
    /// <summary>
    /// The minimum memory limit for all clients together. As in Redis, a smaller limit is raised to this minimum, so that clients can still connect.
    /// </summary>
    private const long BytesMin = 128 * 1024;

    private const int PercentMax = 100;

    /// <summary>Parses a client memory limit such as "100mb" or "5%". Returns Redis's error text, or null on success.</summary>
    public static string? Parse(string text, out ClientMemoryLimit limit)
    {
        limit = default;
        if (text.EndsWith('%') && DecimalNumber.TryParse(Encoding.ASCII.GetBytes(text[..^1]), out long percent) && percent >= 0)
        {
            limit = new ClientMemoryLimit(0, (int)Math.Min(percent, PercentMax));
            return percent > PercentMax ? "percentage argument must be less or equal to 100" : null;
        }

        // As in Redis, an empty value means a limit of 0.
        long bytes = 0;
        if (text.Length > 0 && !MemorySize.TryParse(text, out bytes))
        {
            return "argument must be a memory or percent value";
        }

        limit = new ClientMemoryLimit(bytes, 0);
        return null;
    }

    /// <summary>
    /// The memory limit for all clients in bytes; 0 if there is none. A limit given as a percentage has no effect unless <c>maxmemory</c> is set.
    /// </summary>
    public long BytesWith(long maxMemory)
    {
        long bytes = Percent > 0 ? (long)(maxMemory / (double)PercentMax * Percent) : Bytes;
        return bytes == 0 ? 0 : Math.Max(bytes, BytesMin);
    }

    /// <summary>Formats the client memory limit as CONFIG GET shows it.</summary>
    public override string ToString() =>
        Percent > 0 ? string.Create(CultureInfo.InvariantCulture, $"{Percent}%") : Bytes.ToString(CultureInfo.InvariantCulture);
}
