using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Router.Requests;

/// <summary>Reads and rewrites the timeout of a blocking request, so that it can resume at the next master with the remaining time.</summary>
internal static class BlockingTimeout
{
    /// <summary>The deadline of a request that blocks indefinitely, or has no valid timeout.</summary>
    public const long Endless = long.MaxValue;

    /// <summary>The lower limit of the timeout in a resent blocking request, because zero would block indefinitely.</summary>
    private const long LeftMinMs = 1;

    /// <summary>The deadline of a blocking request that is sent at <paramref name="now"/>, in milliseconds.</summary>
    public static long EndOf(in RequestArguments request, long now)
    {
        var position = TimeoutIndex(request, out var unitMs);
        if (position == 0 || !Utf8Parser.TryParse(request[position], out double time, out var used) || used != request[position].Length || !(time > 0))
        {
            return Endless;
        }

        var end = now + Math.Ceiling(time * unitMs);
        return end < Endless ? (long)end : Endless;
    }

    /// <summary>Writes the request with its remaining timeout.</summary>
    public static void WriteWithRemainingTimeout(IBufferWriter<byte> output, in RequestArguments request, long leftMs) =>
        RequestWriter.Write(output, WithRemainingTimeout(request, leftMs).View);

    /// <summary>A copy of a blocking request with its timeout replaced by the remaining time.</summary>
    public static OwnedRequestArguments WithRemainingTimeout(in RequestArguments request, long leftMs)
    {
        var position = TimeoutIndex(request, out var unitMs);
        var arguments = new byte[request.Count][];
        for (var i = 0; i < arguments.Length; i++)
        {
            arguments[i] = i == position
                ? Encoding.ASCII.GetBytes(((decimal)Math.Max(leftMs, LeftMinMs) / unitMs).ToString(CultureInfo.InvariantCulture))
                : request[i].ToArray();
        }

        return new OwnedRequestArguments(arguments);
    }

    /// <summary>Whether XREAD or XREADGROUP has the BLOCK option.</summary>
    public static bool HasBlock(in RequestArguments request) => BlockTimeoutIndex(request) > 0;

    private static int TimeoutIndex(in RequestArguments request, out long unitMs)
    {
        var name = request[0];
        var isStream = (name[0] | 0x20) == 'x';
        var isWait = (name[0] | 0x20) == 'w';
        unitMs = isStream || isWait ? 1 : 1000;
        if (isStream)
        {
            return BlockTimeoutIndex(request);
        }

        var position = Ascii.EqualsIgnoreCase(name, "BLMPOP"u8) || Ascii.EqualsIgnoreCase(name, "BZMPOP"u8) ? 1
            : Ascii.EqualsIgnoreCase(name, "BLMOVEM"u8) ? ListBatchMove.TimeoutIndex
            : Ascii.EqualsIgnoreCase(name, "BZMOVE"u8) ? SortedSetRangeMove.TimeoutIndex
            : int.MaxValue;
        return Math.Min(position, request.Count - 1);
    }

    private static int BlockTimeoutIndex(in RequestArguments request)
    {
        for (var i = 1; i + 1 < request.Count; i++)
        {
            if (Ascii.EqualsIgnoreCase(request[i], "GROUP"u8))
            {
                i += 2;
            }
            else if (Ascii.EqualsIgnoreCase(request[i], "BLOCK"u8))
            {
                return i + 1;
            }
            else if (Ascii.EqualsIgnoreCase(request[i], "STREAMS"u8))
            {
                return 0;
            }
        }
        return 0;
    }
}
