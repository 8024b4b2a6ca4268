using AkkaKv.Keyspace.Geo;

namespace AkkaKv.Commands.Handlers.Geo;

/// <summary>
/// The area of BYPOLYGON. As in Valkey its edges are straight lines in the plane of longitude and latitude, so it does not cross the 180th meridian.
/// </summary>
internal sealed class GeoPolygon
{
    private readonly GeoPoint[] _vertices;

    public GeoPolygon(GeoPoint[] vertices)
    {
        _vertices = vertices;
        Bounds = new GeoBounds(
            vertices.Min(vertex => vertex.Longitude), vertices.Min(vertex => vertex.Latitude), vertices.Max(vertex => vertex.Longitude),
            vertices.Max(vertex => vertex.Latitude));
        Center = MeanDirection(vertices);
    }

    /// <summary>The polygon's bounding box.</summary>
    public GeoBounds Bounds { get; }

    /// <summary>The polygon's center, from which the distances of geo search results are measured.</summary>
    public GeoPoint Center { get; }

    /// <summary>The distance in metres from the polygon's center to the farthest corner of its bounding box.</summary>
    public double BoundingRadius => Math.Max(
        Math.Max(DistanceTo(Bounds.West, Bounds.North), DistanceTo(Bounds.East, Bounds.North)),
        Math.Max(DistanceTo(Bounds.West, Bounds.South), DistanceTo(Bounds.East, Bounds.South)));

    /// <summary>The even-odd rule: a point is inside if a ray from it to the east crosses an odd number of edges.</summary>
    public bool Contains(GeoPoint point)
    {
        int crossings = 0;
        GeoPoint previous = _vertices[^1];
        foreach (GeoPoint vertex in _vertices)
        {
            crossings += IsCrossed(vertex, previous, point) ? 1 : 0;
            previous = vertex;
        }

        return crossings % 2 == 1;
    }

    private static bool IsCrossed(GeoPoint from, GeoPoint to, GeoPoint point)
    {
        if ((from.Latitude > point.Latitude) == (to.Latitude > point.Latitude))
        {
            return false;
        }

        double eastwards = (to.Longitude - from.Longitude) * (point.Latitude - from.Latitude) / (to.Latitude - from.Latitude);
        return point.Longitude < from.Longitude + eastwards;
    }

    /// <summary>Computes the polygon's center as the direction of the sum of its vertices' unit vectors.</summary>
    private static GeoPoint MeanDirection(GeoPoint[] vertices)
    {
        double x = 0, y = 0, z = 0;
        foreach (GeoPoint vertex in vertices)
        {
            double longitude = GeoMath.ToRadians(vertex.Longitude), latitude = GeoMath.ToRadians(vertex.Latitude);
            x += Math.Cos(latitude) * Math.Cos(longitude);
            y += Math.Cos(latitude) * Math.Sin(longitude);
            z += Math.Sin(latitude);
        }

        return new GeoPoint(GeoMath.ToDegrees(Math.Atan2(y, x)), GeoMath.ToDegrees(Math.Atan2(z, Math.Sqrt((x * x) + (y * y)))));
    }

    private double DistanceTo(double longitude, double latitude) => GeoMath.Distance(Center, new GeoPoint(longitude, latitude));
}
