using System.Globalization;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Sessions;

/// <summary>Converts the deadlines of a slot move's source to this node's clock, so that keys and fields keep the time that they have left.</summary>
/// <remarks>A deadline that is more than a day away keeps its date, because a wrong clock is likely to be corrected before then.</remarks>
/// <param name="leadMs">How far this node's clock is ahead of the source's.</param>
/// <param name="nowMs">This node's time at the start of the import.</param>
internal sealed class ImportedDeadlines(long leadMs, long nowMs)
{
    /// <summary>The largest lead in either direction, about 140 years. It keeps the sums from overflowing.</summary>
    public const long LeadMaxMs = 1L << 42;

    private const long DayMs = 24 * 60 * 60 * 1000;

    /// <summary>A day from now, by the later of the two clocks.</summary>
    private readonly long _horizonMs = Math.Max(nowMs, nowMs - leadMs) + DayMs;

    /// <summary>Never reverses the order of two deadlines, on which the conditions GT and LT of later writes depend.</summary>
    public long Convert(long deadlineMs) => deadlineMs >= _horizonMs ? deadlineMs : Math.Clamp(deadlineMs + leadMs, 1, _horizonMs);

    /// <summary>Returns a request of the source with its deadline converted. RESTORE itself converts those of the fields in its payload.</summary>
    public RequestArguments Convert(in RequestArguments request)
    {
        if (FindDeadline(request) is not { } position || !DecimalNumber.TryParse(request[position], out long deadlineMs) || deadlineMs <= 0)
        {
            return request;
        }

        var words = new byte[request.Count][];
        for (int i = 0; i < words.Length; i++)
        {
            words[i] = i == position ? Encoding.ASCII.GetBytes(Convert(deadlineMs).ToString(CultureInfo.InvariantCulture)) : request[i].ToArray();
        }

        return new OwnedRequestArguments(words).View;
    }

    /// <summary>Snapshots and propagated writes state every deadline in one of these four forms, in Unix milliseconds.</summary>
    private static int? FindDeadline(in RequestArguments request)
    {
        ReadOnlySpan<byte> name = request.Count > 2 ? request[0] : [];
        if (Ascii.EqualsIgnoreCase(name, "PEXPIREAT"u8) || Ascii.EqualsIgnoreCase(name, "HPEXPIREAT"u8) || Ascii.EqualsIgnoreCase(name, "RESTORE"u8))
        {
            return 2;
        }

        return request.Count == 5 && Ascii.EqualsIgnoreCase(name, "SET"u8) && Ascii.EqualsIgnoreCase(request[3], "PXAT"u8) ? 4 : null;
    }
}
