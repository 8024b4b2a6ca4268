namespace AkkaKv.Keyspace.Geo;

/// <summary>
/// A geohash cell: longitude and latitude are each halved <see cref="Step"/> times and their bits interleaved, with latitude in the lowest bit. At
/// <see cref="MaxStep"/> the bits are a member's score, as in Redis.
/// </summary>
/// <param name="Bits">The interleaved bits of longitude and latitude.</param>
/// <param name="Step">The number of bits per coordinate; 0 means no cell.</param>
public readonly record struct GeoCell(ulong Bits, int Step)
{
    /// <summary>The number of bits per coordinate in the geohash that is stored as a member's sorted set score.</summary>
    public const int MaxStep = 26;

    /// <summary>The greatest latitude that can be stored: that of a square Mercator map (EPSG:900913).</summary>
    public const double LatitudeMax = 85.05112878;

    /// <summary>The greatest longitude that can be stored, in degrees.</summary>
    public const double LongitudeMax = 180;

    private const ulong LatitudeBits = 0x5555555555555555;
    private const ulong LongitudeBits = 0xAAAAAAAAAAAAAAAA;

    /// <summary>Whether this value represents no geohash cell.</summary>
    public bool IsNone => Step == 0;

    /// <summary>The lowest sorted set score in the geohash cell.</summary>
    public ulong FirstScore => Bits << (2 * (MaxStep - Step));

    /// <summary>The exclusive upper bound of the sorted set scores in the geohash cell.</summary>
    public ulong EndScore => (Bits + 1) << (2 * (MaxStep - Step));

    /// <summary>Computes the geohash cell that contains a point.</summary>
    /// <param name="point">The longitude and latitude to encode.</param>
    /// <param name="step">The precision, in bits per coordinate.</param>
    /// <param name="latitudeMax">The greatest latitude of the geohash grid, which covers latitudes from minus this value to plus this value.</param>
    public static GeoCell Of(GeoPoint point, int step, double latitudeMax = LatitudeMax)
    {
        double scale = 1L << step;
        double latitude = (point.Latitude + latitudeMax) / (latitudeMax * 2) * scale;
        double longitude = (point.Longitude + LongitudeMax) / (LongitudeMax * 2) * scale;
        return new GeoCell(Spread((uint)latitude) | (Spread((uint)longitude) << 1), step);
    }

    /// <summary>Returns the geohash cell that a member's sorted set score encodes. Any score is accepted.</summary>
    public static GeoCell OfScore(double score) => new(ToBits(score), MaxStep);

    /// <summary>The bounding box of the geohash cell.</summary>
    public GeoBounds Bounds
    {
        get
        {
            double scale = 1L << Step;
            uint latitude = Gather(Bits), longitude = Gather(Bits >> 1);
            return new GeoBounds(
                -LongitudeMax + (longitude / scale * (LongitudeMax * 2)),
                -LatitudeMax + (latitude / scale * (LatitudeMax * 2)),
                -LongitudeMax + ((longitude + 1.0) / scale * (LongitudeMax * 2)),
                -LatitudeMax + ((latitude + 1.0) / scale * (LatitudeMax * 2)));
        }
    }

    /// <summary>The centre of the geohash cell, which is reported as the position of a member with this score.</summary>
    public GeoPoint Center
    {
        get
        {
            GeoBounds bounds = Bounds;
            return new GeoPoint(
                Math.Clamp((bounds.West + bounds.East) / 2, -LongitudeMax, LongitudeMax),
                Math.Clamp((bounds.South + bounds.North) / 2, -LatitudeMax, LatitudeMax));
        }
    }

    /// <summary>The neighbouring cell of the same size at an east and north offset of -1, 0 or 1. Wraps around at the edges.</summary>
    public GeoCell Neighbor(int east, int north)
    {
        int unused = 64 - (2 * Step);
        ulong longitude = Move(Bits & LongitudeBits, LatitudeBits >> unused, LongitudeBits >> unused, east);
        ulong latitude = Move(Bits & LatitudeBits, LongitudeBits >> unused, LatitudeBits >> unused, north);
        return new GeoCell(longitude | latitude, Step);
    }

    /// <summary>
    /// Adds 1 to or subtracts 1 from one coordinate of an interleaved geohash. The other coordinate's bits are temporarily set to 1, so that a carry propagates
    /// across them.
    /// </summary>
    private static ulong Move(ulong own, ulong others, ulong mask, int by) => by switch
    {
        0 => own,
        > 0 => (own + (others + 1)) & mask,
        _ => ((own | others) - (others + 1)) & mask,
    };

    /// <summary>Inserts a zero before each bit of a coordinate, for interleaving.</summary>
    private static ulong Spread(uint bits)
    {
        ulong value = bits;
        value = (value | (value << 16)) & 0x0000FFFF0000FFFF;
        value = (value | (value << 8)) & 0x00FF00FF00FF00FF;
        value = (value | (value << 4)) & 0x0F0F0F0F0F0F0F0F;
        value = (value | (value << 2)) & 0x3333333333333333;
        return (value | (value << 1)) & LatitudeBits;
    }

    /// <summary>Extracts every second bit, which is one coordinate of an interleaved geohash.</summary>
    private static uint Gather(ulong bits)
    {
        ulong value = bits & LatitudeBits;
        value = (value | (value >> 1)) & 0x3333333333333333;
        value = (value | (value >> 2)) & 0x0F0F0F0F0F0F0F0F;
        value = (value | (value >> 4)) & 0x00FF00FF00FF00FF;
        value = (value | (value >> 8)) & 0x0000FFFF0000FFFF;
        return (uint)(value | (value >> 16));
    }

    /// <summary>Converts a double to an unsigned integer as C does on x86-64. Scores set by other commands may be negative or out of range.</summary>
    private static ulong ToBits(double score)
    {
        const double Half = 9223372036854775808.0;
        return score >= Half ? ToSigned(score - Half) ^ 0x8000000000000000 : ToSigned(score);

        static ulong ToSigned(double value) => value is >= -Half and < Half ? (ulong)(long)value : 0x8000000000000000;
    }
}

/// <summary>A point on the earth's surface, in degrees.</summary>
public readonly record struct GeoPoint(double Longitude, double Latitude);

/// <summary>A geographic bounding box, in degrees.</summary>
public readonly record struct GeoBounds(double West, double South, double East, double North);
