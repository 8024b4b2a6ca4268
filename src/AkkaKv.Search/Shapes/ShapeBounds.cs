using System.Runtime.InteropServices;

namespace AkkaKv.Search.Shapes;

/// <summary>The rectangle around a shape. An indexed shape is this, followed by the shape in well-known binary (WKB).</summary>
internal readonly record struct ShapeBounds(double West, double South, double East, double North)
{
    public const int Length = 4 * sizeof(double);

    public static ShapeBounds Of(ReadOnlySpan<byte> shape) => MemoryMarshal.Read<ShapeBounds>(shape);

    public ShapeBounds Including(ShapeBounds other) =>
        new(Math.Min(West, other.West), Math.Min(South, other.South), Math.Max(East, other.East), Math.Max(North, other.North));

    public bool Covers(ShapeBounds other) => West <= other.West && South <= other.South && East >= other.East && North >= other.North;

    public bool Meets(ShapeBounds other) => West <= other.East && South <= other.North && East >= other.West && North >= other.South;
}
