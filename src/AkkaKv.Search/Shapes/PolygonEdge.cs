using NetTopologySuite.Algorithm;
using NetTopologySuite.Geometries;

namespace AkkaKv.Search.Shapes;

/// <summary>A point of the plane. Points are ordered from west to east, and then from south to north.</summary>
internal readonly record struct Vertex(double X, double Y) : IComparable<Vertex>
{
    public int CompareTo(Vertex other) => X != other.X ? X.CompareTo(other.X) : Y.CompareTo(other.Y);
}

/// <summary>An edge of a polygon, from its earlier to its later vertex.</summary>
/// <param name="From">The earlier vertex.</param>
/// <param name="To">The later vertex.</param>
/// <param name="Ring">0 for the shell, and the following numbers for the holes.</param>
/// <param name="Owner">The bit that stands for the polygon.</param>
internal readonly record struct PolygonEdge(Vertex From, Vertex To, int Ring, int Owner)
{
    public ShapeBounds Bounds => new(From.X, Math.Min(From.Y, To.Y), To.X, Math.Max(From.Y, To.Y));

    /// <summary>The edges in the order of the rings. A repeated point makes no edge.</summary>
    public static List<PolygonEdge> AllOf(Polygon polygon, int owner)
    {
        var edges = new List<PolygonEdge>(polygon.NumPoints);
        for (int ring = 0; ring <= polygon.NumInteriorRings; ring++)
        {
            Coordinate[] points = (ring == 0 ? polygon.Shell : polygon.Holes[ring - 1]).Coordinates;
            for (int i = 1; i < points.Length; i++)
            {
                var one = new Vertex(points[i - 1].X, points[i - 1].Y);
                var other = new Vertex(points[i].X, points[i].Y);
                if (one != other)
                {
                    edges.Add(one.CompareTo(other) < 0 ? new(one, other, ring, owner) : new(other, one, ring, owner));
                }
            }
        }

        return edges;
    }

    /// <summary>1 if a point lies above the edge's line, -1 if below, and 0 if on it. West of a vertical edge counts as above.</summary>
    public int SideOf(Vertex point) => point == From || point == To ? 0 : CGAlgorithmsDD.OrientationIndex(From.X, From.Y, To.X, To.Y, point.X, point.Y);

    /// <summary>Whether two edges have exactly one common point, at which neither ends.</summary>
    public bool Crosses(in PolygonEdge other) =>
        Bounds.Meets(other.Bounds) && SideOf(other.From) * SideOf(other.To) < 0 && other.SideOf(From) * other.SideOf(To) < 0;
}
