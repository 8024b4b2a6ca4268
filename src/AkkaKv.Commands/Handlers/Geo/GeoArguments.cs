using System.Globalization;
using AkkaKv.Commands.Handlers.SortedSets;
using AkkaKv.Keyspace.Geo;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Geo;

/// <summary>
/// Parses the coordinates, distances and units in the arguments of geo commands. A method that returns false has already written the error reply.
/// </summary>
internal static class GeoArguments
{
    /// <summary>Parses a longitude and a latitude from two arguments.</summary>
    public static bool TryReadPoint(this CommandContext context, int index, out GeoPoint point)
    {
        point = default;
        if (!context.TryReadDouble(index, out double longitude) || !context.TryReadDouble(index + 1, out double latitude))
        {
            return false;
        }

        point = new GeoPoint(longitude, latitude);
        if (Math.Abs(longitude) <= GeoCell.LongitudeMax && Math.Abs(latitude) <= GeoCell.LatitudeMax)
        {
            return true;
        }

        return context.Refuse($"ERR invalid longitude,latitude pair {Text(longitude)},{Text(latitude)}");
    }

    /// <summary>Parses a unit and returns its length in metres.</summary>
    public static bool TryReadUnit(this CommandContext context, int index, out double metres)
    {
        metres = context.IsWord(index, "M"u8) ? 1
            : context.IsWord(index, "KM"u8) ? 1000
            : context.IsWord(index, "FT"u8) ? 0.3048
            : context.IsWord(index, "MI"u8) ? 1609.34
            : 0;
        if (metres == 0)
        {
            context.Reply.Error("ERR unsupported unit provided. please use M, KM, FT, MI"u8);
        }

        return metres != 0;
    }

    /// <summary>Parses a search circle's radius and unit.</summary>
    public static bool TryReadCircle(this CommandContext context, int index, ref GeoShape shape)
    {
        if (!context.TryParseDouble(index, out double radius))
        {
            return context.Refuse("ERR need numeric radius"u8);
        }

        if (radius < 0)
        {
            return context.Refuse("ERR radius cannot be negative"u8);
        }

        if (!context.TryReadUnit(index + 1, out double unit))
        {
            return false;
        }

        shape = shape with { Width = radius, IsBox = false, Unit = unit };
        return true;
    }

    /// <summary>Parses a search box's width, height and unit.</summary>
    public static bool TryReadBox(this CommandContext context, int index, ref GeoShape shape)
    {
        if (!context.TryParseDouble(index, out double width))
        {
            return context.Refuse("ERR need numeric width"u8);
        }

        if (!context.TryParseDouble(index + 1, out double height))
        {
            return context.Refuse("ERR need numeric height"u8);
        }

        if (width < 0 || height < 0)
        {
            return context.Refuse("ERR height or width cannot be negative"u8);
        }

        if (!context.TryReadUnit(index + 2, out double unit))
        {
            return false;
        }

        shape = shape with { Width = width, Height = height, IsBox = true, Unit = unit };
        return true;
    }

    /// <summary>Parses a search polygon's vertex count and coordinates.</summary>
    public static bool TryReadPolygon(this CommandContext context, int index, ref GeoShape shape, out int vertexCount)
    {
        vertexCount = 0;
        if (!DecimalNumber.TryParse(context.Args[index], out long count) || count is < int.MinValue or > int.MaxValue)
        {
            return context.Refuse("ERR invalid number of vertices"u8);
        }

        if (count < 3 || count > (context.Args.Count - index - 1) / 2)
        {
            return context.Refuse("ERR GEOSEARCH BYPOLYGON must have at least 3 vertices"u8);
        }

        GeoPoint[] vertices = new GeoPoint[count];
        for (int i = 0; i < vertices.Length; i++)
        {
            if (!context.TryReadPoint(index + 1 + (i * 2), out vertices[i]))
            {
                return false;
            }
        }

        GeoPolygon polygon = new(vertices);
        shape = new GeoShape(polygon.Center, Width: 0, Height: 0, IsBox: false, Unit: 1) { Polygon = polygon };
        vertexCount = vertices.Length;
        return true;
    }

    private static string Text(double value) => double.IsInfinity(value) ? value > 0 ? "inf" : "-inf" : value.ToString("F6", CultureInfo.InvariantCulture);
}
