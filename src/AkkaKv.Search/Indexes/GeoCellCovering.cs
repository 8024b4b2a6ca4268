using AkkaKv.Keyspace.Geo;

namespace AkkaKv.Search.Indexes;

/// <summary>Finds the geohash cells under which points are indexed.</summary>
internal static class GeoCellCovering
{
    // A safety margin for geographic coordinates, in degrees. It is much smaller than the smallest geohash cell and much larger than rounding errors.
    private const double Margin = 1e-9;

    // The desired number of geohash cells across a search circle's bounding box. Covering the box may take up to two more cells in each dimension.
    private const int CellsAcross = 4;

    /// <summary>A point on the northern or eastern border of the map lies in the last cell.</summary>
    public static GeoCell CellOf(GeoPoint point, int step) => GeoCell.Of(
        new GeoPoint(
            Math.Clamp(point.Longitude, -GeoCell.LongitudeMax, GeoCell.LongitudeMax - Margin),
            Math.Clamp(point.Latitude, -GeoCell.LatitudeMax, GeoCell.LatitudeMax - Margin)),
        step);

    /// <summary>Returns geohash cells, a few dozen at most, that together cover a circle.</summary>
    public static List<GeoCell> Around(GeoPoint center, double radiusMeters)
    {
        double angle = Math.Min(radiusMeters / GeoMath.EarthRadius, Math.PI);
        double halfHeight = GeoMath.ToDegrees(angle) + Margin;

        // A search circle that contains a pole covers all longitudes.
        double sine = Math.Abs(center.Latitude) + halfHeight < 90 ? Math.Sin(angle) / Math.Cos(GeoMath.ToRadians(center.Latitude)) : 1;
        double halfWidth = sine < 1 ? GeoMath.ToDegrees(Math.Asin(sine)) + Margin : GeoCell.LongitudeMax;
        double share = Math.Max(halfWidth / GeoCell.LongitudeMax, halfHeight / GeoCell.LatitudeMax);
        int step = (int)Math.Clamp(Math.Floor(Math.Log2(CellsAcross / share)), 1, GeoCell.MaxStep);

        // Sample the bounding box at points half a geohash cell apart, so that no cell in the box is missed.
        double east = GeoCell.LongitudeMax / (1 << step), north = GeoCell.LatitudeMax / (1 << step);
        List<GeoCell> cells = [];
        for (double x = -halfWidth; x < halfWidth + east; x += east)
        {
            double longitude = Math.IEEERemainder(center.Longitude + Math.Min(x, halfWidth), 2 * GeoCell.LongitudeMax);
            for (double y = -halfHeight; y < halfHeight + north; y += north)
            {
                GeoCell cell = CellOf(new GeoPoint(longitude, center.Latitude + Math.Min(y, halfHeight)), step);
                if (!cells.Contains(cell))
                {
                    cells.Add(cell);
                }
            }
        }

        return cells;
    }
}
