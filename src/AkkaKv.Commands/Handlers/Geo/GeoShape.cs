using AkkaKv.Keyspace.Geo;

namespace AkkaKv.Commands.Handlers.Geo;

/// <summary>The search area: a circle, a box aligned with meridians and parallels, or a polygon.</summary>
/// <param name="Center">The center of the area.</param>
/// <param name="Width">A circle's radius or a box's width, in the request's distance unit.</param>
/// <param name="Height">The height of a box; unused for a circle.</param>
/// <param name="IsBox">Whether the search area is a box.</param>
/// <param name="Unit">The length of the request's distance unit in metres.</param>
internal readonly record struct GeoShape(GeoPoint Center, double Width, double Height, bool IsBox, double Unit)
{
    private const double MercatorMax = 20037726.37;

    /// <summary>The search area's polygon, if the area is a polygon. Width and height are then unused.</summary>
    public GeoPolygon? Polygon { get; init; }

    /// <summary>The distance in metres from the search area's center to its farthest point.</summary>
    private double SearchRadius => Polygon?.BoundingRadius ?? Unit * (IsBox ? Math.Sqrt((Width / 2 * (Width / 2)) + (Height / 2 * (Height / 2))) : Width);

    /// <summary>Whether a point lies in the shape. If so, also returns its distance from the center in metres.</summary>
    public bool Contains(GeoPoint point, out double distance)
    {
        distance = 0;
        if (Polygon is not null)
        {
            bool isInside = Polygon.Contains(point);
            distance = isInside ? GeoMath.Distance(Center, point) : 0;
            return isInside;
        }

        if (!IsBox)
        {
            distance = GeoMath.Distance(Center, point);
            return !(distance > Width * Unit);
        }

        if (GeoMath.LatitudeDistance(point.Latitude, Center.Latitude) > Height * Unit / 2
            || GeoMath.Distance(point, Center with { Latitude = point.Latitude }) > Width * Unit / 2)
        {
            return false;
        }

        distance = GeoMath.Distance(Center, point);
        return true;
    }

    /// <summary>
    /// Returns nine geohash cells that cover the search area, the center cell first; unneeded cells are empty. The cells are in Redis's order, because that
    /// determines the order of unsorted results.
    /// </summary>
    public GeoCell[] Cover()
    {
        GeoBounds bounds = Polygon?.Bounds ?? Bounds();
        int step = EstimateStep();
        GeoCell[] cells = CellsAround(step);
        if (step > 1 && !CellsCoverBounds(cells, bounds))
        {
            cells = CellsAround(--step);
        }

        if (step >= 2)
        {
            DropCellsOutsideBounds(cells, bounds);
        }

        return cells;
    }

    private static bool CellsCoverBounds(GeoCell[] cells, GeoBounds bounds) =>
        !(cells[1].Bounds.North < bounds.North || cells[2].Bounds.South > bounds.South
            || cells[3].Bounds.East < bounds.East || cells[4].Bounds.West > bounds.West);

    private static void DropCellsOutsideBounds(GeoCell[] cells, GeoBounds bounds)
    {
        GeoBounds middle = cells[0].Bounds;
        Drop(middle.South < bounds.South, 2, 7, 8);
        Drop(middle.North > bounds.North, 1, 5, 6);
        Drop(middle.West < bounds.West, 4, 6, 8);
        Drop(middle.East > bounds.East, 3, 5, 7);

        void Drop(bool isUseless, int first, int second, int third)
        {
            if (isUseless)
            {
                cells[first] = cells[second] = cells[third] = default;
            }
        }
    }

    /// <summary>The center cell, then its neighbours: north, south, east, west, north-east, north-west, south-east, south-west.</summary>
    private GeoCell[] CellsAround(int step)
    {
        // Clamp the latitude, because the center of a polygon around a pole may lie outside the range that geohash cells cover.
        GeoCell middle = GeoCell.Of(Center with { Latitude = Math.Clamp(Center.Latitude, -GeoCell.LatitudeMax, GeoCell.LatitudeMax) }, step);
        return
        [
            middle, middle.Neighbor(0, 1), middle.Neighbor(0, -1), middle.Neighbor(1, 0), middle.Neighbor(-1, 0),
            middle.Neighbor(1, 1), middle.Neighbor(-1, 1), middle.Neighbor(1, -1), middle.Neighbor(-1, -1),
        ];
    }

    private GeoBounds Bounds()
    {
        double height = Unit * (IsBox ? Height / 2 : Width);
        double width = Unit * (IsBox ? Width / 2 : Width);
        double latitudeDelta = GeoMath.ToDegrees(height / GeoMath.EarthRadius);

        // Compute the longitude range at the edge of the search area that is nearer to a pole, because a degree of longitude is shortest there.
        double narrowest = Center.Latitude < 0 ? Center.Latitude - latitudeDelta : Center.Latitude + latitudeDelta;
        double longitudeDelta = GeoMath.ToDegrees(width / GeoMath.EarthRadius / Math.Cos(GeoMath.ToRadians(narrowest)));
        return new GeoBounds(
            Center.Longitude - longitudeDelta, Center.Latitude - latitudeDelta, Center.Longitude + longitudeDelta, Center.Latitude + latitudeDelta);
    }

    /// <summary>Estimates the finest geohash precision at which a 3 by 3 block of cells covers the search area.</summary>
    private int EstimateStep()
    {
        double reach = SearchRadius;
        if (reach == 0)
        {
            return GeoCell.MaxStep;
        }

        int step = 1;
        for (; reach < MercatorMax; step++)
        {
            reach *= 2;
        }

        // Use larger geohash cells so that they cover the search area, and larger still near the poles, where cells get narrower.
        step -= 2;
        step -= Center.Latitude is > 66 or < -66 ? 1 : 0;
        step -= Center.Latitude is > 80 or < -80 ? 1 : 0;
        return Math.Clamp(step, 1, GeoCell.MaxStep);
    }
}
