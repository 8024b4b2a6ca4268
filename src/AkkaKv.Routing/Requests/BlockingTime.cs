using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Routing.Requests;

/// <summary>How long a request waits, and where it says so: the next master is asked for what is left of that.</summary>
internal static class BlockingTime
{
    /// <summary>It waits for ever, or says nothing that is a time.</summary>
    public const long Endless = long.MaxValue;

    /// <summary>Zero would mean for ever.</summary>
    private const long LeftMinMs = 1;

    /// <summary>When the wait of a request that is sent at <paramref name="now"/> is over, in milliseconds.</summary>
    public static long EndOf(in Arguments request, long now)
    {
        var place = PlaceIn(request, out var unitMs);
        if (place == 0 || !Utf8Parser.TryParse(request[place], out double time, out var used) || used != request[place].Length || !(time > 0))
            return Endless;
        var end = now + Math.Ceiling(time * unitMs);
        return end < Endless ? (long)end : Endless;
    }

    /// <summary>Writes the request with what is left of its time.</summary>
    public static void WriteRest(IBufferWriter<byte> output, in Arguments request, long leftMs) => RequestWriter.Write(output, WithRest(request, leftMs).View);

    /// <summary>The request with what is left of its time.</summary>
    public static OwnedArguments WithRest(in Arguments request, long leftMs)
    {
        var place = PlaceIn(request, out var unitMs);
        var arguments = new byte[request.Count][];
        for (var i = 0; i < arguments.Length; i++)
            arguments[i] = i == place ? Encoding.ASCII.GetBytes(((decimal)Math.Max(leftMs, LeftMinMs) / unitMs).ToString(CultureInfo.InvariantCulture)) : request[i].ToArray();
        return new OwnedArguments(arguments);
    }

    /// <summary>Whether XREAD or XREADGROUP waits.</summary>
    public static bool HasBlock(in Arguments request) => PlaceOfBlock(request) > 0;

    private static int PlaceIn(in Arguments request, out long unitMs)
    {
        var name = request[0];
        var isStream = (name[0] | 0x20) == 'x';
        var isWait = (name[0] | 0x20) == 'w';
        unitMs = isStream || isWait ? 1 : 1000;
        if (isStream)
            return PlaceOfBlock(request);
        return Ascii.EqualsIgnoreCase(name, "BLMPOP"u8) || Ascii.EqualsIgnoreCase(name, "BZMPOP"u8) ? Math.Min(1, request.Count - 1) : request.Count - 1;
    }

    private static int PlaceOfBlock(in Arguments request)
    {
        for (var i = 1; i + 1 < request.Count; i++)
        {
            if (Ascii.EqualsIgnoreCase(request[i], "GROUP"u8))
                i += 2;
            else if (Ascii.EqualsIgnoreCase(request[i], "BLOCK"u8))
                return i + 1;
            else if (Ascii.EqualsIgnoreCase(request[i], "STREAMS"u8))
                return 0;
        }
        return 0;
    }
}
