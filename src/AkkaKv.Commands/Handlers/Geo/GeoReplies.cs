using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using AkkaKv.Keyspace.Geo;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Geo;

/// <summary>Writes distances and coordinates.</summary>
internal static class GeoReplies
{
    // A buffer size that holds any double with 17 decimals.
    private const int TextMax = 400;
    private const int DistanceScale = 10_000;
    private const byte DistanceDecimals = 4;
    private const int CoordinateDecimals = 17;

    /// <summary>
    /// Writes a distance with four decimals, as a bulk string even in RESP3. As in Redis, the distance times 10,000 is rounded half to even, and NaN (for some
    /// antipodal points) becomes the lowest integer.
    /// </summary>
    public static void Distance(this ReplyWriter reply, double distance)
    {
        double scaled = Math.Round(distance * DistanceScale, MidpointRounding.ToEven);
        long whole = Math.Abs(scaled) < long.MaxValue ? (long)scaled : long.MinValue;
        UInt128 magnitude = whole < 0 ? (UInt128)(-(Int128)whole) : (UInt128)whole;
        Span<byte> text = stackalloc byte[TextMax];
        text[0] = (byte)'-';
        int sign = whole < 0 ? 1 : 0;
        Utf8Formatter.TryFormat((ulong)(magnitude / DistanceScale), text[sign..], out int length);
        length += sign;
        text[length++] = (byte)'.';
        Utf8Formatter.TryFormat((ulong)(magnitude % DistanceScale), text[length..], out int decimals, new StandardFormat('D', DistanceDecimals));
        reply.Bulk(text[..(length + decimals)]);
    }

    /// <summary>Writes a longitude and a latitude, each with up to 17 decimals or in its shortest form.</summary>
    public static void Point(this ReplyWriter reply, GeoPoint point)
    {
        reply.Array(2);
        Coordinate(reply, point.Longitude);
        Coordinate(reply, point.Latitude);
    }

    private static void Coordinate(ReplyWriter reply, double degrees)
    {
        if (reply.ShortestDoubles)
        {
            reply.Double(degrees);
            return;
        }

        Span<byte> text = stackalloc byte[TextMax];
        int length = FixedPointFormatter.Format(degrees, CoordinateDecimals, text);
        ReadOnlySpan<byte> number = text[..length];
        if (length == 0)
        {
            degrees.TryFormat(text, out length, "F17", CultureInfo.InvariantCulture);
            number = ((ReadOnlySpan<byte>)text[..length]).TrimEnd((byte)'0').TrimEnd((byte)'.');
            number = number.SequenceEqual("-0"u8) ? number[1..] : number;
        }

        if (reply.RespVersion == 2)
        {
            reply.Bulk(number);
            return;
        }

        Span<byte> line = stackalloc byte[TextMax];
        line[0] = (byte)',';
        number.CopyTo(line[1..]);
        "\r\n"u8.CopyTo(line[(number.Length + 1)..]);
        reply.Literal(line[..(number.Length + 3)]);
    }
}
