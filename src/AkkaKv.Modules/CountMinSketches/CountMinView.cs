using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Modules.CountMinSketches;

/// <summary>The start of a count-min sketch in memory. The counters follow it, row by row.</summary>
internal record struct CountMinHeader(int Width, int Depth, long Total)
{
    public const int Size = 16;
}

/// <summary>Reads a count-min sketch (Cormode and Muthukrishnan): an item has one counter in each row, and the least of them estimates its count.</summary>
public readonly ref struct CountMinView
{
    /// <summary>
    /// The maximum number of counters in a count-min sketch. They take 500 MB, so that the sketch's DUMP payload fits into one command argument.
    /// </summary>
    public const int CountersMax = 500 * 1024 * 1024 / sizeof(uint);

    /// <summary>
    /// The maximum number of rows of a count-min sketch, each of which costs one hash per item. The smallest allowed error probability needs only 149 rows.
    /// </summary>
    public const int DepthMax = 65_536;

    private readonly Span<byte> _bytes;

    /// <summary>Opens an entry's count-min sketch for reading. The entry may come from the database or a snapshot.</summary>
    public CountMinView(KeyValueEntry entry) => _bytes = entry.Block.Value;

    /// <summary>The number of counters in each row of the count-min sketch.</summary>
    public int Width => Head.Width;

    /// <summary>The number of rows of the count-min sketch.</summary>
    public int Depth => Head.Depth;

    /// <summary>The sum of all increments of the count-min sketch. It wraps around, as in Redis.</summary>
    public long Total => Head.Total;

    internal ref CountMinHeader Head => ref MemoryMarshal.AsRef<CountMinHeader>(_bytes);

    internal Span<uint> Counters => MemoryMarshal.Cast<byte, uint>(_bytes[CountMinHeader.Size..]);

    /// <summary>Whether a count-min sketch of this width and depth is within the size limits.</summary>
    public static bool Allows(long width, long depth) => width >= 1 && depth is >= 1 and <= DepthMax && width <= CountersMax / depth;

    /// <summary>The size in bytes of a count-min sketch with these dimensions, which must be within the limits.</summary>
    public static int SizeOf(int width, int depth) => CountMinHeader.Size + (width * depth * sizeof(uint));

    /// <summary>
    /// The count-min sketch's estimate of an item's count. It is never below the true count, unless it has saturated at <see cref="uint.MaxValue"/>.
    /// </summary>
    public uint Estimate(ReadOnlySpan<byte> item)
    {
        var least = uint.MaxValue;
        for (var row = 0; row < Depth; row++)
        {
            least = Math.Min(least, CounterOf(item, row));
        }

        return least;
    }

    internal ref uint CounterOf(ReadOnlySpan<byte> item, int row) => ref Counters[(row * Width) + (int)(MurmurHash.Of32(item, (uint)row) % (uint)Width)];
}
