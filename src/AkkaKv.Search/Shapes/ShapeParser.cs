using System.Runtime.InteropServices;
using System.Text;
using NetTopologySuite.Geometries;
using NetTopologySuite.IO;

namespace AkkaKv.Search.Shapes;

/// <summary>Turns a point or polygon in well-known text (WKT) into the form in which it is indexed; see <see cref="ShapeBounds"/>.</summary>
/// <remarks>All shapes are compared in a plane. So an edge on the globe is replaced by short ones that follow its great circle.</remarks>
internal static class ShapeParser
{
    private const int LengthMax = 512 * 1024;
    private const int PointsMax = 20_000;

    // Squares of coordinates must stay far from overflowing.
    private const double CoordinateMax = 1e100;

    // The longitude that an edge on the globe may span. It then strays from its great circle by less than 10 metres up to a latitude of 70 degrees.
    private const double EdgeDegreesMax = 0.1;

    /// <summary>Returns null, and the reason, unless the text is a valid shape.</summary>
    public static byte[]? Parse(ReadOnlySpan<byte> text, bool isFlat, out string problem)
    {
        Geometry? shape = text.Length <= LengthMax ? Read(Encoding.Latin1.GetString(text).Trim()) : null;
        (double xMax, double yMax) = isFlat ? (CoordinateMax, CoordinateMax) : (180, 90);
        problem = shape is null ? $"expected a POINT or a POLYGON in at most {LengthMax} bytes of WKT"
            : !Array.TrueForAll(shape.Coordinates, point => Math.Abs(point.X) <= xMax && Math.Abs(point.Y) <= yMax) ? "a coordinate is out of range"
            : !isFlat && EdgesOf(shape).Any(edge => Math.Abs(edge.To.X - edge.From.X) >= 180) ? "an edge crosses the 180th meridian or a pole"
            : (isFlat ? shape.NumPoints : EdgesOf(shape).Sum(edge => (long)PiecesOf(edge.From, edge.To))) > PointsMax ? $"it has more than {PointsMax} points"
            : "";
        if (problem.Length > 0)
        {
            return null;
        }

        shape = !isFlat && shape is Polygon polygon ? new Polygon(OnGlobe(polygon.Shell), [.. polygon.Holes.Select(OnGlobe)]) : shape!;
        if (shape is Polygon area && !PolygonValidator.IsValid(area))
        {
            problem = "the polygon is not valid";
            return null;
        }

        Envelope bounds = shape.EnvelopeInternal;
        return [.. MemoryMarshal.AsBytes([new ShapeBounds(bounds.MinX, bounds.MinY, bounds.MaxX, bounds.MaxY)]), .. shape.AsBinary()];
    }

    public static Geometry GeometryOf(ReadOnlySpan<byte> shape) => new WKBReader().Read(shape[ShapeBounds.Length..].ToArray());

    private static Geometry? Read(string text)
    {
        // Other kinds never reach the library's reader, which follows nested collections by recursion.
        if (!(text.StartsWith("POINT", StringComparison.OrdinalIgnoreCase) || text.StartsWith("POLYGON", StringComparison.OrdinalIgnoreCase))
            || !text.EndsWith(')'))
        {
            return null;
        }

        try
        {
            return new WKTReader { FixStructure = true }.Read(text) is { IsEmpty: false } shape and (Point or Polygon) ? shape : null;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The reader reports bad input by exceptions of several types.
            return null;
        }
    }

    private static IEnumerable<(Coordinate From, Coordinate To)> EdgesOf(Geometry shape) => shape is Polygon polygon
        ? polygon.Holes.Prepend(polygon.Shell).SelectMany(ring => ring.Coordinates.Zip(ring.Coordinates.Skip(1)))
        : [];

    private static int PiecesOf(Coordinate from, Coordinate to) => Math.Max((int)Math.Ceiling(Math.Abs(to.X - from.X) / EdgeDegreesMax), 1);

    private static LinearRing OnGlobe(LinearRing ring)
    {
        Coordinate[] corners = ring.Coordinates;
        List<Coordinate> points = [.. corners.Take(1)];
        foreach ((Coordinate from, Coordinate to) in corners.Zip(corners.Skip(1)))
        {
            // Always go eastwards, so that two polygons with a common edge get the same points on it.
            (Coordinate west, Coordinate east, int pieces) = from.X < to.X ? (from, to, PiecesOf(from, to)) : (to, from, PiecesOf(from, to));
            IEnumerable<Coordinate> between = Enumerable.Range(1, pieces - 1).Select(i => OnGreatCircle(west, east, west.X + ((east.X - west.X) * i / pieces)));
            points.AddRange(from.X < to.X ? between : between.Reverse());
            points.Add(to);
        }

        return new LinearRing([.. points]);
    }

    private static Coordinate OnGreatCircle(Coordinate west, Coordinate east, double longitude)
    {
        static double Sin(double degrees) => Math.Sin(double.DegreesToRadians(degrees));
        static double Tan(double degrees) => Math.Tan(double.DegreesToRadians(degrees));

        double tangent = ((Tan(west.Y) * Sin(east.X - longitude)) + (Tan(east.Y) * Sin(longitude - west.X))) / Sin(east.X - west.X);
        return new Coordinate(longitude, double.RadiansToDegrees(Math.Atan(tangent)));
    }
}
